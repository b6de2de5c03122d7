package io.natrium.kernel.route;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.natrium.kernel.interest.ByteKey;
import io.natrium.kernel.interest.LinkReceiver;
import io.natrium.kernel.interest.MatchResult.Target;
import io.natrium.kernel.interest.ReplyGate;
import io.natrium.kernel.route.AwaitedPubAcks.Kind;
import io.natrium.kernel.subject.Origin;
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
 * <p>A PubAck of this server is known by its sender, and one of another server by its form: a
 * gateway's replies may come by any route, and so may the PubAck after a change of leader. A reply
 * that the memory budget has no room for passes at once. Thread: any; its lock is never held during
 * a delivery.
 */
@NullMarked
final class PubAckBarrier implements ReplyGate {

  /** With the delay of a sweep, this stays below two seconds. */
  private static final long HOLD_NANOS = TimeUnit.MILLISECONDS.toNanos(1800);

  /** Bytes of heap of a held reply beside its message, roughly. */
  private static final int HELD_BYTES = 512;

  private static final byte[] STORED = "{\"stream\":\"".getBytes(US_ASCII);
  private static final byte[] REJECTED = "{\"error\":{\"code\":".getBytes(US_ASCII);
  private static final byte[] NO_RESPONDERS = "NATS/1.0 503".getBytes(US_ASCII);

  private final PubAckBarriers all;
  private final AwaitedPubAcks awaited;
  private final Map<ByteKey, ArrayDeque<HeldReply>> bySubject = new HashMap<>();
  private final ByteKey probe = ByteKey.probe();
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

  /** Notes a publish, before any receiver has it. */
  synchronized void expect(long key, Kind kind) {
    awaited.put(key, kind, PubAckBarriers.second());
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
    Kind kind = publication.isReaddressed() ? null : kindOf(key, message);
    if (kind == null) {
      return fanOut.pass(sender, target, publication);
    }
    if (isPubAck(kind, sender, publication)) {
      boolean delivered = fanOut.pass(sender, target, publication);
      release(fanOut, key, message);
      return delivered;
    }
    if (hold(key, sender, target, publication)) {
      return true;
    }
    release(fanOut, key, message);
    return fanOut.pass(sender, target, publication);
  }

  /** A subject may have expired while replies to it are still held. */
  private synchronized @Nullable Kind kindOf(long key, Message reply) {
    Kind kind = awaited.kind(key);
    return kind == null && heldLike(reply) != null ? Kind.SINGLE : kind;
  }

  private @Nullable ArrayDeque<HeldReply> heldLike(Message reply) {
    return bySubject.isEmpty()
        ? null
        : probe.lookUp(bySubject, reply.buffer(), reply.subjectOffset(), reply.subjectLength());
  }

  private static ByteKey subjectOf(Message reply) {
    return ByteKey.of(reply.buffer(), reply.subjectOffset(), reply.subjectLength());
  }

  private static boolean isPubAck(Kind kind, Publisher sender, Publication publication) {
    if (sender.link() == null && sender != Publisher.RETURNED) {
      boolean isInside = sender.outbound() == null || !sender.outbound().hasChannel();
      return isInside && publication.origin() != Origin.SENDER;
    }
    Message message = publication.message();
    byte[] buffer = message.buffer();
    return kind == Kind.OF_BATCH
        || begins(STORED, buffer, message.payloadOffset(), message.payloadLength())
        || begins(REJECTED, buffer, message.payloadOffset(), message.payloadLength())
        || begins(NO_RESPONDERS, buffer, message.headerOffset(), message.headerLength());
  }

  static boolean begins(byte[] prefix, byte[] buffer, int offset, int length) {
    int end = offset + Math.min(length, prefix.length);
    return Arrays.equals(buffer, offset, end, prefix, 0, prefix.length);
  }

  /** False if the PubAck has passed meanwhile, or there is no room. */
  private synchronized boolean hold(long key, Publisher sender, Target target, Publication reply) {
    Message message = reply.message();
    long bytes =
        (long) HELD_BYTES + message.subjectLength() + message.replyLength() + reply.bodyLength();
    if (kindOf(key, message) == null || !all.heap().tryAdd(bytes)) {
      return false;
    }
    HeldReply held = new HeldReply(key, sender, target, reply, bytes);
    bySubject.computeIfAbsent(subjectOf(message), first -> new ArrayDeque<>(1)).add(held);
    byAge.add(held);
    return true;
  }

  private void release(FanOut fanOut, long key, Message answer) {
    for (HeldReply held = next(key, answer); held != null; held = next(key, answer)) {
      fanOut.pass(held, held.target, held.publication);
    }
  }

  /** The subject is awaited until its last reply is delivered, so that no later one overtakes. */
  private synchronized @Nullable HeldReply next(long key, Message answer) {
    ArrayDeque<HeldReply> replies = heldLike(answer);
    HeldReply held = replies == null ? null : replies.poll();
    if (held == null) {
      if (replies != null) {
        bySubject.remove(subjectOf(answer));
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
      release(fanOut, overdue.key, overdue.publication.message());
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
