package io.natrium.kernel.server.limits;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.kernel.NatsServer;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.memory.HeapMeter;
import io.natrium.spi.monitor.MonitorRequest;
import io.natrium.spi.plugin.PluginContext;
import io.natrium.spi.plugin.ServerPlugin;
import io.natrium.testkit.EmbeddedServer;
import io.natrium.testkit.RawClient;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Embedded servers with a memory budget of their own. */
@Timeout(60)
class MemoryBudgetTest {
  private static final long BUDGET = 32 << 20;

  /** Subscribes to subjects of 110 KB of heap each; returns how many the server has taken. */
  private static long subscribe(EmbeddedServer server) throws IOException {
    long before = server.subscriptions();
    try (RawClient client = server.connect()) {
      for (int i = 0; i < 200; i++) {
        client.send("SUB " + i + ".a".repeat(490) + ".* " + i + "\r\n");
      }
      client.flush();
      return server.subscriptions() - before;
    }
  }

  private static EmbeddedServer start(long budget, ServerPlugin plugin) {
    return EmbeddedServer.start(
        "port: -1\nno_system_account: true\n",
        builder -> builder.memoryBudget(budget).plugin("holder", plugin));
  }

  @Test
  void shouldLimitEachServerByItsOwnBudget() throws IOException {
    try (EmbeddedServer small = start(BUDGET, context -> {});
        EmbeddedServer large = start(2 * BUDGET, context -> {})) {
      assertEquals(66, subscribe(small));
      assertEquals(132, subscribe(large));
    }
  }

  @Test
  void shouldLeaveLessWhileAPluginHoldsMuch() throws IOException {
    CompletableFuture<PluginContext> context = new CompletableFuture<>();
    try (EmbeddedServer server = start(BUDGET, context::complete)) {
      HeapMeter own =
          context
              .join()
              .executors()
              .memory()
              .meter("holder_rows", HeapMeter.Kind.LASTING, BUDGET / 8 * 3);
      own.add(own.max());
      assertEquals(16, subscribe(server));
      JsonOut varz = new JsonOut();
      context.join().monitoring().byName("VARZ").orElseThrow().answer(MonitorRequest.EMPTY, varz);
      assertTrue(varz.text().contains("\"memory_budget\":{\"total\":" + BUDGET), varz.text());
      assertTrue(varz.text().contains("\"holder_rows\":{\"used\":" + own.max()), varz.text());
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {-1, 0, BUDGET - 1, Long.MAX_VALUE})
  void shouldRefuseABudgetThatCannotWork(long bytes) {
    assertThrows(IllegalArgumentException.class, () -> NatsServer.builder().memoryBudget(bytes));
  }
}
