package io.natrium.tools.migrate.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Sends requests and collects their replies. It fails with its connection. Owner: one thread, for
 * which the connection's reader fills it.
 */
public final class Inbox implements AutoCloseable {
  /** Above this, beside one more reply, the reader drops replies and the owner asks again. */
  private static final int MAX_BYTES = 16 << 20;

  private final Connection connection;
  private final String side;
  private final String prefix;
  private final Runnable onClose;
  private final Queue<Reply> replies = new ArrayDeque<>();
  private long bytes;
  private String asked = "";
  private @Nullable MigrationException failure;

  Inbox(Connection connection, String side, String prefix, Runnable onClose) {
    this.connection = connection;
    this.side = side;
    this.prefix = prefix;
    this.onClose = onClose;
  }

  public int maxPayload() {
    return connection.maxPayload();
  }

  /** Where the messages with a tag arrive. */
  public String subject(int tag) {
    return prefix + tag;
  }

  /** Sends a request whose replies will have a tag. */
  public void send(String subject, int tag, String body) {
    send(subject, tag, "", ByteBuffer.wrap(body.getBytes(UTF_8)));
  }

  /** Likewise, with a header block in ASCII. The payload must not change afterwards. */
  public synchronized void send(String subject, int tag, String headers, ByteBuffer payload) {
    asked = subject;
    connection.publish(subject, subject(tag), headers, payload);
  }

  synchronized void add(Reply reply) {
    if (bytes > MAX_BYTES) {
      fail(new UnavailableException("the " + side + " sends more than expected for " + asked));
    } else if (failure == null) {
      replies.add(reply);
      bytes += reply.size();
      notifyAll();
    }
  }

  synchronized void fail(MigrationException reason) {
    failure = reason;
    notifyAll();
  }

  synchronized void failIfDenied(String error) {
    int subject = error.indexOf('"' + asked + '"');
    if (subject < 0) {
      return;
    }
    String reason = error.substring(subject + asked.length() + 2).replaceAll("^: *|'$", "");
    if (reason.isEmpty()) {
      fail(
          new RejectedException(
              RejectedException.DENIED,
              "the user at the " + side + " may not publish to " + asked));
    } else {
      String text = "the " + side + " rejects " + asked + ": " + reason;
      fail(
          RejectedException.isOverRate(reason)
              ? new UnavailableException(text)
              : new RejectedException(RejectedException.DENIED, text));
    }
  }

  /** Waits for the next reply. */
  public Reply take(Duration timeout) {
    return take(timeout, any -> true);
  }

  /**
   * Waits for the next answer or status, and drops what other subscribers reply.
   *
   * <p>The timeout is for the server, not for the link, on which the request and the answer may
   * wait behind much else. So a ping follows each half of it. The first shows that the request has
   * arrived, and the second that no answer is on its way.
   */
  public synchronized Reply take(Duration timeout, Predicate<Reply> isAnswer) {
    for (int half = 0; half < 2; half++) {
      long end = System.nanoTime() + timeout.toNanos() / 2;
      if (await(isAnswer, () -> end - System.nanoTime())) {
        return remove();
      }
      CompletableFuture<Void> pong = connection.ping();
      var unused = pong.thenRun(this::wake);
      if (await(isAnswer, () -> pong.isDone() ? 0 : Long.MAX_VALUE)) {
        return remove();
      }
    }
    throw new UnavailableException("the " + side + " does not answer " + asked);
  }

  /** Waits until the oldest reply is an answer; false if no time is left before that. */
  private boolean await(Predicate<Reply> isAnswer, LongSupplier nanosLeft) {
    while (true) {
      for (; !replies.isEmpty(); remove()) {
        if (isAnswer.test(replies.element()) || !replies.element().status().isEmpty()) {
          return true;
        }
      }
      if (failure != null) {
        throw failure;
      }
      long left = nanosLeft.getAsLong();
      if (left <= 0) {
        return false;
      }
      try {
        TimeUnit.NANOSECONDS.timedWait(this, left);
      } catch (InterruptedException e) {
        throw MigrationException.interrupted(e);
      }
    }
  }

  private synchronized void wake() {
    notifyAll();
  }

  private Reply remove() {
    bytes -= replies.element().size();
    return replies.remove();
  }

  @Override
  public void close() {
    onClose.run();
  }
}
