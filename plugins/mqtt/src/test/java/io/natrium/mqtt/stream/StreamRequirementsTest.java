package io.natrium.mqtt.stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.natrium.spi.json.JsonObject;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class StreamRequirementsTest {

  private static Map<String, Object> changes(String name, String settings) {
    String config = "{'name':'$MQTT_%s','subjects':['$MQTT.%1$s.>'],%s}".formatted(name, settings);
    return StreamRequirements.changes(JsonObject.read(config.replace('\'', '"')));
  }

  @Test
  void shouldAskOnlyForWhatAStoredStreamLacks() {
    assertEquals(Map.of(), changes("sess", "'allow_msg_ttl':true,'max_msgs_per_subject':1"));
    assertEquals(
        Map.of("allow_msg_ttl", true, "max_msgs_per_subject", 1L, "discard", "new"),
        changes("sess", "'max_msgs_per_subject':-1,'max_bytes':9,'discard':'old'"));
    assertEquals(Map.of(), changes("msgs", "'retention':'limits'"));
  }

  @Test
  void shouldNameWhatNoUpdateCanRepair() {
    assertEquals(
        "MQTT can not use stream $MQTT_sess with this setting of deny_delete, retention",
        assertThrows(
                IllegalStateException.class,
                () -> changes("sess", "'deny_delete':true,'retention':'workqueue'"))
            .getMessage());
  }
}
