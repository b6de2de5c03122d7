package io.natrium.verify.plugins;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import io.natrium.kernel.NatsServer;
import io.natrium.kernel.plugin.PluginState;
import io.natrium.kernel.plugin.classpath.ClassPathSource;
import io.natrium.kernel.plugin.lifecycle.HostControl;
import io.natrium.kernel.plugin.lifecycle.SourceJar;
import io.natrium.kernel.plugin.pf4j.JarSigners;
import io.natrium.launcher.plugins.BuiltInPlugins;
import io.natrium.launcher.plugins.MonitoredServer;
import io.natrium.launcher.plugins.PluginChanges;
import io.natrium.monitoring.MonitoringPlugin;
import io.natrium.spi.json.JsonOut;
import io.natrium.system.operations.PluginDirectoryWatcher;
import io.natrium.system.operations.PluginsDocument;
import io.natrium.testkit.EmbeddedServer;
import io.natrium.testkit.LogLines;
import java.io.IOException;
import java.io.OutputStream;
import java.math.BigInteger;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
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
  private HttpServer monitor;
  private PluginDirectoryWatcher watcher;

  @BeforeEach
  void makeDirectory() throws IOException {
    plugins = Files.createDirectory(home.resolve("plugins"));
  }

  @BeforeEach
  void openMonitor() throws IOException {
    monitor = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    monitor.start();
  }

  @AfterEach
  void stopFollowing() {
    monitor.stop(0);
    if (watcher != null) {
      watcher.close();
    }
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
    try (EmbeddedServer server = start()) {
      assertTrue(changes().install(write(SourceJar.of("a", ""))).endsWith("as active"));
      var started = server.server().pluginHost().plugin("a").orElseThrow().startedAt();
      assertTrue(changes().reload("a").endsWith("as active"));
      assertNotEquals(started, server.server().pluginHost().plugin("a").orElseThrow().startedAt());

      byte[] good = Files.readAllBytes(plugins.resolve("a.jar"));
      String bad = write(SourceJar.of("a", "throw new IllegalStateException(\"no luck\");"));
      assertRefused("no luck", () -> changes().install(bad));
      assertArrayEquals(good, Files.readAllBytes(plugins.resolve("a.jar")));
      Files.writeString(plugins.resolve("a.jvmargs"), "-Da=b");
      assertTrue(changes().remove("a").contains("unloaded"));
      assertEquals(0, plugins.toFile().list().length);
    }
  }

  @Test
  void announcesWhatRestartsAndClosesBeforeItChangesAnything() throws IOException {
    Path base = SourceJar.of("base", "").write(plugins, "base.jar");
    SourceJar.of("door", "context.transports().announce(\"door\", \"door://here\");")
        .manifest("Plugin-Dependencies", "base?")
        .write(plugins, "door.jar");
    String update = write(SourceJar.of("base", "").file("new", new byte[1]));
    var time = Files.getLastModifiedTime(base);
    List<String> expected = List.of("Restarts: base, door", "Closes: the connections of door");
    List<String> said = new ArrayList<>();
    try (EmbeddedServer server = start()) {
      PluginChanges dry = changes().announcingTo(said::add).dryRun();
      assertEquals("", dry.reload("base") + dry.install(update) + dry.remove("base"));
      assertEquals(expected, said.subList(0, 2));
      assertEquals(expected, said.subList(2, 4));
      assertEquals(
          List.of("Stops: base", "Restarts: door (if able to run without it)", expected.get(1)),
          said.subList(4, 7));
      assertEquals(time, Files.getLastModifiedTime(base));
      assertEquals(2, plugins.toFile().list().length);

      said.clear();
      var started = server.server().pluginHost().plugin("door").orElseThrow().startedAt();
      changes()
          .announcingTo(
              line -> {
                assertEquals(time.toMillis(), base.toFile().lastModified());
                said.add(line);
              })
          .install(update);
      assertEquals(expected, said);
      assertNotEquals(
          started, server.server().pluginHost().plugin("door").orElseThrow().startedAt());
    }
  }

  @Test
  void announcesByTheManifestsWithoutAServer() throws IOException {
    SourceJar.of("tcp", "").write(plugins, "tcp.jar");
    SourceJar.of("b", "").manifest("Plugin-Dependencies", "tcp").write(plugins, "b.jar");
    SourceJar.of("a", "").manifest("Plugin-Dependencies", "b?").write(plugins, "a.jar");
    List<String> said = new ArrayList<>();
    new PluginChanges(plugins, PluginChanges.UNSEEN).announcingTo(said::add).reload("tcp");
    assertEquals(
        List.of(
            "Restarts: tcp, a, b",
            "Closes: NATS client connections, any connections of a, any connections of b"),
        said.subList(0, 2));
  }

  /** Follows the directory as a server does, but without its pauses of a second. */
  private EmbeddedServer start() {
    EmbeddedServer server =
        EmbeddedServer.start(
            "port: -1, http: \"127.0.0.1:-1\"",
            builder ->
                builder.plugin("monitoring", new MonitoringPlugin()).pluginsDirectory(plugins));
    var host = new HostControl(server.server().pluginHost(), List.of(plugins), true);
    watcher =
        new PluginDirectoryWatcher(plugins, host, Duration.ofMillis(10), Duration.ofSeconds(5));
    watcher.start(Thread::new);
    monitor.createContext(
        "/pluginz",
        exchange -> {
          JsonOut out = new JsonOut();
          new PluginsDocument(host).write(List.of(watcher.report()), out);
          exchange.sendResponseHeaders(200, 0);
          try (OutputStream body = exchange.getResponseBody()) {
            body.write(out.bytes());
          }
        });
    return server;
  }

  private PluginChanges changes() throws IOException {
    return new PluginChanges(
        plugins, new MonitoredServer("127.0.0.1:" + monitor.getAddress().getPort()));
  }

  private static String url(EmbeddedServer server) {
    return server.server().ports().of("monitoring").get(0);
  }

  private static int status(EmbeddedServer server, String path) throws IOException {
    var http = (HttpURLConnection) URI.create(url(server) + path).toURL().openConnection();
    try {
      return http.getResponseCode();
    } finally {
      http.disconnect();
    }
  }

  @Test
  void isNotReadyWithoutItsAuthenticator() throws IOException {
    String door =
        write(
            SourceJar.of(
                "door",
                """
        context.auth().register(new Authenticator() {
          public boolean required() { return true; }
          public CompletionStage<AuthDecision> decide(AuthRequest request) {
            return CompletableFuture.completedStage(new AuthDecision.Admit(new Grant("$G", "a")));
          }
        });
        """));
    try (EmbeddedServer server = start()) {
      changes().install(door);
      assertEquals(200, status(server, "/readyz"));
      String said = changes().remove("door");
      assertTrue(
          said.contains("no client can log in") && said.contains("only authenticator"), said);
      assertEquals(503, status(server, "/readyz"));
      assertEquals(503, status(server, "/healthz?js-server-only=true"));
      assertEquals(200, status(server, "/healthz?js-enabled-only=true"));
      assertEquals(200, status(server, "/livez"));
      changes().install(door);
      assertEquals(200, status(server, "/readyz"));
      server.connect().close();
    }
  }

  @Test
  void warnsOfAnOpenServerOnlyIfTheRemovedPluginMayAuthenticate() throws IOException {
    SourceJar plain = SourceJar.of("a", "");
    PluginChanges unseen = new PluginChanges(plugins, PluginChanges.UNSEEN);
    plain.write(plugins, "a.jar");
    assertFalse(unseen.remove("a").contains("authenticator"));
    SourceJar.of(
            "a",
            "context.auth().register(java.util.ServiceLoader.load(Authenticator.class).iterator().next());")
        .write(plugins, "a.jar");
    assertTrue(unseen.remove("a").contains("only authenticator"));
    plain.write(plugins, "a.jar");
    try (EmbeddedServer server = start()) {
      assertFalse(changes().remove("a").contains("authenticator"));
      changes().install(write(plain));
      Files.writeString(plugins.resolve("a.jar"), "damaged");
      assertTrue(
          changes().remove("a").contains("only authenticator"), "the running build is unknown");
    }
  }

  @Test
  void dealsWithAllJarsOfAPlugin() throws IOException {
    SourceJar jar = SourceJar.of("a", "");
    Path used = jar.write(plugins, "used.jar");
    try (EmbeddedServer server = start()) {
      jar.write(plugins, "a-2.jar");
      assertRefused("a is in used.jar, a-2.jar", () -> changes().reload("a"));
      changes().install(write(jar.manifest("Plugin-Version", "3.0.0")));
      assertArrayEquals(new String[] {"used.jar"}, plugins.toFile().list());
      assertEquals("3.0.0", server.server().pluginHost().plugin("a").orElseThrow().version());
      jar.write(plugins, "a-2.jar");
      Files.writeString(used, "damaged");
      assertTrue(changes().remove("a").contains("unloaded"));
      assertTrue(server.server().pluginHost().plugin("a").isEmpty());
      assertEquals(0, plugins.toFile().list().length);
    }
  }

  @Test
  void claimsNothingThatItCannotKnow() throws IOException {
    PluginChanges changes = new PluginChanges(plugins, PluginChanges.UNSEEN);
    SourceJar.of("a", "").write(plugins, "a-2.jar");
    Files.writeString(plugins.resolve("a.jar"), "damaged");
    assertRefused("may still run a", () -> changes.remove("a"));
    SourceJar.of("a", "").write(plugins, "a.jar");
    assertTrue(changes.remove("a").contains("(a.jar, a-2.jar); no server was asked"));
    assertEquals(0, plugins.toFile().list().length);
  }

  @Test
  void changesNothingThatTheServerWouldNotFollow() throws IOException {
    try (EmbeddedServer server = start()) {
      assertRefused(
          "does not watch", () -> new PluginChanges(plugins, new MonitoredServer(url(server))));
      String taken = write(SourceJar.of("monitoring", ""));
      assertRefused("from class path", () -> changes().install(taken));
      assertEquals(0, plugins.toFile().list().length);
    }
  }

  @Test
  void countsBuiltInPluginsAndLeavesThemAlone() throws IOException {
    var builtIn =
        new BuiltInPlugins(
            new ClassPathSource().add("library", context -> {}).discover().units(),
            List.of(SourceJar.of("a", "").write(home, "a.jar")),
            List.of());
    PluginChanges changes = new PluginChanges(plugins, builtIn, PluginChanges.UNSEEN);
    changes.install(write(SourceJar.of("b", "").manifest("Plugin-Dependencies", "a, library")));
    assertRefused("is built in", () -> changes.install(write(SourceJar.of("a", ""))));
    assertRefused("is built in", () -> changes.remove("library"));
    assertArrayEquals(new String[] {"b.jar"}, plugins.toFile().list());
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
    try (LogLines log = new LogLines(home)) {
      changes.install(signed.toString());
      log.await("[WRN] The signer \"CN=signer\" of plugin a expired");
    }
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
