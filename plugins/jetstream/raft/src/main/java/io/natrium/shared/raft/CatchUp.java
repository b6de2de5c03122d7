package io.natrium.shared.raft;

import io.natrium.shared.raft.PeerMessage.Fetch;
import io.natrium.shared.raft.PeerMessage.Piece;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fetches a snapshot from the leader for a member that is new, damaged or far behind. It asks for
 * the next piece when the last one is on its disk, which sets the pace. The member confirms no
 * entry meanwhile, so no commit counts on data that it lacks. Owner: the shard.
 */
final class CatchUp {

  private static final Logger LOG = LoggerFactory.getLogger(CatchUp.class);

  private final Group group;
  private final GroupHost host;
  private final GroupLog log;
  private final String leader;
  private final int term;

  private long id;
  private long askAt;
  private long patience;
  private boolean isWriting;

  CatchUp(Group group, String leader) {
    this.group = group;
    this.leader = leader;
    host = group.host();
    log = group.log();
    term = log.term();
    id = host.now();
    patience = 2 * host.heartbeat();
    LOG.debug("Group {} fetches a snapshot from {}", group.name(), leader);
  }

  void take(Piece piece) {
    if (piece.id() == id
        && piece.term() == term
        && !isWriting
        && piece.content().members != null
        && group.journal().hasRoomFor(List.of(piece.content()))) {
      boolean isLost = log.promise().equals(LogPosition.UNKNOWN);
      group
          .journal()
          .writePiece(piece.content(), isLost ? piece.last() : log.promise().max(log.last()));
      isWriting = true;
    }
  }

  /** Asks for the next piece, or ends the catch-up. */
  void run() {
    if (!group.journal().isSettled()) {
      return;
    }
    if (isWriting) {
      isWriting = false;
      host.endFetch(group);
      if (!log.isPartial()) {
        group.caughtUp(leader, term);
        return;
      }
      id++;
      askAt = 0;
    }
    if (log.term() != term || !group.engine().leader().equals(leader)) {
      group.enter(group.engine().leader().isEmpty() ? MemberState.ELECTING : MemberState.FOLLOWER);
      return;
    }
    if (host.now() >= askAt && host.beginFetch(group)) {
      // On a slow link, repeated requests would make the way of the piece longer still.
      patience = askAt == 0 ? patience : Math.min(patience * 2, 4 * host.timeout());
      askAt = host.now() + patience;
      group.following().fetch(leader, new Fetch(term, id, log.committed(), group.state().wish()));
    }
  }
}
