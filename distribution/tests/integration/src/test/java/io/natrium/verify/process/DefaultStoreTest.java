package io.natrium.verify.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.shared.log.tool.StoreBackup;
import io.nats.client.Connection;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.api.KeyValueConfiguration;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Only a process of its own shows a lasting store, because a server within a test gets none. */
@EnabledIf("io.natrium.verify.process.ServerUnderTest#isPackaged")
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs the start script and signals")
@Tag("slow")
class DefaultStoreTest {

  @TempDir private Path folder;

  private ServerUnderTest start(String name) throws IOException {
    int port;
    try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      port = free.getLocalPort();
    }
    return new ServerUnderTest(
        folder,
        "-Djava.io.tmpdir=" + Files.createTempDirectory(folder, "tmp"),
        List.of("-a", "127.0.0.1", "-p", Integer.toString(port), "-js", "-n", name));
  }

  private static long putAndStop(ServerUnderTest server) throws Exception {
    Options.Builder options = Options.builder().connectionTimeout(Duration.ofSeconds(30));
    Connection client = Nats.connect(options.server("127.0.0.1:" + server.port()).build());
    try {
      client.keyValueManagement().create(KeyValueConfiguration.builder("b").build());
      return client.keyValue("b").put("key", "value");
    } finally {
      client.close();
      server.signal("TERM");
      server.awaitEnd();
    }
  }

  private static List<Path> allBut(Path root, String rights) throws IOException {
    List<Path> found = new ArrayList<>();
    try (Stream<Path> all = Files.walk(root)) {
      for (Path path : all.toList()) {
        if (!PosixFilePermissions.toString(Files.getPosixFilePermissions(path)).matches(rights)) {
          found.add(path);
        }
      }
    }
    return found;
  }

  @Test
  void isPrivateAndIsClosedAgainAfterAnEarlierRelease() throws Exception {
    try (ServerUnderTest first = start("shop")) {
      putAndStop(first);
    }
    assertEquals(List.of(), allBut(folder.resolve("state"), "rw.------"));
    Path store = folder.resolve("state/natrium/shop/jetstream");
    for (Path path : allBut(store, "none")) {
      String rights = Files.isDirectory(path) ? "rwxr-xr-x" : "rw-r--r--";
      Files.setPosixFilePermissions(path, PosixFilePermissions.fromString(rights));
    }
    Path backup = folder.resolve("backups/store");
    new StoreBackup(store.resolve("natrium"), backup).run(Assertions::fail);
    assertEquals(List.of(), allBut(backup.getParent(), "rw.------"));
    try (ServerUnderTest again = start("shop")) {
      assertEquals(2, putAndStop(again));
    }
    assertEquals(List.of(), allBut(store, "rw..-.---"));
    assertEquals("rwxr-x---", PosixFilePermissions.toString(Files.getPosixFilePermissions(store)));
  }

  @Test
  void lastsForItsServerAndIsNamedToAnEmptyOne() throws Exception {
    String shop = folder.resolve("state/natrium/shop").toString();
    try (ServerUnderTest first = start("shop")) {
      assertEquals(1, putAndStop(first));
      assertTrue(first.awaitLine("JetStream keeps streams in").contains(shop));
    }
    try (ServerUnderTest other = start("payroll")) {
      assertEquals(1, putAndStop(other));
      assertTrue(other.awaitLine("is empty").contains(shop));
    }
    try (ServerUnderTest again = start("shop")) {
      assertEquals(2, putAndStop(again));
    }
  }
}
