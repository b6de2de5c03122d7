package io.natrium.jetstream.shard;

import io.natrium.jetstream.config.ApiException;
import io.natrium.jetstream.config.ErrorCode;
import io.natrium.jetstream.heap.CountedHeap;
import io.natrium.jetstream.index.ReadQueue;
import io.natrium.jetstream.ingest.Answer;
import io.natrium.jetstream.ingest.Answers;
import io.natrium.jetstream.ingest.Outbox;
import io.natrium.jetstream.ingest.Receiver;
import io.natrium.jetstream.ingest.ShardBuffers;
import io.natrium.jetstream.messages.StreamInfo;
import io.natrium.jetstream.stream.Replica;
import io.natrium.jetstream.stream.ShardConsumers;
import io.natrium.jetstream.stream.Stream;
import io.natrium.jetstream.stream.StreamLosses;
import io.natrium.jetstream.stream.StreamTable;
import io.natrium.jetstream.time.Monotonic;
import io.natrium.jetstream.time.ShardClock;
import io.natrium.jetstream.time.ShardTime;
import io.natrium.shared.log.FailureText;
import io.natrium.shared.log.RecordLog;
import io.natrium.shared.log.StoreError;
import io.natrium.shared.log.task.SlowStep;
import io.natrium.spi.memory.HeapMeter;
import io.natrium.spi.memory.MemoryBudget;
import io.natrium.spi.session.MessageSink;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides which thread runs the {@linkplain Round rounds} of a log, its streams and their
 * consumers, from the recovery until it is closed or fails. One thread at a time works here, so
 * nothing in them has a lock. It is the shard's own thread; where the log never waits for a disk,
 * also that of a publisher who finds the shard idle, which saves two changes of threads. A guest
 * leaves searches and long removals to the own thread. Where it may wait, such a guest only answers
 * gets of cached messages.
 */
public final class Shard implements Executor {

  public static final int MEMORY_SHARDS = ShardLimits.memoryShardsOfJvm();

  private static final Logger LOG = LoggerFactory.getLogger(Shard.class);

  /** Bytes that a publisher's thread deals with at most. */
  private static final long GUEST_BYTES = 1 << 20;

  /** Gets that a requester's thread answers at most. */
  private static final int GUEST_GETS = 64;

  /** Bytes that may wait for a receiver other than a stream. */
  private static final long REQUEST_BYTES = 64 << 20;

  /** For so many ns a closing shard waits for the commits that waiting publishes need. */
  private static final long CLOSE_DELAY = 1_000_000_000;

  private final ShardSetting setting;
  private final boolean takesGuests;
  private final ShardLimits limits;
  private final Turn turn;
  private final InlineFsync inlineFsync;
  private final StreamQueues queues;
  private final Runnable wake = this::wake;
  private final Tasks tasks = new Tasks();

  private final OpenResults results = new OpenResults();
  private final Watchdog watchdog;

  private final MemoryBudget memory;
  private final ShardBuffers buffers;
  private final Answers answers;
  private final ShardClock clock;
  private final Outboxes outboxes;
  private final ReadQueue readers = new ReadQueue(this);
  private final Alarms alarms = new Alarms(readers.meter());
  private RecordLog log;

  private Round round;
  private StreamTable table;
  private ShardConsumers consumers;
  private ShardSources sources = ShardSources.NONE;

  /** Null unless the server is in a cluster. */
  private ShardReplicas replicas;

  private Optional<StreamLosses> losses = Optional.empty();
  private long now;

  /** The result of the last round. */
  private boolean hasMoreWork;

  /** Why the shard has stopped, empty while it runs. */
  private volatile String failure = "";

  private final CompletableFuture<Void> closed = new CompletableFuture<>();

  /**
   * Makes a shard. The log is opened with {@link #open}.
   *
   * @param takesGuests whether publishers may do the work
   */
  public Shard(ShardSetting setting, boolean takesGuests, ThreadFactory threads) {
    this.setting = setting;
    this.takesGuests = takesGuests;
    int shards = takesGuests ? MEMORY_SHARDS : fileShards();
    memory = setting.memory().scope();
    closed.whenComplete((ended, failed) -> memory.close());
    buffers = new ShardBuffers(memory, shards);
    answers = new Answers(buffers);
    limits = ShardLimits.of(heapSize(), shards, fileShards(), setting.segmentSize());
    HeapMeter waiting = CountedHeap.STREAM_QUEUES.meter(setting.memory());
    HeapMeter spares = limits.spareParcels(memory);
    queues = new StreamQueues(limits, waiting, spares, readers.meter(), setting.overload());
    outboxes = new Outboxes(setting::client);
    clock = setting.clock();
    turn = new Turn(new TurnWork(), threads, !takesGuests);
    inlineFsync = new InlineFsync(turn);
    watchdog = new Watchdog(this, () -> round.waits(answers), turn.thread());
  }

  /** Recovers and starts. Blocks; the first call. */
  public void open() throws IOException {
    recover();
    start();
  }

  /** Opens the log and recovers what it has. Tasks and messages wait for {@link #start}. Blocks. */
  public void recover() throws IOException {
    RecordLog journal = setting.open(this);
    replicas = setting.replicas(this, journal);
    log = replicas == null ? journal : replicas.log();

    table = new StreamTable(log, answers, setting.listener(this), setting.indexCache(), readers);
    consumers = setting.consumers(this);
    sources = setting.sources(this);
    table.consumers(consumers);
    round =
        new Round(
            new Round.Store(log, journal, replicas, table, sources),
            queues,
            alarms,
            inlineFsync,
            new WriteWindow(log, journal, limits.inFlight()));
    if (replicas != null) {
      table.onAdded(replicas::added);
    }
    try {
      log.recover(table);
      losses = journal.losses().map(report -> new StreamLosses(table, report, replicas != null));
      losses.ifPresent(found -> found.recovered(journal));
    } catch (IOException | RuntimeException e) {
      log.close();
      throw e;
    } catch (StoreError e) {
      log.abort();
      throw new IOException("JetStream " + e.getMessage(), e);
    }
    readClock();
    setting.recovered(this);
    table.recovered(now);
    for (Stream stream : table.all()) {
      alarm(stream, now);
    }
  }

  /** Starts the thread of a shard that has recovered. */
  public void start() {
    turn.start();
  }

  /** Bytes of the server's memory budget. Thread: any. */
  public long heapSize() {
    return setting.memory().total();
  }

  /** The scope of the budget for the caches of this shard, which ends with it. Thread: any. */
  public MemoryBudget memory() {
    return memory;
  }

  /** The number by which this shard divides its limits on the heap. Thread: any. */
  public int fileShards() {
    return setting.fileShards();
  }

  // ---- for the streams and consumers, on the thread of the shard

  /** The log. Records that are added to it are committed at the end of the round. */
  public RecordLog log() {
    return log;
  }

  /** What sends to the clients of an account. */
  public Outbox outbox(String account) {
    return outboxes.of(account);
  }

  public ShardBuffers buffers() {
    return buffers;
  }

  /** Converts between times and dates. */
  public ShardTime clock() {
    return clock;
  }

  private void readClock() {
    boolean hasStepped = clock.read() != 0;
    now = clock.now();
    if (hasStepped) { // whatever waits for a date is due at another time
      table.all().forEach(stream -> alarm(stream, now));
      consumers.onClockStep();
    }
  }

  /** The time of the round, on the monotonic clock. */
  public long now() {
    return now;
  }

  /** What waits for reads and commits. */
  public Parking parking() {
    return queues.parking();
  }

  /** Whether the connections have room for a large answer. */
  public boolean hasRoomToSend(long bytes) {
    return setting.overload().hasRoomToSend().test(bytes);
  }

  /** What copies other streams. */
  public ShardSources sources() {
    return sources;
  }

  public MirrorReaders mirrorReaders() {
    return round.mirrorReaders();
  }

  public StreamQueues queues() {
    return queues;
  }

  public ShardReplicas replicas() {
    return replicas;
  }

  /** Deletes a stream on this server, without its group having a say. */
  public CompletionStage<Long> delete(Stream stream) {
    ErrorCode.STREAM_NOT_FOUND.when(stream.lifecycle().isEnding());
    CompletableFuture<Long> result = new CompletableFuture<>();
    if (stream.replica() != null) {
      stream.replica().deleting();
    }
    stream.changes().delete(table.ticket(result), now);
    return result;
  }

  public StreamTable table() {
    return table;
  }

  /** Has a stream look for expired messages at a time. */
  public void alarm(Stream stream, long time) {
    alarms.set(stream, time);
  }

  // ---- for anybody

  /**
   * Makes a sink whose messages come to the receiver through the queue of a stream. Thread: any.
   */
  public MessageSink sink(long stream, Receiver receiver) {
    return queues.entrance(stream, receiver, wake, Integer.MAX_VALUE, REQUEST_BYTES);
  }

  /** Makes what takes the publishes to a stream. */
  public MessageSink entrance(Stream stream, int maxMessages, long maxBytes) {
    queues.add(stream.number(), stream.account(), stream::bytesInFlight, () -> proposed(stream));
    StreamDrops drops = setting.overload().drops();
    stream.ingest().onDrop((count, why) -> drops.add(stream.account(), stream.name(), count, why));
    return queues.entrance(
        stream.number(), new Intake(queues, stream, answers), wake, maxMessages, maxBytes);
  }

  private long proposed(Stream stream) {
    Replica replica = stream.replica();
    return replica == null || !replica.decides()
        ? WriteWindow.NO_QUORUM
        : replicas.log().proposed(stream.number());
  }

  /** Makes a sink for a receiver that {@linkplain Receiver#tryAnswer may answer} at once. */
  public MessageSink readerSink(long stream, Receiver receiver) {
    Runnable reader = takesGuests ? wake : this::answerAsGuest;
    return queues.entrance(stream, receiver, reader, Integer.MAX_VALUE, REQUEST_BYTES);
  }

  /** A stream at this moment. On the thread of the shard. */
  public StreamInfo info(Stream stream, boolean isNew) {
    return stream.info(isNew, consumers.count(stream.number()), sources.info(stream.copying()));
  }

  /** How many consumers a stream has. Thread: any; a snapshot. */
  public int consumers(Stream stream) {
    return consumers.count(stream.number());
  }

  /** Empty in memory. Thread: any. */
  public Optional<StreamLosses> losses() {
    return losses;
  }

  /** Why the shard has stopped, empty while it runs. Thread: any. */
  public String failure() {
    return failure;
  }

  /** Thread: any. */
  public Watchdog watchdog() {
    return watchdog;
  }

  /** Looks for stalls. Call it once a second, always on one thread that is not the shard's. */
  public void check() {
    queues.findStuck();
    watchdog.check();
  }

  /** Makes a result for the shard to complete, which fails if the shard ends first. Thread: any. */
  public <T> CompletableFuture<T> newResult() {
    return results.add();
  }

  /** Completes when the shard is closed or has stopped. Thread: any. */
  public CompletionStage<Void> whenEnded() {
    return closed;
  }

  /** Runs a task on the shard's own thread, unless the shard has stopped. Thread: any. */
  @Override
  public void execute(Runnable task) {
    if (!failure.isEmpty()) {
      return;
    }
    tasks.add(task);
    if (turn.ask()) {
      turn.hand();
    }
  }

  /** Frees the buffers for an account whose clients are suspended. Thread: any. */
  public void release(String account) {
    execute(() -> outboxes.release(account));
  }

  /** Runs a request about a stream behind the publishes and changes before it. Thread: any. */
  public void follow(Stream stream, Runnable request) {
    execute(() -> queues.follow(stream, request));
  }

  /** Runs the next step of a request, ahead of the publishes that wait for it. Thread: any. */
  public void resume(Stream stream, Runnable step) {
    execute(() -> queues.resume(stream, step));
  }

  /** Has the messages dealt with that a publisher brought. On the publisher's thread. */
  private void wake() {
    if (!turn.ask()) {
      return; // whoever is at work sees to it
    }
    if (!takesGuests || !tasks.isEmpty() || queues.waiting() > GUEST_BYTES) {
      turn.hand();
    } else {
      turn.workAsGuest();
    }
  }

  /** Answers gets that need no disk, if the shard is idle. On the requester's thread. */
  private void answerAsGuest() {
    if (!turn.ask()) {
      return;
    }
    boolean isDone = false;
    try {
      isDone = answerFromCache();
    } finally {
      if (isDone) {
        turn.release();
      } else {
        turn.hand();
      }
    }
  }

  /**
   * Answers gets in place of a round; gives whether nothing else waits. No timer has run, so a
   * leader may have been replaced without knowing it: each get checks the lease by the clock.
   */
  public boolean answerFromCache() {
    boolean isDone = tasks.isEmpty() && queues.tryAnswer(GUEST_GETS);
    endRound();
    return isDone;
  }

  private void endRound() {
    table.countApplied();
    outboxes.flush();
    buffers.release();
    readers.records().release();
  }

  private boolean hasRequests() {
    return !tasks.isEmpty() || queues.hasRequests();
  }

  private boolean guardedRound(boolean isGuest) {
    try {
      return turn.isOpen() && round(isGuest);
    } catch (RuntimeException e) {
      // A thread that failed would keep the turn, and all streams would stand still.
      LOG.error("JetStream failed and goes on", e);
      return false;
    } catch (Error e) {
      stop(e);
      return false;
    }
  }

  private final class TurnWork implements Turn.Work {

    @Override
    public boolean round(boolean isGuest) {
      SlowStep step = SlowStep.begin();
      boolean isMore = guardedRound(isGuest);
      step.end("round");
      try {
        if (turn.isOpen()) {
          inlineFsync.endRound(isMore || !tasks.isEmpty() || queues.waiting() > 0);
          if (!takesGuests && turn.isOpen()) {
            readClock();
            round.synced(now);
          }
        }
      } catch (RuntimeException | Error e) {
        stop(new StoreError("fsync", e));
      }
      return isMore;
    }

    @Override
    public boolean needsOwnThread() {
      return hasRequests() || queues.waiting() > GUEST_BYTES;
    }

    @Override
    public long delay() {
      return Shard.this.delay();
    }
  }

  /**
   * Stops for good, because the state may differ from the log. Nothing more is acknowledged, served
   * or written, so a restart recovers from what is stored.
   */
  private void stop(Error cause) {
    LOG.error("JetStream stops serving the streams of this shard; restart the server", cause);
    failure = FailureText.of(cause);
    turn.close();
    try {
      log.abort();
    } catch (IOException | RuntimeException e) {
      LOG.error("The log of the stopped shard was not closed in order", e);
    } finally {
      // In a cluster this is no refusal: the next leader may have the same request, or commit it.
      dismiss(
          replicas == null
              ? ErrorCode.STREAM_OFFLINE_REASON.exception(failure)
              : ErrorCode.CLUSTER_NOT_AVAILABLE.exception());
      closed.complete(null);
    }
  }

  /** Answers everybody who still waits, and leaves the accounts. */
  private void dismiss(ApiException cause) {
    try {
      answers.fail(new Answer().rejected(StreamTable.UNKNOWN_OUTCOME));
      queues.failAll(cause.error());
      answers.send();
      consumers.dismiss();
    } catch (RuntimeException | Error e) {
      LOG.error("Not all clients of the shard were told of its end", e);
    }
    results.fail(cause);
    outboxes.close();
  }

  /** Does what there is to do; gives whether there is more to do at once. */
  public boolean round(boolean isGuest) {
    readers.meter().beginRound(isGuest);
    readClock();
    if (!isGuest) {
      tasks.run();
      if (!turn.isOpen()) {
        return false;
      }
      // PubAcks do not wait for other work. Without any, they leave together with the deliveries of
      // their messages, so that a publisher's next get does not reach a mirror ahead of its
      // message.
      if (hasMoreWork || queues.waiting() > 0 || queues.hasRequests()) {
        outboxes.flush();
      }
      readClock();
    }
    hasMoreWork = round.run(now, isGuest);
    answers.send();
    endRound();
    return hasMoreWork;
  }

  /** The ns from the last round until there is something to do. */
  public long delay() {
    return tasks.isEmpty() ? round.delay(now) : 0;
  }

  /**
   * Stores what has come, and ends. What comes later is dropped. Thread: any.
   *
   * @return completes when the log is closed
   */
  public CompletionStage<Void> close() {
    long deadline = Monotonic.nanos() + CLOSE_DELAY;
    execute(() -> end(deadline));
    return closed;
  }

  private void end(long deadline) {
    if (turn.isStandIn()) { // only the shard's own thread may close the journal
      inlineFsync.afterwards(() -> execute(() -> end(deadline)));
      return;
    }
    boolean awaitsCommit = round.receiveLast(now) && Monotonic.nanos() - deadline < 0;
    if (awaitsCommit) {
      execute(() -> end(deadline));
      return;
    }
    turn.close();
    try {
      round.finish(now);
      dismiss(ErrorCode.CLUSTER_NOT_AVAILABLE.exception());
      closed.complete(null);
    } catch (IOException | RuntimeException e) {
      dismiss(ErrorCode.CLUSTER_NOT_AVAILABLE.exception());
      closed.completeExceptionally(e);
    }
  }
}
