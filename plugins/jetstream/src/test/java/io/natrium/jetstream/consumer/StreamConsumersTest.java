package io.natrium.jetstream.consumer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.config.AckPolicy;
import io.natrium.jetstream.config.ApiException;
import io.natrium.jetstream.config.ConsumerConfig;
import io.natrium.jetstream.config.ConsumerRules;
import io.natrium.jetstream.config.DeliverPolicy;
import io.natrium.jetstream.config.ErrorCode;
import io.natrium.jetstream.config.Retention;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.consumer.AccountConsumers.Action;
import io.natrium.jetstream.consumer.delivery.Fixture;
import io.natrium.jetstream.consumer.filter.ConsumerIndex;
import io.natrium.jetstream.consumer.filter.Upcoming;
import io.natrium.jetstream.consumer.info.ConsumerInfo;
import io.natrium.jetstream.consumer.running.ConsumerHost;
import io.natrium.jetstream.consumer.running.ConsumerLog;
import io.natrium.jetstream.consumer.running.ConsumerSchedule;
import io.natrium.jetstream.consumer.running.RetentionCheck;
import io.natrium.jetstream.consumer.running.ScheduledConsumer;
import io.natrium.jetstream.consumer.running.StreamConsumers;
import io.natrium.jetstream.consumer.state.ConsumerRecord;
import io.natrium.jetstream.consumer.state.ConsumerState;
import io.natrium.jetstream.consumer.state.Progress;
import io.natrium.jetstream.consumer.state.Start;
import io.natrium.jetstream.consumer.state.StartSearches;
import io.natrium.jetstream.index.Lookup;
import io.natrium.jetstream.index.Waiter;
import io.natrium.jetstream.work.WorkMeter;
import io.natrium.shared.log.Record;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/** Consumers beside each other: creating, changing and deleting them, and what they cost. */
class StreamConsumersTest {

  private final Fixture it = new Fixture();
  private final ConsumerSchedule schedule = new ConsumerSchedule();
  private StreamConsumers consumers = of(Retention.LIMITS);

  private StreamConsumers of(Retention retention) {
    StreamConfig config =
        StreamConfig.builder().name("S").subjects(List.of(">")).retention(retention).build();
    ConsumerIndex index = new ConsumerIndex(it.stream);
    RetentionCheck check = new RetentionCheck(it.stream, index, schedule, retention);
    ConsumerLog log = new ConsumerLog(new SimulatedLog());
    return new StreamConsumers(
        new ConsumerHost(config, 1, it.context(), schedule, log), index, check, () -> {});
  }

  private ConsumerInfo create(
      String name, Action action, UnaryOperator<ConsumerConfig.Builder> changes) {
    ConsumerConfig.Builder ordinary =
        ConsumerConfig.builder()
            .name(name)
            .ackPolicy(AckPolicy.EXPLICIT)
            .ackWait(Duration.ofSeconds(30))
            .maxAckPending(1000)
            .maxWaiting(512);
    ConsumerConfig wanted = changes.apply(ordinary).build();
    ConsumerConfig complete = ConsumerRules.pause(wanted, wanted.pauseUntil()); // as by the API
    return new ConsumerAdmin(consumers).create(complete, action, 3, new StartSearches(), it.now);
  }

  private static int rejected(Runnable request) {
    return assertThrows(ApiException.class, request::run).error().errCode();
  }

  private void publish(String subject) {
    Record record = new Record();
    it.stream.read(it.stream.store(subject, "x", it.now), record);
    consumers.onStored(record);
  }

  @Test
  void repeatsTheCreationOfAnEphemeralConsumerWithoutAcksOrWithAThreshold() {
    UnaryOperator<ConsumerConfig.Builder> noAcks = config -> config.ackPolicy(AckPolicy.NONE);
    UnaryOperator<ConsumerConfig.Builder> threshold =
        config -> config.inactiveThreshold(Duration.ofSeconds(5));
    create("A", Action.CREATE, noAcks);
    create("B", Action.CREATE, threshold);
    create("C", Action.CREATE, config -> config);

    assertFalse(create("A", Action.CREATE, noAcks).isNew());
    assertFalse(create("B", Action.CREATE, threshold).isNew());
    assertEquals(10148, rejected(() -> create("C", Action.CREATE, config -> config)));
    assertFalse(create("C", Action.ANY, config -> config).isNew());
  }

  @Test
  void createsOnceAndChangesWhatMayChange() {
    ConsumerInfo created = create("A", Action.CREATE, config -> config.durableName("A"));
    assertTrue(created.isNew());
    assertFalse(create("A", Action.CREATE, config -> config.durableName("A")).isNew());
    UnaryOperator<ConsumerConfig.Builder> described =
        config -> config.durableName("A").description("d");
    assertEquals(10148, rejected(() -> create("A", Action.CREATE, described)));
    assertEquals("d", create("A", Action.ANY, described).config().description());
    assertEquals(10149, rejected(() -> create("B", Action.UPDATE, config -> config)));
    assertEquals(
        10012,
        rejected(
            () ->
                create(
                    "A",
                    Action.UPDATE,
                    config -> config.durableName("A").deliverPolicy(DeliverPolicy.NEW))));
  }

  @Test
  void namesAndLimitsEphemeralConsumers() {
    ConsumerInfo unnamed = create("", Action.ANY, config -> config);
    assertEquals(8, unnamed.name().length());
    assertEquals("", unnamed.config().name());
    assertEquals(Duration.ofSeconds(5), unnamed.config().inactiveThreshold());
    create("B", Action.ANY, config -> config);
    create("C", Action.ANY, config -> config);
    assertEquals(10026, rejected(() -> create("D", Action.ANY, config -> config)));
    it.now += Duration.ofSeconds(5).toNanos();
    schedule.run(it.now);
    assertEquals(0, consumers.host().count());
  }

  @Test
  void reportsNoJobAsTerminatedWhoseAckACrashMayHaveLost() {
    for (Retention retention : List.of(Retention.WORKQUEUE, Retention.LIMITS)) {
      consumers = of(retention);
      ConsumerConfig config = create("A", Action.ANY, each -> each).config();
      consumers.delete("A", it.now);
      long job = it.stream.store("a", "x", it.now);
      ConsumerState state = new ConsumerState(AckPolicy.EXPLICIT, new Start(job, 0));
      state.take(Progress.Step.DELIVERED, job, it.now);
      it.stream.messages.remove(job);
      consumers.restore(new ConsumerRecord("A", config, it.now, state), it.now);
      assertEquals(0, consumers.info("A", it.now).ackPending());
      assertEquals(retention == Retention.LIMITS ? 1 : 0, it.takeEvents().size());
    }
  }

  @Test
  void letsNoTwoConsumersOfAWorkQueueHaveAMessage() {
    consumers = of(Retention.WORKQUEUE);
    UnaryOperator<ConsumerConfig.Builder> some = config -> config.filterSubject("a.*");
    assertEquals(
        10098, rejected(() -> create("A", Action.ANY, each -> each.ackPolicy(AckPolicy.ALL))));
    assertEquals(
        10101,
        rejected(() -> create("A", Action.ANY, each -> each.deliverPolicy(DeliverPolicy.NEW))));
    create("A", Action.ANY, some);
    assertEquals(10099, rejected(() -> create("B", Action.ANY, config -> config)));
    assertEquals(
        10100, rejected(() -> create("B", Action.ANY, config -> config.filterSubject("*.1"))));
    create("B", Action.ANY, config -> config.filterSubject("b.*"));
    assertEquals(
        10100, rejected(() -> create("B", Action.ANY, config -> config.filterSubject("a.1"))));
  }

  @Test
  void pausesAndGoesOn() {
    create("A", Action.ANY, config -> config.durableName("A"));
    Instant soon = Instant.ofEpochSecond(0, it.now + Duration.ofSeconds(2).toNanos());
    ConsumerInfo paused = new ConsumerAdmin(consumers).pause("A", Optional.of(soon), it.now);
    assertEquals(Optional.of(Duration.ofSeconds(2)), paused.pauseRemaining());
    assertEquals("the end of its pause", paused.waitsFor());
    assertEquals(
        Optional.empty(),
        new ConsumerAdmin(consumers).pause("A", Optional.empty(), it.now).pauseRemaining());
    assertEquals(List.of("paused", "resumed"), it.takeEvents());
  }

  @Test
  void resetsWhereTheBeginningAllows() {
    publish("a");
    publish("a");
    create("A", Action.ANY, config -> config.durableName("A"));
    assertEquals(
        1, new ConsumerAdmin(consumers).reset("A", 0, new StartSearches(), it.now).sequence());
    assertEquals(
        1,
        new ConsumerAdmin(consumers).reset("A", 2, new StartSearches(), it.now).info().pending());
    create(
        "B",
        Action.ANY,
        config -> config.deliverPolicy(DeliverPolicy.BY_START_SEQUENCE).optStartSeq(2));
    assertEquals(
        10204,
        rejected(() -> new ConsumerAdmin(consumers).reset("B", 1, new StartSearches(), it.now)));
    create("C", Action.ANY, config -> config.deliverPolicy(DeliverPolicy.NEW));
    assertEquals(
        10204,
        rejected(() -> new ConsumerAdmin(consumers).reset("C", 1, new StartSearches(), it.now)));
    assertEquals(
        10014,
        rejected(() -> new ConsumerAdmin(consumers).reset("D", 1, new StartSearches(), it.now)));
  }

  @Test
  void findsTheConsumersThatWantAMessage() {
    create("A", Action.ANY, config -> config.filterSubjects(List.of("a.*.c", "b.>")));
    create("B", Action.ANY, config -> config.filterSubject("a.b.*"));
    assertEquals("1 1", pending("a.b.c"));
    assertEquals("1 0", pending("a.x.c"));
    assertEquals("0 0", pending("a.x.d"));
    assertEquals("0 0", pending("b"));
    assertEquals("1 0", pending("b.x.y"));
    create("C", Action.ANY, config -> config);
    consumers.delete("A", it.now);
    Record message = new Record();
    it.stream.read(it.stream.store("b.x", "x", it.now), message);
    assertTrue(consumers.wants(message));
    consumers.delete("C", it.now);
    assertFalse(consumers.wants(message));
  }

  private String pending(String subject) {
    long one = consumers.info("A", it.now).pending();
    long other = consumers.info("B", it.now).pending();
    publish(subject);
    return (consumers.info("A", it.now).pending() - one)
        + " "
        + (consumers.info("B", it.now).pending() - other);
  }

  @Test
  void shouldTakeFiltersOfAnyDepthWhileTheHeapHasRoom() {
    UnaryOperator<ConsumerConfig.Builder> deep =
        config -> config.filterSubject("a.".repeat(150_000) + 'a');
    create("ONE", Action.ANY, deep);
    assertEquals(
        ErrorCode.INSUFFICIENT_RESOURCES.with(),
        assertThrows(ApiException.class, () -> create("TWO", Action.ANY, deep)).error());
    consumers.delete("ONE", it.now);
    create("TWO", Action.ANY, deep);
  }

  private void createDurable(String name, String filter) {
    create(name, Action.CREATE, config -> config.durableName(name).filterSubject(filter));
  }

  private int runAll() {
    int rounds = 1;
    while (schedule.run(it.now)) {
      rounds++;
    }
    return rounds;
  }

  private void fillForTwo() {
    consumers = of(Retention.INTEREST);
    createDurable("ALL", "s.*");
    createDurable("A", "s.a");
    for (int i = 0; i < 10_000; i++) {
      publish(i % 2 == 0 ? "s.a" : "s.b");
    }
  }

  @Test
  void sweepsALongBacklogOverSeveralRounds() {
    fillForTwo();

    consumers.delete("ALL", it.now);

    assertTrue(it.stream.messages.size() > 7000);
    runAll();
    assertEquals(5000, it.stream.messages.size());
    assertEquals(5000, consumers.info("A", it.now).pending());
  }

  @Test
  void givesANewConsumerNothingThatASweepWasRemoving() {
    fillForTwo();
    consumers.delete("ALL", it.now);

    createDurable("B", "s.b");
    runAll();

    assertEquals(0, consumers.info("B", it.now).pending());
  }

  @Test
  void endsASweepWhenAnotherReplicaTakesTheConsumers() {
    fillForTwo();
    consumers.delete("ALL", it.now);
    int left = it.stream.messages.size();

    consumers.release();
    runAll();

    assertEquals(left, it.stream.messages.size());
  }

  @Test
  void sweepsNothingThatAnotherConsumerHasAhead() {
    fillForTwo();
    runAll();

    consumers.delete("A", it.now);

    assertEquals(ConsumerSchedule.NEVER, schedule.due());
    assertEquals(10_000, it.stream.messages.size());
  }

  @Test
  void searchesOverSeveralRoundsAndNotAtAllOnceItHasCaughtUp() {
    it.stream.stepsPerMiss = WorkMeter.ROUND / 40;
    for (int i = 0; i < 100; i++) {
      publish("s.b");
    }
    publish("s.a");
    createDurable("A", "s.a");
    ScheduledConsumer consumer = consumers.all().iterator().next();
    Upcoming upcoming = consumer.consumer().upcoming();

    int turns = 0;
    for (Lookup first = Lookup.PENDING; first == Lookup.PENDING; turns++) {
      upcoming.beginTurn();
      first = upcoming.findFirst(Waiter.detached());
      upcoming.endTurn();
    }
    assertEquals(101, upcoming.first());
    assertTrue(turns >= 9, "turns " + turns);

    consumer.consumer().state().passTo(102);
    for (int i = 0; i < 100; i++) {
      publish(i == 70 ? "s.a" : "s.b");
    }
    upcoming.beginTurn();
    assertEquals(Lookup.FOUND, upcoming.findFirst(Waiter.detached()));
    assertEquals(172, upcoming.first());
    assertEquals(0, upcoming.endTurn());
  }
}
