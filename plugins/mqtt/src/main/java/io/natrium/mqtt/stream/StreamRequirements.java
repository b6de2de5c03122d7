package io.natrium.mqtt.stream;

import io.natrium.spi.json.JsonObject;
import io.natrium.spi.subject.Subjects;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/**
 * The settings that MQTT needs in its streams. Natrium's JetStream applies them to each creation
 * and update. These checks cover streams that were stored or restored without them, and the
 * JetStream of a nats-server. Stateless.
 */
@NullMarked
final class StreamRequirements {

  private StreamRequirements() {}

  /** The settings that an update can give a stream, by their names in the API. */
  static Map<String, Object> of(String stream) {
    if (stream.equals(MqttStreams.MESSAGES)) {
      return Map.of();
    }
    Map<String, Object> settings =
        new TreeMap<>(Map.of("allow_msg_ttl", true, "max_msgs_per_subject", 1L));
    if (stream.equals(MqttStreams.INCOMING)) {
      settings.putAll(Map.of("discard", "new", "discard_new_per_subject", true));
    }
    return settings;
  }

  /** The settings that a stream lacks. Throws if it has one with which MQTT cannot work. */
  static Map<String, Object> changes(JsonObject config) {
    String name = config.text("name");
    Optional<String> obstacle = obstacle(name, config);
    if (obstacle.isPresent()) {
      throw new IllegalStateException(
          "MQTT can not use stream " + name + " with this setting of " + obstacle.get());
    }
    Map<String, Object> changes = new TreeMap<>(of(name));
    if (name.equals(MqttStreams.SESSIONS)
        && (config.number("max_bytes") > 0 || config.number("max_msgs") > 0)) {
      changes.put("discard", "new");
    }
    changes
        .entrySet()
        .removeIf(
            each ->
                each.getValue()
                    .toString()
                    .equals(String.valueOf(config.members().get(each.getKey()))));
    return changes;
  }

  private static Optional<String> obstacle(String name, JsonObject config) {
    boolean isMessages = name.equals(MqttStreams.MESSAGES);
    boolean isIncoming = name.equals(MqttStreams.INCOMING);
    boolean deletes = isIncoming || name.equals(MqttStreams.SESSIONS);
    String retention = config.text("retention");
    Map<String, Boolean> wrong =
        Map.of(
            "subjects", !hasSubjects(name, config.texts("subjects")),
            "retention",
                retention.equals("workqueue") || (!isMessages && retention.equals("interest")),
            "no_ack", config.flag("no_ack"),
            "sealed", config.flag("sealed"),
            "subject_transform", !config.object("subject_transform").members().isEmpty(),
            "allow_msg_counter", config.flag("allow_msg_counter"),
            "deny_delete", deletes && config.flag("deny_delete"),
            "deny_purge", isIncoming && config.flag("deny_purge"),
            "discard_new_per_subject",
                !isMessages && !isIncoming && config.flag("discard_new_per_subject"));
    return wrong.entrySet().stream()
        .filter(Map.Entry::getValue)
        .map(Map.Entry::getKey)
        .sorted()
        .reduce((one, other) -> one + ", " + other);
  }

  /** The first subject of the sessions and of the incoming messages gives their prefix. */
  private static boolean hasSubjects(String name, List<String> subjects) {
    String first = subjects.isEmpty() ? "" : subjects.get(0);
    return switch (name) {
      case MqttStreams.SESSIONS -> first.matches("\\$MQTT\\.sess\\.([^.*]+\\.)*>");
      case MqttStreams.INCOMING -> first.matches("\\$MQTT\\.qos2\\.in>?\\.([^.*]+\\.)*>");
      case MqttStreams.RETAINED -> covers(subjects, "$MQTT.rmsgs.>");
      default -> covers(subjects, "$MQTT.msgs.>") || subjects.equals(MqttStreams.CLOSED);
    };
  }

  private static boolean covers(List<String> subjects, String needed) {
    return subjects.stream().anyMatch(each -> Subjects.covers(each, needed));
  }
}
