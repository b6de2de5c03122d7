package io.natrium.kernel.conductor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.kernel.NatsServer;
import io.natrium.kernel.ServerStartException;
import io.natrium.kernel.ServerState;
import io.natrium.kernel.config.ConfigOrigin;
import io.natrium.kernel.config.Overlay;
import io.natrium.kernel.plugin.source.PluginSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class StartFailureTest {

  /** Breaks as a library does that is not complete. */
  private static final class BrokenSource implements PluginSource {

    private final Error failure = new NoClassDefFoundError("org/example/Missing");

    @Override
    public Found discover() {
      throw failure;
    }

    @Override
    public void close() {
      // owns nothing
    }
  }

  @Test
  void shouldNotListenIfNoPluginChecksTheUsersOfAccounts() {
    String text = "accounts { A { users: [{user: a, password: b}] } }";
    try (NatsServer server = NatsServer.builder().configText(text).build()) {
      String reason = assertThrows(ServerStartException.class, server::start).getMessage();
      assertTrue(reason.endsWith("add the plugin auth-basic"), reason);
    }
  }

  @Test
  @Timeout(value = 60, unit = TimeUnit.SECONDS)
  void shouldTellTheCallerOfAnErrorInsteadOfWaitingForEver() {
    BrokenSource source = new BrokenSource();
    Conductor conductor =
        new Conductor(
            new ServerSetup(
                new ConfigOrigin.Text(""),
                Overlay.none(),
                Optional.empty(),
                List.of(source),
                false,
                false,
                0,
                0));
    assertSame(source.failure, assertThrows(Error.class, conductor::start));
    assertEquals(ServerState.CLOSED, conductor.state());
  }
}
