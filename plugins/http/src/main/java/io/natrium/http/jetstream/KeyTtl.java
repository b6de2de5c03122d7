package io.natrium.http.jetstream;

import io.natrium.http.wire.Problem;
import io.natrium.shared.jetstream.Stored;
import io.natrium.spi.config.GoDuration;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.session.Headers;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/**
 * The TTL of a write, where its expiry could uncover an older value of the key. Immutable.
 *
 * @param maxAge of the bucket, zero for none
 */
record KeyTtl(Duration time, Duration maxAge) {
  static final String HEADER = "Nats-TTL";

  /** Empty if the write has no TTL that the bucket would accept, or leaves no older value. */
  static Optional<KeyTtl> of(Headers headers, Optional<JsonObject> info) {
    if (headers.first(HEADER).isEmpty()) {
      return Optional.empty();
    }
    JsonObject config = info.map(found -> found.object("config")).orElse(new JsonObject(Map.of()));
    // The stream minds the case of this name.
    boolean rollsUp =
        headers.names().contains("Nats-Rollup") && !headers.all("Nats-Rollup").contains("");
    if (rollsUp
        || config.number("max_msgs_per_subject") == 1
        || (info.isPresent() && !config.flag("allow_msg_ttl"))) {
      return Optional.empty();
    }
    Duration least = Duration.ofNanos(config.number("subject_delete_marker_ttl"));
    return parse(headers)
        .map(
            time ->
                new KeyTtl(
                    time.compareTo(least) < 0 ? least : time,
                    Duration.ofNanos(config.number("max_age"))));
  }

  private static Optional<Duration> parse(Headers headers) {
    String text = headers.first(HEADER).orElse("");
    try {
      long seconds =
          text.matches("[0-9]{1,15}") ? Long.parseLong(text) : GoDuration.parse(text).getSeconds();
      return seconds > 0 ? Optional.of(Duration.ofSeconds(seconds)) : Optional.empty();
    } catch (IllegalArgumentException neverOrInvalid) {
      return Optional.empty();
    }
  }

  /**
   * Throws 400 unless the value that it replaces expires first, as a lease does that is renewed.
   */
  void checkReplaces(Stored value) {
    Headers headers = Headers.of(value.message());
    Optional<Duration> own = parse(headers);
    boolean isKept = own.isEmpty() && (maxAge.isZero() || headers.first(HEADER).isPresent());
    Duration age = Duration.between(Instant.parse(value.time()), Instant.now());
    Duration life = own.filter(ttl -> maxAge.isZero() || ttl.compareTo(maxAge) < 0).orElse(maxAge);
    if (isKept || life.minus(age.isNegative() ? Duration.ZERO : age).compareTo(time) > 0) {
      throw new Problem(
          400,
          "the key's former value would return after this TTL; delete the key first, or drop its history with Nats-Rollup: sub");
    }
  }
}
