package io.natrium.tools.migrate.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.spi.json.JsonOut;
import io.natrium.spi.nkey.PublicNkey;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.SecureRandom;
import java.security.Signature;
import java.security.spec.NamedParameterSpec;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The credentials of one side. Immutable. */
final class Login {
  private static final Pattern JWT = Pattern.compile("eyJ[\\w-]+\\.[\\w-]+\\.[\\w-]+");
  private static final Pattern SEED = Pattern.compile("(?m)^\\s*SU[A-Z2-7]{56}\\s*$");

  private final List<String> user;
  private final String token;
  private final String jwt;
  private final Optional<KeyPair> keys;

  Login(Settings settings) {
    if (settings.has(Setting.PASSWORD) && !settings.has(Setting.USER)) {
      throw settings.invalid(Setting.USER, "a password needs a user");
    }
    user =
        Stream.of(settings.get(Setting.USER), settings.secret(Setting.PASSWORD))
            .filter(text -> !text.isEmpty())
            .toList();
    token = settings.secret(Setting.TOKEN);
    jwt = find(settings, JWT, "a JWT", Setting.CREDS, Setting.JWT).orElse("");
    keys =
        find(
                settings,
                SEED,
                "the Ed25519 seed of a user",
                Setting.CREDS,
                Setting.NKEY,
                Setting.SEED)
            .map(Login::keys);
  }

  private static Optional<String> find(
      Settings settings, Pattern form, String what, Setting... places) {
    for (Setting each : places) {
      if (settings.has(each)) {
        boolean isLiteral = form.matcher(settings.get(each)).matches();
        Matcher found = form.matcher(isLiteral ? settings.get(each) : settings.file(each));
        if (!found.find()) {
          throw settings.invalid(each, "it does not contain " + what);
        }
        return Optional.of(found.group().strip());
      }
    }
    return Optional.empty();
  }

  /** The JDK derives a public key only while it generates a pair. */
  private static KeyPair keys(String text) {
    byte[] seed =
        PublicNkey.decodeSeed(text, PublicNkey.Kind.USER)
            .orElseThrow(() -> new MigrationException("the seed is damaged"));
    try {
      KeyPairGenerator generator = KeyPairGenerator.getInstance("Ed25519");
      generator.initialize(
          NamedParameterSpec.ED25519,
          new SecureRandom() {
            private static final long serialVersionUID = 1L;

            @Override
            public void nextBytes(byte[] bytes) {
              System.arraycopy(seed, 0, bytes, 0, bytes.length);
            }
          });
      return generator.generateKeyPair();
    } catch (GeneralSecurityException e) {
      throw new MigrationException("this Java has no Ed25519", e);
    }
  }

  /** Writes the fields of CONNECT. As in the CLI, a user without a password is a token. */
  void write(ServerUrl server, String nonce, JsonOut out) {
    List<String> given = server.login().isEmpty() ? user : server.login();
    if (given.size() == 2) {
      out.name("user").value(given.get(0)).name("pass").value(given.get(1));
    }
    out.optional("auth_token", given.size() == 1 ? given.get(0) : token).optional("jwt", jwt);
    keys.ifPresent(pair -> sign(pair, nonce, out));
  }

  private void sign(KeyPair pair, String nonce, JsonOut out) {
    if (jwt.isEmpty()) {
      byte[] encoded = pair.getPublic().getEncoded();
      out.name("nkey")
          .value(
              PublicNkey.encode(
                  PublicNkey.Kind.USER,
                  Arrays.copyOfRange(encoded, encoded.length - 32, encoded.length)));
    }
    try {
      Signature signature = Signature.getInstance("Ed25519");
      signature.initSign(pair.getPrivate());
      signature.update(nonce.getBytes(UTF_8));
      out.name("sig")
          .value(Base64.getUrlEncoder().withoutPadding().encodeToString(signature.sign()));
    } catch (GeneralSecurityException e) {
      throw new MigrationException("cannot sign the server's nonce", e);
    }
  }
}
