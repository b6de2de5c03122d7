package io.natrium.shared.raft;

/**
 * Advances a follower's commit index as far as its state can apply the entries without the disk.
 * Learning of a commit late is always safe, whereas the journal's records demand that a known one
 * is applied at once. Owner: the shard.
 */
final class FollowerCommit {

  /** While it waits, a group keeps at most this fraction of the shard's backlog on the heap. */
  private static final int BACKLOG_SHARE = 16;

  private final Group group;
  private final GroupLog log;

  /** What the leader is known to have committed, 0 unless the log is behind that. */
  private long target;

  /** The records of the next entry that are prepared. A load may evict what an earlier one took. */
  private int prepared;

  private boolean isWaiting;

  FollowerCommit(Group group, GroupLog log) {
    this.group = group;
    this.log = log;
  }

  /** Takes the commit index of the leader, up to which the log matches. */
  void learn(long index) {
    target = Math.max(target, index);
    advance();
  }

  /** Commits what is prepared, and applies what is committed and stored. */
  void advance() {
    while (!isWaiting && log.committed() < target && group.state().mayNeedDisk()) {
      isWaiting = !prepare(log.recent().get(log.committed() + 1));
      if (!isWaiting) {
        prepared = 0;
        log.commit(log.committed() + 1);
      }
    }
    log.commit(isWaiting ? 0 : target);
    target = isWaiting ? target : 0;
  }

  private boolean prepare(Entry entry) {
    long bytesAhead = log.recent().bytes(log.applied().index(), entry.index());
    Runnable whenLoaded = this::loaded;
    for (Records.Cursor at = new Records.Cursor(entry.body, group.number()); at.next(); ) {
      if (at.ordinal() >= prepared && !group.state().load(at.record(), bytesAhead, whenLoaded)) {
        prepared = at.ordinal();
        return false;
      }
    }
    return true;
  }

  private void loaded() {
    isWaiting = false;
    group.wake();
  }

  /** Whether so many entries wait for the disk that the leader has to keep further ones. */
  boolean isFull() {
    return isWaiting
        && log.recent().bytes(log.applied().index(), log.last().index())
            > group.host().limits().backlog() / BACKLOG_SHARE;
  }

  /** Forgets the leader's commit index, because the log is replaced or this member leads. */
  void reset() {
    target = 0;
    prepared = 0;
    isWaiting = false;
  }
}
