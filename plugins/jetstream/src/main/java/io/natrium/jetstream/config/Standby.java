package io.natrium.jetstream.config;

import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * The rules of a stream that {@code natrium migrate} fills. It has the configuration of its origin
 * and a metadata key, and neither adds nor removes a message by itself. Thread: any.
 */
@NullMarked
public final class Standby {
  /** Its value names the stream that is copied. */
  public static final String KEY = "natrium.standby";

  /** The value with which an update opens the stream. It is never stored. */
  private static final String OPEN = "open";

  /** The subjects of streams that the command has fenced or set aside begin with this. */
  private static final String FENCE = "_NATRIUM.FENCE.";

  /** The stream in which the command records its progress. */
  public static final String LEDGER = "NATRIUM_MIGRATION";

  private static final String LEDGER_SUBJECTS = "_NATRIUM.MIGRATION.*";

  private static final long LEDGER_ALLOWANCE = 4 << 20;

  private Standby() {}

  /**
   * How many bytes a stream may have beside the storage limits: none, unless it is the ledger. Does
   * not allocate.
   */
  public static long allowance(StreamConfig config) {
    boolean isLedger =
        config.name().equals(LEDGER)
            && config.storage() == Storage.FILE
            && config.subjects().size() == 1
            && config.subjects().get(0).equals(LEDGER_SUBJECTS);
    return isLedger ? LEDGER_ALLOWANCE : 0;
  }

  /** Whether the command has taken a stream's subjects away. */
  static boolean isFenced(StreamConfig config) {
    return config.subjects().size() == 1 && config.subjects().get(0).startsWith(FENCE);
  }

  /** Whether an update sets or lifts a fence, and switches no feature of Natrium. */
  static boolean movesFence(StreamConfig old, StreamConfig wanted) {
    return (isFenced(old) || isFenced(wanted)) && MetadataKeys.haveSameFeatures(old, wanted);
  }

  /** What a request is told that needs the stream to be open. */
  public static ApiError refusal() {
    return ErrorCode.STREAM_FAILED.with("stream is on standby until 'natrium migrate switch'");
  }

  /** Rejects a request that needs the stream to be open. */
  public static void requireOpen(StreamConfig config) {
    if (config.isStandby()) {
      throw new ApiException(refusal());
    }
  }

  /** Rejects a request of a migration unless the stream is still its copy. */
  public static void requireCopyOf(String origin, StreamConfig config) {
    ErrorCode.STREAM_FAILED.when(
        !origin.equals(config.metadata().get(KEY)), "stream is not on standby for this origin");
  }

  /** An application that declares its stream at every start must not open an incomplete copy. */
  static StreamConfig change(StreamConfig old, StreamConfig changed) {
    String wanted = changed.metadata().get(KEY);
    if (wanted == null) {
      requireOpen(old);
      return changed;
    }
    ErrorCode.STREAM_INVALID_CONFIG.when(!old.isStandby(), "an open stream can not go on standby");
    if (!wanted.equals(OPEN)) {
      requireCopyOf(wanted, old);
      ErrorCode.STREAM_INVALID_CONFIG.when(
          changed.sealed(), "a stream on standby can not be sealed");
      return changed;
    }
    Map<String, String> metadata = new HashMap<>(changed.metadata());
    metadata.remove(KEY);
    return changed.toBuilder().metadata(metadata).build();
  }

  /** The retention in effect. A copy keeps everything, since its consumers come last. */
  public static Retention retention(StreamConfig config) {
    return config.isStandby() ? Retention.LIMITS : config.retention();
  }

  /** The limit per subject in effect. */
  public static long maxPerSubject(StreamConfig config) {
    return config.isStandby() ? maxPerSubjectOfCopy(config) : config.maxMsgsPerSubject();
  }

  /**
   * A copy may still hold messages that its origin has removed, so it applies the limit per subject
   * only where the origin cannot have kept an older message in their place.
   */
  public static long maxPerSubjectOfCopy(StreamConfig config) {
    boolean removesOldestFirst =
        config.denyDelete() && !config.allowMsgTtl() && config.retention() == Retention.LIMITS;
    long max = config.maxMsgsPerSubject();
    return max == 1 || removesOldestFirst ? max : -1;
  }
}
