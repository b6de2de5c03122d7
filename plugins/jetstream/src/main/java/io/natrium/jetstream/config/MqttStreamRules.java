package io.natrium.jetstream.config;

import io.natrium.spi.subject.Subjects;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;

/**
 * Defaults and restrictions of the four streams in which MQTT keeps its state. An operator's
 * definition gives the same stream each time it is applied, and MQTT has nothing to change in it.
 * Controllers ask for pedantry, so the defaults hold for those requests too. Stateless.
 */
@NullMarked
final class MqttStreamRules {

  private static final String MESSAGES = MqttQueues.STREAM;
  private static final String RETAINED = MqttQueues.STREAM_PREFIX + "rmsgs";
  private static final String SESSIONS = MqttQueues.STREAM_PREFIX + "sess";
  private static final String INCOMING = MqttQueues.STREAM_PREFIX + "qos2in";
  private static final Set<String> ALL = Set.of(MESSAGES, RETAINED, SESSIONS, INCOMING);

  /** MQTT sets this metadata key. An update that has it was made from the stream's information. */
  private static final String MARK = "mqtt_rebuilt";

  /** The subjects of {@link #MESSAGES} while MQTT creates the consumers of stored sessions. */
  private static final List<String> CLOSED = List.of("$MQTT.rebuilding");

  private MqttStreamRules() {}

  /**
   * Fills in the settings that MQTT needs, and rejects new ones with which it cannot work.
   *
   * @param current the stream that exists
   * @param tier the limits of its account
   */
  static StreamConfig complete(
      StreamConfig wanted, Optional<StreamConfig> current, AccountLimits tier) {
    if (!ALL.contains(wanted.name())) {
      return wanted;
    }
    Optional<StreamConfig> open = current.filter(it -> !it.isBeingFilled());
    StreamConfig config = open.map(old -> keepState(old, wanted)).orElse(wanted);
    Set<String> obstacles = obstacles(config);
    current.ifPresent(old -> obstacles.removeAll(obstacles(old)));
    if (open.filter(old -> movesRecords(old, config)).isPresent()) {
      obstacles.add("subjects");
    }
    ErrorCode.STREAM_INVALID_CONFIG.when(
        !obstacles.isEmpty(),
        "MQTT can not use stream "
            + config.name()
            + " with this setting of "
            + String.join(", ", obstacles));
    return withDefaults(config, current, tier);
  }

  private static StreamConfig withDefaults(
      StreamConfig config, Optional<StreamConfig> current, AccountLimits tier) {
    StreamConfig.Builder filled = config.toBuilder();
    if (config.name().equals(MESSAGES)) {
      // It would keep what all sessions have. But a history that it has already must stay.
      if (current.filter(old -> old.retention() == Retention.LIMITS).isEmpty()) {
        filled.retention(Retention.INTEREST);
      }
      if (config.maxConsumers() <= 0 && tier.maxConsumers() <= 0) {
        filled.maxConsumers(Integer.MAX_VALUE); // one for each session, past the server's default
      }
      return filled.build();
    }
    filled.allowMsgTtl(true).maxMsgsPerSubject(1);
    if (config.name().equals(INCOMING)) {
      filled.discard(Discard.NEW).discardNewPerSubject(true);
    } else if (config.name().equals(SESSIONS) && (config.maxBytes() > 0 || config.maxMsgs() > 0)) {
      filled.discard(Discard.NEW); // a new session must not push out another
    }
    return filled.build();
  }

  /** A definition lacks what MQTT has added to the stream since. */
  private static StreamConfig keepState(StreamConfig old, StreamConfig wanted) {
    StreamConfig.Builder kept = wanted.toBuilder();
    boolean isDefinition = !wanted.metadata().containsKey(MARK);
    if (isDefinition && old.metadata().containsKey(MARK)) {
      Map<String, String> metadata = new HashMap<>(old.metadata());
      metadata
          .keySet()
          .removeIf(key -> !key.startsWith("mqtt_") && !key.startsWith("natrium.max_queued_"));
      metadata.putAll(wanted.metadata());
      kept.metadata(metadata);
      List<StreamSource> sources = new ArrayList<>(wanted.sources());
      old.sources().stream()
          .filter(
              each ->
                  MqttQueues.isOwn(each)
                      && sources.stream().noneMatch(it -> it.name().equals(each.name())))
          .toList()
          .forEach(sources::add);
      kept.sources(sources);
    }
    boolean coversDomain =
        hasPrefix(old) && wanted.subjects().size() == 1 && prefix(old).startsWith(prefix(wanted));
    if (hasSubjects(wanted) && (coversDomain || (isDefinition && old.subjects().equals(CLOSED)))) {
      kept.subjects(old.subjects());
    }
    return kept.build();
  }

  /** Whether the first subject says where MQTT finds its records. It may name a domain. */
  private static boolean hasPrefix(StreamConfig config) {
    return (config.name().equals(SESSIONS) || config.name().equals(INCOMING))
        && hasSubjects(config);
  }

  private static String prefix(StreamConfig config) {
    return config.subjects().get(0).replace(">", "");
  }

  private static boolean movesRecords(StreamConfig old, StreamConfig config) {
    return hasPrefix(old) && !(hasPrefix(config) && prefix(old).equals(prefix(config)));
  }

  private static boolean hasSubjects(StreamConfig config) {
    List<String> subjects = config.subjects();
    String first = subjects.isEmpty() ? "" : subjects.get(0);
    return switch (config.name()) {
      case SESSIONS -> first.matches("\\$MQTT\\.sess\\.([^.*]+\\.)*>");
      case INCOMING -> first.matches("\\$MQTT\\.qos2\\.in>?\\.([^.*]+\\.)*>");
      case RETAINED -> covers(subjects, "$MQTT.rmsgs.>");
      default -> covers(subjects, "$MQTT.msgs.>") || subjects.equals(CLOSED);
    };
  }

  private static boolean covers(List<String> subjects, String needed) {
    return subjects.stream()
        .anyMatch(each -> Subjects.isValid(each) && Subjects.covers(each, needed));
  }

  /** The names of the settings with which MQTT cannot work. */
  private static Set<String> obstacles(StreamConfig config) {
    boolean isMessages = config.name().equals(MESSAGES);
    boolean isSessions = config.name().equals(SESSIONS);
    boolean isIncoming = config.name().equals(INCOMING);
    Map<String, Boolean> wrong = new HashMap<>();
    wrong.put("subjects", !config.subjects().isEmpty() && !hasSubjects(config));
    wrong.put("subject_transform", config.subjectTransform().isPresent());
    wrong.put("sources", (isSessions || isIncoming) && !config.sources().isEmpty());
    wrong.put(
        "retention",
        config.retention() == Retention.WORKQUEUE
            || (!isMessages && config.retention() == Retention.INTEREST));
    wrong.put("max_msgs_per_subject", config.maxMsgsPerSubject() > (isMessages ? 0 : 1));
    wrong.put("discard_new_per_subject", !isIncoming && config.discardNewPerSubject());
    wrong.put("max_age", isSessions && !config.maxAge().isZero());
    wrong.put("no_ack", config.noAck());
    wrong.put("sealed", config.sealed());
    wrong.put("deny_delete", (isSessions || isIncoming) && config.denyDelete());
    wrong.put("deny_purge", isIncoming && config.denyPurge());
    wrong.put("allow_msg_counter", config.allowMsgCounter());
    wrong.put("allow_msg_schedules", config.allowMsgSchedules());
    wrong.put("subject_delete_marker_ttl", !config.subjectDeleteMarkerTtl().isZero());
    wrong.values().removeIf(isWrong -> !isWrong);
    return new TreeSet<>(wrong.keySet());
  }
}
