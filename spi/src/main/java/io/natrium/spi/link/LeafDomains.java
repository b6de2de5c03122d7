package io.natrium.spi.link;

import io.natrium.spi.Stable;
import java.util.List;

/**
 * The JetStream domains behind this server's leaf node connections. A publish may be stored there,
 * so a stream that is missing here need not be missing. Offered as a service by the plugin that
 * makes these connections. Since SPI 1.3. Thread: any.
 */
@Stable
public interface LeafDomains {
  /**
   * What the messages of one account can reach.
   *
   * @param hubs the domains of the connected remotes that have JetStream, with an empty name for
   *     one without a domain
   * @param isHubAway whether a remote of the account is not connected
   * @param hasLeaves whether a leaf node is connected to this server in the account
   */
  record Reach(List<String> hubs, boolean isHubAway, boolean hasLeaves) {
    public Reach {
      hubs = List.copyOf(hubs);
    }
  }

  /** What an account reaches now. Does not block. */
  Reach of(String account);

  /**
   * Where {@code default_js_domain} sends the requests of an account's clients; empty for nowhere.
   * An internal client has to name that domain itself. Does not block.
   */
  String defaultOf(String account);
}
