package io.natrium.opentelemetry;

import io.natrium.spi.json.JsonOut;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;

/** One span, written as OTLP/JSON. Owned by the thread of the exporter. */
final class Span {

  /** The kinds in the order of OTLP. */
  enum Kind {
    UNSPECIFIED,
    INTERNAL,
    SERVER,
    CLIENT,
    PRODUCER,
    CONSUMER
  }

  private static final int STATUS_ERROR = 2;
  private static final int LONGEST_VALUE = 512;

  private final String name;
  private final Kind kind;
  private final TraceParent parent;
  private final TraceParent context;
  private final Instant start;
  private final Instant end;
  private final Map<String, Object> attributes = new LinkedHashMap<>();
  private String error = "";

  Span(String name, Kind kind, TraceParent parent, Instant start, Instant end) {
    this.name = name;
    this.kind = kind;
    this.parent = parent;
    this.context = parent.child();
    this.start = start;
    this.end = end.isBefore(start) ? start : end;
  }

  TraceParent context() {
    return context;
  }

  /** Sets an attribute, unless the value is empty. A long value is cut. */
  Span set(String key, String value) {
    if (!value.isEmpty()) {
      attributes.put(key, value.substring(0, Math.min(value.length(), LONGEST_VALUE)));
    }
    return this;
  }

  Span set(String key, long value) {
    attributes.put(key, value);
    return this;
  }

  /** Marks the span as failed, unless the reason is empty. */
  Span fail(String reason) {
    error = reason;
    return set("error.type", errorType(reason));
  }

  /** A class of errors; the reason itself may name a subject. */
  private static String errorType(String reason) {
    String words = reason.toLowerCase(Locale.ROOT);
    if (words.contains("permission") || words.contains("denie")) {
      return "permission_denied";
    }
    return words.isEmpty() ? "" : "_OTHER";
  }

  void write(JsonOut out) {
    out.beginObject().name("traceId").value(context.traceId());
    out.name("spanId").value(context.spanId()).optional("parentSpanId", parent.spanId());
    out.optional("traceState", context.state());
    out.name("name").value(name).name("kind").value(kind.ordinal());
    out.name("startTimeUnixNano").value(nanos(start)).name("endTimeUnixNano").value(nanos(end));
    writeAttributes(attributes, out);
    if (!error.isEmpty()) {
      out.name("status").beginObject().name("code").value(STATUS_ERROR);
      out.name("message").value(error).endObject();
    }
    out.endObject();
  }

  /** OTLP/JSON has integers of 64 bits as strings. */
  static void writeAttributes(Map<String, ?> attributes, JsonOut out) {
    out.name("attributes").beginArray();
    attributes.forEach(
        (key, value) -> {
          out.beginObject().name("key").value(key).name("value").beginObject();
          out.name(value instanceof Long ? "intValue" : "stringValue").value(value.toString());
          out.endObject().endObject();
        });
    out.endArray();
  }

  private static String nanos(Instant time) {
    return Long.toString(ChronoUnit.NANOS.between(Instant.EPOCH, time));
  }
}
