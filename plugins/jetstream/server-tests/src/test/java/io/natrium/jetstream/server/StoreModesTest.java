package io.natrium.jetstream.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.cluster.ClusterPlugin;
import io.natrium.jetstream.JetStreamPlugin;
import io.natrium.kernel.NatsServer;
import io.natrium.tcp.TcpPlugin;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs POSIX modes")
@Tag("slow")
class StoreModesTest {
  @TempDir Path folder;

  @ParameterizedTest
  @ValueSource(strings = {"jetstream { store_dir: '%s' }", "jetstream {}, store_dir: '%s'"})
  void announcesAndClosesAnOpenStoreButNotItsStoreDir(String keys) throws IOException {
    Path store = Files.createDirectories(folder.resolve("jetstream/natrium"));
    for (Path open : List.of(folder, store)) {
      Files.setPosixFilePermissions(open, PosixFilePermissions.fromString("rwxr-xr-x"));
    }
    String advice = server(keys).test().advice().toString();
    assertTrue(advice.contains("other users from the store " + store), advice);
    assertEquals("rwxr-xr-x", modeOf(store));

    server(keys).build().start().close();
    assertEquals("rwxr-x---", modeOf(store));
    assertEquals("rwxr-xr-x", modeOf(folder));
    assertEquals(List.of(), server(keys).test().advice());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "jetstream {} | without store_dir",
        "server_name: a, jetstream { store_dir: '%s' }, cluster { name: c, port: -1, routes: ['nats://127.0.0.1:1'] } | unclean_leader_election"
      })
  void namesTheOtherSaferDefaults(String keys, String named) {
    NatsServer.Builder server =
        server(keys).plugin("tcp", new TcpPlugin()).plugin("cluster", new ClusterPlugin());
    List<String> advice = server.test().advice();
    assertEquals(1, advice.size(), advice::toString);
    assertTrue(advice.get(0).contains(named), advice::toString);
  }

  private NatsServer.Builder server(String keys) {
    return NatsServer.builder()
        .configText(keys.formatted(folder))
        .plugin("jetstream", new JetStreamPlugin())
        .withoutListener();
  }

  private static String modeOf(Path path) throws IOException {
    return PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
  }
}
