package io.natrium.tcp.netty;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LoopOptionsTest {

  @ParameterizedTest
  @CsvSource({"1, 16, 1", "2, 16, 2", "4, 32, 2", "64, 128, 8", "64, 1024, 64", "8, 65536, 8"})
  void shouldHaveALoopForEachProcessorAsFarAsTheHeapAllows(int processors, long mib, int loops) {
    assertEquals(loops, LoopOptions.defaults().count(processors, mib << 20));
  }

  @Test
  void shouldKeepANumberThatWasAskedFor() {
    assertEquals(16, new LoopOptions(16, true).count(2, 32 << 20));
  }
}
