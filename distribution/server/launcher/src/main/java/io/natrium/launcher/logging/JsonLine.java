package io.natrium.launcher.logging;

import io.natrium.spi.json.JsonOut;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Locale;

/** A log line as a JSON object, for programs that collect logs. Pure. */
final class JsonLine {

  private JsonLine() {}

  /** Writes the line without an end; a text of several lines stays one. */
  static String of(LogLevel level, Instant time, long pid, String text) {
    return new JsonOut()
        .beginObject()
        .name("time")
        .value(time.truncatedTo(ChronoUnit.MICROS).toString())
        .name("level")
        .value(level.name().toLowerCase(Locale.ROOT))
        .name("pid")
        .value(pid)
        .name("message")
        .value(text.strip())
        .endObject()
        .text();
  }
}
