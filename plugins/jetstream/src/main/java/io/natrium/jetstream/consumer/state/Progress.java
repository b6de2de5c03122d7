package io.natrium.jetstream.consumer.state;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.shared.log.Packed;
import java.util.Arrays;

/**
 * What happened to a consumer since its last record, in the order in which it happened. Steps that
 * repeat, such as delivering the next message, are only counted. Owned by its consumer.
 */
public final class Progress {

  /** What happened to a message. The order is part of the file format: add at the end. */
  public enum Step {
    /**
     * It was delivered for the first time; at the time {@link PendingMessages#HELD}, passed over.
     */
    DELIVERED,
    /** It was delivered again. */
    REDELIVERED,
    /** It was acknowledged, or is gone. */
    ACKNOWLEDGED,
    /** It and all before it were acknowledged. */
    ALL_ACKNOWLEDGED,
    /** It was delivered as often as allowed. */
    GIVEN_UP,
    /**
     * Its time counts from another moment. For a message that is held, this is its delivery. A
     * negative sequence, which earlier releases ignore, is the total of dropped messages.
     */
    EXTENDED,
    /**
     * Nothing before it is there any more. A negative sequence, which 0.7.0 ignores, is -1 minus
     * the last one that was delivered without a mark.
     */
    SKIPPED,
    /** It is not delivered any more, and the stream of dead letters is to have it. */
    DEAD;

    private static final Step[] ALL = values();
  }

  /** Puts steps into effect that were recorded. */
  public interface Player {

    /** Does what was done to a message at a time in ns since 1970. */
    void play(Step step, long sequence, long time);

    /** Does {@link Step#DEAD}, for a reason. */
    void playDead(long sequence, String reason);
  }

  private static final int KIND_BITS = 4;
  private static final int TIME = 14;
  private static final int REPEAT = 15;
  private static final byte[] NO_BYTES = {};
  private static final long[] NO_STEPS = {};

  private Packed packed = new Packed(NO_BYTES, 0, 0);
  private long[] last = NO_STEPS;
  private long time;
  private long code = -1;
  private long repeats;

  public boolean isEmpty() {
    return code < 0 && packed.position() == 0;
  }

  /** Records a step. */
  void add(Step step, long sequence, long when) {
    if (when != time) {
      endRepeats();
      packed.put(TIME);
      packed.putSigned(when - time);
      time = when;
    }
    if (last == NO_STEPS) {
      last = new long[Step.ALL.length];
    }
    int kind = step.ordinal();
    long distance = sequence - last[kind];
    last[kind] = sequence;
    long next = (distance << 1 ^ distance >> 63) << KIND_BITS | kind;
    if (next == code) {
      repeats++;
      return;
    }
    endRepeats();
    packed.put(next);
    code = next;
  }

  /** Records {@link Step#DEAD}. */
  void addDead(long sequence, String reason, long when) {
    endRepeats();
    code = -1; // a reason follows, so it is never counted as the same once more
    add(Step.DEAD, sequence, when);
    packed.put(reason.getBytes(UTF_8));
    code = -1;
  }

  /** Gives back its memory if it is empty. */
  public void shrink() {
    if (isEmpty() && last != NO_STEPS) {
      packed = new Packed(NO_BYTES, 0, 0);
      last = NO_STEPS;
    }
  }

  private void endRepeats() {
    if (repeats > 0) {
      packed.put(repeats << KIND_BITS | REPEAT);
      repeats = 0;
    }
  }

  /** Ends the record: it is in {@link Packed#bytes} up to {@link Packed#position}. */
  public Packed finish() {
    endRepeats();
    return packed;
  }

  public void clear() {
    packed.clear();
    Arrays.fill(last, 0);
    time = 0;
    code = -1;
    repeats = 0;
  }

  /** Plays a record. */
  public static void play(Packed record, Player player) {
    long[] last = new long[Step.ALL.length];
    long time = 0;
    long distance = 0;
    int kind = 0;
    while (record.hasMore()) {
      long code = record.get();
      long value = code >>> KIND_BITS;
      int next = (int) code & 15;
      if (next == TIME) {
        time += record.getSigned();
        continue;
      }
      long times = 1;
      if (next == REPEAT) {
        times = value;
      } else {
        kind = next;
        distance = value >>> 1 ^ -(value & 1);
      }
      for (long i = 0; i < times; i++) {
        last[kind] += distance;
        if (kind == Step.DEAD.ordinal()) {
          player.playDead(last[kind], new String(record.getBlock(), UTF_8));
        } else {
          player.play(Step.ALL[kind], last[kind], time);
        }
      }
    }
  }
}
