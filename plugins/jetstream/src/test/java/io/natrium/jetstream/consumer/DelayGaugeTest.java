package io.natrium.jetstream.consumer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.config.AckPolicy;
import io.natrium.jetstream.config.ApiException;
import io.natrium.jetstream.config.ConsumerConfig;
import io.natrium.jetstream.config.DeliverPolicy;
import io.natrium.jetstream.config.Discard;
import io.natrium.jetstream.config.MaxDelay;
import io.natrium.jetstream.config.MetadataKeys;
import io.natrium.jetstream.config.Retention;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.consumer.AccountConsumers.Action;
import io.natrium.jetstream.consumer.delivery.Fixture;
import io.natrium.jetstream.consumer.filter.ConsumerIndex;
import io.natrium.jetstream.consumer.info.Activity;
import io.natrium.jetstream.consumer.info.Delay;
import io.natrium.jetstream.consumer.info.Delay.Risk;
import io.natrium.jetstream.consumer.info.Delay.Verdict;
import io.natrium.jetstream.consumer.protocol.Inboxes;
import io.natrium.jetstream.consumer.running.ConsumerHost;
import io.natrium.jetstream.consumer.running.ConsumerLog;
import io.natrium.jetstream.consumer.running.ConsumerSchedule;
import io.natrium.jetstream.consumer.running.DelaySampler;
import io.natrium.jetstream.consumer.running.RetentionCheck;
import io.natrium.jetstream.consumer.running.ScheduledConsumer;
import io.natrium.jetstream.consumer.running.StreamConsumers;
import io.natrium.jetstream.consumer.state.ConsumerRecord;
import io.natrium.jetstream.consumer.state.StartSearches;
import io.natrium.jetstream.index.Lookup;
import io.natrium.jetstream.index.Waiter;
import io.natrium.shared.log.Record;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The verdicts on workers of all kinds, with a clock that the test turns. */
class DelayGaugeTest {

  private static final long SECOND = 1_000_000_000;

  private final Fixture it = new Fixture();
  private final ConsumerSchedule schedule = new ConsumerSchedule();
  private final ConsumerIndex index = new ConsumerIndex(it.stream);
  private final StreamConsumers consumers =
      new StreamConsumers(
          new ConsumerHost(
              stream().build(), 1, it.context(), schedule, new ConsumerLog(new SimulatedLog())),
          index,
          new RetentionCheck(it.stream, index, schedule, Retention.LIMITS),
          () -> {});
  private final DelaySampler sampler = new DelaySampler(consumers);

  /** The message that workers refuse. */
  private long poison;

  private static StreamConfig.Builder stream() {
    return StreamConfig.builder().name("S").subjects(List.of(">"));
  }

  private void create(String name, UnaryOperator<ConsumerConfig.Builder> changes) {
    ConsumerConfig.Builder ordinary =
        ConsumerConfig.builder()
            .durableName(name)
            .ackPolicy(AckPolicy.EXPLICIT)
            .ackWait(Duration.ofMinutes(5))
            .maxWaiting(512);
    new ConsumerAdmin(consumers)
        .create(changes.apply(ordinary).build(), Action.ANY, 0, new StartSearches(), it.now);
    sampler.schedule(it.now);
  }

  private Record read(long sequence) {
    Record record = new Record();
    it.stream.read(sequence, record);
    return record;
  }

  private void publish(String subject, int count) {
    for (int i = 0; i < count; i++) {
      consumers.onStored(read(it.stream.store(subject, "x", it.now)));
    }
  }

  private void evict(long sequence) {
    Record record = read(sequence);
    it.stream.messages.remove(sequence);
    consumers.onEvicted(record);
  }

  private List<Inboxes.Got> fetch(String name, int count) {
    ScheduledConsumer scheduled = consumers.existing(name);
    it.consumer = scheduled.consumer();
    it.inboxes.open("inbox");
    it.consumer.pull(
        "inbox".getBytes(UTF_8), null, null, "{\"no_wait\":true,\"batch\":" + count + "}", it.now);
    scheduled.onMessage(it.now);
    pass(0);
    return it.inboxes.take("inbox").stream().filter(each -> !each.reply().isEmpty()).toList();
  }

  private void work(int count) {
    fetch("C", count).forEach(got -> it.answer(got, got.numbers()[1] == poison ? "-NAK" : "+ACK"));
  }

  private void pass(long seconds) {
    it.now += seconds * SECOND;
    while (schedule.run(it.now)) {
      continue;
    }
  }

  private void traffic(int seconds, int published, int taken) {
    for (int i = 0; i < seconds; i++) {
      publish("a", published);
      if (taken > 0) {
        work(taken);
      }
      pass(1);
    }
  }

  private Delay delay() {
    return delay("C");
  }

  private Delay delay(String name) {
    return consumers.existing(name).delay().read(it.now);
  }

  @ParameterizedTest
  @ValueSource(ints = {4, 9, 10, 11, 29})
  void neverReportsAWorkerThatEmptiesItsBacklog(int period) {
    create("C", same -> same);
    for (int second = 1; second < 200; second++) {
      traffic(1, 1 + second / 20, second % period == 0 ? 1000 : 0);
      assertEquals(0, delay().severity(), "second " + second);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 5, 8})
  void reportsASlowWorkerUntilItHasCaughtUp(int rate) {
    create("C", same -> same);
    traffic(36, 10, rate);
    assertEquals(Verdict.SLOW, delay().verdict());
    assertEquals(10 - rate, delay().growth(), 0.01);
    assertEquals(OptionalLong.empty(), delay().catchUpIn(100));

    traffic(60, 10, 1);
    traffic(30, 10, 15);
    assertEquals(Verdict.CATCHING_UP, delay().verdict());
    long left = delay().catchUpIn(consumers.info("C", it.now).pending()).orElseThrow();
    traffic((int) (left / SECOND) - 1, 10, 15);
    assertTrue(delay().age() > 0);
    traffic(2, 10, 15);
    assertEquals(0, delay().age());
    assertEquals(Verdict.OK, delay().verdict());
  }

  @Test
  void namesAPoisonMessageAlsoUnderANewLeader() {
    create("C", same -> same);
    poison = 22;
    traffic(41, 2, 10);
    Delay before = delay();
    assertEquals(Verdict.REDELIVERING, before.verdict());
    assertEquals(poison, before.sequence());
    assertEquals(31, before.deliveries());

    ConsumerRecord record = consumers.existing("C").toRecord();
    consumers.release();
    consumers.restore(record, it.now);
    assertEquals(Verdict.REDELIVERING, delay().verdict());
    assertEquals(before.age(), delay().age());
    assertEquals(Double.NaN, delay().growth());

    evict(poison);
    assertEquals(0, delay().severity());
  }

  @Test
  void tellsAForgottenAckFromADeadWorker() {
    create("C", same -> same);
    publish("a", 1);
    fetch("C", 1);
    traffic(31, 1, 10);
    assertEquals(Verdict.UNACKNOWLEDGED, delay().verdict());
    traffic(16, 1, 0);
    assertEquals(Verdict.STALLED, delay().verdict());
  }

  @Test
  void reportsMaxDeliverWhileTheMessageIsThere() {
    create("C", config -> config.maxDeliver(2));
    poison = 2;
    traffic(6, 1, 10);
    assertEquals(Verdict.MAX_DELIVER, delay().verdict());
    evict(poison);
    assertEquals(Verdict.OK, delay().verdict());
  }

  @Test
  void allowsTheConfiguredDelayAndAPause() {
    create("C", config -> config.metadata(Map.of(MaxDelay.KEY, "10m")));
    traffic(600, 1, 0);
    assertEquals(Verdict.OK, delay().verdict());
    pass(1);
    assertEquals(Verdict.STALLED, delay().verdict());
    new ConsumerAdmin(consumers).pause("C", Optional.of(Instant.ofEpochSecond(5, it.now)), it.now);
    assertEquals(Verdict.PAUSED, delay().verdict());
    assertEquals(601 * SECOND, delay().age());
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "0s", "-1h", "30", "soon", "999999999999h"})
  void rejectsAnInvalidDelayAndRunsWithAStoredOne(String value) {
    Map<String, String> metadata = Map.of(MaxDelay.KEY, value);
    create("C", config -> config.metadata(metadata));
    ConsumerConfig stored = consumers.existing("C").config();
    assertThrows(ApiException.class, () -> MaxDelay.check(stored));
    assertEquals(1, MetadataKeys.CONSUMER.warnings(metadata).size());
    assertEquals(30 * SECOND, delay().max());
  }

  @Test
  void followsFiltersAndResetsWithoutAcks() {
    create("C", config -> config.filterSubject("b").ackPolicy(AckPolicy.NONE));
    traffic(60, 1, 0);
    assertEquals(0, delay().age());
    publish("b", 1);
    pass(3);
    assertEquals(3 * SECOND, delay().age());
    create("C", config -> config.filterSubject("a").ackPolicy(AckPolicy.NONE));
    assertEquals(63 * SECOND, delay().age());
    fetch("C", 60);
    assertEquals(0, delay().age());
    new ConsumerAdmin(consumers).reset("C", 11, new StartSearches(), it.now);
    assertEquals(53 * SECOND, delay().age());
  }

  @Test
  void givesANewConsumerTimeForOldMessages() {
    traffic(10, 1, 0);
    pass(3600);
    create("C", config -> config.filterSubject("a").deliverPolicy(DeliverPolicy.LAST_PER_SUBJECT));
    evict(1);
    assertEquals(10, delay().sequence());
    assertEquals(0, delay().severity());
  }

  @Test
  void warnsBeforeEachLimitAndAfterALoss() {
    create("C", same -> same);
    traffic(80, 1, 0);
    for (StreamConfig.Builder limited :
        List.of(
            stream().maxMsgs(100),
            stream().maxBytes(100),
            stream().maxAge(Duration.ofSeconds(100)))) {
      consumers.configure(limited.build());
      assertEquals(Risk.AT_RISK, delay().risk());
      assertEquals(OptionalLong.of(20 * SECOND), delay().removalIn());
    }
    work(10);
    assertEquals(Risk.SAFE, delay().risk());
    consumers.configure(stream().maxMsgs(80).discard(Discard.NEW).build());
    assertEquals(Risk.SAFE, delay().risk());
    evict(11);
    assertEquals(Risk.LOSING, delay().risk());
    pass(60);
    assertEquals(Risk.SAFE, delay().risk());
    assertEquals(1, delay().missed());
  }

  @Test
  void countsWhatEachConsumerHasMissed() {
    Random random = new Random(1);
    long[] delivered = new long[24];
    long[] missed = new long[delivered.length];
    for (int i = 0; i < missed.length; i++) {
      String filter = i % 2 == 0 ? "" : "a";
      create("C" + i, config -> config.filterSubject(filter));
    }
    publish("a", 40);
    for (int step = 0; step < 2000; step++) {
      publish(random.nextBoolean() ? "a" : "b", 1);
      long victim = List.copyOf(it.stream.messages.keySet()).get(random.nextInt(40));
      boolean isForAll = read(victim).message().subject().equals("a");
      for (int i = 0; i < missed.length; i++) {
        missed[i] += victim > delivered[i] && (isForAll || i % 2 == 0) ? 1 : 0;
      }
      evict(victim);
      int chosen = random.nextInt(missed.length);
      fetch("C" + chosen, 1 + random.nextInt(20))
          .forEach(got -> delivered[chosen] = got.numbers()[1]);
      assertEquals(missed[chosen], delay("C" + chosen).missed(), "step " + step);
    }
  }

  @Test
  void findsTheWorstOfManyInSlices() {
    for (int i = 0; i < 1100; i++) {
      create("C" + i, same -> same);
    }
    create("Z", config -> config.metadata(Map.of(MaxDelay.KEY, "1s")));
    traffic(31, 1, 0);
    DelaySurvey survey = new DelaySurvey(1);
    int slices = 1;
    while (survey.advance(consumers, Waiter.detached(), it.now) == Lookup.PENDING) {
      slices++;
    }
    assertTrue(slices > 2);
    assertEquals(1101, survey.result(it.now).late());
    assertEquals("Z", survey.result(it.now).worst().get(0).name());
    assertEquals(1, delay("Z").growth(), 0.01);
  }

  private Activity activity() {
    return consumers.existing("C").delay().activity(delay(), it.now);
  }

  @Test
  void givesTheAckSubjectOnlyOfAMessageThatIsStuck() {
    create("C", same -> same);
    publish("a", 3);
    work(1);
    Inboxes.Got second = fetch("C", 1).get(0);
    assertEquals("", activity().ackSubject());

    it.answer(second, "-NAK");
    Inboxes.Got again = fetch("C", 1).get(0);
    assertEquals("$JS.ACK.S.C.02.0002.002.00000000000000000.000", activity().ackSubject());

    it.answer(again, "+TERM");
    assertEquals("", activity().ackSubject());
  }

  @Test
  void chartsTenMinutesOfBacklogAndASteadyOneWithTwoPoints() {
    create("C", same -> same);
    traffic(700, 2, 1);
    assertEquals(40, activity().backlog().size(), 1);
    activity().backlog().forEach(each -> assertEquals(700 - each.age() / SECOND, each.pending()));

    traffic(700, 0, 0);
    assertEquals(2, activity().backlog().size());
    assertEquals(new Activity.Sample(600 * SECOND, 700, 0), activity().backlog().get(0));
  }

  @Test
  void predictsNoRecoveryFromOneTerminatedMessage() {
    create("C", same -> same);
    publish("a", 5);
    Inboxes.Got stuck = fetch("C", 1).get(0);
    traffic(60, 0, 0);
    it.answer(stuck, "+TERM");
    assertEquals(Double.NaN, delay().growth());
    assertEquals(Verdict.SLOW, delay().verdict());

    traffic(2, 0, 1);
    assertEquals(Verdict.CATCHING_UP, delay().verdict());
  }
}
