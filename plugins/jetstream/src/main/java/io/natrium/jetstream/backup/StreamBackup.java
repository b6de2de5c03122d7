package io.natrium.jetstream.backup;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.natrium.jetstream.blocks.PartLimit;
import io.natrium.jetstream.blocks.StreamFilesWriter;
import io.natrium.jetstream.config.ErrorCode;
import io.natrium.jetstream.consumer.state.ConsumerSnapshot;
import io.natrium.jetstream.index.Cursor;
import io.natrium.jetstream.index.Lookup;
import io.natrium.jetstream.index.ReadQueue;
import io.natrium.jetstream.index.Waiter;
import io.natrium.jetstream.messages.StallError;
import io.natrium.jetstream.messages.StoredMessages;
import io.natrium.jetstream.messages.StreamInfo;
import io.natrium.jetstream.stream.AccountStreams;
import io.natrium.jetstream.time.WallClock;
import io.natrium.shared.log.FailureText;
import io.natrium.shared.log.Packed;
import io.natrium.shared.log.Record;
import io.natrium.shared.s2.S2OutputStream;
import io.natrium.spi.session.InternalClient;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends a stream as it is at the beginning; messages that are deleted meanwhile are left out. Where
 * newer messages replace older ones, as in a bucket, the newer ones follow then: no key may be
 * missing. Blocks the thread that runs it.
 */
public final class StreamBackup {

  /**
   * What a client wants.
   *
   * @param deliverSubject where the chunks go
   * @param chunkSize bytes of each, 0 for the default
   * @param windowSize bytes that may be on their way, 0 for the default
   * @param isTar whether the archive is that of nats-server 2.14
   */
  public record Order(String deliverSubject, long chunkSize, long windowSize, boolean isTar) {}

  /** Takes entries of an archive. */
  private interface PieceTarget {
    void piece(Packed entries) throws IOException;
  }

  /**
   * Bytes of messages that are read at a time, so that the stream's thread goes on soon. With its
   * last message, a piece mostly fits into one frame.
   */
  private static final int PIECE = S2OutputStream.FRAME - (16 << 10);

  /**
   * Newer messages that may follow, beside one for each that was there. A flood must not keep a
   * backup from ending.
   */
  private static final int MOST_NEWER = 100_000;

  private static final long MAX_READ_MILLIS = 60_000;
  private static final Logger LOG = LoggerFactory.getLogger(StreamBackup.class);

  private final AccountStreams streams;
  private final StreamInfo info;
  private final byte[] state;
  private final List<ConsumerSnapshot> consumers;

  /** Owner: the thread of the stream. */
  private StoredMessages source;

  /**
   * Messages that were read, and those of them that were there at the beginning. Owner: the same.
   */
  private long passed;

  private long original;

  /** Completes when a pending lookup can go on. Owner: the same. */
  private CompletableFuture<Void> resumed = new CompletableFuture<>();

  private final Waiter waiter = Waiter.failing(() -> resumed.complete(null));

  /**
   * Makes a backup.
   *
   * @param state the state of the stream as JSON
   */
  public StreamBackup(
      AccountStreams streams, StreamInfo info, byte[] state, List<ConsumerSnapshot> consumers) {
    this.streams = streams;
    this.info = info;
    this.state = state;
    this.consumers = List.copyOf(consumers);
  }

  /**
   * Sends it.
   *
   * @param answers prefix of the subjects on which the client confirms chunks
   * @return why it failed, empty if it did not
   */
  public String send(InternalClient client, Order order, String answers) {
    ChunkOutput chunks =
        new ChunkOutput(
            client, order.deliverSubject(), answers, order.chunkSize(), order.windowSize());
    try {
      chunks.awaitReceiver();
      S2OutputStream out = new S2OutputStream(chunks);
      if (order.isTar()) {
        writeTar(out);
      } else {
        write(out);
      }
      out.flush();
      chunks.finish();
      return "";
    } catch (IOException e) {
      chunks.fail("408 " + FailureText.of(e));
      return FailureText.of(e);
    } catch (RuntimeException | Error e) {
      String why = FailureText.of(e);
      LOG.debug("A backup has failed", e);
      chunks.fail("500 " + why);
      return why;
    }
  }

  private void write(OutputStream out) throws IOException {
    out.write(ArchiveEntry.MAGIC.getBytes(US_ASCII));
    PieceTarget target = entries -> out.write(entries.bytes(), 0, entries.position());
    Packed documents = new Packed();
    long date = date();
    ArchiveEntry.write(documents, "state.json", date, state);
    for (ConsumerSnapshot consumer : consumers) {
      String name = ConsumerDocument.FOLDER + consumer.config().name();
      ArchiveEntry.write(documents, name, date, ConsumerDocument.write(consumer));
    }
    target.piece(documents);
    messages(target);
    documents.clear();
    ArchiveEntry.write(documents, "", 0, new byte[0]);
    target.piece(documents);
  }

  /** A restore compares it with the times of pending messages, so it comes from the same clock. */
  private long date() {
    return consumers.isEmpty() ? WallClock.nanos() : consumers.get(0).date();
  }

  private void writeTar(OutputStream out) throws IOException {
    long date = date();
    StreamFilesWriter files =
        new StreamFilesWriter(
            info.config(), info.created(), (name, content) -> Tar.write(out, name, date, content));
    messages(
        entries -> {
          InputStream in = new ByteArrayInputStream(entries.bytes(), 0, entries.position());
          while (in.available() > 0) {
            ArchiveEntry entry = ArchiveEntry.read(in, PartLimit.NONE);
            files.message(entry.sequence(), entry.time(), entry.message());
          }
        });
    files.finish(info.state().lastSeq(), info.state().lastTime());
    for (ConsumerSnapshot consumer : consumers) {
      files.consumer(consumer);
    }
    Tar.end(out);
  }

  /**
   * Passes all messages. The thread of the stream reads one piece while this one sends the other.
   */
  private void messages(PieceTarget target) throws IOException {
    Packed[] pieces = {new Packed(), new Packed()};
    CompletableFuture<Long> reading = read(1, pieces[0]);
    for (int turn = 0; reading != null; turn ^= 1) {
      long next = reading.join();
      reading = next > 0 ? read(next, pieces[turn ^ 1]) : null;
      target.piece(pieces[turn]);
    }
  }

  private CompletableFuture<Long> read(long from, Packed piece) {
    piece.clear();
    return streams
        .peek(info.config().name(), messages -> add(messages, from, piece))
        .thenCompose(Function.identity())
        .toCompletableFuture()
        .orTimeout(MAX_READ_MILLIS, TimeUnit.MILLISECONDS);
  }

  /** Adds some messages; gives where to go on once that is loaded, 0 at the end. */
  private CompletableFuture<Long> add(StoredMessages messages, long from, Packed piece) {
    ErrorCode.STREAM_NOT_FOUND.when(
        source != null && source != messages); // deleted and created again
    source = messages;
    StoredMessages.Filter all = messages.filter(List.of());
    Record record = new Record();
    Cursor cursor = new Cursor().at(from);
    resumed = new CompletableFuture<>();
    Lookup next = Lookup.FOUND;
    while (next != Lookup.ABSENT && isWanted(cursor.sequence) && piece.position() < PIECE) {
      long sequence = cursor.sequence;
      next = messages.read(sequence, record, waiter).orFail(sequence);
      if (next == Lookup.FOUND) {
        ArchiveEntry.write(piece, record.time(), sequence, record.message());
        passed++;
        original += sequence <= info.state().lastSeq() ? 1 : 0;
        cursor.sequence++; // gaps are rare, so a read that misses finds them
      } else if (next == Lookup.ABSENT) {
        next = messages.seek(cursor.at(sequence + 1), all, ReadQueue.SLICE_STEPS, waiter);
      }
      if (next == Lookup.PENDING) {
        StallError.throwAfter(MAX_READ_MILLIS, waiter);
        return resumed.thenApply(done -> cursor.sequence);
      }
    }
    ErrorCode.CLUSTER_NOT_AVAILABLE.when(messages.awaitsRepair());
    if (isOutrun()) {
      LOG.warn(
          "The backup of stream {} may lack keys, because writers have outrun it; repeat it under less load",
          info.config().name());
    }
    return CompletableFuture.completedFuture(
        next != Lookup.ABSENT && isWanted(cursor.sequence) ? cursor.sequence : 0);
  }

  private boolean isWanted(long sequence) {
    StreamInfo.State begun = info.state();
    if (sequence <= begun.lastSeq()) {
      return true;
    }
    boolean replaces = info.config().maxMsgsPerSubject() > 0 || info.config().allowRollupHdrs();
    return replaces && original < begun.messages() && !isOutrun();
  }

  private boolean isOutrun() {
    return passed - original >= info.state().messages() + MOST_NEWER;
  }
}
