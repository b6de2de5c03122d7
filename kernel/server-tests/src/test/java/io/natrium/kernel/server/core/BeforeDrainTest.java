package io.natrium.kernel.server.core;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.natrium.spi.plugin.DrainReason;
import io.natrium.spi.plugin.PluginContext;
import io.natrium.spi.plugin.ServerPlugin;
import io.natrium.spi.session.InternalClient;
import io.natrium.testkit.EmbeddedServer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** JetStream hands its leaders over in this step, and needs the answers of other servers for it. */
@Tag("slow")
class BeforeDrainTest {

  private static final class Subscriber implements ServerPlugin {
    final List<String> steps = new CopyOnWriteArrayList<>();
    private InternalClient client;

    @Override
    public void start(PluginContext context) {
      client = context.sessions().internal("$G", "subscriber");
      client.subscribe("answers", null, message -> {});
    }

    @Override
    public void beforeDrain(DrainReason reason, Duration grace) {
      steps.add("before " + reason + ": " + client.hasInterest("answers"));
    }

    @Override
    public CompletionStage<Void> drain(DrainReason reason, Duration grace) {
      steps.add(reason + ": " + client.hasInterest("answers"));
      return ServerPlugin.super.drain(reason, grace);
    }
  }

  @Test
  void shouldKeepSubscriptionsUntilThePluginHasHandedItsWorkOver() {
    Subscriber plugin = new Subscriber();
    EmbeddedServer.start("port: -1", builder -> builder.plugin("subscriber", plugin)).close();
    assertEquals(List.of("before SHUTDOWN: true", "SHUTDOWN: false"), plugin.steps);
  }
}
