package io.natrium.opentelemetry;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.spi.json.JsonException;
import io.natrium.spi.json.JsonObject;
import java.time.Duration;
import java.time.Instant;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.Set;

/**
 * What a collector answered. Immutable.
 *
 * @param retryAfter how long it wants to be left alone, zero if it does not say
 * @param rejectedSpans of a request that it accepted in part
 * @param message why, or a warning; empty for none
 */
record ExportResponse(int status, Duration retryAfter, long rejectedSpans, String message) {

  /** The answers after which OTLP lets a client send the same request again. */
  private static final Set<Integer> RETRYABLE = Set.of(429, 502, 503, 504);

  private static final long MAX_RETRY_AFTER_SECONDS = 300;
  private static final int MAX_MESSAGE = 512;

  /**
   * Reads an answer. One whose body is no JSON of OTLP counts by its status.
   *
   * @param retryAfter the header, empty for none
   */
  static ExportResponse of(int status, String retryAfter, byte[] body, Instant now) {
    Duration pause =
        Duration.ofSeconds(
            Math.max(0, Math.min(MAX_RETRY_AFTER_SECONDS, seconds(retryAfter.strip(), now))));
    try {
      JsonObject answer = JsonObject.read(new String(body, UTF_8));
      JsonObject partial = answer.object("partialSuccess");
      // Protobuf's JSON has integers of 64 bits as numbers or as strings.
      String rejected = String.valueOf(partial.members().get("rejectedSpans"));
      String message = partial.text("errorMessage", answer.text("message"));
      return new ExportResponse(
          status,
          pause,
          rejected.matches("\\d{1,18}") ? Long.parseLong(rejected) : 0,
          message.substring(0, Math.min(message.length(), MAX_MESSAGE)));
    } catch (JsonException other) {
      return new ExportResponse(status, pause, 0, "");
    }
  }

  private static long seconds(String retryAfter, Instant now) {
    if (retryAfter.matches("\\d{1,18}")) {
      return Long.parseLong(retryAfter);
    }
    try {
      return ZonedDateTime.parse(retryAfter, DateTimeFormatter.RFC_1123_DATE_TIME).toEpochSecond()
          - now.getEpochSecond();
    } catch (DateTimeParseException noDate) {
      return 0;
    }
  }

  boolean isAccepted() {
    return status / 100 == 2;
  }

  boolean isRetryable() {
    return RETRYABLE.contains(status);
  }
}
