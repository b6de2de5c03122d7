package io.natrium.leafnode.solicit;

import io.natrium.leafnode.config.RemoteOptions;
import io.natrium.spi.config.TextFile;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.nkey.SeedSigner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The nkey, with or without a user JWT, by which a remote signs the nonce of its hub. Immutable.
 * Thread: any but a loop, since it reads a file and computes for milliseconds.
 */
final class UserKey {

  private static final Pattern BLOCK =
      Pattern.compile("(?m)^\\s*---.*---\\s*\\R\\s*([\\w.=-]+)\\s*\\R\\s*---.*---");
  private static final Pattern VARIABLE = Pattern.compile("\\$\\{(\\w+)\\}|\\$(\\w+)");

  private final String jwt;
  private final SeedSigner signer;

  private UserKey(String jwt, String seed) throws GeneralSecurityException {
    this.jwt = jwt;
    this.signer = SeedSigner.of(seed);
  }

  /** The key of a remote, empty if it has none. Each call reads the file, which may be renewed. */
  static Optional<UserKey> of(RemoteOptions.Name remote, Consumer<String> warnings)
      throws IOException, GeneralSecurityException {
    if (remote.credentials().isEmpty()) {
      return remote.seed().isEmpty()
          ? Optional.empty()
          : Optional.of(new UserKey("", remote.seed()));
    }
    Path file = expand(remote.credentials());
    if (!Files.isReadable(file)) {
      throw new IOException("the credentials file " + file + " cannot be read");
    }
    List<String> blocks =
        BLOCK
            .matcher(TextFile.readKeys(file, warnings))
            .results()
            .map(block -> block.group(1))
            .toList();
    if (blocks.size() < 2) {
      throw new IOException("the credentials file " + file + " needs a user JWT and a seed");
    }
    return Optional.of(new UserKey(blocks.get(0), blocks.get(1)));
  }

  /** Fills in environment variables and the home folder. */
  private static Path expand(String path) {
    String filled =
        VARIABLE
            .matcher(path)
            .replaceAll(
                name ->
                    Matcher.quoteReplacement(
                        System.getenv()
                            .getOrDefault(name.group(name.group(1) == null ? 2 : 1), "")));
    return filled.startsWith("~")
        ? Path.of(System.getProperty("user.home"), filled.substring(1))
        : Path.of(filled);
  }

  /** Adds the user and the signature of a nonce to a CONNECT. */
  void prove(String nonce, JsonOut connect) throws GeneralSecurityException {
    if (jwt.isEmpty()) {
      connect.name("nkey").value(signer.publicKey());
    }
    connect.optional("jwt", jwt).name("sig").value(signer.sign(nonce));
  }
}
