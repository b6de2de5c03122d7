package io.natrium.jetstream.consumer.filter;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.natrium.jetstream.config.AckPolicy;
import io.natrium.jetstream.consumer.delivery.SimpleStream;
import io.natrium.jetstream.consumer.state.ConsumerState;
import io.natrium.jetstream.consumer.state.Progress;
import io.natrium.jetstream.consumer.state.Start;
import java.util.List;
import org.junit.jupiter.api.Test;

class UpcomingTest {

  @Test
  void countsNoDeliveredMessageAfterARecoveryBehindTheLastsPerSubject() {
    SimpleStream stream = new SimpleStream();
    for (int i = 1; i <= 10; i++) {
      stream.store("key." + i, "value", i);
    }
    // No record says that the part with the last message of each subject has ended.
    ConsumerState recovered = new ConsumerState(AckPolicy.EXPLICIT, new Start(1, 2));
    for (long sequence = 1; sequence <= 4; sequence++) {
      recovered.play(Progress.Step.DELIVERED, sequence, 1);
    }
    FilterGroup group = new ConsumerIndex(stream).group(List.of());

    assertEquals(6, new Upcoming(stream, recovered, group).countAtOnce());
  }
}
