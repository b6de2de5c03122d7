package io.natrium.leafnode.link;

import io.natrium.spi.link.Advertisement;
import io.natrium.spi.wire.Quoted;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the JetStream of each side to itself: only {@code $JS.<domain>.API.>} reaches the other one
 * (LEAF-09). Immutable.
 *
 * @param denied subjects that cross in neither direction
 * @param ownApi the API of this server's domain, whose requests stay here; empty without a domain
 */
record DomainRules(List<String> denied, List<String> ownApi) {

  private static final Logger LOG = LoggerFactory.getLogger(DomainRules.class);

  /** In the account of the streams with {@code cluster_traffic: owner}. */
  private static final String REPLICATION = "$JSC.NATRIUM.>";

  static DomainRules of(LocalServer server, String account, LeafPeer.Abilities peer) {
    if ("".equals(server.options().defaultDomains().get(account))) {
      // The account uses whichever JetStream answers.
      return new DomainRules(List.of(REPLICATION), List.of());
    }
    Advertisement own = server.place();
    List<String> denied = new ArrayList<>(List.of("$JS.API.>", "$KV.>", "$OBJ.>"));
    // Clients write objects without the prefix of a domain, so a side without JetStream needs
    // these.
    if (own.jetStream() && peer.jetStream() && !server.options().sharesObjectStores()) {
      denied.add("$O.>");
    }
    // The markers of streams whose messages do not cross would only fill the other side's index.
    denied.addAll(denied.stream().map(subject -> "$JSC.PUBACK." + subject).toList());
    boolean sameDomain = own.jetStream() && peer.jetStream() && own.domain().equals(peer.domain());
    boolean system = account.equals(server.context().accounts().system());
    if (system) {
      // Servers of one domain form one meta group over the system account (JSC-23).
      denied.addAll(sameDomain ? List.of("$NRG.>") : List.of("$NRG.>", "$JSC.>"));
    } else {
      denied.add(REPLICATION);
    }
    if (system && sameDomain) {
      LOG.info(
          "Extending JetStream domain {} as System Account connected", Quoted.of(own.domain()));
    } else if (own.jetStream() || peer.jetStream()) {
      LOG.info(
          "JetStream using domains: local {}, remote {}",
          Quoted.of(own.domain()),
          Quoted.of(peer.domain()));
    }
    return new DomainRules(
        denied, own.domain().isEmpty() ? List.of() : List.of("$JS." + own.domain() + ".API.>"));
  }
}
