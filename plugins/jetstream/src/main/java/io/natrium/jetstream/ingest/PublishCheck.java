package io.natrium.jetstream.ingest;

import static io.natrium.jetstream.ingest.PublishHeader.EXPECTED_LAST_MSG_ID;
import static io.natrium.jetstream.ingest.PublishHeader.EXPECTED_LAST_SEQUENCE;
import static io.natrium.jetstream.ingest.PublishHeader.EXPECTED_LAST_SUBJECT_SEQUENCE;
import static io.natrium.jetstream.ingest.PublishHeader.EXPECTED_LAST_SUBJECT_SEQUENCE_SUBJECT;
import static io.natrium.jetstream.ingest.PublishHeader.EXPECTED_STREAM;
import static io.natrium.jetstream.ingest.PublishHeader.INCREMENT;
import static io.natrium.jetstream.ingest.PublishHeader.MSG_ID;
import static io.natrium.jetstream.ingest.PublishHeader.ROLLUP;
import static io.natrium.jetstream.ingest.PublishHeader.SCHEDULE;
import static io.natrium.jetstream.ingest.PublishHeader.SCHEDULER;
import static io.natrium.jetstream.ingest.PublishHeader.SCHEDULE_NEXT;
import static io.natrium.jetstream.ingest.PublishHeader.STREAM_SOURCE;
import static io.natrium.jetstream.ingest.PublishHeader.TTL;

import io.natrium.jetstream.config.ApiError;
import io.natrium.jetstream.config.ApiException;
import io.natrium.jetstream.config.Discard;
import io.natrium.jetstream.config.ErrorCode;
import io.natrium.jetstream.config.Reads;
import io.natrium.jetstream.config.Standby;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.config.StreamSchema;
import io.natrium.jetstream.index.DuplicateWindow;
import io.natrium.jetstream.index.Lookup;
import io.natrium.jetstream.index.SubjectIndex;
import io.natrium.jetstream.ingest.Publishing.Outcome;
import io.natrium.jetstream.messages.ReadResult;
import io.natrium.jetstream.messages.StreamMessages;
import io.natrium.shared.log.Record;
import io.natrium.spi.account.ReadLimit;
import io.natrium.spi.session.HeaderBlock;
import io.natrium.spi.session.Message;
import java.util.List;

/**
 * Checks a publish against what the stream has and what is in flight. Changes nothing of them.
 * Owner: the shard.
 */
public final class PublishCheck {

  private static final int MOST_HEADERS = 0xffff;
  private static final int MOST_SUBJECT = 0xffff;
  private static final int MOST_MARKER_HEADERS = 512;
  private static final String MQTT_SESSIONS = "$MQTT_sess";
  private static final long MAX_SESSION_OVERDRAFT = 1 << 20;
  private static final long NOT_FULL = -1;

  /** Stands for no error: what is in flight has to be applied first, or a message loaded. */
  private static final ApiError LATER = new ApiError(0, 0, "");

  private static final ApiError WINDOW_FULL =
      new ApiError(
          ErrorCode.INSUFFICIENT_RESOURCES.with().code(),
          ErrorCode.INSUFFICIENT_RESOURCES.with().errCode(),
          "insufficient resources: the heap has no room for more message ids;"
              + " shorten the duplicate window");

  private static final PublishHeader[] NOT_FOR_COUNTERS = {
    ROLLUP,
    EXPECTED_STREAM,
    EXPECTED_LAST_MSG_ID,
    EXPECTED_LAST_SEQUENCE,
    EXPECTED_LAST_SUBJECT_SEQUENCE,
    EXPECTED_LAST_SUBJECT_SEQUENCE_SUBJECT
  };

  private final StreamMessages messages;
  private final SubjectIndex subjects;
  private final InFlight inFlight;
  private final DuplicateWindow ids;
  private final StorageUsage usage;
  private final Counters counters;
  private final ScheduleEnds scheduleEnds;
  private final StreamHeap heap;
  private final PendingChanges changes = new PendingChanges();
  private final PendingRemovals removals;
  private final Record record = new Record();
  private final PublishReads reads;
  private StreamConfig config;
  private Message passed;

  /** Null while it checks a message of a client. */
  private Ingest.Own own;

  /** Null unless the stream has payloads to validate. */
  private SchemaCheck schema;

  /** Null in a stream that no server hosts. */
  private SchemaCheck.Context schemaContext;

  private boolean isRoomWaived;
  private long bytesWhenFull = NOT_FULL;

  PublishCheck(
      StreamConfig config,
      StreamMessages messages,
      InFlight inFlight,
      DuplicateWindow ids,
      StorageUsage usage) {
    this.config = config;
    this.messages = messages;
    this.inFlight = inFlight;
    this.ids = ids;
    this.usage = usage;
    subjects = messages.subjects();
    counters = new Counters(messages);
    scheduleEnds = new ScheduleEnds(messages);
    removals = new PendingRemovals(messages, inFlight, changes);
    reads = new PublishReads(messages, inFlight);
    heap = new StreamHeap(usage.heap(), messages, inFlight, ids);
  }

  void configure(StreamConfig changed) {
    boolean hasOtherSchema = !StreamSchema.of(changed).equals(StreamSchema.of(config));
    config = changed;
    if (hasOtherSchema && schemaContext != null) {
      validateWith(schemaContext);
    }
  }

  /** Connects the stream with the plugin that validates payloads. */
  public void validateWith(SchemaCheck.Context context) {
    schemaContext = context;
    schema = SchemaCheck.of(context, config);
  }

  /** Checks a payload against the stream's schema. */
  Outcome checkPayload(Message message, PublishHeaders headers, Answer answer) {
    return schema == null || own == Ingest.Own.MARKER
        ? Outcome.STORE
        : schema.check(message, headers, messages.queries().readers().meter(), answer);
  }

  /** Sets what the next ones are if the server itself makes them, and null for a client's. */
  void trust(Ingest.Own kind) {
    own = kind;
  }

  /** Whether the next ones are stored in a full stream too. */
  void waiveRoom(boolean waived) {
    isRoomWaived = waived;
  }

  public PendingChanges changes() {
    return changes;
  }

  public PendingRemovals removals() {
    return removals;
  }

  /** See {@link StorageUsage#free}. */
  public long freeBytes(long now) {
    return usage.free(config, now);
  }

  public StreamHeap heap() {
    return heap;
  }

  /** Lets go of the last publish, whose array may be large. */
  public void release() {
    passed = null;
    reads.release();
  }

  /**
   * Whether a publish that has to {@linkplain Outcome#WAIT wait} does so for a read, a validation
   * or a long removal.
   */
  public boolean isLoading() {
    return reads.isWaiting() || changes.holdsForLong() || (schema != null && schema.isWaiting());
  }

  public PublishReads reads() {
    return reads;
  }

  /**
   * Loads what the limits will remove for a publish.
   *
   * @param mayFail whether a read error throws an {@link ApiException}; if not, the read is
   *     repeated
   */
  public Lookup loadDisplaced(Message message, PublishHeaders headers, boolean mayFail) {
    return reads.loadDisplaced(config, message, headers, mayFail);
  }

  public ScheduleEnds scheduleEnds() {
    return scheduleEnds;
  }

  public Counters counters() {
    return counters;
  }

  /** What is to be stored of the last publish that passed. Borrowed as that was. */
  public Message passed() {
    return passed;
  }

  /**
   * Checks.
   *
   * @param headers those of the message
   * @param batch the messages before it in its atomic batch
   * @param answer is made what the publisher is told, unless the message is to be stored
   */
  Outcome check(
      Message message, PublishHeaders headers, long now, BatchCheck batch, Answer answer) {
    if (config.sealed()) {
      return reject(answer, ErrorCode.STREAM_SEALED.with());
    }
    ApiError error = size(message);
    if (error != null) {
      return reject(answer, error);
    }
    passed = message;
    if (!headers.isEmpty() || config.allowMsgCounter()) {
      error = check(message, headers, batch);
      if (error != null) {
        return reject(answer, error);
      }
      long former = duplicate(headers, now);
      if (former > 0 || batch.hasId(headers)) {
        answer.duplicate(former);
        return Outcome.ANSWER;
      }
      error = checkLast(message, headers, batch);
      if (error != null) {
        return reject(answer, error);
      }
      error = change(message, headers, batch);
      if (error != null) {
        return reject(answer, error);
      }
    }
    Outcome outcome = checkRoom(headers, now, batch, answer);
    // The payloads of an atomic batch are checked as they come, so that its commit stays short.
    return outcome == Outcome.STORE && batch == BatchCheck.NONE
        ? checkPayload(message, headers, answer)
        : outcome;
  }

  /**
   * Checks a copy of what another stream has stored: whether there is room is all that counts.
   *
   * @param answer says why it is not to be stored
   */
  public Outcome checkCopy(Message message, PublishHeaders headers, long now, Answer answer) {
    ApiError error = config.sealed() ? ErrorCode.STREAM_SEALED.with() : size(message);
    passed = message;
    return error == null ? checkRoom(headers, now, BatchCheck.NONE, answer) : reject(answer, error);
  }

  /** Checks a copy likewise that stands beside other messages, so that its number is added. */
  public Outcome checkSourced(Message message, PublishHeaders headers, long now, Answer answer) {
    Outcome outcome = checkCopy(message, headers, now, answer);
    if (outcome == Outcome.STORE) {
      outcome = checkPayload(message, headers, answer);
    }
    if (outcome != Outcome.STORE || !config.allowMsgCounter()) {
      return outcome;
    }
    ApiError error = change(message, headers, BatchCheck.NONE);
    return error == null ? outcome : reject(answer, error);
  }

  /** Checks the room for messages without headers beside the publish that has just passed. */
  Outcome checkBeside(List<Message> others, long now, Answer answer) {
    Message publish = passed;
    PublishHeaders none = new PublishHeaders();
    BatchCheck before = new BatchCheck();
    Outcome outcome = Outcome.STORE;
    for (int i = 0; i < others.size() && outcome == Outcome.STORE; i++) {
      Message other = others.get(i);
      before.add(passed, none.read(other), inFlight.next() + i, messages.size(passed));
      passed = other;
      ApiError error = size(other);
      outcome = error == null ? checkRoom(none, now, before, answer) : reject(answer, error);
    }
    passed = publish;
    return outcome;
  }

  private Outcome checkRoom(PublishHeaders headers, long now, BatchCheck batch, Answer answer) {
    boolean addsId = headers.has(MSG_ID) && !config.duplicateWindow().isZero();
    if (addsId && heap.isFullOfIds(config.storage())) {
      return reject(answer, WINDOW_FULL);
    }
    if (isRoomWaived || own == Ingest.Own.MARKER || deletesKey(headers) || deletesObject(headers)) {
      return Outcome.STORE;
    }
    if (messages.isDiskFull() || !heap.admits(config, passed, headers, batch)) {
      return reject(
          answer, removals.awaitSettled() ? LATER : ErrorCode.INSUFFICIENT_RESOURCES.with());
    }
    long size = messages.size(passed);
    long added = size + inFlight.bytes() + batch.bytes();
    ApiError error = usage.problem(config, added, now);
    if (error == null) {
      bytesWhenFull = NOT_FULL;
    } else if (!rewritesSession(added) && messages.bytes() + added > Standby.allowance(config)) {
      return reject(answer, removals.awaitAny() ? LATER : error);
    }
    // A backup may hold messages from before a limit was lowered, and values that later ones
    // replace.
    if (config.discard() == Discard.NEW && !config.isBeingFilled()) {
      String limit = limit(passed, size, headers, batch);
      if (!limit.isEmpty()) {
        return inFlight.count() == 0 && !removals.awaitAny()
            ? reject(answer, ErrorCode.STREAM_STORE_FAILED.with(limit))
            : Outcome.WAIT;
      }
    }
    return Outcome.STORE;
  }

  /**
   * Whether the message is a marker that deletes a key of a bucket, which must work in a full one
   * too. The history of the key bounds how many such markers there are.
   */
  private boolean deletesKey(PublishHeaders headers) {
    return headers.deletesKey()
        && config.maxMsgsPerSubject() > 0
        && !config.discardNewPerSubject()
        && passed.payloadLength() == 0
        && passed.headerLength() <= MOST_MARKER_HEADERS
        && replacesOneOf(config.maxMsgsPerSubject());
  }

  /** A copy gets its removals later, so its markers may only double what a subject holds. */
  private boolean replacesOneOf(long most) {
    int subject = find(passed);
    return subject != SubjectIndex.NONE
        && (!config.isStandby()
            || (subjects.count(subject) + subjects.flights(subject)) / 2 < most);
  }

  /** Likewise for an object, whose description it replaces by one that is short or no longer. */
  private boolean deletesObject(PublishHeaders headers) {
    return headers.has(PublishHeader.ROLLUP)
        && headers.rollsUpSubject()
        && config.allowRollupHdrs()
        && ObjectMarker.isIn(passed)
        && replacesOneOf(1)
        && messages.size(passed)
            <= Math.max(ObjectMarker.SHORT, messages.queries().oldestSize(find(passed)));
  }

  /**
   * Whether the message replaces the record of an MQTT session. That must work in a full account,
   * which gets room only when the session takes its messages. The stream may grow a little by it.
   */
  private boolean rewritesSession(long bytes) {
    if (!config.name().equals(MQTT_SESSIONS) || find(passed) == SubjectIndex.NONE) {
      return false;
    }
    if (bytesWhenFull == NOT_FULL) {
      bytesWhenFull = messages.bytes();
    }
    return messages.bytes() + bytes <= bytesWhenFull + MAX_SESSION_OVERDRAFT;
  }

  private static Outcome reject(Answer answer, ApiError error) {
    if (error == LATER) {
      return Outcome.WAIT;
    }
    answer.rejected(error);
    return Outcome.ANSWER;
  }

  /** Why a message is too large, null if it is not. */
  ApiError size(Message message) {
    int headers = message.headerLength();
    int most = own == Ingest.Own.MARKER ? -1 : config.maxMsgSize();
    if (most >= 0 && (long) headers + message.payloadLength() > most && !config.isBeingFilled()) {
      return ErrorCode.STREAM_MESSAGE_EXCEEDS_MAXIMUM.with();
    }
    if (headers > MOST_HEADERS) {
      return ErrorCode.STREAM_HEADER_EXCEEDS_MAXIMUM.with();
    }
    return message.subjectLength() > MOST_SUBJECT || messages.isTooLong(1, messages.size(message))
        ? ErrorCode.STREAM_STORE_FAILED.with("message too large")
        : null;
  }

  private ApiError check(Message message, PublishHeaders headers, BatchCheck batch) {
    if (own != null) {
      return null;
    }
    ApiError error = headers.has(INCREMENT) ? checkIncrement(message, headers) : null;
    if (error != null) {
      return error;
    }
    if (headers.has(EXPECTED_STREAM) && !headers.text(EXPECTED_STREAM).equals(config.name())) {
      String expected = headers.text(EXPECTED_STREAM);
      return expected.startsWith(ReadLimit.REFUSED)
          ? Reads.refusal(expected.substring(ReadLimit.REFUSED.length()))
          : ErrorCode.STREAM_NOT_MATCH.with();
    }
    if (headers.has(TTL) && !config.allowMsgTtl() && headers.ttl() != PublishHeaders.INVALID) {
      return ErrorCode.MESSAGE_TTL_DISABLED.with();
    }
    error = checkSequences(message, headers, batch);
    if (error == null && headers.has(SCHEDULE)) {
      error = ScheduleCheck.check(message, headers, config, messages.timeline().clock().date());
    }
    if (error == null && (headers.has(SCHEDULE_NEXT) || headers.has(SCHEDULER))) {
      error = checkEnd(message, headers, batch);
    }
    return error == null && headers.has(STREAM_SOURCE)
        ? ErrorCode.MESSAGE_SOURCE_HEADER_NOT_ALLOWED.with()
        : error;
  }

  private ApiError checkIncrement(Message message, PublishHeaders headers) {
    if (Counters.number(headers.text(INCREMENT)) == null) {
      return ErrorCode.MESSAGE_INCREMENT_INVALID.with();
    }
    if (!config.allowMsgCounter()) {
      return ErrorCode.MESSAGE_COUNTERS_DISABLED.with();
    }
    if (message.payloadLength() > 0) {
      return ErrorCode.MESSAGE_INCREMENT_PAYLOAD.with();
    }
    for (PublishHeader other : NOT_FOR_COUNTERS) {
      if (headers.has(other)) {
        return ErrorCode.MESSAGE_INCREMENT_INVALID.with();
      }
    }
    return null;
  }

  /** Only a message that has a schedule can be ended as one, if there is a message. */
  private ApiError checkEnd(Message message, PublishHeaders headers, BatchCheck batch) {
    ApiError error = ScheduleCheck.checkEnd(message, headers, config);
    if (error != null) {
      return error;
    }
    int from = headers.offset(SCHEDULER);
    int length = headers.length(SCHEDULER);
    int subject = subjects.find(headers.bytes(), from, length);
    if (batch.count(headers.bytes(), from, length) > 0) {
      return ErrorCode.MESSAGE_SCHEDULES_SCHEDULER_INVALID.with();
    }
    if (subject == SubjectIndex.NONE) {
      return null;
    }
    if (subjects.flights(subject) > 0 || removals.await(subjects.last(subject), config)) {
      return LATER;
    }
    ReadResult read = reads.read(subjects.last(subject), record);
    if (read == ReadResult.PENDING) {
      return LATER;
    }
    if (read == ReadResult.FAILED) {
      return ReadResult.failure(subjects.last(subject)).error();
    }
    boolean isSchedule =
        read == ReadResult.FOUND
            && HeaderBlock.value(HeaderBlock.of(record.message()), "Nats-Schedule") != null;
    return isSchedule ? null : ErrorCode.MESSAGE_SCHEDULES_SCHEDULER_INVALID.with();
  }

  /** Has the counters learn the total of a stored message; null once they have. */
  private ApiError readTotal(long sequence) {
    return switch (reads.read(sequence, record)) {
      case FOUND -> counters.learn(record);
      case PENDING -> LATER;
      case FAILED -> ReadResult.failure(sequence).error();
      case DELETED, CORRUPT -> ErrorCode.MESSAGE_COUNTER_BROKEN.with();
    };
  }

  /** Makes of the message what is to be stored. */
  private ApiError change(Message message, PublishHeaders headers, BatchCheck batch) {
    if (config.allowMsgCounter()) {
      if (!headers.has(INCREMENT)) {
        return ErrorCode.MESSAGE_INCREMENT_MISSING.with();
      }
      int subject = find(message);
      long last = batch.last(message);
      if (last == 0 && subject != SubjectIndex.NONE) {
        last = subjects.latest(subject);
        if (removals.await(last, config)) {
          return LATER;
        }
      }
      ApiError unknown = last == 0 || counters.knows(last) ? null : readTotal(last);
      if (unknown != null) {
        return unknown;
      }
      long sequence = inFlight.next() + batch.count();
      ApiError error = counters.count(message, headers, last, sequence);
      passed = counters.takePassed();
      return error == null ? size(passed) : error;
    }
    passed = withLongerLife(message, headers);
    if (headers.has(SCHEDULE)) {
      scheduleEnds.onSchedule(inFlight.next() + batch.count());
    } else if (headers.has(SCHEDULER)) {
      passed = scheduleEnds.mark(passed, find(message), batch);
    }
    if (headers.has(SCHEDULE) && !headers.has(ROLLUP)) {
      // One schedule a subject: a new one takes the place of the one before.
      byte[] block = HeaderBlock.with(HeaderBlock.of(passed), "Nats-Rollup", "sub");
      passed = Message.of(passed.subject(), null, block, passed.payload());
    }
    return null;
  }

  /**
   * In a batch only its first message may expect a last sequence, and only the first one of a
   * subject that of the subject.
   */
  private ApiError checkSequences(Message message, PublishHeaders headers, BatchCheck batch) {
    if (headers.has(EXPECTED_LAST_SUBJECT_SEQUENCE)) {
      if (isInBatch(message, headers, batch)) {
        return ErrorCode.STREAM_WRONG_LAST_SUBJECT_SEQUENCE.with();
      }
      long last = reads.latest(message, headers);
      if (last == WildcardGuards.PENDING || removals.await(last, config)) {
        return LATER;
      }
      if (last != headers.number(EXPECTED_LAST_SUBJECT_SEQUENCE)) {
        return ErrorCode.STREAM_WRONG_LAST_SEQUENCE.with(last);
      }
    } else if (headers.has(EXPECTED_LAST_SUBJECT_SEQUENCE_SUBJECT)) {
      return ErrorCode.STREAM_EXPECTED_LAST_SEQ_PER_SUBJECT_INVALID.with();
    }
    if (headers.has(EXPECTED_LAST_SEQUENCE)) {
      long last = inFlight.next() - 1 + batch.count();
      if (headers.number(EXPECTED_LAST_SEQUENCE) != last) {
        return ErrorCode.STREAM_WRONG_LAST_SEQUENCE.with(last);
      }
      return batch.count() > 0 ? ErrorCode.STREAM_WRONG_LAST_SUBJECT_SEQUENCE.with() : null;
    }
    return null;
  }

  private static boolean isInBatch(Message message, PublishHeaders headers, BatchCheck batch) {
    PublishHeader other = EXPECTED_LAST_SUBJECT_SEQUENCE_SUBJECT;
    return headers.has(other)
        ? batch.count(headers.bytes(), headers.offset(other), headers.length(other)) > 0
        : batch.count(message) > 0;
  }

  private int find(Message message) {
    return subjects.find(message.buffer(), message.subjectOffset(), message.subjectLength());
  }

  /** The sequence of an earlier message with the same id, 0 if the window has none. */
  public long duplicate(PublishHeaders headers, long now) {
    if (!headers.has(MSG_ID) || own != null) {
      return 0;
    }
    ids.forgetBefore(now - config.duplicateWindow().toNanos());
    return ids.find(headers.bytes(), headers.offset(MSG_ID), headers.length(MSG_ID));
  }

  private ApiError checkLast(Message message, PublishHeaders headers, BatchCheck batch) {
    String lastId = headers.has(EXPECTED_LAST_MSG_ID) ? inFlight.lastId() : "";
    if (headers.has(EXPECTED_LAST_MSG_ID) && !headers.text(EXPECTED_LAST_MSG_ID).equals(lastId)) {
      return ErrorCode.STREAM_WRONG_LAST_MSG_ID.with(lastId);
    }
    String rollup = headers.has(ROLLUP) ? checkRollup(message, headers, batch) : "";
    if (!rollup.isEmpty()) {
      return ErrorCode.STREAM_ROLLUP_FAILED.with(rollup);
    }
    return headers.ttl() == PublishHeaders.INVALID ? ErrorCode.MESSAGE_TTL_INVALID.with() : null;
  }

  /** Why a message may not replace others, empty if it may. */
  private String checkRollup(Message message, PublishHeaders headers, BatchCheck batch) {
    if (own == null && (!config.allowRollupHdrs() || config.denyPurge())) {
      return "rollup not permitted";
    }
    if (headers.rollsUpSubject()) {
      return batch.count(message) > 0 ? "batch rollup sub invalid" : "";
    }
    if (headers.rollsUpAll()) {
      return batch.count() > 0 ? "batch rollup all invalid" : "";
    }
    return "rollup value invalid: \"" + headers.text(ROLLUP) + '"';
  }

  /**
   * Lets a message live at least as long as the marker that follows it: a marker with less time
   * could be gone before an earlier one.
   */
  private Message withLongerLife(Message message, PublishHeaders headers) {
    long least = config.subjectDeleteMarkerTtl().getSeconds();
    long ttl = headers.ttl();
    if (ttl <= 0 || ttl >= least || config.maxMsgsPerSubject() == 1) {
      return message;
    }
    byte[] block = HeaderBlock.with(HeaderBlock.of(message), "Nats-TTL", Long.toString(least));
    return Message.of(message.subject(), null, block, message.payload());
  }

  /** Which limit a message would break, empty for none. */
  private String limit(Message message, long size, PublishHeaders headers, BatchCheck batch) {
    long most = config.maxMsgsPerSubject();
    int subject = most > 0 ? find(message) : SubjectIndex.NONE;
    int ofSubject =
        subject == SubjectIndex.NONE ? 0 : subjects.count(subject) + subjects.flights(subject);
    boolean replaces = most > 0 && ofSubject + batch.count(message) >= most;
    if (replaces && config.discardNewPerSubject() && !headers.has(ROLLUP)) {
      return "maximum messages per subject exceeded";
    }
    long count = messages.count() + inFlight.count() + batch.count();
    if (!replaces && config.maxMsgs() > 0 && count >= config.maxMsgs()) {
      return "maximum messages exceeded";
    }
    long bytes = messages.bytes() + inFlight.bytes() + batch.bytes();
    if (config.maxBytes() > 0 && bytes + size > config.maxBytes()) {
      boolean fits =
          replaces
              && inFlight.count() + batch.count() == 0
              && messages.queries().oldestSize(subject) >= size;
      return fits ? "" : "maximum bytes exceeded";
    }
    return "";
  }
}
