package io.natrium.opentelemetry;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.natrium.spi.json.JsonObject;
import io.natrium.spi.json.JsonOut;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TraceSpansTest {

  @ParameterizedTest
  @ValueSource(
      strings = {
        "S.C.2.70.9.1700000000000000000.0",
        "S.C.0000000000000000000000002.70.9.1700000000000000000.0",
        "S.C.02.0000000000000000000000070.9.1700000000000000000.0",
        "hub.ACCOUNT.S.C.02.0000000000000000000000070.9.1700000000000000000.0"
      })
  void readsADeliveryWhereverItsMarkHasTheZeros(String reply) {
    String trace =
        """
        {"request": {"header": {}},
         "events": [{"type": "in", "ts": "2027-01-01T00:00:00Z", "acc": "A", "subj": "a"},
                    {"type": "co", "ts": "2027-01-01T00:00:01Z", "reply": "$JS.ACK.%s"}]}
        """
            .formatted(reply);

    Map<String, Object> attributes = attributes(new TraceSpans(trace.getBytes(UTF_8)));

    assertEquals("S", attributes.get("nats.stream"));
    assertEquals("C", attributes.get("messaging.consumer.group.name"));
    assertEquals("2", attributes.get("nats.delivery_count"));
    assertEquals("70", attributes.get("nats.stream.sequence"));
  }

  private static Map<String, Object> attributes(TraceSpans trace) {
    Map<String, Object> attributes = new HashMap<>();
    JsonOut span = new JsonOut();
    trace.spans().getFirst().write(span);
    for (JsonObject each : JsonObject.read(span.text()).objects("attributes")) {
      each.object("value").members().values().forEach(v -> attributes.put(each.text("key"), v));
    }
    return attributes;
  }
}
