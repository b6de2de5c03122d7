package io.natrium.jetstream.ingest;

import static io.natrium.jetstream.config.Storage.FILE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.natrium.jetstream.config.StreamConfig;
import io.natrium.spi.memory.MemoryBudget;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class StorageUsageTest {
  private static final long NOW = 1L << 60;
  private final StorageUsage server =
      new StorageUsage(MemoryBudget.of(1 << 30), (kind, replicas) -> -1);

  private static StreamConfig stream(String name, int replicas) {
    return StreamConfig.builder().name(name).storage(FILE).numReplicas(replicas).build();
  }

  private StorageUsage account(StorageUsage.Billing billing) {
    StorageUsage account = new StorageUsage(server, (kind, replicas) -> 1_000, () -> billing);
    account.add(FILE, 1, 100);
    account.add(FILE, 3, 200);
    account.add(FILE, StorageUsage.tierOf(stream("ORPHAN/1", 1)), 5_000);
    return account;
  }

  private static void assertRoom(long bytes, StorageUsage account, int replicas) {
    assertNull(account.problem(stream("S", replicas), bytes, NOW));
    assertEquals(10002, account.problem(stream("S", replicas), bytes + 1, NOW).errCode());
  }

  @Test
  void shouldJudgeATierByItsOwnBytes() {
    StorageUsage account = account(StorageUsage.Billing.BY_TIER);
    assertRoom(900, account, 1);
    assertRoom(800, account, 3);
    assertEquals(5_300, server.get(FILE));
  }

  @Test
  void shouldCountEachReplicaWithoutTiers() {
    StorageUsage account = account(StorageUsage.Billing.EACH_REPLICA);
    assertRoom(300, account, 1);
    assertRoom(100, account, 3);
  }

  @Test
  void shouldReadTheLimitAgainBeforeItRejects() {
    AtomicLong share = new AtomicLong(100);
    StorageUsage account = new StorageUsage(server, (kind, replicas) -> share.get());
    assertRoom(100, account, 1);
    account.add(FILE, 1, 500);
    share.addAndGet(500);
    assertRoom(100, account, 1);
  }
}
