package io.natrium.http.jetstream;

import io.natrium.http.login.Caller;
import io.natrium.http.login.Mailbox;
import io.natrium.http.wire.BufferBudget;
import io.natrium.http.wire.Problem;
import io.natrium.http.wire.Reservation;
import io.natrium.http.wire.Stages;
import io.natrium.shared.jetstream.AckSubject;
import io.natrium.shared.jetstream.Leadership;
import io.natrium.shared.jetstream.Stored;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.session.Headers;
import io.natrium.spi.session.Message;
import io.natrium.spi.wire.Quoted;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An ephemeral consumer without acknowledgements. It asks for more only when its messages are
 * taken, so a slow reader holds one window at most. A larger message is pulled alone, in the
 * request's {@link Reservation turn}. It fails with a temporary problem where a delivery may be
 * missing. Owner: the request's loop.
 */
final class OrderedConsumer {
  private static final Logger LOG = LoggerFactory.getLogger(OrderedConsumer.class);
  private static final Duration EXPIRES = Duration.ofSeconds(20);

  /** Of a pull for a large message, which others may wait for. */
  private static final Duration EXPIRES_IN_TURN = Duration.ofSeconds(4);

  private static final Duration HEARTBEAT = Duration.ofSeconds(2);
  private static final Duration MAX_SILENCE = Duration.ofSeconds(5);
  private static final String FLOW_CONTROL = "$JS.FC.";
  private static final int WINDOW = 576 << 10;

  /** Holds one chunk of an object. */
  private static final int SMALL_WINDOW = 144 << 10;

  private static final int MAX_BATCH = 2048;

  /** For the subjects of a delivery and the headers that a stream adds. */
  private static final int ENVELOPE = 16 << 10;

  private final StreamClient stream;
  private final JsonObject info;
  private final Mailbox inbox;
  private long delivered;
  private long deliveredBeforePull;
  private long pending;
  private long window;
  private boolean isInTurn;

  /** Not 0 if the next message has not fitted into a whole window. */
  private long neededWindow;

  private long messagesLeft;
  private long bytesLeft;
  private String flowControl = "";
  private @Nullable Problem broken;

  private OrderedConsumer(StreamClient stream, JsonObject info, Mailbox inbox) {
    this.stream = stream;
    this.info = info;
    this.inbox = inbox;
    pending = info.number("num_pending");
  }

  /** Creates a consumer; the filter is empty for none. */
  static CompletableFuture<OrderedConsumer> create(
      StreamClient stream, String filter, Map<String, ?> start) {
    String name = "http_" + Caller.uniqueToken();
    Caller caller = stream.caller();
    return caller
        .mayPublish(stream.subject("CONSUMER.MSG.NEXT") + '.' + name)
        .thenCompose(
            mayPull ->
                caller
                    .subscribeInbox()
                    .thenCompose(
                        inbox -> {
                          Map<String, Object> config = new HashMap<>(start);
                          config.putAll(
                              Map.of(
                                  "name",
                                  name,
                                  "ack_policy",
                                  "none",
                                  "mem_storage",
                                  true,
                                  "filter_subject",
                                  filter));
                          if (!mayPull) { // the client libraries need no such permission to get an
                            // object or watch a bucket
                            config.putAll(
                                Map.of(
                                    "deliver_subject",
                                    inbox.subject(),
                                    "flow_control",
                                    true,
                                    "idle_heartbeat",
                                    HEARTBEAT.toNanos()));
                          }
                          String subject =
                              stream.subject("CONSUMER.CREATE")
                                  + '.'
                                  + name
                                  + (filter.isEmpty() ? "" : '.' + filter);
                          return Stages.recover(
                                  stream.call(
                                      subject,
                                      Map.of("stream_name", stream.name(), "config", config),
                                      StreamClient.TIMEOUT),
                                  problem -> {
                                    caller.unsubscribe(inbox);
                                    throw problem;
                                  })
                              .thenApply(info -> new OrderedConsumer(stream, info, inbox));
                        }));
  }

  /** The sequence after which it begins. */
  long start() {
    return info.object("delivered").number("stream_seq");
  }

  /** The messages that it had yet to deliver when it last said so. */
  long pending() {
    return pending;
  }

  /** Whether it has nothing left to deliver, and all its deliveries are taken. */
  CompletableFuture<Boolean> isDrained() {
    return StreamClient.orNothing(stream.inspect(subject("INFO"), Map.of()))
        .thenApply(
            answer -> {
              boolean isDrained =
                  answer
                      .filter(
                          now ->
                              !Leadership.isLeaderless(now)
                                  && now.number("num_pending") == 0
                                  && now.object("delivered").number("consumer_seq") == delivered)
                      .isPresent();
              pending = isDrained ? 0 : pending;
              return isDrained;
            });
  }

  boolean isBroken() {
    return broken != null;
  }

  private String subject(String operation) {
    return stream.subject("CONSUMER." + operation) + '.' + info.text("name");
  }

  /** Asks for more messages if that is due: by a pull, or by answering flow control. */
  CompletableFuture<Void> askForMore() {
    if (!info.object("config").has("deliver_subject")) {
      return pull();
    }
    String subject = flowControl;
    flowControl = "";
    return subject.isEmpty()
        ? Stages.done()
        : stream.caller().publish(subject, Headers.NONE, new byte[0], null);
  }

  private CompletableFuture<Void> pull() {
    if (messagesLeft > 0 && bytesLeft > 0) {
      return Stages.done();
    }
    inbox.free();
    if (isInTurn) {
      isInTurn = false;
      reservation().release();
    }
    long needed = neededWindow;
    neededWindow = 0;
    return needed == 0 ? sendPull() : reservation().await(needed).thenCompose(turn -> sendPull());
  }

  private BufferBudget budget() {
    return stream.caller().exchange().connection().budget();
  }

  private Reservation reservation() {
    return stream.caller().exchange().reservation();
  }

  /** A turn for which a former consumer has waited until it expired serves this one. */
  private CompletableFuture<Void> sendPull() {
    long usual = budget().isTight() ? SMALL_WINDOW : WINDOW;
    isInTurn = reservation().bytes() > 0;
    window = Math.max(usual, Math.min(Integer.MAX_VALUE, reservation().bytes()));
    bytesLeft = window;
    messagesLeft =
        isInTurn ? 1 : Math.min(MAX_BATCH, info.object("config").number("max_batch", MAX_BATCH));
    deliveredBeforePull = delivered;
    Map<String, Long> pull =
        Map.of(
            "batch",
            messagesLeft,
            "max_bytes",
            bytesLeft,
            "expires",
            (isInTurn ? EXPIRES_IN_TURN : EXPIRES).toNanos(),
            "idle_heartbeat",
            HEARTBEAT.toNanos());
    return stream
        .caller()
        .publish(subject("MSG.NEXT"), Headers.NONE, new JsonOut().tree(pull).bytes(), inbox);
  }

  /** The next messages; none after a few seconds without any. */
  CompletableFuture<List<Stored>> next() {
    if (broken != null) {
      return CompletableFuture.failedFuture(broken);
    }
    return askForMore()
        .thenCompose(sent -> inbox.take(MAX_SILENCE))
        .thenApply(
            messages -> {
              if (messages.isEmpty()) {
                throw new Problem(504, "the consumer sends no heartbeats");
              }
              List<Stored> batch = new ArrayList<>();
              try {
                for (Message message : messages) {
                  if (message.replyLength() == 0) {
                    status(message);
                  } else if (message.reply().startsWith(FLOW_CONTROL)) {
                    flowControl = message.reply();
                  } else {
                    batch.add(delivery(message));
                  }
                }
              } catch (Problem problem) {
                broken = problem; // what came before is good
              }
              return batch;
            });
  }

  private Stored delivery(Message message) {
    AckSubject ack = AckSubject.read(message.reply()).orElse(null);
    if (ack == null || ack.consumerSequence() != ++delivered) {
      throw new Problem(503, "a delivery is missing");
    }
    pending = ack.pending();
    messagesLeft--;
    bytesLeft -= message.buffer().length;
    if (isInTurn) {
      reservation().shrinkTo(message.buffer().length);
    }
    return new Stored(
        ack.streamSequence(), Instant.EPOCH.plusNanos(ack.time()).toString(), message);
  }

  /** A message without a status is another subscriber's reply to a pull. */
  private void status(Message message) {
    ApiErrors.checkReadable(message);
    String status = Caller.statusOf(message);
    if (status.startsWith("100")) {
      flowControl =
          Headers.of(message)
              .first("Nats-Consumer-Stalled")
              .filter(subject -> subject.startsWith(FLOW_CONTROL))
              .orElse(flowControl);
      if (!Headers.of(message)
          .first("Nats-Last-Consumer")
          .map(Long.toString(delivered)::equals)
          .orElse(true)) {
        throw new Problem(503, "the last deliveries are missing");
      }
    } else if (status.startsWith("408")) {
      messagesLeft = 0;
    } else if (status.startsWith("409 Message Size Exceeds")) {
      messagesLeft = 0;
      neededWindow = delivered > deliveredBeforePull ? 0 : largerWindow();
    } else if (!status.isEmpty() && !status.startsWith("409 Batch Completed")) {
      throw new Problem(503, "the consumer has ended: " + status);
    }
  }

  /** For a message that has exceeded a whole window. No status says how large it is. */
  private long largerWindow() {
    long largest = budget().largestMessage();
    if (window >= largest) {
      throw budget().tooLarge();
    }
    long usualMax = (long) stream.caller().maxPayload() + ENVELOPE;
    return Math.min(largest, window < usualMax ? usualMax : 2 * window);
  }

  /** Without the permission to delete it, the consumer expires after a few seconds. */
  CompletableFuture<Void> close() {
    Caller caller = stream.caller();
    caller.unsubscribe(inbox);
    return Stages.recover(
        caller
            .mayPublish(subject("DELETE"))
            .thenCompose(
                may ->
                    may
                        ? caller.publish(subject("DELETE"), Headers.NONE, new byte[0], inbox)
                        : Stages.done()),
        problem -> {
          LOG.debug("A consumer is left to expire: {}", Quoted.of(problem.detail()));
          return Stages.done();
        });
  }
}
