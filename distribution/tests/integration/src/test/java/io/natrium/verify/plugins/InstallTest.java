package io.natrium.verify.plugins;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.kernel.NatsServer;
import io.natrium.kernel.plugin.PluginState;
import io.natrium.kernel.plugin.lifecycle.HostControl;
import io.natrium.kernel.plugin.lifecycle.SourceJar;
import io.natrium.kernel.plugin.pf4j.JarSigners;
import io.natrium.launcher.plugins.MonitoredServer;
import io.natrium.launcher.plugins.PluginChanges;
import io.natrium.monitoring.MonitoringPlugin;
import io.natrium.system.operations.PluginDirectoryWatcher;
import io.natrium.testkit.EmbeddedServer;
import java.io.IOException;
import java.io.OutputStream;
import java.math.BigInteger;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.zip.ZipFile;
import javax.security.auth.x500.X500Principal;
import jdk.security.jarsigner.JarSigner;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** The commands that change a plugins directory, and required signatures. */
class InstallTest {

  @TempDir private Path home;
  private Path plugins;

  @BeforeEach
  void makeDirectory() throws IOException {
    plugins = Files.createDirectory(home.resolve("plugins"));
  }

  @AfterEach
  void requireNoSignature() {
    System.clearProperty(JarSigners.PROPERTY);
  }

  private String write(SourceJar jar) throws IOException {
    return jar.write(home, "next.jar").toString();
  }

  private static void assertRefused(String reason, Executable change) {
    String said = assertThrows(IOException.class, change).getMessage();
    assertTrue(said.contains(reason), said);
  }

  @Test
  void reportsWhatTheServerDoesAndTakesAFailedBuildBack() throws IOException {
    try (EmbeddedServer server =
            EmbeddedServer.start(
                "port: -1, http: \"127.0.0.1:-1\"",
                builder ->
                    builder
                        .plugin("monitoring", new MonitoringPlugin())
                        .pluginsDirectory(plugins));
        var watcher =
            new PluginDirectoryWatcher(
                plugins,
                new HostControl(server.server().pluginHost(), List.of(plugins), true),
                Duration.ofMillis(10),
                Duration.ofSeconds(5))) {
      watcher.start(Thread::new);
      assertTrue(changes(server).install(write(SourceJar.of("a", ""))).endsWith("as active"));
      var started = server.server().pluginHost().plugin("a").orElseThrow().startedAt();
      assertTrue(changes(server).reload("a").endsWith("as active"));
      assertNotEquals(started, server.server().pluginHost().plugin("a").orElseThrow().startedAt());

      byte[] good = Files.readAllBytes(plugins.resolve("a.jar"));
      String bad = write(SourceJar.of("a", "throw new IllegalStateException(\"no luck\");"));
      assertRefused("no luck", () -> changes(server).install(bad));
      assertArrayEquals(good, Files.readAllBytes(plugins.resolve("a.jar")));
      Files.writeString(plugins.resolve("a.jvmargs"), "-Da=b");
      assertTrue(changes(server).remove("a").contains("unloaded"));
      assertEquals(0, plugins.toFile().list().length);
    }
  }

  private PluginChanges changes(EmbeddedServer server) throws IOException {
    return new PluginChanges(
        plugins, new MonitoredServer(server.server().ports().of("monitoring").get(0)));
  }

  @Test
  void leavesNoPluginWithoutWhatItNeeds() throws IOException {
    PluginChanges changes = new PluginChanges(plugins, PluginChanges.UNSEEN);
    String needy = write(SourceJar.of("b", "").manifest("Plugin-Dependencies", "a"));
    assertRefused("needs plugin a", () -> changes.install(needy));
    assertRefused("neither a file nor a plugin", () -> changes.install("a"));
    SourceJar.of("a", "").write(Files.createDirectory(home.resolve("optional-plugins")), "a-1.jar");
    changes.install("a");
    changes.install(needy);
    assertRefused("b needs a", () -> changes.remove("a"));
  }

  @Test
  void takesOnlyWholeJarsOfATrustedSigner() throws Exception {
    Path trusted = home.resolve("trusted.crt");
    System.setProperty(JarSigners.PROPERTY, trusted.toString());
    String unsigned = write(SourceJar.of("a", "").file("data", new byte[1]));
    Path signed = sign(unsigned, trusted);
    Path foreign = sign(unsigned, home.resolve("other.crt"));
    PluginChanges changes = new PluginChanges(plugins, PluginChanges.UNSEEN);
    assertRefused("no certificate", () -> changes.install(unsigned));
    assertRefused("no certificate", () -> changes.install(foreign.toString()));
    assertRefused("has signed \"more\"", () -> changes.install(changed(signed, "more", "x")));
    assertRefused("was changed", () -> changes.install(changed(signed, "data", "x")));
    assertRefused("lacks data", () -> changes.install(changed(signed, "data", null)));
    changes.install(signed.toString());
    try (NatsServer server =
        NatsServer.builder().withoutListener().pluginsDirectory(plugins).build().start()) {
      assertEquals(PluginState.ACTIVE, server.pluginHost().plugin("a").orElseThrow().state());
      Files.copy(foreign, plugins.resolve("a.jar"), StandardCopyOption.REPLACE_EXISTING);
      assertTrue(
          server.reloadPlugin("a", Duration.ZERO).join().reason().contains("no certificate"));
    }
  }

  /** A copy with an entry written, or deleted for null. */
  private String changed(Path jar, String entry, String content) throws IOException {
    Path copy = Files.copy(jar, home.resolve(entry + content + ".jar"));
    try (var zip = FileSystems.newFileSystem(copy)) {
      if (content == null) {
        Files.delete(zip.getPath(entry));
      } else {
        Files.writeString(zip.getPath(entry), content);
      }
    }
    return copy.toString();
  }

  /** Signs with a new key, and writes its certificate to a file. */
  private static Path sign(String jar, Path certificateFile) throws Exception {
    KeyPair key = KeyPairGenerator.getInstance("EC").generateKeyPair();
    X500Principal name = new X500Principal("CN=signer");
    Date now = Date.from(Instant.now());
    var certificate =
        new JcaX509CertificateConverter()
            .getCertificate(
                new JcaX509v3CertificateBuilder(
                        name, BigInteger.ONE, now, now, name, key.getPublic())
                    .build(new JcaContentSignerBuilder("SHA256withECDSA").build(key.getPrivate())));
    Files.write(certificateFile, certificate.getEncoded());
    var chain = CertificateFactory.getInstance("X.509").generateCertPath(List.of(certificate));
    Path signed = Path.of(certificateFile + ".jar");
    try (ZipFile in = new ZipFile(jar);
        OutputStream out = Files.newOutputStream(signed)) {
      new JarSigner.Builder(key.getPrivate(), chain).build().sign(in, out);
    }
    return signed;
  }
}
