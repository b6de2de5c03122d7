package io.natrium.shared.link.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CompressionTest {

  @ParameterizedTest
  @CsvSource({
    "ACCEPT, accept, OFF",
    "ACCEPT, s2_auto, S2_FAST",
    "ACCEPT, s2_best, S2_BEST",
    "S2_BETTER, accept, S2_BETTER",
    "S2_AUTO, s2_fast, S2_AUTO",
    "S2_FAST, off, OFF",
    "OFF, s2_fast, OFF",
    "S2_FAST, '', NOT_SUPPORTED",
    "NOT_SUPPORTED, s2_fast, NOT_SUPPORTED"
  })
  void shouldAgreeAsNatsServerDoes(CompressionMode own, String other, CompressionMode agreed) {
    assertEquals(agreed, own.agree(other));
  }

  @Test
  void shouldRefuseAModeThatDoesNotExist() {
    assertThrows(IllegalArgumentException.class, () -> CompressionMode.ACCEPT.agree("lzma"));
  }

  @Test
  void shouldChooseTheLevelByTheRoundTrip() {
    CompressionOptions options = CompressionOptions.of(CompressionMode.S2_AUTO);
    assertEquals(
        List.of("s2_uncompressed", "s2_fast", "s2_better", "s2_best"),
        Stream.of(10, 11, 100, 101)
            .map(millis -> options.levelFor(Duration.ofMillis(millis)).text())
            .toList());
    CompressionOptions leavesOut =
        new CompressionOptions(
            CompressionMode.S2_AUTO, List.of(Duration.ZERO, Duration.ZERO, Duration.ofMillis(20)));
    assertEquals(CompressionMode.S2_BETTER, leavesOut.levelFor(Duration.ofMillis(5)));
  }
}
