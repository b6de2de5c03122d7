package io.natrium.gateway.domain;

import io.natrium.spi.Registration;
import io.natrium.spi.link.InterestListener;
import io.natrium.spi.link.LinkRole;
import io.natrium.spi.link.Links;
import io.natrium.spi.session.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Applies the rules of domains to the messages of one inbound connection. The sender filters too,
 * unless it is older or has yet to learn its own domain. Owned by the connection's loop.
 */
public final class InboundRules {
  private enum Relation {
    /** The clusters share their JetStream, or may do so. */
    SHARED,
    /** The other cluster has no JetStream, and may name this domain. */
    GUEST,
    APART
  }

  private final Domains domains;
  private final Links links;
  private final String cluster;
  private final boolean namesDomains;
  private final InterestListener peer;
  private final List<Registration> observers = new ArrayList<>();
  private Relation relation = Relation.SHARED;
  private Set<String> own = Set.of();
  private @Nullable DomainEntry entry;

  /**
   * Makes rules that pass everything until the first {@link #review}.
   *
   * @param namesDomains whether the other server would have named a domain in its handshake
   * @param peer tells it this cluster's interest
   */
  public InboundRules(
      Domains domains, Links links, String cluster, boolean namesDomains, InterestListener peer) {
    this.domains = domains;
    this.links = links;
    this.cluster = cluster;
    this.namesDomains = namesDomains;
    this.peer = peer;
  }

  /** Follows a change of the domains. */
  public void review() {
    Set<String> nextOwn = domains.own();
    Relation next = relation();
    if (next == relation && nextOwn.equals(own)) {
      return;
    }
    close();
    if (entry != null) {
      entry.withdraw();
    }
    relation = next;
    own = nextOwn;
    // A server of this domain takes the prefix off by itself, so a message would arrive twice.
    boolean isAddressed =
        relation != Relation.SHARED && own.size() == 1 && !own.contains(DomainSubjects.UNNAMED);
    entry = isAddressed ? observe(new DomainEntry(own.iterator().next(), peer)) : null;
  }

  private Relation relation() {
    if (domains.foreignClusters().contains(cluster)) {
      return Relation.APART;
    }
    return namesDomains && !domains.hasJetStream(cluster) ? Relation.GUEST : Relation.SHARED;
  }

  private <T extends InterestListener> T observe(T listener) {
    observers.add(links.observe(LinkRole.GATEWAY, account -> true, listener));
    return listener;
  }

  /** Whether {@link #admit} may drop or change a message. */
  public boolean concerns(Message message) {
    return (entry != null || relation == Relation.APART)
        && message.buffer()[message.subjectOffset()] == '$';
  }

  /** Says whether a message is delivered, and gives it the subject that it has in this domain. */
  public boolean admit(Message message) {
    if (!concerns(message)) {
      return true;
    }
    byte[] buffer = message.buffer();
    int start = message.subjectOffset();
    int end = start + message.subjectLength();
    if (relation == Relation.APART
        && (DomainSubjects.isLocal(buffer, start, end)
            || (DomainSubjects.isMqttState(buffer, start, end)
                && own.contains(DomainSubjects.UNNAMED)))) {
      return false;
    }
    if (entry != null) {
      entry.translate(message);
    }
    return true;
  }

  /** Stops following this cluster's interest. */
  public void close() {
    observers.forEach(Registration::close);
    observers.clear();
  }
}
