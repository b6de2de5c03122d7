package io.natrium.verify.process;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.kernel.Version;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Maven can give a library of the tests the scope runtime, and a plugin would then bundle it. */
@EnabledIf("io.natrium.verify.process.ServerUnderTest#isPackaged")
class PluginJarsTest {
  private static final Pattern BOUNCY_CASTLE = Pattern.compile("org/bouncycastle/[\\w/$]+");

  @Test
  void shouldBundleNettyWithTcpAlone() throws IOException {
    Set<String> withNetty = new TreeSet<>();
    Path home = ServerUnderTest.script().getParent().getParent();
    for (String folder : Set.of("plugins", "optional-plugins")) {
      try (Stream<Path> files = Files.list(home.resolve(folder))) {
        for (Path jar : files.filter(file -> file.toString().endsWith(".jar")).toList()) {
          if (hasNetty(jar)) {
            withNetty.add(jar.getFileName().toString().replaceAll("-\\d.*", ""));
          }
        }
      }
    }
    assertEquals(Set.of("natrium-plugin-tcp"), withNetty);
  }

  /** The plugins bundle a list of its packages, which a new version can outgrow. */
  @ParameterizedTest
  @ValueSource(strings = {"auth-basic", "auth-callout", "auth-jwt"})
  void shouldBundleWhatSignaturesNeedOfBouncyCastle(String plugin) throws IOException {
    Path plugins = ServerUnderTest.script().getParent().resolveSibling("plugins");
    try (DirectoryStream<Path> jars = Files.newDirectoryStream(plugins, "*-" + plugin + "-*.jar");
        ZipFile jar = new ZipFile(jars.iterator().next().toFile())) {
      assertComplete(jar, "", "org/bouncycastle/math/ec/rfc8032/Ed25519.class", new TreeSet<>());
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"CertificateId", "Responders", "StatusAnswer", "StatusDemand"})
  void shouldBundleWhatOcspNeedsOfBouncyCastle(String user) throws IOException {
    Path plugins = ServerUnderTest.script().getParent().resolveSibling("plugins");
    try (DirectoryStream<Path> jars = Files.newDirectoryStream(plugins, "*-tcp-*.jar");
        ZipFile jar = new ZipFile(jars.iterator().next().toFile())) {
      assertUsesComplete(
          jar, "natrium/shaded/", "io/natrium/tcp/ocsp/" + user + ".class", new TreeSet<>());
    }
  }

  @Test
  void shouldCarryTheNoticesOfTheirLibraries() throws IOException {
    Path home = ServerUnderTest.script().getParent().getParent();
    assertTrue(Notices.check(home).toString().contains("netty-tcnative-boringssl-static"));
  }

  @Test
  @EnabledIf("io.natrium.verify.process.EdgeBuildTest#isPackaged")
  void shouldCarryThemInTheEdgeBuild() throws IOException {
    Path home = Path.of("../../edge/target/natrium-edge-" + Version.build());
    assertTrue(Notices.check(home).toString().contains("aircompressor"));
  }

  @ParameterizedTest
  @CsvSource({
    "distribution/libraries/embedded, natrium-embedded-%s.jar, uplot",
    "plugins/tcp, natrium-plugin-tcp-%s-plugin.jar, netty-handler",
    "plugins/mqtt, natrium-plugin-mqtt-%s-plugin.jar, caffeine"
  })
  void shouldCarryThemAndTheLicenceInMavenArtifacts(String module, String name, String library)
      throws IOException {
    Path jar = Path.of("../../..", module, "target", name.formatted(Version.build()));
    assertTrue(Notices.checkJar(jar).toString().contains(library));
  }

  private void assertComplete(ZipFile jar, String prefix, String name, Set<String> seen)
      throws IOException {
    if (seen.add(name) && getClass().getResource("/" + name) != null) {
      assertUsesComplete(jar, prefix, prefix + name, seen);
    }
  }

  private void assertUsesComplete(ZipFile jar, String prefix, String entry, Set<String> seen)
      throws IOException {
    assertNotNull(jar.getEntry(entry), entry);
    byte[] code = jar.getInputStream(jar.getEntry(entry)).readAllBytes();
    for (Matcher used = BOUNCY_CASTLE.matcher(new String(code, ISO_8859_1)); used.find(); ) {
      assertComplete(jar, prefix, used.group() + ".class", seen);
    }
  }

  private static boolean hasNetty(Path jar) throws IOException {
    try (ZipFile zip = new ZipFile(jar.toFile())) {
      return zip.stream()
          .anyMatch(entry -> entry.getName().matches("io/netty/buffer/.*|.*/netty-buffer.*\\.jar"));
    }
  }
}
