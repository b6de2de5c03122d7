package io.natrium.opentelemetry;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class ExportResponseTest {
  private static ExportResponse of(String retryAfter, String body) {
    return ExportResponse.of(
        200, retryAfter, body.getBytes(UTF_8), Instant.parse("2026-01-01T00:00:00Z"));
  }

  @Test
  void readsBothFormsOfRetryAfter() {
    assertEquals(30, of("30", "").retryAfter().toSeconds());
    assertEquals(45, of("Thu, 01 Jan 2026 00:00:45 GMT", "").retryAfter().toSeconds());
    assertEquals(300, of("999999999999", "").retryAfter().toSeconds());
    assertEquals(0, of("soon", "").retryAfter().toSeconds());
  }

  @Test
  void readsAPartialSuccess() {
    assertEquals(
        new ExportResponse(200, Duration.ZERO, 2, "old"),
        of("", "{\"partialSuccess\":{\"rejectedSpans\":\"2\",\"errorMessage\":\"old\"}}"));
    assertEquals(3, of("", "{\"partialSuccess\":{\"rejectedSpans\":3}}").rejectedSpans());
    assertEquals(0, of("", "<html>").rejectedSpans());
  }
}
