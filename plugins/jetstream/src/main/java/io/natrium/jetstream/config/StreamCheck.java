package io.natrium.jetstream.config;

import static io.natrium.jetstream.config.ErrorCode.PEDANTIC;
import static io.natrium.jetstream.config.ErrorCode.REPLICAS_COUNT_CANNOT_BE_NEGATIVE;
import static io.natrium.jetstream.config.ErrorCode.STREAM_INVALID_CONFIG;

import io.natrium.spi.config.GoDuration;
import io.natrium.spi.subject.Subjects;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Checks a configuration by itself and fills in defaults. Who asks for pedantry gets an error where
 * something would be changed. Belongs to one thread.
 */
final class StreamCheck {

  static final int MAX_NAME = 255;
  static final int MAX_DESCRIPTION = 4 * 1024;
  static final int MAX_METADATA = 128 * 1024;

  /** As for a client with the usual max_control_line: a match recurses for each token. */
  private static final int MAX_SUBJECT = 4096;

  private static final int MAX_REPLICAS = 5;
  private static final Duration SHORTEST = Duration.ofMillis(100);
  private static final Duration DUPLICATE_WINDOW = Duration.ofMinutes(2);
  private static final List<String> API_SUBJECTS = List.of("$JS.>", "$JSC.>", "$NRG.>");

  private final ServerLimits server;
  private final boolean pedantic;
  private StreamConfig config;

  StreamCheck(ServerLimits server, boolean pedantic, StreamConfig config) {
    this.server = server;
    this.pedantic = pedantic;
    this.config = config;
  }

  private static void refuse(boolean wrong, String reason) {
    STREAM_INVALID_CONFIG.when(wrong, reason);
  }

  /** Whether a text can name a stream or a consumer. */
  static boolean isName(String text) {
    return !text.isEmpty() && text.chars().noneMatch(c -> " \t\r\n\f.*>\\/".indexOf(c) >= 0);
  }

  static int length(String text) {
    return text.getBytes(StandardCharsets.UTF_8).length;
  }

  static int length(Map<String, String> metadata) {
    int sum = 0;
    for (Map.Entry<String, String> entry : metadata.entrySet()) {
      sum += length(entry.getKey()) + length(entry.getValue());
    }
    return sum;
  }

  /** The configuration with its defaults. */
  StreamConfig checked() {
    texts();
    limits();
    duplicateWindow();
    counters();
    perSubject();
    markers();
    schedules();
    persistence();
    return config;
  }

  void texts() {
    refuse(
        !isName(config.name()),
        "stream name is required and can not contain '.', '*', '>', '\\', '/'");
    refuse(
        length(config.name()) > MAX_NAME,
        "stream name is too long, maximum allowed is " + MAX_NAME);
    refuse(
        length(config.description()) > MAX_DESCRIPTION,
        "stream description is too long, maximum allowed is " + MAX_DESCRIPTION);
    refuse(
        length(config.metadata()) > MAX_METADATA,
        "stream metadata exceeds maximum size of " + MAX_METADATA + " bytes");
  }

  private void limits() {
    refuse(config.numReplicas() > MAX_REPLICAS, "maximum replicas is " + MAX_REPLICAS);
    REPLICAS_COUNT_CANNOT_BE_NEGATIVE.when(config.numReplicas() < 0);
    config =
        config.toBuilder()
            .numReplicas(Math.max(1, config.numReplicas()))
            .maxMsgs(limit("max_msgs", config.maxMsgs()))
            .maxMsgsPerSubject(limit("max_msgs_per_subject", config.maxMsgsPerSubject()))
            .maxBytes(limit("max_bytes", config.maxBytes()))
            .maxMsgSize((int) limit("max_msg_size", config.maxMsgSize()))
            .maxConsumers((int) limit("max_consumers", config.maxConsumers()))
            .build();
    refuse(config.maxAge().isNegative(), "max age can not be negative");
    refuse(isTooShort(config.maxAge()), "max age needs to be >= 100ms");
  }

  private long limit(String field, long value) {
    PEDANTIC.when(pedantic && value < -1, field + " must be set to -1");
    return value <= 0 ? -1 : value;
  }

  private static boolean isTooShort(Duration duration) {
    return !duration.isZero() && duration.compareTo(SHORTEST) < 0;
  }

  private static boolean isLonger(Duration duration, Duration limit) {
    return !limit.isZero() && duration.compareTo(limit) > 0;
  }

  private void duplicateWindow() {
    Duration window = config.duplicateWindow();
    // MQTT needs the window for QoS 2 and for wills.
    boolean needsWindow = config.sources().isEmpty() || config.name().equals(MqttQueues.STREAM);
    if (window.isZero() && config.mirror().isEmpty() && needsWindow) {
      window = defaultWindow();
    }
    refuse(window.isNegative(), "duplicates window can not be negative");
    refuse(isLonger(window, config.maxAge()), "duplicates window can not be larger then max age");
    refuse(
        isLonger(window, server.duplicateWindow()),
        "duplicates window can not be larger then server limit of "
            + GoDuration.format(server.duplicateWindow()));
    refuse(isTooShort(window), "duplicates window needs to be >= 100ms");
    config = config.toBuilder().duplicateWindow(window).build();
  }

  private Duration defaultWindow() {
    Duration window = DUPLICATE_WINDOW;
    if (isLonger(window, server.duplicateWindow())) {
      PEDANTIC.when(pedantic, "duplicate window limits are higher than current limits");
      window = server.duplicateWindow();
    }
    if (isLonger(window, config.maxAge())) {
      PEDANTIC.when(pedantic, "duplicate window cannot be bigger than max age");
      window = config.maxAge();
    }
    return window;
  }

  private void counters() {
    refuse(config.denyPurge() && config.allowRollupHdrs(), "roll-ups require the purge permission");
    if (config.allowMsgCounter()) {
      refuse(config.discard() == Discard.NEW, "counter stream cannot use discard new");
      refuse(config.allowMsgTtl(), "counter stream cannot use message TTLs");
      refuse(config.allowMsgSchedules(), "counter stream cannot use message schedules");
      refuse(
          config.retention() != Retention.LIMITS, "counter stream can only use limits retention");
    }
  }

  private void perSubject() {
    if (config.discardNewPerSubject()) {
      refuse(
          config.discard() != Discard.NEW,
          "discard new per subject requires discard new policy to be set");
      refuse(
          config.maxMsgsPerSubject() <= 0,
          "discard new per subject requires max msgs per subject > 0");
    }
  }

  private void markers() {
    Duration ttl = config.subjectDeleteMarkerTtl();
    refuse(ttl.isNegative(), "subject delete marker TTL must not be negative");
    if (ttl.isZero()) {
      return;
    }
    refuse(
        ttl.compareTo(Duration.ofSeconds(1)) < 0,
        "subject delete marker TTL must be at least 1 second");
    refuse(
        pedantic && !config.allowMsgTtl(),
        "subject delete marker cannot be set if message TTLs are disabled");
    config = config.toBuilder().allowMsgTtl(true).build();
    allowRollups("subject delete marker cannot be set if roll-ups are disabled");
  }

  private void schedules() {
    if (config.allowMsgSchedules()) {
      refuse(config.discard() == Discard.NEW, "message scheduling cannot use discard new");
      allowRollups("message scheduling cannot be set if roll-ups are disabled");
    }
  }

  private void allowRollups(String reason) {
    if (!config.allowRollupHdrs()) {
      refuse(pedantic, reason);
      config = config.toBuilder().allowRollupHdrs(true).denyPurge(false).build();
    }
  }

  private void persistence() {
    if (config.persistMode() == PersistMode.ASYNC) {
      refuse(
          config.storage() != Storage.FILE, "async persist mode is only supported on file storage");
      refuse(config.numReplicas() > 1, "async persist mode is not supported on replicated streams");
      refuse(config.allowAtomic(), "async persist mode is not supported with atomic batch publish");
    }
  }

  /** The configuration with its subjects, which have no default where it copies others. */
  StreamConfig subjects() {
    if (config.subjects().isEmpty() && config.mirror().isEmpty() && config.sources().isEmpty()) {
      config = config.toBuilder().subjects(List.of(config.name())).build();
    }
    List<String> subjects = config.subjects();
    Set<String> overlapping = Overlaps.among(subjects);
    for (int i = 0; i < subjects.size(); i++) {
      String subject = subjects.get(i);
      refuse(!Subjects.isValid(subject), "invalid subject");
      refuse(length(subject) > MAX_SUBJECT, "subject is longer than " + MAX_SUBJECT + " bytes");
      refuse(
          subject.equals(">") && !config.noAck(),
          "capturing all subjects requires no-ack to be true");
      refuse(
          subject.equals(">") && config.numReplicas() != 1,
          "capturing all subjects requires replicas of 1");
      if (!config.noAck()) {
        reserved(subject);
      }
      if (!overlapping.contains(subject)) {
        continue;
      }
      for (String other : subjects.subList(i + 1, subjects.size())) {
        if (Subjects.isValid(other) && Subjects.overlap(subject, other)) {
          throw STREAM_INVALID_CONFIG.exception(
              "subject \"" + subject + "\" overlaps with \"" + other + '"');
        }
      }
    }
    return config;
  }

  private static void reserved(String subject) {
    refuse(
        API_SUBJECTS.stream().anyMatch(api -> Subjects.overlap(subject, api))
            && !Subjects.covers("$JS.EVENT.>", subject),
        "subjects that overlap with jetstream api require no-ack to be true");
    refuse(
        Subjects.overlap(subject, "$SYS.>") && !Subjects.covers("$SYS.ACCOUNT.>", subject),
        "subjects that overlap with system api require no-ack to be true");
  }

  /** The configuration with where its messages are placed and published again. */
  StreamConfig destinations() {
    config.republish().ifPresent(this::republish);
    if (config.placement().filter(new Placement("", List.of(), "")::equals).isPresent()) {
      config = config.toBuilder().placement(Optional.empty()).build();
    }
    refuse(
        config.placement().filter(placement -> !placement.preferred().isEmpty()).isPresent(),
        "preferred server not permitted in placement");
    return config;
  }

  private void republish(Republish wanted) {
    PEDANTIC.when(pedantic && wanted.src().isEmpty(), "republish source can not be empty");
    String src = wanted.src().isEmpty() ? ">" : wanted.src();
    String dest = wanted.dest();
    if (src.equals(">") && dest.equals(">") && transformsEverything()) {
      PEDANTIC.when(pedantic, "implicit republish based on subject transform");
      src = config.subjectTransform().orElseThrow().dest();
      dest = src;
    }
    String target = dest;
    refuse(
        config.subjects().stream().anyMatch(subject -> Subjects.overlap(target, subject)),
        "stream configuration for republish destination forms a cycle");
    refuse(
        new SubjectTransform(src, dest).problem().isPresent(),
        "stream configuration for republish with transform from '"
            + src
            + "' to '"
            + dest
            + "' not valid");
    Republish republish = new Republish(src, dest, wanted.headersOnly());
    config = config.toBuilder().republish(Optional.of(republish)).build();
  }

  private boolean transformsEverything() {
    return config.subjects().size() == 1
        && config
            .subjectTransform()
            .filter(transform -> transform.src().equals(config.subjects().get(0)))
            .isPresent();
  }
}
