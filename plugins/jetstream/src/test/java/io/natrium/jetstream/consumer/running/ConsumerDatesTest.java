package io.natrium.jetstream.consumer.running;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.natrium.jetstream.config.AckPolicy;
import io.natrium.jetstream.config.ConsumerConfig;
import io.natrium.jetstream.consumer.delivery.Fixture;
import io.natrium.jetstream.consumer.state.ConsumerRecord;
import io.natrium.jetstream.consumer.state.ConsumerSnapshot;
import io.natrium.jetstream.consumer.state.ConsumerSnapshot.Mark;
import io.natrium.jetstream.consumer.state.ConsumerSnapshot.Pending;
import io.natrium.jetstream.consumer.state.ConsumerState;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ConsumerDatesTest {
  private static final long HOUR = 3_600_000_000_000L;

  @ParameterizedTest
  @ValueSource(ints = {0, 22})
  void keepsTheWaitsOfABackupOrARecordWhoseClockWasAhead(int hours) {
    long date = Fixture.START + hours * HOUR;
    ConsumerSnapshot backup =
        new ConsumerSnapshot(
            ConsumerConfig.builder().name("C").ackPolicy(AckPolicy.EXPLICIT).build(),
            new Mark(2, 2),
            new Mark(0, 0),
            new TreeMap<>(Map.of(1L, new Pending(1, date), 2L, new Pending(2, date + HOUR))),
            new TreeMap<>(),
            date);
    List<ConsumerState> states = new ArrayList<>(List.of(new ConsumerState(backup)));
    RecoveredConsumers follower = new RecoveredConsumers();
    follower.take(backup.record(1, date));
    follower.write(record -> states.add(ConsumerRecord.read(record).state()));
    assertEquals(2, states.size());
    for (ConsumerState state : states) {
      state.followClock(Fixture.START);
      assertEquals(Fixture.START, state.pending().time(0));
      assertEquals(Fixture.START + HOUR, state.pending().time(1), "the delay of a NAK");
    }
  }
}
