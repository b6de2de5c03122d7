package io.natrium.jetstream.meta;

import io.natrium.jetstream.peer.Peer;
import io.natrium.jetstream.peer.Peers;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells removed servers of their removal, and hears of this server's own. The meta log no longer
 * reaches a server that was away when it was removed, so the heartbeats of all members name it.
 * That needs no leader.
 *
 * <p>Revisions order only the changes of one history. A notice that seems outdated may be true, if
 * the group has lost changes that this server has. So it only makes the server ask for the log,
 * which the leader sends if the server is removed, and which shows whether it has diverged.
 *
 * <p>Owner: the control thread; any thread may call {@link #isRemoved}.
 */
@NullMarked
public final class RemovalNotices {
  private static final Logger LOG = LoggerFactory.getLogger(RemovalNotices.class);

  private final MetaGroup meta;
  private final MetaState state;
  private final Peers peers;

  /** The newest notice that names this server, and the group that it came from. */
  private volatile Peer.Removed notice = Peer.Removed.NOBODY;

  private String sender = "";

  /** The id of the server whose heartbeat had the notice. */
  private String informant = "";

  /** Whether a current heartbeat names this server, at any revision. */
  private boolean isNamed;

  RemovalNotices(MetaGroup meta, Peers peers) {
    this.meta = meta;
    this.state = meta.state();
    this.peers = peers;
  }

  /** The notice for this server's heartbeat. It leaves out voters, which the log still reaches. */
  public Peer.Removed outgoing() {
    long revision = state.revision(); // first, so that the notice is never older than it says
    List<String> removed =
        peers.online().stream()
            .map(Peer::id)
            .filter(id -> state.isRemoved(id) && !id.equals(peers.self()) && !votes(id))
            .toList();
    return removed.isEmpty() ? Peer.Removed.NOBODY : new Peer.Removed(removed, revision);
  }

  private boolean votes(String id) {
    return meta.group().stream()
        .flatMap(group -> group.status().members().stream())
        .anyMatch(member -> member.isVoter() && member.peer().equals(id));
  }

  /**
   * Reads the heartbeats of a group. A server that lags may not know that this one has rejoined.
   */
  void hear(String group) {
    if (!group.equals(sender)) {
      sender = group;
      notice = Peer.Removed.NOBODY;
    }
    List<Peer> naming =
        peers.online().stream()
            .filter(peer -> peer.meta().group().equals(group))
            .filter(peer -> peer.meta().removed().peers().contains(peers.self()))
            .toList();
    isNamed = !naming.isEmpty();
    for (Peer peer : naming) {
      Peer.Removed heard = peer.meta().removed();
      if (heard.revision() >= Math.max(notice.revision(), state.revision())) {
        if (!isTold()) {
          LOG.warn(
              "Server {} says that this server was removed from the JetStream cluster. It gives up the streams that are no longer its own",
              peer.name());
        }
        notice = heard;
        informant = peer.id();
      }
    }
    if (isRetracted()) {
      LOG.warn("The JetStream cluster has lost the removal of this server, which stays a member");
      notice = Peer.Removed.NOBODY;
    }
  }

  /** Whether the notice came from a history that the group has given up, for old stores. */
  private boolean isRetracted() {
    return isAhead()
        && meta.hasSynced()
        && !state.isRemoved(peers.self())
        && !meta.leader().isEmpty()
        && !followsRemovedLeader()
        && peers.isOnline(informant)
        && peers.online().stream()
            .noneMatch(peer -> peer.meta().removed().peers().contains(peers.self()));
  }

  /** Whether this server is removed, by its own state or by a newer notice. */
  boolean isRemoved() {
    return isAhead() || state.isRemoved(peers.self());
  }

  /** Whether this server is removed, and another server has said so. */
  public boolean isTold() {
    return notice.revision() > 0 && isRemoved();
  }

  private boolean isAhead() {
    return notice.revision() > state.revision();
  }

  /** Whether this server is removed, and has missed changes that may concern its streams. */
  public boolean hasMissedChanges() {
    boolean isCutOff = isAhead() && meta.leader().isEmpty() && meta.hasStreamsHere();
    return isTold() && (isCutOff || !meta.hasSynced() || !state.isRemoved(peers.self()));
  }

  /** Whether the leader of this server is removed too, as when a rescue has given up a majority. */
  boolean followsRemovedLeader() {
    return isAhead() && notice.peers().contains(meta.leader());
  }

  /**
   * Whether this server is removed, and has yet to get the current state or give up a replica; or
   * whether it is said to be removed, and has no leader that could show otherwise.
   */
  public boolean needsCatchUp() {
    return isRemoved()
        ? !meta.hasSynced() || meta.hasStreamsHere()
        : isNamed && (!meta.hasSynced() || meta.leader().isEmpty());
  }
}
