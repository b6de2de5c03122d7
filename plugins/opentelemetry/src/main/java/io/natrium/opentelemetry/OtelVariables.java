package io.natrium.opentelemetry;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.spi.config.Url;
import java.net.URLDecoder;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The standard {@code OTEL_} environment variables. As OpenTelemetry specifies, an empty one counts
 * as unset, and a malformed one is reported and ignored. Immutable.
 *
 * @param warn is told of malformed variables, without their values
 */
record OtelVariables(Map<String, String> environment, Consumer<String> warn) {

  private static final String ALL_SIGNALS = "OTEL_EXPORTER_OTLP_";
  private static final String TRACES = ALL_SIGNALS + "TRACES_";

  /** Whether they name a collector, usable or not. */
  boolean namesEndpoint() {
    return !value(name("ENDPOINT")).isEmpty();
  }

  /** The URL for traces; empty for none, also where the variables switch the export off. */
  String endpoint() {
    String exporters = value("OTEL_TRACES_EXPORTER");
    if (!namesEndpoint()
        || value("OTEL_SDK_DISABLED").equalsIgnoreCase("true")
        || !(exporters.isEmpty() || exporters.matches("(?i)(.*,)? *otlp *(,.*)?"))) {
      return "";
    }
    String name = name("ENDPOINT");
    if (value(name("PROTOCOL")).equalsIgnoreCase("grpc")) {
      warn.accept(name + " is ignored: it is for gRPC, and this plugin speaks OTLP over HTTP");
      return "";
    }
    try {
      Url url = Collector.url(value(name));
      if (!name.startsWith(TRACES)) {
        return url.below("v1/traces").toUri().toString();
      }
      return (url.path().isEmpty() ? url.withPath("/") : url).toUri().toString();
    } catch (IllegalArgumentException malformed) {
      warn.accept(name + " is ignored: " + malformed.getMessage());
      return "";
    }
  }

  Map<String, String> headers() {
    Map<String, String> headers = pairs(name("HEADERS"));
    if (!headers.entrySet().stream()
        .allMatch(each -> Collector.isHeader(each.getKey(), each.getValue()))) {
      warn.accept(name("HEADERS") + " is ignored: it has a character that HTTP does not allow");
      return Map.of();
    }
    return headers;
  }

  String caFile() {
    return value(name("CERTIFICATE"));
  }

  Optional<Duration> timeout() {
    String millis = value(name("TIMEOUT"));
    if (millis.matches("[1-9]\\d{0,8}")) {
      return Optional.of(Duration.ofMillis(Long.parseLong(millis)));
    }
    if (!millis.isEmpty()) {
      warn.accept(name("TIMEOUT") + " is ignored: it is no positive number of milliseconds");
    }
    return Optional.empty();
  }

  Map<String, String> resource() {
    Map<String, String> resource = pairs("OTEL_RESOURCE_ATTRIBUTES");
    if (!value("OTEL_SERVICE_NAME").isEmpty()) {
      resource.put("service.name", value("OTEL_SERVICE_NAME"));
    }
    return resource;
  }

  /** The variable for traces wins over that for all signals. */
  private String name(String option) {
    return value(TRACES + option).isEmpty() ? ALL_SIGNALS + option : TRACES + option;
  }

  private String value(String name) {
    return environment.getOrDefault(name, "").strip();
  }

  private Map<String, String> pairs(String name) {
    Map<String, String> pairs = new LinkedHashMap<>();
    try {
      for (String pair : value(name).split(",", -1)) {
        int equals = pair.indexOf('=');
        if (equals > 0) {
          String encoded = pair.substring(equals + 1).strip().replace("+", "%2B");
          pairs.put(pair.substring(0, equals).strip(), URLDecoder.decode(encoded, UTF_8));
        } else if (!pair.isBlank()) {
          throw new IllegalArgumentException("no key");
        }
      }
    } catch (IllegalArgumentException malformed) {
      warn.accept(name + " is ignored: write it as key=value,key=value with percent-encoding");
      pairs.clear();
    }
    return pairs;
  }
}
