package io.natrium.jetstream.stream;

import io.natrium.jetstream.config.ApiError;
import io.natrium.jetstream.config.ApiException;
import io.natrium.jetstream.config.ChunkCompression;
import io.natrium.jetstream.config.ErrorCode;
import io.natrium.jetstream.config.OrphanConfig;
import io.natrium.jetstream.index.IndexCache;
import io.natrium.jetstream.index.ReadQueue;
import io.natrium.jetstream.index.SubjectIndex;
import io.natrium.jetstream.ingest.Answer;
import io.natrium.jetstream.ingest.Answers;
import io.natrium.jetstream.time.Monotonic;
import io.natrium.shared.log.ApplyError;
import io.natrium.shared.log.FailureText;
import io.natrium.shared.log.Record;
import io.natrium.shared.log.RecordLog;
import io.natrium.shared.log.RecordType;
import io.natrium.shared.log.SealedChunk;
import io.natrium.shared.log.ShadowStream;
import io.natrium.shared.log.chunk.ChunkIndex;
import io.natrium.shared.log.chunk.ChunkSubjects;
import io.natrium.shared.log.chunk.Codec;
import io.natrium.spi.session.Message;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The streams of a shard by number, to which the log gives its records. Owner: the shard. */
public final class StreamTable implements RecordLog.Applier {

  /** The answer to a publish that was in flight when the store stopped. */
  public static final ApiError UNKNOWN_OUTCOME =
      ErrorCode.STREAM_STORE_FAILED.with("the store has stopped; the message may have been stored");

  private static final Logger LOG = LoggerFactory.getLogger(StreamTable.class);

  /**
   * Learns of streams that come and go, and of copies that failed. Called on the thread of the
   * shard.
   */
  public interface Listener {

    /** Makes a stream from what a record says. */
    Stream make(long number, StreamState state);

    /** A stream can be used, or has another configuration. */
    void changed(Stream stream);

    /** A stream is gone. */
    void removed(Stream stream);

    /** Nothing of what was in flight is stored. */
    default void rejected() {}

    /** A stream wants to look for expired messages at a time. */
    void alarm(Stream stream, long time);
  }

  /** A result that is told with the end of the batch. */
  private record Done(CompletableFuture<Long> waiting, long result) {}

  private final RecordLog log;
  private final Answers answers;
  private final Listener listener;
  private final Record record = new Record();
  private final IndexCache indexCache;
  private final ReadQueue readQueue;
  private final Map<Long, CompletableFuture<Long>> tickets = new HashMap<>();
  private final List<Done> done = new ArrayList<>();

  /** Streams of whose messages the log has some that consumers have settled. */
  private final Set<Stream> settled = new LinkedHashSet<>();

  /** Streams with applied messages that the usage of their account lacks. */
  private final List<Stream> uncounted = new ArrayList<>();

  private ShardConsumers consumers;
  private Consumer<Stream> onAdded = stream -> {};
  private Stream[] streams = new Stream[8];
  private int end = 1;
  private long ticketsGiven;
  private long batches;

  /** No rejection is logged before this {@code Monotonic.nanos()}. */
  private long silentUntil = Monotonic.nanos();

  private boolean isRecovering = true;

  /** Why the log stores nothing any more, empty while it does. */
  private volatile String logFailure = "";

  public StreamTable(
      RecordLog log,
      Answers answers,
      Listener listener,
      IndexCache indexCache,
      ReadQueue readQueue) {
    this.readQueue = readQueue;
    this.indexCache = indexCache;
    this.log = log;
    this.answers = answers;
    this.listener = listener;
  }

  public void consumers(ShardConsumers newConsumers) {
    consumers = newConsumers;
  }

  public ShardConsumers consumers() {
    return consumers;
  }

  /** Adds one who is told of a new stream before the listener is. */
  public void onAdded(Consumer<Stream> newListener) {
    onAdded = onAdded.andThen(newListener);
  }

  /** Why the log stores nothing any more, empty while it does. Thread: any. */
  public String logFailure() {
    return logFailure;
  }

  /** How many batches were applied or rejected. */
  public long batches() {
    return batches;
  }

  /** The oldest ticket without a result. */
  public Optional<Long> oldestTicket() {
    return tickets.keySet().stream().min(Long::compare);
  }

  /** All streams. */
  public List<Stream> all() {
    List<Stream> all = new ArrayList<>();
    for (Stream stream : streams) {
      if (stream != null) {
        all.add(stream);
      }
    }
    return all;
  }

  /** A ticket for the result of a record that is about to be added. */
  public long ticket(CompletableFuture<Long> result) {
    tickets.put(++ticketsGiven, result);
    return ticketsGiven;
  }

  /** Adds a record of a new stream, and returns its number, which will be the result too. */
  public long create(StreamState state, CompletableFuture<Long> result, long now) {
    log.add(state.write(record, end, ticket(result), now).storeTwice(true));
    return end++;
  }

  /** Keeps new streams from the numbers up to one. */
  void reserve(long number) {
    end = Math.max(end, (int) number + 1);
  }

  /** The stream with a number. */
  public Stream get(long number) {
    return streams[(int) number];
  }

  /** True if consumers have settled messages that the log still has. */
  public boolean hasSettled() {
    return !settled.isEmpty();
  }

  /** Adds records of the messages that consumers have settled. */
  public void writeSettled(long now) {
    settled.forEach(stream -> stream.writeSettled(now));
    settled.clear();
  }

  /** Tells the listener of a stream again. */
  public void announce(Stream stream) {
    if (streams[(int) stream.number()] == stream) {
      listener.changed(stream);
    }
  }

  /** The log has given everything. */
  public void recovered(long now) {
    isRecovering = false;
    for (Stream stream : all()) {
      stream.recovered();
      stopIfUnsupported(stream);
      listener.changed(stream);
      if (!stream.messages().losses().isEmpty()) {
        reportLosses(stream);
      }
      StreamLosses.warnIfExpired(stream);
      if (stream.lifecycle().state() == StreamLifecycle.State.RESTORING
          && stream.replica() == null) {
        LOG.warn("Stream {} is deleted: the server ended while it was restored", stream.name());
        stream.changes().delete(0, now);
      }
    }
    consumers.recovered(now);
  }

  /** Takes a stream offline if it or one of its consumers needs a newer release; true if it is. */
  public boolean stopIfUnsupported(Stream stream) {
    stream.lifecycle().offline(consumers.stopIfUnsupported(stream.number(), stream.unsupported()));
    if (stream.lifecycle().offlineReason().isEmpty()) {
      return false;
    }
    LOG.warn(
        "Stream '{} > {}' is offline: {}. {}",
        stream.account(),
        stream.name(),
        stream.lifecycle().offlineReason(),
        OrphanConfig.isOrphan(stream.name())
            ? OrphanConfig.REMEDY
            : "Start the release that wrote it, or delete what is unsupported and restart");
    return true;
  }

  private void add(long number, StreamState state) {
    int at = (int) number;
    if (at >= streams.length) {
      streams = Arrays.copyOf(streams, Math.max(at + 1, streams.length * 2));
    }
    end = Math.max(end, at + 1);
    Stream stream = listener.make(number, state);
    streams[at] = stream;
    stream
        .messages()
        .pages()
        .use(indexCache, readQueue.forStream(stream.account()), () -> isPaged(stream));
    stream.onSettled(settled::add);
    stream.onDue(time -> listener.alarm(stream, time));
    stream.listener(consumers.add(hosted(stream)));
    onAdded.accept(stream);
    if (!isRecovering) {
      stream.recovered();
      listener.changed(stream);
    }
  }

  /** A bucket removes anywhere with each put, and has few messages for each subject anyway. */
  private static boolean isPaged(Stream stream) {
    long history = stream.config().maxMsgsPerSubject();
    return history <= 0 || history > SubjectIndex.MAX_SEQUENCES;
  }

  private static HostedStream hosted(Stream stream) {
    return new HostedStream(
        stream.account(),
        stream.number(),
        stream.config(),
        stream.messages().queries(),
        stream.heap(),
        () -> stream.copying().position(SourcePositions.HISTORY).sequence());
  }

  /** Sets a stream up again that has lost its group or has another name. */
  public void rehost(Stream stream, long now) {
    stream.listener(consumers.rehost(hosted(stream)));
    if (!isRecovering) {
      stream.follow();
      stream
          .lifecycle()
          .offline(consumers.resume(stream.number(), stream.lifecycle().offlineReason(), now));
      listener.changed(stream);
      listener.alarm(stream, now);
    }
  }

  private void rename(Stream stream, Record stored, long position) {
    long now = stream.messages().timeline().clock().now();
    if (!isRecovering) {
      listener.removed(stream);
    }
    stream.apply(stored, position);
    rehost(stream, now);
  }

  public static boolean isOfConsumer(RecordType type) {
    return type == RecordType.CONSUMER
        || type == RecordType.CONSUMER_PROGRESS
        || type == RecordType.CONSUMER_DELETED;
  }

  @Override
  public void restore(Record stored, long position) {
    refuseGroups(stored);
    if (stored.type() == RecordType.STREAM) {
      add(stored.stream(), StreamState.read(stored));
    } else if (isOfConsumer(stored.type())) {
      consumers.restore(stored);
    } else {
      Stream stream = find(ShadowStream.owner(stored.stream()));
      if (stream == null) {
        log.release(position);
      } else if (ShadowStream.isOfFooters(stored.stream())) {
        stream.messages().catalog().restoreFooter(stored.sequence(), position);
      } else if (ShadowStream.isShadow(stored.stream())) {
        stream.ids().restore(stored, position);
      } else {
        stream.applied().restore(stored, position);
      }
    }
  }

  /** Without their groups, entries that were never committed would take effect. */
  private static void refuseGroups(Record stored) {
    if (stored.type() == RecordType.GROUP) {
      throw new UncheckedIOException(new StoreHasGroupsException());
    }
  }

  @Override
  public void restored(boolean isWhole) {
    all().forEach(stream -> stream.applied().restored());
  }

  /** The stream with a number, null if there is none. */
  public Stream find(long number) {
    return number < streams.length ? streams[(int) number] : null;
  }

  @Override
  public void apply(Record stored, long position) {
    refuseGroups(stored);
    try {
      put(stored, position);
    } catch (RuntimeException e) {
      throw new ApplyError(
          stored.type() + " " + stored.sequence() + " of stream " + stored.stream(), e);
    }
  }

  private void put(Record stored, long position) {
    RecordType type = stored.type();
    if (isOfConsumer(type)) {
      consumers.apply(stored);
      return;
    }
    int at = (int) ShadowStream.owner(stored.stream());
    Stream stream = find(at);
    end = Math.max(end, at + 1); // also if damage has taken the stream of this record
    if (stream != null && ShadowStream.isOfFooters(stored.stream())) {
      stream.applied().restored();
      stream.messages().catalog().footerStored(stored.sequence(), position);
      return;
    }
    if (stream != null && ShadowStream.isShadow(stored.stream())) {
      stream.ids().apply(stored, position);
      stream.expiry().want(0); // to learn when the run expires
      alarm(stream);
      return;
    }
    if (type == RecordType.MESSAGE) {
      if (stream == null) { // deleted while it was in flight
        log.release(position);
      } else {
        put(stream, stored, position);
      }
      return;
    }
    long ticket = stored.sequence();
    long result = at;
    if (stream != null && type == RecordType.STREAM && isRenamed(stream, stored)) {
      rename(stream, stored, position);
    } else if (stream != null) {
      result = put(stream, stored, position);
    } else if (type == RecordType.STREAM) {
      add(at, StreamState.read(stored));
    }
    CompletableFuture<Long> waiting = isRecovering ? null : tickets.remove(ticket);
    if (waiting != null) {
      done.add(new Done(waiting, result));
    }
  }

  /** Puts a record of a stream into effect, and returns its result. */
  public long put(Stream stream, Record stored, long position) {
    long result = stream.apply(stored, position);
    if (stored.type() != RecordType.MESSAGE) {
      follow(stream, stored.type());
    } else if (!isRecovering && stream.usage().fallBehind()) {
      uncounted.add(stream);
    }
    alarm(stream);
    return result;
  }

  /**
   * Adds the applied messages to the counters that all shards share. Called at the end of a commit,
   * before its acknowledgements and the next decision, so limits are as exact as ever.
   */
  public void countApplied() {
    while (!uncounted.isEmpty()) {
      uncounted.remove(uncounted.size() - 1).count();
    }
  }

  private void alarm(Stream stream) {
    long time = stream.expiry().wanted();
    if (time < stream.expiry().alarmed() && !isRecovering) {
      listener.alarm(stream, time);
    }
  }

  private void follow(Stream stream, RecordType type) {
    if (type == RecordType.STREAM) {
      consumers.configure(stream.number(), stream.config());
      if (!isRecovering) {
        if (stream.replica() != null && StreamLosses.isOnlyCopy(stream)) {
          log.whenCheckpointed(() -> {}); // the records of a group are stored only once
        }
        listener.changed(stream);
      }
    } else if (type == RecordType.STREAM_DELETED) {
      streams[(int) stream.number()] = null;
      consumers.remove(stream.number(), true);
      stream.messages().pages().leaveCache();
      if (!isRecovering) {
        listener.removed(stream);
        listener.alarm(stream, 0); // replaces a distant one, which would keep it on the heap
      }
    }
  }

  @Override
  public void applied() {
    batches++;
    countApplied();
    answers.send();
    if (!done.isEmpty()) {
      List<Done> all = List.copyOf(done);
      done.clear();
      all.forEach(each -> each.waiting().complete(each.result()));
    }
  }

  @Override
  public void rejected(IOException cause, boolean lost) {
    batches++;
    if (lost) {
      logFailure = "cannot store anything any more: " + FailureText.of(cause);
    }
    if (Monotonic.nanos() - silentUntil >= 0) {
      silentUntil = Monotonic.nanos() + TimeUnit.SECONDS.toNanos(10);
      LOG.error(
          lost ? "JetStream cannot store anything any more: {}" : "JetStream cannot store: {}",
          cause.getMessage());
    }
    for (Stream stream : all()) {
      if (stream.lifecycle().state() == StreamLifecycle.State.DELETING) {
        stream.lifecycle().deletionFailed();
        listener.changed(stream);
        listener.alarm(stream, 0);
      }
      stream.ids().rejected();
      stream.messages().catalog().rejected();
      if (stream.replica() == null || stream.replica().rejected()) {
        stream.rejected();
        alarm(stream);
      }
    }
    consumers.rejected(cause);
    listener.rejected();
    answers.fail(
        new Answer().rejected(lost ? UNKNOWN_OUTCOME : ErrorCode.INSUFFICIENT_RESOURCES.with()));
    List<CompletableFuture<Long>> failed = List.copyOf(tickets.values());
    tickets.clear();
    ApiException error =
        lost
            ? ErrorCode.STREAM_STORE_FAILED.exception(
                "the store has stopped; the change may have been stored")
            : ErrorCode.INSUFFICIENT_RESOURCES.exception();
    failed.forEach(each -> each.completeExceptionally(error));
  }

  @Override
  public void moved(long stream, long sequence, long from, long to) {
    Stream of = find(ShadowStream.owner(stream));
    if (of != null && ShadowStream.isOfFooters(stream)) {
      of.messages().catalog().footerMoved(sequence, from, to);
    } else if (of != null && ShadowStream.isShadow(stream)) {
      of.ids().moved(sequence, to);
    } else if (of != null) {
      of.applied().moved(sequence, from, to);
    }
  }

  /** Passes the state of the chosen streams and of their consumers; false if there is none. */
  public boolean describe(Predicate<Stream> choice, Consumer<Record> states) {
    List<Stream> own = all().stream().filter(choice).toList();
    for (Stream stream : own) {
      stream.ids().handOver(states);
      states.accept(stream.applied().state(record));
      consumers.describe(stream.number(), states);
    }
    return !own.isEmpty();
  }

  @Override
  public void checkpoint() {
    for (Stream stream : all()) {
      log.add(stream.applied().state(record));
      if (stream.ids().isRunDue() && !isRecovering) {
        listener.alarm(stream, 0);
      }
    }
    consumers.checkpoint();
  }

  @Override
  public void lost() {
    for (Stream stream : all()) {
      stream.ids().suspect();
      stream.messages().losses().behindDamage(true);
    }
  }

  @Override
  public void lost(long stream, long sequence) {
    Stream of = find(stream);
    if (of != null) {
      of.messages().losses().add(sequence, sequence);
    }
  }

  @Override
  public void sealed(SealedChunk chunk) {
    Stream stream = find(chunk.descriptor().stream());
    if (stream != null) {
      stream.messages().pages().sealed(chunk);
    }
  }

  @Override
  public boolean pagesOut(SealedChunk chunk) {
    Stream stream = find(chunk.descriptor().stream());
    return stream != null && stream.messages().pages().takes(chunk);
  }

  @Override
  public void restore(SealedChunk chunk, ChunkSubjects subjects) {
    get(chunk.descriptor().stream()).messages().restore(chunk, subjects);
  }

  @Override
  public boolean restoreAll(SealedChunk chunk, ChunkIndex index) {
    Stream stream = find(chunk.descriptor().stream());
    if (stream != null) {
      stream.applied().restoreAll(chunk, index);
    }
    return stream != null;
  }

  @Override
  public Map<Long, Codec> codecs() {
    Map<Long, Codec> codecs = new HashMap<>();
    for (Stream stream : all()) {
      Codec codec = ChunkCompression.codec(stream.config());
      if (codec != Codec.NONE) {
        codecs.put(stream.number(), codec);
      }
    }
    return codecs;
  }

  @Override
  public Predicate<Message> keptHeaders() {
    return new TimerHeaders();
  }

  @Override
  public void damaged(LongPredicate positions) {
    for (Stream stream : all()) {
      if (stream.messages().damaged(positions)) {
        reportLosses(stream);
      }
    }
  }

  private static void reportLosses(Stream stream) {
    LOG.error(
        "Stream '{} > {}' has lost messages: {}",
        stream.account(),
        stream.name(),
        stream.messages().losses());
  }

  /** Whether a record of a stream's configuration gives it another name. */
  private static boolean isRenamed(Stream stream, Record stored) {
    return !StreamState.read(stored).config().name().equals(stream.name());
  }
}
