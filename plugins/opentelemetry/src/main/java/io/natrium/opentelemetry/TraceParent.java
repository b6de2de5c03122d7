package io.natrium.opentelemetry;

import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The W3C trace context of a message, with ids in hexadecimal; a new trace has an empty span id.
 */
record TraceParent(String traceId, String spanId, boolean sampled, String state) {

  private static final Pattern HEADER =
      Pattern.compile(
          "(?!ff|00.{54})[0-9a-f]{2}-(?!0{32})([0-9a-f]{32})-(?!0{16})([0-9a-f]{16})-([0-9a-f]{2})"
              + "(?:-.*)?"); // versions after 00 may have more fields

  private static final Pattern STATE_MEMBER =
      Pattern.compile("[a-z0-9][a-z0-9_*/@-]{0,255}=[ -~&&[^,=]]{1,256}");
  private static final int MAX_STATE_MEMBERS = 32;
  private static final int MAX_STATE_LENGTH = 512;

  /** The last 7 bytes of a trace id are random. */
  private static final int RANDOM_DIGITS = 14;

  static Optional<TraceParent> parse(String header) {
    Matcher parts = HEADER.matcher(header);
    return parts.matches()
        ? Optional.of(
            new TraceParent(
                parts.group(1),
                parts.group(2),
                (HexFormat.fromHexDigits(parts.group(3)) & 1) == 1,
                ""))
        : Optional.empty();
  }

  static TraceParent newTrace() {
    return new TraceParent(newId() + newId(), "", true, "");
  }

  /** The context of a new span in the same trace. */
  TraceParent child() {
    return new TraceParent(traceId, newId(), sampled, state);
  }

  /** The same with the valid members of {@code tracestate} headers, as many as fit. */
  TraceParent withState(List<String> headers) {
    StringJoiner kept = new StringJoiner(",");
    Stream.of(String.join(",", headers).split(","))
        .map(String::strip)
        .filter(member -> STATE_MEMBER.matcher(member).matches())
        .limit(MAX_STATE_MEMBERS)
        .takeWhile(member -> kept.length() + member.length() < MAX_STATE_LENGTH)
        .forEach(kept::add);
    return new TraceParent(traceId, spanId, sampled, kept.toString());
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
