package io.natrium.jetstream.shard;

import io.natrium.jetstream.index.IndexCache;
import io.natrium.jetstream.ingest.Answers;
import io.natrium.jetstream.ingest.Outbox;
import io.natrium.jetstream.ingest.Parcel;
import io.natrium.jetstream.ingest.Receiver;
import io.natrium.jetstream.messages.StreamInfo;
import io.natrium.jetstream.stream.ShardConsumers;
import io.natrium.jetstream.stream.Stream;
import io.natrium.jetstream.stream.StreamTable;
import io.natrium.shared.log.ApplyError;
import io.natrium.shared.log.RecordLog;
import io.natrium.spi.session.InternalClient;
import io.natrium.spi.session.Message;
import io.natrium.spi.session.MessageSink;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A log of records, the streams in it, and their consumers. One thread at a time works here, so
 * nothing in them has a lock. It is the shard's own thread; where the log never waits for a disk,
 * also that of a publisher who finds the shard idle, which saves two changes of threads. Where it
 * may wait, such a guest only answers gets of cached messages.
 */
public final class Shard implements Executor {

  /** How a shard works. */
  public interface Setting {

    /**
     * Opens the log. May block.
     *
     * @param owner runs tasks on the thread of the shard
     */
    RecordLog open(Executor owner) throws IOException;

    /** Opens a client inside the server for an account, which may come later. */
    InternalClient client(String account);

    /** Makes what has the consumers. */
    ShardConsumers consumers(Shard shard);

    /** Makes what copies other streams into those of the shard. */
    default ShardSources sources(Shard shard) {
      return ShardSources.NONE;
    }

    /** Makes what learns of streams that come and go. */
    StreamTable.Listener listener(Shard shard);

    /** Makes the replicas in front of the log; null if the server is in no cluster. */
    default ShardReplicas replicas(Shard shard, RecordLog journal) {
      return null;
    }

    /** How many file shards share the heap with this one, itself included; 1 in memory. */
    default int fileShards() {
      return 1;
    }

    /** The threads that run the fsyncs of the log; null if it has none. */
    default ScheduledExecutorService workers() {
      return null;
    }

    /** Makes the clock, in ns since 1970. */
    default LongSupplier clock() {
      return new SteadyClock();
    }
  }

  public static final int MEMORY_SHARDS =
      Math.min(16, Math.max(1, Runtime.getRuntime().availableProcessors()));

  private static final Logger LOG = LoggerFactory.getLogger(Shard.class);

  /** Bytes in flight in all file shards, or in a memory shard, over which publishes wait. */
  private static final long MOST_IN_FLIGHT =
      Math.min(8 << 20, Runtime.getRuntime().maxMemory() / 32);

  /** Bytes that a publisher's thread deals with at most. */
  private static final long GUEST_BYTES = 1 << 20;

  /** Gets that a requester's thread answers at most. */
  private static final int GUEST_GETS = 64;

  /** Messages of a round at first, 30 ms for code that is not compiled. The limit grows. */
  private static final int ROUND_MESSAGES = 1024;

  /** Bytes that may wait for a receiver other than a stream. */
  private static final long REQUEST_BYTES = 64 << 20;

  /** For so long a settled message may have no record. */
  private static final long SETTLED_DELAY = 100_000_000;

  private static final long NEVER = Long.MAX_VALUE;

  private final Setting setting;
  private final boolean takesGuests;
  private final long maxInFlight;
  private final Turn turn;
  private final InlineFsync inlineFsync;
  private final Inbox inbox;
  private final Runnable wake = this::wake;
  private final Tasks tasks = new Tasks();
  private final Followers followers = new Followers();
  private final Parking parking;
  private final Answers answers = new Answers();
  private final LongSupplier clock;
  private final Message message = new Message();
  private final Map<String, Outbox> outboxes = new HashMap<>();
  private final List<Outbox> allOutboxes = new ArrayList<>();
  private final Alarms alarms = new Alarms();
  private RecordLog log;
  private StreamTable table;
  private ShardConsumers consumers;
  private ShardSources sources = ShardSources.NONE;

  /** Null unless the server is in a cluster. */
  private ShardReplicas replicas;

  private Parcel parcel;
  private int nextMessage;

  /** How often there was something in the inbox. */
  private long taken;

  private long received;
  private boolean isHeld;
  private long settledBy = NEVER;
  private long now;

  /** Why the shard has stopped, empty while it runs. */
  private volatile String failure = "";

  private final CompletableFuture<Void> closed = new CompletableFuture<>();

  /**
   * Makes a shard. The log is opened with {@link #open}.
   *
   * @param takesGuests whether publishers may do the work
   */
  public Shard(Setting setting, boolean takesGuests, ThreadFactory threads) {
    this.setting = setting;
    this.takesGuests = takesGuests;
    maxInFlight = MOST_IN_FLIGHT / fileShards();
    inbox = new Inbox(takesGuests ? MEMORY_SHARDS : fileShards(), fileShards());
    parking = new Parking(Math.min(64 << 20, Runtime.getRuntime().maxMemory() / 16) / fileShards());
    clock = setting.clock();
    inlineFsync =
        new InlineFsync(setting.workers(), () -> guardedRound(false), () -> inbox.waiting() > 0);
    turn = new Turn(new Rounds(), threads);
  }

  /** Recovers and starts. Blocks; the first call. */
  public void open() throws IOException {
    recover();
    start();
  }

  /** Opens the log and recovers what it has. Tasks and messages wait for {@link #start}. Blocks. */
  public void recover() throws IOException {
    log = setting.open(this);
    replicas = setting.replicas(this, log);
    log = replicas == null ? log : replicas.log();
    table = new StreamTable(log, answers, setting.listener(this), IndexCache.forHeap(fileShards()));
    consumers = setting.consumers(this);
    sources = setting.sources(this);
    table.consumers(consumers);
    if (replicas != null) {
      table.onAdded(replicas::added);
    }
    try {
      log.recover(table);
    } catch (IOException | RuntimeException e) {
      log.close();
      throw e;
    } catch (ApplyError e) {
      log.abort();
      throw new IOException("JetStream " + e.getMessage(), e);
    }
    now = clock.getAsLong();
    table.recovered(now);
    for (Stream stream : table.all()) {
      alarm(stream, now);
    }
  }

  /** Starts the thread of a shard that has recovered. */
  public void start() {
    turn.start();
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
    Outbox known = outboxes.get(account);
    if (known == null) {
      known = new Outbox(setting.client(account));
      outboxes.put(account, known);
      allOutboxes.add(known);
    }
    return known;
  }

  /** The time of the round, in ns since 1970. */
  public long now() {
    return now;
  }

  /** What waits for reads. */
  public Parking parking() {
    return parking;
  }

  /** What copies other streams. */
  public ShardSources sources() {
    return sources;
  }

  /**
   * Has the message that is being received come again, once what is in flight is in effect. On the
   * thread of the shard.
   */
  public void hold() {
    isHeld = true;
  }

  public ShardReplicas replicas() {
    return replicas;
  }

  /** Deletes a stream on this server, without its group having a say. */
  public CompletionStage<Long> delete(Stream stream) {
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

  /** Makes a sink whose messages come to the receiver on the thread of the shard. Thread: any. */
  public MessageSink sink(Receiver receiver) {
    return sink(receiver, Integer.MAX_VALUE, REQUEST_BYTES);
  }

  /** Makes what takes the publishes to a stream. */
  public MessageSink entrance(Stream stream, int mostMessages, long mostBytes) {
    return sink(new Intake(this, stream, answers), mostMessages, mostBytes);
  }

  /** Makes a sink for a receiver that {@linkplain Receiver#tryAnswer may answer} at once. */
  public MessageSink readerSink(Receiver receiver) {
    Runnable reader = takesGuests || replicas != null ? wake : this::answerFromCache;
    return inbox.entrance(receiver, reader, Integer.MAX_VALUE, REQUEST_BYTES);
  }

  /** A stream at this moment. On the thread of the shard. */
  public StreamInfo info(Stream stream, boolean isNew) {
    return stream.info(isNew, consumers.count(stream.number()), sources.info(stream.copying()));
  }

  /** How many consumers a stream has. Thread: any; a snapshot. */
  public int consumers(Stream stream) {
    return consumers.count(stream.number());
  }

  MessageSink sink(Receiver receiver, int mostMessages, long mostBytes) {
    return inbox.entrance(receiver, wake, mostMessages, mostBytes);
  }

  /** Why the shard has stopped, empty while it runs. Thread: any. */
  public String failure() {
    return failure;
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

  /**
   * Runs a request about a stream behind the publishes that came before it. On the thread of the
   * shard; at once if there are none.
   */
  public void follow(Stream stream, Runnable request) {
    Runnable behindParked =
        () -> {
          if (!parking.follow(stream, () -> followers.add(stream, 0, request))) {
            request.run();
          }
        };
    followers.add(stream, inbox.waiting() > 0 ? taken + 1 : taken, behindParked);
    if (parcel == null) {
      followers.run(taken);
    }
  }

  /** Has the messages dealt with that a publisher brought. On the publisher's thread. */
  private void wake() {
    if (!turn.ask()) {
      return; // whoever is at work sees to it
    }
    if (!takesGuests || !tasks.isEmpty() || inbox.waiting() > GUEST_BYTES) {
      turn.hand();
    } else {
      turn.workAsGuest();
    }
  }

  /** Answers gets that need no disk, if the shard is idle. On the requester's thread. */
  private void answerFromCache() {
    if (!turn.ask()) {
      return;
    }
    boolean isDone = false;
    try {
      isDone = parcel == null && !hasRequests() && tryAnswerAll();
    } finally {
      if (isDone) {
        turn.release();
      } else {
        turn.hand();
      }
    }
  }

  /** False if a message is left for the shard's own thread. */
  private boolean tryAnswerAll() {
    take();
    int most = GUEST_GETS;
    while (parcel != null && most-- > 0 && parcel.tryAnswer(nextMessage, message)) {
      if (++nextMessage == parcel.count()) {
        parcel = inbox.recycle(parcel);
        nextMessage = 0;
      }
    }
    flush();
    return parcel == null;
  }

  private boolean hasRequests() {
    return !tasks.isEmpty() || !followers.isEmpty();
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

  private final class Rounds implements Turn.Work {

    @Override
    public boolean round(boolean isGuest) {
      boolean isMore = guardedRound(isGuest);
      if (turn.isOpen()) {
        inlineFsync.endRound(isMore || !tasks.isEmpty());
      }
      return isMore;
    }

    @Override
    public boolean needsOwnThread() {
      return hasRequests() || inbox.waiting() > GUEST_BYTES;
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
    failure = cause instanceof ApplyError ? cause.getMessage() : cause.toString();
    turn.close();
    try {
      log.abort();
    } catch (IOException | RuntimeException e) {
      LOG.error("The log of the stopped shard was not closed in order", e);
    } finally {
      allOutboxes.forEach(Outbox::close);
      closed.complete(null);
    }
  }

  /** Does what there is to do; gives whether there is more to do at once. */
  public boolean round(boolean isGuest) {
    now = clock.getAsLong();
    if (!isGuest) {
      tasks.run();
      if (!turn.isOpen()) {
        return false;
      }
      flush(); // PubAcks need not wait for the decisions on newer messages
    }
    if (replicas != null) {
      replicas.log().run();
    }
    boolean isMore = parking.run(now, log, maxInFlight) && waitsNot();
    isMore |= receive(ROUND_MESSAGES + received / 8);
    alarms.run(now);
    boolean isBusy = runConsumers();
    if (consumers.due() == 0 || !log.isEmpty() && replicas == null) {
      // What is committed in memory is in effect at once, and may wake consumers or add records.
      isBusy = runConsumers();
    }
    sources.run(now);
    if (!isGuest && followers.run(parcel == null ? taken : taken - 1)) {
      isMore = true;
    }
    answers.send();
    flush();
    return isMore || isBusy || replicas != null && !log.isEmpty() && replicas.log().delay() == 0;
  }

  private void flush() {
    for (int i = 0; i < allOutboxes.size(); i++) {
      allOutboxes.get(i).flush();
    }
  }

  /** Runs consumers and commits; gives whether they have more to do at once. */
  private boolean runConsumers() {
    boolean isMore = consumers.run(now);
    writeSettled();
    if (!log.isEmpty()) {
      inlineFsync.commit(log);
    }
    return isMore;
  }

  /** Nobody waits for these records, so they go with others where there are any soon. */
  private void writeSettled() {
    if (table.hasSettled()) {
      settledBy = Math.min(settledBy, now + SETTLED_DELAY);
      if (!log.isEmpty() || settledBy <= now) {
        table.writeSettled(now);
        settledBy = NEVER;
      }
    }
  }

  /**
   * Takes so many of the messages that wait; gives whether some are left that can be taken at once.
   */
  private boolean receive(long most) {
    if (log.waiting() >= maxInFlight) {
      return waitsNot();
    }
    boolean isLeftOver = parcel != null;
    if (!isLeftOver) {
      take();
    }
    long left = most;
    while (parcel != null) {
      while (nextMessage < parcel.count()) {
        if (left-- == 0) {
          return true;
        }
        isHeld = false;
        pass();
        if (isHeld) {
          return waitsNot();
        }
        nextMessage++;
        received++;
      }
      parcel = inbox.recycle(parcel);
      nextMessage = 0;
      if (log.waiting() >= maxInFlight) {
        return waitsNot();
      }
    }
    // What came behind a message that had to wait has woken the shard already.
    return isLeftOver && inbox.waiting() > 0;
  }

  private void take() {
    parcel = inbox.take();
    taken += parcel == null ? 0 : 1;
  }

  private void pass() {
    try {
      parcel.pass(nextMessage, message, now);
    } catch (RuntimeException e) {
      LOG.error("A message to JetStream failed", e);
    }
  }

  /** Commits; gives whether all is applied already, as in memory. */
  private boolean waitsNot() {
    log.commit();
    return log.waiting() == 0;
  }

  /** The ns from the last round until there is something to do. */
  public long delay() {
    long due = Math.min(alarms.due(), consumers.due());
    due = Math.min(due, Math.min(settledBy, sources.due()));
    long delay = Math.min(Math.max(0, due - now), 1L << 40);
    return replicas == null ? delay : Math.min(delay, replicas.log().delay());
  }

  /**
   * Stores what has come, and ends. What comes later is dropped. Thread: any.
   *
   * @return completes when the log is closed
   */
  public CompletionStage<Void> close() {
    execute(this::end);
    return closed;
  }

  private void end() {
    if (inlineFsync.isStalled()) {
      execute(this::end); // only the shard's own thread may close the journal
      return;
    }
    turn.close();
    try {
      receive(Long.MAX_VALUE);
      sources.end();
      consumers.end(now);
      table.writeSettled(now);
      log.close();
      answers.send();
      allOutboxes.forEach(Outbox::close);
      closed.complete(null);
    } catch (IOException | RuntimeException e) {
      closed.completeExceptionally(e);
    }
  }
}
