package io.natrium.tools.migrate.client;

import io.natrium.spi.json.JsonOut;
import io.natrium.spi.nkey.SeedSigner;
import java.security.GeneralSecurityException;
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
  private final Optional<SeedSigner> signer;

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
    signer =
        find(
                settings,
                SEED,
                "the Ed25519 seed of a user",
                Setting.CREDS,
                Setting.NKEY,
                Setting.SEED)
            .map(Login::signer);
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

  private static SeedSigner signer(String seed) {
    try {
      return SeedSigner.of(seed);
    } catch (GeneralSecurityException e) {
      throw new MigrationException("the seed is damaged", e);
    }
  }

  /** Writes the fields of CONNECT. As in the CLI, a user without a password is a token. */
  void write(ServerUrl server, String nonce, JsonOut out) {
    List<String> given = server.login().isEmpty() ? user : server.login();
    if (given.size() == 2) {
      out.name("user").value(given.get(0)).name("pass").value(given.get(1));
    }
    out.optional("auth_token", given.size() == 1 ? given.get(0) : token).optional("jwt", jwt);
    if (signer.isPresent()) {
      try {
        out.optional("nkey", jwt.isEmpty() ? signer.get().publicKey() : "");
        out.name("sig").value(signer.get().sign(nonce));
      } catch (GeneralSecurityException e) {
        throw new MigrationException("cannot sign the server's nonce", e);
      }
    }
  }
}
