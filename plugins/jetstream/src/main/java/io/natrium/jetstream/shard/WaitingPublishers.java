package io.natrium.jetstream.shard;

import io.natrium.spi.session.Backpressure;
import io.natrium.spi.session.Overdraft;
import org.jspecify.annotations.NullMarked;

/**
 * The publishers that wait until one stream has taken their messages, as long as it makes progress.
 * Guarded by the lock of the {@link Inbox}.
 */
@NullMarked
final class WaitingPublishers {

  /** After so many checks without progress, one each second, a stream is stuck. */
  private static final int PATIENCE = 2;

  /** For the messages in the mailbox. */
  private Overdraft waiting = Overdraft.NONE;

  /** For those that the shard has taken from there. */
  private Overdraft taken = Overdraft.NONE;

  private long progress = -1;
  private int idleChecks;

  /** See {@link Overdraft#borrow}. */
  boolean borrow(Backpressure from, StreamQueue queue, int bytes, boolean awaitsAnswer) {
    if (isStuck(queue)) {
      return false;
    }
    if (waiting == Overdraft.NONE) {
      waiting = from.overdraft(queue.account().name);
    }
    return waiting.borrow(bytes, awaitsAnswer);
  }

  boolean isStuck(StreamQueue queue) {
    return idleChecks >= PATIENCE && progress == queue.passed();
  }

  /** The shard has taken the messages of the mailbox. */
  void taken() {
    taken = waiting;
    waiting = Overdraft.NONE;
  }

  /** The shard has passed all that it took. */
  void drained() {
    taken.repay();
    taken = Overdraft.NONE;
  }

  /** Lets the publishers go on if the stream is stuck. Only for a queue with messages. */
  void check(StreamQueue queue) {
    long passed = queue.passed();
    idleChecks = passed == progress ? Math.min(PATIENCE, idleChecks + 1) : 0;
    progress = passed;
    if (isStuck(queue)) {
      taken.release();
      waiting.release();
    }
  }
}
