package io.natrium.jetstream.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import org.junit.jupiter.api.Test;

class ConsumerTierRulesTest {
  private static final AccountLimits TIERS =
      AccountLimits.tiered(Map.of("R1", tier(2, 50), "R3", tier(4, 500)));

  private static AccountLimits tier(int consumers, int ackPending) {
    return new AccountLimits(-1, -1, -1, consumers, ackPending, -1, -1, false);
  }

  private static ConsumerRules rules(AccountLimits limits, Retention retention, int replicas) {
    return new ConsumerRules(
        ServerLimits.DEFAULT,
        limits,
        StreamConfig.builder().name("S").retention(retention).numReplicas(replicas).build());
  }

  private static ConsumerConfig consumer(String durable, int replicas) {
    return ConsumerConfig.builder()
        .durableName(durable)
        .ackPolicy(AckPolicy.EXPLICIT)
        .numReplicas(replicas)
        .build();
  }

  private static int code(Runnable rejected) {
    return assertThrows(ApiException.class, rejected::run).error().errCode();
  }

  @Test
  void shouldTakeTheLimitsOfTheConsumersOwnTier() {
    ConsumerRules rules = rules(TIERS, Retention.LIMITS, 3);
    assertEquals(4, rules.maxInTier(consumer("D", 0)));
    assertEquals(2, rules.maxInTier(consumer("D", 1)));
    assertEquals(2, rules.maxInTier(consumer("", 0)));
    assertEquals(0, rules.maxConsumers(consumer("D", 0)));
    assertEquals(500, rules.check(consumer("D", 0), false).maxAckPending());
    assertEquals(50, rules.check(consumer("D", 1), false).maxAckPending());
    assertEquals(10120, code(() -> rules.requireTier(consumer("D", 2))));
    assertEquals(4, rules(TIERS, Retention.INTEREST, 3).maxInTier(consumer("", 0)));
  }

  @Test
  void shouldCountAllConsumersTogetherWithoutTiers() {
    ConsumerRules rules = rules(tier(3, -1), Retention.LIMITS, 3);
    assertEquals(3, rules.maxConsumers(consumer("D", 1)));
    assertEquals(0, rules.maxInTier(consumer("D", 1)));
  }

  @Test
  void shouldRestoreAsManyConsumersAsEachTierAllows() {
    ConsumerRules rules = rules(TIERS, Retention.LIMITS, 3);
    List<ConsumerConfig> backup = new ArrayList<>(Collections.nCopies(4, consumer("D", 0)));
    backup.addAll(Collections.nCopies(2, consumer("D", 1)));
    backup.add(consumer("D", 0).toBuilder().sourcing(true).build());
    assertEquals(7, rules.restore(backup).size());
    backup.add(consumer("D", 1));
    assertEquals(10026, code(() -> rules.restore(backup)));
  }

  @Test
  void shouldRestoreConsumersThatNamedTheirReplicasAtAnotherScale() {
    List<ConsumerConfig> backup = List.of(consumer("A", 3), consumer("B", 1), consumer("C", 0));
    BiFunction<Retention, Integer, List<Integer>> restored =
        (retention, replicas) ->
            rules(AccountLimits.NONE, retention, replicas).restore(backup).stream()
                .map(ConsumerConfig::numReplicas)
                .toList();
    assertEquals(List.of(1, 1, 0), restored.apply(Retention.LIMITS, 1));
    assertEquals(List.of(3, 1, 0), restored.apply(Retention.LIMITS, 5));
    assertEquals(List.of(3, 3, 0), restored.apply(Retention.WORKQUEUE, 3));
  }
}
