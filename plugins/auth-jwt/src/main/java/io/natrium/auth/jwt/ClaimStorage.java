package io.natrium.auth.jwt;

import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** Keeps the text of claims, without judging them. Thread: any that may read and write files. */
interface ClaimStorage {

  /** The JWT of an account. */
  Optional<String> load(String account) throws IOException;

  /** What was kept when an account was deleted. */
  Optional<String> deletion(String account) throws IOException;

  /** Keeps a JWT in place of the former JWT or deletion. */
  void save(String account, String token) throws IOException;

  /** Keeps a delete request in place of the former JWT or deletion. */
  void delete(String account, String request) throws IOException;

  /** For resolvers without a directory, which take no delete requests. */
  final class InMemory implements ClaimStorage {
    private final Map<String, String> tokens = new ConcurrentHashMap<>();

    @Override
    public Optional<String> load(String account) {
      return Optional.ofNullable(tokens.get(account));
    }

    @Override
    public Optional<String> deletion(String account) {
      return Optional.empty();
    }

    @Override
    public void save(String account, String token) {
      tokens.put(account, token);
    }

    @Override
    public void delete(String account, String request) throws IOException {
      throw new IOException("only a resolver with a directory deletes accounts");
    }
  }
}
