package io.natrium.jetstream.stream;

import io.natrium.jetstream.advisory.Advisories;
import io.natrium.jetstream.config.Discard;
import io.natrium.jetstream.config.Retention;
import io.natrium.jetstream.config.StoredConfig;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.index.DuplicateWindow;
import io.natrium.jetstream.index.SubjectIndex;
import io.natrium.jetstream.ingest.Answer;
import io.natrium.jetstream.ingest.Answers;
import io.natrium.jetstream.ingest.HeapBudget;
import io.natrium.jetstream.ingest.InFlight;
import io.natrium.jetstream.ingest.Ingest;
import io.natrium.jetstream.ingest.OpenBatches;
import io.natrium.jetstream.ingest.Outbox;
import io.natrium.jetstream.ingest.PublishCheck;
import io.natrium.jetstream.ingest.PublishHeader;
import io.natrium.jetstream.ingest.PublishHeaders;
import io.natrium.jetstream.ingest.PublishTarget;
import io.natrium.jetstream.ingest.Publishing;
import io.natrium.jetstream.ingest.Removals;
import io.natrium.jetstream.ingest.StorageUsage;
import io.natrium.jetstream.messages.SourceInfo;
import io.natrium.jetstream.messages.StreamInfo;
import io.natrium.jetstream.messages.StreamListener;
import io.natrium.jetstream.messages.StreamMessages;
import io.natrium.jetstream.objects.ObjectVersions;
import io.natrium.shared.log.Record;
import io.natrium.shared.log.RecordLog;
import io.natrium.spi.session.Message;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * A stream: what is published to it is decided by {@link Publishing}, written to the log, and put
 * into effect here. Everything that changes it comes as a record, while the server runs and when
 * the log recovers alike. Owner: the shard.
 */
public final class Stream implements PublishTarget {

  private final long number;
  private final String account;
  private final String domain;
  private final long created;
  private final StreamUsage usage;
  private Outbox outbox;
  private final StreamMessages messages;
  private final Publishing publishing;
  private final InFlight inFlight;
  private final Ingest ingest;
  private final Expiry expiry;
  private final Schedules schedules;
  private final StoredIds storedIds;
  private final DuplicateWindow ids;
  private final SourcePositions sources = new SourcePositions();
  private final Copying copying;
  private final Removals removals;
  private final PublishHeaders headers = new PublishHeaders();
  private final StreamChanges changes;
  private final ObjectVersions versions;
  private final StreamLifecycle lifecycle;
  private final StreamTimers timers;

  private StreamConfig config;
  private StoredConfig<StreamConfig> storedConfig;

  /** The configuration as JSON, kept for checkpoints; null until one needs it. */
  private byte[] configJson;

  /** What publishes messages again, null if nothing does. */
  private Republisher republisher;

  /** Null unless the stream has a group. */
  private volatile Replica replica;

  private byte[] acknowledgement;
  private byte[] lastId = {};
  private StreamState found;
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
      String domain) {
    this.number = number;
    this.domain = domain;
    this.account = state.account();
    this.created = state.created();
    this.usage = new StreamUsage(usage);
    config = state.config();
    storedConfig = state.stored();
    lifecycle = new StreamLifecycle(config, storedConfig.reason());
    messages = new StreamMessages(log, number, config.storage());
    messages.settlement(this::settle);
    messages.erased(state.erased());
    messages.subjects().maxPerSubject(config.maxMsgsPerSubject());
    storedIds = new StoredIds(number, config.storage(), log, usage);
    ids = storedIds.window();
    publishing = new Publishing(number, config, messages, ids, usage);
    inFlight = publishing.inFlight();
    removals = new Removals(number, log, messages, inFlight);
    changes = new StreamChanges(number, account, created, log, removals, publishing, lifecycle);
    ingest = new Ingest(this, log, publishing, batches);
    copying = new Copying(this, log, publishing, ingest, sources);
    expiry = new Expiry(number, config, log, messages, publishing, ids);
    schedules = new Schedules(config, log, messages, publishing, expiry);
    schedules.read(state.schedules());
    versions = new ObjectVersions(config, log, messages, publishing, changes::purge, expiry::wake);
    timers = new StreamTimers(this, ingest, schedules, changes.pending());

    republisher = Republisher.of(config);
    found = state;
    lastId = state.lastId();
    sources.read(state.sources());
    acknowledgement = Answer.start(config.name(), domain);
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
    return storedConfig.reason();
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
    return changes.holdsPublishes() || timers.isOverdue();
  }

  /** Whether the records that it applies were decided by another server, or before a restart. */
  private boolean isReplaying() {
    return isRecovering || replica != null && !replica.leads();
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
    return inFlight.isBusy() || !removals.settling().isEmpty();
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
      changes.deleteMessage(sequence, false, 0, messages.lastTime());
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

  /** Takes a message that was there at the last checkpoint. */
  public void restore(Record stored, long position) {
    messages.restore(stored, position);
    Message message = stored.message();
    if (message.headerLength() > 0) {
      expiry.noteLife(stored, headers.read(message));
      if (schedules.withholds(headers)) {
        messages.withhold(stored.sequence());
      }
      schedules.add(stored, headers);
    }
  }

  /** All that was there at the last checkpoint is restored. */
  public void restored() {
    if (found != null) {
      ArchiveRecord.restore(found.archive(), this);
      messages.restored(found.messages(), found.last(), found.lastTime(), found.lost());
      storedIds.restored(found);
      found = null;
    }
  }

  /** The log has given everything. */
  void recovered() {
    restored();
    isRecovering = false;
    if (replica == null) {
      storedIds.acceptLoss();
    }
    changes.reset(config);
    publishing.reset(lastId);
    count();
  }

  /** Brings the usage of its account up to date. */
  public void count() {
    usage.count(config, messages.catalog().localOf(messages.bytes()));
    PublishCheck check = publishing.check();
    if (lifecycle.state() == StreamLifecycle.State.DELETED) {
      check.heap().release();
    } else {
      check.heap().count(expiry.memory() + schedules.memory() + check.counters().memory());
    }
  }

  /** Puts a record into effect. For a purge or a deletion it gives the number of messages. */
  long apply(Record stored, long position) {
    restored();
    long result = 0;
    switch (stored.type()) {
      case MESSAGE -> store(stored, position);
      case REMOVED -> result = remove(stored);
      case PURGED -> result = purge(stored);
      case STREAM -> configure(StreamState.read(stored));
      case STREAM_DELETED -> delete();
      case ARCHIVE -> ArchiveRecord.apply(stored, this);
      default -> throw new IllegalArgumentException("No record of a stream: " + stored.type());
    }
    headers.release();
    messages.trim();
    ids.applied(messages.lastSequence());
    if (storedIds.isRunDue()) {
      expiry.want(0);
    }
    if (!isRecovering) {
      count();
    }
    return result;
  }

  private void store(Record stored, long position) {
    Message message = stored.message();
    SubjectIndex subjects = messages.subjects();
    int subject = inFlight.land(messages.size(message));
    if (subject == SubjectIndex.NONE) {
      subject = subjects.number(message.buffer(), message.subjectOffset(), message.subjectLength());
    } else {
      subjects.landed(subject);
    }
    long last = subjects.last(subject);
    boolean isWithheld = message.headerLength() > 0 && schedules.withholds(headers.read(message));
    if (isWithheld) {
      messages.withhold(stored.sequence());
    }
    messages.add(stored, position, subject);
    if (republisher != null && outbox != null && !isReplaying()) {
      republisher.publish(stored, last, outbox);
    }
    if (message.headerLength() > 0) {
      applyHeaders(stored, subject);
    } else if (lastId.length > 0) {
      lastId = new byte[0];
    }
    if (config.maxMsgsPerSubject() > 0) {
      messages.limits().keep(subject, config.maxMsgsPerSubject());
    }
    if (config.discard() == Discard.OLD) {
      messages.limits().keepWithin(config.maxMsgs(), config.maxBytes());
    }
    if (config.dropsUnwanted()
        && !isWithheld
        && !isReplaying()
        && decides()
        && !messages.isWanted(stored)) {
      // It was stored for what its headers do, or its last consumer left while it was in flight.
      settle(stored.sequence());
      publishing.check().removals().dropping(stored.sequence());
    }
    expiry.noteAge(stored.time());
  }

  private void applyHeaders(Record stored, int subject) {
    int from = headers.offset(PublishHeader.MSG_ID);
    int length = headers.length(PublishHeader.MSG_ID);
    lastId = length == 0 ? new byte[0] : Arrays.copyOfRange(headers.bytes(), from, from + length);
    expiry.noteId(lastId, 0, length, stored.sequence(), stored.time(), isReplaying());
    if (headers.has(PublishHeader.STREAM_SOURCE)) {
      PublishHeader source = PublishHeader.STREAM_SOURCE;
      sources.note(headers.bytes(), headers.offset(source), headers.length(source));
    }
    expiry.noteLife(stored, headers);
    if (headers.has(PublishHeader.ROLLUP) && config.allowRollupHdrs() && !config.denyPurge()) {
      if (headers.rollsUpSubject()) {
        messages.limits().rollUp(stored.message(), subject);
      } else {
        messages.removeBefore(stored.sequence());
      }
    }
    schedules.add(stored, headers);
    if (config.allowMsgSchedules() && headers.has(PublishHeader.SCHEDULE_NEXT)) {
      schedules.follow(headers);
    }
  }

  private long remove(Record stored) {
    if (stored.sequence() == Expiry.TICKET) {
      expiry.applied();
    }
    long gone = removals.apply(stored);
    Message id = stored.message(); // see Removal.finishSkipped
    long last = messages.lastSequence();
    expiry.noteId(
        id.buffer(), id.headerOffset(), id.headerLength(), last, stored.time(), isReplaying());
    return gone;
  }

  private long purge(Record stored) {
    long gone = PurgeRecord.apply(stored, messages);
    if (messages.count() == 0) {
      freeTimers();
    }
    return gone;
  }

  private void freeTimers() {
    expiry.clear();
    schedules.clear();
  }

  /** What adds the records of requests that change it. */
  public StreamChanges changes() {
    return changes;
  }

  private void configure(StreamState state) {
    sources.read(state.sources());
    storedConfig = state.stored();
    configJson = null;
    StreamConfig changed = state.config();
    lifecycle.configured(changed, storedConfig.reason());
    republisher = Republisher.of(changed);
    boolean isTighter = changed.maxMsgsPerSubject() != config.maxMsgsPerSubject();
    acknowledgement = Answer.start(changed.name(), domain);
    usage.count(config, 0);
    config = changed;
    messages.subjects().maxPerSubject(changed.maxMsgsPerSubject());
    publishing.configure(changed);
    ingest.configure(changed);
    expiry.configure(changed);
    schedules.configure(changed);
    versions.configure(changed);
    if (isTighter && changed.maxMsgsPerSubject() > 0) {
      messages.limits().keepOfEach(changed.maxMsgsPerSubject());
    }
    if (changed.discard() == Discard.OLD) {
      messages.limits().keepWithin(changed.maxMsgs(), changed.maxBytes());
    }
  }

  private void delete() {
    lifecycle.deleted();
    ingest.close();
    removals.settling().drain(messages::release);
    messages.purgeBefore(messages.lastSequence() + 1);
    storedIds.clear(ids.seeds()); // alarms and cached matches may keep the stream alive for long
    freeTimers();
  }

  /** Nothing that was added to the log and not applied is stored. */
  public void rejected() {
    changes.reset(config);
    publishing.reset(lastId);
    removals.settling().unwrite();
    if (removals.settling().hasMore()) {
      onSettled.accept(this);
    }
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
    messages.restored(0, state.last(), state.lastTime(), 0);
    lastId = state.lastId();
    sources.read(state.sources());
    schedules.read(state.schedules());
    publishing.reset(lastId);
  }

  /** A message has moved within the log. */
  void moved(long sequence, long from, long to) {
    if (removals.settling().isEmpty() || messages.contains(sequence)) {
      messages.move(sequence, to);
    } else {
      removals.settling().move(from, to);
    }
  }

  /** Makes a record with all there is to say of the stream beside its messages. */
  public Record state(Record into) {
    return state(into, storedIds.checkpoint(), messages.catalog().checkpoint());
  }

  /** Makes that record with the given ids and archived chunks. */
  public Record state(Record into, byte[] writtenIds, byte[] archived) {
    configJson = configJson == null ? StreamState.json(storedConfig) : configJson;
    return new StreamState(
            account,
            created,
            storedConfig,
            messages.count(),
            messages.lastSequence(),
            messages.lastTime(),
            messages.lost(),
            lastId,
            writtenIds,
            schedules.state(),
            sources.write(),
            messages.erased(),
            archived)
        .write(configJson, into, number, 0, messages.lastTime());
  }

  /** The stream at this moment. */
  public StreamInfo info(boolean isNew, int consumers, List<SourceInfo> copied) {
    Instant since = Instant.ofEpochSecond(0, created);
    StreamInfo.State state = messages.info(consumers);
    return new StreamInfo(config, since, isNew, state, copied, versions.counts());
  }
}
