package io.natrium.spi.memory;

import io.natrium.spi.Preview;
import io.natrium.spi.memory.HeapMeter.Kind;
import java.util.function.LongUnaryOperator;

/**
 * A use of the heap that clients can make grow, and that is therefore counted. The maxima add up to
 * more than the heap: a share gets its max only while the others leave room.
 *
 * <p>Plugins name their own with {@link MemoryBudget#meter(String, Kind, long)}. The deprecated
 * shares remain for compiled code.
 */
@Preview
public enum HeapShare {
  /** Client connections. */
  CONNECTIONS(Kind.LASTING, heap -> heap / 8 * 3),
  /** Subscriptions of clients and links. */
  SUBSCRIPTIONS(Kind.LASTING, heap -> heap / 4),
  /** Streams and consumers: indexes, subjects, message ids and the messages of memory streams. */
  @Deprecated
  STREAMS(Kind.LASTING, heap -> Math.max(heap / 8 * 3, (heap - HeapPool.RESERVED) / 8 * 5)),
  /** Packets that wait for MQTT clients. */
  @Deprecated
  MQTT_PACKETS(Kind.LASTING, heap -> heap / 8),
  /** Delayed MQTT wills. The max is for each account. */
  @Deprecated
  MQTT_WILLS(Kind.EACH, heap -> Math.min(128 << 20, heap / 16)),
  /**
   * Requests to imported services that await their response. The max is for each exporting account.
   */
  SERVICE_REPLIES(Kind.EACH, heap -> heap / 16),
  /** Messages that clients have sent in part. */
  INPUT(Kind.TRANSIENT, heap -> heap / 4),
  /** Routes, gateways and leaf nodes before their handshake is over. */
  @Deprecated
  HANDSHAKES(Kind.TRANSIENT, heap -> heap / 8),
  /**
   * Messages that wait for their stream. The max is for each of: file shards, memory shards, and
   * those that wait for a read or a commit.
   */
  @Deprecated
  STREAM_QUEUES(Kind.EACH, heap -> heap / 16),
  /** Atomic batches that are not committed. */
  @Deprecated
  BATCHES(Kind.TRANSIENT, heap -> heap / 8),
  /** JetStream API requests without an answer. */
  @Deprecated
  API_REQUESTS(Kind.TRANSIENT, heap -> heap / 32),
  /** Parts of backups that wait to be restored. */
  @Deprecated
  RESTORES(Kind.TRANSIENT, heap -> Math.min(256 << 20, heap / 8));

  final Kind kind;

  @SuppressWarnings("ImmutableEnumChecker") // The functions have no state.
  private final LongUnaryOperator max;

  HeapShare(Kind kind, LongUnaryOperator max) {
    this.kind = kind;
    this.max = max;
  }

  /** Its max in bytes, of a budget of so many. */
  public long of(long heap) {
    return max.applyAsLong(heap);
  }
}
