package io.natrium.jetstream.ingest;

import static io.natrium.jetstream.ingest.PublishHeader.REQUIRED_API_LEVEL;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.jetstream.config.ApiError;
import io.natrium.jetstream.config.ErrorCode;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.config.Versions;
import io.natrium.jetstream.ingest.Publishing.Outcome;
import io.natrium.shared.log.Packed;
import io.natrium.shared.log.Record;
import io.natrium.shared.log.RecordLog;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.session.Message;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongConsumer;

/**
 * The fast batches of a stream that are open. Each of their messages is stored for itself; an
 * acknowledgement comes after so many, which tells the publisher how fast it may go on. Owner: the
 * shard.
 */
final class FastBatches {

  private static final int LONGEST_ID = 64;

  private final PublishTarget stream;
  private final RecordLog log;
  private final Publishing publishing;
  private final OpenBatches all;
  private final Ingest.Drops drops;
  private final LongConsumer onDue;

  /** The one that nothing has come for longest is the first. */
  private final Map<ByteKey, FastBatch> open = new LinkedHashMap<>(4, 0.75f, true);

  private final ByteKey probe = new ByteKey();
  private final FastReply reply = new FastReply();
  private final Record record = new Record();

  /** What would become of a message by itself. */
  private final Answer single = new Answer();

  FastBatches(
      PublishTarget stream,
      RecordLog log,
      Publishing publishing,
      OpenBatches all,
      Ingest.Drops drops,
      LongConsumer onDue) {
    this.stream = stream;
    this.log = log;
    this.publishing = publishing;
    this.all = all;
    this.drops = drops;
    this.onDue = onDue;
  }

  /** Lets go of the last message, whose array may be large. */
  void release() {
    record.release();
    probe.release();
    reply.release();
  }

  void configure(StreamConfig changed) {
    if (!changed.allowBatched()) {
      close();
    }
  }

  /**
   * Takes a message of a batch.
   *
   * @param received as it came, with its reply
   * @param asked has the reply subject that places it in its batch
   * @param message what is to be stored of it
   * @return false if it has to come again once what is in flight is applied
   */
  boolean take(
      Message received,
      Message asked,
      Message message,
      PublishHeaders headers,
      long now,
      Answers answers) {
    boolean isValid = reply.read(asked);
    ApiError error = check(message, isValid);
    FastBatch batch = error == null ? open.get(reply.id(probe)) : null;
    if (error == null && batch == null) {
      error = reply.sequence() == 1 ? open(now) : ErrorCode.BATCH_PUBLISH_UNKNOWN_BATCH_ID.with();
      batch = open.get(reply.id(probe));
    }
    if (error == null
        && headers.has(REQUIRED_API_LEVEL)
        && headers.number(REQUIRED_API_LEVEL) > Versions.LEVEL) {
      close(batch);
      error = ErrorCode.REQUIRED_API_LEVEL.with();
    }
    if (error != null) {
      if (!stream.config().noAck()) {
        answers.next().rejected(error);
        answers.add(stream, received);
      } else if (!isValid || !(reply.isPing() || reply.isEnd())) {
        drops.dropped(1, error.reason());
      }
      return true;
    }
    batch.active(now);
    if (reply.isPing()) {
      ping(batch, received, answers);
      return true;
    }
    return add(batch, received, message, headers, now, answers);
  }

  /** What can be said of a message without its batch, null if nothing is wrong. */
  private ApiError check(Message message, boolean isValid) {
    StreamConfig config = stream.config();
    if (config.sealed()) {
      return ErrorCode.STREAM_SEALED.with();
    }
    ApiError tooLarge = publishing.check().size(message);
    if (tooLarge != null) {
      return tooLarge;
    }
    if (!config.allowBatched()) {
      return ErrorCode.BATCH_PUBLISH_DISABLED.with();
    }
    if (!isValid) {
      return ErrorCode.BATCH_PUBLISH_INVALID_PATTERN.with();
    }
    return reply.idLength() > LONGEST_ID ? ErrorCode.BATCH_PUBLISH_INVALID_BATCH_ID.with() : null;
  }

  private ApiError open(long now) {
    if (open.size() >= all.limits().fastOfStream() || !all.openFast()) {
      return ErrorCode.BATCH_PUBLISH_TOO_MANY_INFLIGHT.with();
    }
    open.put(ByteKey.copy(reply.id(probe)), new FastBatch(reply, open.size()));
    onDue.accept(now + all.limits().timeoutNanos());
    return null;
  }

  private void ping(FastBatch batch, Message received, Answers answers) {
    if (reply.sequence() > batch.last()) {
      tellGap(batch.last() + 1, reply.sequence() + 1, received, answers);
      if (!batch.allowsGaps()) {
        end(batch, received, answers);
        return;
      }
      batch.last(reply.sequence());
      batch.isDue(open.size());
    }
    acknowledge(batch, batch.acknowledged(), received, answers);
  }

  private boolean add(
      FastBatch batch,
      Message received,
      Message message,
      PublishHeaders headers,
      long now,
      Answers answers) {
    long sequence = reply.sequence();
    long expected = batch.last() + 1;
    boolean goesOn = sequence == expected || sequence > expected && batch.allowsGaps();
    Outcome outcome = Outcome.ANSWER;
    if (goesOn && !reply.isEnd()) {
      outcome = publishing.decide(message, headers, now, record, single);
      if (outcome == Outcome.WAIT) {
        return false;
      }
    }
    if (sequence != expected) {
      tellGap(expected, sequence, received, answers);
    }
    if (!goesOn || reply.isEnd()) {
      batch.last(goesOn ? sequence - 1 : batch.last());
      end(batch, received, answers);
      return true;
    }
    batch.last(sequence);
    if (sequence == 1 && !reply.isLast() && !stream.config().noAck()) {
      acknowledge(batch, 0, received, answers);
    }
    if (outcome == Outcome.STORE) {
      log.add(record);
      batch.stored(single.sequence);
    } else if (!single.isDuplicate()) {
      return refuse(batch, received, answers);
    }
    boolean isFirst = sequence == 1 && !batch.allowsGaps();
    if (outcome != Outcome.STORE && isFirst && reply.isLast()) {
      close(batch);
      answers.next().duplicate(single.sequence, batch.id(), 1);
      answers.add(stream, received);
      return true;
    }
    if ((outcome != Outcome.STORE || !reply.isLast()) && batch.isDue(open.size())) {
      acknowledge(batch, batch.acknowledged(), received, answers);
    }
    if (reply.isLast()) {
      end(batch, received, answers);
    }
    return true;
  }

  /** Tells why a message is not stored, which ends a batch that allows no gaps. */
  private boolean refuse(FastBatch batch, Message received, Answers answers) {
    if (batch.last() == 1 && !batch.allowsGaps()) {
      close(batch);
      answers.next().rejected(single.error());
      answers.add(stream, received);
      return true;
    }
    JsonOut out = new JsonOut().beginObject().name("type").value("err");
    out.name("seq").value(batch.last()).name("error");
    tell(Answer.write(single.error(), out).endObject().bytes(), 0, received, answers);
    if (!batch.allowsGaps() || reply.isLast()) {
      batch.last(batch.last() - 1);
      end(batch, received, answers);
    }
    return true;
  }

  private void tell(byte[] body, long behind, Message received, Answers answers) {
    answers.next().saying(body, behind);
    answers.add(stream, received);
  }

  private void tellGap(long expected, long came, Message received, Answers answers) {
    String gap = "{\"type\":\"gap\",\"last_seq\":" + expected + ",\"seq\":" + came + '}';
    tell(gap.getBytes(US_ASCII), 0, received, answers);
  }

  /** Says up to which message all is stored, once it is. */
  private void acknowledge(FastBatch batch, long upTo, Message received, Answers answers) {
    String body = "{\"type\":\"ack\",\"seq\":" + upTo + ",\"msgs\":" + batch.flow() + '}';
    tell(body.getBytes(US_ASCII), upTo == 0 ? 0 : batch.stored(), received, answers);
  }

  private void end(FastBatch batch, Message received, Answers answers) {
    close(batch);
    answers.next().committed(batch.stored(), batch.id(), batch.last());
    answers.add(stream, received);
  }

  private void close(FastBatch batch) {
    if (open.values().remove(batch)) {
      all.closeFast();
    }
  }

  /** Ends all, because the stream is gone or takes none any more. */
  void close() {
    List.copyOf(open.values()).forEach(this::close);
  }

  /** Forgets the batches for which nothing came in time; gives when to look again. */
  long expire(long now) {
    long timeout = all.limits().timeoutNanos();
    while (!open.isEmpty()) {
      FastBatch first = open.values().iterator().next();
      if (first.active() + timeout > now) {
        return first.active() + timeout;
      }
      close(first);
    }
    return PublishTarget.NEVER;
  }

  /** Nothing behind a sequence was stored: ends the batches that count on it. */
  void rejected(long last) {
    for (FastBatch batch : List.copyOf(open.values())) {
      if (batch.stored() > last) {
        close(batch);
      }
    }
  }

  /** Writes the open batches for the next leader, and ends them. */
  void handOver(Packed to) {
    open.values()
        .forEach(
            batch -> {
              to.putFlag(true);
              batch.write(to);
            });
    to.putFlag(false);
    close();
  }

  /** Goes on with the batches of the former leader, as far as the limits here allow. */
  void takeOver(Packed from, long now) {
    close();
    while (from.getFlag()) {
      FastBatch batch = new FastBatch(from);
      byte[] id = batch.id().getBytes(UTF_8);
      ByteKey key = new ByteKey(id, 0, id.length);
      if (!open.containsKey(key) && all.openFast()) {
        batch.active(now);
        open.put(key, batch);
        onDue.accept(now + all.limits().timeoutNanos());
      }
    }
  }
}
