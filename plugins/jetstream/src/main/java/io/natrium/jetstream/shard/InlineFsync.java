package io.natrium.jetstream.shard;

import io.natrium.shared.log.DeferredFsync;
import io.natrium.shared.log.RecordLog;
import java.util.ArrayDeque;
import java.util.concurrent.Executor;

/**
 * Lets the shard's own thread run the fsync of a small commit when it has nothing else to do, which
 * saves two thread handoffs. Nobody waits for that: it gives up its {@link Turn} meanwhile. The log
 * writes nothing until it is back, so no other thread appends to the journal.
 *
 * <p>Owner: the shard.
 */
final class InlineFsync {

  private final Turn turn;
  private final Executor away;
  private final ArrayDeque<Runnable> waiting = new ArrayDeque<>();

  /** What the commit of this round has left, else null. */
  private DeferredFsync deferred;

  InlineFsync(Turn turn) {
    this.turn = turn;
    away = turn::leaveFor;
  }

  /** Commits in a round, which must end with {@link #endRound}. */
  void commit(RecordLog log) {
    if (deferred == null && turn.isOwnThread()) {
      deferred = log.commitAndDefer();
    } else {
      log.commit();
    }
  }

  /** Runs a task on the own thread once that is back from its fsync. Thread: the stand-in. */
  void afterwards(Runnable task) {
    waiting.add(task);
  }

  /** Runs the fsync that a commit has left: here, unless the shard has other work. */
  void endRound(boolean isBusy) {
    DeferredFsync fsync = deferred;
    if (fsync == null) {
      return;
    }
    deferred = null;
    if (isBusy) {
      fsync.start();
    } else {
      fsync.await(away);
      while (turn.isOpen() && !waiting.isEmpty()) {
        waiting.remove().run();
      }
    }
  }
}
