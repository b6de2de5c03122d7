package io.natrium.jetstream.work;

/**
 * Counts the work of a shard in steps. A step is a look at one index entry, a few ns in compiled
 * code. Counting work instead of time keeps simulations repeatable. Owner: the shard.
 */
public final class WorkMeter {
  /** Steps of one kind of work in a round: a few milliseconds. */
  public static final long ROUND = 1 << 20;

  /** Steps for removing a message. */
  public static final int REMOVAL = 128;

  private static final int SEND = 1000;
  private static final int BYTES_PER_STEP = 2;

  private long steps;
  private long round;
  private long roundStart;
  private boolean isOnEventLoop;

  /** Steps for reading and sending messages. */
  public static long sending(long messages, long bytes) {
    return messages * SEND + bytes / BYTES_PER_STEP;
  }

  public void spend(long more) {
    steps += more;
  }

  public long steps() {
    return steps;
  }

  public void beginRound(boolean onEventLoop) {
    round++;
    roundStart = steps;
    isOnEventLoop = onEventLoop;
  }

  /** Whether work whose cost depends on the size of a stream has to wait for a later round. */
  public boolean mustYield() {
    return isOnEventLoop || steps - roundStart >= 2 * ROUND;
  }

  /** Counts the rounds. */
  public long round() {
    return round;
  }
}
