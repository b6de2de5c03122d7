package io.natrium.jetstream.ingest;

import io.natrium.jetstream.config.ErrorCode;
import io.natrium.jetstream.config.Storage;
import io.natrium.jetstream.heap.CappedHeap;
import io.natrium.jetstream.heap.CountedHeap;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.memory.HeapMeter;
import io.natrium.spi.memory.MemoryBudget;

/**
 * The heap that streams and consumers keep: messages in memory, indexes, subjects, message ids,
 * configurations, unacknowledged deliveries and waiting pulls. The limits in bytes do not count
 * most of that, and a full heap ends the server.
 *
 * <p>A holder may grow while it has no more than a multiple of what is still free. So the largest
 * ones are stopped first, and there is always room for the others. Thread: any.
 */
public final class HeapBudget {

  /** What asks for heap. */
  public enum Claim {
    /** A new message. A single stream gets seven eighths of the budget at most. */
    PUBLISH(7),
    /** A new value of a key. It goes on after {@link #PUBLISH} has stopped. */
    OVERWRITE(31),
    /** Unacknowledged deliveries and waiting pulls. */
    CONSUMER(0.25);

    private final double timesFree;

    Claim(double timesFree) {
      this.timesFree = timesFree;
    }
  }

  /** Holders tell smaller changes later, so that a message touches nothing that shards share. */
  private static final long STEP = 4 << 10;

  /** Consumers up to this size may use the room of new consumers. It fits the default limits. */
  private static final long SMALL_CONSUMER = 256 << 10;

  /** A configuration is on the heap as objects and as text, and for a checkpoint twice more. */
  private static final int COPIES = 4;

  /** Bytes of a token of a subject in an index. */
  private static final int TOKEN = 200;

  private final HeapMeter meter;
  private final long total;
  private final long max;
  private final long maxInMemory;
  private final long maxReplicated;

  public HeapBudget(MemoryBudget memory) {
    meter = CountedHeap.STREAMS.meter(memory);
    total = memory.total();
    max = meter.max();
    maxInMemory = CappedHeap.MEMORY_STREAMS.of(memory.total());
    maxReplicated = Math.max(max / 4 * 5, maxInMemory / 8 * 9);
  }

  /**
   * Bytes that streams and consumers may take together; less while the rest of the server uses
   * much.
   */
  public long limit() {
    return meter.limit();
  }

  /** Bytes of the server's whole budget. */
  public long total() {
    return total;
  }

  /** Bytes that they take. */
  public long used() {
    return meter.used();
  }

  /** Writes both numbers, for monitoring. */
  public void describe(JsonOut out) {
    out.beginObject().name("used").value(used()).name("limit").value(limit()).endObject();
  }

  /**
   * Follows the bytes of one stream or consumer.
   *
   * @param counted the result of its last call, 0 at first
   */
  public long follow(long counted, long bytes) {
    long change = bytes - bytes % STEP - counted;
    if (change != 0) {
      meter.add(change);
    }
    return counted + change;
  }

  /**
   * Whether a stream may grow. Streams in memory leave some room to those in files.
   *
   * @param own bytes that the budget counts for it
   * @param more bytes on top of these
   */
  boolean admits(Claim claim, Storage kind, long own, long more) {
    return fits(
        claim, kind == Storage.MEMORY ? Math.min(limit(), maxInMemory) : limit(), own, more);
  }

  /** Whether there is room for a copy of a stream, so that every stream still takes publishes. */
  public boolean admitsCopy(Storage kind, long bytes) {
    return admits(Claim.PUBLISH, kind, used(), bytes);
  }

  /** Whether a consumer may grow, as in {@link #admits}. */
  public boolean admitsConsumer(long own, long more) {
    return own + more <= SMALL_CONSUMER
        ? hasRoomForConfig(more)
        : fits(Claim.CONSUMER, limit(), own, more);
  }

  /** Whether a new consumer may list the last message of each subject, also of a full stream. */
  public boolean admitsWatcher(long bytes) {
    return bytes <= SMALL_CONSUMER ? hasRoomForConfig(bytes) : used() + bytes <= limit() / 32 * 31;
  }

  private boolean fits(Claim claim, long limit, long own, long more) {
    return own + more <= claim.timesFree * (limit - used() - more);
  }

  /**
   * Whether a follower may take more messages of a stream. The leader has admitted them by its own
   * heap, so this only keeps a server with less room from ending.
   */
  boolean admitsReplicated(long own) {
    return own < max / 16 || used() <= maxReplicated - (max - limit());
  }

  /** Bytes that a configuration takes, roughly. */
  public static long weight(byte[] json) {
    long tokens = 0;
    for (int i = 1; i < json.length; i++) {
      boolean isNextSubject = json[i] == ',' && json[i - 1] == '"';
      tokens += json[i] == '.' || isNextSubject ? 1 : 0;
    }
    return (long) COPIES * json.length + TOKEN * tokens;
  }

  /** Counts bytes that come, or go if the number is negative. */
  public void add(long bytes) {
    meter.add(bytes);
  }

  /**
   * Rejects a stream or consumer that needs more bytes than are left. Publishes are rejected
   * earlier, so a new consumer can still empty a full stream.
   */
  public void require(long bytes) {
    ErrorCode.INSUFFICIENT_RESOURCES.when(bytes > 0 && !hasRoomForConfig(bytes));
  }

  private boolean hasRoomForConfig(long bytes) {
    return used() + bytes <= limit() + max / 10;
  }
}
