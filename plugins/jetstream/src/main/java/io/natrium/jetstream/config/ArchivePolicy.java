package io.natrium.jetstream.config;

import static io.natrium.jetstream.config.ErrorCode.STREAM_INVALID_CONFIG;

import io.natrium.spi.config.GoDuration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What the metadata of a stream says about moving old messages to an archive. A message moves when
 * it is beyond either limit. Immutable.
 *
 * @param archive name of the archive
 * @param localAge for how many ns messages stay local, -1 for no limit
 * @param localBytes how many bytes of the newest messages stay local, -1 for no limit
 * @param isDefault whether the metadata sets neither limit
 */
public record ArchivePolicy(String archive, long localAge, long localBytes, boolean isDefault) {
  static final String ARCHIVE = "natrium.archive";
  static final String LOCAL_AGE = "natrium.local_age";
  static final String LOCAL_BYTES = "natrium.local_bytes";

  private static final long DEFAULT_BYTES = 64L << 20;
  private static final Pattern NAME = Pattern.compile("[\\w-]{1,64}");
  private static final Pattern SIZE =
      Pattern.compile("([0-9]{1,18})(?:([KMGT])I?B?|B)?", Pattern.CASE_INSENSITIVE);

  /** Empty if the stream names no archive, or an earlier release has accepted wrong values. */
  public static Optional<ArchivePolicy> of(StreamConfig config) {
    try {
      return config.metadata().containsKey(ARCHIVE) ? Optional.of(read(config)) : Optional.empty();
    } catch (ApiException invalid) {
      return Optional.empty();
    }
  }

  /** The bytes that a stream reserves of its server and account; not positive for none. */
  public static long reservedBytes(StreamConfig config) {
    return of(config)
        .map(policy -> Math.min(config.maxBytes(), policy.localBytes))
        .orElse(config.maxBytes());
  }

  /** The same archive, for all messages. */
  public ArchivePolicy keepingNothing() {
    return new ArchivePolicy(archive, -1, 0, false);
  }

  /** What is wrong with the keys that an earlier release has stored without a check. */
  static Optional<String> problem(StreamConfig config) {
    try {
      check(config);
      return Optional.empty();
    } catch (ApiException invalid) {
      return Optional.ofNullable(invalid.getMessage());
    }
  }

  static void check(StreamConfig config) {
    if (config.metadata().containsKey(ARCHIVE)) {
      read(config);
      return;
    }
    for (String key : List.of(LOCAL_AGE, LOCAL_BYTES)) {
      require(!config.metadata().containsKey(key), key, "requires " + ARCHIVE);
    }
  }

  private static ArchivePolicy read(StreamConfig config) {
    Map<String, String> metadata = config.metadata();
    String name = metadata.getOrDefault(ARCHIVE, "");
    require(NAME.matcher(name).matches(), ARCHIVE, "must be the name of an archive");
    require(config.storage() == Storage.FILE, ARCHIVE, "requires file storage");
    String age = metadata.get(LOCAL_AGE);
    String bytes = metadata.get(LOCAL_BYTES);
    long defaultBytes = age == null ? DEFAULT_BYTES : -1;
    return new ArchivePolicy(
        name,
        age == null ? -1 : nanos(age),
        bytes == null ? defaultBytes : bytes(bytes),
        age == null && bytes == null);
  }

  private static long nanos(String text) {
    long nanos;
    try {
      nanos = GoDuration.parse(text).toNanos();
    } catch (IllegalArgumentException | ArithmeticException malformed) {
      nanos = -1;
    }
    require(nanos >= 0, LOCAL_AGE, "must be a duration in h, m or s, such as 168h");
    return nanos;
  }

  private static long bytes(String text) {
    Matcher size = SIZE.matcher(text);
    require(
        size.matches(),
        LOCAL_BYTES,
        "must be a whole number of B, KB, MB, GB or TB, such as 512MB");
    String unit = size.group(2);
    int shift = unit == null ? 0 : 10 + 10 * "KMGT".indexOf(unit.toUpperCase(Locale.ROOT));
    long number = Long.parseLong(size.group(1));
    require(number <= Long.MAX_VALUE >> shift, LOCAL_BYTES, "is too large");
    return number << shift;
  }

  private static void require(boolean condition, String key, String rule) {
    STREAM_INVALID_CONFIG.when(!condition, "metadata " + key + " " + rule);
  }
}
