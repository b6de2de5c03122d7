package io.natrium.jetstream.advisory;

import io.natrium.jetstream.time.Monotonic;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.plugin.PluginContext;
import io.natrium.spi.session.InternalClient;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.LoggerFactory;

/**
 * Tells the system account that the disk takes no more, once a minute at most (STO-10). Thread:
 * any.
 */
public final class OutOfStorage implements Runnable {

  private final PluginContext context;
  private final Supplier<String> cluster;
  private final String domain;
  private long silentUntil = Monotonic.nanos();

  /**
   * Makes the advisory.
   *
   * @param cluster gives the name of the cluster, empty for none
   * @param domain JetStream domain of the server, empty for none
   */
  public OutOfStorage(PluginContext context, Supplier<String> cluster, String domain) {
    this.context = context;
    this.cluster = cluster;
    this.domain = domain;
  }

  @Override
  public synchronized void run() {
    String system = context.accounts().system();
    if (Monotonic.nanos() - silentUntil >= 0 && !system.isEmpty()) {
      silentUntil = Monotonic.nanos() + TimeUnit.MINUTES.toNanos(1);
      try (InternalClient client = context.sessions().internal(system, "JetStream")) {
        new Advisories(client, domain)
            .tell("SERVER.OUT_OF_STORAGE", "server_out_of_space", this::write);
      } catch (IllegalArgumentException | IllegalStateException e) {
        LoggerFactory.getLogger(OutOfStorage.class).debug("The system account is not there", e);
      }
    }
  }

  private void write(JsonOut out) {
    out.name("server")
        .value(context.server().name())
        .name("server_id")
        .value(context.server().id());
    out.name("cluster").value(cluster.get());
  }
}
