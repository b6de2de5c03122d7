package io.natrium.kernel.route;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.natrium.kernel.interest.LinkReceiver;
import io.natrium.kernel.interest.MatchResult.Target;
import io.natrium.kernel.interest.ReplyGate;
import io.natrium.kernel.outbound.OutboundBuffer;
import io.natrium.kernel.subject.Origin;
import io.natrium.spi.link.LinkRole;
import io.natrium.spi.session.Message;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Holds the replies to one subscription back until the PubAck of their request has passed, because
 * a client takes the first reply for the PubAck.
 *
 * <p>The PubAck is the first message from the direction of the stream. That server has a barrier of
 * its own if a subscriber is there too. A reply that the memory budget has no room for passes at
 * once. Thread: any; its lock is never held during a delivery.
 */
@NullMarked
final class PubAckBarrier implements ReplyGate {

  /** With the delay of a sweep, this stays below two seconds. */
  private static final long HOLD_NANOS = TimeUnit.MILLISECONDS.toNanos(1800);

  /** Bytes of heap of a held reply beside its message, roughly. */
  private static final int HELD_BYTES = 512;

  private static final int THIS_SERVER = 0;
  private static final int ANY_GATEWAY = 1;
  private static final int FIRST_LINK = 2;
  private static final byte[] PUB_ACK = "{\"stream\":\"".getBytes(US_ASCII);

  private final PubAckBarriers all;
  private final AwaitedPubAcks awaited;
  private final Map<Long, ArrayDeque<HeldReply>> bySubject = new HashMap<>();
  private final Set<HeldReply> byAge = new LinkedHashSet<>();
  private boolean isSwept;
  private int expiredAt;

  /** A copy of a reply, with what its delivery needs to know of the sender. */
  private static final class HeldReply implements Publisher {
    final long key;
    final Target target;
    final Publication publication;
    final long bytes;
    final long since = System.nanoTime();
    private final @Nullable LinkReceiver link;

    HeldReply(long key, Publisher sender, Target target, Publication reply, long bytes) {
      this.key = key;
      this.target = target;
      this.bytes = bytes;
      link = sender.link();
      publication = new Publication();
      publication.encode(reply.message());
      publication.origin(reply.origin());
      publication.replyPrefix(reply.replyPrefix());
    }

    @Override
    @SuppressWarnings("NullAway") // the interface documents its null
    public LinkReceiver link() {
      return link;
    }
  }

  PubAckBarrier(PubAckBarriers all) {
    this.all = all;
    awaited = new AwaitedPubAcks(all.heap());
  }

  /** Names the direction of a link. A gateway sends on another connection than it receives on. */
  static int source(@Nullable LinkReceiver link, OutboundBuffer connection) {
    if (link == null) {
      return THIS_SERVER;
    }
    return link.role() == LinkRole.GATEWAY
        ? ANY_GATEWAY
        : FIRST_LINK + System.identityHashCode(connection) % (AwaitedPubAcks.SOURCES - FIRST_LINK);
  }

  /** Notes a publish, before any receiver has it. */
  synchronized void expect(long key, int source) {
    awaited.put(key, source, PubAckBarriers.second());
    if (!isSwept) {
      isSwept = true;
      all.add(this);
    }
  }

  /** Delivers or holds a message; true if the subscription has taken it or will. */
  boolean deliver(FanOut fanOut, Publisher sender, Target target, Publication publication) {
    Message message = publication.message();
    long key =
        AwaitedPubAcks.key(message.buffer(), message.subjectOffset(), message.subjectLength());
    int source = publication.isReaddressed() ? AwaitedPubAcks.ABSENT : sourceOf(key);
    if (source == AwaitedPubAcks.ABSENT) {
      return fanOut.pass(sender, target, publication);
    }
    if (isPubAck(source, sender, publication)) {
      boolean delivered = fanOut.pass(sender, target, publication);
      release(fanOut, key);
      return delivered;
    }
    if (hold(key, sender, target, publication)) {
      return true;
    }
    release(fanOut, key);
    return fanOut.pass(sender, target, publication);
  }

  /** A subject may have expired while replies to it are still held. */
  private synchronized int sourceOf(long key) {
    int source = awaited.source(key);
    boolean isHeld =
        source == AwaitedPubAcks.ABSENT && !byAge.isEmpty() && bySubject.containsKey(key);
    return isHeld ? THIS_SERVER : source;
  }

  private static boolean isPubAck(int source, Publisher sender, Publication publication) {
    if (sender.link() == null && sender != Publisher.RETURNED) {
      boolean isInside = sender.outbound() == null || !sender.outbound().hasChannel();
      return isInside && publication.origin() != Origin.SENDER;
    }
    int from =
        sender == Publisher.RETURNED ? ANY_GATEWAY : source(sender.link(), sender.outbound());
    // After a change of leader, the PubAck comes from another server.
    Message message = publication.message();
    int start = message.payloadOffset();
    int end = start + Math.min(message.payloadLength(), PUB_ACK.length);
    return from == source
        || Arrays.equals(message.buffer(), start, end, PUB_ACK, 0, PUB_ACK.length);
  }

  /** False if the PubAck has passed meanwhile, or there is no room. */
  private synchronized boolean hold(long key, Publisher sender, Target target, Publication reply) {
    Message message = reply.message();
    long bytes =
        (long) HELD_BYTES + message.subjectLength() + message.replyLength() + reply.bodyLength();
    if (sourceOf(key) == AwaitedPubAcks.ABSENT || !all.heap().tryAdd(bytes)) {
      return false;
    }
    HeldReply held = new HeldReply(key, sender, target, reply, bytes);
    bySubject.computeIfAbsent(key, first -> new ArrayDeque<>(1)).add(held);
    byAge.add(held);
    return true;
  }

  private void release(FanOut fanOut, long key) {
    for (HeldReply held = next(key); held != null; held = next(key)) {
      fanOut.pass(held, held.target, held.publication);
    }
  }

  /** The subject is awaited until its last reply is delivered, so that no later one overtakes. */
  private synchronized @Nullable HeldReply next(long key) {
    ArrayDeque<HeldReply> replies = bySubject.isEmpty() ? null : bySubject.get(key);
    HeldReply held = replies == null ? null : replies.poll();
    if (held == null) {
      if (replies != null) {
        bySubject.remove(key);
      }
      awaited.remove(key);
    } else {
      byAge.remove(held);
      all.heap().add(-held.bytes);
    }
    return held;
  }

  /** Delivers the replies that are overdue; false if it needs no further sweep. */
  boolean sweep(FanOut fanOut) {
    for (HeldReply overdue = overdue(); overdue != null; overdue = overdue()) {
      release(fanOut, overdue.key);
    }
    return tidy();
  }

  private synchronized @Nullable HeldReply overdue() {
    HeldReply oldest = byAge.isEmpty() ? null : byAge.iterator().next();
    return oldest != null && System.nanoTime() - oldest.since >= HOLD_NANOS ? oldest : null;
  }

  private synchronized boolean tidy() {
    int second = PubAckBarriers.second();
    if (second != expiredAt) {
      expiredAt = second;
      awaited.expire(second);
    }
    isSwept = !awaited.isEmpty() || !byAge.isEmpty();
    if (!isSwept) {
      awaited.free();
    }
    return isSwept;
  }
}
