package io.natrium.jetstream.config;

import io.natrium.spi.subject.Subjects;
import java.util.Objects;
import java.util.Optional;

/** The metadata key with which an object bucket keeps former versions. Thread: any. */
public final class KeptVersions {

  public static final String KEY = "natrium.versions";

  /** The bucket has no such key, or one that cannot work. */
  public static final int UNSET = -1;

  /** The streams of object buckets have this prefix. */
  private static final String STREAM_PREFIX = "OBJ_";

  private static final int MAX = 100;

  private KeptVersions() {}

  /** How many former versions of each object a stream keeps, or {@link #UNSET}. */
  public static int of(StreamConfig config) {
    String value = config.metadata().get(KEY);
    return value == null || problem(config).isPresent() ? UNSET : Integer.parseInt(value);
  }

  /** The name of the bucket, if the stream is named like one. */
  public static Optional<String> bucket(StreamConfig config) {
    return config.name().startsWith(STREAM_PREFIX)
        ? Optional.of(config.name().substring(STREAM_PREFIX.length()))
        : Optional.empty();
  }

  /** Why the key cannot work. Earlier releases stored any value on any stream. */
  public static Optional<String> problem(StreamConfig config) {
    String value = config.metadata().get(KEY);
    if (value == null) {
      return Optional.empty();
    }
    if (!value.matches("[0-9]{1,3}") || Integer.parseInt(value) > MAX) {
      return because("must be a number from 0 to " + MAX);
    }
    if (config.mirror().isPresent() || !config.sources().isEmpty()) {
      return because("is not for a mirror or a stream with sources, which copy versions anyway");
    }
    if (bucket(config)
        .filter(
            name ->
                Standby.isFenced(config) || (takes(config, name, "C") && takes(config, name, "M")))
        .isEmpty()) {
      return because("requires an object bucket");
    }
    if (config.retention() != Retention.LIMITS || config.discard() != Discard.NEW) {
      return because("requires limits retention and discard new");
    }
    if (config.maxMsgsPerSubject() > 0
        || config.subjectTransform().isPresent()
        || config.allowAtomic()
        || config.allowMsgCounter()) {
      return because(
          "cannot be combined with max_msgs_per_subject, subject_transform, allow_atomic"
              + " or allow_msg_counter");
    }
    return Optional.empty();
  }

  private static Optional<String> because(String reason) {
    return Optional.of("metadata " + KEY + " " + reason);
  }

  private static boolean takes(StreamConfig config, String bucket, String kind) {
    String subject = "$O." + bucket + "." + kind + ".any";
    return config.subjects().stream().anyMatch(taken -> Subjects.overlap(subject, taken));
  }

  /**
   * Rejects a key that cannot work, unless the stream has it from an earlier release and the
   * request leaves it as it is.
   */
  static void check(StreamConfig config, Optional<StreamConfig> stored) {
    boolean isInherited =
        stored
            .filter(old -> problem(old).isPresent())
            .filter(old -> Objects.equals(old.metadata().get(KEY), config.metadata().get(KEY)))
            .isPresent();
    Optional<String> problem = problem(config);
    ErrorCode.STREAM_INVALID_CONFIG.when(problem.isPresent() && !isInherited, problem.orElse(""));
  }
}
