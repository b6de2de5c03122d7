package io.natrium.jetstream.ingest;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.jetstream.advisory.Advisories;
import io.natrium.jetstream.config.ApiError;
import io.natrium.jetstream.config.ApiException;
import io.natrium.jetstream.config.ErrorCode;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.config.StreamSchema;
import io.natrium.jetstream.index.Lookup;
import io.natrium.jetstream.ingest.Publishing.Outcome;
import io.natrium.shared.log.Packed;
import io.natrium.shared.log.Record;
import io.natrium.shared.log.RecordLog;
import io.natrium.spi.session.HeaderBlock;
import io.natrium.spi.session.Message;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Takes what clients publish to a stream: single messages, and those of batches. Owner: the shard.
 */
public final class Ingest {

  /** Learns of messages that are not stored, and whose publishers are not told. */
  public interface Drops {
    void dropped(long count, String reason);
  }

  /**
   * What a stream publishes to itself. Such a message takes the steps of a client's, once each,
   * except as stated here. It passes no mapping or permission, because it never leaves the stream,
   * and may have headers that only the server may write.
   */
  public enum Own {
    /** The message of a schedule that is due. */
    SCHEDULED,
    /**
     * The delete marker of a subject. That subject is transformed already, and no limit refuses a
     * marker, since it replaces the message that expires.
     */
    MARKER
  }

  private static final byte[] NO_SUBJECT = {};
  private static final int EMPTY_HEADERS = "NATS/1.0\r\n\r\n".length();

  private final PublishTarget stream;
  private final RecordLog log;
  private final Publishing publishing;
  private final AtomicBatches atomic;
  private final FastBatches fast;
  private final PublishHeaders headers = new PublishHeaders();
  private final Record record = new Record();

  private final Message imported = new Message();
  private final ShardBuffers buffers;

  /** What subjects become, null if they stay as they are. */
  private TransformedSubjects subjects;

  private StreamAddress address;
  private Advisories advisories;

  /** The stream's time of creation at the last publish of a device, for other threads. */
  private volatile long addressedCreated;

  private Drops drops = (count, reason) -> {};

  /** The sequence of the last message whose publisher gets no answer. */
  private long lastUnanswered;

  private LongConsumer onDue = time -> {};

  public Ingest(
      PublishTarget stream,
      RecordLog log,
      Publishing publishing,
      OpenBatches batches,
      ShardBuffers buffers) {
    this.buffers = buffers;
    this.stream = stream;
    this.log = log;
    this.publishing = publishing;
    subjects = subjects(stream.config());
    address = new StreamAddress(stream.config().name(), stream.domain());
    atomic =
        new AtomicBatches(
            stream.config(),
            log,
            publishing,
            batches,
            this::abandoned,
            (count, reason) -> drops.dropped(count, reason),
            time -> onDue.accept(time));
    fast =
        new FastBatches(
            stream,
            log,
            publishing,
            batches,
            (count, reason) -> drops.dropped(count, reason),
            time -> onDue.accept(time));
  }

  private static TransformedSubjects subjects(StreamConfig config) {
    return config
        .subjectTransform()
        .filter(any -> !config.isStandby())
        .map(TransformedSubjects::new)
        .orElse(null);
  }

  public void configure(StreamConfig changed) {
    subjects = subjects(changed);
    address = new StreamAddress(changed.name(), stream.domain());
    atomic.configure(changed);
    fast.configure(changed);
  }

  /** Takes what tells the clients of the account. */
  public void advisories(Advisories ofAccount) {
    advisories = ofAccount;
  }

  /** Sets who is told when a batch may have to be abandoned. */
  public void onDue(LongConsumer newListener) {
    onDue = newListener;
  }

  public void onDrop(Drops listener) {
    drops = listener;
  }

  /** What counts the stream's dropped messages, on any thread. */
  public Drops drops() {
    return drops;
  }

  private void abandoned(String batch, String reason) {
    if (advisories != null) {
      String name = stream.name();
      advisories.tell(
          "STREAM.BATCH_ABANDONED." + name,
          "stream_batch_abandoned",
          out -> {
            out.name("stream").value(name).name("batch").value(batch);
            out.name("reason").value(reason);
          });
    }
  }

  /**
   * Takes a publish.
   *
   * @return false if it has to come again once what is in flight is applied
   */
  public boolean publish(Message message, long now, Answers answers) {
    boolean isTaken = take(message, now, answers);
    if (isTaken) {
      publishing.check().reads().guards().clear();
    }
    release();
    return isTaken;
  }

  /** Takes a message of the stream itself. The answer says why it is not stored. */
  public Outcome publishOwn(Message message, Own kind, long now, Answer answer) {
    Message stored = kind == Own.MARKER ? message : transform(message);
    Outcome outcome = publishing.accept(stored, headers.read(stored), kind, now, record, answer);
    if (outcome == Outcome.STORE) {
      log.add(record);
    }
    release();
    return outcome;
  }

  /** Whether a message may have to wait for the validation of its payload. */
  public boolean hasSchema() {
    return StreamSchema.of(stream.config()).isPresent();
  }

  /** Lets go of the last message, or each stream would keep an array of the inbox alive. */
  public void release() {
    headers.release();
    record.release();

    publishing.check().release();
    atomic.release();
    fast.release();
  }

  private boolean take(Message message, long now, Answers answers) {
    Message clean = clean(message);
    if (headers.has(PublishHeader.EXPECTED_STORED) && passesStored(message, answers)) {
      return true;
    }
    boolean isAddressed = StreamAddress.isIn(headers);
    if (isAddressed) {
      if (!address.matches(headers)) {
        answerError(message, ErrorCode.STREAM_NOT_MATCH.with(), answers);
        return true;
      }
      if (addressedCreated != stream.shownCreated()) {
        addressedCreated = stream.shownCreated();
      }
      clean = address.removeFrom(clean, headers, buffers.unaddressed);
      headers.read(clean);
    }
    if (subjects != null) {
      clean = transform(clean);
      headers.read(clean);
    }
    Message asked = FastReply.isIn(message) ? message : withOriginalReply(message);
    boolean isFast = FastReply.isIn(asked);
    boolean getsPubAck =
        message.replyLength() > 0
            && !stream.config().noAck()
            && !isFast
            && !headers.has(PublishHeader.BATCH_ID);
    try {
      if (publishing.check().loadDisplaced(clean, headers, getsPubAck) == Lookup.PENDING) {
        return false;
      }
    } catch (ApiException unreadable) {
      reject(message, unreadable.error(), answers);
      return true;
    }
    long first = publishing.inFlight().next();
    if (isFast) {
      boolean isTaken = fast.take(message, asked, clean, headers, now, answers);
      if (publishing.inFlight().next() > first) {
        lastUnanswered = first;
        tellRenamed(first, message);
      }
      return isTaken;
    }
    Answer answer = answers.next();
    Outcome outcome;
    if (headers.has(PublishHeader.BATCH_ID)) {
      outcome = atomic.take(clean, headers, now, answer);
    } else {
      outcome = publishing.decide(clean, headers, now, record, answer);
      if (outcome == Outcome.STORE) {
        log.add(record);
      }
    }
    if (outcome == Outcome.WAIT) {
      return false;
    }
    long last = publishing.inFlight().next() - 1;
    boolean isAnswered = message.replyLength() > 0 && (isAddressed || !stream.config().noAck());
    if (!headers.has(PublishHeader.BATCH_ID)) {
      if (answer.error() != null) {
        publishing.listener().onRefused(message, last, isAnswered);
      } else if (last >= first) {
        tellRenamed(last, message);
      }
    }
    if (isAnswered) {
      answers.add(stream, message);
      if (last > first && headers.has(PublishHeader.BATCH_ID)) {
        lastUnanswered = last - 1;
      }
    } else if (answer.error() != null) {
      drops.dropped(1, answer.error().reason());
    } else if (last >= first) {
      lastUnanswered = last;
    }
    return true;
  }

  private void tellRenamed(long sequence, Message publish) {
    if (subjects != null) {
      publishing.listener().onRenamed(sequence, publish);
    }
  }

  /**
   * Whether this stream has had the message. A device's publish comes to its stream first, and then
   * to all subscribers, with the stream's time of creation and the sequence that it has got.
   */
  private boolean passesStored(Message publish, Answers answers) {
    String[] parts = headers.text(PublishHeader.EXPECTED_STORED).split(" ", -1);
    if (!MqttHeaders.isOfDevice(publish)
        || parts.length != 3
        || !parts[0].equals(stream.name())
        || !parts[1].equals(Long.toString(stream.shownCreated()))
        || !parts[2].matches("[0-9]{1,18}")) {
      return false;
    }
    long sequence = Long.parseLong(parts[2]);
    if (sequence > 0 && stream.hasApplied(sequence)) {
      answer(publish, sequence, null, answers);
    }
    return true;
  }

  /** As {@link #passesStored}, for a message that is turned away. Allocates. Thread: any. */
  public boolean hasStored(Message publish) {
    String stored =
        MqttHeaders.isOfDevice(publish)
            ? HeaderBlock.value(HeaderBlock.of(publish), "Nats-Expected-Stored")
            : null;
    return stored != null && stored.startsWith(stream.name() + ' ' + addressedCreated + ' ');
  }

  /**
   * What a publish must not overtake. Allocates, so it is only for a stream with a stalled read.
   */
  public PublishOrder order(Message publish) {
    PublishOrder order = new PublishOrder();
    String publisher = PublishOrder.publisher(publish);
    Message stored = transform(clean(publish));
    headers.read(stored);
    Message asked = FastReply.isIn(publish) ? publish : withOriginalReply(publish);
    FastReply reply = new FastReply();
    if (FastReply.isIn(asked) && reply.read(asked)) {
      order.addBatch(reply.id());
      order.addMessage(stored, headers, publisher);
    } else if (headers.has(PublishHeader.BATCH_ID)) {
      order.addBatch(headers.text(PublishHeader.BATCH_ID));
      if (headers.has(PublishHeader.BATCH_COMMIT)) { // until then, nothing is stored
        order.addMessage(stored, headers, publisher);
        atomic
            .staged(headers)
            .forEach(each -> order.addMessage(each, headers.read(each), publisher));
      }
    } else {
      order.addMessage(stored, headers, publisher);
    }
    release();
    return order;
  }

  /** A message with the reply subject that the publisher chose, before any service import. */
  private Message withOriginalReply(Message message) {
    Requester requester = Requester.of(message);
    return requester == null
        ? message
        : imported.wrap(requester.reply()).reply(0, requester.reply().length);
  }

  /** Takes off what is for the server only, and reads the other headers. */
  private Message clean(Message message) {
    Message clean = message;
    byte[] block = message.headerLength() == 0 ? null : PublishHeaders.withoutStatus(message);
    if (block != null) {
      clean = Message.of(message.subject(), message.reply(), block, message.payload());
    }
    if (headers.read(clean).has(PublishHeader.REQUEST_INFO)) {
      block = headers.without(PublishHeader.REQUEST_INFO, clean);
      block = block.length > EMPTY_HEADERS ? block : null;
      clean = Message.of(message.subject(), message.reply(), block, message.payload());
      headers.read(clean);
    }
    return clean;
  }

  /** Gives the message the subject that the stream knows it by. */
  public Message transform(Message message) {
    byte[] subject = subjects == null ? NO_SUBJECT : subjects.of(message, buffers.transforms);
    if (subject.length == 0) {
      return message;
    }
    int headers = message.headerLength();
    int payload = message.payloadLength();
    int length = subject.length + headers + payload;
    Message transformed = buffers.transformed.of(length);
    byte[] bytes = transformed.buffer();
    System.arraycopy(subject, 0, bytes, 0, subject.length);
    int at = subject.length;
    System.arraycopy(message.buffer(), message.headerOffset(), bytes, at, headers);
    System.arraycopy(message.buffer(), message.payloadOffset(), bytes, at + headers, payload);
    transformed.subject(0, at).headers(at, headers);
    return transformed.payload(at + headers, payload);
  }

  /**
   * Whether a publisher is told that its message was turned away. With {@code no_ack}, the reply
   * subject is meant for a service, unless the stream is on standby and takes batches.
   */
  public boolean answers(Message publish) {
    return publish.replyLength() > 0 && (!stream.config().noAck() || stream.config().isStandby());
  }

  /** Tells a publisher that too much waits for the stream already. */
  public void refuse(Message publish) {
    if (!answers(publish)) {
      countDrop(publish, ErrorCode.STREAM_TOO_MANY_REQUESTS.with().description());
      return;
    }
    byte[] body = new Answer().rejected(ErrorCode.STREAM_TOO_MANY_REQUESTS.with()).body(stream);
    byte[] block = "NATS/1.0 429 Too Many Requests\r\n\r\n".getBytes(UTF_8);
    stream.outbox().send(Message.of(publish.reply(), null, block, body));
  }

  /** Tells a publisher "no responders", after which clients try the next leader. */
  public void redirect(Message publish) {
    if (answers(publish) && stream.outbox() != null) {
      byte[] block = "NATS/1.0 503\r\n\r\n".getBytes(UTF_8);
      stream.outbox().send(Message.of(publish.reply(), null, block, new byte[0]));
    } else {
      lostLead(publish);
    }
  }

  /** Counts a publish that this server gives up because it no longer leads the stream. */
  public void lostLead(Message publish) {
    if (!answers(publish)) {
      countDrop(publish, "this server has stopped leading it");
    }
  }

  /** Rejects a publish without looking at it, behind the answers to earlier ones. */
  public void reject(Message publish, ApiError error, Answers answers) {
    publishing.listener().onRefused(publish, publishing.inFlight().next() - 1, answers(publish));
    answerError(publish, error, answers);
  }

  private void answerError(Message publish, ApiError error, Answers answers) {
    if (publish.replyLength() > 0 && !stream.config().noAck()) {
      answers.next().rejected(error);
      answers.add(stream, publish);
    } else {
      countDrop(publish, error.reason());
    }
  }

  private void countDrop(Message publish, String reason) {
    if (!hasStored(publish)) {
      drops.dropped(1, reason);
    }
  }

  /** Answers a request once a sequence is applied, or with an error. Also with {@code no_ack}. */
  public void answer(Message request, long sequence, @Nullable ApiError error, Answers answers) {
    if (request.replyLength() == 0) {
      return;
    }
    if (error == null) {
      answers.next().stored(sequence);
    } else {
      answers.next().rejected(error);
    }
    answers.add(stream, request);
  }

  /** Abandons batches for which nothing came in time; gives when to look again. */
  public long expire(long now) {
    return Math.min(atomic.expire(now), fast.expire(now));
  }

  /** Nothing behind a sequence was stored. */
  public void rejected(long last) {
    fast.rejected(last);
    if (lastUnanswered > last) {
      drops.dropped(lastUnanswered - last, "this server could not commit them");
    }
    lastUnanswered = 0;
  }

  /** The stream is gone. */
  public void close() {
    atomic.close(AtomicBatches.INTERRUPTED);
    fast.close();
  }

  /**
   * Ends the open batches, and writes them for the next leader; atomic ones up to so many bytes.
   */
  public void handOverBatches(Packed to, long maxBytes) {
    fast.handOver(to);
    atomic.handOver(to, maxBytes);
  }

  /** Goes on with the batches that the former leader has written. */
  public void takeOverBatches(Packed from, long now) {
    fast.takeOver(from, now);
    atomic.takeOver(from, now);
    atomic.release();
  }
}
