package io.natrium.spring;

import io.natrium.kernel.NatsServer;

/** A bean that adds to the embedded server, such as a plugin or an authenticator. */
@FunctionalInterface
public interface NatsServerCustomizer {

  /** Runs once, after the properties were applied and before the server starts. */
  void customize(NatsServer.Builder server);
}
