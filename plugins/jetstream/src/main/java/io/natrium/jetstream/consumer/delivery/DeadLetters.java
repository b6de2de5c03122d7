package io.natrium.jetstream.consumer.delivery;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.natrium.jetstream.consumer.protocol.AckSubject;
import io.natrium.jetstream.consumer.state.ConsumerState;
import io.natrium.jetstream.consumer.state.Progress.Step;
import io.natrium.jetstream.index.Waiter;
import io.natrium.jetstream.messages.ReadResult;
import io.natrium.jetstream.messages.SequenceQueue;
import io.natrium.shared.log.Record;
import io.natrium.spi.json.JsonException;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.session.HeaderBlock;
import io.natrium.spi.session.Message;
import io.natrium.spi.session.SenderHeaders;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Messages that a consumer gave up, on their way to the stream that its metadata names. Each is
 * published until that stream acknowledges it, always with the same id, and is pending until then.
 * Owned by the consumer.
 */
final class DeadLetters {

  /** Reason of messages that were delivered as often as allowed. */
  static final String MAX_DELIVER = "max_deliver";

  private static final String TERMINATED = "terminated";

  private static final long NEVER = Long.MAX_VALUE;
  private static final int MOST_SENT = 64;
  private static final int LONGEST_REASON = 512;

  /** For so long an acknowledgement is waited for. */
  private static final long PATIENCE = 5_000_000_000L;

  /** When another try follows a rejection. */
  private static final long PAUSE = 1_000_000_000L;

  private final String consumer;
  private final long mark;
  private final GoneMessages gone;
  private final ConsumerContext context;
  private final ConsumerState state;
  private final Waiter waiter;
  private final SequenceQueue waiting = new SequenceQueue();

  /** Those without an answer, and until when one is waited for; the oldest first. */
  private final Map<Long, Long> sent = new LinkedHashMap<>();

  private String stream = "";
  private String problem = "";
  private long resumesAt;

  /** Goes on with the messages that the state of the consumer has. */
  DeadLetters(ConsumerParts parts) {
    consumer = parts.name();
    mark = parts.mark();
    gone = parts.gone();
    context = parts.context();
    state = parts.state();
    waiter = Waiter.retrying(parts.reader()::wake);
    state.dead().keySet().forEach(this::enqueue);
  }

  /** The reason of a message that a client terminated. */
  static String terminated(String reason) {
    String line = reason.substring(0, Math.min(reason.length(), LONGEST_REASON));
    return line.isEmpty() ? TERMINATED : TERMINATED + ": " + line.replaceAll("\\p{Cntrl}", " ");
  }

  /** Sends to another stream from now on; an empty name gives up without any. */
  void configure(String changed) {
    stream = changed;
    resumesAt = 0;
    tell("");
  }

  /** Adds a message that is pending, unless it is there. */
  void add(long sequence, String reason, long now) {
    if (!state.dead().containsKey(sequence)) {
      state.takeDead(sequence, reason, now);
      enqueue(sequence);
    }
  }

  private void enqueue(long sequence) {
    int slot = state.pending().find(sequence);
    if (slot >= 0) {
      state.pending().queued(slot, true); // so that it is not delivered again
      waiting.add(sequence);
    }
  }

  /** Why the stream does not take them, empty if it does. */
  String problem() {
    return problem;
  }

  /** When {@link #run} has something to do. */
  long due() {
    long due = sent.isEmpty() ? NEVER : sent.values().iterator().next();
    return waiting.isEmpty() || sent.size() >= most() || waiter.isWaiting()
        ? due
        : Math.min(due, resumesAt);
  }

  private int most() {
    return problem.isEmpty() ? MOST_SENT : 1;
  }

  /** Publishes what is due. */
  void run(long now) {
    Iterator<Map.Entry<Long, Long>> oldest = sent.entrySet().iterator();
    while (oldest.hasNext()) {
      Map.Entry<Long, Long> each = oldest.next();
      if (each.getValue() > now) {
        break;
      }
      oldest.remove();
      if (state.dead().containsKey(each.getKey())) {
        failed(each.getKey(), "no acknowledgement", now);
      }
    }
    while (!waiting.isEmpty() && now >= resumesAt && sent.size() < most()) {
      long sequence = waiting.first();
      boolean isDead = state.dead().containsKey(sequence);
      ReadResult read =
          isDead && !stream.isEmpty()
              ? context.messages().read(sequence, context.record(), waiter)
              : ReadResult.DELETED;
      if (read == ReadResult.PENDING) {
        break;
      }
      waiting.removeFirst();
      if (isDead) {
        send(sequence, read, now);
      }
    }
    if (waiting.isEmpty() && sent.isEmpty()) {
      tell(""); // nothing is held back any more
    }
  }

  private void send(long sequence, ReadResult read, long now) {
    Record record = context.record();
    if (stream.isEmpty()) {
      settle(sequence, now);
      return;
    }

    if (read == ReadResult.FAILED) {
      failed(sequence, "message " + sequence + " cannot be read at the moment", now);
    } else if (read != ReadResult.FOUND) {
      gone.onRemoved(sequence, now);
    } else if (context.outlet().publish(stream, letter(sequence, record))) {
      sent.put(sequence, now + PATIENCE);
    } else {
      failed(sequence, "stream not found", now);
    }
  }

  /** The message with its subject, its headers, and those that say what became of it. */
  private Message letter(long sequence, Record record) {
    Message message = record.message();
    String known = HeaderBlock.of(message);
    String address = context.stream() + '.' + consumer + '.';
    StringBuilder block = new StringBuilder("NATS/1.0\r\n");
    for (String line : known.split("\r\n")) {
      boolean tellsStream = line.startsWith("Nats-") || line.startsWith("Natrium-");
      boolean isSender =
          line.startsWith(SenderHeaders.USER + ':') || line.startsWith(SenderHeaders.ACCOUNT + ':');
      if ((isSender || !tellsStream) && line.indexOf(':') > 0) {
        block.append(line).append("\r\n");
      }
    }
    // The time tells it from a message of a former stream of that name.
    String letterId = address + sequence + '.' + record.time();
    // A message that was sent again must not be taken for a duplicate of its former letter.
    long number = state.pending().number(state.pending().find(sequence));
    header(
        block, "Nats-Msg-Id", sequence > state.lastReopened() ? letterId : letterId + '.' + number);
    header(block, "Nats-Stream", context.stream());
    header(block, "Nats-Subject", message.subject());
    header(block, "Nats-Sequence", Long.toString(sequence));
    header(block, "Natrium-Consumer", consumer);
    int deliveries = state.pending().deliveries(state.pending().find(sequence));
    header(block, "Natrium-Deliveries", Integer.toString(deliveries));
    header(block, "Natrium-Reason", requireNonNull(state.dead().get(sequence)));
    String id = HeaderBlock.value(known, "Nats-Msg-Id");
    if (id != null) {
      header(block, "Natrium-Msg-Id", id);
    }
    AckSubject reply = new AckSubject((context.ackPrefix().get() + address).getBytes(UTF_8), mark);
    reply.write(deliveries, sequence, 0, record.time(), 0);
    return Message.of(
        message.subject(),
        new String(reply.bytes(), 0, reply.length(), UTF_8),
        block.append("\r\n").toString().getBytes(ISO_8859_1),
        message.payload());
  }

  private static void header(StringBuilder block, String name, String value) {
    String latin = new String(value.getBytes(UTF_8), ISO_8859_1);
    block.append(name).append(": ").append(latin).append("\r\n");
  }

  /** Takes the answer of the stream. */
  void answered(long sequence, String answer, long now) {
    sent.remove(sequence);
    if (!state.dead().containsKey(sequence)) {
      return; // it was answered before, or a client has acknowledged it
    }
    try {
      JsonObject error = JsonObject.read(answer).object("error");
      if (error.has("err_code")) {
        failed(sequence, error.text("description"), now);
      } else {
        resumesAt = 0;
        tell("");
        settle(sequence, now);
      }
    } catch (JsonException e) {
      failed(sequence, requireNonNull(e.getMessage()), now);
    }
  }

  private void failed(long sequence, String why, long now) {
    waiting.add(sequence);
    resumesAt = now + PAUSE;
    tell(stream + ": " + why);
  }

  private void tell(String changed) {
    if (!changed.equals(problem)) {
      problem = changed;
      context.events().deadLettersHeld(consumer, problem);
    }
  }

  /** It counts as given up now. */
  private void settle(long sequence, long now) {
    String reason = requireNonNull(state.dead().get(sequence));
    int slot = state.pending().find(sequence);
    long number = state.pending().number(slot);
    int deliveries = state.pending().deliveries(slot);
    state.take(Step.ACKNOWLEDGED, sequence, now);
    if (reason.equals(MAX_DELIVER)) {
      context.events().givenUp(consumer, sequence, deliveries);
    } else {
      String text = reason.substring(Math.min(reason.length(), TERMINATED.length() + 2));
      context.events().terminated(consumer, sequence, number, deliveries, text);
    }
    context.settled().accept(sequence);
  }

  /** The consumer is gone. */
  void close() {
    tell("");
  }
}
