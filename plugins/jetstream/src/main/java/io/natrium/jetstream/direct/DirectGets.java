package io.natrium.jetstream.direct;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.jetstream.config.ApiError;
import io.natrium.jetstream.config.ApiException;
import io.natrium.jetstream.config.ErrorCode;
import io.natrium.jetstream.config.Reads;
import io.natrium.jetstream.config.Versions;
import io.natrium.jetstream.direct.WaitingGets.Rest;
import io.natrium.jetstream.heap.CappedHeap;
import io.natrium.jetstream.index.Cursor;
import io.natrium.jetstream.index.Lookup;
import io.natrium.jetstream.index.ReadQueue;
import io.natrium.jetstream.index.SubjectIndex;
import io.natrium.jetstream.index.Waiter;
import io.natrium.jetstream.ingest.Receiver;
import io.natrium.jetstream.messages.MessageCount;
import io.natrium.jetstream.messages.MessageQueries;
import io.natrium.jetstream.messages.MessageReader;
import io.natrium.jetstream.messages.NextMessage;
import io.natrium.jetstream.messages.ReadResult;
import io.natrium.jetstream.messages.StoredMessages;
import io.natrium.jetstream.messages.Timestamp;
import io.natrium.jetstream.objects.LastGet;
import io.natrium.jetstream.shard.Shard;
import io.natrium.jetstream.stream.Stream;
import io.natrium.jetstream.work.WorkMeter;
import io.natrium.shared.log.Record;
import io.natrium.spi.json.JsonException;
import io.natrium.spi.session.HeaderBlock;
import io.natrium.spi.session.Message;
import io.natrium.spi.subject.Subjects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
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

  /** Bytes that answers take where the request sets no limit. */
  private static final int MOST_BYTES = 64 << 20;

  /** Messages that are sent before others have their turn. */
  private static final int AT_ONCE = 500;

  /** Likewise in bytes. */
  private static final int BYTES_AT_ONCE = 1 << 20;

  /** An answer of more bytes waits until the connections have room for it. */
  private static final int LARGE_ANSWER = 64 << 10;

  private static final long ROOM_CHECK_MILLIS = 5;
  private static final int LONG_REQUEST = 1 << 10;

  private static final String NOT_FOUND = "404 Message Not Found";

  /** What a get would be told that came a moment later, when the stream has unsubscribed. */
  private static final String NO_RESPONDERS = "503";

  /** Not 404 and not 503, which clients take for "no such message" and "no such stream". */
  private static final String UNREADABLE = "500 Message Cannot Be Read At The Moment";

  private final Stream stream;
  private final Shard shard;
  private final MessageQueries messages;
  private final MessageReader reader;
  private final WaitingGets waiting;
  private final byte[] name;
  private final DirectAnswer answer;
  private final Record record = new Record();

  /** For reads of cached messages, which are never pending. */
  private final Waiter cached = Waiter.detached();

  /** Whether the answer that is being resumed has waited for room, and got it. */
  private boolean isAdmitted;

  /** Begins to answer. */
  public DirectGets(Stream stream, Shard shard) {
    this.stream = stream;
    this.shard = shard;
    answer = new DirectAnswer(shard.buffers().sent);
    messages = stream.messages().queries();
    reader = stream.messages().reader();
    waiting = new WaitingGets(shard, shard.queues().share(stream), messages, this);
    name = stream.name().getBytes(UTF_8);
  }

  @Override
  public void receive(Message request, long now) {
    if (request.replyLength() > 0) {
      waiting.receive(request);
    }
  }

  @Override
  public Rest answer(Message request, Waiter waiter) {
    try {
      return begin(request, waiter);
    } catch (RuntimeException | Error e) {
      failed(DirectAnswer.reply(request), e);
      return null;
    }
  }

  /** Gets behind this one do not wait again, or a busy key would be read only once per fsync. */
  @Override
  public Rest answerOnArrival(Message request, Waiter waiter) {
    long copy = copyInFlight(request);
    if (copy == 0) {
      return answer(request, waiter);
    }
    shard.mirrorReaders().await(stream, copy, waiter, shard.now());
    return again(request);
  }

  /** The sequence of the requested subject that a mirror is storing, 0 for none. */
  private long copyInFlight(Message request) {
    if (stream.config().mirror().isEmpty() || !stream.isBusy()) {
      return 0;
    }
    int at = subjectOffset(request);
    int length = request.subjectOffset() + request.subjectLength() - at;
    SubjectIndex subjects = stream.messages().subjects();
    int subject = length <= 0 ? SubjectIndex.NONE : subjects.find(request.buffer(), at, length);
    return subject == SubjectIndex.NONE || subjects.flights(subject) == 0
        ? 0
        : subjects.latest(subject);
  }

  private Rest begin(Message request, Waiter waiter) {
    if (!mayAnswer()) {
      return awaitLease(waiter) ? again(request) : status(request, NO_RESPONDERS);
    }
    long sequence = plainSequence(request);
    if (sequence == 0) {
      if (!Versions.suffice(HeaderBlock.of(request))) {
        return status(request, "412 Required Api Level");
      }
      Message kept = request.copy();
      return admitted(isLong(kept), kept, waiter, same -> parse(kept, waiter));
    }
    Lookup found = read(sequence, waiter);
    if (found != Lookup.FOUND) {
      return found == Lookup.PENDING ? again(request) : status(request, NOT_FOUND);
    }
    if (!hasRoom(request)) {
      return awaitRoom(DirectAnswer.reply(request), waiter, again(request));
    }
    reply(answer.message(request, name, record));
    return null;
  }

  /** Whether the message that was just read may be sent now. */
  private boolean hasRoom(Message request) {
    return size(record.message()) <= LARGE_ANSWER || hasRoom(DirectAnswer.reply(request));
  }

  private boolean hasRoom(byte[] reply) {
    long size = size(record.message());
    if (size <= LARGE_ANSWER) {
      return true;
    }
    ErrorCode.STREAM_MESSAGE_EXCEEDS_MAXIMUM.when(
        size > CappedHeap.FETCHED_MESSAGE.of(shard.heapSize()));
    boolean hasRoom = isAdmitted || admits(reply, size);
    isAdmitted = false;
    return hasRoom;
  }

  private boolean admits(byte[] reply, long size) {
    return !stream.outbox().isCongested(reply) && shard.hasRoomToSend(size);
  }

  /** Goes on once there is room. The work reads its message again, which may have changed. */
  private Rest awaitRoom(byte[] reply, Waiter waiter, Rest work) {
    return awaitRoom(reply, size(record.message()), waiter, work);
  }

  private Rest awaitRoom(byte[] reply, long size, Waiter waiter, Rest work) {
    if (!waiter.isWaiting()) {
      waiter.suspend();
      CompletableFuture.delayedExecutor(ROOM_CHECK_MILLIS, TimeUnit.MILLISECONDS, shard)
          .execute(waiter.whenLoaded());
    }
    return same -> {
      isAdmitted = admits(reply, size);
      try {
        return isAdmitted ? work.resume(same) : awaitRoom(reply, size, same, work);
      } finally {
        isAdmitted = false;
      }
    };
  }

  private Lookup read(long sequence, Waiter waiter) {
    return messages.get(sequence, record, waiter).orFail(sequence);
  }

  /** Repeats a lookup for as long as it is pending, and then goes on with its result. */
  private Rest after(
      Function<Waiter, Lookup> lookup,
      Message request,
      Waiter waiter,
      Function<Lookup, Rest> then) {
    Lookup found = lookup.apply(waiter);
    return found != Lookup.PENDING
        ? then.apply(found)
        : ifLatest(request, same -> after(lookup, request, waiter, then));
  }

  /** Goes on after a wait, unless another replica may have a later state by then. */
  private Rest ifLatest(Message request, Rest work) {
    return waiter -> {
      if (mayAnswer()) {
        return work.resume(waiter);
      }
      return awaitLease(waiter) ? ifLatest(request, work) : status(request, NO_RESPONDERS);
    };
  }

  private boolean awaitLease(Waiter waiter) {
    return stream.lifecycle().servesClients()
        && stream.replica() != null
        && stream.replica().awaitLease(waiter);
  }

  /** Starts over with a request after a wait. */
  private Rest again(Message request) {
    Message copy = request.copy();
    return waiter -> answer(copy, waiter);
  }

  /** Answers with what is wrong, which leaves no rest. */
  private Rest status(Message request, String problem) {
    if (!mayAnswer()
        && stream.lifecycle().servesClients()
        && stream.replica() != null
        && stream.replica().relayGet(request)) {
      return null;
    }
    // "Not found" may come from damage to this replica, or from the deletion of the stream.
    reply(answer.status(DirectAnswer.reply(request), mayAnswer() ? problem : NO_RESPONDERS));
    return null;
  }

  @Override
  public boolean tryAnswer(Message request) {
    return waiting.isEmpty()
        && request.replyLength() > 0
        && copyInFlight(request) == 0
        && answerFromCache(request);
  }

  @Override
  public boolean answerFromCache(Message request) {
    try {
      long sequence = mayAnswer() && !stream.messages().isRemoving() ? plainSequence(request) : 0;
      return sequence != 0 && reader.isCached(sequence) && sendPlain(sequence, request);
    } catch (RuntimeException | Error e) {
      failed(DirectAnswer.reply(request), e);
      return true;
    }
  }

  @Override
  public void prefetch(Message request) {
    reader.prefetch(plainSequence(request), Waiter.detached()); // its turn finds it in the cache
  }

  @Override
  public void refuse(Message request) {
    refuse(DirectAnswer.reply(request));
  }

  @Override
  public void refuse(byte[] reply) {
    reply(answer.status(reply, mayAnswer() ? "429 Too Many Requests" : NO_RESPONDERS));
  }

  @Override
  public void fail(Message request, ApiError error) {
    if (request.replyLength() > 0) {
      status(request, UNREADABLE);
    }
  }

  @Override
  public void failed(byte[] reply, Throwable cause) {
    if (ErrorCode.STREAM_MESSAGE_EXCEEDS_MAXIMUM.isCauseOf(cause)) {
      reply(answer.status(reply, "500 Message Too Large For The Server's Heap"));
      return;
    }
    if (cause instanceof ApiException) { // a read error or the shard's end; both are logged
      reply(answer.status(reply, mayAnswer() ? UNREADABLE : NO_RESPONDERS));
      return;
    }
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
    if (messages.get(sequence, record, cached) != ReadResult.FOUND || !hasRoom(request)) {
      return false;
    }
    reply(answer.message(request, name, record));
    return true;
  }

  /** Returns false if nobody got it, as while the account may not use JetStream. */
  private boolean reply(Message message) {
    messages.readers().meter().spend(WorkMeter.sending(1, size(message)));
    return stream.outbox().send(message);
  }

  private boolean mayAnswer() {
    return stream.lifecycle().servesClients()
        && (stream.isLatest() || stream.replica().takesGets() && stream.replica().sharesGets());
  }

  private Rest parse(Message message, Waiter waiter) {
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
    String refusal = DirectLimit.of(message).refusal(request, stream.config());
    if (!refusal.isEmpty()) {
      return status(message, refusal);
    }
    DirectRequest valid = request;
    return admitted(
        valid.searches() && !isLong(message), message, waiter, same -> get(message, valid, waiter));
  }

  /** A long request waits for its turn unparsed, as which it takes less heap. */
  private static boolean isLong(Message request) {
    return request.payloadLength() > LONG_REQUEST;
  }

  private Rest admitted(boolean needsTurn, Message request, Waiter waiter, Rest work) {
    return !needsTurn || messages.readers().admit(waiter)
        ? work.resume(waiter)
        : ifLatest(request, work);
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

  private Rest get(Message message, DirectRequest request, Waiter waiter) {
    if (!request.multiLast().isEmpty()) {
      return getLasts(message, request, waiter);
    }
    Function<Lookup, Rest> send =
        found ->
            found == Lookup.FOUND
                ? sendRecord(message, request, waiter)
                : status(message, NOT_FOUND);
    if (!request.lastOf().isEmpty()) {
      return after(
          new LastGet(stream.messages(), request.lastOf(), record)::advance, message, waiter, send);
    }
    if (request.batch() == 0 && request.nextOf().isEmpty() && request.since().isEmpty()) {
      return after(same -> read(request.sequence(), waiter), message, waiter, send);
    }
    long since = request.since().map(time -> Math.max(1, Timestamp.nanos(time))).orElse(0L);
    NextMessage first = new NextMessage(messages, request.sequence(), since, request.nextOf());
    if (request.batch() == 0) {
      return after(same -> readNext(first, waiter), message, waiter, send);
    }
    return after(
        first::advance,
        message,
        waiter,
        found ->
            found == Lookup.FOUND
                ? getBatch(message, request, first, waiter)
                : status(message, NOT_FOUND));
  }

  private Lookup readNext(NextMessage next, Waiter waiter) {
    Lookup found = next.advance(waiter);
    return found == Lookup.FOUND ? read(next.result(), waiter) : found;
  }

  private Rest getBatch(Message message, DirectRequest request, NextMessage first, Waiter waiter) {
    // From the requested sequence, because a count from the stream's start needs no index entries.
    MessageCount count =
        messages.count(
            request.since().isEmpty() ? request.sequence() : first.result(), first.filter());
    return after(
        same -> count.advance(ReadQueue.SLICE_STEPS, waiter),
        message,
        waiter,
        counted -> {
          count.close();
          return new Batch(request, message, first.filter(), first.result(), count.value())
              .resume(waiter);
        });
  }

  private Rest sendRecord(Message message, DirectRequest request, Waiter waiter) {
    if (DirectLimit.of(message).withholds(record)) {
      return status(message, Reads.status(Reads.refusal(record.sequence())));
    }
    if (!hasRoom(message)) {
      Rest again = ifLatest(message, same -> get(message, request, same));
      return awaitRoom(DirectAnswer.reply(message), waiter, again);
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
    private final DirectLimit limit;
    private final Cursor cursor;

    private long pending;
    private long last;
    private long bytes;
    private int sent;

    Batch(
        DirectRequest request,
        Message asked,
        StoredMessages.Filter filter,
        long first,
        long pending) {
      this.request = request;
      reply = DirectAnswer.reply(asked);
      limit = DirectLimit.of(asked);
      this.filter = filter;
      this.pending = pending;
      cursor = new Cursor().at(first);
    }

    @Override
    public Rest resume(Waiter waiter) {
      if (!mayAnswer()) {
        return awaitLease(waiter) ? this : abort(reply);
      }
      long stepLimit = messages.searchSteps() + ReadQueue.SLICE_STEPS;
      long byteLimit = bytes + BYTES_AT_ONCE;
      for (int left = AT_ONCE; isWanted(); left--) {
        long steps = stepLimit - messages.searchSteps();
        Lookup next =
            left == 0 || steps <= 0 || bytes >= byteLimit
                ? messages.defer(waiter)
                : messages.seek(cursor, filter, steps, waiter);
        if (next == Lookup.ABSENT) {
          break;
        }
        ReadResult read =
            next == Lookup.FOUND
                ? messages.read(cursor.sequence, record, waiter)
                : ReadResult.PENDING;
        if (read == ReadResult.PENDING) {
          return this;
        }
        if (read == ReadResult.FOUND && !hasRoom(reply)) {
          return awaitRoom(reply, waiter, this);
        }
        // A client would take a gap in the batch for removed messages.
        if (read == ReadResult.FOUND
            ? !send(record)
            : read == ReadResult.FAILED || messages.awaitsRepair()) {
          return abort(reply);
        }
        cursor.sequence++;
      }
      String end = "204 EOB\r\nNats-Num-Pending: " + pending + "\r\nNats-Last-Sequence: " + last;
      reply(answer.status(reply, end));
      return null;
    }

    private boolean isWanted() {
      return sent < request.batch() && bytes < maxBytes(request);
    }

    private boolean send(Record message) {
      if (limit.withholds(message)) {
        pending = Math.max(0, pending - 1);
        return true;
      }
      boolean isDelivered;
      if (request.noHeaders()) {
        isDelivered = reply(answer.payload(reply, message));
      } else {
        pending = Math.max(0, pending - 1);
        isDelivered = reply(answer.message(reply, name, message, pending, last));
      }
      last = message.sequence();
      bytes += size(message.message());
      sent++;
      return isDelivered;
    }
  }

  private static long maxBytes(DirectRequest request) {
    return request.maxBytes() == 0 ? MOST_BYTES : request.maxBytes();
  }

  private static long size(Message message) {
    return (long) message.subjectLength() + message.headerLength() + message.payloadLength();
  }

  private Rest getLasts(Message message, DirectRequest request, Waiter waiter) {
    MultiLast query = new MultiLast(messages, reader, request);
    return after(
        query::advance,
        message,
        waiter,
        found -> {
          long[] lasts = query.result();
          if (lasts.length > MultiLast.MAX_SUBJECTS) {
            return status(message, "413 Too Many Results");
          }
          return found == Lookup.ABSENT
              ? status(message, "404 No Results")
              : new Lasts(request, message, lasts, query.upTo()).resume(waiter);
        });
  }

  /** An answer with the last messages of subjects. It waits only if the cache cannot hold them. */
  private final class Lasts implements Rest {

    private final DirectRequest request;
    private final byte[] reply;
    private final long[] lasts;
    private final long upTo;
    private final DirectLimit limit;
    private int passed;
    private long last;
    private long bytes;
    private int sent;

    Lasts(DirectRequest request, Message asked, long[] lasts, long upTo) {
      this.request = request;
      reply = DirectAnswer.reply(asked);
      limit = DirectLimit.of(asked);
      this.lasts = lasts;
      this.upTo = upTo;
    }

    @Override
    public Rest resume(Waiter waiter) {
      if (!mayAnswer()) {
        return awaitLease(waiter) ? this : abort(reply);
      }
      while (passed < lasts.length) {
        long sequence = lasts[passed];
        if (sequence < request.sequence()) {
          passed++;
          continue;
        }
        ReadResult read = messages.get(sequence, record, waiter);
        if (read == ReadResult.PENDING) {
          return this;
        }
        if (read == ReadResult.FOUND && !hasRoom(reply)) {
          return awaitRoom(reply, waiter, this);
        }
        passed++;
        if (read == ReadResult.FOUND) {
          if (limit.withholds(record)) {
            continue;
          }
          if (!reply(answer.message(reply, name, record, lasts.length - passed, last))) {
            return abort(reply);
          }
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
