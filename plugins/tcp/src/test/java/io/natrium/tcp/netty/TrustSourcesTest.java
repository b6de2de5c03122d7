package io.natrium.tcp.netty;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.shared.http.Authorities;
import io.natrium.spi.config.CertificatePair;
import io.natrium.spi.config.OcspPeerOptions;
import io.natrium.spi.config.TextFile;
import io.natrium.spi.config.TlsOptions;
import io.netty.buffer.ByteBufAllocator;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SNIServerName;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Where certificates come from, and the name that an outgoing connection asks for. */
class TrustSourcesTest {

  @TempDir private Path folder;

  private static Path fixture(String name) throws Exception {
    return Path.of(TrustSourcesTest.class.getResource("/tls/" + name).toURI());
  }

  private Path savedByWindows(String name) throws Exception {
    String text = Files.readString(fixture(name)).replace("\n", " \r\n").replace("+", "\\u002B");
    return Files.writeString(folder.resolve(name), '\uFEFF' + text, UTF_16LE);
  }

  @Test
  void readsCertificatesAndKeysInUtf16() throws Exception {
    X509Certificate[] expected = PemFiles.certificates(fixture("server-cert.pem").toString());
    Path certificate = savedByWindows("server-cert.pem");
    CertificatePair pair =
        new CertificatePair(certificate.toString(), savedByWindows("server-key.pem").toString());
    assertArrayEquals(expected, PemFiles.identity(pair).chain());
    assertArrayEquals(expected, TextFile.readCertificates(certificate, Assertions::fail).toArray());
    Path der = Files.write(folder.resolve("der"), expected[0].getEncoded());
    assertEquals(expected[0], TextFile.readCertificates(der, Assertions::fail).toArray()[0]);
  }

  @ParameterizedTest
  @CsvSource({"server-cert,server-key", "server-cert,server-pkcs8-key", "ec-cert,ec-key"})
  void readsOneIndentedFileWithAKeyAndALatin1Comment(String certificate, String key)
      throws Exception {
    String text =
        "subject=Büro\n"
            + Files.readString(fixture(key + ".pem"))
            + Files.readString(fixture(certificate + ".pem"));
    String both = Files.writeString(folder.resolve("both"), text.indent(2), ISO_8859_1).toString();
    CertificatePair apart =
        new CertificatePair(
            fixture(certificate + ".pem").toString(), fixture(key + ".pem").toString());
    assertEquals(
        PemFiles.identity(apart).key(), PemFiles.identity(new CertificatePair(both, both)).key());
  }

  @Test
  void addsTheAuthoritiesOfTheEnvironment() throws Exception {
    Path file = Files.copy(fixture("ca-cert.pem"), folder.resolve("ca.crt"));
    Files.writeString(folder.resolve("README"), "no certificate");
    X509Certificate authority = PemFiles.certificates(file.toString())[0];
    String missing = folder.resolve("missing").toString();
    for (Map<String, String> environment :
        List.of(
            Map.of("SSL_CERT_FILE", file.toString()),
            Map.of("SSL_CERT_DIR", missing + File.pathSeparator + folder))) {
      List<X509Certificate> trusted =
          Authorities.ofEnvironment(environment).orElseThrow().certificates();
      assertTrue(trusted.contains(authority));
      assertTrue(trusted.containsAll(List.of(PemFiles.authoritiesOfPlatform())));
    }
    assertTrue(Authorities.ofEnvironment(Map.of("SSL_CERT_FILE", missing)).isEmpty());
  }

  @Test
  void sendsANameWithoutDotsAsSniButNoAddress() throws Exception {
    TlsOptions spec =
        new TlsOptions(
            List.of(),
            fixture("ca-cert.pem").toString(),
            false,
            false,
            false,
            false,
            List.of(),
            List.of(),
            "1.2",
            Duration.ofSeconds(1),
            false,
            Duration.ZERO,
            Set.of(),
            0,
            OcspPeerOptions.NONE,
            false);
    TlsContext context = TlsContext.of(spec, true, TlsEngine.JDK, TlsMaterial.read(spec, true));
    assertEquals(List.of(new SNIHostName("hub")), namesFor(context, "hub"));
    assertEquals(List.of(new SNIHostName("hub.example")), namesFor(context, "hub.example"));
    assertEquals(List.of(), namesFor(context, "127.0.0.1"));
  }

  private static List<SNIServerName> namesFor(TlsContext context, String host) {
    List<SNIServerName> names =
        context
            .newHandler(ByteBufAllocator.DEFAULT, Runnable::run, host, 7422)
            .engine()
            .getSSLParameters()
            .getServerNames();
    return names == null ? List.of() : names;
  }
}
