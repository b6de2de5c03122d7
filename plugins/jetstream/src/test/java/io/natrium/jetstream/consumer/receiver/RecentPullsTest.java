package io.natrium.jetstream.consumer.receiver;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.natrium.jetstream.consumer.info.Activity.Pull;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class RecentPullsTest {

  @Test
  void shouldKeepTheLastPullOfEachOfTheLatestInboxes() {
    RecentPulls recent = new RecentPulls();
    for (int time = 0; time < 1000; time++) {
      recent.add(("inbox." + time / 10).getBytes(UTF_8), time);
    }

    assertEquals(
        LongStream.range(0, RecentPulls.MAX).map(i -> 10 * i).boxed().toList(),
        recent.list(999).stream().map(Pull::age).sorted().toList());
  }
}
