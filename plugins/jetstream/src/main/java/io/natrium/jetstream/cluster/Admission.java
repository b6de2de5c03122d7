package io.natrium.jetstream.cluster;

import io.natrium.jetstream.host.ReplicaHost;
import io.natrium.jetstream.meta.RemovalNotices;
import io.natrium.jetstream.meta.StreamId;
import io.natrium.jetstream.peer.Deadline;
import io.natrium.jetstream.replica.Replicas;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the streams of a starting server from clients until it knows that they are still its own. A
 * stream with one replica needs no other server, and the replicas of a deleted stream may return
 * together, so nothing else would stop a stale one. A server that hears of its removal later stops
 * serving and checks again. Owner: the control thread; any thread may ask.
 */
final class Admission {
  private static final Logger LOG = LoggerFactory.getLogger(Admission.class);

  /** Longer than an election. Without a meta leader, availability goes before the check. */
  private static final Duration MAX_WITHOUT_LEADER = Duration.ofSeconds(5);

  private static final Duration MAX_WAIT = Duration.ofSeconds(15);

  private final Node node;
  private final Reconciler reconciler;
  private final SoleReplicas sole;
  private final DurableCatchUp durables;
  private final ReplicaHost host;
  private final RemovalNotices notices;
  private final BooleanSupplier isServerReady;
  private Deadline forLeader;
  private Deadline atLatest;
  private volatile boolean isOpen;

  /** Pauses the clients of a host that is not open yet. */
  Admission(
      Node node,
      Reconciler reconciler,
      SoleReplicas sole,
      DurableCatchUp durables,
      ReplicaHost host,
      RemovalNotices notices,
      BooleanSupplier isServerReady) {
    this.isServerReady = isServerReady;
    this.notices = notices;
    this.node = node;
    this.reconciler = reconciler;
    this.sole = sole;
    this.durables = durables;
    this.host = host;
    host.pauseClients();
    forLeader = node.environment().deadline(MAX_WITHOUT_LEADER);
    atLatest = node.environment().deadline(MAX_WAIT);
  }

  boolean isOpen() {
    return isOpen;
  }

  /** The store is open. */
  void start() {
    forLeader = node.environment().deadline(MAX_WITHOUT_LEADER);
    atLatest = node.environment().deadline(MAX_WAIT);
    List<StreamId> alone =
        node.replicas().all().stream()
            .filter(Admission::mayLeadAlone)
            .map(replica -> new StreamId(replica.account(), replica.stream()))
            .toList();
    durables.start(alone);
    sole.start();
    if (node.replicas().all().isEmpty()) {
      open();
    }
  }

  private static boolean mayLeadAlone(Replicas.Local replica) {
    return replica.group().filter(group -> Reconciler.voters(group.status()).size() > 1).isEmpty();
  }

  void tick() {
    durables.tick();
    if (isOpen) {
      sole.holdOutdated();
      if (notices.hasMissedChanges()) {
        close();
      }
      return;
    }
    if (!isServerReady.getAsBoolean()) { // it has not dialed the other servers yet
      forLeader = node.environment().deadline(MAX_WITHOUT_LEADER);
    }
    if (node.meta().hasSynced() && durables.isDone() && !reconciler.hasStaleReplicas()) {
      if (sole.holdOutdated()) {
        open();
      }
    } else if (!notices.isTold()
        && (atLatest.isOver() || (forLeader.isOver() && node.meta().leader().isEmpty()))
        && sole.holdOutdated()) {
      LOG.warn("JetStream serves its streams before the meta leader has confirmed them");
      open();
    }
  }

  private void close() {
    isOpen = false;
    host.pauseClients();
    node.meta().requireSync();
    node.replicas()
        .all()
        .forEach(replica -> reconciler.review(new StreamId(replica.account(), replica.stream())));
  }

  private void open() {
    host.resumeClients();
    isOpen = true;
  }
}
