package io.natrium.shared.jwt;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.spi.json.JsonObject;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.nkey.PublicNkey;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * What all claims say. Immutable.
 *
 * @param audience whom they are for, empty for nobody in particular
 * @param issuedAt seconds since 1970
 * @param issuer public key that signs
 * @param name for people, empty for none
 * @param notBefore seconds since 1970, 0 for always
 * @param subject public key that they are about
 * @param expires seconds since 1970, 0 for never
 * @param algorithm the {@code alg} of the header, in lower case
 */
public record ClaimsData(
    String audience,
    long issuedAt,
    String issuer,
    String name,
    long notBefore,
    String subject,
    long expires,
    String algorithm) {

  /** In the year 2242. A later end counts as none, because nanoseconds until then overflow. */
  private static final long LATEST = 1L << 33;

  /** Claims that are yet to be signed. */
  public ClaimsData(
      String audience,
      long issuedAt,
      String issuer,
      String name,
      long notBefore,
      String subject,
      long expires) {
    this(audience, issuedAt, issuer, name, notBefore, subject, expires, "ed25519-nkey");
  }

  static ClaimsData of(JsonObject fields, String algorithm) {
    return new ClaimsData(
        fields.text("aud"),
        fields.number("iat"),
        fields.text("iss"),
        fields.text("name"),
        fields.number("nbf"),
        fields.text("sub"),
        fields.number("exp"),
        algorithm);
  }

  /** When they end, empty for never. */
  public Optional<Instant> end() {
    return expires <= 0 || expires > LATEST
        ? Optional.empty()
        : Optional.of(Instant.ofEpochSecond(expires));
  }

  /** Whether their end has come. */
  public boolean hasEnded(Instant now) {
    return end().filter(end -> !end.isAfter(now)).isPresent();
  }

  /** Whether the time before which they are not valid has come. */
  public boolean hasBegun(Instant now) {
    return notBefore <= now.getEpochSecond();
  }

  /** What is wrong with them at a time. */
  public List<String> problems(Instant now) {
    List<String> problems = new ArrayList<>();
    if (expires > 0 && now.getEpochSecond() > expires) {
      problems.add("claim is expired");
    }
    if (!hasBegun(now)) {
      problems.add("claim is not yet valid");
    }
    return problems;
  }

  /** Writes the fields as they are signed, with an id that follows from the others. */
  void write(JsonOut out) {
    JsonOut others = new JsonOut().beginObject();
    write(others, "");
    write(out, id(others.endObject().text()));
  }

  private void write(JsonOut out, String id) {
    out.optional("aud", audience);
    out.optional("exp", expires);
    out.optional("jti", id);
    out.optional("iat", issuedAt);
    out.optional("iss", issuer);
    out.optional("name", name);
    out.optional("nbf", notBefore);
    out.optional("sub", subject);
  }

  private static String id(String fields) {
    try {
      return PublicNkey.base32(
          MessageDigest.getInstance("SHA-512/256").digest(fields.getBytes(UTF_8)));
    } catch (NoSuchAlgorithmException impossible) {
      throw new IllegalStateException("the JDK has no SHA-512/256", impossible);
    }
  }
}
