package io.natrium.jetstream.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class MaxDelayTest {

  @Test
  void daysCombineWithShorterUnits() {
    Map.of("90s", "PT90S", "7d", "P7D", "1d12h", "PT36H", "1d1h30m", "PT25H30M")
        .forEach(
            (text, expected) ->
                assertEquals(
                    Duration.parse(expected),
                    MaxDelay.of(Map.of(MaxDelay.KEY, text)).orElseThrow()));
  }

  @Test
  void anythingButAPositiveDurationIsAProblem() {
    for (String text : List.of("", "soon", "0d", "-1d", "1d-1h", "1d12", "1d1d", "999999d")) {
      assertTrue(MaxDelay.problem(Map.of(MaxDelay.KEY, text)).isPresent(), text);
    }
  }
}
