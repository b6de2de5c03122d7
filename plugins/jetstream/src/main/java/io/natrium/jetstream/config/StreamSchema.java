package io.natrium.jetstream.config;

import io.natrium.spi.intercept.SchemaValidator;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * The schema that a stream names in its metadata. Immutable.
 *
 * @param name its key in the account's bucket of schemas
 * @param isEnforced false if violations are only counted
 */
@NullMarked
public record StreamSchema(String name, boolean isEnforced) {

  public static final String KEY = "natrium.schema";

  /** The stream of the bucket of schemas. */
  public static final String BUCKET_STREAM = "KV_" + SchemaValidator.BUCKET;

  private static final String MODE = "natrium.schema_mode";
  private static final Pattern NAME = Pattern.compile("(?!\\.|.*\\.\\.)[-/=.\\w]{1,256}(?<!\\.)");

  /** Empty if the stream has none. A value that nobody has checked fails closed. */
  public static Optional<StreamSchema> of(StreamConfig config) {
    return Optional.ofNullable(config.metadata().get(KEY))
        .map(name -> new StreamSchema(name, !"warn".equals(config.metadata().get(MODE))));
  }

  /** Rejects keys that cannot work, unless the request leaves stored ones as they are. */
  static void check(StreamConfig config, Optional<StreamConfig> stored) {
    String name = config.metadata().get(KEY);
    String mode = config.metadata().get(MODE);
    if (stored
        .filter(old -> Objects.equals(name, old.metadata().get(KEY)))
        .filter(old -> Objects.equals(mode, old.metadata().get(MODE)))
        .isPresent()) {
      return;
    }
    refuse(mode != null && !mode.matches("enforce|warn"), MODE, "must be \"enforce\" or \"warn\"");
    if (name == null) {
      refuse(mode != null, MODE, "requires " + KEY);
      return;
    }
    refuse(!NAME.matcher(name).matches(), KEY, "must be a key of the bucket \"schemas\"");
    refuse(
        config.allowMsgCounter()
            || KeptVersions.bucket(config).isPresent()
            || config.name().equals(BUCKET_STREAM),
        KEY,
        "is not for counters, object buckets or the bucket \"schemas\"");
  }

  private static void refuse(boolean isWrong, String key, String reason) {
    ErrorCode.STREAM_INVALID_CONFIG.when(isWrong, "metadata " + key + " " + reason);
  }
}
