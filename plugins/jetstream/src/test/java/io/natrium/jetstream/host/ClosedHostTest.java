package io.natrium.jetstream.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.fail;

import io.natrium.jetstream.config.ApiException;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.ingest.SchemaService;
import io.natrium.jetstream.options.JetStreamOptions;
import io.natrium.kernel.NatsServer;
import io.natrium.spi.memory.MemoryBudget;
import io.natrium.spi.plugin.PluginContext;
import io.natrium.spi.plugin.ServerPlugin;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A request that the end of JetStream overtakes is refused, and is no failure to be logged. */
@Tag("slow")
class ClosedHostTest {

  @Test
  void refusesANewStreamAsUnavailable(@TempDir Path store) {
    CompletableFuture<PluginContext> started = new CompletableFuture<>();
    ServerPlugin plugin =
        new ServerPlugin() {
          @Override
          public void start(PluginContext context) {
            started.complete(context);
          }
        };
    try (NatsServer server =
        NatsServer.builder().withoutListener().plugin("host", plugin).build()) {
      server.start();
      PluginContext context = started.join();
      StreamHost host =
          new StreamHost(
              () -> JetStreamOptions.ENABLED,
              store,
              context.sessions(),
              (name, buffers) -> List.of(),
              context.executors(),
              MemoryBudget.of(16 << 20),
              archive -> Optional.empty(),
              new SchemaService(),
              account -> Optional.empty(),
              shard -> fail("no shard opens"),
              shard -> fail("no shard opens"));
      host.close().toCompletableFuture().join();

      StreamConfig config = StreamConfig.builder().name("S").build();
      assertEquals(
          10008,
          assertThrows(ApiException.class, () -> host.shard("$G", config)).error().errCode());
    }
  }
}
