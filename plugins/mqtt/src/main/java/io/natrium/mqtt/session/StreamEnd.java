package io.natrium.mqtt.session;

import io.natrium.mqtt.stream.MqttStreams;
import io.natrium.mqtt.stream.StreamApi;
import java.time.Instant;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.NullMarked;

/**
 * The identity and last sequence of the stream of messages. A restore gives the stream a new
 * creation time, and may use its sequences again. Immutable.
 */
@NullMarked
record StreamEnd(Instant created, long lastSequence) {

  static CompletionStage<StreamEnd> read(StreamApi api) {
    return api.fromLeader("STREAM.INFO." + MqttStreams.MESSAGES)
        .thenApply(
            info ->
                new StreamEnd(
                    Instant.parse(info.text("created")), info.object("state").number("last_seq")));
  }
}
