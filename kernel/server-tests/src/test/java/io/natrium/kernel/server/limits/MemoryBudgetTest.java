package io.natrium.kernel.server.limits;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.kernel.NatsServer;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.memory.HeapMeter;
import io.natrium.spi.memory.MemoryBudget;
import io.natrium.spi.monitor.MonitorRequest;
import io.natrium.spi.plugin.PluginContext;
import io.natrium.spi.plugin.ServerPlugin;
import io.natrium.testkit.Await;
import io.natrium.testkit.EmbeddedServer;
import io.natrium.testkit.RawClient;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Embedded servers with a memory budget of their own. */
@Timeout(60)
@Tag("slow")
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
      Matcher lasting =
          Pattern.compile("\"kinds\":\\{\"lasting\":(\\d+)").matcher(varz(context.join()));
      assertTrue(lasting.find());
      own.add(own.max() - Long.parseLong(lasting.group(1))); // loops and accounts have the rest
      assertEquals(16, subscribe(server));
      String varz = varz(context.join());
      assertTrue(varz.contains("\"memory_budget\":{\"total\":" + BUDGET), varz);
      assertTrue(varz.contains("\"holder_rows\":{\"used\":" + own.used()), varz);
    }
  }

  @Test
  void shouldHaveAnIdleCacheOfAPluginGiveWay() {
    CompletableFuture<PluginContext> context = new CompletableFuture<>();
    try (EmbeddedServer server = start(BUDGET, context::complete)) {
      MemoryBudget memory = context.join().executors().memory();
      HeapMeter cache = memory.meter("holder_cache", HeapMeter.Kind.CACHE, BUDGET / 16);
      cache.onExcess(
          () -> {
            throw new IllegalStateException("a bug keeps no other cache from shrinking");
          });
      cache.onExcess(() -> cache.add(cache.free()));
      assertTrue(cache.tryAdd(BUDGET / 16), "at " + server.url());
      memory.meter("holder_rows", HeapMeter.Kind.LASTING, BUDGET).add(BUDGET / 2);
      Await.until("it shrinks", () -> cache.used() <= BUDGET / 32);
    }
  }

  private static String varz(PluginContext context) {
    JsonOut varz = new JsonOut();
    context.monitoring().byName("VARZ").orElseThrow().answer(MonitorRequest.EMPTY, varz);
    return varz.text();
  }

  @ParameterizedTest
  @ValueSource(longs = {-1, 0, BUDGET - 1, Long.MAX_VALUE})
  void shouldRefuseABudgetThatCannotWork(long bytes) {
    assertThrows(IllegalArgumentException.class, () -> NatsServer.builder().memoryBudget(bytes));
  }
}
