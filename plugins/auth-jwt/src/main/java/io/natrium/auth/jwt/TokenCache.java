package io.natrium.auth.jwt;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.Policy;
import io.natrium.shared.jwt.BadTokenException;
import io.natrium.shared.jwt.Ed25519Check;
import io.natrium.shared.jwt.UserClaims;
import io.natrium.spi.auth.Credentials;
import io.natrium.spi.memory.HeapMeter;
import io.natrium.spi.memory.MemoryBudget;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/**
 * Users by the digests of their tokens, whose signatures are checked once. Only tokens that their
 * issuers signed are kept; whether those are trusted is another matter. Thread: any but a loop.
 */
final class TokenCache {

  private static final long MAX_BYTES = 64 << 20;

  /** An entry with its digest and the objects of the claims, beside their texts and lists. */
  private static final int BYTES_PER_TOKEN = 512;

  private static final int BYTES_PER_CHARACTER = 4;

  private record Known(UserClaims user, int bytes) {}

  private final HeapMeter meter;
  private final Cache<ByteBuffer, Known> users;

  TokenCache(MemoryBudget memory) {
    meter =
        memory.meter("jwt_tokens", HeapMeter.Kind.CACHE, Math.min(MAX_BYTES, memory.total() / 8));
    users =
        Caffeine.newBuilder()
            .executor(Runnable::run)
            .maximumWeight(meter.max())
            .weigher((ByteBuffer digest, Known known) -> known.bytes())
            .build();
    meter.onExcess(this::fit);
  }

  /** Evicts down to the present limit, and counts what is left. */
  private synchronized void fit() {
    Policy.Eviction<ByteBuffer, Known> eviction = users.policy().eviction().orElseThrow();
    eviction.setMaximum(meter.limit());
    meter.add(eviction.weightedSize().orElseThrow() - meter.used());
  }

  /**
   * The user that a token is for.
   *
   * @throws BadTokenException if it is no token of a user, or its issuer did not sign it
   */
  UserClaims user(String token) throws BadTokenException {
    if (token.isEmpty()) {
      throw new BadTokenException("there is no token");
    }
    ByteBuffer digest = digest(token);
    Known known = users.getIfPresent(digest);
    if (known == null) {
      int bytes = BYTES_PER_TOKEN + BYTES_PER_CHARACTER * token.length();
      known = new Known(UserClaims.read(token, Ed25519Check::isGood), bytes);
      users.put(digest, known);
      fit();
    }
    return known.user();
  }

  /** Who a peer says it is, for the log; empty if it says nothing. */
  String described(Credentials shown) {
    if (!shown.jwt().isEmpty()) {
      Known known = users.getIfPresent(digest(shown.jwt()));
      return known == null ? "" : "Nkey \"" + known.user().claims().subject() + '"';
    }
    return shown.described();
  }

  private static ByteBuffer digest(String token) {
    try {
      return ByteBuffer.wrap(MessageDigest.getInstance("SHA-256").digest(token.getBytes(UTF_8)));
    } catch (NoSuchAlgorithmException impossible) {
      throw new IllegalStateException("every Java platform has SHA-256", impossible);
    }
  }
}
