package io.natrium.opentelemetry;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class OtelVariablesTest {
  private static final String ENDPOINT = "OTEL_EXPORTER_OTLP_ENDPOINT";

  private final List<String> warnings = new ArrayList<>();

  private OtelVariables of(Map<String, String> environment) {
    return new OtelVariables(environment, warnings::add);
  }

  @Test
  void buildsTheEndpointAsSpecified() {
    assertEquals(
        "http://my_otel:4318/a/v1/traces",
        of(Map.of(ENDPOINT, "http://my_otel:4318/a")).endpoint());
    assertEquals(
        "http://b/",
        of(Map.of(ENDPOINT, "http://a", "OTEL_EXPORTER_OTLP_TRACES_ENDPOINT", "http://b"))
            .endpoint());
    assertEquals("", of(Map.of(ENDPOINT, "http://a", "OTEL_SDK_DISABLED", "TRUE")).endpoint());
    assertEquals("", of(Map.of(ENDPOINT, "http://a", "OTEL_TRACES_EXPORTER", "none")).endpoint());
    assertEquals(List.of(), warnings);
  }

  @Test
  void readsListsAndReportsWhatIsMalformed() {
    OtelVariables variables =
        of(
            Map.of(
                "OTEL_RESOURCE_ATTRIBUTES", "service.name=a, zone = x%20y+",
                "OTEL_SERVICE_NAME", "b",
                "OTEL_EXPORTER_OTLP_HEADERS", "key=secret%0D%0Aother: 1",
                "OTEL_EXPORTER_OTLP_TIMEOUT", "2500"));
    assertEquals(Map.of("service.name", "b", "zone", "x y+"), variables.resource());
    assertEquals(Optional.of(Duration.ofMillis(2500)), variables.timeout());
    assertEquals(Map.of(), variables.headers());
    assertEquals(1, warnings.size());
    assertFalse(warnings.get(0).contains("secret"));
  }
}
