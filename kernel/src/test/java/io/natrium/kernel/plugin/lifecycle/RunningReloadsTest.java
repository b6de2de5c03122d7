package io.natrium.kernel.plugin.lifecycle;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.spi.link.LeaderHandover;
import io.natrium.spi.monitor.MonitorRequest;
import io.natrium.spi.plugin.PluginReloads;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What the plugins that keep running see of a reload. */
class RunningReloadsTest {

  private final List<String> calls = new CopyOnWriteArrayList<>();
  private final ScriptedPlugin store =
      new ScriptedPlugin("store", calls).declaring(it -> it.provides(LeaderHandover.class));
  private final ScriptedPlugin user =
      new ScriptedPlugin("user", calls)
          .declaring(it -> it.uses(LeaderHandover.class, false).uses(PluginReloads.class, false));
  private final HostKit kit = new HostKit().add("user", user).add("store", store);
  private volatile PluginReloads reloads;

  @AfterEach
  void close() {
    kit.close();
  }

  @Test
  void shouldStopTheUserOfAServiceFirstAlsoAfterAReloadOfItsProvider() {
    kit.start().host.reload("store", HostKit.GRACE).join();
    kit.host.stopAll();
    calls.removeIf(call -> !call.matches(".* (start|stop)"));
    assertEquals(
        List.of(
            "store start", "user start", "store stop", "store start", "user stop", "store stop"),
        calls);
  }

  @Test
  void shouldExcuseOnlyAPluginThatWorkedAndOnlyUntilItsReloadEnds() {
    user.starting(
        context ->
            context.whenAvailable(PluginReloads.class, found -> reloads = found.orElseThrow()));
    kit.start();
    List<List<Boolean>> seen = new CopyOnWriteArrayList<>();
    store.starting(
        context -> {
          throw new IllegalStateException("no luck");
        });
    store.stop = () -> seen.add(List.of(reloads.isReloading("store", Duration.ZERO), isHealthy()));

    kit.host.reload("store", HostKit.GRACE).join();
    assertEquals(List.of(List.of(true, true), List.of(true, true)), seen);
    assertFalse(reloads.isReloading("store", Duration.ZERO));
    assertTrue(reloads.isReloading("store", Duration.ofHours(1)));
    assertFalse(reloads.isReloading("user", Duration.ofHours(1)));
    assertFalse(isHealthy());

    seen.clear();
    kit.host.reload("store", HostKit.GRACE).join();
    assertEquals(List.of(List.of(false, false)), seen);
  }

  private boolean isHealthy() {
    return kit.host.health().problem(MonitorRequest.EMPTY).isEmpty();
  }
}
