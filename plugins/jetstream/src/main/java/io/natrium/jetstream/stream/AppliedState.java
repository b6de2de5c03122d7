package io.natrium.jetstream.stream;

import io.natrium.jetstream.config.Discard;
import io.natrium.jetstream.config.Retention;
import io.natrium.jetstream.config.Standby;
import io.natrium.jetstream.config.StoredConfig;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.index.DuplicateWindow;
import io.natrium.jetstream.index.SubjectIndex;
import io.natrium.jetstream.ingest.Outbox;
import io.natrium.jetstream.ingest.PublishHeader;
import io.natrium.jetstream.ingest.PublishHeaders;
import io.natrium.jetstream.ingest.Removals;
import io.natrium.jetstream.ingest.ScheduleEnds;
import io.natrium.jetstream.ingest.ShardBuffers;
import io.natrium.jetstream.messages.ArchivedMessages;
import io.natrium.jetstream.messages.RemovalCause;
import io.natrium.jetstream.messages.StreamMessages;
import io.natrium.jetstream.messages.Timestamp;
import io.natrium.shared.log.Record;
import io.natrium.shared.log.RecordLog;
import io.natrium.shared.log.RecordType;
import io.natrium.shared.log.SealedChunk;
import io.natrium.shared.log.chunk.ChunkIndex;
import io.natrium.spi.session.Message;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * What the records of a stream have led to: its configuration, messages, ids and timers. Records
 * change it in the same way on a leader, on a follower and in a recovery, and a checkpoint or a
 * snapshot brings it back. It adds no record. Owner: the shard.
 */
@NullMarked
public final class AppliedState {
  private final long number;
  private final String account;
  private final long created;
  private final StreamMessages messages;
  private final StoredIds storedIds;
  private final DuplicateWindow ids;
  private final Expiry expiry;
  private final Schedules schedules;
  private final Removals removals;
  private final SourcePositions sources = new SourcePositions();
  private final Erasures erasures;
  private final PublishHeaders headers = new PublishHeaders();
  private StreamConfig config;
  private StoredConfig<StreamConfig> storedConfig;

  // From the configuration, so that no message has to look at its metadata.
  private boolean isStandby;
  private long maxPerSubject;

  /** The configuration as JSON, kept for checkpoints; null until one needs it. */
  private byte @Nullable [] configJson;

  private final ShardBuffers buffers;
  private @Nullable Republisher republisher;
  private byte[] lastId;

  /** The checkpoint whose messages are being restored, null afterwards. */
  private @Nullable StreamState checkpoint;

  AppliedState(
      long number,
      StreamState state,
      RecordLog log,
      StreamMessages messages,
      StoredIds storedIds,
      Expiry expiry,
      Schedules schedules,
      Removals removals,
      ShardBuffers buffers) {
    this.buffers = buffers;
    this.number = number;
    this.messages = messages;
    this.storedIds = storedIds;
    this.expiry = expiry;
    this.schedules = schedules;
    this.removals = removals;
    account = state.account();
    created = state.created();
    ids = storedIds.window();
    checkpoint = state;
    lastId = state.lastId();
    messages.erased(state.erased());
    sources.read(state.sources());
    erasures = new Erasures(number, log, messages.catalog(), sources);
    derive(state);
    schedules.read(state, hasCopied());
  }

  /**
   * Takes a configuration, for a recovery and for an update alike. What is known of messages is
   * gathered whatever the configuration says, and only here is it switched on or off. So a stream
   * does the same after an update as after a restart.
   */
  private void derive(StreamState state) {
    storedConfig = state.stored();
    configJson = null;
    config = state.config();
    republisher = Republisher.of(config);
    isStandby = config.isStandby();
    maxPerSubject = Standby.maxPerSubject(config);
    messages.subjects().maxPerSubject(maxPerSubject);
    // A stream that keeps messages only for its consumers would lose a schedule before it is due.
    messages.withholdSchedules(
        config.allowMsgSchedules() && config.retention() != Retention.LIMITS);
    expiry.configure(config);
    schedules.configure(config);
  }

  private boolean hasCopied() {
    return config.mirror().isPresent() || !config.sources().isEmpty() || sources.hasOrigins();
  }

  SourcePositions sources() {
    return sources;
  }

  Erasures erasures() {
    return erasures;
  }

  /** The {@code Nats-Msg-Id} of the last message. */
  byte[] lastId() {
    return lastId;
  }

  /** Why this release cannot run its configuration, empty if it can. */
  String unsupported() {
    return storedConfig.reason();
  }

  /** What moves its messages to and from archived chunks. */
  public ArchivedMessages archived() {
    return new ArchivedMessages(messages, this::restore);
  }

  /** Takes a message that was there at the last checkpoint. */
  public void restore(Record stored, long position) {
    messages.restore(stored, position);
    restoreTimers(stored);
  }

  /** Takes the live messages of a chunk likewise. */
  void restoreAll(SealedChunk chunk, ChunkIndex index) {
    if (checkpoint != null && maxPerSubject > 0) {
      messages.subjects().reserve(checkpoint.messages() / maxPerSubject);
    }
    messages.restoreAll(chunk, index);
    if (index.subjects().hasKeptHeaders()) {
      Record stored = new Record();
      for (ChunkIndex.Cursor at = index.cursor(); at.next(); ) {
        if (at.hasHeaders() && chunk.isLive(at.ordinal())) {
          at.describe(stored.set(RecordType.MESSAGE, number, at.sequence(), at.time()).message());
          restoreTimers(stored);
        }
      }
    }
  }

  private void restoreTimers(Record stored) {
    Message message = stored.message();
    if (message.headerLength() > 0) {
      expiry.noteLife(stored, headers.read(message));
      if (headers.has(PublishHeader.SCHEDULE)) {
        messages.noteSchedule(stored);
      }
      schedules.add(stored, headers);
    }
  }

  /** All that was there at the last checkpoint is restored. */
  public void restored() {
    if (checkpoint != null) {
      ArchiveRecord.restore(checkpoint.archive(), messages.catalog(), archived());
      long repaired = Math.max(0, messages.count() - checkpoint.messages());
      messages.losses().missingAtStart(Math.max(0, checkpoint.messages() - messages.count()));
      messages.restored(
          checkpoint.messages(),
          checkpoint.last(),
          checkpoint.lastTime(),
          Math.max(0, checkpoint.lost() - repaired));
      messages.timeline().addStepsBack(checkpoint.stepsBack());
      messages.losses().total(messages.lost());
      storedIds.restored(checkpoint);
      checkpoint = null;
      if (repaired > 0 && maxPerSubject > 0) {
        messages.keepOfEach(maxPerSubject); // newer values may have replaced those that came back
      }
    }
  }

  /**
   * Takes a message; false if consumers must not get it.
   *
   * @param known the number that the decision gave its subject, if it was made here
   * @param isReplaying whether it was decided by another server, or before a restart
   */
  boolean store(
      Record stored, long position, int known, boolean isReplaying, @Nullable Outbox outbox) {
    Message message = stored.message();
    SubjectIndex subjects = messages.subjects();
    int subject = known;
    if (subject == SubjectIndex.NONE) {
      subject = subjects.number(message.buffer(), message.subjectOffset(), message.subjectLength());
    } else {
      subjects.landed(subject);
    }
    long last = subjects.last(subject);
    last = messages.deferred().covers(last, subject) ? 0 : last;
    boolean hasHeaders = message.headerLength() > 0;
    if (hasHeaders && headers.read(message).has(PublishHeader.SCHEDULE)) {
      messages.noteSchedule(stored);
    }
    boolean isWithheld = messages.isWithheld(stored.sequence());
    // A rollup removes the schedule instead.
    if (!hasHeaders || (ScheduleEnds.isEnd(headers) && !rollsUp())) {
      schedules.end(last);
    }
    messages.add(stored, position, subject);
    if (republisher != null && outbox != null && !isReplaying) {
      republisher.publish(stored, last, outbox, buffers);
    }
    if (hasHeaders) {
      applyHeaders(stored, subject, isReplaying);
    } else if (lastId.length > 0) {
      lastId = new byte[0];
    }
    try {
      if (maxPerSubject > 0) {
        // Nobody misses a value that a newer one has replaced.
        boolean replaces = maxPerSubject == 1 || config.name().startsWith("KV_");
        messages.removeFor(replaces ? RemovalCause.ORDINARY : RemovalCause.EVICTION);
        messages.keep(subject, maxPerSubject);
      }
      if (config.discard() == Discard.OLD && !isStandby) {
        messages.removeFor(RemovalCause.ORDINARY);
        messages.revealRoom(config.maxMsgs(), config.maxBytes());
        messages.removeFor(RemovalCause.EVICTION);
        messages.keepWithin(config.maxMsgs(), config.maxBytes());
      }
    } finally {
      messages.removeFor(RemovalCause.ORDINARY);
    }
    expiry.noteAge(stored);
    return !isWithheld;
  }

  private void applyHeaders(Record stored, int subject, boolean isReplaying) {
    int from = headers.offset(PublishHeader.MSG_ID);
    int length = headers.length(PublishHeader.MSG_ID);
    lastId = length == 0 ? new byte[0] : Arrays.copyOfRange(headers.bytes(), from, from + length);
    expiry.noteId(lastId, 0, length, stored.sequence(), stored.time(), isReplaying);
    if (headers.has(PublishHeader.STREAM_SOURCE)) {
      PublishHeader source = PublishHeader.STREAM_SOURCE;
      sources.note(headers.bytes(), headers.offset(source), headers.length(source));
    }
    expiry.noteLife(stored, headers);
    if (rollsUp()) {
      if (headers.rollsUpSubject()) {
        messages.rollUp(stored.message(), subject);
      } else {
        messages.rollUpAll();
      }
    }
    schedules.add(stored, headers);
    if (headers.has(PublishHeader.SCHEDULE_NEXT)) {
      schedules.follow(headers);
    }
  }

  private boolean rollsUp() {
    return headers.has(PublishHeader.ROLLUP)
        && config.allowRollupHdrs()
        && !config.denyPurge()
        && !isStandby;
  }

  long remove(Record stored, boolean isReplaying) {
    if (stored.sequence() == Expiry.TICKET) {
      expiry.applied();
      messages.removeFor(RemovalCause.EVICTION);
    }
    long gone;
    try {
      gone = removals.apply(stored);
    } finally {
      messages.removeFor(RemovalCause.ORDINARY);
    }
    Message id = stored.message(); // see Removal.finishSkipped
    long last = messages.lastSequence();
    expiry.noteId(
        id.buffer(), id.headerOffset(), id.headerLength(), last, stored.time(), isReplaying);
    return gone;
  }

  long purge(Record stored) {
    long gone = PurgeRecord.apply(stored, messages);
    if (messages.count() == 0) {
      freeTimers();
    }
    return gone;
  }

  /** Takes an update that was made at a time. */
  void configure(StreamState state, long time) {
    if (state.config().duplicateWindow().compareTo(config.duplicateWindow()) > 0) {
      // IDs are forgotten lazily, and a longer window must not bring back those that have expired.
      long now = messages.timeline().clock().now();
      ids.forgetBefore(Math.min(time, now) - Timestamp.span(config.duplicateWindow()));
    }
    boolean isTighter = state.config().maxMsgsPerSubject() != config.maxMsgsPerSubject();
    long erasure = erasures.last().number();
    sources.read(state.sources());
    if (erasures.last().number() != erasure) {
      eraseRemoved();
    }
    if (messages.lastSequence() > 0 && endsHistory(config, state.config())) {
      SourcePosition end = new SourcePosition(messages.lastSequence(), "");
      sources.read(SourcePositions.of(SourcePositions.HISTORY, end));
    }
    derive(state);
    if (isTighter && config.maxMsgsPerSubject() > 0 && !isStandby) {
      messages.keepOfEach(config.maxMsgsPerSubject());
    }
    if (config.discard() == Discard.OLD && !isStandby) {
      messages.keepWithin(config.maxMsgs(), config.maxBytes());
    }
  }

  /** Takes a new mark of an erasure. The ID of the last message goes with that message. */
  private void eraseRemoved() {
    messages.catalog().eraseRemoved();
    if (lastId.length > 0 && !messages.blocking().contains(messages.lastSequence())) {
      lastId = new byte[0];
    }
  }

  private static boolean endsHistory(StreamConfig former, StreamConfig changed) {
    return (!takesPublishes(former) && takesPublishes(changed))
        || (former.retention() != Retention.LIMITS && changed.retention() == Retention.LIMITS)
        || (former.subjectTransform().isPresent() && changed.subjectTransform().isEmpty());
  }

  private static boolean takesPublishes(StreamConfig stream) {
    return !stream.isStandby() && !stream.subjects().isEmpty();
  }

  /** The stream is deleted. */
  void clear() {
    removals.settling().drain(messages::release);
    messages.purgeBefore(messages.lastSequence() + 1);
    storedIds.clear(ids.seeds()); // alarms and cached matches may keep the stream alive for long
    freeTimers();
  }

  /** Finishes deferred removals, unless they make no difference to a record and its result. */
  void beginRecord(Record stored) {
    if (!messages.isRemoving()) {
      return;
    }
    boolean isIndependent =
        switch (stored.type()) {
          case MESSAGE, STREAM_DELETED -> true;
          case REMOVED -> stored.sequence() <= 0;
          case PURGED -> PurgeRecord.isDeferrable(stored);
          default -> false;
        };
    if (!isIndependent) {
      messages.deferred().finish();
    }
  }

  /** Takes the date of a record that another server or an earlier run has decided. */
  void noteDate(Record stored, BooleanSupplier isFresh) {
    if (stored.type() == RecordType.MESSAGE) {
      messages.timeline().arrived(stored.sequence(), stored.time(), isFresh);
    } else if (stored.type() == RecordType.REMOVED && stored.message().headerLength() > 0) {
      // A message that nobody wanted has left its ID.
      messages.timeline().arrived(messages.lastSequence() + 1, stored.time(), isFresh);
    }
  }

  /** Follows each record. */
  void endRecord() {
    headers.release();
    messages.trim();
    ids.applied(messages.lastSequence());
    if (storedIds.isRunDue()) {
      expiry.want(0);
    }
  }

  private void freeTimers() {
    expiry.clear();
    schedules.clear();
  }

  /** Takes the state of another replica, whose messages it has. */
  void install(StreamState state) {
    messages.restored(0, state.last(), state.lastTime(), 0);
    messages.timeline().addStepsBack(state.stepsBack());
    lastId = state.lastId();
    sources.read(state.sources());
    schedules.read(state, hasCopied());
    erasures.proceed();
  }

  /** A message has moved within the log. */
  void moved(long sequence, long from, long to) {
    if (removals.settling().isEmpty() || messages.blocking().contains(sequence)) {
      messages.move(sequence, to);
    } else {
      removals.settling().move(from, to);
    }
  }

  /** Makes a record with all there is to say of the stream beside its messages. */
  public Record state(Record into) {
    byte[] shared = sources.write();
    byte[] own = erasures.checkpoint();
    byte[] positions = ByteBuffer.allocate(shared.length + own.length).put(shared).put(own).array();
    return state(into, storedIds.checkpoint(), messages.catalog().checkpoint(), positions);
  }

  /** Makes that record for another replica, with the given ids and archived chunks. */
  public Record state(Record into, byte[] writtenIds, byte[] archived) {
    return state(into, writtenIds, archived, sources.write());
  }

  private Record state(Record into, byte[] writtenIds, byte[] archived, byte[] positions) {
    configJson = configJson == null ? StreamState.json(storedConfig) : configJson;
    return new StreamState(
            account,
            created,
            storedConfig,
            messages.count() + removals.settling().size(), // a start restores those too
            messages.lastSequence(),
            messages.lastTime(),
            messages.lost(),
            lastId,
            writtenIds,
            schedules.state(),
            positions,
            messages.erased(),
            archived,
            messages.timeline().stepsBack())
        .write(configJson, into, number, 0, messages.lastTime());
  }
}
