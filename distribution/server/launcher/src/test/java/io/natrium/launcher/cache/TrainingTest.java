package io.natrium.launcher.cache;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.net.SocketTimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TrainingTest {

  @ParameterizedTest
  @CsvSource({"0,1", "2,3", "100,3"})
  void repeatsAStepThatFailsAndThenGoesOn(int failures, int expectedRuns) {
    AtomicInteger runs = new AtomicInteger();
    Training.attempt(
        () -> {
          if (runs.incrementAndGet() <= failures) {
            throw new SocketTimeoutException();
          }
        });
    assertEquals(expectedRuns, runs.get());
  }
}
