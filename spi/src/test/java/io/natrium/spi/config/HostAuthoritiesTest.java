package io.natrium.spi.config;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HostAuthoritiesTest {
  private static final String PEM =
      """
      -----BEGIN CERTIFICATE-----
      MIIBYzCCAQqgAwIBAgIBATAKBggqhkjOPQQDAjAaMRgwFgYDVQQDDA9OYXRyaXVt
      IHRlc3QgY2EwIBcNMjAwMTAxMDAwMDAwWhgPMjEyMDAxMDEwMDAwMDBaMBoxGDAW
      BgNVBAMMD05hdHJpdW0gdGVzdCBjYTBZMBMGByqGSM49AgEGCCqGSM49AwEHA0IA
      BDLJh289Gw8bhgHuZRkNUKFyehStI31oP2IBTwGPAKCft1bGA1ohEl5cm/QOZPqh
      G4UXf98WnNzwZrwXFldj8MWjPzA9MA8GA1UdEwEB/wQFMAMBAf8wCwYDVR0PBAQD
      AgEGMB0GA1UdDgQWBBSyLRzdhPN+PVx++QTWcgR9qXydvjAKBggqhkjOPQQDAgNH
      ADBEAiADwVVq0xOhQq1WPJdCS6jIPh/TQt2dcMNimjGSTXVhXwIgQfQtShMo7fRT
      CqLvGj2uDigo30+rbEpa+Qy5Jcr+iss=
      -----END CERTIFICATE-----
      """;
  @TempDir private Path folder;
  private final List<String> warnings = new ArrayList<>();

  private boolean trusts(Map<String, String> variables, List<String> bundles, List<String> folders)
      throws Exception {
    return HostAuthorities.ofVariables(variables)
        .orElse(bundles, folders)
        .read(warnings::add)
        .contains(
            CertificateFactory.getInstance("X.509")
                .generateCertificate(new ByteArrayInputStream(PEM.getBytes(UTF_8))));
  }

  @Test
  void takesTheFirstBundleAndAllDirectoriesUnlessAVariableReplacesThem() throws Exception {
    String bundle = Files.writeString(folder.resolve("bundle"), PEM).toString();
    String empty = Files.createFile(folder.resolve("empty")).toString();
    String missing = folder.resolve("missing").toString();
    assertTrue(trusts(Map.of(), List.of(missing, bundle), List.of()));
    assertTrue(trusts(Map.of(), List.of(), List.of(missing, folder.toString())));
    assertEquals(List.of(), warnings);
    assertFalse(trusts(Map.of(), List.of(empty, bundle), List.of()));
    assertFalse(trusts(Map.of("SSL_CERT_FILE", missing), List.of(bundle), List.of()));
    assertFalse(trusts(Map.of("SSL_CERT_DIR", missing), List.of(), List.of(folder.toString())));
    assertEquals(3, warnings.size());
  }

  @Test
  void skipsADamagedCertificate() throws Exception {
    Path bundle = Files.writeString(folder.resolve("bundle"), PEM.replace("MII", "AAA") + PEM);
    assertTrue(trusts(Map.of(), List.of(bundle.toString()), List.of()));
    assertTrue(warnings.get(0).contains("damaged"), warnings::toString);
  }

  @Test
  void addsNothingToATrustStoreThatTheJvmWasGiven() throws Exception {
    String property = "javax.net.ssl.trustStore";
    String former = System.setProperty(property, "mine.p12");
    try {
      assertEquals(List.of(), HostAuthorities.ofSystem(Map.of()).read(warnings::add));
    } finally {
      System.getProperties().compute(property, (name, ours) -> former);
    }
  }
}
