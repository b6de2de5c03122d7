package io.natrium.jetstream.direct;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.jetstream.config.ApiException;
import io.natrium.jetstream.config.Versions;
import io.natrium.jetstream.ingest.Receiver;
import io.natrium.jetstream.messages.ReadResult;
import io.natrium.jetstream.messages.StoredMessages;
import io.natrium.jetstream.messages.StreamMessages;
import io.natrium.jetstream.messages.Timestamp;
import io.natrium.jetstream.stream.Stream;
import io.natrium.shared.log.Record;
import io.natrium.spi.json.JsonException;
import io.natrium.spi.session.HeaderBlock;
import io.natrium.spi.session.Message;
import io.natrium.spi.subject.Subjects;
import java.util.List;
import java.util.concurrent.Executor;

/**
 * Answers requests for messages of a stream that go to the stream itself and not to the API. Owner:
 * the shard.
 */
public final class DirectGets implements Receiver {

  /** Where the subject of a message begins in a request, as a token. */
  private static final int SUBJECT_TOKEN = 5;

  private static final int MOST_SUBJECTS = 1024;

  /** Bytes that answers take where the request sets no limit. */
  private static final int MOST_BYTES = 64 << 20;

  /** Messages that are sent before others have their turn. */
  private static final int AT_ONCE = 500;

  /** Not 404 and not 503, which clients take for "no such message" and "no such stream". */
  private static final String UNREADABLE = "500 Message Cannot Be Read At The Moment";

  private final Stream stream;
  private final StreamMessages messages;
  private final Executor shard;
  private final byte[] name;
  private final DirectAnswer answer = new DirectAnswer();
  private final Record record = new Record();

  /**
   * Begins to answer.
   *
   * @param shard runs what is left of a long answer
   */
  public DirectGets(Stream stream, Executor shard) {
    this.stream = stream;
    this.messages = stream.messages();
    this.shard = shard;
    name = stream.name().getBytes(UTF_8);
  }

  @Override
  public void receive(Message request, long now) {
    if (request.replyLength() == 0) {
      return;
    }
    if (!mayAnswer()) {
      stream.replica().turnAway(request);
      return;
    }
    if (sendPlain(plainSequence(request), request)) {
      return;
    }
    byte[] reply = DirectAnswer.reply(request);
    String problem;
    try {
      problem =
          Versions.suffice(HeaderBlock.of(request))
              ? answer(request, reply)
              : "412 Required Api Level";
    } catch (ApiException unreadable) {
      problem = UNREADABLE;
    }
    if (problem != null && mayAnswer()) { // "not found" may come from damage to this replica
      reply(answer.status(reply, problem));
    }
  }

  @Override
  public boolean tryAnswer(Message request) {
    long sequence = request.replyLength() > 0 && mayAnswer() ? plainSequence(request) : 0;
    return sequence != 0 && messages.isCached(sequence) && sendPlain(sequence, request);
  }

  /**
   * The message that a request names by a sequence or a literal subject alone, as nearly all do; 0
   * for other requests. Allocates nothing.
   */
  private long plainSequence(Message request) {
    if (request.headerLength() > 0) {
      return 0;
    }
    int at = subjectOffset(request);
    int length = request.subjectOffset() + request.subjectLength() - at;
    if (length <= 0) {
      return DirectRequest.sequenceAlone(request);
    }
    return request.payloadLength() > 0 || Subjects.hasWildcard(request.buffer(), at, length)
        ? 0
        : messages.last(request.buffer(), at, length);
  }

  private boolean sendPlain(long sequence, Message request) {
    if (sequence == 0 || messages.read(sequence, record) != ReadResult.FOUND) {
      return false;
    }
    reply(answer.message(request, name, record));
    return true;
  }

  private void reply(Message message) {
    stream.outbox().send(message);
    answer.release();
  }

  private boolean mayAnswer() {
    return stream.isLatest() || stream.replica().takesGets() && stream.replica().sharesGets();
  }

  /** Answers; gives what is wrong with the request, or null. */
  private String answer(Message message, byte[] reply) {
    String subject = subject(message);
    boolean hasBody = message.payloadLength() > 0;
    if (subject == null && !hasBody) {
      return "408 Empty Request";
    }
    DirectRequest request = null;
    try {
      request = hasBody ? DirectRequest.read(message) : null;
    } catch (JsonException e) {
      return "408 Malformed Request";
    }
    if (subject != null) {
      boolean asksMore =
          hasBody && (!request.isEmpty() || request.batch() != 0 || request.upToSequence() != 0);
      if (subject.isEmpty() || asksMore || hasBody && request.upToTime().isPresent()) {
        return "408 Bad Request";
      }
      request = DirectRequest.lastOf(subject, hasBody && request.noHeaders());
    } else if (request.isEmpty()) {
      return "408 Empty Request";
    } else if (request.isContradictory()) {
      return "408 Bad Request";
    }
    return request.multiLast().isEmpty() ? get(request, reply) : getLasts(request, reply);
  }

  /** The subject of the wanted message at the end of that of the request, null if it has none. */
  private static String subject(Message request) {
    int at = subjectOffset(request);
    int end = request.subjectOffset() + request.subjectLength();
    return at >= end ? null : new String(request.buffer(), at, end - at, UTF_8);
  }

  private static int subjectOffset(Message request) {
    int at = request.subjectOffset();
    int end = at + request.subjectLength();
    for (int token = 0; token < SUBJECT_TOKEN; token++) {
      while (at < end && request.buffer()[at] != '.') {
        at++;
      }
      at++;
    }
    return at;
  }

  private String get(DirectRequest request, byte[] reply) {
    if (!request.lastOf().isEmpty()) {
      return send(messages.last(request.lastOf()), request, reply);
    }
    long from = request.sequence();
    if (request.since().isPresent()) {
      from = messages.firstSince(Timestamp.nanos(request.since().get()));
      if (from == 0) {
        from = messages.lastSequence() + 1;
      }
    }
    boolean isNext = !request.nextOf().isEmpty();
    StoredMessages.Filter filter = messages.choice(isNext ? List.of(request.nextOf()) : List.of());
    if (request.batch() == 0) {
      return send(isNext ? messages.next(from, filter) : from, request, reply);
    }
    long first = messages.next(from, filter);
    if (first == 0) {
      return "404 Message Not Found";
    }
    new Batch(request, reply, filter, messages.count(from, filter)).send(first);
    return null;
  }

  private String send(long sequence, DirectRequest request, byte[] reply) {
    if (sequence == 0 || !messages.readOrFail(sequence, record)) {
      return "404 Message Not Found";
    }
    reply(
        request.noHeaders()
            ? answer.payload(reply, record)
            : answer.message(reply, name, record, -1, 0));
    return null;
  }

  /** An answer of several messages, which may take more than one turn. */
  private final class Batch {

    private final DirectRequest request;
    private final byte[] reply;
    private final StoredMessages.Filter filter;
    private final long mostBytes;
    private long pending;
    private long last;
    private long bytes;
    private int sent;

    Batch(DirectRequest request, byte[] reply, StoredMessages.Filter filter, long pending) {
      this.request = request;
      this.reply = reply;
      this.filter = filter;
      this.pending = pending;
      mostBytes = request.maxBytes() == 0 ? MOST_BYTES : request.maxBytes();
    }

    void send(long first) {
      long next = first;
      for (int left = AT_ONCE; next != 0 && isWanted(); left--) {
        if (left == 0) {
          long rest = next;
          shard.execute(() -> send(rest));
          return;
        }
        ReadResult read = messages.read(next, record);
        if (read == ReadResult.FOUND) {
          send(record);
        } else if (messages.awaitsRepair()) {
          return;
        } else if (read == ReadResult.FAILED) {
          reply(answer.status(reply, UNREADABLE));
          return;
        }
        next = messages.next(next + 1, filter);
      }
      String end = "204 EOB\r\nNats-Num-Pending: " + pending + "\r\nNats-Last-Sequence: " + last;
      reply(answer.status(reply, end));
    }

    private boolean isWanted() {
      return sent < request.batch() && bytes < mostBytes;
    }

    private void send(Record message) {
      if (request.noHeaders()) {
        reply(answer.payload(reply, message));
      } else {
        pending = Math.max(0, pending - 1);
        reply(answer.message(reply, name, message, pending, last));
      }
      last = message.sequence();
      bytes += size(message.message());
      sent++;
    }
  }

  private static long size(Message message) {
    return (long) message.subjectLength() + message.headerLength() + message.payloadLength();
  }

  private String getLasts(DirectRequest request, byte[] reply) {
    long upTo = request.upToSequence();
    if (request.upToTime().isPresent()) {
      long behind = messages.firstSince(Timestamp.nanos(request.upToTime().get()));
      upTo = behind == 0 ? messages.lastSequence() : behind - 1;
      if (upTo < messages.firstSequence()) {
        return "404 No Results";
      }
    }
    if (upTo == 0) {
      upTo = messages.lastSequence();
    }
    long[] lasts = messages.lasts(request.multiLast(), upTo, MOST_SUBJECTS + 1);
    if (lasts.length > MOST_SUBJECTS) {
      return "413 Too Many Results";
    }
    if (lasts.length == 0) {
      return "404 No Results";
    }
    sendLasts(request, reply, lasts, upTo);
    return null;
  }

  private void sendLasts(DirectRequest request, byte[] reply, long[] lasts, long upTo) {
    long most = request.maxBytes() == 0 ? MOST_BYTES : request.maxBytes();
    long pending = lasts.length;
    long last = 0;
    long bytes = 0;
    int sent = 0;
    for (long sequence : lasts) {
      pending--;
      if (sequence < request.sequence() || !messages.readOrFail(sequence, record)) {
        if (messages.awaitsRepair()) {
          return;
        }
        continue;
      }
      reply(answer.message(reply, name, record, pending, last));
      last = sequence;
      bytes += size(record.message());
      if (bytes >= most || ++sent == request.batch()) {
        break;
      }
    }
    String end =
        "204 EOB\r\nNats-Num-Pending: "
            + pending
            + "\r\nNats-Last-Sequence: "
            + last
            + "\r\nNats-UpTo-Sequence: "
            + upTo;
    reply(answer.status(reply, end));
  }
}
