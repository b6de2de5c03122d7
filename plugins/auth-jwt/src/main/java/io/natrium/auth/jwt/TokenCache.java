package io.natrium.auth.jwt;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.natrium.shared.jwt.BadTokenException;
import io.natrium.shared.jwt.Ed25519Check;
import io.natrium.shared.jwt.UserClaims;
import io.natrium.spi.auth.Credentials;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/**
 * Users by the digests of their tokens, whose signatures are checked once. Only tokens that their
 * issuers signed are kept; whether those are trusted is another matter. Thread: any but a loop.
 */
final class TokenCache {

  /** Characters of tokens; what is kept of one takes some bytes for each. */
  private static final long MOST = 16L << 20;

  private record Known(UserClaims user, int length) {}

  private final Cache<ByteBuffer, Known> users =
      Caffeine.newBuilder()
          .executor(Runnable::run)
          .maximumWeight(MOST)
          .weigher((ByteBuffer digest, Known known) -> known.length())
          .build();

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
      known = new Known(UserClaims.read(token, Ed25519Check::isGood), token.length());
      users.put(digest, known);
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
