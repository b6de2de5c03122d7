package io.natrium.auth.oidc;

import com.nimbusds.jwt.JWT;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.JWTParser;
import io.natrium.spi.auth.AuthRequest;
import io.natrium.spi.auth.Credentials;
import java.text.ParseException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** A parsed token whose claims are not verified yet. Owned by one login. */
record Token(JWT jwt, JWTClaimsSet claims) {

  static final int MAX_LENGTH = 32 << 10;

  private static final Pattern TRUST_DOMAIN = Pattern.compile("spiffe://[^/]+");

  /** The token or password of a login if it has the form of a JWT, else empty. */
  static String textOf(AuthRequest request) {
    Credentials shown = request.credentials();
    String text = isJwt(shown.token()) ? shown.token() : shown.password();
    return !request.byCertificate() && isJwt(text) ? text.strip() : "";
  }

  /** The header of a JWT is a JSON object, whose Base64 begins with this letter. */
  private static boolean isJwt(String text) {
    return text.startsWith("e") && text.indexOf('.') < text.lastIndexOf('.');
  }

  static Token parse(String text) throws RefusedException {
    if (text.length() > MAX_LENGTH) {
      throw new RefusedException("it is longer than " + MAX_LENGTH + " characters");
    }
    JWT jwt;
    JWTClaimsSet claims;
    try {
      jwt = JWTParser.parse(text);
      claims = jwt.getJWTClaimsSet();
    } catch (ParseException | RuntimeException malformed) { // its message may quote the token
      throw new RefusedException("it is not a well-formed JWT");
    }
    if (claims == null) {
      throw new RefusedException("it is encrypted");
    }
    return new Token(jwt, claims);
  }

  /** Whether a login has a token that names an issuer. */
  static boolean isFrom(String issuer, AuthRequest login) {
    String text = textOf(login);
    try {
      return !text.isEmpty() && issuer.equals(parse(text).issuer());
    } catch (RefusedException noToken) {
      return false;
    }
  }

  /** The claim {@code iss}. A JWT-SVID needs none, and then has the trust domain of its subject. */
  @Nullable String issuer() {
    if (claims.getIssuer() != null || claims.getSubject() == null) {
      return claims.getIssuer();
    }
    Matcher domain = TRUST_DOMAIN.matcher(claims.getSubject());
    return domain.lookingAt() ? domain.group() : null;
  }
}
