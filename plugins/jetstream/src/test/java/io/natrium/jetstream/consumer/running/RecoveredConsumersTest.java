package io.natrium.jetstream.consumer.running;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.natrium.jetstream.config.AckPolicy;
import io.natrium.jetstream.config.ConsumerConfig;
import io.natrium.jetstream.consumer.delivery.Fixture;
import io.natrium.jetstream.consumer.state.ConsumerRecord;
import io.natrium.jetstream.consumer.state.ConsumerSnapshot;
import io.natrium.jetstream.consumer.state.ConsumerSnapshot.Mark;
import io.natrium.jetstream.consumer.state.ConsumerState;
import io.natrium.jetstream.consumer.state.Progress.Step;
import io.natrium.shared.log.Packed;
import io.natrium.shared.log.Record;
import io.natrium.shared.log.RecordType;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class RecoveredConsumersTest {
  private static final ConsumerConfig CONFIG =
      ConsumerConfig.builder().name("C").ackPolicy(AckPolicy.EXPLICIT).build();
  private static final long IDLE = ScheduledConsumer.weight(ConsumerRecord.json(CONFIG, false));
  private static final int MESSAGES = 128;

  private final ConsumerState leader =
      new ConsumerState(
          new ConsumerSnapshot(
              CONFIG,
              new Mark(0, 0),
              new Mark(0, 0),
              new TreeMap<>(),
              new TreeMap<>(),
              Fixture.START));
  private final RecoveredConsumers follower = new RecoveredConsumers();
  private long written;

  @BeforeEach
  void define() {
    Packed payload = new Packed();
    new ConsumerRecord("C", CONFIG, Fixture.START, leader).write(payload);
    take(RecordType.CONSUMER, payload);
  }

  @Test
  void countsDeliveriesAndKeepsNothingOfThemOnceTheyAreAcknowledged() {
    assertEquals(IDLE, follower.memory());
    takeForEachMessage(Step.DELIVERED);
    assertEquals(IDLE + 32 * MESSAGES, follower.memory());
    takeForEachMessage(Step.ACKNOWLEDGED);
    assertEquals(IDLE, follower.memory());
  }

  @Test
  void countsOnlyTheLastDefinitionAndNothingOfADeletedConsumer() {
    takeForEachMessage(Step.DELIVERED);
    define();
    assertEquals(IDLE + 32 * MESSAGES, follower.memory());
    take(RecordType.CONSUMER_DELETED, new Packed());
    assertEquals(0, follower.memory());
  }

  private void takeForEachMessage(Step step) {
    for (int sequence = 1; sequence <= MESSAGES; sequence++) {
      leader.take(step, sequence, Fixture.START);
    }
    take(RecordType.CONSUMER_PROGRESS, leader.progress().finish());
    leader.progress().clear();
  }

  private void take(RecordType type, Packed payload) {
    Record record = new Record().set(type, 1, ++written, Fixture.START);
    follower.take(ConsumerRecord.fill(record, "C", payload));
  }
}
