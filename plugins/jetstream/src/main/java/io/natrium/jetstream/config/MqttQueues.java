package io.natrium.jetstream.config;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;

/**
 * The rules for the consumers that are the queues of MQTT sessions and shared subscriptions. The
 * limits are in the stream's metadata, so one update reaches all absent sessions. Immutable.
 *
 * @param maxMessages undelivered messages in each queue, 0 for any number
 * @param maxAge of a message in a queue, zero for any
 */
@NullMarked
public record MqttQueues(long maxMessages, Duration maxAge) {

  /** What the names of all streams of MQTT begin with. */
  public static final String STREAM_PREFIX = "$MQTT_";

  public static final String STREAM = STREAM_PREFIX + "msgs";

  private static final String MAX_MESSAGES = "natrium.max_queued_messages";
  private static final String MAX_AGE = "natrium.max_queued_age";
  private static final String REVISION = "mqtt_revision";
  private static final String REPLACES = "mqtt_replaces";

  /** The limits of the stream of MQTT; an invalid value is no limit. */
  public static MqttQueues of(StreamConfig stream) {
    String count = stream.metadata().getOrDefault(MAX_MESSAGES, "");
    return new MqttQueues(
        count.matches("[0-9]{1,18}") ? Long.parseLong(count) : 0,
        Optional.ofNullable(stream.metadata().get(MAX_AGE))
            .flatMap(MaxDelay::parse)
            .filter(age -> !age.isNegative())
            .orElse(Duration.ZERO));
  }

  static void warn(StreamConfig stream, List<String> warnings) {
    for (String key : List.of(MAX_AGE, MAX_MESSAGES)) {
      if (stream.metadata().containsKey(key) && !stream.name().equals(STREAM)) {
        warnings.add(key + " is only for " + STREAM + "; it has no effect");
      }
    }
  }

  /** Whether MQTT has given its stream a source. An operator may add ordinary ones. */
  public static boolean isOwn(StreamSource source) {
    return source.external().isEmpty()
        && source.subjectTransforms().size() == 1
        && source.subjectTransforms().get(0).src().equals(">")
        && source.subjectTransforms().get(0).dest().equals("$MQTT.msgs.>");
  }

  /** Whether MQTT has made a consumer of its stream. */
  public static boolean includes(ConsumerConfig consumer) {
    return consumer.deliverSubject().startsWith("$MQTT.sub.");
  }

  /**
   * Rejects an update that was meant for an earlier revision of a queue. A server that was frozen
   * could otherwise end a shared subscription that has new members.
   */
  public static void requireRevision(ConsumerConfig old, ConsumerConfig changed) {
    Map<String, String> wanted = changed.metadata();
    String revision = old.metadata().getOrDefault(REVISION, "");
    ErrorCode.CONSUMER_ALREADY_EXISTS.when(
        !revision.equals(wanted.get(REVISION))
            && !revision.equals(wanted.getOrDefault(REPLACES, revision)));
  }
}
