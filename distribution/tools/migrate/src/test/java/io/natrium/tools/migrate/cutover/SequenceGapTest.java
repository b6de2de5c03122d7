package io.natrium.tools.migrate.cutover;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.natrium.spi.json.JsonObject;
import io.natrium.tools.migrate.api.StreamInfo;
import java.time.Instant;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("slow")
class SequenceGapTest {

  /** 6,000 messages in a minute, and described an hour later. */
  private static final StreamInfo COPY =
      new StreamInfo(
          JsonObject.read(
              """
              {"ts":"2030-01-01T01:00:00Z","state":{"messages":6000,"first_seq":1,"last_seq":6000,
               "first_ts":"2030-01-01T00:00:00Z","last_ts":"2030-01-01T00:01:00Z"}}"""),
          0);

  @ParameterizedTest
  @CsvSource({"0, 5, 100000", "0, 3000, 700000", "1000, 599, 1300000", "50000, 9, 1100000"})
  void theGapIsTwiceThePeakOverTheAge(long peak, long age, long gap) {
    Instant completeAt = COPY.now().minusSeconds(age);
    assertEquals(gap, SequenceGap.estimate(COPY, peak, completeAt));
  }
}
