package io.natrium.jetstream.shard;

import io.natrium.spi.session.Message;
import io.natrium.spi.session.MessageSink;
import java.util.ArrayDeque;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;

/**
 * Where a stream's own subscriptions meet the requests that its former leader relays.
 *
 * <p>For a moment both leaders are subscribed, so that no sender gets "no responders". Of each
 * sender's messages the former leader gets the first ones and the successor the last ones, and both
 * get those in between. So relayed messages pass at once, each cancels one direct copy, and the
 * other direct messages wait for the end of the relay.
 *
 * <p>Thread: any. The lock is taken only around a transfer, and before that of the inbox.
 */
@NullMarked
public final class Junction {

  /** What is relayed. The order is part of the wire format. */
  public enum Kind {
    PUBLISH,
    ACK,
    /** Goes to one member of a queue group, so it has no direct copy. */
    GET
  }

  private enum State {
    /** Direct messages pass. */
    OPEN,
    /** Direct messages wait. */
    MERGING,
    /** Direct messages pass, except for late copies of relayed ones. */
    FILTERING
  }

  /** Bytes of heap for a fingerprint in a map. */
  private static final int ENTRY_BYTES = 96;

  /** A direct message. Equal ones are still different messages, so it is no record. */
  private static final class Waiting {
    final MessageSink sink;
    final Message message;
    final boolean isEarlyPublish;

    Waiting(MessageSink sink, Message message, boolean isEarlyPublish) {
      this.sink = sink;
      this.message = message;
      this.isEarlyPublish = isEarlyPublish;
    }
  }

  private final class Gate implements MessageSink {
    private final Kind kind;
    private final MessageSink next;

    Gate(Kind kind, MessageSink next) {
      this.kind = kind;
      this.next = next;
    }

    @Override
    public void onMessage(Message message) {
      if (state == State.OPEN) {
        next.onMessage(message);
      } else {
        direct(kind, next, message);
      }
    }

    @Override
    public boolean onBatchEnd() {
      return next.onBatchEnd();
    }

    @Override
    public boolean awaitRoom(Runnable resume) {
      return next.awaitRoom(resume);
    }

    @Override
    public String stream() {
      return next.stream();
    }
  }

  private final AtomicLong room;
  private final Map<Kind, MessageSink> sinks = new EnumMap<>(Kind.class);
  private volatile State state = State.OPEN;
  private BooleanSupplier isEarly = () -> false;
  private Set<Waiting> waiting = Set.of();
  private Map<Long, ArrayDeque<Waiting>> byFingerprint = Map.of();

  /** How many direct copies of relayed messages have yet to come, by fingerprint. */
  private Map<Long, Integer> expected = new HashMap<>();

  /** Publishes that were taken for copies, and may have been equal messages of their own. */
  private int doubts;

  /** Takes the bytes that all transfers of the shard may still hold. */
  Junction(AtomicLong room) {
    this.room = room;
  }

  /** Names the sink for relayed messages of a kind, and returns the one to subscribe with. */
  public synchronized MessageSink connect(Kind kind, MessageSink sink) {
    sinks.put(kind, sink);
    return kind == Kind.GET ? sink : new Gate(kind, sink);
  }

  /** Takes bytes from the room for transfers; false if they do not fit. */
  public boolean reserve(long bytes) {
    return room.getAndUpdate(left -> left < bytes ? left : left - bytes) >= bytes;
  }

  public void release(long bytes) {
    room.addAndGet(bytes);
  }

  /**
   * Begins to merge, before the stream subscribes.
   *
   * @param early whether a message that arrives now is sure to reach the former leader too
   */
  public synchronized void merge(BooleanSupplier early) {
    if (state == State.MERGING) {
      throw new IllegalStateException("The last relay has not ended");
    }
    open();
    isEarly = early;
    waiting = new LinkedHashSet<>();
    byFingerprint = new HashMap<>();
    state = State.MERGING;
  }

  private synchronized void direct(Kind kind, MessageSink sink, Message message) {
    long fingerprint = Fingerprint.of(message);
    if (expected.containsKey(fingerprint)) {
      doubtIf(state == State.FILTERING || expected.get(fingerprint) > 1, kind, message);
      if (expected.compute(fingerprint, (same, count) -> count == 1 ? null : count - 1) == null) {
        release(ENTRY_BYTES);
      }
    } else if (state == State.MERGING && reserve(size(message))) {
      Waiting added =
          new Waiting(sink, message.copy(), kind == Kind.PUBLISH && isEarly.getAsBoolean());
      waiting.add(added);
      byFingerprint.computeIfAbsent(fingerprint, any -> new ArrayDeque<>(1)).add(added);
    } else {
      endMerge(false);
      sink.onMessage(message);
    }
  }

  /** A reply subject tells publishes apart, and a repeated acknowledgement changes nothing. */
  private void doubtIf(boolean isLateOrRepeated, Kind kind, Message message) {
    doubts += isLateOrRepeated && kind == Kind.PUBLISH && message.replyLength() == 0 ? 1 : 0;
  }

  /** Whether a publish may have been mistaken for a copy since the last call. */
  public synchronized boolean takeDoubt() {
    boolean any = doubts > 0;
    doubts = 0;
    return any;
  }

  private static long size(Message message) {
    return Parking.size(message) + 2 * ENTRY_BYTES;
  }

  /** Passes on a relayed message that has no direct copy. The caller then calls {@link #flush}. */
  public synchronized void pass(Kind kind, Message message) {
    MessageSink sink = sinks.get(kind);
    if (sink != null) { // else the stream has had no consumer here
      sink.onMessage(message);
    }
  }

  /**
   * Likewise for one that may have a copy. After the merge it is dropped: the copy may have passed.
   */
  public synchronized void passOnce(Kind kind, Message message) {
    if (state != State.MERGING) {
      return;
    }
    long fingerprint = Fingerprint.of(message);
    ArrayDeque<Waiting> copies = byFingerprint.get(fingerprint);
    if (copies != null) {
      doubtIf(copies.size() > 1, kind, message);
      Waiting copy = copies.remove();
      waiting.remove(copy);
      release(size(copy.message));
      if (copies.isEmpty()) {
        byFingerprint.remove(fingerprint);
      }
    } else if (expected.containsKey(fingerprint) || reserve(ENTRY_BYTES)) {
      expected.merge(fingerprint, 1, Integer::sum);
    } else {
      endMerge(false);
      return;
    }
    pass(kind, message);
  }

  /**
   * Passes on the direct messages that wait. The caller then calls {@link #flush}.
   *
   * @param isComplete whether the former leader has relayed all that it got, for the whole time. An
   *     early publish that still waits then reached it before the merge, and came here for another
   *     subscriber
   * @return false if the merge has ended before
   */
  public synchronized boolean endMerge(boolean isComplete) {
    if (state != State.MERGING) {
      return false;
    }
    for (Waiting each : waiting) {
      release(size(each.message));
      if (!isComplete || !each.isEarlyPublish) {
        each.sink.onMessage(each.message);
      }
    }
    waiting = Set.of();
    byFingerprint = Map.of();
    state = State.FILTERING;
    return true;
  }

  /** Has the shard take what was passed on. */
  public void flush() {
    MessageSink any;
    synchronized (this) {
      any = sinks.get(Kind.PUBLISH);
    }
    if (any != null) {
      any.onBatchEnd();
    }
  }

  /** Expects no more copies. */
  public synchronized void open() {
    endMerge(false);
    release((long) ENTRY_BYTES * expected.size());
    expected = new HashMap<>();
    state = State.OPEN;
  }
}
