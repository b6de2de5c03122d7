package io.natrium.shared.log.memory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.shared.log.Applied;
import io.natrium.shared.log.Record;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MemoryLogTest {

  private final Applied applied = new Applied();
  private final MemoryLog log = new MemoryLog(1 << 30);

  MemoryLogTest() {
    applied.log = log;
    log.recover(applied);
  }

  @Test
  void appliesWhatIsCommitted() {
    log.add(Applied.message(1, 1, "a", "first"));
    log.add(Applied.message(1, 2, "b", "second"));
    assertEquals(0, applied.messages.size());
    log.commit();
    assertEquals(2, applied.messages.size());
    assertEquals(1, applied.batches);
    assertEquals(0, log.waiting());
    Record record = new Record();
    log.read(applied.messages.get("1/2"), record);
    assertEquals("MESSAGE 1/2 b second", Applied.text(record));
  }

  @ParameterizedTest
  @ValueSource(ints = {1_000, 100_000})
  void reusesItsBlocksButNotWhileARecordIsBorrowed(int size) {
    Set<byte[]> arrays = Collections.newSetFromMap(new IdentityHashMap<>());
    Record record = new Record();
    for (int i = 1; i < 10_000_000 / size; i++) {
      String payload = String.valueOf((char) ('a' + i % 26)).repeat(size);
      log.add(Applied.message(1, i, "k", payload));
      if (i > 1) {
        assertEquals('a' + (i - 1) % 26, record.message().payload()[0]);
      }
      log.commit();
      log.read(applied.messages.get("1/" + i), record);
      assertEquals("MESSAGE 1/" + i + " k " + payload, Applied.text(record));
      arrays.add(record.message().buffer());
      log.release(applied.messages.remove("1/" + i));
    }
    assertTrue(arrays.size() <= 3, () -> arrays.size() + " arrays");
  }

  @Test
  void staysBoundedWhileFewMessagesAreOverwrittenForEver() {
    String payload = "x".repeat(1000);
    for (int i = 0; i < 100_000; i++) {
      log.add(Applied.message(1, (long) (i % 100) * (i % 7), "k", payload));
      log.commit();
    }
    assertTrue(log.size() < 4 << 20, () -> "holds " + log.size());
    Record record = new Record();
    applied.messages.forEach(
        (key, position) -> {
          log.read(position, record);
          assertEquals("1/" + record.sequence(), key);
        });
  }
}
