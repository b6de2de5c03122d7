package io.natrium.opentelemetry;

import java.util.HexFormat;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The W3C trace context of a message, with ids in hexadecimal; a new trace has an empty span id.
 */
record TraceParent(String traceId, String spanId, boolean sampled) {

  private static final Pattern HEADER =
      Pattern.compile(
          "(?!ff)[0-9a-f]{2}-(?!0{32})([0-9a-f]{32})-(?!0{16})([0-9a-f]{16})-([0-9a-f]{2})");

  /** The last 7 bytes of a trace id are random. */
  private static final int RANDOM_DIGITS = 14;

  static Optional<TraceParent> parse(String header) {
    Matcher parts = HEADER.matcher(header);
    return parts.matches()
        ? Optional.of(
            new TraceParent(
                parts.group(1), parts.group(2), (HexFormat.fromHexDigits(parts.group(3)) & 1) == 1))
        : Optional.empty();
  }

  static TraceParent newTrace() {
    return new TraceParent(newId() + newId(), "", true);
  }

  /** The context of a new span in the same trace. */
  TraceParent child() {
    return new TraceParent(traceId, newId(), sampled);
  }

  /** Decides by the trace id, so that all servers keep the same traces. */
  boolean isSampled(int percentage) {
    long random =
        HexFormat.fromHexDigitsToLong(traceId, traceId.length() - RANDOM_DIGITS, traceId.length());
    return sampled && (random * 100 >> 4 * RANDOM_DIGITS) >= 100 - percentage;
  }

  private static String newId() {
    return HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE));
  }
}
