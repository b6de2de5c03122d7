package io.natrium.shared.raft;

import io.natrium.shared.raft.PeerMessage.Fetch;
import io.natrium.shared.raft.PeerMessage.Piece;
import java.util.ArrayDeque;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fetches a snapshot from the leader for a member that is new, damaged or far behind. Pieces that
 * the leader has sent ahead wait on the heap. It stores several of them with one fsync, and then
 * asks for the next one. The member confirms no entry meanwhile, so no commit counts on data that
 * it lacks. Owner: the shard.
 */
final class CatchUp {

  private static final Logger LOG = LoggerFactory.getLogger(CatchUp.class);

  private final Group group;
  private final GroupHost host;
  private final GroupLog log;
  private final String leader;
  private final int term;

  private final ArrayDeque<Piece> arrived = new ArrayDeque<>(0);

  /** The first piece that is not stored. */
  private long id;

  /** The piece behind those that have arrived, and the stamp of the one before it. */
  private long nextId;

  private long lastStamp;
  private long askAt;
  private long patience;

  /** The number of pieces that are on their way to the disk. */
  private int writing;

  private boolean isAlarmed;

  CatchUp(Group group, String leader) {
    this.group = group;
    this.leader = leader;
    host = group.host();
    log = group.log();
    term = log.term();
    id = host.now();
    nextId = id;
    patience = 2 * host.heartbeat();
    LOG.debug("Group {} fetches a snapshot from {}", group.name(), leader);
  }

  void take(Piece piece, Annex.OfPiece annex) {
    if (piece.id() == nextId
        && piece.term() == term
        && (annex.after() == 0 || annex.after() == lastStamp)
        && piece.content().members != null) {
      nextId++;
      lastStamp = annex.stamp();
      arrived.add(piece);
      host.hold(piece.content().size());
    }
  }

  boolean hasPiece() {
    return !arrived.isEmpty();
  }

  private void write() {
    if (group.journal().isBehind()) {
      if (!isAlarmed) {
        isAlarmed = true;
        host.schedule(group, 1, () -> isAlarmed = false); // the group runs after each timer
      }
    } else if (hasRoomForNext()) {
      writeArrived();
    } else {
      dropArrived(); // the wait may be long, and the other groups need the backlog
      lastStamp = 0;
    }
  }

  private boolean hasRoomForNext() {
    return group.journal().hasRoomFor(List.of(arrived.element().content()));
  }

  /** Only the last piece that is sent ahead can complete the snapshot. */
  private void writeArrived() {
    boolean isLost = log.promise().equals(LogPosition.UNKNOWN);
    LogPosition promise = isLost ? arrived.element().last() : log.promise().max(log.last());
    long bytes = 0;
    do {
      Entry piece = arrived.remove().content();
      host.hold(-piece.size());
      group.journal().writePiece(piece, promise);
      promise = promise.max(piece.position);
      bytes += piece.size();
      writing++;
      piece.body.release(host.arrays());
    } while (!arrived.isEmpty()
        && bytes < 2L * host.limits().piece()
        && !group.journal().isBehind()
        && hasRoomForNext());
  }

  private void dropArrived() {
    arrived.forEach(piece -> host.hold(-piece.content().size()));
    arrived.clear();
    nextId = id;
  }

  void end() {
    dropArrived();
    host.endFetch(group);
  }

  /** Asks for the next piece, or ends the catch-up. */
  void run() {
    if (!group.journal().isSettled()) {
      return;
    }
    if (writing > 0) {
      id += writing;
      writing = 0;
      host.endFetch(group);
      if (!log.isPartial()) {
        group.caughtUp(leader, term);
        return;
      }
      askAt = 0;
    }
    if (log.term() != term || !group.engine().leader().equals(leader)) {
      group.enter(group.engine().leader().isEmpty() ? MemberState.ELECTING : MemberState.FOLLOWER);
      return;
    }
    if ((askAt == 0 || host.now() >= askAt && arrived.isEmpty()) && host.beginFetch(group)) {
      // After a refusal, the leader repeats its piece for each request.
      patience = askAt == 0 ? patience : Math.min(patience * 2, 4 * host.timeout());
      askAt = host.now() + (lastStamp == 0 ? patience : host.heartbeat());
      group.following().fetch(leader, new Fetch(term, id, log.committed(), group.state().wish()));
    }
    if (askAt != 0 && !arrived.isEmpty()) {
      write();
    }
  }
}
