package io.natrium.jetstream.backup;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.natrium.jetstream.blocks.MessageTarget;
import io.natrium.jetstream.blocks.PartLimit;
import io.natrium.jetstream.blocks.StreamFiles;
import io.natrium.jetstream.cold.ArchiveStatus;
import io.natrium.jetstream.config.ArchivePolicy;
import io.natrium.jetstream.config.ConsumerConfig;
import io.natrium.jetstream.config.ErrorCode;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.consumer.AccountConsumers;
import io.natrium.jetstream.consumer.state.ConsumerSnapshot;
import io.natrium.jetstream.stream.AccountStreams;
import io.natrium.jetstream.stream.CopyingStream;
import io.natrium.jetstream.time.Monotonic;
import io.natrium.shared.s2.S2InputStream;
import io.natrium.spi.json.JsonObject;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/**
 * Makes a stream of a backup. Until all of it is there, the stream takes no subjects. Blocks the
 * thread that runs it.
 */
public final class StreamRestore {

  /**
   * What a restore may use.
   *
   * @param folder for a temporary file
   * @param bytes of that file
   */
  public record Bounds(Path folder, long bytes, PartLimit parts) {}

  /** Bytes of messages that are stored at a time. */
  private static final int PIECE = 2 << 20;

  /** What a message takes on the heap beside its bytes. */
  private static final int OVERHEAD = 100;

  private static final long LAST_SEQUENCE = 1L << 62;

  /** The time between two tries to store what has found no room. */
  private static final long PAUSE_MILLIS = 50;

  private final AccountStreams streams;
  private final AccountConsumers consumers;
  private final StreamConfig config;
  private final UnaryOperator<List<ConsumerConfig>> rules;
  private final Bounds bounds;

  /** Empty unless the stream has an archive. */
  private final Optional<UploadPacing> pacing;

  private Runnable keepAlive = () -> {};
  private Queue<ArchiveEntry> piece = new ArrayDeque<>();
  private long size;
  private long last;

  /**
   * What is left of the piece before, which is stored while the next one is read. The shard owns it
   * until {@link #storing} completes.
   */
  private Queue<ArchiveEntry> unstored = new ArrayDeque<>();

  private long unstoredUpTo;
  private CompletableFuture<Void> storing = CompletableFuture.completedFuture(null);

  /**
   * Makes a restore.
   *
   * @param config of the stream, checked
   * @param rules check the configurations of its consumers
   */
  public StreamRestore(
      AccountStreams streams,
      AccountConsumers consumers,
      StreamConfig config,
      UnaryOperator<List<ConsumerConfig>> rules,
      Bounds bounds) {
    this.streams = streams;
    this.consumers = consumers;
    this.config = config;
    this.rules = rules;
    this.bounds = bounds;
    pacing = ArchivePolicy.of(config).map(policy -> new UploadPacing(policy, Monotonic.nanos()));
  }

  /**
   * Reads a backup of either format, and stores what it has in the stream, which has been created
   * without subjects.
   *
   * @param whileWaiting is called often while the restore waits for room, and reads nothing
   * @throws IOException if it is damaged, or does not come
   * @throws java.util.concurrent.CompletionException if something is not stored
   */
  public void run(InputStream compressed, Runnable whileWaiting) throws IOException {
    keepAlive = whileWaiting;
    InputStream in = new BufferedInputStream(new S2InputStream(compressed));
    in.mark(ArchiveEntry.MAGIC.length());
    if (new String(in.readNBytes(ArchiveEntry.MAGIC.length()), US_ASCII)
        .equals(ArchiveEntry.MAGIC)) {
      readArchive(in);
    } else {
      in.reset();
      readTar(in);
    }
  }

  private void readArchive(InputStream in) throws IOException {
    ArchiveEntry entry = ArchiveEntry.read(in, bounds.parts());
    if (!entry.name().equals("state.json")) {
      throw new IOException("the backup does not begin with the state of the stream");
    }
    JsonObject state = entry.json();
    List<ConsumerSnapshot> found = new ArrayList<>();
    long bytes = 0;
    for (long left = state.number("consumer_count"); left > 0; left--) {
      entry = ArchiveEntry.read(in, bounds.parts());
      bytes += entry.message().buffer().length + OVERHEAD;
      bounds.parts().check(4 * bytes);
      found.add(ConsumerDocument.read(entry));
    }
    List<ConsumerSnapshot> checked = check(found);
    for (entry = ArchiveEntry.read(in, bounds.parts());
        !entry.isEnd();
        entry = ArchiveEntry.read(in, bounds.parts())) {
      add(entry);
    }
    finish(state.number("last_seq"), checked);
  }

  private void readTar(InputStream in) throws IOException {
    StreamFiles files =
        new StreamFiles(
            bounds.parts(),
            what -> {
              throw new IOException(what);
            });
    try (Spool spool = new Spool(bounds.folder())) {
      spool.fill(in, bounds.bytes());
      long date = Tar.read(spool.read(), bounds.parts(), files::survey);
      if (!files.config().name().equals(config.name())) {
        throw new IOException("stream names do not match");
      }
      List<ConsumerSnapshot> checked =
          check(files.consumers().stream().map(each -> each.dated(date)).toList());
      MessageTarget target =
          (sequence, time, message) -> add(new ArchiveEntry(time, sequence, message.copy()));
      Tar.read(
          spool.read(), bounds.parts(), (name, content) -> files.messages(name, content, target));
      finish(files.lastSequence(), checked);
    }
  }

  private List<ConsumerSnapshot> check(List<ConsumerSnapshot> found) {
    List<ConsumerConfig> checked =
        rules.apply(found.stream().map(ConsumerSnapshot::config).toList());
    return IntStream.range(0, found.size())
        .mapToObj(at -> found.get(at).with(checked.get(at)))
        .toList();
  }

  private void add(ArchiveEntry entry) throws IOException {
    if (entry.sequence() <= last || entry.sequence() > LAST_SEQUENCE) {
      throw new IOException("message " + entry.sequence() + " is out of order");
    }
    if (!CopyingStream.hasSubject(entry.message())) {
      throw new IOException("message " + entry.sequence() + " has an invalid subject");
    }
    last = entry.sequence();
    piece.add(entry);
    size += entry.message().buffer().length + OVERHEAD;
    if (size > PIECE) {
      flush();
    }
  }

  private void flush() throws IOException {
    awaitStored();
    unstored = piece;
    unstoredUpTo = last;
    piece = new ArrayDeque<>();
    size = 0;
    storing = streams.copy(config.name(), this::store).toCompletableFuture();
  }

  private void awaitStored() throws IOException {
    storing.join();
    while (!unstored.isEmpty()) {
      keepAlive.run();
      try {
        Thread.sleep(PAUSE_MILLIS);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new IOException("the server ends", e);
      }
      streams.copy(config.name(), this::store).toCompletableFuture().join();
    }
  }

  /** The consumers come last, so that they find the messages that they wait for. */
  private void finish(long lastSequence, List<ConsumerSnapshot> checked) throws IOException {
    last = Math.max(last, Math.min(LAST_SEQUENCE, lastSequence));
    flush();
    awaitStored();
    consumers.restore(config.name(), checked).toCompletableFuture().join();
  }

  /** Stores as much of a piece as there is room for, and then goes on behind its last sequence. */
  private void store(CopyingStream into) {
    ErrorCode.STREAM_RESTORE_FAILED.when(
        !into.config().isRestoring(), "the stream was changed meanwhile");
    long now = into.now();
    long nanos = Monotonic.nanos();
    Optional<ArchiveStatus> archive = into.archive();
    UploadPacing uploads = archive.isEmpty() ? null : pacing.orElse(null);
    long allowance =
        uploads == null
            ? Long.MAX_VALUE
            : uploads.allowance(archive.get(), into.freeBytes(now), nanos);
    while (!unstored.isEmpty() && allowance > 0) {
      ArchiveEntry entry = unstored.element();
      ErrorCode.STREAM_RESTORE_FAILED.when(
          entry.sequence() < into.next(), "a message is before the first sequence of the stream");
      CopyingStream.Copied copied =
          into.mirror(entry.message(), entry.sequence(), entry.time(), now);
      if (copied == CopyingStream.Copied.REFUSED) {
        ErrorCode.STREAM_RESTORE_FAILED.when(uploads == null, into.refusal().description());
        uploads.refused(into.refusal());
      }
      if (copied != CopyingStream.Copied.STORED) {
        return;
      }
      unstored.remove();
      allowance -= entry.message().buffer().length + OVERHEAD;
      if (uploads != null) {
        uploads.stored(nanos);
      }
    }
    if (unstored.isEmpty() && unstoredUpTo >= into.next()) {
      into.skipTo(unstoredUpTo);
    }
  }
}
