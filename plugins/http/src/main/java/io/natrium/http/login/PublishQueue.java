package io.natrium.http.login;

import io.natrium.http.wire.Problem;
import io.natrium.spi.session.ClientSession;
import io.natrium.spi.session.Message;
import io.natrium.spi.session.PublishResult;
import io.natrium.spi.transport.IoLoop;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * The publishes of all requests of one login. It stands for a NATS client's socket: while the
 * kernel pauses that, for a quota, an interceptor or a slow receiver, they wait here. Owner: the
 * login's loop; any thread may add.
 */
final class PublishQueue {
  private static final long MAX_WAIT_NANOS = TimeUnit.SECONDS.toNanos(30);

  /** Other loops may add faster than this one publishes, and it has sockets to serve. */
  private static final int MAX_PUBLISHES_PER_TASK = 256;

  private record Entry(Call call, @Nullable String reply) {}

  private final IoLoop loop;
  private final ClientSession session;
  private final Queue<Entry> waiting = new ConcurrentLinkedQueue<>();
  private final AtomicBoolean isScheduled = new AtomicBoolean();
  private @Nullable Entry held;
  private @Nullable Problem closed;
  private boolean isPaused;
  private String denial = "";

  PublishQueue(IoLoop loop, ClientSession session) {
    this.loop = loop;
    this.session = session;
    session.onJudged(this::judged);
  }

  void add(Call call, @Nullable String reply) {
    waiting.add(new Entry(call, reply));
    drainSoon();
  }

  void pause(boolean pause) {
    isPaused = pause;
    drainSoon();
  }

  void denied(String error) {
    denial = error;
  }

  private void drainSoon() {
    if (isScheduled.compareAndSet(false, true)) {
      loop.execute(this::drain);
    }
  }

  private void drain() {
    isScheduled.set(false);
    if (closed != null) {
      close(closed);
      return;
    }
    for (int taken = 0; !isPaused && held == null && !waiting.isEmpty(); taken++) {
      if (taken == MAX_PUBLISHES_PER_TASK) {
        drainSoon();
        break;
      }
      Entry next = waiting.remove();
      Message message = next.call.send(next.reply);
      if (message != null) {
        settle(next, session.publish(message));
      }
    }
    session.flushTouched();
  }

  private void judged(PublishResult result) {
    Entry judged = Objects.requireNonNull(held);
    held = null;
    settle(judged, result);
  }

  private void settle(Entry entry, PublishResult result) {
    Call call = entry.call;
    switch (result) {
      case HELD -> held = entry;
      case DELIVERED, DROPPED, NO_INTEREST -> {
        if (result == PublishResult.NO_INTEREST && entry.reply != null) {
          call.refuse(Caller.noResponders(call.subject));
        } else if (call.timeout.equals(Call.NO_REPLY)) {
          call.answer(new Message());
        } else {
          call.awaitReply(loop);
        }
      }
      case OVER_LIMIT ->
          call.refuse(
              new Problem(
                  413,
                  "body and headers exceed the max payload of "
                      + session.rights().maxPayload()
                      + " bytes"));
      default -> {
        String reason = session.input().refusal();
        if (reason.isEmpty()) {
          call.refuse(new Problem(403, denial));
        } else if (result != PublishResult.OVER_QUOTA) {
          call.refuse(new Problem(422, reason));
        } else if (entry.reply == null) {
          call.refuse(new Problem(429, reason));
        } else {
          call.awaitReply(loop); // the stream says so itself, unless a service answers
        }
      }
    }
  }

  /** Ends the waits that have taken too long. */
  void expire(long now) {
    if (held != null && now - held.call.since > MAX_WAIT_NANOS) {
      held.call.interrupt(
          new Problem(
              504, "a quota or an interceptor still holds the message, and may pass it later"));
    }
    while (!waiting.isEmpty() && now - waiting.element().call.since > MAX_WAIT_NANOS) {
      waiting
          .remove()
          .call
          .refuse(
              new Problem(
                  429,
                  "the message was not sent: a quota, an interceptor or a stream holds earlier ones"));
    }
  }

  void close(Problem why) {
    closed = why;
    if (held != null) {
      held.call.interrupt(why);
    }
    while (!waiting.isEmpty()) {
      waiting.remove().call.refuse(why);
    }
  }
}
