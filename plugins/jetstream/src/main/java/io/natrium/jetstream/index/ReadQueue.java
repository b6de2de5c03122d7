package io.natrium.jetstream.index;

import io.natrium.jetstream.work.FairQueue;
import io.natrium.jetstream.work.WorkMeter;
import io.natrium.shared.log.ReadRecords;
import java.util.ArrayDeque;
import java.util.concurrent.Executor;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Resumes the waiting readers of a stream. One whose load has ended goes on at once, before another
 * load can evict what it needs. Those that have used up their slice of work take turns: first by
 * account, then by stream. Owner: the shard.
 */
@NullMarked
public final class ReadQueue {
  /** The work of one slice, in the steps of a {@link WorkMeter}. */
  public static final long SLICE_STEPS = 1 << 17;

  private static final int SLICES_PER_ROUND = 4;

  /** Each unfinished search takes heap and slows the stream's publishes down. */
  private static final int MAX_SEARCHES = 8;

  /** After so many slices one more search begins anyway, so that consumers cannot starve gets. */
  private static final int MAX_OVERTAKINGS = 1024;

  /** No cache counts an index while it is unpacked, so only a few wait for their next slice. */
  private static final int MAX_UNPACKINGS = 8;

  private static final Logger LOG = LoggerFactory.getLogger(ReadQueue.class);

  /** What the streams of a shard share. */
  private static final class Turns {
    final FairQueue<ReadQueue> streams = new FairQueue<>();
    final ReadRecords records = new ReadRecords();
    final Executor nextRound;
    final WorkMeter meter;
    int unpackings;
    boolean isScheduled;

    Turns(Executor nextRound, WorkMeter meter) {
      this.nextRound = nextRound;
      this.meter = meter;
    }

    void schedule() {
      if (!isScheduled && !streams.isEmpty()) {
        isScheduled = true;
        nextRound.execute(this::run);
      }
    }

    private void run() {
      streams.runRound(meter, WorkMeter.ROUND / SLICES_PER_ROUND, ReadQueue::resumeNext);
      isScheduled = false;
      schedule();
    }
  }

  private final Turns turns;
  private final String account;
  private final ArrayDeque<Waiter> deferred = new ArrayDeque<>(0);

  /** Readers whose searches have not begun. */
  private final ArrayDeque<Waiter> unadmitted = new ArrayDeque<>(0);

  private int overtakings;

  /** How often it is among the streams that wait for a turn. */
  private int places;

  /** Makes the first queue of a shard, from which {@link #forStream} makes the others. */
  public ReadQueue(Executor nextRound) {
    this(new Turns(nextRound, new WorkMeter()), "");
  }

  private ReadQueue(Turns turns, String account) {
    this.turns = turns;
    this.account = account;
  }

  /** Makes the queue of a stream, which takes turns with this one. */
  public ReadQueue forStream(String ofAccount) {
    return new ReadQueue(turns, ofAccount);
  }

  public String account() {
    return account;
  }

  /** The meter of the shard. */
  public WorkMeter meter() {
    return turns.meter;
  }

  /** What the streams of the shard have read in this round. */
  public ReadRecords records() {
    return turns.records;
  }

  /** Resumes a reader in a later round, unless it is waiting already. */
  public void defer(Waiter waiter) {
    if (!waiter.isWaiting()) {
      enqueue(deferred, waiter);
    }
  }

  /** Whether a reader may begin a search now. If not, it may when it is resumed. */
  public boolean admit(Waiter waiter) {
    if (unadmitted.isEmpty() && deferred.size() < MAX_SEARCHES && !turns.meter.mustYield()) {
      return true;
    }
    enqueue(unadmitted, waiter);
    return false;
  }

  private void enqueue(ArrayDeque<Waiter> queue, Waiter waiter) {
    waiter.suspend();
    queue.add(waiter);
    takePlace();
  }

  private void takePlace() {
    if (places < Math.min(SLICES_PER_ROUND, deferred.size() + unadmitted.size())) {
      places++;
      turns.streams.add(account, this);
      turns.schedule();
    }
  }

  /** Whether the shard has room for another index that is half unpacked. */
  boolean mayDeferUnpacking() {
    return turns.unpackings < MAX_UNPACKINGS;
  }

  /** Runs the next slice of an unpacking in a later round. */
  void deferUnpacking(Runnable slice) {
    turns.unpackings++;
    defer(
        Waiter.retrying(
            () -> {
              turns.unpackings--;
              slice.run();
            }));
  }

  private void resumeNext() {
    int due = deferred.size() < MAX_SEARCHES ? 1 : MAX_OVERTAKINGS;
    boolean admits = !unadmitted.isEmpty() && (deferred.isEmpty() || overtakings >= due);
    overtakings = admits || unadmitted.isEmpty() ? 0 : overtakings + 1;
    Waiter next = (admits ? unadmitted : deferred).remove();
    places--;
    takePlace();
    resume(next);
  }

  static void resume(Waiter waiter) {
    try {
      waiter.resume();
    } catch (RuntimeException e) {
      LOG.error("A reader of stored messages failed", e); // the others must still be resumed
    }
  }
}
