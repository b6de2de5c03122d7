package io.natrium.auth.jwt;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.spi.nkey.PublicNkey;
import io.natrium.spi.store.FileIdentity;
import java.io.IOException;
import java.nio.file.Files;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;

/**
 * The claims in a resolver's directory, with its limits and the digests by which servers compare
 * directories. Thread: any that may read and write files, one at a time.
 */
final class TokenDirectory implements ClaimStorage {

  private static final int DIGEST = 32;

  /** What is known of a file. */
  private record Held(byte[] digest, Instant used) {}

  private final ResolverOptions.Directory options;
  private final Supplier<Map<String, String>> preload;
  private final ClaimFiles files;
  private volatile FileIdentity identity;

  /** The accounts whose tokens are there, the least recently used first. */
  private final Map<String, Held> held = new LinkedHashMap<>(16, 0.75f, true);

  private final byte[] sum = new byte[DIGEST];

  /** Digests of the deletions, by account. */
  private final Map<String, byte[]> deletions = new HashMap<>();

  /** Opens the directory and reads what is in it; creates it if it is not there. */
  TokenDirectory(ResolverOptions.Directory options, Supplier<Map<String, String>> preload)
      throws IOException {
    this.options = options;
    this.preload = preload;
    this.files = new ClaimFiles(options.directory());
    files.prepare();
    identity = FileIdentity.of(options.directory());
    read();
  }

  FileIdentity identity() {
    return identity;
  }

  /**
   * Another directory would forget revocations and deletions, and lose updates when the first comes
   * back. A cache only repeats what other servers keep. Thread: any.
   */
  void requireInPlace() throws IOException {
    if (options.full()) {
      identity.require();
    }
  }

  /** Takes a directory that an operator has swapped in, unless it lacks accounts or deletions. */
  private void followReplacement() throws IOException {
    if (!identity.isInPlace() && Files.isDirectory(options.directory())) {
      Set<String> deleted = files.deletedAccounts();
      Set<String> all = new TreeSet<>(deleted);
      all.addAll(files.accounts());
      if (all.containsAll(held.keySet()) && deleted.containsAll(deletions.keySet())) {
        identity = FileIdentity.of(options.directory());
      }
    }
  }

  /** Reads the directory again; gives the accounts whose files were changed by others. */
  synchronized Set<String> read() throws IOException {
    followReplacement();
    requireInPlace();
    Set<String> changed = new TreeSet<>();
    for (String account : files.accounts()) {
      Optional<String> token = ClaimFiles.read(files.jwt(account));
      if (token.isPresent() && !has(account, token.get())) {
        note(account, digest(token.get()));
        changed.add(account);
      }
    }
    Set<String> deleted = files.deletedAccounts();
    deletions.keySet().retainAll(deleted);
    for (String account : deleted) {
      String request = files.readDeletion(account).orElse("");
      if (!hasDeletion(account, request)) {
        deletions.put(account, digest(account + request));
        changed.add(account);
      }
    }
    return changed;
  }

  /** The accounts whose tokens are there, in order. */
  synchronized List<String> accounts() {
    return List.copyOf(new TreeSet<>(held.keySet()));
  }

  synchronized List<String> deletedAccounts() {
    return List.copyOf(new TreeSet<>(deletions.keySet()));
  }

  /** The accounts that have both a JWT and a deletion. */
  synchronized List<String> contested() {
    return deletions.keySet().stream().filter(held::containsKey).toList();
  }

  /** Whether there is any claim about an account, here or in the preload. */
  synchronized boolean knows(String account) {
    return held.containsKey(account)
        || deletions.containsKey(account)
        || preload.get().containsKey(account);
  }

  synchronized boolean has(String account, String token) {
    Held known = held.get(account);
    return known != null && MessageDigest.isEqual(known.digest, digest(token));
  }

  synchronized boolean hasDeletion(String account, String request) {
    return MessageDigest.isEqual(deletions.get(account), digest(account + request));
  }

  @Override
  public synchronized Optional<String> load(String account) throws IOException {
    if (!PublicNkey.isValid(account, PublicNkey.Kind.ACCOUNT)) {
      return Optional.empty();
    }
    requireInPlace();
    Held known = held.get(account);
    if (known != null && isPastTtl(known) && mayEvict(account, known)) {
      remove(account);
    }
    Optional<String> token = ClaimFiles.read(files.jwt(account));
    if (token.isPresent()) {
      // A changed file keeps its former digest, so that a reload notices the change.
      note(account, known == null ? digest(token.get()) : known.digest);
    } else {
      forget(account);
    }
    return token;
  }

  private boolean isPastTtl(Held known) {
    return !options.lifetime().isZero()
        && known.used.plus(options.lifetime()).isBefore(Instant.now());
  }

  /** A JWT that has replaced a preloaded one stays, or the next start would bring that one back. */
  private boolean mayEvict(String account, Held known) {
    String preloaded = preload.get().get(account);
    return preloaded == null || MessageDigest.isEqual(known.digest, digest(preloaded));
  }

  @Override
  public synchronized Optional<String> deletion(String account) throws IOException {
    if (!deletions.containsKey(account)) {
      return Optional.empty();
    }
    requireInPlace();
    return files.readDeletion(account);
  }

  @Override
  public synchronized void save(String account, String token) throws IOException {
    if (load(account).filter(token::equals).isEmpty()) {
      if (!held.containsKey(account) && options.limit() > 0 && held.size() >= options.limit()) {
        makeRoom();
      }
      files.write(files.jwt(account), token);
    }
    note(account, digest(token));
    if (deletions.containsKey(account)) {
      ClaimFiles.remove(files.deletion(account, false));
      ClaimFiles.remove(files.deletion(account, true));
      deletions.remove(account);
    }
  }

  private void makeRoom() throws IOException {
    if (options.full()) {
      throw new IOException("jwt store is full");
    }
    Optional<String> eldest =
        held.entrySet().stream()
            .filter(entry -> mayEvict(entry.getKey(), entry.getValue()))
            .map(Map.Entry::getKey)
            .findFirst();
    if (eldest.isPresent()) {
      remove(eldest.get());
    }
  }

  /** The JWT goes last, so that a crash cannot leave the account without any claim. */
  @Override
  public synchronized void delete(String account, String request) throws IOException {
    Optional<String> last = load(account);
    if (last.isPresent() && !options.hardDelete()) {
      files.write(files.lastJwt(account), last.get());
    }
    files.write(files.deletion(account, options.hardDelete()), request);
    deletions.put(account, digest(account + request));
    ClaimFiles.remove(files.deletion(account, !options.hardDelete()));
    remove(account);
  }

  private void remove(String account) throws IOException {
    ClaimFiles.remove(files.jwt(account));
    forget(account);
  }

  private void note(String account, byte[] digest) {
    forget(account);
    held.put(account, new Held(digest, Instant.now()));
    xor(sum, digest);
  }

  private void forget(String account) {
    Held former = held.remove(account);
    if (former != null) {
      xor(sum, former.digest);
    }
  }

  private static void xor(byte[] into, byte[] digest) {
    for (int i = 0; i < DIGEST; i++) {
      into[i] ^= digest[i];
    }
  }

  /** Tells whether two directories hold the same JWTs, as nats-server computes it. */
  synchronized byte[] sum() {
    return sum.clone();
  }

  /** The same for their deletions. */
  synchronized byte[] deletionSum() {
    byte[] all = new byte[DIGEST];
    deletions.values().forEach(digest -> xor(all, digest));
    return all;
  }

  private static byte[] digest(String token) {
    try {
      return MessageDigest.getInstance("SHA-256").digest(token.getBytes(UTF_8));
    } catch (NoSuchAlgorithmException impossible) {
      throw new IllegalStateException("every Java platform has SHA-256", impossible);
    }
  }
}
