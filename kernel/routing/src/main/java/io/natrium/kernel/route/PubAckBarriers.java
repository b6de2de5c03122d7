package io.natrium.kernel.route;

import static io.natrium.kernel.subject.WellKnownSubjects.JS;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.natrium.kernel.interest.ReplyReceivers;
import io.natrium.kernel.interest.SubscriptionEntry;
import io.natrium.kernel.route.AwaitedPubAcks.Kind;
import io.natrium.spi.memory.HeapMeter;
import io.natrium.spi.memory.MemoryBudget;
import io.natrium.spi.session.Message;
import io.natrium.spi.subject.Subjects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The {@link PubAckBarrier}s of a server: sets them up, and sweeps those that are in use. Thread:
 * any; one sweep runs at a time.
 */
@NullMarked
final class PubAckBarriers {

  private static final long SWEEP_MILLIS = 50;
  private static final byte[] FAST_BATCH = ".$FI".getBytes(US_ASCII);
  private static final byte[] BATCH_ID = "\nNats-Batch-Id:".getBytes(US_ASCII);

  private final HeapMeter heap;
  private final Executor later;
  private final Supplier<LoopContext> contexts;
  private final Queue<PubAckBarrier> inUse = new ConcurrentLinkedQueue<>();

  /** A sweep is scheduled or running while this is above 0. */
  private final AtomicInteger count = new AtomicInteger();

  private @Nullable LoopContext context;

  PubAckBarriers(MemoryBudget memory, Executor threads, Supplier<LoopContext> contexts) {
    heap = memory.meter("held_replies", HeapMeter.Kind.TRANSIENT, memory.total() / 16);
    later = CompletableFuture.delayedExecutor(SWEEP_MILLIS, MILLISECONDS, threads);
    this.contexts = contexts;
  }

  static int second() {
    return (int) NANOSECONDS.toSeconds(System.nanoTime());
  }

  HeapMeter heap() {
    return heap;
  }

  /**
   * Has the subscriptions to a publish's reply subject wait for its PubAck.
   *
   * @param marker that of the stream, see {@link
   *     io.natrium.kernel.interest.MatchResult#contestedStream}
   * @param receivers the caller's own
   */
  void expect(
      SubscriptionEntry marker, Publisher publisher, Message publish, ReplyReceivers receivers) {
    byte[] buffer = publish.buffer();
    int reply = publish.replyOffset();
    if (PubAckBarrier.begins(JS, buffer, reply, publish.replyLength()) // a consumer's delivery
        || marker.outbound() == publisher.outbound()) { // the stream has had it before this server
      return;
    }
    long key = AwaitedPubAcks.key(buffer, reply, publish.replyLength());
    Kind kind = isOfBatch(publish) ? Kind.OF_BATCH : Kind.SINGLE;
    for (int i = receivers.find(marker, publish) - 1; i >= 0; i--) {
      SubscriptionEntry receiver = receivers.get(i);
      if (mayBeRequester(receiver, publisher)) {
        barrierOf(receiver).expect(key, kind);
      }
    }
    receivers.clear();
  }

  private static boolean isOfBatch(Message publish) {
    byte[] buffer = publish.buffer();
    int suffix = publish.replyOffset() + Math.max(0, publish.replyLength() - FAST_BATCH.length);
    if (PubAckBarrier.begins(FAST_BATCH, buffer, suffix, publish.replyLength())) {
      return true;
    }
    int end = publish.headerOffset() + publish.headerLength();
    for (int at = publish.headerOffset(); at < end; at++) {
      if (buffer[at] == '\n' && PubAckBarrier.begins(BATCH_ID, buffer, at, end - at)) {
        return true;
      }
    }
    return false;
  }

  /** A barrier would slow down a bystander who watches all subjects. */
  private static boolean mayBeRequester(SubscriptionEntry receiver, Publisher publisher) {
    byte[] pattern = receiver.subjectBytes();
    return receiver.outbound() == publisher.outbound()
        || !Subjects.hasWildcard(pattern, 0, Subjects.tokenEnd(pattern, 0, pattern.length));
  }

  private PubAckBarrier barrierOf(SubscriptionEntry receiver) {
    return receiver.replyGate() instanceof PubAckBarrier present
        ? present
        : (PubAckBarrier) receiver.replyGate(new PubAckBarrier(this));
  }

  /** Sweeps a barrier until it is idle. */
  void add(PubAckBarrier barrier) {
    inUse.add(barrier);
    if (count.getAndIncrement() == 0) {
      later.execute(this::sweep);
    }
  }

  private void sweep() {
    if (context == null) {
      context = contexts.get();
    }
    int idle = 0;
    try {
      for (int left = count.get(); left > 0; left--) {
        boolean isInUse = inUse.element().sweep(context.fanOut());
        PubAckBarrier barrier = inUse.remove();
        if (isInUse) {
          inUse.add(barrier);
        } else {
          idle++;
        }
      }
      context.endBatch();
    } finally {
      if (count.addAndGet(-idle) > 0) {
        later.execute(this::sweep);
      }
    }
  }
}
