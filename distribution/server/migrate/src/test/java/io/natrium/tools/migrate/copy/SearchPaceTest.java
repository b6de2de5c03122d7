package io.natrium.tools.migrate.copy;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.spi.json.JsonObject;
import io.natrium.tools.migrate.api.StreamInfo;
import org.junit.jupiter.api.Test;

class SearchPaceTest {
  private static final long SECOND = 1_000_000_000;

  private final SearchPace pace = new SearchPace(0);

  private static StreamInfo bucket(long messages, long last) {
    String json =
        "{'config':{'retention':'limits'},'state':{'first_seq':1,'messages':%d,'last_seq':%d}}";
    return new StreamInfo(JsonObject.read(json.formatted(messages, last).replace('\'', '"')), 0);
  }

  @Test
  void aSmallBucketIsSearchedInEveryPass() {
    assertTrue(pace.admits(bucket(100, 900), bucket(99, 900), 0));
  }

  @Test
  void aLargeBucketWithASurplusIsSearchedEveryFewMinutes() {
    StreamInfo copy = bucket(200_001, 600_000);
    StreamInfo origin = bucket(200_000, 600_000);
    assertFalse(pace.admits(copy, origin, 199 * SECOND));
    assertTrue(pace.admits(copy, origin, 200 * SECOND));
    assertFalse(pace.admits(copy, origin, 201 * SECOND));
  }

  @Test
  void aBusyBucketWithoutASurplusIsSearchedEveryHour() {
    StreamInfo copy = bucket(200_000, 600_000);
    StreamInfo origin = bucket(200_000, 600_400);
    assertFalse(pace.admits(copy, origin, 3599 * SECOND));
    assertTrue(pace.admits(copy, origin, 3600 * SECOND));
  }
}
