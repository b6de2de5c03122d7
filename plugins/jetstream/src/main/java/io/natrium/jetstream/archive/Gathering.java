package io.natrium.jetstream.archive;

import io.natrium.jetstream.cold.Catalog;
import io.natrium.jetstream.index.Lookup;
import io.natrium.jetstream.index.MessageIndex.Entry;
import io.natrium.jetstream.index.Waiter;
import io.natrium.jetstream.messages.MessageQueries;
import io.natrium.jetstream.messages.ReadResult;
import io.natrium.jetstream.shard.Shard;
import io.natrium.jetstream.stream.Stream;
import io.natrium.shared.log.Packed;
import io.natrium.shared.log.Record;
import io.natrium.shared.log.RecordLog;
import io.natrium.shared.log.RecordType;
import io.natrium.shared.log.SealedRun;
import io.natrium.shared.log.chunk.ChunkDescriptor;
import io.natrium.spi.session.Message;
import java.io.IOException;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the messages for one chunk. Of sealed ones it only notes where they are; the others it
 * copies. Filled by the shard, and then read on a thread that may block.
 */
final class Gathering {
  /** Bytes that are copied in one round of the shard, and into one array. */
  private static final int COPIED_AT_ONCE = 256 << 10;

  /**
   * Which messages are wanted: from a sequence on, while they are before another one or the local
   * ones among them have too few bytes.
   *
   * @param maxBytes of the local ones; the last message may exceed it
   */
  record Extent(long from, long before, long minBytes, long maxBytes) {}

  @FunctionalInterface
  private interface Part {
    boolean read(SealedRun.Receiver receiver) throws IOException;
  }

  private final MessageQueries messages;
  private final RecordLog log;

  private final Extent extent;
  private final boolean copiesAll;
  private final ArrayDeque<Part> parts = new ArrayDeque<>();
  private final Entry entry = new Entry();
  private final Record record = new Record();
  private Packed copies = new Packed();
  private @Nullable SealedRun run;
  private Runnable onResumed = () -> {};
  private final Waiter waiter = Waiter.retrying(() -> onResumed.run());
  private long next;
  private int count;
  private long localBytes;

  /**
   * Begins with none.
   *
   * @param copiesAll whether to read sealed messages as consumers do, which reports damage
   */
  Gathering(Stream stream, Shard shard, Extent extent, boolean copiesAll) {
    messages = stream.messages().queries();
    log = shard.log();

    this.extent = extent;
    this.copiesAll = copiesAll;
    next = extent.from();
  }

  /** What the chosen messages that are not archived yet count for the limits. */
  long localBytes() {
    return localBytes;
  }

  boolean isEmpty() {
    return count == 0;
  }

  /**
   * Goes on.
   *
   * @param again runs once if this returns false
   * @return true when it has all
   * @throws IOException if a message cannot be read at the moment
   */
  boolean proceed(Runnable again) throws IOException {
    onResumed = again;
    run = null; // the slot of its chunk may have another one by now
    while (count < ChunkDescriptor.MAX_COUNT && localBytes < extent.maxBytes()) {
      Lookup found = messages.next(next, Long.MAX_VALUE, entry, waiter);
      if (found == Lookup.PENDING) {
        return false;
      } else if (found == Lookup.ABSENT
          || entry.sequence >= extent.before() && localBytes >= extent.minBytes()) {
        break;
      } else if (!note() && !copy()) {
        return false;
      } else if (copies.position() >= COPIED_AT_ONCE) {
        endCopies();
        messages.defer(waiter);
        return false;
      }
    }
    endCopies();
    return true;
  }

  private boolean note() {
    if (copiesAll || Catalog.holds(entry.position)) {
      return false;
    }
    if (run == null || !run.add(entry.position)) {
      run = log.sealedRun(entry.position).orElse(null);
      if (run == null) {
        return false;
      }
      run.add(entry.position);
      endCopies();
      parts.add(run::read);
    }
    taken();
    return true;
  }

  private boolean copy() throws IOException {
    run = null;
    ReadResult read = messages.read(entry.sequence, record, waiter);
    if (read == ReadResult.PENDING) {
      return false;
    }
    if (read == ReadResult.FAILED) {
      String from = Catalog.holds(entry.position) ? "the archive, to merge it" : "the local disk";
      throw new IOException("message " + entry.sequence + " cannot be read from " + from);
    } else if (read != ReadResult.FOUND) {
      next = entry.sequence + 1; // the reader has reported it as lost
      return true;
    }
    Message message = record.message();
    copies.put(record.sequence());
    copies.put(record.time());
    copies.put(message.subjectLength());
    copies.put(message.headerLength());
    copies.put(message.payloadLength());
    copies.putRaw(message.buffer(), message.subjectOffset(), message.subjectLength());
    copies.putRaw(message.buffer(), message.headerOffset(), message.headerLength());
    copies.putRaw(message.buffer(), message.payloadOffset(), message.payloadLength());
    taken();
    return true;
  }

  private void taken() {
    count++;
    localBytes += Catalog.holds(entry.position) ? 0 : entry.size;
    next = entry.sequence + 1;
  }

  private void endCopies() {
    if (copies.position() > 0) {
      byte[] bytes = copies.toArray();
      copies = new Packed();
      parts.add(receiver -> readCopies(bytes, receiver));
    }
  }

  private static boolean readCopies(byte[] bytes, SealedRun.Receiver receiver) throws IOException {
    Record copy = new Record();
    for (int at = 0; at < bytes.length; ) {
      Packed from = new Packed(bytes, at, bytes.length - at);
      copy.set(RecordType.MESSAGE, 0, from.get(), from.get());
      int subject = (int) from.get();
      int headers = (int) from.get();
      int payload = (int) from.get();
      at = from.position();
      copy.message().wrap(bytes).subject(at, subject).headers(at + subject, headers);
      copy.message().payload(at + subject + headers, payload);
      at += subject + headers + payload;
      if (!receiver.take(copy)) {
        return false;
      }
    }
    return true;
  }

  /** Passes the messages, once. Blocks. */
  void read(SealedRun.Receiver receiver) throws IOException {
    while (!parts.isEmpty() && parts.remove().read(receiver)) {
      // each part is garbage once it is read
    }
    parts.clear();
  }
}
