package io.natrium.mqtt.session;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.natrium.mqtt.stream.MqttStreams;
import io.natrium.mqtt.stream.StreamApi;
import io.natrium.shared.jetstream.Stored;
import io.natrium.spi.session.Message;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Asks a server through the stream of sessions whether it runs. That reaches each server that can
 * hold sessions, whether or not the two see each other. A probe precedes each takeover without
 * consent, so it also tells that server why a record is gone. Thread: any.
 *
 * @param server hash of the name of the server that is asked
 */
public record ServerProbe(StreamApi api, String server) {

  /** Stands before the server in the subject; the hash of a client identifier has no hyphen. */
  public static final String PREFIX = "server-";

  private static final byte[] HEADERS = "NATS/1.0\r\nNats-TTL: 168h\r\n\r\n".getBytes(US_ASCII);
  private static final byte[] QUESTION = "{\"probe\":\"asked\"}".getBytes(US_ASCII);
  private static final byte[] ANSWER = "{\"probe\":\"answered\"}".getBytes(US_ASCII);

  /** Whether a probe waits for its answer. */
  public static boolean isQuestion(Message probe) {
    return Arrays.equals(probe.payload(), QUESTION);
  }

  /** Asks, unless a question behind a sequence is open, and gives the sequence of the question. */
  public CompletionStage<Long> ask(long after) {
    return last()
        .thenCompose(
            found ->
                found
                    .filter(it -> it.sequence() > after && isQuestion(it.message()))
                    .map(it -> CompletableFuture.completedStage(it.sequence()))
                    .orElseGet(
                        () -> api.store(MqttStreams.SESSIONS, subject(), HEADERS, QUESTION)));
  }

  /** Says that the server runs. */
  public CompletionStage<Long> answer() {
    return api.store(MqttStreams.SESSIONS, subject(), HEADERS, ANSWER);
  }

  /** The sequence of the last question or answer, 0 for none. */
  public CompletionStage<Long> sequence() {
    return last().thenApply(found -> found.map(Stored::sequence).orElse(0L));
  }

  private CompletionStage<Optional<Stored>> last() {
    return api.last(MqttStreams.SESSIONS, subject());
  }

  private String subject() {
    return api.prefixOf(MqttStreams.SESSIONS) + PREFIX + server;
  }
}
