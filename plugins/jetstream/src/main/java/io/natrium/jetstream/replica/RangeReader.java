package io.natrium.jetstream.replica;

import io.natrium.jetstream.cold.Catalog;
import io.natrium.jetstream.cold.ChunkObject;
import io.natrium.jetstream.config.ErrorCode;
import io.natrium.jetstream.index.Lookup;
import io.natrium.jetstream.index.MessageIndex;
import io.natrium.jetstream.index.Waiter;
import io.natrium.jetstream.messages.ReadResult;
import io.natrium.jetstream.messages.StreamMessages;
import io.natrium.jetstream.stream.Stream;
import io.natrium.shared.log.Record;
import io.natrium.shared.raft.Group;
import io.natrium.spi.session.Message;
import java.nio.ByteBuffer;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.zip.CRC32C;
import org.jspecify.annotations.NullMarked;

/**
 * Reads one {@link RangeChecksums} without waiting for a disk. A checksum covers a message as
 * clients get it, however this server stores it. Owner: the shard.
 */
@NullMarked
public final class RangeReader {
  private static final int MAX_BYTES = 1 << 20;

  private final Stream stream;
  private final StreamMessages messages;
  private final long to;
  private final NavigableMap<Long, Long> checksums = new TreeMap<>();
  private final CompletableFuture<RangeChecksums> result = new CompletableFuture<>();
  private final Waiter waiter = Waiter.failing(this::proceed);
  private final MessageIndex.Entry entry = new MessageIndex.Entry();
  private final Record record = new Record();
  private final ByteBuffer head = ByteBuffer.allocate(Long.BYTES + 2 * Integer.BYTES);
  private final CRC32C crc = new CRC32C();
  private long next;
  private long bytes;

  private RangeReader(Stream stream, long from, long to) {
    this.stream = stream;
    this.to = to;
    messages = stream.messages();
    next = from;
  }

  /** Ends before {@code to} if the range is large. Fails if the replica is not whole. */
  public static CompletionStage<RangeChecksums> read(Stream stream, long from, long to) {
    RangeReader reader = new RangeReader(stream, Math.max(1, from), to);
    reader.proceed();
    return reader.result;
  }

  private void proceed() {
    try {
      ErrorCode.CLUSTER_NOT_AVAILABLE.when(
          stream.replica() == null
              || stream.lifecycle().isEnding()
              || stream.replica().group().isDamaged());
      Lookup more = messages.isRemoving() ? messages.queries().defer(waiter) : Lookup.FOUND;
      while (more == Lookup.FOUND
          && checksums.size() < RangeChecksums.MAX_MESSAGES
          && bytes < MAX_BYTES) {
        more = readNext();
      }
      if (more != Lookup.PENDING) {
        finish(more == Lookup.ABSENT ? to : next - 1);
      }
    } catch (RuntimeException e) {
      result.completeExceptionally(e);
    }
  }

  private Lookup readNext() {
    Lookup found = messages.queries().next(next, to, entry, waiter);
    if (found != Lookup.FOUND) {
      return found;
    }
    if (Catalog.holds(entry.position)) {
      // Replicas that name the same object have the same message, so nothing is downloaded.
      ChunkObject object = messages.catalog().at(entry.position).object();
      checksums.put(
          entry.sequence,
          ~Integer.toUnsignedLong(Long.hashCode(object.id()) ^ object.descriptor().id()));
    } else {
      ReadResult read = messages.reader().readOwnCopy(entry.sequence, record, waiter);
      if (read == ReadResult.PENDING) {
        return Lookup.PENDING;
      }
      if (read != ReadResult.FOUND) {
        throw ReadResult.failure(entry.sequence);
      }
      checksums.put(entry.sequence, checksum(record.message()));
      bytes += entry.size;
    }
    next = entry.sequence + 1;
    return Lookup.FOUND;
  }

  private long checksum(Message message) {
    crc.reset();
    crc.update(
        head.clear()
            .putLong(record.time())
            .putInt(message.subjectLength())
            .putInt(message.headerLength())
            .flip());
    crc.update(message.buffer(), message.subjectOffset(), message.subjectLength());
    crc.update(message.buffer(), message.headerOffset(), message.headerLength());
    crc.update(message.buffer(), message.payloadOffset(), message.payloadLength());
    return crc.getValue() + 1;
  }

  /** The status has the entries of this round only once the group has run. */
  private void finish(long end) {
    Group group = stream.replica().group();
    long last = messages.lastSequence();
    group
        .whenRunning()
        .thenApply(
            ran ->
                result.complete(
                    new RangeChecksums(
                        stream.number(), group.handle().status().applied(), last, end, checksums)))
        .exceptionally(result::completeExceptionally);
  }
}
