package io.natrium.http.login;

import io.natrium.http.wire.BufferBudget;
import io.natrium.http.wire.Deadline;
import io.natrium.http.wire.Exchange;
import io.natrium.http.wire.Problem;
import io.natrium.spi.session.Message;
import io.natrium.spi.session.MessageSink;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The messages of one subscription that its request has not taken yet. It never makes a publisher
 * wait. Publishers add on their threads; all else belongs to the request's loop.
 */
public final class Mailbox implements MessageSink {
  private static final int MESSAGE_OVERHEAD = 80;
  private static final int BATCH_BYTES = 64 << 10;

  /** One mailbox may take this part of the budget. */
  private static final int PART = 4;

  private final Exchange exchange;
  private final String subject;
  private final Deadline deadline;
  private final Consumer<Mailbox> onOverflow;

  // guarded by this
  private final ArrayDeque<Message> messages = new ArrayDeque<>();
  private long bytes;

  /** Bytes of the last batch, which count until its reader asks for the next one. */
  private long taken;

  private @Nullable CompletableFuture<List<Message>> taking;
  private @Nullable Problem ended;

  Mailbox(Exchange exchange, String subject, Consumer<Mailbox> onOverflow) {
    this.onOverflow = onOverflow;
    this.exchange = exchange;
    this.subject = subject;
    deadline = new Deadline(exchange.loop(), this::wake);
  }

  public String subject() {
    return subject;
  }

  @Override
  public synchronized void onMessage(Message message) {
    if (ended != null) {
      return;
    }
    BufferBudget budget = exchange.connection().budget();
    int size = size(message);
    if (!messages.isEmpty() && bytes - size(messages.element()) > budget.max() / PART) {
      overflow(new Problem(503, "slow consumer: later messages were dropped"));
    } else if (size > budget.largestMessage()) {
      overflow(budget.tooLarge());
    } else if (!exchange.admit(size)) {
      ended = BufferBudget.full();
    } else {
      messages.add(message.copy());
      bytes += size;
      wake();
    }
  }

  private void overflow(Problem why) {
    ended = why;
    exchange.loop().execute(() -> onOverflow.accept(this));
    wake();
  }

  private static int size(Message message) {
    return message.subjectLength()
        + message.replyLength()
        + message.headerLength()
        + message.payloadLength()
        + MESSAGE_OVERHEAD;
  }

  /** Says that the reader is done with the last batch. */
  public synchronized void free() {
    exchange.hold(-taken);
    taken = 0;
  }

  /**
   * The next messages; none if the wait is over first. Fails after the last message of a
   * subscription that has ended.
   */
  public synchronized CompletableFuture<List<Message>> take(Duration wait) {
    CompletableFuture<List<Message>> result = new CompletableFuture<>();
    free();
    taking = result;
    if (messages.isEmpty() && ended == null) {
      deadline.set(wait);
    } else {
      wake();
    }
    return result;
  }

  private synchronized void wake() {
    if (taking != null) {
      taking.completeAsync(this::batch, exchange.loop());
      taking = null;
    }
  }

  private synchronized List<Message> batch() {
    if (messages.isEmpty() && ended != null) {
      throw ended;
    }
    List<Message> batch = new ArrayList<>();
    while (taken < BATCH_BYTES && !messages.isEmpty()) {
      taken += size(messages.element());
      batch.add(messages.remove());
    }
    bytes -= taken;
    return batch;
  }

  /** Drops the messages. */
  synchronized void close(Problem why) {
    ended = why;
    messages.clear();
    exchange.hold(-bytes);
    bytes = 0;
    free();
    deadline.cancel();
    wake();
  }
}
