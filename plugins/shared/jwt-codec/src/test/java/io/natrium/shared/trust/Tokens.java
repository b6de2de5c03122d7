package io.natrium.shared.trust;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.shared.jwt.SignatureCheck;
import io.natrium.spi.nkey.PublicNkey;
import java.util.Arrays;
import java.util.Base64;

/** JWTs without signatures, whose keys have names. */
final class Tokens {
  static final SignatureCheck UNCHECKED = (key, message, signature) -> true;

  private Tokens() {}

  static String key(String name) {
    return PublicNkey.encode(
        name.startsWith("operator") ? PublicNkey.Kind.OPERATOR : PublicNkey.Kind.ACCOUNT,
        Arrays.copyOf(name.getBytes(UTF_8), 32));
  }

  /** The fields at the top and in {@code nats} each begin with a comma, and have single quotes. */
  static String write(String type, String signer, String subject, String top, String nats) {
    String fields =
        "{'iss':'%s','sub':'%s'%s,'nats':{'type':'%s','version':2%s}}"
            .formatted(key(signer), key(subject), top, type, nats);
    return withAlgorithm("ed25519-nkey", '.' + encode(fields) + ".AAAA");
  }

  static String withAlgorithm(String algorithm, String token) {
    return encode("{'typ':'JWT','alg':'" + algorithm + "'}") + token.substring(token.indexOf('.'));
  }

  private static String encode(String json) {
    return Base64.getUrlEncoder()
        .withoutPadding()
        .encodeToString(json.replace('\'', '"').getBytes(UTF_8));
  }
}
