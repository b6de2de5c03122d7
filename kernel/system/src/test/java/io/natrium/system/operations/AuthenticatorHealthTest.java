package io.natrium.system.operations;

import static java.time.Duration.ZERO;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.natrium.shared.system.PluginControl;
import io.natrium.shared.system.PluginControl.Status;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class AuthenticatorHealthTest {

  private static Status plugin(String id, String state) {
    return new Status(
        id,
        "1",
        "",
        state,
        state.equals("failed"),
        "",
        0,
        0,
        ZERO,
        ZERO,
        ZERO,
        0,
        Optional.empty());
  }

  @Test
  void shouldExcuseOnlyABriefReload() {
    List<Status> plugins =
        List.of(
            plugin("brief", "starting"), plugin("slow", "starting"), plugin("broken", "failed"));
    Map<String, Duration> absent =
        Map.of(
            "brief",
            Duration.ofSeconds(1),
            "slow",
            Duration.ofSeconds(2),
            "broken",
            ZERO,
            "removed",
            ZERO);
    PluginControl host =
        (PluginControl)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {PluginControl.class},
                (proxy, method, arguments) ->
                    method.getName().equals("plugins") ? plugins : absent);
    assertEquals(List.of("broken", "removed", "slow"), new AuthenticatorHealth(host).gone());
  }
}
