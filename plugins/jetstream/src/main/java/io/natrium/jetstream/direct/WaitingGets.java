package io.natrium.jetstream.direct;

import io.natrium.jetstream.index.Waiter;
import io.natrium.jetstream.ingest.ByteKey;
import io.natrium.jetstream.ingest.ScratchBuffer;
import io.natrium.jetstream.messages.StoredMessages;
import io.natrium.jetstream.shard.Parking;
import io.natrium.jetstream.shard.Shard;
import io.natrium.spi.session.Message;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;

/**
 * The direct gets of one stream whose answers are not finished, with the later gets of the same
 * requesters behind them. A requester is known by its reply subject without the last token. Owner:
 * the shard.
 */
final class WaitingGets {

  /** What is left of an answer. */
  @FunctionalInterface
  interface Rest {

    /** Goes on; returns what is left then, or null. Something is left while a lookup is pending. */
    Rest resume(Waiter waiter);
  }

  /** Answers gets. */
  interface Answerer {

    /** Begins to answer, and returns as {@link Rest#resume} does. */
    Rest answer(Message request, Waiter waiter);

    /** Answers if that needs no disk; false if it did nothing. */
    boolean answerFromCache(Message request);

    /** Begins to load the message of a request that has to wait. */
    void prefetch(Message request);

    /** Tells a requester that too much waits. */
    void refuse(Message request);

    /** Tells a requester that the answer has failed. A read changes nothing, so others go on. */
    void failed(byte[] reply, Throwable cause);
  }

  /** Bytes of heap for a lane and an unfinished answer, roughly. */
  private static final int LANE_BYTES = 4 << 10;

  /** So many more gets of a lane are loaded at once; all streams share a few reader threads. */
  private static final int MAX_PREFETCHED = 3;

  /** Waiting gets that are answered before others have their turn. */
  private static final int AT_ONCE = 256;

  /** The gets of one requester. */
  private final class Lane {

    private final Waiter waiter = Waiter.failing(this::resume);

    private final ArrayDeque<Message> requests = new ArrayDeque<>();
    private ByteKey key;
    private long reserved;
    private Rest rest;

    /** The reply subject of the get that {@link #rest} belongs to. */
    private byte[] reply;

    private void resume() {
      Rest first = rest;
      rest = null;
      try {
        rest = first.resume(waiter);
        for (int left = AT_ONCE; left > 0 && rest == null && !requests.isEmpty(); left--) {
          Message request = requests.remove();
          count(-Parking.size(request));
          reply = DirectAnswer.reply(request);
          waiter.forgetFailure();
          rest = answerer.answer(request, waiter);
        }
      } catch (RuntimeException | Error e) {
        answerer.failed(reply, e);
      } finally { // after an exception too, or the requester would never be answered again
        if (rest == null && requests.isEmpty()) {
          lanes.remove(key);
          count(-reserved);
        } else if (rest == null) {
          rest = same -> null;
          messages.defer(waiter);
        }
      }
    }
  }

  private final Shard shard;
  private final StoredMessages messages;
  private final Answerer answerer;
  private final Map<ByteKey, Lane> lanes = new HashMap<>();
  private final ByteKey probe = new ByteKey();

  /** For the next request, so that one that need not wait allocates nothing. */
  private Lane spare = new Lane();

  private long bytes;

  WaitingGets(Shard shard, StoredMessages messages, Answerer answerer) {
    this.messages = messages;
    this.shard = shard;
    this.answerer = answerer;
  }

  boolean isEmpty() {
    return lanes.isEmpty();
  }

  /** Answers a request, now or in its turn. */
  void receive(Message request) {
    Lane lane = lanes.isEmpty() ? null : find(request);
    long size = Parking.size(request) + (lane == null ? LANE_BYTES : 0);
    if (!shard.parking().hasRoom(bytes, size)) {
      if (lane != null || !answerer.answerFromCache(request)) {
        answerer.refuse(request);
      }
    } else if (lane != null) {
      lane.requests.add(request.copy());
      count(size);
      if (lane.requests.size() <= MAX_PREFETCHED) {
        answerer.prefetch(request);
      }
    } else {
      spare.rest = answerer.answer(request, spare.waiter);
      if (spare.rest != null) {
        spare.reply = DirectAnswer.reply(request);
        spare.key = new ByteKey(spare.reply, 0, requesterLength(request));
        spare.reserved = size;
        count(size);
        lanes.put(spare.key, spare);
        spare = new Lane();
      }
    }
  }

  private Lane find(Message request) {
    int from = request.replyOffset();
    Lane lane = lanes.get(probe.set(request.buffer(), from, from + requesterLength(request)));
    probe.set(ScratchBuffer.NONE, 0, 0);
    return lane;
  }

  private static int requesterLength(Message request) {
    int length = request.replyLength();
    while (length > 0 && request.buffer()[request.replyOffset() + length - 1] != '.') {
      length--;
    }
    return length;
  }

  private void count(long more) {
    bytes += more;
    shard.parking().count(more);
  }
}
