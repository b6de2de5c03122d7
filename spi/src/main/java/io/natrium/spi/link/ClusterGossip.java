package io.natrium.spi.link;

import io.natrium.spi.Registration;
import io.natrium.spi.Stable;
import io.natrium.spi.json.JsonObject;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * What the servers of a cluster tell each other in INFO. The plugin {@code cluster} offers it as a
 * service. The caller closes its registrations when it stops. Thread: any; never blocks.
 */
@Stable
public interface ClusterGossip {

  /** Hears the other servers. Thread: any, one call at a time; must not block. */
  interface Listener {

    /** A server has joined, or says something new of itself. */
    void joined(String serverId, JsonObject info);

    /** The last route to a server is gone. */
    void left(String serverId);

    /** A server has sent an INFO about something else, see {@link ClusterGossip#tell}. */
    default void heard(JsonObject info) {}

    /**
     * The routes are about to close, because the plugin is reloaded or unloaded.
     *
     * @return they stay open until it completes, for half of the grace at most
     * @since 1.2
     */
    default CompletionStage<?> closing() {
      return CompletableFuture.completedStage(null);
    }
  }

  /**
   * Adds a field to what this server says of itself, such as {@code gateway_url}. A nats-server
   * reads most fields only when a route begins, so call this in {@code start}.
   *
   * @param value a text, number or boolean, or a list or map of them
   */
  Registration say(String field, Object value);

  /** Sends an INFO to each other server once. */
  void tell(JsonObject info);

  /**
   * Sends an INFO to one other server, if there is a route to it. An implementation that does not
   * override this tells all.
   *
   * @since 1.4
   */
  default void tell(String serverId, JsonObject info) {
    tell(info);
  }

  /** Tells a listener the servers that there are, then each change. */
  Registration listen(Listener listener);

  /**
   * For each configured route, the {@code server_name} of the server that has last answered there,
   * or its host and port if none has. A route to this server itself gives its own name.
   *
   * @since 1.3
   */
  default List<String> configuredServers() {
    return List.of();
  }
}
