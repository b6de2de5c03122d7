package io.natrium.jetstream.ingest;

import static io.natrium.jetstream.ingest.PublishHeader.BATCH_COMMIT;
import static io.natrium.jetstream.ingest.PublishHeader.BATCH_ID;
import static io.natrium.jetstream.ingest.PublishHeader.BATCH_SEQUENCE;
import static io.natrium.jetstream.ingest.PublishHeader.EXPECTED_LAST_MSG_ID;
import static io.natrium.jetstream.ingest.PublishHeader.REQUIRED_API_LEVEL;
import static java.nio.charset.StandardCharsets.US_ASCII;

import io.natrium.jetstream.config.ApiError;
import io.natrium.jetstream.config.ErrorCode;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.config.StreamSchema;
import io.natrium.jetstream.config.Versions;
import io.natrium.jetstream.ingest.Publishing.Outcome;
import io.natrium.shared.log.Packed;
import io.natrium.shared.log.Record;
import io.natrium.shared.log.RecordLog;
import io.natrium.spi.session.HeaderBlock;
import io.natrium.spi.session.Message;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.ListIterator;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongConsumer;

/**
 * The atomic batches of a stream that are open. Their messages wait here until the last one comes;
 * then all are checked, and all go into one commit of the log or none. Owner: the shard.
 */
final class AtomicBatches {

  /** Why the messages of a batch are dropped when this server stops taking publishes. */
  static final String INTERRUPTED = "this server has stopped taking their atomic batch";

  private static final int LONGEST_ID = 64;
  private static final byte[] NOTHING = {};
  private static final byte[] WITH_THIS = {'1'};
  private static final byte[] WITHOUT_THIS = "eob".getBytes(US_ASCII);

  /** Learns why a batch was abandoned. */
  @FunctionalInterface
  interface Abandoned {
    void tell(String batch, String reason);
  }

  private final RecordLog log;
  private final Publishing publishing;
  private final OpenBatches all;
  private final Abandoned abandoned;
  private final Ingest.Drops drops;
  private final LongConsumer onDue;

  /** The one that nothing has come for longest is the first. */
  private final Map<ByteKey, AtomicBatch> open = new LinkedHashMap<>(4, 0.75f, true);

  private final ByteKey probe = new ByteKey();
  private final PublishHeaders headers = new PublishHeaders();
  private final Record record = new Record();
  private StreamConfig config;

  AtomicBatches(
      StreamConfig config,
      RecordLog log,
      Publishing publishing,
      OpenBatches all,
      Abandoned abandoned,
      Ingest.Drops drops,
      LongConsumer onDue) {
    this.config = config;
    this.log = log;
    this.publishing = publishing;
    this.all = all;
    this.abandoned = abandoned;
    this.drops = drops;
    this.onDue = onDue;
  }

  void configure(StreamConfig changed) {
    if (StreamSchema.of(changed)
        .filter(
            schema -> schema.isEnforced() && !StreamSchema.of(config).equals(Optional.of(schema)))
        .isPresent()) {
      close("the stream has got another schema");
    }
    config = changed;
    if (!changed.allowAtomic()) {
      close(ErrorCode.ATOMIC_PUBLISH_DISABLED.with().description());
    }
  }

  /**
   * Takes a message of a batch.
   *
   * @param answer is made what the publisher is told
   * @return {@link Outcome#WAIT} if the message has to come again once what is in flight is applied
   */
  Outcome take(Message message, PublishHeaders of, long now, Answer answer) {
    ApiError error = check(message, of);
    if (error != null) {
      answer.rejected(error);
      return Outcome.ANSWER;
    }
    AtomicBatch batch = open.get(key(of));
    long sequence = of.number(BATCH_SEQUENCE);
    boolean isEnd = of.is(BATCH_COMMIT, WITHOUT_THIS);
    long size = isEnd ? sequence - 1 : sequence;
    if (batch == null) {
      error = sequence == 1 ? open(of, now) : missing(size);
      if (error != null) {
        answer.rejected(error);
        return Outcome.ANSWER;
      }
      batch = open.get(key(of));
    }
    boolean isLast = isEnd || of.is(BATCH_COMMIT, WITH_THIS);
    if (of.has(BATCH_COMMIT) && !isLast) {
      answer.rejected(ErrorCode.ATOMIC_PUBLISH_INVALID_BATCH_COMMIT.with());
      drop(batch, answer.error().reason());
      return Outcome.ANSWER;
    }
    if (of.has(REQUIRED_API_LEVEL) && of.number(REQUIRED_API_LEVEL) > Versions.LEVEL) {
      return abandon(batch, "unsupported", answer, ErrorCode.REQUIRED_API_LEVEL.with());
    }
    if (sequence != batch.count() + 1 || sequence == 1 && isEnd) {
      return abandon(batch, "incomplete", answer, ErrorCode.ATOMIC_PUBLISH_INCOMPLETE_BATCH.with());
    }
    if (size > all.limits().atomicMessages()) {
      return abandon(batch, "large", answer, tooLarge());
    }
    batch.active(now);
    Outcome payload = isEnd ? Outcome.STORE : publishing.check().checkPayload(message, of, answer);
    if (payload == Outcome.ANSWER) {
      return abandon(batch, "incomplete", answer, answer.error());
    }
    if (payload == Outcome.WAIT) {
      return payload;
    }
    Message clean = message;
    if (of.has(REQUIRED_API_LEVEL)) {
      byte[] block = of.without(REQUIRED_API_LEVEL, message);
      clean = Message.of(message.subject(), null, block, message.payload());
    }
    if (isLast) {
      return commit(batch, isEnd ? null : clean, now, answer);
    }
    long bytes = AtomicBatch.size(clean);
    if (!all.hold(bytes)) {
      return abandon(batch, "large", answer, ErrorCode.INSUFFICIENT_RESOURCES.with());
    }
    batch.add(clean);
    answer.saying(NOTHING, 0);
    return Outcome.ANSWER;
  }

  /** The messages that have come for the batch of a publish. */
  List<Message> staged(PublishHeaders of) {
    // A lookup by key would change the order in which the batches expire.
    String id = of.text(BATCH_ID);
    return open.values().stream()
        .filter(batch -> batch.id().equals(id))
        .findFirst()
        .map(AtomicBatch::messages)
        .orElse(List.of());
  }

  /** Lets go of the last message, whose array may be large. */
  void release() {
    headers.release();
    record.release();
    probe.release();
  }

  private ByteKey key(PublishHeaders of) {
    int from = of.offset(BATCH_ID);
    return probe.set(of.bytes(), from, from + of.length(BATCH_ID));
  }

  /** What can be said of a message without its batch, null if nothing is wrong. */
  private ApiError check(Message message, PublishHeaders of) {
    if (config.sealed()) {
      return ErrorCode.STREAM_SEALED.with();
    }
    ApiError tooLarge = publishing.check().size(message);
    if (tooLarge != null) {
      return tooLarge;
    }
    if (!config.allowAtomic()) {
      return ErrorCode.ATOMIC_PUBLISH_DISABLED.with();
    }
    if (of.length(BATCH_ID) > LONGEST_ID) {
      return ErrorCode.ATOMIC_PUBLISH_INVALID_BATCH_ID.with();
    }
    return of.number(BATCH_SEQUENCE) < 0 ? ErrorCode.ATOMIC_PUBLISH_MISSING_SEQ.with() : null;
  }

  private ApiError missing(long size) {
    return size > all.limits().atomicMessages()
        ? tooLarge()
        : ErrorCode.ATOMIC_PUBLISH_INCOMPLETE_BATCH.with();
  }

  private ApiError tooLarge() {
    return ErrorCode.ATOMIC_PUBLISH_TOO_LARGE_BATCH.with(all.limits().atomicMessages());
  }

  private ApiError open(PublishHeaders of, long now) {
    if (open.size() >= all.limits().atomicOfStream() || !all.openAtomic()) {
      return ErrorCode.ATOMIC_PUBLISH_TOO_MANY_INFLIGHT.with();
    }
    AtomicBatch batch = new AtomicBatch(of.text(BATCH_ID));
    batch.active(now);
    open.put(ByteKey.copy(key(of)), batch);
    onDue.accept(now + all.limits().timeoutNanos());
    return null;
  }

  private Outcome abandon(AtomicBatch batch, String reason, Answer answer, ApiError error) {
    drop(batch, error.reason());
    abandoned.tell(batch.id(), reason);
    answer.rejected(error);
    return Outcome.ANSWER;
  }

  /** Ends a batch that is not stored. None of the messages that it holds has got an error. */
  private void drop(AtomicBatch batch, String reason) {
    close(batch);
    if (batch.count() > 0) {
      drops.dropped(batch.count(), reason);
    }
  }

  private void close(AtomicBatch batch) {
    open.values().remove(batch);
    all.closeAtomic(batch.bytes());
  }

  /** Ends all, because the stream is gone or takes none any more. */
  void close(String reason) {
    List.copyOf(open.values()).forEach(batch -> drop(batch, reason));
  }

  /** Stores a batch, or nothing of it. */
  private Outcome commit(AtomicBatch batch, Message last, long now, Answer answer) {
    List<Message> messages = batch.messages();
    if (last != null) {
      messages.add(last);
    }
    BatchCheck before = new BatchCheck();
    for (ListIterator<Message> each = messages.listIterator(); each.hasNext(); ) {
      Outcome outcome = check(each.next(), now, before, answer);
      if (outcome == Outcome.ANSWER) {
        drop(batch, answer.error().reason());
      }
      if (outcome != Outcome.STORE) {
        return outcome;
      }
      each.set(publishing.check().passed());
    }
    if (publishing.isTooLong(before)) {
      return abandon(batch, "large", answer, ErrorCode.INSUFFICIENT_RESOURCES.with());
    }
    close(batch);
    if (last == null) {
      messages.set(messages.size() - 1, ended(messages.get(messages.size() - 1)));
    }
    long sequence = 0;
    for (Message message : messages) {
      sequence = publishing.number(message, headers.read(message), now, record);
      log.add(record);
    }
    answer.committed(sequence, batch.id(), messages.size());
    return Outcome.ANSWER;
  }

  /** The last message of a batch always says that it is. */
  private static Message ended(Message message) {
    byte[] block = HeaderBlock.with(HeaderBlock.of(message), "Nats-Batch-Commit", "1");
    return Message.of(message.subject(), null, block, message.payload());
  }

  private Outcome check(Message message, long now, BatchCheck before, Answer answer) {
    headers.read(message);
    if (headers.has(EXPECTED_LAST_MSG_ID)) {
      answer.rejected(
          ErrorCode.ATOMIC_PUBLISH_UNSUPPORTED_HEADER.with("Nats-Expected-Last-Msg-Id"));
      return Outcome.ANSWER;
    }
    PublishCheck check = publishing.check();
    Outcome outcome = check.check(message, headers, now, before, answer);
    if (outcome == Outcome.STORE) {
      long sequence = publishing.inFlight().next() + before.count();
      before.add(check.passed(), headers, sequence, publishing.size(check.passed()));
    } else if (outcome == Outcome.ANSWER && answer.isDuplicate()) {
      answer.rejected(ErrorCode.ATOMIC_PUBLISH_CONTAINS_DUPLICATE_MESSAGE.with());
    }
    return outcome;
  }

  /** Abandons the batches for which nothing came in time; gives when to look again. */
  long expire(long now) {
    long timeout = all.limits().timeoutNanos();
    while (!open.isEmpty()) {
      AtomicBatch first = open.values().iterator().next();
      if (first.active() + timeout > now) {
        return first.active() + timeout;
      }
      drop(first, "their atomic batch has timed out");
      abandoned.tell(first.id(), "timeout");
    }
    return PublishTarget.NEVER;
  }

  /** Writes the open batches that fit into so many bytes for the next leader, and ends all. */
  void handOver(Packed to, long maxBytes) {
    for (AtomicBatch batch : List.copyOf(open.values())) {
      if (to.position() + batch.bytes() <= maxBytes) {
        to.put(batch.count());
        batch.messages().forEach(message -> PackedMessage.write(message, to));
        close(batch);
      }
    }
    to.put(0);
    close(INTERRUPTED);
  }

  /** Goes on with the batches of the former leader, as far as the limits here allow. */
  void takeOver(Packed from, long now) {
    close(INTERRUPTED);
    for (long count = from.get(); count > 0; count = from.get()) {
      for (long i = 0; i < count; i++) {
        Message message = PackedMessage.read(from);
        Answer answer = new Answer();
        take(message, headers.read(message), now, answer);
        if (answer.error() != null) {
          drops.dropped(1, answer.error().reason());
        }
      }
    }
  }
}
