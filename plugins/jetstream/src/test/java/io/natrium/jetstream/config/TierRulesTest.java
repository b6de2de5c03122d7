package io.natrium.jetstream.config;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** The limits of an account for streams with several replicas. */
class TierRulesTest implements ConfiguredStreams {

  private static final AccountLimits LIMITS = new AccountLimits(-1, 100, 2, -1, -1, -1, -1, false);

  private final Map<String, StreamConfig> streams = new TreeMap<>();

  @Override
  public List<String> names() {
    return List.copyOf(streams.keySet());
  }

  @Override
  public Optional<StreamConfig> config(String name) {
    return Optional.ofNullable(streams.get(name));
  }

  /** Creates or updates a stream, and returns the number of the error, 0 for none. */
  private int put(AccountLimits limits, String name, int replicas, long bytes) {
    StreamRules rules = new StreamRules(ServerLimits.DEFAULT, limits, this, Optional.empty());
    StreamConfig wanted =
        StreamConfig.builder()
            .name(name)
            .storage(Storage.FILE)
            .numReplicas(replicas)
            .maxBytes(bytes)
            .build();
    try {
      streams.put(
          name,
          streams.containsKey(name)
              ? rules.update(name, wanted, false)
              : rules.create(wanted, false));
      return 0;
    } catch (ApiException rejection) {
      return rejection.error().errCode();
    }
  }

  @Test
  void shouldCountEachReplicaWithoutTiers() {
    assertEquals(0, put(LIMITS, "A", 2, 40));
    assertEquals(10047, put(LIMITS, "A", 3, 40));
    assertEquals(10047, put(LIMITS, "B", 1, 21));
    assertEquals(10047, put(LIMITS, "B", 3, Long.MAX_VALUE));
  }

  @Test
  void shouldCountAStreamOnceInItsOwnTier() {
    AccountLimits tiers = AccountLimits.tiered(Map.of("R1", LIMITS, "R3", LIMITS));
    assertEquals(0, put(tiers, "A", 1, 100));
    assertEquals(0, put(tiers, "B", 3, 90));
    assertEquals(10047, put(tiers, "C", 3, 11));
    assertEquals(0, put(tiers, "C", 3, 5));
    assertEquals(10027, put(tiers, "A", 3, 1));
    assertEquals(10120, put(tiers, "A", 2, 1));
  }
}
