package io.natrium.auth.callout.server;

import io.natrium.auth.callout.AuthCalloutPlugin;
import io.natrium.kernel.NatsServer;
import io.natrium.testkit.TestServers;
import java.nio.file.Path;

/** {@link TestServers} with this plugin. */
final class CalloutServers {

  private CalloutServers() {}

  /** Starts a server on a free port with a configuration. */
  static NatsServer start(String config) {
    return plugged(NatsServer.builder().configText(TestServers.LISTEN + config)).start();
  }

  /** Starts a server with a configuration that can change. */
  static NatsServer start(Path config) {
    return plugged(NatsServer.builder().configFile(config)).start();
  }

  /** Reads a configuration without starting anything. */
  static void test(String config) {
    try (NatsServer server =
        plugged(NatsServer.builder().configText(TestServers.LISTEN + config))) {
      server.configure();
    }
  }

  private static NatsServer plugged(NatsServer.Builder builder) {
    return described(builder).build();
  }

  private static NatsServer.Builder described(NatsServer.Builder builder) {
    return TestServers.withPlugins(builder).plugin("auth-callout", new AuthCalloutPlugin());
  }
}
