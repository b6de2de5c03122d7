package io.natrium.spi.plugin;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LoginThreadsTest {

  @ParameterizedTest
  @CsvSource({
    "1, 32, 2",
    "2, 65536, 2",
    "11, 8192, 2",
    "12, 8192, 3",
    "32, 8192, 8",
    "64, 192, 2",
    "64, 512, 4",
    "192, 65536, 48"
  })
  void shouldBeAQuarterOfTheProcessorsAsFarAsTheHeapAllows(int processors, long mib, int threads) {
    assertEquals(threads, LoginThreads.of(processors, mib << 20));
  }
}
