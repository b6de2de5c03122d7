package io.natrium.bench.driver;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.Base64;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;

/**
 * A certificate for the servers under test, made by the JDK's keytool.
 *
 * @param certificate PEM file
 * @param key PEM file, PKCS #8
 */
public record SelfSigned(Path certificate, Path key) {

  private static final String PASSWORD = "natrium-bench";

  /**
   * Makes one.
   *
   * @param directory where its files go
   */
  public static SelfSigned create(Path directory) throws IOException, InterruptedException {
    Path store = directory.resolve("bench.p12");
    List<String> keytool =
        List.of(
            Path.of(System.getProperty("java.home"), "bin", "keytool").toString(),
            "-genkeypair",
            "-alias",
            "bench",
            "-keyalg",
            "EC",
            "-groupname",
            "secp256r1",
            "-dname",
            "CN=127.0.0.1",
            "-ext",
            "san=ip:127.0.0.1",
            "-validity",
            "365",
            "-storetype",
            "PKCS12",
            "-storepass",
            PASSWORD,
            "-keystore",
            store.toString());
    Process process = new ProcessBuilder(keytool).redirectErrorStream(true).start();
    String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (process.waitFor() != 0) {
      throw new IOException("keytool made no certificate: " + said);
    }
    try (InputStream in = Files.newInputStream(store)) {
      KeyStore keys = KeyStore.getInstance("PKCS12");
      keys.load(in, PASSWORD.toCharArray());
      byte[] key = keys.getKey("bench", PASSWORD.toCharArray()).getEncoded();
      byte[] certificate = keys.getCertificate("bench").getEncoded();
      return new SelfSigned(
          pem(directory.resolve("cert.pem"), "CERTIFICATE", certificate),
          pem(directory.resolve("key.pem"), "PRIVATE KEY", key));
    } catch (GeneralSecurityException wrong) {
      throw new IOException("the certificate of keytool cannot be read", wrong);
    }
  }

  /** What a client needs to show this certificate. */
  KeyManager[] keys() throws IOException {
    try {
      char[] password = PASSWORD.toCharArray();
      KeyManagerFactory keys = KeyManagerFactory.getInstance("SunX509");
      keys.init(KeyStore.getInstance(key.resolveSibling("bench.p12").toFile(), password), password);
      return keys.getKeyManagers();
    } catch (GeneralSecurityException wrong) {
      throw new IOException("the certificate of keytool cannot be read", wrong);
    }
  }

  private static Path pem(Path file, String kind, byte[] bytes) throws IOException {
    String body = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(bytes);
    String text = "-----BEGIN " + kind + "-----\n" + body + "\n-----END " + kind + "-----\n";
    return Files.writeString(file, text);
  }
}
