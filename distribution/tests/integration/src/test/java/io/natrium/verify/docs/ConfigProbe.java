package io.natrium.verify.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.natrium.auth.basic.BasicAuthPlugin;
import io.natrium.auth.callout.AuthCalloutPlugin;
import io.natrium.auth.jwt.JwtAuthPlugin;
import io.natrium.cluster.ClusterPlugin;
import io.natrium.gateway.GatewayPlugin;
import io.natrium.jetstream.JetStreamPlugin;
import io.natrium.kernel.options.AlgorithmsSection;
import io.natrium.kernel.options.ServerOptionsSection;
import io.natrium.kernel.permission.SenderSection;
import io.natrium.leafnode.LeafNodePlugin;
import io.natrium.monitoring.MonitoringPlugin;
import io.natrium.mqtt.MqttPlugin;
import io.natrium.shared.config.ConfigParser;
import io.natrium.shared.config.ConfigSource;
import io.natrium.shared.config.account.AccountsSection;
import io.natrium.shared.config.section.OptionalPlugins;
import io.natrium.shared.config.section.PluginRestarts;
import io.natrium.shared.config.section.Reading;
import io.natrium.shared.config.section.RequiredPlugins;
import io.natrium.shared.config.section.SectionRegistry;
import io.natrium.spi.config.ConfigSection;
import io.natrium.spi.config.Problems;
import io.natrium.spi.config.ReloadPlan;
import io.natrium.spi.plugin.Declaration;
import io.natrium.spi.plugin.ServerPlugin;
import io.natrium.tcp.TcpPlugin;
import io.natrium.websocket.WebsocketPlugin;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Reads configurations with the sections of the full build. Owner: the thread of the test. */
final class ConfigProbe {
  private final SectionRegistry registry = new SectionRegistry();

  ConfigProbe() {
    registry.add(
        "kernel", new ServerOptionsSection((from, to) -> ReloadPlan.unchanged(), to -> {}));
    registry.add("kernel", new AccountsSection(to -> {}));
    registry.add("kernel", new OptionalPlugins());
    registry.add("kernel", new RequiredPlugins((id, configured) -> Optional.empty()));
    registry.add("kernel", new PluginRestarts());
    registry.add("kernel", new SenderSection(rules -> {}));
    registry.add("kernel", new AlgorithmsSection());
    List.of(
            new TcpPlugin(),
            new BasicAuthPlugin(),
            new AuthCalloutPlugin(),
            new JwtAuthPlugin(),
            new ClusterPlugin(),
            new GatewayPlugin(),
            new JetStreamPlugin(),
            new LeafNodePlugin(),
            new MonitoringPlugin(),
            new MqttPlugin(),
            new WebsocketPlugin())
        .forEach(this::declare);
  }

  private void declare(ServerPlugin plugin) {
    InvocationHandler handler =
        (proxy, method, arguments) -> {
          if (method.getName().equals("section")) {
            registry.add(plugin.getClass().getSimpleName(), (ConfigSection<?>) arguments[0]);
            return null; // only a plugin that starts uses the handle
          }
          return proxy;
        };
    plugin.declare(
        (Declaration)
            Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {Declaration.class}, handler));
  }

  boolean giveSameOptions(String one, String other) {
    Reading first = read(one);
    Reading second = read(other);
    return registry.sections().stream()
        .allMatch(section -> first.value(section).equals(second.value(section)));
  }

  /** Gives the verdict of {@code --test_reload}. */
  boolean canReload(String from, String to) {
    List<String> refusals = registry.testReload(read(from), read(to));
    assertEquals(
        List.of(),
        refusals.stream().filter(text -> !text.startsWith("config reload ")).toList(),
        to);
    return refusals.isEmpty();
  }

  private Reading read(String text) {
    Problems problems = new Problems();
    Reading reading =
        registry.read(
            new ConfigParser(ConfigSource.system()).parseText(text, new ArrayList<>()), problems);
    assertEquals(List.of(), problems.errors(), text);
    return reading;
  }
}
