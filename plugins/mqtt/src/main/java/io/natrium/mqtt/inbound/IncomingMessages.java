package io.natrium.mqtt.inbound;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.natrium.mqtt.client.MqttClient;
import io.natrium.mqtt.codec.PacketType;
import io.natrium.mqtt.session.SessionRecord;
import io.natrium.mqtt.session.StoredSession;
import io.natrium.mqtt.stream.MqttStreams;
import io.natrium.mqtt.stream.StreamApi;
import io.natrium.shared.jetstream.Stored;
import io.natrium.spi.session.HeaderBlock;
import io.natrium.spi.session.Message;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BiConsumer;

/**
 * Publishes with QoS 2 of a stored session. A stream keeps each one until the client releases it.
 * Then it is published with a message id and deleted, so sessions get it once although a crash can
 * repeat these steps. Owned by the loop.
 */
final class IncomingMessages {
  private static final String SUBJECT = "Nmqtt-Subject";
  private static final String REPLY = "Nmqtt-Reply";

  /** Names the connection that has stored a message. Sequences come again after a restore. */
  private static final String WRITER = "Nmqtt-Writer";

  /** What the stream says of a packet identifier that it has already. */
  private static final String DUPLICATE = "maximum messages per subject exceeded";

  /** A message that nobody releases outlives its session by this much. */
  private static final Duration MARGIN = Duration.ofDays(1);

  /** Bounds the memory of messages that are read from the stream. */
  private static final int MOST_READS = 16;

  /** Publishes a message that is released. */
  interface Router {
    /**
     * Gives {@code next} the stage that stores the message, as soon as subscribers have it, and the
     * reason of an interceptor that refused it.
     */
    void route(Message live, String messageId, BiConsumer<CompletionStage<?>, String> next);
  }

  /** Whether there was a message, and the reason of an interceptor that refused it, if any. */
  record Released(boolean found, String refusal) {}

  private record Release(int id, CompletableFuture<Released> outcome) {}

  private final MqttClient client;
  private final StreamApi api;
  private final PublishAnswers answers;
  private final Router router;
  private final String writer = '-' + Long.toHexString(ThreadLocalRandom.current().nextLong());
  private final ArrayDeque<Release> waiting = new ArrayDeque<>();
  private final Map<Integer, CompletionStage<Released>> releasing = new HashMap<>();
  private CompletionStage<?> lastStored = CompletableFuture.completedStage(null);
  private CompletionStage<?> finishing = lastStored;
  private boolean reading;

  IncomingMessages(MqttClient client, PublishAnswers answers, Router router) {
    this.client = client;
    this.api = client.account().api();
    this.answers = answers;
    this.router = router;
  }

  private String subject(int id) {
    return SessionRecord.incoming(api, client.lasting().state()) + id;
  }

  /** Keeps a message and answers with PUBREC; one that came before stays as it is. */
  void store(int id, Message live) {
    StoredSession session = client.lasting().state();
    byte[] headers = with(with(live.headers(), SUBJECT, live.subject()), WRITER, writer);
    if (live.replyLength() > 0) {
      headers = with(headers, REPLY, live.reply());
    }
    if (session.expires()) {
      headers = with(headers, "Nats-TTL", MARGIN.toSeconds() + session.expiry() + "s");
    }
    int ticket = answers.add(PacketType.PUBREC, id, headers.length + live.payloadLength());
    lastStored = store(subject(id), headers, live.payload());
    client.connection().after(lastStored, stored -> answers.done(ticket));
  }

  private CompletionStage<Long> store(String subject, byte[] headers, byte[] payload) {
    return api.store(MqttStreams.INCOMING, subject, headers, payload)
        .exceptionallyCompose(
            failure ->
                failure.toString().contains(DUPLICATE)
                    ? replace(subject, headers, payload)
                    : CompletableFuture.failedStage(failure));
  }

  /** What is there is the same message, unless a restore has brought back a finished one. */
  private CompletionStage<Long> replace(String subject, byte[] headers, byte[] payload) {
    CompletionStage<Instant> created =
        api.fromLeader("STREAM.INFO." + MqttStreams.INCOMING)
            .thenApply(info -> Instant.parse(info.text("created")));
    return api.last(MqttStreams.INCOMING, subject)
        .thenCombine(created, (found, since) -> found.filter(it -> isRestored(it, since)))
        .thenCompose(
            restored ->
                restored.isEmpty()
                    ? CompletableFuture.completedStage(0L)
                    : api.delete(MqttStreams.INCOMING, restored.get().sequence())
                        .thenCompose(
                            deleted -> api.store(MqttStreams.INCOMING, subject, headers, payload)));
  }

  private boolean isRestored(Stored kept, Instant created) {
    return !writerOf(kept).equals(writer) && Instant.parse(kept.time()).isBefore(created);
  }

  private static String writerOf(Stored kept) {
    return Objects.requireNonNullElse(
        HeaderBlock.value(HeaderBlock.of(kept.message()), WRITER), "");
  }

  private static byte[] with(byte[] headers, String name, String value) {
    return HeaderBlock.with(new String(headers, ISO_8859_1), name, value);
  }

  /** Publishes and deletes a message. */
  CompletionStage<Released> release(int id) {
    CompletionStage<Released> known = releasing.get(id);
    if (known != null) {
      return known;
    }
    Release release = new Release(id, new CompletableFuture<>());
    releasing.put(id, release.outcome());
    waiting.add(release);
    read();
    return release.outcome();
  }

  /** Reads the next messages together, and publishes them in the order of their releases. */
  private void read() {
    if (reading || waiting.isEmpty()) {
      return;
    }
    reading = true;
    Map<Release, CompletableFuture<Optional<Stored>>> reads = new LinkedHashMap<>();
    while (reads.size() < MOST_READS && !waiting.isEmpty()) {
      Release next = waiting.remove();
      reads.put(
          next,
          lastStored
              .thenCompose(stored -> api.last(MqttStreams.INCOMING, subject(next.id())))
              .toCompletableFuture());
    }
    client
        .connection()
        .after(
            CompletableFuture.allOf(reads.values().toArray(CompletableFuture<?>[]::new)),
            all -> {
              reads.forEach(
                  (release, read) ->
                      read.join()
                          .ifPresentOrElse(
                              kept -> publish(release, kept),
                              () -> end(release, new Released(false, ""))));
              reading = false;
              read();
            });
  }

  private void publish(Release release, Stored kept) {
    String block = HeaderBlock.of(kept.message());
    String own = block.substring(0, block.indexOf("\r\n" + SUBJECT)) + "\r\n\r\n";
    Message live =
        Message.of(
            HeaderBlock.value(block, SUBJECT),
            HeaderBlock.value(block, REPLY),
            own.getBytes(ISO_8859_1),
            kept.message().payload());
    router.route(
        live,
        client.lasting().state().key() + '-' + kept.sequence() + writerOf(kept),
        (stored, refusal) -> {
          CompletionStage<?> deleted =
              stored.thenCompose(done -> api.delete(MqttStreams.INCOMING, kept.sequence()));
          finishing =
              finishing.thenCombine(deleted.handle((done, told) -> null), (before, done) -> null);
          client.connection().after(deleted, done -> end(release, new Released(true, refusal)));
        });
  }

  private void end(Release release, Released outcome) {
    releasing.remove(release.id());
    release.outcome().complete(outcome);
  }

  /** Completes when all messages that were published are deleted. */
  CompletionStage<?> finishing() {
    return finishing;
  }
}
