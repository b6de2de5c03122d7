package io.natrium.tcp.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.testkit.EmbeddedServer;
import io.natrium.testkit.LogLines;
import io.natrium.testkit.RawClient;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class EventLoopsTest {

  private static Set<Thread> loops() {
    Set<Thread> threads = new HashSet<>(Thread.getAllStackTraces().keySet());
    threads.removeIf(thread -> !thread.getName().contains("tcp-loop"));
    return threads;
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 5})
  void shouldSpreadConnectionsOverAsManyLoopsAsTheKeySays(int count) throws Exception {
    Set<Thread> before = loops();
    List<RawClient> clients = new ArrayList<>();
    try (EmbeddedServer server = EmbeddedServer.start("event_loops: " + count)) {
      for (int i = 0; i < 12; i++) {
        clients.add(server.connect());
      }
      Set<Thread> started = loops();
      started.removeAll(before);
      assertEquals(count, started.size(), started::toString);
    } finally {
      for (RawClient client : clients) {
        client.close();
      }
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {-1, 1025})
  void shouldRefuseANumberOutOfRange(int count) {
    String problem =
        assertThrows(RuntimeException.class, () -> EmbeddedServer.start("event_loops: " + count))
            .getMessage();
    assertTrue(problem.contains("event_loops must be from 1 to 1024"), problem);
  }

  @Test
  void shouldWarnOfMoreLoopsThanTheHeapHasRoomFor(@TempDir Path folder) throws Exception {
    try (LogLines log = new LogLines(folder);
        EmbeddedServer server =
            EmbeddedServer.start("event_loops: 5", builder -> builder.memoryBudget(64 << 20))) {
      log.await("has room for 4 event loops, not for 5");
      server.connect().close();
    }
  }
}
