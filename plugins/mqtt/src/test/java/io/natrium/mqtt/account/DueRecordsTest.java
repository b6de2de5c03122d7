package io.natrium.mqtt.account;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.mqtt.account.DueRecords.Due;
import io.natrium.mqtt.account.DueRecords.Reason;
import io.natrium.mqtt.session.AllowedWill;
import io.natrium.mqtt.will.WillHeap;
import io.natrium.spi.memory.HeapMeter;
import io.natrium.spi.memory.MemoryBudget;
import io.natrium.spi.session.Message;
import org.junit.jupiter.api.Test;

class DueRecordsTest {

  private final HeapMeter meter =
      MemoryBudget.of(64 << 20).meter("wills", HeapMeter.Kind.EACH, 4 << 20);
  private final WillHeap heap = new WillHeap(meter);
  private final DueRecords records = new DueRecords(heap);

  /** Clients choose the delay, and may come and go under any number of names. */
  @Test
  void shouldBoundTheBytesOfWillsThatWait() {
    AllowedWill will =
        new AllowedWill(
            Message.of("gone", null, null, new byte[65_535]), "gone", "", 3600, 1, false);
    int count = 0;
    while (!heap.isFull() && count < 1_000_000) {
      records.put(new Due("client" + count++, count, Reason.DELAYED_WILL, count, will));
    }
    assertTrue(heap.isFull());
    assertTrue(meter.used() < meter.max() + 1000, meter.used() + " bytes");
    assertNotNull(records.get("client0").checked());
    assertNull(records.get("client2400").checked());
    assertEquals(count, records.delayedWills());
    records.remove("client0");
    assertFalse(heap.isFull());
    records.clear();
    assertEquals(0, meter.used());
  }

  @Test
  void shouldGiveTheLastEntryOfEachClientAtItsTime() {
    records.put(new Due("a", 1, Reason.DELAYED_WILL, 10, null));
    records.put(new Due("b", 2, Reason.OWN_ORPHAN, 20, null));
    records.put(new Due("a", 3, Reason.DELAYED_WILL, 30, null));
    assertNull(records.poll(19));
    assertEquals(2, records.poll(30).sequence());
    assertEquals(3, records.poll(30).sequence());
    assertNull(records.poll(30));
  }
}
