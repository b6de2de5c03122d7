package io.natrium.verify.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.kernel.Version;
import io.nats.client.Connection;
import io.nats.client.Nats;
import io.nats.client.Options;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * {@code natrium bundle} of the packaged builds. Linking a runtime takes too long for here, so the
 * case {@code edge_small_limits} checks the size.
 */
@EnabledIf("io.natrium.verify.process.EdgeBuildTest#isPackaged")
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "bundles are made and started by shell scripts")
@Timeout(180)
@Tag("slow")
class BundleTest {

  private static final Path EDGE =
      Path.of("../../edge/target/natrium-edge-" + Version.build()).toAbsolutePath();
  private static final Path TIME = Path.of("src/test/resources/plugins/0.7.0/time-service.jar");
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  @TempDir Path folder;

  @Test
  void takesWhatAConfigurationNeedsAndServesIt() throws Exception {
    Files.copy(TIME, folder.resolve("my plugin.jar"));
    Files.writeString(folder.resolve("store.conf"), "JetStream { store_dir: data }");
    Files.writeString(
        folder.resolve("server.conf"),
        """
        \uFEFFlisten: "127.0.0.1:-1"\r
        include store.conf\r
        accounts { APP { jetstream: enabled, users: [{user: app, password: secret}] } }
        plugins { time-service { account: APP } }
        """);

    String report =
        succeed(
            EDGE.resolve("bin/natrium"),
            "bundle",
            "--for=server.conf",
            "--plugins=my plugin.jar",
            "--output=my server");

    assertTrue(report.contains(" auth-basic,jetstream,tcp,time-service\n"), report);
    assertFalse(names(folder.resolve("my server/lib")).toString().contains("natrium-link"));
    Path program = folder.resolve("my server/bin/natrium");
    try (ServerUnderTest server = run(program, "-c", "server.conf")) {
      Connection client =
          Nats.connect(
              Options.builder()
                  .server("nats://app:secret@127.0.0.1:" + server.port())
                  .connectionTimeout(PATIENCE)
                  .build());
      try {
        assertTrue(ask(client, "time.now", "").contains("T"));
        assertTrue(ask(client, "$JS.API.STREAM.CREATE.S", "{\"name\":\"S\"}").contains("created"));
        assertTrue(ask(client, "S", "kept").contains("\"seq\":1"));
      } finally {
        client.close();
      }
    }
    assertTrue(succeed(program, "store", "dump", "data").contains("kept"));
  }

  @Test
  void addsThePluginsThatTheChosenOnesNeed() throws Exception {
    String report =
        succeed(
            ServerUnderTest.script(),
            "bundle",
            "--plugins=auth-basic,leafnode,monitoring,mqtt",
            "--format=tar",
            "--output=slim.tar.gz");

    assertTrue(report.contains(" auth-basic,jetstream,leafnode,monitoring,mqtt,tcp\n"), report);
    assertTrue(Files.size(folder.resolve("slim.tar.gz")) > 0, report);
  }

  @Test
  void hasTheNoticesOfItsLibrariesAndNoOthers() throws Exception {
    Path full = ServerUnderTest.script();
    succeed(full, "bundle", "--plugins=auth-basic", "--output=slim");
    succeed(full, "bundle", "--plugins=auth-basic", "--native-tls", "--output=tls");
    succeed(EDGE.resolve("bin/natrium"), "bundle", "--plugins=jetstream", "--output=edge");

    assertEquals(
        Set.of("bcprov", "commons", "jackson", "java", "netty", "pf4j", "slf4j", "snakeyaml"),
        families("slim"));
    assertEquals(
        Set.of(
            "aircompressor",
            "bcprov",
            "commons",
            "jackson",
            "java",
            "netty",
            "pf4j",
            "slf4j",
            "snakeyaml"),
        families("edge"));
    assertFalse(Notices.check(folder.resolve("slim")).toString().contains("tcnative"));
    assertTrue(Notices.check(folder.resolve("tls")).toString().contains("tcnative-boringssl"));
  }

  @Test
  void changesNothingWhenItFails() throws Exception {
    Files.writeString(folder.resolve("a.jar"), "precious");

    assertFails("a.jar exists", "bundle", "--output=a.jar");
    assertFails("cannot be read as a jar", "bundle", "--output=b", "--plugins=a.jar");
    assertFails(
        "one of the plugins audit, auth-basic, ", "bundle", "--output=b", "--plugins=jetsream");

    assertEquals(List.of("a.jar"), names(folder));
    assertEquals("precious", Files.readString(folder.resolve("a.jar")));
  }

  /** The first word of each library in a bundle. */
  private Set<String> families(String bundle) throws IOException {
    return Notices.check(folder.resolve(bundle)).stream()
        .map(library -> library.split("[- ]")[0])
        .collect(Collectors.toSet());
  }

  private void assertFails(String text, String... arguments) throws Exception {
    try (ServerUnderTest command = run(ServerUnderTest.script(), arguments)) {
      assertEquals(1, command.awaitEnd());
      command.awaitLine(text);
    }
  }

  private String succeed(Path program, String... arguments) throws Exception {
    try (ServerUnderTest command = run(program, arguments)) {
      assertEquals(0, command.awaitEnd(), () -> command.log().toString());
      return command.standardOutput();
    }
  }

  private ServerUnderTest run(Path program, String... arguments) throws IOException {
    return new ServerUnderTest(program, folder, "-XX:TieredStopAtLevel=1", List.of(arguments));
  }

  private static String ask(Connection client, String subject, String text)
      throws InterruptedException {
    return new String(client.request(subject, text.getBytes(UTF_8), PATIENCE).getData(), UTF_8);
  }

  private static List<String> names(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.map(file -> file.getFileName().toString()).sorted().toList();
    }
  }
}
