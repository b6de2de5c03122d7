package io.natrium.jetstream.direct;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.jetstream.config.ApiError;
import io.natrium.jetstream.config.ApiException;
import io.natrium.jetstream.config.Reads;
import io.natrium.jetstream.config.Versions;
import io.natrium.jetstream.direct.WaitingGets.Lane;
import io.natrium.jetstream.direct.WaitingGets.Rest;
import io.natrium.jetstream.ingest.Receiver;
import io.natrium.jetstream.messages.ReadResult;
import io.natrium.jetstream.messages.StoredMessages;
import io.natrium.jetstream.messages.StreamMessages;
import io.natrium.jetstream.messages.Timestamp;
import io.natrium.jetstream.objects.VersionGets;
import io.natrium.jetstream.shard.Shard;
import io.natrium.jetstream.stream.Stream;
import io.natrium.shared.log.Record;
import io.natrium.spi.account.ReadLimit;
import io.natrium.spi.json.JsonException;
import io.natrium.spi.session.HeaderBlock;
import io.natrium.spi.session.Message;
import io.natrium.spi.subject.Subjects;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers requests for messages of a stream that go to the stream itself and not to the API. Owner:
 * the shard.
 */
public final class DirectGets implements Receiver, WaitingGets.Answerer {

  private static final Logger LOG = LoggerFactory.getLogger(DirectGets.class);

  /** Where the subject of a message begins in a request, as a token. */
  private static final int SUBJECT_TOKEN = 5;

  private static final int MOST_SUBJECTS = 1024;

  /** Bytes that answers take where the request sets no limit. */
  private static final int MOST_BYTES = 64 << 20;

  /** Messages that are sent before others have their turn. */
  private static final int AT_ONCE = 500;

  /** Steps that a search takes before others have their turn. */
  private static final long SEARCH_STEPS = 1 << 20;

  private static final String NOT_FOUND = "404 Message Not Found";

  /** What a get would be told that came a moment later, when the stream has unsubscribed. */
  private static final String NO_RESPONDERS = "503";

  /** Not 404 and not 503, which clients take for "no such message" and "no such stream". */
  private static final String UNREADABLE = "500 Message Cannot Be Read At The Moment";

  private final Stream stream;
  private final StreamMessages messages;
  private final WaitingGets waiting;
  private final byte[] name;
  private final DirectAnswer answer = new DirectAnswer();
  private final Record record = new Record();

  /** Begins to answer. */
  public DirectGets(Stream stream, Shard shard) {
    this.stream = stream;
    this.messages = stream.messages();
    waiting = new WaitingGets(shard, this);
    name = stream.name().getBytes(UTF_8);
  }

  @Override
  public void receive(Message request, long now) {
    if (request.replyLength() > 0) {
      waiting.receive(request);
    }
  }

  @Override
  public Rest answer(Message request, Lane lane) {
    try {
      return answer(request, lane, false);
    } catch (RuntimeException | Error e) {
      failed(DirectAnswer.reply(request), e);
      return null;
    }
  }

  /**
   * Begins to answer.
   *
   * @param isLoaded whether the last messages that it asks for have just been loaded
   */
  private Rest answer(Message request, Lane lane, boolean isLoaded) {
    if (!mayAnswer()) {
      return status(request, NO_RESPONDERS);
    }
    long sequence = plainSequence(request);
    try {
      if (sequence == 0) {
        return Versions.suffice(HeaderBlock.of(request))
            ? parse(request, lane, isLoaded)
            : status(request, "412 Required Api Level");
      }
      if (!messages.load(sequence, lane.wake)) {
        return again(request);
      }
      if (!messages.readOrFail(sequence, record)) {
        return status(request, NOT_FOUND);
      }
      reply(answer.message(request, name, record));
      return null;
    } catch (ApiException unreadable) {
      return status(request, UNREADABLE);
    }
  }

  /** Starts over with a request after a load. */
  private Rest again(Message request) {
    Message copy = request.copy();
    return lane -> answer(copy, lane);
  }

  /** Answers with what is wrong, which leaves no rest. */
  private Rest status(Message request, String problem) {
    // "Not found" may come from damage to this replica, or from the deletion of the stream.
    reply(answer.status(DirectAnswer.reply(request), mayAnswer() ? problem : NO_RESPONDERS));
    return null;
  }

  @Override
  public boolean tryAnswer(Message request) {
    return waiting.isEmpty() && request.replyLength() > 0 && answerFromCache(request);
  }

  @Override
  public boolean answerFromCache(Message request) {
    try {
      long sequence = mayAnswer() ? plainSequence(request) : 0;
      return sequence != 0 && messages.isCached(sequence) && sendPlain(sequence, request);
    } catch (RuntimeException | Error e) {
      failed(DirectAnswer.reply(request), e);
      return true;
    }
  }

  @Override
  public void prefetch(Message request) {
    messages.load(plainSequence(request), () -> {}); // its turn finds it in the cache
  }

  @Override
  public void refuse(Message request) {
    status(request, "429 Too Many Requests");
  }

  @Override
  public void fail(Message request, ApiError error) {
    if (request.replyLength() > 0) {
      status(request, UNREADABLE);
    }
  }

  @Override
  public void failed(byte[] reply, Throwable cause) {
    LOG.error("A direct get from '{} > {}' failed", stream.account(), stream.name(), cause);
    abort(reply);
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
    if (messages.read(sequence, record) != ReadResult.FOUND) {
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
    return stream.lifecycle().servesClients()
        && (stream.isLatest() || stream.replica().takesGets() && stream.replica().sharesGets());
  }

  private Rest parse(Message message, Lane lane, boolean isLoaded) {
    String subject = subject(message);
    boolean hasBody = message.payloadLength() > 0;
    if (subject == null && !hasBody) {
      return status(message, "408 Empty Request");
    }
    DirectRequest request = null;
    try {
      request = hasBody ? DirectRequest.read(message) : null;
    } catch (JsonException e) {
      return status(message, "408 Malformed Request");
    }
    if (subject != null) {
      boolean asksMore =
          hasBody && (!request.isEmpty() || request.batch() != 0 || request.upToSequence() != 0);
      if (subject.isEmpty() || asksMore || hasBody && request.upToTime().isPresent()) {
        return status(message, "408 Bad Request");
      }
      request = DirectRequest.lastOf(subject, hasBody && request.noHeaders());
    } else if (request.isEmpty()) {
      return status(message, "408 Empty Request");
    } else if (request.isContradictory()) {
      return status(message, "408 Bad Request");
    }
    try {
      Optional<ReadLimit> limit = ReadLimit.in(HeaderBlock.of(message));
      if (limit.isPresent()) {
        new Reads(limit.get()).require(request.subjectsRead());
      }
    } catch (ApiException refusal) {
      return status(message, Reads.status(refusal));
    }
    return request.multiLast().isEmpty()
        ? get(message, request, lane)
        : getLasts(message, request, lane, isLoaded);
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

  private Rest get(Message message, DirectRequest request, Lane lane) {
    if (!request.lastOf().isEmpty()) {
      long last = messages.last(request.lastOf());
      return last == 0 ? sendVersions(message, request, lane) : send(last, message, request, lane);
    }
    long from = request.sequence();
    if (request.since().isPresent()) {
      from = messages.firstSince(Timestamp.nanos(request.since().get()), lane.wake);
      if (from == StoredMessages.LOADING) {
        return again(message);
      }
      if (from == 0) {
        from = messages.lastSequence() + 1;
      }
    }
    boolean isNext = !request.nextOf().isEmpty();
    StoredMessages.Filter filter = messages.choice(isNext ? List.of(request.nextOf()) : List.of());
    if (request.batch() == 0 && !isNext) {
      return send(from, message, request, lane);
    }
    return search(from, filter, message, request, lane);
  }

  /** Searches, in several turns if that takes long or needs the disk, and begins to answer. */
  private Rest search(
      long from, StoredMessages.Filter filter, Message message, DirectRequest request, Lane lane) {
    long first = messages.seek(from, filter, SEARCH_STEPS);
    if (first < 0) {
      awaitSearch(lane);
    }
    if (first < 0 || first > 0 && !messages.load(first, lane.wake)) {
      Message copy = message.copy();
      return later -> searchOn(Math.abs(first), filter, copy, request, later);
    }
    if (first > 0 && request.batch() == 0) {
      return send(first, message, request, lane);
    }
    if (first == 0) {
      return status(message, NOT_FOUND);
    }
    byte[] reply = DirectAnswer.reply(message);
    return new Batch(request, reply, filter, first, messages.count(from, filter)).resume(lane);
  }

  private Rest searchOn(
      long from, StoredMessages.Filter filter, Message message, DirectRequest request, Lane lane) {
    if (!mayAnswer()) {
      return status(message, NO_RESPONDERS);
    }
    try {
      return search(from, filter, message, request, lane);
    } catch (ApiException unreadable) {
      return status(message, UNREADABLE);
    }
  }

  /** Has a lane woken when the search that has just stopped can go on. */
  private void awaitSearch(Lane lane) {
    if (messages.loadIndex(lane.wake)) {
      lane.wakeSoon();
    }
  }

  private Rest send(long sequence, Message message, DirectRequest request, Lane lane) {
    if (sequence != 0 && !messages.load(sequence, lane.wake)) {
      return again(message);
    }
    if (sequence == 0 || !messages.readOrFail(sequence, record)) {
      return status(message, NOT_FOUND);
    }
    return sendRecord(message, request);
  }

  /** A subject without a message may be the name of an object's versions. */
  private Rest sendVersions(Message message, DirectRequest request, Lane lane) {
    long made = VersionGets.last(messages, request.lastOf(), lane.wake, record);
    if (made == StoredMessages.LOADING) {
      return again(message);
    }
    return made == 0 ? status(message, NOT_FOUND) : sendRecord(message, request);
  }

  private Rest sendRecord(Message message, DirectRequest request) {
    Optional<ReadLimit> limit = ReadLimit.in(HeaderBlock.of(message));
    if (limit.isPresent() && !limit.get().covers(record.message().subject())) {
      return status(message, Reads.status(Reads.refusal(record.sequence())));
    }
    byte[] reply = DirectAnswer.reply(message);
    reply(
        request.noHeaders()
            ? answer.payload(reply, record)
            : answer.message(reply, name, record, -1, 0));
    return null;
  }

  /** Ends an answer of several messages early. */
  private Rest abort(byte[] reply) {
    reply(answer.status(reply, UNREADABLE));
    return null;
  }

  /** An answer of several messages, which may take more than one turn. */
  private final class Batch implements Rest {

    private final DirectRequest request;
    private final byte[] reply;
    private final StoredMessages.Filter filter;

    /** The next message, or minus the sequence from which to search for it. */
    private long next;

    private long pending;
    private long last;
    private long bytes;
    private int sent;

    Batch(
        DirectRequest request,
        byte[] reply,
        StoredMessages.Filter filter,
        long first,
        long pending) {
      this.request = request;
      this.reply = reply;
      this.filter = filter;
      this.pending = pending;
      next = first;
    }

    @Override
    public Rest resume(Lane lane) {
      if (!mayAnswer()) {
        return abort(reply);
      }
      for (int left = AT_ONCE; next != 0 && isWanted(); left--) {
        if (left == 0) {
          lane.wakeSoon();
          return this;
        }
        next = next < 0 ? messages.seek(-next, filter, SEARCH_STEPS) : next;
        if (next == 0) {
          break;
        }
        if (next < 0) {
          awaitSearch(lane);
          return this;
        }
        if (!messages.load(next, lane.wake)) {
          return this;
        }
        ReadResult read = messages.read(next, record);
        if (read == ReadResult.FOUND) {
          send(record);
        } else if (read == ReadResult.FAILED || messages.awaitsRepair()) {
          return abort(reply);
        }
        next = -(next + 1);
      }
      String end = "204 EOB\r\nNats-Num-Pending: " + pending + "\r\nNats-Last-Sequence: " + last;
      reply(answer.status(reply, end));
      return null;
    }

    private boolean isWanted() {
      return sent < request.batch() && bytes < maxBytes(request);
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

  private static long maxBytes(DirectRequest request) {
    return request.maxBytes() == 0 ? MOST_BYTES : request.maxBytes();
  }

  private static long size(Message message) {
    return (long) message.subjectLength() + message.headerLength() + message.payloadLength();
  }

  private Rest getLasts(Message message, DirectRequest request, Lane lane, boolean isLoaded) {
    long upTo = request.upToSequence();
    if (request.upToTime().isPresent()) {
      long behind = messages.firstSince(Timestamp.nanos(request.upToTime().get()), lane.wake);
      if (behind == StoredMessages.LOADING) {
        return again(message);
      }
      upTo = behind == 0 ? messages.lastSequence() : behind - 1;
      if (upTo < messages.firstSequence()) {
        return status(message, "404 No Results");
      }
    }
    if (upTo == 0) {
      upTo = messages.lastSequence();
    }
    long[] lasts = messages.lasts(request.multiLast(), upTo, MOST_SUBJECTS + 1);
    if (lasts.length > MOST_SUBJECTS) {
      return status(message, "413 Too Many Results");
    }
    if (lasts.length == 0) {
      return status(message, "404 No Results");
    }
    // The answer shows one moment, so it is chosen again once all of its messages are loaded.
    long[] wanted =
        LongStream.of(lasts)
            .filter(sequence -> sequence >= request.sequence())
            .limit(request.batch() > 0 ? request.batch() : Long.MAX_VALUE)
            .toArray();
    int loading = isLoaded ? wanted.length : load(wanted, 0, lane);
    return loading < wanted.length
        ? loadRest(message.copy(), wanted, loading + 1)
        : new Lasts(request, DirectAnswer.reply(message), lasts, upTo).resume(lane);
  }

  /** Returns the index of the message that it waits for, or the length if all are loaded. */
  private int load(long[] sequences, int from, Lane lane) {
    int at = from;
    while (at < sequences.length && messages.load(sequences[at], lane.wake)) {
      at++;
    }
    return at;
  }

  private Rest loadRest(Message request, long[] sequences, int from) {
    return lane -> {
      int loading = load(sequences, from, lane);
      return loading < sequences.length
          ? loadRest(request, sequences, loading + 1)
          : answer(request, lane, true);
    };
  }

  /** An answer with the last messages of subjects. It waits only if the cache cannot hold them. */
  private final class Lasts implements Rest {

    private final DirectRequest request;
    private final byte[] reply;
    private final long[] lasts;
    private final long upTo;
    private int passed;
    private long last;
    private long bytes;
    private int sent;

    Lasts(DirectRequest request, byte[] reply, long[] lasts, long upTo) {
      this.request = request;
      this.reply = reply;
      this.lasts = lasts;
      this.upTo = upTo;
    }

    @Override
    public Rest resume(Lane lane) {
      if (!mayAnswer()) {
        return abort(reply);
      }
      while (passed < lasts.length) {
        long sequence = lasts[passed];
        if (sequence < request.sequence()) {
          passed++;
          continue;
        }
        if (!messages.load(sequence, lane.wake)) {
          return this;
        }
        passed++;
        ReadResult read = messages.read(sequence, record);
        if (read == ReadResult.FOUND) {
          reply(answer.message(reply, name, record, lasts.length - passed, last));
          last = sequence;
          bytes += size(record.message());
          if (bytes >= maxBytes(request) || ++sent == request.batch()) {
            break;
          }
        } else if (read != ReadResult.CORRUPT) {
          return abort(reply); // a subject whose message was replaced must not look empty
        }
      }
      String end =
          "204 EOB\r\nNats-Num-Pending: "
              + (lasts.length - passed)
              + "\r\nNats-Last-Sequence: "
              + last
              + "\r\nNats-UpTo-Sequence: "
              + upTo;
      reply(answer.status(reply, end));
      return null;
    }
  }
}
