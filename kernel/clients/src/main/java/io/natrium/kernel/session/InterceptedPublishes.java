package io.natrium.kernel.session;

import io.natrium.kernel.intercept.InterceptorRule;
import io.natrium.kernel.interest.SubjectRule;
import io.natrium.kernel.subject.Origin;
import io.natrium.kernel.trace.MessageTrace;
import io.natrium.spi.intercept.Interception;
import io.natrium.spi.intercept.PublishLimiter.Verdict;
import io.natrium.spi.session.Message;
import io.natrium.spi.session.PublishResult;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * The publishes of one client that wait for the limiter or interceptors, one batch at most. Owned
 * by its loop.
 */
final class InterceptedPublishes {

  /**
   * A message that is not judged before {@code due}, a reading of {@link System#nanoTime}. Its
   * rules are null until the limiters have decided.
   */
  private record Held(
      Message message, Origin origin, SubjectRule[] rules, MessageTrace trace, long due) {

    Held(Message message, Origin origin, SubjectRule[] rules, MessageTrace trace, Duration delay) {
      this(message, origin, rules, trace, System.nanoTime() + TimeUnit.NANOSECONDS.convert(delay));
    }
  }

  private final Session session;
  private final PublishPipeline pipeline;
  private final PublishPipeline.Peer peer;
  private final ArrayDeque<Held> waiting = new ArrayDeque<>();

  InterceptedPublishes(Session session, PublishPipeline pipeline, PublishPipeline.Peer peer) {
    this.session = session;
    this.pipeline = pipeline;
    this.peer = peer;
  }

  boolean isEmpty() {
    return waiting.isEmpty();
  }

  /**
   * Has a message judged after a delay and after all that are held. The message is not borrowed.
   */
  PublishResult judge(
      Message message, Origin origin, SubjectRule[] rules, MessageTrace trace, Duration delay) {
    Held held = new Held(message, origin, rules, trace, delay);
    if (!waiting.isEmpty()) {
      hold(held);
      return PublishResult.HELD;
    }
    CompletableFuture<Interception> verdict = verdict(held);
    if (verdict.isDone() && !verdict.isCompletedExceptionally()) {
      return pipeline.settle(message, verdict.join(), origin, trace);
    }
    hold(held);
    session.pause();
    await(verdict);
    return PublishResult.HELD;
  }

  /** Whether the limiters still have to decide on a message, and so on all that follow it. */
  boolean awaitsLimiter() {
    return !waiting.isEmpty() && waiting.getLast().rules() == null;
  }

  /** As {@link #judge}, but the limiters are asked first. */
  PublishResult putOff(Message message, Origin origin, MessageTrace trace, Duration delay) {
    hold(new Held(message, origin, null, trace, delay));
    if (waiting.size() == 1) {
      session.pause();
      proceed();
    }
    return PublishResult.HELD;
  }

  private void admit() {
    if (dropIfClosing()) {
      return;
    }
    Held held = waiting.element();
    Verdict verdict = pipeline.admit(held.message());
    if (verdict.refusal().isEmpty()) {
      SubjectRule[] rules = verdict.undecided() ? null : pipeline.accept(held.message());
      waiting.remove();
      waiting.addFirst(
          new Held(held.message(), held.origin(), rules, held.trace(), verdict.delay()));
    } else {
      release();
      peer.judged(pipeline.overQuota(held.message(), verdict.refusal(), held.trace()));
    }
    proceed();
  }

  private void hold(Held held) {
    waiting.add(held);
    session.input().judges(held.message().buffer().length);
  }

  private Held release() {
    Held held = waiting.remove();
    session.input().judges(-held.message().buffer().length);
    return held;
  }

  private CompletableFuture<Interception> verdict(Held held) {
    long left = held.due() - System.nanoTime();
    if (left <= 0) {
      return InterceptorRule.judge(held.rules(), held.message(), session.channel().loop());
    }
    CompletableFuture<Held> due = new CompletableFuture<>();
    session.schedule(Duration.ofNanos(left), () -> due.complete(held));
    return due.thenCompose(this::verdict);
  }

  /** Continues in a task of the loop, so that a queue of quick verdicts does not grow the stack. */
  private void await(CompletableFuture<Interception> verdict) {
    verdict.whenComplete((given, failure) -> session.channel().loop().execute(() -> settle(given)));
  }

  private void settle(Interception judged) {
    if (dropIfClosing()) {
      return;
    }
    Held held = release();
    peer.judged(pipeline.settle(held.message(), judged, held.origin(), held.trace()));
    proceed();
  }

  private boolean dropIfClosing() {
    boolean isClosing = session.isClosing();
    while (isClosing && !waiting.isEmpty()) {
      release();
    }
    return isClosing;
  }

  private void proceed() {
    Held next = waiting.peek();
    if (next == null) {
      session.resume();
      peer.released();
    } else if (next.rules() == null) {
      session.schedule(Duration.ofNanos(next.due() - System.nanoTime()), this::admit);
    } else {
      await(verdict(next));
    }
  }
}
