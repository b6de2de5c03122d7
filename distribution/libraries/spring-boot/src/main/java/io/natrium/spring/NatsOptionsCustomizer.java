package io.natrium.spring;

import io.nats.client.Options;

/** A bean that changes the options of the connection, such as TLS, credentials and listeners. */
@FunctionalInterface
public interface NatsOptionsCustomizer {

  /** Runs once, after the properties were applied and before the client connects. */
  void customize(Options.Builder options);
}
