package io.natrium.jetstream.config;

import io.natrium.spi.wire.Quoted;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;

/**
 * The metadata keys that switch on features of Natrium. A new key with their prefix is refused. One
 * that is stored or copied only gets a warning. Thread: any.
 */
public enum MetadataKeys {
  STREAM(
      "stream",
      "natrium.archive natrium.compression natrium.direct_get natrium.incomplete"
          + " natrium.local_age natrium.local_bytes natrium.max_queued_age"
          + " natrium.max_queued_messages natrium.schema natrium.schema_mode natrium.standby"
          + " natrium.versions"),
  CONSUMER(
      "consumer",
      "natrium.dead_letter natrium.look_ahead natrium.max_delay natrium.order_by"
          + " natrium.waits_for");

  private static final String PREFIX = "natrium.";
  private static final int MAX_WARNINGS = 8;

  /** Characters of a key that are shown and compared. */
  private static final int MAX_LENGTH = 64;

  private final String kind;
  private final String known;

  MetadataKeys(String kind, String known) {
    this.kind = kind;
    this.known = known;
  }

  private List<String> known() {
    return List.of(known.split(" "));
  }

  /** The warnings of a stream, also of a value that an earlier release stored without a check. */
  public static List<String> warnings(StreamConfig stream) {
    List<String> warnings = STREAM.warnings(stream.metadata());
    if (!stream.isRestoring()) {
      KeptVersions.problem(stream).ifPresent(why -> warnings.add(why + "; it has no effect"));
    }
    ArchivePolicy.problem(stream).ifPresent(why -> warnings.add(why + "; it has no effect"));
    MqttQueues.warn(stream, warnings);
    if (!stream.metadata().getOrDefault("natrium.direct_get", "any").equals("any")) {
      warnings.add("natrium.direct_get must be \"any\"; it has no effect");
    }
    return warnings;
  }

  /** Whether two streams agree in all keys that have an effect. */
  static boolean haveSameFeatures(StreamConfig one, StreamConfig other) {
    return STREAM.known().stream()
        .allMatch(key -> Objects.equals(one.metadata().get(key), other.metadata().get(key)));
  }

  /** The keys that have the prefix, in any case, and no effect; sorted. */
  public List<String> unknown(Map<String, String> metadata) {
    List<String> unknown = new ArrayList<>();
    for (String key : metadata.keySet()) {
      if (key.regionMatches(true, 0, PREFIX, 0, PREFIX.length()) && !known().contains(key)) {
        unknown.add(key);
      }
    }
    unknown.sort(null);
    return unknown;
  }

  /** Rejects a request with an unknown key that the stream or consumer does not have yet. */
  public void check(Map<String, String> wanted, Map<String, String> stored) {
    ErrorCode code =
        this == STREAM ? ErrorCode.STREAM_INVALID_CONFIG : ErrorCode.CONSUMER_CREATE_FAILED;
    for (String key : unknown(wanted)) {
      if (!stored.containsKey(key)) {
        throw new ApiException(code.with(warning(key)));
      }
    }
  }

  /** One sentence for each unknown key. */
  public List<String> warnings(Map<String, String> metadata) {
    List<String> unknown = unknown(metadata);
    List<String> warnings = new ArrayList<>();
    for (int at = 0; at < Math.min(unknown.size(), MAX_WARNINGS); at++) {
      warnings.add(warning(unknown.get(at)));
    }
    if (unknown.size() > MAX_WARNINGS) {
      warnings.add(unknown.size() - MAX_WARNINGS + " more metadata keys are unknown");
    }
    if (this == CONSUMER) {
      MaxDelay.problem(metadata).ifPresent(why -> warnings.add(why + "; it has no effect"));
    }
    return warnings;
  }

  private String warning(String key) {
    boolean isLong = key.codePointCount(0, key.length()) > MAX_LENGTH;
    String shown = isLong ? key.substring(0, key.offsetByCodePoints(0, MAX_LENGTH)) + "..." : key;
    String start = "metadata key " + Quoted.of(shown);
    MetadataKeys other = this == STREAM ? CONSUMER : STREAM;
    if (other.known().contains(key)) {
      return start + " has no effect on a " + kind + "; set it on a " + other.kind;
    }
    String folded = shown.toLowerCase(Locale.ROOT);
    String nearest =
        known().stream().min(Comparator.comparingInt(each -> distance(folded, each))).orElseThrow();
    return start + " is unknown and has no effect; the nearest known key is " + Quoted.of(nearest);
  }

  /** The Levenshtein distance. */
  private static int distance(String from, String to) {
    int[] row = new int[to.length() + 1];
    for (int j = 0; j < row.length; j++) {
      row[j] = j;
    }
    for (int i = 0; i < from.length(); i++) {
      int diagonal = row[0]++;
      for (int j = 1; j < row.length; j++) {
        int replaced = diagonal + (from.charAt(i) == to.charAt(j - 1) ? 0 : 1);
        diagonal = row[j];
        row[j] = Math.min(replaced, Math.min(row[j], row[j - 1]) + 1);
      }
    }
    return row[to.length()];
  }
}
