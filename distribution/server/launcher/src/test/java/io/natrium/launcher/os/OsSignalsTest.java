package io.natrium.launcher.os;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OsSignalsTest {
  @ParameterizedTest
  @CsvSource({
    "60, Linux, true",
    "12, Linux, false",
    "99, Linux, false",
    ", Linux, false",
    "26, Mac OS X, true",
    "31, Mac OS X, false",
    "60, Mac OS X, false"
  })
  void takesUsr2OnlyIfTheJvmHasAnotherSignal(String number, String system, boolean isFree) {
    assertEquals(isFree, OsSignals.freesUsr2(number, system));
  }
}
