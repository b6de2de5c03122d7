package io.natrium.jetstream.declared;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.natrium.spi.json.JsonObject;
import java.util.List;
import org.junit.jupiter.api.Test;

class DifferencesTest {
  private static List<String> ofPause(String time) {
    return Differences.between(
        JsonObject.read("{\"pause_until\":\"" + time + "\"}"), JsonObject.read("{}"));
  }

  @Test
  void takesTheZeroTimeOfGoForUnset() {
    assertEquals(List.of(), ofPause("0001-01-01T00:00:00Z"));
    assertEquals(1, ofPause("2030-01-01T00:00:00Z").size());
  }
}
