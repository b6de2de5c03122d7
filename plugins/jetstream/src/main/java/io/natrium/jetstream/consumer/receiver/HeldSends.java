package io.natrium.jetstream.consumer.receiver;

import static java.util.Objects.requireNonNull;

import io.natrium.spi.session.Message;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Copies of what the consumers of a replicated stream send, kept in order until the records of
 * those deliveries are committed. Owner: the shard.
 */
public final class HeldSends {

  /** The memory for the held sends of all streams of a shard. Owner: the shard. */
  public static final class Pool {

    /** Bytes that a copy takes beside its array. */
    private static final int OVERHEAD = 96;

    private final long limit;
    private final ArrayDeque<Send> spare = new ArrayDeque<>();
    private long spareBytes;
    private long heldBytes;

    public Pool(long limit) {
      this.limit = limit;
    }

    private Send take(int length) {
      Send send = spare.pollLast();
      if (send == null) {
        send = new Send();
      } else {
        spareBytes -= OVERHEAD + send.bytes.length;
      }
      if (send.bytes.length < length || send.bytes.length > 4L * length + 1024) {
        send.bytes = new byte[length + Math.min(length / 4, 1024)];
      }
      heldBytes += OVERHEAD + send.bytes.length;
      return send;
    }

    private void give(Send send) {
      int weight = OVERHEAD + send.bytes.length;
      heldBytes -= weight;
      send.from = null;
      send.to = null;
      if (spareBytes + weight <= limit / 4) {
        spareBytes += weight;
        spare.add(send);
      }
    }
  }

  /** One message. Its bytes are the reply subject, the subject, the headers and the payload. */
  private static final class Send {
    private @Nullable DeliveryGate from;
    private byte @Nullable [] to;
    private byte[] bytes = {};
    private int reply;
    private int subject;
    private int headers;
    private int payload;

    /** Number of the record that has to be committed first. */
    private long record;
  }

  private static final byte[] NONE = {};

  private final Pool pool;
  private final Message message = new Message();

  /** Sends whose record is written, and behind them those whose record is not. */
  private final ArrayDeque<Send> recorded = new ArrayDeque<>();

  private final ArrayDeque<Send> unrecorded = new ArrayDeque<>();

  /** Consumers that have found no room. */
  private final List<DeliveryGate> stalled = new ArrayList<>();

  private long heldBytes;

  public HeldSends(Pool pool) {
    this.pool = pool;
  }

  /**
   * Streams without a majority can fill the pool, so each stream gets a sixteenth of what is left
   * of a reserve beyond it, and one that holds nothing always has room.
   */
  boolean isFull() {
    long reserve = pool.limit + pool.limit / 4 - pool.heldBytes;
    return pool.heldBytes >= pool.limit && heldBytes > Math.max(0, reserve / 16);
  }

  /** Resumes a consumer when something has been sent. */
  void awaitRoom(DeliveryGate gate) {
    stalled.add(gate);
  }

  public boolean awaitsRecord() {
    return !unrecorded.isEmpty();
  }

  /** Copies a message; see {@code Outlet.send}. */
  void add(DeliveryGate from, byte[] to, Message given, byte[] reply, int replyLength) {
    int subject = given.subjectLength();
    int headers = given.headerLength();
    int payload = given.payloadLength();
    Send send = pool.take(replyLength + subject + headers + payload);
    heldBytes += Pool.OVERHEAD + send.bytes.length;
    send.from = from;
    send.to = to;
    send.reply = replyLength;
    send.subject = subject;
    send.headers = headers;
    send.payload = payload;
    byte[] buffer = given.buffer();
    System.arraycopy(reply, 0, send.bytes, 0, replyLength);
    System.arraycopy(buffer, given.subjectOffset(), send.bytes, replyLength, subject);
    System.arraycopy(buffer, given.headerOffset(), send.bytes, replyLength + subject, headers);
    System.arraycopy(
        buffer, given.payloadOffset(), send.bytes, replyLength + subject + headers, payload);
    unrecorded.add(send);
  }

  /** All deliveries until now are in the records up to a number. */
  public void onWritten(long record) {
    for (Send send = unrecorded.poll(); send != null; send = unrecorded.poll()) {
      send.record = record;
      recorded.add(send);
    }
  }

  /** Sends what has waited for the records up to a number. */
  public void onCommitted(long record) {
    if (recorded.isEmpty() || recorded.peek().record > record) {
      return;
    }
    while (!recorded.isEmpty() && recorded.peek().record <= record) {
      Send send = recorded.poll();
      int headers = send.reply + send.subject;
      message.wrap(send.bytes).subject(send.reply, send.subject).headers(headers, send.headers);
      message.payload(headers + send.headers, send.payload);
      requireNonNull(send.from).release(requireNonNull(send.to), message, send.bytes, send.reply);
      free(send);
    }
    message.wrap(NONE); // or each stream would keep its last delivery
    for (int i = 0; i < stalled.size(); i++) {
      stalled.get(i).resume();
    }
    stalled.clear();
  }

  private void free(Send send) {
    heldBytes -= Pool.OVERHEAD + send.bytes.length;
    pool.give(send);
  }

  /** Sends nothing of what is held, and ends each pull request among it with a status. */
  public void discard(String status) {
    Set<byte[]> told = Collections.newSetFromMap(new IdentityHashMap<>());
    onWritten(0);
    for (Send send = recorded.poll(); send != null; send = recorded.poll()) {
      requireNonNull(send.from).discard(requireNonNull(send.to), told.add(send.to) ? status : "");
      free(send);
    }
    stalled.clear();
  }
}
