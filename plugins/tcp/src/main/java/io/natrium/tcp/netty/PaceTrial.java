package io.natrium.tcp.netty;

import java.util.Arrays;
import java.util.function.LongSupplier;

/**
 * Finds out which way to wait for messages brings a loop the most of its traffic.
 *
 * <p>From outside, peers that wait for answers, peers that send at their own rate and peers that
 * send all they can look alike. So the loop tries the ways in turns and compares the medians of
 * their bytes per second. It repeats the trial more and more seldom while the result stays the
 * same, and at once when its turns bring much more or less than before.
 *
 * <p>Thread: loop.
 */
final class PaceTrial {

  /** How a loop waits after a turn that brought little. */
  enum Way {
    SLEEP,
    LOOK_AGAIN,
    REST
  }

  private static final Way[] WAYS = Way.values();

  /** How often a trial tries each way. */
  private static final int ROUNDS = 5;

  /** Turns for which a trial stays with one way. */
  static final int PHASE = 16;

  /** Turns of a trial. */
  static final int TRIAL = ROUNDS * WAYS.length * PHASE;

  /** Turns between two looks at the traffic, and before the first trial. */
  static final int WINDOW = 256;

  /** Windows between trials at most. */
  static final int MOST_WINDOWS = 128;

  /** The other ways keep a processor busy, so they must bring this much more than sleep. */
  private static final double GAIN = 1.2;

  /** Factor by which the bytes of a window differ when the traffic has changed. */
  private static final int CHANGE = 2;

  private static final int NO_TRIAL = -1;

  private final LongSupplier clock;
  private final double[][] rates = new double[WAYS.length][ROUNDS];
  private Way chosen;
  private int phase;
  private int turnsLeft;
  private long bytes;
  private long began;
  private int interval;
  private int windows;
  private long usualBytes;

  /** Begins with sleep. */
  PaceTrial(LongSupplier clock) {
    this.clock = clock;
    forget();
  }

  /** Begins anew, because the traffic has paused. */
  void forget() {
    chosen = Way.SLEEP;
    phase = NO_TRIAL;
    interval = 1;
    windows = 0;
    turnsLeft = WINDOW;
    bytes = 0;
  }

  /** The way to wait now. */
  Way way() {
    return phase == NO_TRIAL ? chosen : WAYS[phase % WAYS.length];
  }

  /** Notes a turn that brought so many bytes. */
  void turn(int count) {
    bytes += count;
    if (--turnsLeft > 0) {
      return;
    }
    long now = clock.getAsLong();
    if (phase == NO_TRIAL) {
      endWindow();
    } else {
      endPhase(bytes / (double) Math.max(1, now - began));
    }
    began = now;
    bytes = 0;
    turnsLeft = phase == NO_TRIAL ? WINDOW : PHASE;
  }

  private void endWindow() {
    if (windows++ == 0) {
      usualBytes = bytes;
    }
    if (windows >= interval || bytes > usualBytes * CHANGE || bytes < usualBytes / CHANGE) {
      windows = 0;
      phase = 0;
    }
  }

  private void endPhase(double rate) {
    rates[phase % WAYS.length][phase / WAYS.length] = rate;
    if (++phase < ROUNDS * WAYS.length) {
      return;
    }
    Way busy = median(Way.REST) > median(Way.LOOK_AGAIN) ? Way.REST : Way.LOOK_AGAIN;
    Way best = median(busy) > median(Way.SLEEP) * GAIN ? busy : Way.SLEEP;
    interval = Math.min((best == chosen ? interval : 1) * 4, MOST_WINDOWS);
    chosen = best;
    phase = NO_TRIAL;
  }

  private double median(Way way) {
    Arrays.sort(rates[way.ordinal()]);
    return rates[way.ordinal()][ROUNDS / 2];
  }
}
