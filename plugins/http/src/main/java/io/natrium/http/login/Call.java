package io.natrium.http.login;

import io.natrium.http.wire.Problem;
import io.natrium.spi.Registration;
import io.natrium.spi.config.GoDuration;
import io.natrium.spi.session.Message;
import io.natrium.spi.transport.IoLoop;
import io.natrium.spi.wire.Quoted;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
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

  /** For a publish that expects no reply. */
  static final Duration NO_REPLY = Duration.ZERO;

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
    if (state == State.SENT) {
      timer = loop.schedule(() -> expire(loop), timeout.toNanos(), TimeUnit.NANOSECONDS);
    }
  }

  /** Sets who is asked, with the timeout, whenever that is over. */
  synchronized void waitAgainIf(Predicate<Duration> condition) {
    waitsAgain = condition;
  }

  private synchronized void expire(IoLoop loop) {
    if (waitsAgain.test(timeout)) {
      awaitReply(loop);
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
    if (state != State.DONE) {
      move(State.DONE);
      timer.close();
      caller.execute(outcome);
    }
  }

  private void move(State to) {
    state = to;
    payload = new byte[0];
    headers = payload;
  }
}
