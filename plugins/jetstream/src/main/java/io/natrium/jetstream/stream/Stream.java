package io.natrium.jetstream.stream;

import io.natrium.jetstream.advisory.Advisories;
import io.natrium.jetstream.cold.LedgerChange;
import io.natrium.jetstream.config.Retention;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.index.DuplicateWindow;
import io.natrium.jetstream.ingest.Answer;
import io.natrium.jetstream.ingest.Answers;
import io.natrium.jetstream.ingest.HeapBudget;
import io.natrium.jetstream.ingest.InFlight;
import io.natrium.jetstream.ingest.Ingest;
import io.natrium.jetstream.ingest.OpenBatches;
import io.natrium.jetstream.ingest.Outbox;
import io.natrium.jetstream.ingest.PublishCheck;
import io.natrium.jetstream.ingest.PublishTarget;
import io.natrium.jetstream.ingest.Publishing;
import io.natrium.jetstream.ingest.Removals;
import io.natrium.jetstream.ingest.ScheduleEnds;
import io.natrium.jetstream.ingest.SchemaCheck;
import io.natrium.jetstream.ingest.ShardBuffers;
import io.natrium.jetstream.ingest.StorageUsage;
import io.natrium.jetstream.messages.ErasureMark;
import io.natrium.jetstream.messages.SourceInfo;
import io.natrium.jetstream.messages.StreamInfo;
import io.natrium.jetstream.messages.StreamListener;
import io.natrium.jetstream.messages.StreamMessages;
import io.natrium.jetstream.objects.ObjectVersions;
import io.natrium.jetstream.time.ShardTime;
import io.natrium.shared.log.Record;
import io.natrium.shared.log.RecordLog;
import io.natrium.shared.log.RecordType;
import io.natrium.spi.session.Message;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * A stream on this server. It connects the parts that decide on requests ({@link Ingest}, {@link
 * StreamChanges}, {@link StreamTimers}) with its {@link AppliedState}, and tells them whether its
 * life cycle and its role in a group let them decide. Owner: the shard.
 */
public final class Stream implements PublishTarget {

  private final long number;
  private final String account;
  private final String domain;
  private final long created;
  private final StreamUsage usage;
  private final ShardBuffers buffers;
  private Outbox outbox;
  private final StreamMessages messages;
  private final Publishing publishing;
  private final InFlight inFlight;
  private final Ingest ingest;
  private final Expiry expiry;
  private final Schedules schedules;
  private final StoredIds storedIds;

  private final AppliedState applied;
  private final Copying copying;
  private final Removals removals;

  private final StreamChanges changes;
  private final ObjectVersions versions;
  private final StreamLifecycle lifecycle;
  private final StreamTimers timers;
  private final BooleanSupplier isFresh = this::followsNewMessages;

  private StreamConfig config;

  /** Null unless it has been on standby. It stays, for batches that are still queued. */
  private StandbyIntake standby;

  /** Null unless the stream has a group. */
  private volatile Replica replica;

  /** The messages at the last {@link #count}; -1 if removals were under way then. */
  private volatile long countedMessages = -1;

  private byte[] acknowledgement;

  private boolean isRecovering = true;

  /** Told when there is a record to write of messages that consumers have settled. */
  private Consumer<Stream> onSettled = stream -> {};

  /** Makes a stream from its state, behind which its messages are restored. */
  public Stream(
      long number,
      StreamState state,
      RecordLog log,
      StorageUsage usage,
      OpenBatches batches,
      String domain,
      ShardTime clock,
      ShardBuffers buffers) {
    this.buffers = buffers;
    this.number = number;
    this.domain = domain;
    this.account = state.account();
    this.created = state.created();
    this.usage = new StreamUsage(usage);
    config = state.config();
    lifecycle = new StreamLifecycle(config, state.stored().reason());
    messages = new StreamMessages(log, number, config.storage(), clock);
    messages.queries().onSettled(this::settle);

    storedIds = new StoredIds(number, config.storage(), log, usage, clock);
    DuplicateWindow ids = storedIds.window();
    publishing = new Publishing(number, config, messages, ids, usage);
    inFlight = publishing.inFlight();
    removals = new Removals(number, log, messages, publishing);
    publishing
        .check()
        .removals()
        .unapplied(() -> replica == null ? removals.leaving() : replica.leaving());
    messages.deferred().onStep(this::count);
    changes = new StreamChanges(number, account, created, log, removals, publishing, lifecycle);
    ingest = new Ingest(this, log, publishing, batches, buffers);

    expiry = new Expiry(number, config, log, messages, ingest, ids);
    schedules = new Schedules(config, messages, publishing.check().scheduleEnds(), ingest, expiry);
    applied =
        new AppliedState(
            number, state, log, messages, storedIds, expiry, schedules, removals, buffers);
    copying = new Copying(this, log, publishing, ingest, applied.sources());
    versions = new ObjectVersions(config, log, messages, publishing, changes::purge, expiry::wake);
    timers = new StreamTimers(this, ingest, schedules, changes.pending());

    acknowledgement = Answer.start(config.name(), domain);
    prepareStandby();
  }

  /** Connects it with the plugin that validates payloads. */
  public void validateWith(SchemaCheck.Context context) {
    publishing.check().validateWith(context);
  }

  ShardBuffers buffers() {
    return buffers;
  }

  private void prepareStandby() {
    if (standby == null && config.isStandby()) {
      standby = new StandbyIntake(this);
    }
  }

  public ScheduleEnds scheduleEnds() {
    return publishing.check().scheduleEnds();
  }

  public long number() {
    return number;
  }

  public String account() {
    return account;
  }

  /** When it was created, in ns since 1970. */
  public long created() {
    return created;
  }

  @Override
  public String name() {
    return config.name();
  }

  @Override
  public StreamConfig config() {
    return config;
  }

  public StreamMessages messages() {
    return messages;
  }

  public AppliedState applied() {
    return applied;
  }

  /** Its part in a group, null if it has none. Thread: any. */
  public Replica replica() {
    return replica;
  }

  public void replica(Replica newReplica) {
    replica = newReplica;
  }

  /** Thread: any. */
  public StreamLifecycle lifecycle() {
    return lifecycle;
  }

  /** Why this release cannot run its configuration, empty if it can. */
  public String unsupported() {
    return applied.unsupported();
  }

  /** Whether it may add records. */
  public boolean decides() {
    return lifecycle.takesRecords() && (replica == null || replica.decides());
  }

  /** Whether no other replica can have a later state. */
  public boolean isLatest() {
    return replica == null || replica.isLatest();
  }

  /** Whether requests have to wait for a change in flight. */
  public boolean holdsRequests() {
    return changes.holdsPublishes() || timers.isOverdue() || messages.isSettling();
  }

  /** Whether the records that it applies were decided by another server, or before a restart. */
  private boolean isReplaying() {
    return isRecovering || replica != null && !replica.leads();
  }

  /** Whether what a follower applies was published just now. Copies keep their old dates. */
  private boolean followsNewMessages() {
    return config.mirror().isEmpty() && !config.isBeingFilled() && replica.group().isCurrent();
  }

  /** What stores copies of other streams. */
  public Copying copying() {
    return copying;
  }

  /** What sends answers, null while the account is not there. */
  @Override
  public Outbox outbox() {
    return outbox;
  }

  public void outbox(Outbox newOutbox) {
    if (outbox != newOutbox) {
      outbox = newOutbox;
      ingest.advisories(new Advisories(newOutbox.client(), domain));
    }
  }

  /** Whether the heap has room for more of its messages from a leader. */
  public boolean admitsReplicated() {
    return publishing.check().heap().admitsReplicated();
  }

  HeapBudget heap() {
    return usage.heap();
  }

  /** The duplicate window, and its records in the log. */
  public StoredIds ids() {
    return storedIds;
  }

  public ObjectVersions versions() {
    return versions;
  }

  public Expiry expiry() {
    return expiry;
  }

  /** What an acknowledgement begins with, up to the sequence. */
  @Override
  public String domain() {
    return domain;
  }

  @Override
  public byte[] acknowledgement() {
    return acknowledgement;
  }

  /** Whether a message is in effect, or was; true for 0. */
  @Override
  public boolean hasApplied(long sequence) {
    return sequence <= messages.lastSequence();
  }

  /** The last sequence that was given to a message, in effect or not. */
  public long lastGiven() {
    return inFlight.next() - 1;
  }

  /** Bytes of its messages that are not applied yet. */
  public long bytesInFlight() {
    return inFlight.bytes();
  }

  public boolean isBusy() {
    return inFlight.isBusy() || removals.isBusy();
  }

  void onSettled(Consumer<Stream> newListener) {
    onSettled = newListener;
  }

  /** Sets who is told when the stream has to {@linkplain #expire look} earlier than it said. */
  void onDue(LongConsumer newListener) {
    ingest.onDue(newListener);
    expiry.onDue(newListener);
  }

  void listener(StreamListener listener) {
    messages.listener(listener);
    publishing.listener(listener);
  }

  /**
   * Takes a publish.
   *
   * @return false if it has to come again once what is in flight is applied
   */
  public boolean publish(Message message, long now, Answers answers) {
    if (changes.holdsPublishes()) {
      return false;
    }
    if (standby != null && standby.takes(message)) {
      return standby.take(message, now, answers);
    }
    if (lifecycle.isOpen()) {
      return ingest.publish(message, now, answers);
    }
    ingest.reject(message, lifecycle.refusal(), answers);
    return true;
  }

  public Ingest ingest() {
    return ingest;
  }

  /** Adds records of what became too old; gives the time at which to look again. */
  public long expire(long now) {
    return timers.run(now);
  }

  /** A consumer says that nobody needs a message any more. */
  private void settle(long sequence) {
    if (config.retention() == Retention.LIMITS) {
      return;
    }
    if (replica != null) {
      replica.settle(sequence);
      return;
    }
    if (changes.displaces(config)) {
      // Gone ahead of its record, it would make room that a recovery does not have.
      removals.settleAtApply(sequence);
      return;
    }
    if (removals.settle(sequence)) {
      onSettled.accept(this);
      count();
    }
  }

  /** Adds a record of the messages that consumers have settled since the last one. */
  public void writeSettled(long now) {
    removals.writeSettled(now);
  }

  /** The log has given everything. */
  void recovered() {
    applied.restored();
    isRecovering = false;
    messages.timeline().recovered();
    messages.losses().behindDamage(false);
    if (replica == null) {
      storedIds.acceptLoss();
    }
    changes.reset(config);
    publishing.reset(applied.lastId());
    erasures().recovered();
    count();
  }

  /** The bytes that it takes on this server, without those in an archive. Thread: any. */
  public long localBytes() {
    return usage.bytes();
  }

  StreamUsage usage() {
    return usage;
  }

  /** Its messages with all applied changes, -1 if only its shard can tell. Thread: any. */
  public long countedMessages() {
    return replica == null ? countedMessages : -1;
  }

  /** Brings the usage of its account up to date. */
  public void count() {
    countedMessages = messages.isRemoving() ? -1 : messages.count();
    usage.count(config, messages.catalog().localOf(messages.bytes()));
    PublishCheck check = publishing.check();
    if (lifecycle.state() == StreamLifecycle.State.DELETED) {
      check.heap().release();
    } else {
      long staged = standby == null ? 0 : standby.memory();
      check.heap().count(staged + expiry.memory() + schedules.memory() + check.counters().memory());
    }
  }

  /** Puts a record into effect. For a purge or a deletion it gives the number of messages. */
  long apply(Record stored, long position) {
    applied.restored();
    applied.beginRecord(stored);
    if (isReplaying()) {
      applied.noteDate(stored, isFresh);
    }
    long result = 0;
    switch (stored.type()) {
      case MESSAGE -> store(stored, position);
      case REMOVED -> result = applied.remove(stored, isReplaying());
      case PURGED -> result = applied.purge(stored);
      case STREAM -> configure(StreamState.read(stored), stored.time());
      case STREAM_DELETED -> delete();
      case ARCHIVE -> ArchiveRecord.apply(stored, messages.catalog(), applied.archived());
      case ARCHIVE_LEDGER -> applied.archived().change(LedgerChange.read(stored));
      default -> throw new IllegalArgumentException("No record of a stream: " + stored.type());
    }
    applied.endRecord();
    if (isRecovering) {
      messages.deferred().finish();
    } else if (stored.type() != RecordType.MESSAGE) { // the table counts messages once per commit
      count();
      if (stored.type() != RecordType.REMOVED && stored.type() != RecordType.STREAM_DELETED) {
        erasures().proceed();
      }
    }
    return result;
  }

  private void store(Record stored, long position) {
    int subject = inFlight.land(messages.size(stored.message()));
    boolean isForConsumers = applied.store(stored, position, subject, isReplaying(), outbox);
    if (config.dropsUnwanted()
        && isForConsumers
        && !isReplaying()
        && decides()
        && !messages.isWanted(stored)) {
      // It was stored for what its headers do, or its last consumer left while it was in flight.
      settle(stored.sequence());
      publishing.check().removals().dropping(stored.sequence());
    }
  }

  /** What adds the records of requests that change it. */
  public StreamChanges changes() {
    return changes;
  }

  public Erasures erasures() {
    return applied.erasures();
  }

  /** Adds a record that ends an erasure's purges, whose result has the ticket. */
  public void markErasure(ErasureMark wanted, long ticket, long now) {
    changes.update(config, Map.of(SourcePositions.ERASURE, erasures().decide(wanted)), ticket, now);
  }

  private void configure(StreamState state, long time) {
    StreamConfig changed = state.config();
    lifecycle.configured(changed, state.stored().reason());
    acknowledgement = Answer.start(changed.name(), domain);
    usage.leaveTier(config);
    config = changed;
    publishing.configure(changed);
    ingest.configure(changed);
    versions.configure(changed);
    applied.configure(state, time);
    prepareStandby();
  }

  private void delete() {
    lifecycle.deleted();
    ingest.close();
    applied.clear();
  }

  /** Nothing that was added to the log and not applied is stored. */
  public void rejected() {
    changes.reset(config);
    publishing.reset(applied.lastId());
    if (removals.rejected()) {
      onSettled.accept(this);
    }
    erasures().rejected();
    expiry.rejected();
    schedules.rejected();
    versions.reset();
    ingest.rejected(messages.lastSequence());
  }

  /** Forgets what it has decided and its open batches, because another replica leads. */
  public void follow() {
    rejected();
    ingest.close();
  }

  /** Takes the state of another replica, whose messages it has. */
  public void install(StreamState state) {
    applied.install(state);
    publishing.reset(applied.lastId());
  }

  /** Its own time stays, because a cluster tells a copy from an earlier one by it. */
  @Override
  public long shownCreated() {
    long inherited = copying.position(SourcePositions.CREATED).sequence();
    return inherited > 0 ? inherited : created;
  }

  /** The stream at this moment. */
  public StreamInfo info(boolean isNew, int consumers, List<SourceInfo> copied) {
    Instant since = Instant.ofEpochSecond(0, shownCreated());
    StreamInfo.State state = messages.info(consumers);
    return new StreamInfo(
        config, since, isNew, state, copied, versions.counts(), erasures().last(), isLatest());
  }
}
