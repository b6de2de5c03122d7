package io.natrium.verify.process;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.junit.ReservedPorts;
import io.natrium.kernel.Version;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The packaged edge build, with its optional plugins moved into {@code lib}. */
@EnabledIf("isPackaged")
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs the start script and signals")
@Timeout(120)
@Tag("slow")
class EdgeBuildTest {

  private static final Path EDGE = Path.of("../../edge/target/natrium-edge-" + Version.build());
  private static final byte[] CONNECT = {
    0x10, 13, 0, 4, 'M', 'Q', 'T', 'T', 4, 2, 0, 60, 0, 1, 'a'
  };

  @TempDir Path home;

  static boolean isPackaged() {
    return Files.isDirectory(EDGE) && ServerUnderTest.isPackaged();
  }

  @BeforeEach
  void install() throws IOException {
    for (String folder : List.of("bin", "conf", "lib")) {
      copy(EDGE.resolve(folder), "", Files.createDirectory(home.resolve(folder)));
    }
    copy(EDGE.resolve("lib/start"), "", home.resolve("lib/start"));
    copy(EDGE.resolve("optional"), "", home.resolve("lib"));
  }

  @Test
  void servesHealthMetricsAndMqtt() throws Exception {
    int http = ReservedPorts.next();
    int mqtt = ReservedPorts.next();
    Files.writeString(
        home.resolve("site.conf"),
        """
        server_name: site, listen: "127.0.0.1:-1", http: "127.0.0.1:%d"
        jetstream { store_dir: data }
        mqtt { listen: "127.0.0.1:%d" }
        """
            .formatted(http, mqtt));

    try (ServerUnderTest server = run("-c", "site.conf")) {
      server.port();
      assertTrue(get(http, "healthz").contains("\"ok\""));
      assertTrue(get(http, "metrics").contains("jvm_memory_used_bytes"));
      try (Socket device = new Socket("127.0.0.1", mqtt)) {
        device.getOutputStream().write(CONNECT);
        assertArrayEquals(new byte[] {0x20, 2, 0, 0}, device.getInputStream().readNBytes(4));
      }
    }
  }

  @Test
  void hasNeitherTheAuditNorTheSchemasPlugin() throws IOException {
    try (Stream<Path> files = Files.walk(EDGE)) {
      assertEquals(
          List.of(),
          files
              .filter(file -> file.getFileName().toString().matches(".*plugin-(audit|schemas).*"))
              .toList());
    }
  }

  @Test
  void aTestRejectsAPluginThatCannotStartThere() throws Exception {
    copy(
        ServerUnderTest.script().resolveSibling("../plugins"),
        "natrium-plugin-store-chronicle",
        home.resolve("lib"));
    Files.writeString(home.resolve("site.conf"), "port: 4222");

    try (ServerUnderTest test = run("-t", "-c", "site.conf")) {
      assertEquals(1, test.awaitEnd());
      test.awaitLine("without the JVM options of this plugin");
    }
  }

  @Test
  void hasTheStoreCommandsBeforeAndAfterJetStreamIsMoved() throws Exception {
    Files.writeString(Files.createDirectory(home.resolve("plugins")).resolve("damaged.jar"), "PK");
    for (Path installation : List.of(EDGE.toAbsolutePath(), home)) {
      for (String name : List.of("store", "import-store")) {
        try (ServerUnderTest command =
            new ServerUnderTest(installation.resolve("bin/natrium"), home, "", List.of(name))) {
          command.awaitLine("usage: natrium " + name);
        }
      }
    }
  }

  private ServerUnderTest run(String... arguments) throws IOException {
    return new ServerUnderTest(home.resolve("bin/nats-server"), home, "", List.of(arguments));
  }

  private static String get(int port, String page) throws IOException {
    try (InputStream in =
        URI.create("http://127.0.0.1:" + port + '/' + page).toURL().openStream()) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  private static void copy(Path from, String prefix, Path to) throws IOException {
    try (Stream<Path> files = Files.list(from)) {
      for (Path file :
          files.filter(one -> one.getFileName().toString().startsWith(prefix)).toList()) {
        Files.copy(file, to.resolve(file.getFileName()), StandardCopyOption.COPY_ATTRIBUTES);
      }
    }
  }
}
