package io.natrium.jetstream.backup;

import io.natrium.jetstream.cold.ArchivedChunk;
import io.natrium.jetstream.cold.Catalog;
import io.natrium.jetstream.config.ErrorCode;
import io.natrium.jetstream.index.Cursor;
import io.natrium.jetstream.index.Lookup;
import io.natrium.jetstream.index.ReadQueue;
import io.natrium.jetstream.index.Waiter;
import io.natrium.jetstream.messages.ReadResult;
import io.natrium.jetstream.messages.StoredMessages;
import io.natrium.jetstream.messages.StreamInfo;
import io.natrium.jetstream.time.Monotonic;
import io.natrium.shared.log.FailureText;
import io.natrium.shared.log.Packed;
import io.natrium.shared.log.Record;
import io.natrium.spi.Registration;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The messages that a stream had at one moment, which a backup reads once and in order.
 *
 * <p>An exact snapshot copies each message that the stream removes before it is read, and fails if
 * it cannot. Another one leaves such messages out. Owner: the stream's shard; the lock is for
 * {@link #close}, which the thread of the backup calls.
 */
@NullMarked
final class Snapshot implements AutoCloseable {

  /** A round of the shard copies for so long at most, because other streams wait meanwhile. */
  private static final long MAX_COPY_NANOS = TimeUnit.SECONDS.toNanos(3);

  private static final String TOO_MUCH = "too much of the stream was removed meanwhile";

  /** What an entry of {@link #removed} begins with, unless it is a position in an archive. */
  private static final long COPY = 0;

  private final StoredMessages messages;
  private final StreamInfo.State state;
  private final boolean isExact;
  private final SortedSpool removed;
  private final Registration watching;

  /** The archived chunks of removed messages, by their first sequences. */
  private final TreeMap<Long, ArchivedChunk> chunks = new TreeMap<>();

  /** Where to go on in the stream. */
  private final Cursor cursor = new Cursor().at(1);

  private long passed;
  private long round;
  private long copyingSince;
  private @Nullable String failure;

  /**
   * Begins at the present moment if it is exact.
   *
   * @param folder for a temporary file
   */
  Snapshot(StoredMessages messages, StreamInfo.State state, boolean isExact, Path folder) {
    this.messages = messages;
    this.state = state;
    this.isExact = isExact;
    removed = new SortedSpool(folder);
    watching = isExact ? messages.reader().watch(this::keep) : () -> {};
  }

  private synchronized void keep(long sequence, long position, long now) {
    if (failure != null || sequence < cursor.sequence || sequence > state.lastSeq()) {
      return;
    }
    if (now != round) {
      round = now;
      copyingSince = Monotonic.nanos();
    } else if (Monotonic.nanos() - copyingSince > MAX_COPY_NANOS) {
      fail(TOO_MUCH);
      return;
    }
    try {
      Packed entry = new Packed();
      if (Catalog.holds(position)) { // the shard must not wait for an archive
        ArchivedChunk chunk = messages.reader().chunkAt(position);
        chunks.put(chunk.descriptor().first(), chunk);
        entry.putSigned(position);
      } else {
        Record copy = messages.reader().copyAt(position);
        entry.putSigned(COPY);
        ArchiveEntry.write(entry, copy.time(), sequence, copy.message());
      }
      removed.add(sequence, entry.toArray());
    } catch (IOException | RuntimeException e) { // the removal goes on
      fail(FailureText.of(e));
    }
  }

  private void fail(String why) {
    failure = why;
    watching.close();
  }

  /**
   * Adds the next messages to a piece of an archive, until that has so many bytes.
   *
   * @param present the messages of the stream that has its name now
   * @return absent behind the last message
   */
  synchronized Lookup read(StoredMessages present, Packed piece, int bytes, Waiter waiter)
      throws IOException {
    ErrorCode.STREAM_NOT_FOUND.when(present != messages); // deleted and created again
    if (failure != null) {
      throw new IOException(failure);
    }
    StoredMessages.Filter all = messages.filter(List.of());
    Record record = new Record();
    Lookup next = Lookup.FOUND;
    while (next == Lookup.FOUND && piece.position() < bytes) {
      if (removed.first() <= cursor.sequence) {
        next = readRemoved(piece, record, waiter);
      } else if (cursor.sequence <= state.lastSeq()) {
        next = readStored(all, piece, record, waiter);
      } else {
        next = Lookup.ABSENT;
      }
    }
    ErrorCode.CLUSTER_NOT_AVAILABLE.when(next != Lookup.PENDING && messages.awaitsRepair());
    if (next == Lookup.ABSENT && isExact && passed < state.messages()) {
      throw new IOException(TOO_MUCH);
    }
    return next;
  }

  private Lookup readStored(StoredMessages.Filter all, Packed piece, Record record, Waiter waiter) {
    long sequence = cursor.sequence;
    ReadResult result = messages.read(sequence, record, waiter);
    Lookup next = result.orFail(sequence);
    passed += result == ReadResult.FOUND || result == ReadResult.CORRUPT ? 1 : 0;
    if (next == Lookup.FOUND) {
      ArchiveEntry.write(piece, record.time(), sequence, record.message());
      cursor.sequence++; // gaps are rare, so a read that misses finds them
    } else if (next == Lookup.ABSENT) {
      next = messages.seek(cursor.at(sequence + 1), all, ReadQueue.SLICE_STEPS, waiter);
    }
    if (next == Lookup.ABSENT) {
      cursor.at(state.lastSeq() + 1);
    }
    return next == Lookup.PENDING ? next : Lookup.FOUND;
  }

  private Lookup readRemoved(Packed piece, Record record, Waiter waiter) throws IOException {
    long sequence = removed.first();
    byte[] bytes = removed.remove();
    Packed entry = new Packed(bytes, 0, bytes.length);
    long position = entry.getSigned();
    if (position == COPY) {
      piece.putRaw(bytes, entry.position(), bytes.length - entry.position());
    } else if (Objects.requireNonNull(chunks.floorEntry(sequence)).getValue().live() == 0) {
      throw new IOException(TOO_MUCH);
    } else if (messages.reader().readArchived(sequence, position, record, waiter).orFail(sequence)
        == Lookup.PENDING) {
      removed.add(sequence, bytes);
      return Lookup.PENDING;
    } else {
      ArchiveEntry.write(piece, record.time(), sequence, record.message());
    }
    passed++;
    return Lookup.FOUND;
  }

  @Override
  public synchronized void close() throws IOException {
    fail("the backup has ended");
    removed.close();
  }
}
