package io.natrium.leafnode.config;

import io.natrium.shared.link.config.LinkTiming;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * The block {@code leafnodes}. Immutable.
 *
 * @param reconnect the pause before a remote is dialled again
 * @param isolates true if no connection learns the interest of another one (LEAF-16)
 * @param sharesObjectStores true if the subjects of object stores cross between two servers that
 *     both have JetStream, as in nats-server
 * @param defaultDomains {@code default_js_domain}, by account (CONF-26)
 */
public record LeafOptions(
    ListenerOptions listener,
    List<RemoteOptions> remotes,
    Duration reconnect,
    LinkTiming timing,
    boolean isolates,
    boolean sharesObjectStores,
    Map<String, String> defaultDomains) {

  public LeafOptions {
    remotes = List.copyOf(remotes);
    defaultDomains = Map.copyOf(defaultDomains);
  }
}
