package io.natrium.junit;

import io.natrium.spi.plugin.ServerPlugin;
import org.junit.jupiter.api.extension.ExtensionConfigurationException;
import org.junit.jupiter.api.extension.ParameterResolutionException;

/**
 * The server or cluster of one test, one class or the whole run. Thread: any, because classes that
 * share it may run in parallel; its lock lets one of them start it.
 */
final class ScopedServers implements AutoCloseable {

  private final ServerUnderTest first;

  /** Null for a single server. */
  private final ClusterUnderTest cluster;

  private boolean hasStarted;

  ScopedServers(NatsServerTest wanted, String config) {
    if (wanted.cluster() > 1 && !wanted.listener()) {
      throw new ExtensionConfigurationException("the servers of a cluster need their listeners");
    }
    cluster = wanted.cluster() > 1 ? ClusterUnderTest.of(wanted.cluster(), config) : null;
    first = cluster == null ? ServerUnderTest.with(config) : cluster.server(0);
    if (!wanted.listener()) {
      first.withoutListener();
    }
    addPlugins(first, wanted);
    for (int i = 1; i < wanted.cluster(); i++) {
      addPlugins(cluster.server(i), wanted);
    }
  }

  private static void addPlugins(ServerUnderTest server, NatsServerTest wanted) {
    if (wanted.jetstream()) {
      server.withJetStream();
    }
    for (UsePlugin plugin : wanted.plugins()) {
      server.plugin(plugin.id(), () -> make(plugin.type()));
    }
  }

  private static ServerPlugin make(Class<? extends ServerPlugin> type) {
    try {
      return type.getConstructor().newInstance();
    } catch (ReflectiveOperationException failure) {
      throw new ExtensionConfigurationException(
          type.getName() + " has no public constructor without parameters that works", failure);
    }
  }

  /** Starts them, unless that was done before. */
  synchronized ScopedServers start() {
    if (!hasStarted) {
      if (cluster == null) {
        first.start();
      } else {
        cluster.start();
      }
      hasStarted = true;
    }
    return this;
  }

  ServerUnderTest first() {
    return first;
  }

  ClusterUnderTest cluster() {
    if (cluster == null) {
      throw new ParameterResolutionException(
          "there is one server only; ask for more by @NatsServerTest(cluster = 3)");
    }
    return cluster;
  }

  @Override
  public synchronized void close() {
    if (cluster == null) {
      first.close();
    } else {
      cluster.close();
    }
  }
}
