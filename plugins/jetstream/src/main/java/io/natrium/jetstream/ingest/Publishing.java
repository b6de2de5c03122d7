package io.natrium.jetstream.ingest;

import static io.natrium.jetstream.ingest.PublishHeader.MSG_ID;

import io.natrium.jetstream.config.Compression;
import io.natrium.jetstream.config.PersistMode;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.index.DuplicateWindow;
import io.natrium.jetstream.index.SubjectIndex;
import io.natrium.jetstream.messages.Removal;
import io.natrium.jetstream.messages.StreamListener;
import io.natrium.jetstream.messages.StreamMessages;
import io.natrium.jetstream.work.WorkMeter;
import io.natrium.shared.log.Record;
import io.natrium.shared.log.RecordType;
import io.natrium.spi.session.Message;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decides what becomes of a publish: {@link PublishCheck checks} it, and gives it a sequence.
 * Owner: the shard.
 */
public final class Publishing {

  /** What is to be done. */
  public enum Outcome {
    /** The record is to be stored, and the answer given then. */
    STORE,
    /** The answer is to be given. */
    ANSWER,
    /** The publish is decided again, once what is in flight is applied or a message is loaded. */
    WAIT
  }

  /** Decides on some publishes in its own way, with the other methods of this class. */
  public interface Rule {

    /** Whether it decides on a message. Called for each one, so it must not allocate for most. */
    boolean takes(Message message, PublishHeaders headers);

    /** As {@link Publishing#decide}. It may add records that go before the message's. */
    Outcome decide(Message message, PublishHeaders headers, long now, Record into, Answer answer);
  }

  private final long stream;
  private final StreamMessages messages;
  private final SubjectIndex subjects;
  private final InFlight inFlight;
  private final DuplicateWindow ids;
  private final PublishCheck check;
  private final Removal removal = new Removal();
  private StreamConfig config;
  private StreamListener listener = StreamListener.NOBODY;
  private @Nullable Rule rule;

  public Publishing(
      long stream,
      StreamConfig config,
      StreamMessages messages,
      DuplicateWindow ids,
      StorageUsage usage) {
    this.stream = stream;
    this.config = config;
    this.messages = messages;
    this.ids = ids;
    subjects = messages.subjects();
    inFlight = new InFlight(messages);
    check = new PublishCheck(config, messages, inFlight, ids, usage);
  }

  public void configure(StreamConfig changed) {
    config = changed;
    check.configure(changed);
  }

  public void listener(StreamListener newListener) {
    listener = newListener;
  }

  StreamListener listener() {
    return listener;
  }

  public void rule(@Nullable Rule newRule) {
    rule = newRule;
  }

  /** What is decided and not in effect yet. */
  public InFlight inFlight() {
    return inFlight;
  }

  /** The checks, for who decides on several messages at once. */
  public PublishCheck check() {
    return check;
  }

  /** Whether the messages of an atomic batch are too long to be stored as a whole. */
  boolean isTooLong(BatchCheck batch) {
    return messages.isTooLong(batch.count(), batch.bytes());
  }

  /** What a message counts for the limits. */
  long size(Message message) {
    return messages.size(message);
  }

  /**
   * Decides.
   *
   * @param message borrowed for the call
   * @param headers its headers
   * @param into is made the record to store, valid as long as the message
   * @param answer is made what the publisher is told
   */
  public Outcome decide(
      Message message, PublishHeaders headers, long now, Record into, Answer answer) {
    Rule special = rule;
    if (special != null && special.takes(message, headers)) {
      return special.decide(message, headers, now, into, answer);
    }
    Outcome outcome = check.check(message, headers, now, BatchCheck.NONE, answer);
    if (outcome == Outcome.STORE) {
      long sequence = number(check.passed(), headers, now, into);
      if (config.allowMsgCounter()) {
        answer.counted(sequence, check.counters().value());
      } else {
        answer.stored(sequence);
      }
    }
    return outcome;
  }

  /**
   * Checks a publish, and the room for messages that the server stores with it. What is to be
   * stored of the publish is {@link PublishCheck#passed}.
   *
   * @param needsNoRoom whether they only replace others, so that a full stream takes them too
   */
  public Outcome check(
      Message message,
      PublishHeaders headers,
      long now,
      List<Message> beside,
      boolean needsNoRoom,
      Answer answer) {
    check.waiveRoom(needsNoRoom);
    try {
      Outcome outcome = check.check(message, headers, now, BatchCheck.NONE, answer);
      return outcome == Outcome.STORE ? check.checkBeside(beside, now, answer) : outcome;
    } finally {
      check.waiveRoom(false);
    }
  }

  /** Makes a record that takes a sequence and stores nothing, so that an answer can wait for it. */
  public long skip(Record into) {
    long sequence = inFlight.take();
    removal
        .begin()
        .add(sequence, sequence)
        .finish(into, stream, 0, messages.timeline().stamp(sequence));
    return sequence;
  }

  /** Skips likewise for a publish that has its effect without being stored, and keeps its ID. */
  public long skip(PublishHeaders headers, long now, Record into) {
    if (!headers.has(MSG_ID)) {
      return skip(into);
    }
    long sequence = inFlight.take();
    remember(headers, sequence, now);
    removal
        .begin()
        .add(sequence, sequence)
        .finishSkipped(
            into,
            stream,
            messages.timeline().stamp(sequence),
            headers.bytes(),
            headers.offset(MSG_ID),
            headers.length(MSG_ID));
    return sequence;
  }

  /** Whether the ID of a publish is in the duplicate window, which the answer then says. */
  public boolean isDuplicate(PublishHeaders headers, long now, Answer answer) {
    long former = check.duplicate(headers, now);
    if (former > 0) {
      answer.duplicate(former);
    }
    return former > 0;
  }

  /** Decides likewise on a message that the server itself makes. */
  Outcome accept(
      Message message,
      PublishHeaders headers,
      Ingest.Own kind,
      long now,
      Record into,
      Answer answer) {
    check.trust(kind);
    try {
      return decide(message, headers, now, into, answer);
    } finally {
      check.trust(null);
    }
  }

  /** Gives a message that has passed its sequence, and makes the record to store. */
  public long number(Message message, PublishHeaders headers, long now, Record into) {
    return number(message, headers, messages.timeline().stamp(inFlight.next()), now, into);
  }

  private long number(
      Message message, PublishHeaders headers, long date, long storedAt, Record into) {
    long sequence = inFlight.take();
    into.set(RecordType.MESSAGE, stream, sequence, date);
    into.async(config.persistMode() == PersistMode.ASYNC);
    into.compress(config.compression() == Compression.S2);
    into.with(message);
    remember(headers, sequence, storedAt);
    boolean isUnwanted = config.dropsUnwanted() && !listener.wants(into);
    if (!headers.isEmpty() && hasEffect(headers)) {
      check.removals().decided(sequence, message, headers, isUnwanted);
      if (!config.isBeingFilled()) { // a restore cannot offer a message again
        check.removals().noteRollup(sequence, message, headers);
      }
    } else if (isUnwanted) {
      int length = headers.length(MSG_ID);
      int from = length == 0 ? 0 : headers.offset(MSG_ID);
      removal.begin().add(sequence, sequence);
      removal.finishSkipped(into, stream, into.time(), headers.bytes(), from, length);
      return sequence;
    }
    int subject =
        subjects.number(message.buffer(), message.subjectOffset(), message.subjectLength());
    long size = messages.size(message);
    inFlight.add(subject, sequence, size);
    if (config.maxBytes() > 0 && messages.bytes() + inFlight.bytes() > config.maxBytes()) {
      // A large message can evict thousands of small ones.
      long evicted = size * messages.count() / Math.max(size, messages.bytes());
      messages.queries().readers().meter().spend(evicted * WorkMeter.REMOVAL);
    }
    return sequence;
  }

  /** Numbers a message that keeps the date of its origin. */
  public void numberCopy(Message message, PublishHeaders headers, long original, Record into) {
    long date = messages.timeline().copy(inFlight.next(), original);
    number(message, headers, date, messages.timeline().storedAt(inFlight.next(), date), into);
  }

  /** The date of the round. */
  public long date() {
    return messages.timeline().clock().date();
  }

  /** Whether a message means something to the stream, if nobody else wants it. */
  private static boolean hasEffect(PublishHeaders headers) {
    return headers.has(PublishHeader.SCHEDULE)
        || headers.has(PublishHeader.SCHEDULE_NEXT)
        || headers.has(PublishHeader.ROLLUP);
  }

  private void remember(PublishHeaders headers, long sequence, long now) {
    int length = headers.length(MSG_ID);
    inFlight.lastId(headers.bytes(), length == 0 ? 0 : headers.offset(MSG_ID), length);
    if (length > 0 && !config.duplicateWindow().isZero()) {
      ids.add(headers.bytes(), headers.offset(MSG_ID), length, sequence, now);
    }
  }

  /** Nothing that is in flight was stored: goes on from what the stream has. */
  public void reset(byte[] lastId) {
    inFlight.reset(lastId);
    ids.forgetInFlight();
    check.counters().reset();
    check.removals().reset();
    check.reads().guards().clear();
  }
}
