package io.natrium.jetstream.direct;

import io.natrium.jetstream.cold.ArchiveRead;
import io.natrium.jetstream.config.ApiError;
import io.natrium.jetstream.config.ApiException;
import io.natrium.jetstream.index.ReadQueue;
import io.natrium.jetstream.index.Waiter;
import io.natrium.jetstream.ingest.ByteKey;
import io.natrium.jetstream.messages.StoredMessages;
import io.natrium.jetstream.shard.Parking;
import io.natrium.jetstream.shard.Shard;
import io.natrium.jetstream.shard.ShardShare;
import io.natrium.jetstream.work.WorkMeter;
import io.natrium.spi.session.Message;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;

/**
 * The direct gets of one stream whose answers are not finished, with the later gets of the same
 * requesters behind them. A requester is known by its reply subject without the last token. A get
 * whose archive has stalled steps aside, and holds up only gets with its whole reply subject, whose
 * answers a client could not tell from its own. Owner: the shard.
 */
final class WaitingGets implements Parking.Holder {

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

    /** Likewise for a get that has not waited behind another one. */
    Rest answerOnArrival(Message request, Waiter waiter);

    /** Answers if that needs no disk; false if it did nothing. */
    boolean answerFromCache(Message request);

    /** Begins to load the message of a request that has to wait. */
    void prefetch(Message request);

    /** Tells a requester that too much waits. */
    void refuse(byte[] reply);

    /** Tells a requester that the answer has failed. A read changes nothing, so others go on. */
    void failed(byte[] reply, Throwable cause);
  }

  /** Bytes of heap for a lane and an unfinished answer, roughly. */
  private static final int LANE_BYTES = 4 << 10;

  /** So many more gets of a lane are loaded at once; all streams share a few reader threads. */
  private static final int MAX_PREFETCHED = 3;

  private static final Rest NOTHING = waiter -> null;

  /** The gets of one requester, or of one reply subject once it has stepped aside. */
  private final class Lane {

    private final Waiter waiter = Waiter.failing(this::resume);

    private ArrayDeque<Message> requests = new ArrayDeque<>(0);
    private ByteKey key;
    private long reserved;
    private Rest rest;

    /** The reply subject of the get that {@link #rest} belongs to. */
    private byte[] reply;

    /** The size of that get. */
    private long requestBytes;

    /** The archive for which it has stepped aside, null if it has not. */
    private String archive;

    private void resume() {
      Rest first = rest;
      rest = null;
      try {
        WorkMeter meter = messages.readers().meter();
        long maxSteps = meter.steps() + ReadQueue.SLICE_STEPS;
        rest = first.resume(waiter);
        while (meter.steps() < maxSteps && rest == null && !requests.isEmpty()) {
          Message request = requests.remove();
          release(Parking.size(request));
          if (archive != null || !followStalled(request)) {
            reply = DirectAnswer.reply(request);
            requestBytes = Parking.size(request);
            waiter.forgetFailure();
            rest = answerer.answer(request, waiter);
          }
        }
      } catch (RuntimeException | Error e) {
        answerer.failed(reply, e);
      } finally { // after an exception too, or the requester would never be answered again
        if (rest != null) {
          stepAsideIfStalled();
        } else {
          endOrDefer();
        }
      }
    }

    private void endOrDefer() {
      if (requests.isEmpty()) {
        (archive == null ? lanes : stalled).remove(key, this);
        release(reserved);
        if (isEmpty()) {
          shard.parking().remove(WaitingGets.this);
        }
      } else {
        rest = NOTHING;
        messages.defer(waiter);
      }
    }

    private void fail(ApiException cause) {
      if (rest != null && !NOTHING.equals(rest)) {
        answerer.failed(reply, cause);
      }
      rest = NOTHING;
      requests.forEach(request -> answerer.failed(DirectAnswer.reply(request), cause));
      requests.clear();
    }

    private void release(long size) {
      if (archive == null) {
        count(-size);
      } else {
        shard.parking().stallBudget().release(archive, size);
      }
    }

    private void stepAsideIfStalled() {
      ArchiveRead read = waiter.stalledRead();
      if (read == null || archive != null) {
        return;
      }
      handOver();
      archive = read.archive();
      key = new ByteKey(reply, 0, reply.length);
      reserved = LANE_BYTES + requestBytes;
      if (shard.parking().stallBudget().tryAdd(archive, reserved)) {
        stalled.put(key, this);
        shard.parking().add(WaitingGets.this);
      } else {
        reserved = 0;
        rest = NOTHING;
        answerer.refuse(reply);
      }
    }

    /**
     * The unfinished answer is tied to this lane's waiter, so the other gets move to a new lane.
     */
    private void handOver() {
      Lane next = new Lane();
      next.key = key;
      next.reserved = reserved;
      next.requests = requests;
      requests = new ArrayDeque<>(0);
      lanes.put(key, next);
      next.endOrDefer();
    }
  }

  private final Shard shard;
  private final ShardShare account;
  private final StoredMessages messages;
  private final Answerer answerer;
  private final Map<ByteKey, Lane> lanes = new HashMap<>();
  private final Map<ByteKey, Lane> stalled = new HashMap<>();
  private final ByteKey probe = new ByteKey();

  /** For the next request, so that one that need not wait allocates nothing. */
  private Lane spare = new Lane();

  private long bytes;

  WaitingGets(Shard shard, ShardShare account, StoredMessages messages, Answerer answerer) {
    this.account = account;
    this.messages = messages;
    this.shard = shard;
    this.answerer = answerer;
  }

  boolean isEmpty() {
    return lanes.isEmpty() && stalled.isEmpty();
  }

  @Override
  public void failAll(ApiError error) {
    ApiException cause = new ApiException(error);
    lanes.values().forEach(lane -> lane.fail(cause));
    stalled.values().forEach(lane -> lane.fail(cause));
  }

  /** Answers a request, now or in its turn. */
  void receive(Message request) {
    Lane lane = lanes.isEmpty() ? null : find(lanes, request, requesterLength(request));
    if (lane == null && followStalled(request)) {
      return;
    }
    long size = Parking.size(request) + (lane == null ? LANE_BYTES : 0);
    if (!shard.parking().hasRoom(account, bytes, size)) {
      if (lane != null || !answerer.answerFromCache(request)) {
        answerer.refuse(DirectAnswer.reply(request));
      }
    } else if (lane != null) {
      lane.requests.add(request.copy());
      count(size);
      if (lane.requests.size() <= MAX_PREFETCHED) {
        answerer.prefetch(request);
      }
    } else {
      spare.rest = answerer.answerOnArrival(request, spare.waiter);
      if (spare.rest != null) {
        Lane begun = spare;
        spare = new Lane();
        begun.reply = DirectAnswer.reply(request);
        begun.requestBytes = Parking.size(request);
        begun.key = new ByteKey(begun.reply, 0, requesterLength(request));
        begun.reserved = size;
        count(size);
        lanes.put(begun.key, begun);
        shard.parking().add(this);
        begun.stepAsideIfStalled();
      }
    }
  }

  /** Queues or refuses a get that has the reply subject of a stalled one; false for other gets. */
  private boolean followStalled(Message request) {
    Lane lane = stalled.isEmpty() ? null : find(stalled, request, request.replyLength());
    if (lane == null) {
      return false;
    }
    if (shard.parking().stallBudget().tryAdd(lane.archive, Parking.size(request))) {
      lane.requests.add(request.copy());
    } else {
      answerer.refuse(lane.reply);
    }
    return true;
  }

  private Lane find(Map<ByteKey, Lane> among, Message request, int keyLength) {
    int from = request.replyOffset();
    Lane lane = among.get(probe.set(request.buffer(), from, from + keyLength));
    probe.release();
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
    shard.parking().count(account, more);
  }
}
