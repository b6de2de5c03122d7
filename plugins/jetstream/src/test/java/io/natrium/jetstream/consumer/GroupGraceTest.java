package io.natrium.jetstream.consumer;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.natrium.jetstream.config.AckPolicy;
import io.natrium.jetstream.config.ConsumerConfig;
import io.natrium.jetstream.config.MqttQueues;
import io.natrium.jetstream.config.Retention;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.consumer.AccountConsumers.Action;
import io.natrium.jetstream.consumer.delivery.Fixture;
import io.natrium.jetstream.consumer.filter.ConsumerIndex;
import io.natrium.jetstream.consumer.protocol.Inboxes;
import io.natrium.jetstream.consumer.running.ConsumerHost;
import io.natrium.jetstream.consumer.running.ConsumerLog;
import io.natrium.jetstream.consumer.running.ConsumerSchedule;
import io.natrium.jetstream.consumer.running.RetentionCheck;
import io.natrium.jetstream.consumer.running.ScheduledConsumer;
import io.natrium.jetstream.consumer.running.StreamConsumers;
import io.natrium.jetstream.consumer.state.ConsumerRecord;
import io.natrium.jetstream.consumer.state.StartSearches;
import io.natrium.shared.log.Record;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** When the queue limits of MQTT reach a shared subscription, with a clock that the test turns. */
class GroupGraceTest {

  private static final String NAME = "share_g";
  private static final String MEMBERS = "$MQTT.sub." + NAME;
  private static final Map<String, String> TWO_MESSAGES =
      Map.of("natrium.max_queued_messages", "2");

  private final Fixture it = new Fixture();
  private final ConsumerSchedule schedule = new ConsumerSchedule();
  private StreamConsumers consumers;

  @Test
  void keepsAllWhileTheMembersReconnect() {
    start(TWO_MESSAGES, AckPolicy.EXPLICIT);
    leave();
    publish(5);
    pass(14);
    join();
    assertEquals(List.of(1L, 2L, 3L, 4L, 5L), List.of(work(), work(), work(), work(), work()));
  }

  @Test
  void dropsTheOldestOnceTheyStayAway() {
    start(TWO_MESSAGES, AckPolicy.EXPLICIT);
    leave();
    publish(5);
    assertDropsAfter(15, 3);
    publish(1);
    assertEquals(4, dropped());
    join();
    assertEquals(List.of(5L, 6L), List.of(work(), work()));
  }

  @Test
  void waitsAsLongWithOldMessages() {
    start(Map.of("natrium.max_queued_age", "1s"), AckPolicy.EXPLICIT);
    leave();
    publish(5);
    assertDropsAfter(15, 5);
  }

  @Test
  void limitsASessionAtOnce() {
    start(TWO_MESSAGES, AckPolicy.ALL);
    leave();
    publish(5);
    assertEquals(3, dropped());
  }

  @Test
  void keepsTheBacklogOfAWorkingGroupThroughARollingRestart() {
    start(TWO_MESSAGES, AckPolicy.EXPLICIT);
    publish(10);
    for (long job = 1; job <= 3; job++) {
      assertEquals(job, work());
      Inboxes.Got next = it.inboxes.take(MEMBERS).get(0);
      leave();
      answer(next, "-NAK");
      pass(10);
      join();
    }
    assertEquals(0, dropped());
  }

  @Test
  void beginsAfreshAfterAnIdleVisit() {
    start(TWO_MESSAGES, AckPolicy.EXPLICIT);
    leave();
    pass(60);
    join();
    leave();
    publish(5);
    assertDropsAfter(15, 3);
  }

  @Test
  void isNotRenewedByAMemberThatAcknowledgesNothing() {
    start(TWO_MESSAGES, AckPolicy.EXPLICIT);
    leave();
    publish(5);
    pass(9);
    join();
    leave();
    assertDropsAfter(5, 2);
  }

  @Test
  void givesANewLeaderTimeToHearOfTheMembers() {
    start(TWO_MESSAGES, AckPolicy.EXPLICIT);
    publish(5);
    pass(60);
    ConsumerRecord record = group().toRecord();
    consumers.release();
    it.inboxes.close(MEMBERS);
    consumers.restore(record, it.now);
    pass(0);
    assertDropsAfter(15, 2);
  }

  /** Makes a queue with a receiver, and with room for one message in flight. */
  private void start(Map<String, String> limits, AckPolicy policy) {
    StreamConfig stream =
        StreamConfig.builder()
            .name(MqttQueues.STREAM)
            .subjects(List.of("jobs"))
            .metadata(limits)
            .build();
    ConsumerIndex index = new ConsumerIndex(it.stream);
    ConsumerLog log = new ConsumerLog(new SimulatedLog());
    consumers =
        new StreamConsumers(
            new ConsumerHost(stream, 1, it.context(), schedule, log),
            index,
            new RetentionCheck(it.stream, index, schedule, Retention.LIMITS),
            () -> {});
    ConsumerConfig queue =
        ConsumerConfig.builder()
            .durableName(NAME)
            .deliverSubject(MEMBERS)
            .ackPolicy(policy)
            .ackWait(Duration.ofHours(1))
            .maxAckPending(1)
            .build();
    new ConsumerAdmin(consumers).create(queue, Action.ANY, 0, new StartSearches(), it.now);
    join();
  }

  private ScheduledConsumer group() {
    return consumers.existing(NAME);
  }

  private void join() {
    it.inboxes.open(MEMBERS);
    pass(1);
  }

  private void leave() {
    it.inboxes.close(MEMBERS);
    consumers.info(NAME, it.now); // has it look for subscribers, as a review of the group does
    pass(0);
  }

  private void publish(int count) {
    for (int i = 0; i < count; i++) {
      Record record = new Record();
      it.stream.read(it.stream.store("jobs", "x", it.now), record);
      consumers.onStored(record);
      pass(0);
    }
  }

  /** Acknowledges the message in flight, and gives its sequence. */
  private long work() {
    Inboxes.Got job = it.inboxes.take(MEMBERS).get(0);
    answer(job, "");
    return job.numbers()[1];
  }

  private void answer(Inboxes.Got job, String word) {
    it.consumer = group().consumer();
    it.answer(job, word);
    group().onMessage(it.now);
    pass(0);
  }

  private void pass(int seconds) {
    long end = it.now + Duration.ofSeconds(seconds).toNanos();
    while (schedule.due() <= end) {
      it.now = Math.max(it.now, schedule.due());
      schedule.run(it.now);
    }
    it.now = end;
  }

  private long dropped() {
    return group().state().dropped();
  }

  private void assertDropsAfter(int seconds, long count) {
    pass(seconds - 1);
    assertEquals(0, dropped());
    pass(1);
    assertEquals(count, dropped());
  }
}
