package io.natrium.jetstream.stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.index.Waiter;
import io.natrium.jetstream.stream.AccountStreams.Purge;
import java.util.Random;
import java.util.function.IntConsumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Removals in batches end as one record would. */
class RemovalPlanTest {

  private static final int COUNT = 3 * RemovalPlan.BATCH;

  private final StreamFixture batched = filled();

  private static StreamFixture filled() {
    StreamFixture on = new StreamFixture(config -> config);
    Random random = new Random(5);
    for (int i = 0; i < COUNT; i++) {
      on.publish(null, "s." + (random.nextInt(4) == 0 ? "b." : "a.") + random.nextInt(50));
    }
    on.log.store();
    return on;
  }

  private void run(RemovalPlan plan, IntConsumer afterBatch) {
    LongStream.Builder batch = LongStream.builder();
    for (int round = 0; plan.next(batch, Waiter.detached()); round++) {
      long[] sequences = batch.build().toArray();
      assertTrue(sequences.length <= RemovalPlan.BATCH);
      batched.stream.changes().remove(sequences, 0, batched.now);
      batched.log.store();
      afterBatch.accept(round);
      batch = LongStream.builder();
    }
  }

  private static void purge(StreamFixture on, Purge purge) {
    on.stream.changes().purge(purge, 0, on.now);
    on.log.store();
  }

  @ParameterizedTest
  @CsvSource({"s.a.*, 0, 0", "*.a.>, 9000, 0", "s.a.*, 0, 700", "'', 0, 10", "'', 9000, 0"})
  void shouldPurgeWhatOneRecordWould(String filter, long before, long keep) {
    Purge purge = new Purge(filter, before, keep);
    StreamFixture atOnce = filled();
    batched.publish(null, "s.a.flying");
    atOnce.publish(null, "s.a.flying");
    purge(atOnce, purge);
    assertFalse(PurgePlan.isQuick(batched.stream, purge));
    PurgePlan plan = new PurgePlan(batched.stream, purge);

    run(
        plan,
        round -> {
          batched.store("s.a.later");
          atOnce.store("s.a.later");
        });
    long left = batched.stream.messages().count();
    purge(batched, plan.rest());

    assertEquals(left, batched.stream.messages().count());
    assertEquals(atOnce.messages(), batched.messages());
  }

  @Test
  void shouldKeepTheNewestMessagesWhileOthersRemoveOldOnes() {
    PurgePlan plan = new PurgePlan(batched.stream, new Purge("s.>", 0, 100));

    run(plan, round -> purge(batched, new Purge("", round == 1 ? 7000 : 1, 0)));
    purge(batched, plan.rest());

    assertEquals(100, batched.stream.messages().count());
    assertEquals(COUNT - 99, batched.stream.messages().firstSequence());
  }

  @Test
  void shouldLeaveSmallAndWholePurgesToOneRecord() {
    assertTrue(PurgePlan.isQuick(batched.stream, new Purge("s.a.7", 0, 0)));
    assertTrue(PurgePlan.isQuick(batched.stream, new Purge("", 100, 0)));
    assertTrue(PurgePlan.isQuick(batched.stream, new Purge(">", 0, 0)));
  }

  @ParameterizedTest
  @CsvSource({"2, -1, -1", "-1, 500, -1", "-1, -1, 9000", "70, 3000, -1", "150, 2000, -1"})
  void shouldTightenLimitsAsOneRecordWould(long perSubject, long maxMessages, long maxBytes) {
    StreamConfig changed =
        batched.stream.config().toBuilder()
            .maxMsgsPerSubject(perSubject)
            .maxMsgs(maxMessages)
            .maxBytes(maxBytes)
            .build();
    StreamFixture atOnce = filled();
    LimitPlan plan = new LimitPlan(batched.stream, changed);
    assertFalse(plan.isQuick());

    run(
        plan,
        round -> {
          batched.store("s.b.1");
          atOnce.store("s.b.1");
        });
    long left = batched.stream.messages().count();
    for (StreamFixture on : new StreamFixture[] {batched, atOnce}) {
      on.stream.changes().update(changed, 0, on.now);
      on.log.store();
    }

    assertTrue(left - batched.stream.messages().count() < 10);
    assertEquals(atOnce.messages(), batched.messages());
  }
}
