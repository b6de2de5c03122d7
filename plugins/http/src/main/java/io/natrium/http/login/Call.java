package io.natrium.http.login;

import io.natrium.http.wire.Problem;
import io.natrium.http.wire.Stages;
import io.natrium.spi.Registration;
import io.natrium.spi.config.GoDuration;
import io.natrium.spi.session.Message;
import io.natrium.spi.transport.IoLoop;
import io.natrium.spi.wire.Quoted;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A publish of a request, on its way through the login's loop. Thread: any; the first outcome
 * counts.
 */
final class Call {
  private enum State {
    QUEUED,
    SENT,
    DONE
  }

  /** An answer has come, and was dropped for its size. */
  static final class NoRoomException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    final int size;

    NoRoomException(int size) {
      super(null, null, false, false);
      this.size = size;
    }
  }

  /** For a publish that expects no reply. */
  static final Duration NO_REPLY = Duration.ZERO;

  private static final Duration LATE = Duration.ofSeconds(1);

  /** Replies that wait to be judged. Any number of subscribers may send any number of them. */
  private static final int MAX_UNJUDGED_BYTES = 1 << 20;

  private static final int MAX_ANSWER_BYTES = 128 << 10;

  final String subject;
  final Duration timeout;
  final long since = System.nanoTime();
  final CompletableFuture<Message> result = new CompletableFuture<>();
  private final IoLoop caller;
  private State state = State.QUEUED;
  private byte[] headers;
  private byte[] payload;
  private Registration timer = () -> {};
  private Predicate<Duration> waitsAgain = time -> false;
  private Predicate<Message> mayBeAnswer = reply -> true;
  private IntPredicate hasRoom = size -> true;
  private @Nullable Addressee addressee;
  private int unjudgedBytes;
  private int doubts;

  Call(IoLoop caller, String subject, byte[] headers, byte[] payload, Duration timeout) {
    this.caller = caller;
    this.subject = subject;
    this.headers = headers;
    this.payload = payload;
    this.timeout = timeout;
  }

  /** The message to publish now; null if the call has failed in the queue. */
  synchronized @Nullable Message send(@Nullable String reply) {
    if (state != State.QUEUED) {
      return null;
    }
    Message message = Message.of(subject, reply, headers, payload);
    move(State.SENT);
    return message;
  }

  /**
   * The timeout begins after quotas and interceptors, so that their refusal never looks like one.
   */
  synchronized void awaitReply(IoLoop loop) {
    Addressee awaited = addressee;
    if (awaited == null) {
      after(loop, timeout, () -> expire(loop));
      return;
    }
    after(
        loop,
        LATE,
        () -> {
          caller.execute(() -> check(awaited, true));
          after(loop, timeout.minus(LATE), () -> expire(loop));
        });
  }

  private synchronized void after(IoLoop loop, Duration delay, Runnable task) {
    if (state == State.SENT) {
      timer = loop.schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
    }
  }

  /** Drops other replies on their own threads. */
  synchronized void accept(Predicate<Message> only) {
    mayBeAnswer = only;
  }

  /** Has the call fail with {@link NoRoomException} if the size of its answer is refused. */
  synchronized void keepIf(IntPredicate condition) {
    hasRoom = condition;
  }

  /** Without an addressee, the first accepted reply is the answer. */
  synchronized void waitFor(Addressee only) {
    addressee = only;
  }

  /** Takes a reply, which is borrowed for the call. */
  synchronized void offer(Message reply) {
    Addressee awaited = addressee;
    int size = reply.subjectLength() + reply.headerLength() + reply.payloadLength();
    if (state != State.SENT || !mayBeAnswer.test(reply)) {
      return;
    }
    if (awaited == null && hasRoom.test(size)) {
      answer(reply.copy());
    } else if (awaited == null) {
      end(() -> result.completeExceptionally(new NoRoomException(size)));
    } else if (size <= MAX_ANSWER_BYTES && unjudgedBytes < MAX_UNJUDGED_BYTES) {
      Message copy = reply.copy();
      unjudgedBytes += size;
      caller.execute(() -> judge(awaited, copy, size));
    }
  }

  private void judge(Addressee awaited, Message reply, int size) {
    synchronized (this) {
      unjudgedBytes -= size;
      if (state != State.SENT) {
        return;
      }
    }
    Addressee.Verdict verdict = awaited.judge(reply);
    if (verdict == Addressee.Verdict.ANSWER && finish()) {
      result.complete(reply);
    } else if (verdict == Addressee.Verdict.DOUBT && doubts++ == 0) {
      check(awaited, false);
    }
  }

  private void check(Addressee awaited, boolean isLate) {
    if (!result.isDone()) {
      Stages.attempt(() -> awaited.check(isLate))
          .whenComplete(
              (mayAnswer, failure) -> {
                if (failure != null) {
                  refuse(Problem.of(failure));
                }
              });
    }
  }

  /** Sets who is asked, with the timeout, whenever that is over. */
  synchronized void waitAgainIf(Predicate<Duration> condition) {
    waitsAgain = condition;
  }

  private synchronized void expire(IoLoop loop) {
    if (waitsAgain.test(timeout)) {
      after(loop, timeout, () -> expire(loop));
    } else {
      interrupt(
          new Problem(
              504, "no reply to " + Quoted.of(subject) + " within " + GoDuration.format(timeout)));
    }
  }

  void answer(Message reply) {
    end(() -> result.complete(reply));
  }

  void refuse(Problem problem) {
    end(() -> result.completeExceptionally(problem));
  }

  /** Stops waiting for the outcome. */
  synchronized void interrupt(Problem problem) {
    refuse(state == State.SENT ? problem.with(Problem.Fate.UNKNOWN) : problem);
  }

  private synchronized void end(Runnable outcome) {
    if (finish()) {
      caller.execute(outcome);
    }
  }

  /** False if the call has its outcome already. */
  private synchronized boolean finish() {
    boolean isFirst = state != State.DONE;
    if (isFirst) {
      move(State.DONE);
      timer.close();
    }
    return isFirst;
  }

  private void move(State to) {
    state = to;
    payload = new byte[0];
    headers = payload;
  }
}
