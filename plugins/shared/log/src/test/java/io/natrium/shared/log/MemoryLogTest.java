package io.natrium.shared.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class MemoryLogTest {

  private final Applied applied = new Applied();
  private final MemoryLog log = new MemoryLog();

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
