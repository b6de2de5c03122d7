package io.natrium.jetstream.peer;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.spi.json.JsonException;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.link.GatewayDomains;
import io.natrium.spi.session.InternalClient;
import io.natrium.spi.session.Message;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Counts the servers without JetStream. Configured routes may lead to them, and the first meta
 * group must not wait for them (JSC-01). Owner: the control thread.
 */
public final class Census {

  private static final Logger LOG = LoggerFactory.getLogger(Census.class);
  private static final int MOST_SERVERS = 4_096;

  private final InternalClient system;
  private final String inbox;
  private final GatewayDomains domains;

  /** The clusters of those servers, by server name. */
  private final Map<String, String> without = new HashMap<>();

  public Census(InternalClient system, Peers peers, GatewayDomains domains, Executor control) {
    this.domains = domains;
    this.system = system;
    // No reply may go to the subjects of the cluster.
    this.inbox = "_INBOX.census." + peers.self();
    system.subscribe(inbox, null, control, this::count);
  }

  /** Asks all servers. The answers come later. */
  public void ask() {
    system.publish(Message.of("$SYS.REQ.SERVER.PING", inbox, null, new byte[0]));
  }

  private void count(Message answer) {
    try {
      JsonObject server = JsonObject.read(new String(answer.payload(), UTF_8)).object("server");
      if (server.flag("jetstream")) {
        without.remove(server.text("name"));
      } else if (server.has("name") && without.size() < MOST_SERVERS) {
        without.put(server.text("name"), server.text("cluster"));
      }
    } catch (JsonException invalid) {
      LOG.debug("JetStream ignores an invalid answer to its ping: {}", invalid.getMessage());
    }
  }

  /** The clusters of other domains, for which the meta group must not wait either. */
  public Set<String> foreignClusters() {
    return domains.foreignClusters();
  }

  public boolean lacksJetStream(String server) {
    return without.containsKey(server);
  }

  /** Whether a server without JetStream has answered from a cluster. */
  public boolean hasAnswered(String cluster) {
    return without.containsValue(cluster);
  }

  /** Leaves out those of {@link #foreignClusters}. */
  public int serversWithoutJetStream() {
    Set<String> foreign = foreignClusters();
    return (int) without.values().stream().filter(cluster -> !foreign.contains(cluster)).count();
  }
}
