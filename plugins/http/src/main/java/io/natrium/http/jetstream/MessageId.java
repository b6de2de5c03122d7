package io.natrium.http.jetstream;

import io.natrium.http.wire.Problem;
import io.natrium.spi.json.JsonObject;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What names a message in an event ID or an ETag. A stream that is created again uses its sequences
 * again.
 *
 * @param mark tells the creations of a stream apart; empty for a plain number
 * @param time in microseconds, by which the sequence was stored; 0 unless the stream {@linkplain
 *     #mayStartOver may start over}
 */
public record MessageId(long sequence, String mark, long time) {
  private static final Pattern TEXT =
      Pattern.compile("([0-9]{1,18})(?:-([0-9a-z]{1,12})(?:-([0-9a-z]{1,12}))?)?");

  public static Optional<MessageId> parse(String text) {
    Matcher id = TEXT.matcher(text);
    if (!id.matches()) {
      return Optional.empty();
    }
    long time = id.group(3) == null ? 0 : Long.parseLong(id.group(3), Character.MAX_RADIX);
    return Optional.of(
        new MessageId(
            Long.parseLong(id.group(1)), Objects.requireNonNullElse(id.group(2), ""), time));
  }

  /** The mark of a stream; throws 503 without its info. */
  static String markOf(Optional<JsonObject> info) {
    return markOf(
        info.orElseThrow(
                () -> new Problem(503, "the stream or bucket is missing, or does not answer"))
            .text("created"));
  }

  static String markOf(String time) {
    return Long.toString(micros(time), Character.MAX_RADIX);
  }

  /** A time of the API; 0 for none. */
  static long micros(String time) {
    try {
      Instant at = time.isEmpty() ? Instant.EPOCH : Instant.parse(time);
      return Math.max(0, at.getEpochSecond() * 1_000_000 + at.getNano() / 1_000);
    } catch (DateTimeParseException malformed) {
      throw new Problem(502, "the answer is not one of JetStream: " + malformed.getMessage());
    }
  }

  /** A cluster's memory stream outlives its messages, and keeps its time of creation. */
  static boolean mayStartOver(Optional<JsonObject> info) {
    return info.filter(
            stream ->
                stream.object("cluster").has("name")
                    && stream.object("config").text("storage").equals("memory"))
        .isPresent();
  }

  public String text() {
    if (mark.isEmpty()) {
      return Long.toString(sequence);
    }
    return sequence
        + "-"
        + mark
        + (time == 0 ? "" : "-" + Long.toString(time, Character.MAX_RADIX));
  }
}
