package io.natrium.monitoring.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import io.natrium.kernel.inproc.InProcessConnection;
import io.natrium.monitoring.MonitoringPlugin;
import io.natrium.spi.json.JsonObject;
import io.natrium.testkit.EmbeddedServer;
import java.io.InputStream;
import java.lang.management.ManagementFactory;
import java.net.URI;
import java.util.BitSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Lists more connections than a test may have descriptors for, so they are in the process. */
@Tag("long")
@Timeout(600)
@Tag("slow")
class ManyConnectionsTest {
  private static final int CONNECTIONS = 100_000;
  private static final int PAGE = 1000;

  /** The text of all connections alone has over 40 MB. */
  private static final long MOST_PER_PAGE = 24 << 20;

  private static final long MOST_KEPT = 16 << 20;

  @Test
  void shouldListAllPageByPage() throws Exception {
    try (EmbeddedServer server =
        EmbeddedServer.start(
            "port: -1, http: '127.0.0.1:-1', max_connections: 200000, ping_interval: '1h'",
            builder -> builder.plugin("monitoring", new MonitoringPlugin()))) {
      for (int i = 0; i < CONNECTIONS; i++) {
        InProcessConnection connection = server.server().connect();
        assertEquals('I', connection.input().read());
        connection.output().write("CONNECT {}\r\nSUB a 1\r\n".getBytes(UTF_8));
      }
      String pages =
          server.server().ports().of("monitoring").get(0)
              + "/connz?subs=1&limit="
              + PAGE
              + "&offset=";
      BitSet seen = new BitSet();
      long before = liveHeap();
      for (int offset = 0; offset < CONNECTIONS; offset += PAGE) {
        try (InputStream page = URI.create(pages + offset).toURL().openStream()) {
          JsonObject.read(new String(page.readAllBytes(), UTF_8))
              .objects("connections")
              .forEach(one -> seen.set((int) one.number("cid")));
        }
      }
      assertEquals(CONNECTIONS, seen.cardinality());
      long perPage = allocatedForDocuments() / (CONNECTIONS / PAGE);
      long kept = liveHeap() - before;
      String figures = perPage + " bytes allocated for a page, " + kept + " kept after all";
      System.out.println(figures);
      assertTrue(perPage > 0 && perPage < MOST_PER_PAGE && kept < MOST_KEPT, figures);
    }
  }

  private static long liveHeap() {
    System.gc();
    return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
  }

  private static long allocatedForDocuments() {
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    return Thread.getAllStackTraces().keySet().stream()
        .filter(thread -> thread.getName().contains("monitoring-documents"))
        .mapToLong(thread -> threads.getThreadAllocatedBytes(thread.threadId()))
        .sum();
  }
}
