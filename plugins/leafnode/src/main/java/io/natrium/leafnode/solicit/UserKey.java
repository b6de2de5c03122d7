package io.natrium.leafnode.solicit;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.leafnode.config.RemoteOptions;
import io.natrium.spi.config.TextFile;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.nkey.PublicNkey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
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
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The nkey, with or without a user JWT, by which a remote signs the nonce of its hub. Immutable.
 * Thread: any but a loop, since it reads a file and computes for milliseconds.
 */
final class UserKey {

  private static final String ALGORITHM = "Ed25519";
  private static final int KEY_BYTES = 32;
  private static final Pattern BLOCK =
      Pattern.compile("(?m)^\\s*---.*---\\s*\\n\\s*([\\w.=-]+)\\s*\\n\\s*---.*---");
  private static final Pattern VARIABLE = Pattern.compile("\\$\\{(\\w+)\\}|\\$(\\w+)");

  private final String jwt;
  private final KeyPair pair;

  private UserKey(String jwt, String seed) throws GeneralSecurityException {
    byte[] secret =
        PublicNkey.decodeSeed(seed, PublicNkey.Kind.USER)
            .orElseThrow(
                () ->
                    new GeneralSecurityException(
                        PublicNkey.postQuantumProblem(seed)
                            .orElse("the credentials have a malformed seed")));
    KeyPairGenerator generator = KeyPairGenerator.getInstance(ALGORITHM);
    generator.initialize(NamedParameterSpec.ED25519, new Seed(secret));
    this.jwt = jwt;
    this.pair = generator.generateKeyPair();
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
      byte[] encoded = pair.getPublic().getEncoded();
      connect
          .name("nkey")
          .value(
              PublicNkey.encode(
                  PublicNkey.Kind.USER,
                  Arrays.copyOfRange(encoded, encoded.length - KEY_BYTES, encoded.length)));
    }
    Signature signature = Signature.getInstance(ALGORITHM);
    signature.initSign(pair.getPrivate());
    signature.update(nonce.getBytes(UTF_8));
    connect
        .optional("jwt", jwt)
        .name("sig")
        .value(Base64.getUrlEncoder().withoutPadding().encodeToString(signature.sign()));
  }

  /** The JDK derives a public key only while it generates a pair, from what it takes as random. */
  private static final class Seed extends SecureRandom {

    private static final long serialVersionUID = 1;

    private final byte[] secret;

    Seed(byte[] secret) {
      this.secret = secret;
    }

    @Override
    public void nextBytes(byte[] bytes) {
      System.arraycopy(secret, 0, bytes, 0, bytes.length);
    }
  }
}
