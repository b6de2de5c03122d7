package io.natrium.jetstream.cluster;

import io.natrium.jetstream.host.StreamHost;
import io.natrium.jetstream.meta.StreamId;
import io.natrium.jetstream.peer.Deadline;
import io.natrium.jetstream.replica.Replicas;
import java.time.Duration;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the streams of a starting server from clients until it knows that they are still its own. A
 * stream with one replica needs no other server, so nothing else would stop a stale one. Owner: the
 * control thread; any thread may ask.
 */
final class Admission {
  private static final Logger LOG = LoggerFactory.getLogger(Admission.class);

  /** Longer than an election. Without a meta leader, availability goes before the check. */
  private static final Duration MAX_WITHOUT_LEADER = Duration.ofSeconds(5);

  private static final Duration MAX_WAIT = Duration.ofSeconds(15);

  private final Node node;
  private final Reconciler reconciler;
  private final DurableCatchUp durables;
  private final StreamHost host;
  private Deadline forLeader = Deadline.in(MAX_WITHOUT_LEADER);
  private Deadline atLatest = Deadline.in(MAX_WAIT);
  private volatile boolean isOpen;

  /** Pauses the clients of a host that is not open yet. */
  Admission(Node node, Reconciler reconciler, DurableCatchUp durables, StreamHost host) {
    this.node = node;
    this.reconciler = reconciler;
    this.durables = durables;
    this.host = host;
    host.pauseClients();
  }

  boolean isOpen() {
    return isOpen;
  }

  /** The store is open. */
  void start() {
    forLeader = Deadline.in(MAX_WITHOUT_LEADER);
    atLatest = Deadline.in(MAX_WAIT);
    List<StreamId> alone =
        node.replicas().all().stream()
            .filter(Admission::mayLeadAlone)
            .map(replica -> new StreamId(replica.account(), replica.stream()))
            .toList();
    durables.start(alone);
    if (alone.isEmpty()) {
      open();
    }
  }

  private static boolean mayLeadAlone(Replicas.Local replica) {
    return replica.group().filter(group -> Reconciler.voters(group.status()).size() > 1).isEmpty();
  }

  void tick() {
    durables.tick();
    if (isOpen) {
      return;
    }
    if (node.meta().hasSynced() && durables.isDone() && !reconciler.hasStaleReplicas()) {
      open();
    } else if (atLatest.isOver() || (forLeader.isOver() && node.meta().leader().isEmpty())) {
      LOG.warn("JetStream serves its streams before the meta leader has confirmed them");
      open();
    }
  }

  private void open() {
    host.resumeClients();
    isOpen = true;
  }
}
