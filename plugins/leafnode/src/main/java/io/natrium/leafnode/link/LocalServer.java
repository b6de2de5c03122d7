package io.natrium.leafnode.link;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.leafnode.config.LeafOptions;
import io.natrium.shared.link.config.PingRule;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.link.Advertisement;
import io.natrium.spi.plugin.PluginContext;
import io.natrium.spi.plugin.ServerIdentity;
import io.natrium.spi.plugin.ServerProfile;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Supplier;

/**
 * This server as its leaf node connections see it. Thread: any.
 *
 * @param executor the one thread of the plugin, for timers and what may block
 */
public record LocalServer(
    PluginContext context,
    ServerProfile profile,
    Supplier<LeafOptions> current,
    LeafTable table,
    ScheduledExecutorService executor) {

  /** The level of the protocol from which on servers go on with traces. */
  public static final int TRACING = 3;

  private static final Duration LONGEST_PING_INTERVAL = Duration.ofDays(1);

  /** The options in force. */
  public LeafOptions options() {
    return current.get();
  }

  /** A server with remotes and without a cluster counts as a cluster of its own name. */
  public String cluster() {
    ServerIdentity server = context.server();
    boolean named = !options().remotes().isEmpty() && !server.name().equals(server.id());
    return profile.cluster().isEmpty() && named ? server.name() : profile.cluster();
  }

  /** Whether the server has JetStream, its domain, and the addresses of its cluster. */
  public Advertisement place() {
    return context.links().advertised();
  }

  PingRule pings() {
    return options().timing().pings(Optional.of(profile), LONGEST_PING_INTERVAL);
  }

  /** The subject that returns to an account only through a loop (LEAF-05). */
  byte[] loopProbe(String account) {
    String id = context.server().id();
    return (Border.LOOP_PROBE + id.substring(id.length() - 14) + table.hashOf(account))
        .getBytes(UTF_8);
  }

  /** Begins an INFO with the fields that each one has. */
  public JsonOut info() {
    ServerIdentity server = context.server();
    JsonOut info = new JsonOut().beginObject();
    info.name("server_id").value(server.id()).name("server_name").value(server.name());
    info.name("version").value(server.version()).name("proto").value(TRACING);
    info.name("go").value("java" + Runtime.version().feature());
    info.name("headers").value(true).name("max_payload").value(profile.maxPayload());
    info.optional("jetstream", place().jetStream());
    return info.optional("cluster", cluster()).optional("domain", place().domain());
  }
}
