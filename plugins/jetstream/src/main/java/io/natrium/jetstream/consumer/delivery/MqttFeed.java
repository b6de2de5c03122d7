package io.natrium.jetstream.consumer.delivery;

import io.natrium.jetstream.config.ConsumerConfig;
import io.natrium.jetstream.config.MqttQueues;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.ingest.HeapBudget;
import io.natrium.shared.log.Record;
import io.natrium.spi.session.Message;
import java.util.ArrayDeque;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The publishes to an application's stream, on their way to the stream of MQTT. The consumer of
 * that source reads the stream, and so survives a crash. Beside it, the leader buffers each publish
 * until its turn, because the stream may drop, rename or refuse it. Owner: the shard.
 */
public final class MqttFeed {

  private static final long MAX_BYTES = 64 << 20;

  /** The buffer takes at most this fraction of the memory budget. */
  private static final int HEAP_PART = 32;

  private static final int ENTRY_BYTES = 128;

  /**
   * A publish.
   *
   * @param sequence for one that was refused, that of the message before it
   * @param date when it was stored, in ns since 1970; 0 if it was refused
   */
  record Entry(long sequence, long date, Message message) {
    long bytes() {
      return (long) ENTRY_BYTES + message.buffer().length;
    }
  }

  private record Renamed(long sequence, String subject) {}

  private final Supplier<StreamConfig> stream;
  private final LongSupplier historyEnd;
  private final HeapBudget heap;
  private final MqttCopies copies = new MqttCopies();
  private final ArrayDeque<Entry> stored = new ArrayDeque<>();
  private final ArrayDeque<Entry> refused = new ArrayDeque<>();
  private final ArrayDeque<Renamed> renamed = new ArrayDeque<>();
  private long bytes;

  /** Makes an empty one; see {@link io.natrium.jetstream.stream.HostedStream#historyEnd}. */
  public MqttFeed(Supplier<StreamConfig> stream, LongSupplier historyEnd, HeapBudget heap) {
    this.stream = stream;
    this.historyEnd = historyEnd;
    this.heap = heap;
  }

  /** Whether a consumer is that of a source of the stream of MQTT. */
  public static boolean serves(ConsumerConfig consumer, StreamConfig stream) {
    return isPrivate(consumer) && !stream.name().equals(MqttQueues.STREAM);
  }

  private static boolean isPrivate(ConsumerConfig consumer) {
    return consumer.sourcing() && consumer.deliverSubject().startsWith("$JS.S._");
  }

  /** The lowest sequence that a consumer may deliver. One that resumes is behind the history. */
  public static long first(ConsumerConfig consumer, long historyEnd) {
    return isPrivate(consumer) && consumer.optStartSeq() <= 1 ? historyEnd + 1 : 0;
  }

  /** Notes the subject on which a message in flight was published. */
  public void onRenamed(long sequence, String subject) {
    while (!renamed.isEmpty() && renamed.getLast().sequence() >= sequence) {
      renamed.removeLast(); // it was not stored
    }
    renamed.add(new Renamed(sequence, subject));
  }

  /** Buffers a message that has taken effect, if there is room. */
  public void onStored(Record record) {
    Message message = record.message();
    while (!renamed.isEmpty() && renamed.element().sequence() <= record.sequence()) {
      Renamed next = renamed.remove();
      if (next.sequence() == record.sequence()) {
        message = Message.of(next.subject(), null, message.headers(), message.payload());
      }
    }
    add(stored, new Entry(record.sequence(), record.time(), message.copy().reply(0, 0)));
  }

  /** Buffers a publish that was refused behind a sequence, if there is room. */
  public void onRefused(Message publish, long after, boolean isAnswered) {
    Message kept = copies.ofRefused(publish, isAnswered);
    if (kept != null) {
      add(refused, new Entry(after, 0, kept));
    }
  }

  private void add(ArrayDeque<Entry> queue, Entry entry) {
    if (bytes + entry.bytes() <= Math.min(MAX_BYTES, heap.total() / HEAP_PART)
        && heap.admitsConsumer(bytes, entry.bytes())) {
      queue.add(entry);
      bytes += entry.bytes();
    }
  }

  long memory() {
    return bytes;
  }

  /** The oldest publish before a sequence, which the consumer has therefore passed over. */
  @Nullable Entry before(long sequence) {
    Entry first = stored.peek();
    Entry other = refused.peek();
    if (first == null || (other != null && other.sequence() < first.sequence())) {
      first = other;
    }
    return first != null && first.sequence() < sequence ? first : null;
  }

  /** Ends what {@link #before} gave. */
  void remove(Entry entry) {
    bytes -= (entry.date() == 0 ? refused : stored).remove().bytes();
  }

  /** The consumer has delivered a message, or has skipped it. */
  void onPassed(long sequence) {
    Entry first = stored.peek();
    if (first != null && first.sequence() == sequence) {
      remove(first);
    }
  }

  /** What sessions get of a buffered publish of some age in ns; null for nothing. */
  @Nullable Message copyOf(Entry entry, long age) {
    return copies.of(entry.message(), stream.get(), age);
  }

  /** Likewise for the message whose turn it is in the stream. */
  @Nullable Message copyOf(long sequence, Message message, long age, ConsumerConfig consumer) {
    Entry first = stored.peek();
    if (first != null && first.sequence() == sequence) {
      return copyOf(first, age);
    }
    return sequence < first(consumer, historyEnd.getAsLong())
        ? null
        : copies.of(message, stream.get(), age);
  }
}
