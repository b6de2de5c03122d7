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
 */
public record MessageId(long sequence, String mark) {
  private static final Pattern TEXT = Pattern.compile("([0-9]{1,18})(?:-([0-9a-z]{1,13}))?");

  public static Optional<MessageId> parse(String text) {
    Matcher id = TEXT.matcher(text);
    return id.matches()
        ? Optional.of(
            new MessageId(Long.parseLong(id.group(1)), Objects.requireNonNullElse(id.group(2), "")))
        : Optional.empty();
  }

  /** The mark of a stream; throws 503 without its info. */
  static String markOf(Optional<JsonObject> info) {
    String created = info.map(found -> found.text("created")).orElse("");
    try {
      Instant time = Instant.parse(created);
      return Long.toUnsignedString(
          time.getEpochSecond() * 1_000_000 + time.getNano() / 1_000, Character.MAX_RADIX);
    } catch (DateTimeParseException unknown) {
      throw new Problem(
          503, "the stream or bucket is missing, or does not say when it was created");
    }
  }

  public String text() {
    return mark.isEmpty() ? Long.toString(sequence) : sequence + "-" + mark;
  }
}
