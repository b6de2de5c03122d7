package io.natrium.jetstream.backup;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.natrium.jetstream.blocks.PartLimit;
import io.natrium.jetstream.blocks.StreamFilesWriter;
import io.natrium.jetstream.config.ErrorCode;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.consumer.state.ConsumerSnapshot;
import io.natrium.jetstream.index.Lookup;
import io.natrium.jetstream.index.Waiter;
import io.natrium.jetstream.messages.Preparation;
import io.natrium.jetstream.messages.StallError;
import io.natrium.jetstream.messages.StoredMessages;
import io.natrium.jetstream.messages.StreamInfo;
import io.natrium.jetstream.stream.AccountStreams;
import io.natrium.jetstream.time.WallClock;
import io.natrium.shared.log.FailureText;
import io.natrium.shared.log.Packed;
import io.natrium.shared.s2.S2OutputStream;
import io.natrium.spi.session.InternalClient;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends a stream as it is at the beginning. Messages that are deleted meanwhile are left out,
 * except where newer messages replace older ones, as in a bucket: no key may be missing or out of
 * date. Blocks the thread that runs it.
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

  private static final long MAX_READ_MILLIS = 60_000;
  private static final Logger LOG = LoggerFactory.getLogger(StreamBackup.class);

  private final AccountStreams streams;
  private final List<ConsumerSnapshot> consumers;
  private final Function<StreamInfo, byte[]> state;
  private final Path folder;
  private StreamInfo info;

  /** Completes when a pending lookup can go on. Owner: the thread of the stream. */
  private CompletableFuture<Void> resumed = new CompletableFuture<>();

  private final Waiter waiter = Waiter.failing(() -> resumed.complete(null));

  /**
   * Makes a backup.
   *
   * @param state writes the state of the stream as JSON
   * @param folder for a temporary file
   */
  public StreamBackup(
      AccountStreams streams,
      StreamInfo info,
      Function<StreamInfo, byte[]> state,
      List<ConsumerSnapshot> consumers,
      Path folder) {
    this.streams = streams;
    this.info = info;
    this.state = state;
    this.consumers = List.copyOf(consumers);
    this.folder = folder;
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
    try (Snapshot snapshot = begin().toCompletableFuture().join()) {
      chunks.awaitReceiver();
      S2OutputStream out = new S2OutputStream(chunks);
      if (order.isTar()) {
        writeTar(snapshot, out);
      } else {
        write(snapshot, out);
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

  /** An exact snapshot costs the stream work, so it begins only when the backup has its turn. */
  private CompletionStage<Snapshot> begin() {
    StreamConfig config = info.config();
    if (config.maxMsgsPerSubject() <= 0 && !config.allowRollupHdrs()) {
      return streams.peek(
          config.name(), messages -> new Snapshot(messages, info.state(), false, folder));
    }
    return streams.info(
        config.name(),
        Preparation.NONE,
        (present, messages) -> {
          ErrorCode.STREAM_NOT_FOUND.when(!present.created().equals(info.created()));
          info = present;
          return new Snapshot(messages, present.state(), true, folder);
        });
  }

  private void write(Snapshot snapshot, OutputStream out) throws IOException {
    out.write(ArchiveEntry.MAGIC.getBytes(US_ASCII));
    PieceTarget target = entries -> out.write(entries.bytes(), 0, entries.position());
    Packed documents = new Packed();
    long date = date();
    ArchiveEntry.write(documents, "state.json", date, state.apply(info));
    for (ConsumerSnapshot consumer : consumers) {
      String name = ConsumerDocument.FOLDER + consumer.config().name();
      ArchiveEntry.write(documents, name, date, ConsumerDocument.write(consumer));
    }
    target.piece(documents);
    messages(snapshot, target);
    documents.clear();
    ArchiveEntry.write(documents, "", 0, new byte[0]);
    target.piece(documents);
  }

  /** A restore compares it with the times of pending messages, so it comes from the same clock. */
  private long date() {
    return consumers.isEmpty() ? WallClock.nanos() : consumers.get(0).date();
  }

  private void writeTar(Snapshot snapshot, OutputStream out) throws IOException {
    long date = date();
    StreamFilesWriter files =
        new StreamFilesWriter(
            info.config(), info.created(), (name, content) -> Tar.write(out, name, date, content));
    messages(
        snapshot,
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
  private void messages(Snapshot snapshot, PieceTarget target) throws IOException {
    Packed[] pieces = {new Packed(), new Packed()};
    CompletableFuture<Boolean> reading = read(snapshot, pieces[0]);
    for (int turn = 0; reading != null; turn ^= 1) {
      reading = reading.join() ? read(snapshot, pieces[turn ^ 1]) : null;
      target.piece(pieces[turn]);
    }
  }

  private CompletableFuture<Boolean> read(Snapshot snapshot, Packed piece) {
    piece.clear();
    return streams
        .peek(info.config().name(), messages -> add(snapshot, messages, piece))
        .thenCompose(Function.identity())
        .toCompletableFuture()
        .orTimeout(MAX_READ_MILLIS, TimeUnit.MILLISECONDS);
  }

  /** Adds some messages; gives whether more may follow, once they are loaded. */
  private CompletableFuture<Boolean> add(Snapshot snapshot, StoredMessages messages, Packed piece) {
    resumed = new CompletableFuture<>();
    Lookup next;
    try {
      next = snapshot.read(messages, piece, PIECE, waiter);
    } catch (IOException e) {
      return CompletableFuture.failedFuture(e);
    }
    if (next == Lookup.PENDING) {
      StallError.throwAfter(MAX_READ_MILLIS, waiter);
      return resumed.thenApply(done -> true);
    }
    return CompletableFuture.completedFuture(next == Lookup.FOUND);
  }
}
