package io.natrium.jetstream.heap;

import io.natrium.spi.memory.HeapMeter;
import io.natrium.spi.memory.HeapMeter.Kind;
import io.natrium.spi.memory.MemoryBudget;
import java.util.Locale;
import java.util.function.LongUnaryOperator;

/** A share of the memory budget that clients can make grow. The names show in {@code /varz}. */
public enum CountedHeap {
  /** Streams and consumers: indexes, subjects, message ids and the messages of memory streams. */
  STREAMS(Kind.LASTING, heap -> Math.max(heap / 8 * 3, (heap - CountedHeap.RESERVED) / 8 * 5)),
  /**
   * Messages that wait for their stream. The max is for each of: file shards, memory shards, and
   * those that wait for a read or a commit.
   */
  STREAM_QUEUES(Kind.EACH, heap -> heap / 16),
  /** Atomic batches that are not committed. */
  BATCHES(Kind.TRANSIENT, heap -> heap / 8),
  /** JetStream API requests without an answer. */
  API_REQUESTS(Kind.TRANSIENT, heap -> heap / 32),
  /** Answers of the API that have a large stored message. */
  API_ANSWERS(Kind.TRANSIENT, heap -> heap / 8),
  /** The same, while a leader makes them for the server of the client. A route takes them all. */
  LEADER_ANSWERS(Kind.TRANSIENT, heap -> Math.min(48 << 20, heap / 8)),
  /** Parts of backups that wait to be restored. */
  RESTORES(Kind.TRANSIENT, heap -> Math.min(256 << 20, heap / 8));

  /** For the server's code and the young generation. */
  private static final long RESERVED = 48 << 20;

  private final Kind kind;

  @SuppressWarnings("ImmutableEnumChecker") // The functions have no state.
  private final LongUnaryOperator max;

  CountedHeap(Kind kind, LongUnaryOperator max) {
    this.kind = kind;
    this.max = max;
  }

  /** Its max in bytes, of a budget of so many. */
  public long of(long heap) {
    return max.applyAsLong(heap);
  }

  /** Its meter; the same one each time. */
  public HeapMeter meter(MemoryBudget memory) {
    return memory.meter(name().toLowerCase(Locale.ROOT), kind, of(memory.total()));
  }
}
