package io.natrium.shared.log.wal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class BulkTrafficTest {
  private final BulkTraffic traffic = new BulkTraffic();

  /** Adds equal commits, and returns how many of them were bulk. */
  private int bulkAmong(int commits, long bytes, int records) {
    int bulk = 0;
    for (int i = 0; i < commits; i++) {
      bulk += traffic.add(bytes, records) ? 1 : 0;
    }
    return bulk;
  }

  @Test
  void beginsWithSeveralLargeCommitsAndOutlastsSomeSmallOnes() {
    assertEquals(7, bulkAmong(10, 20 << 20, 1));
    assertEquals(127, bulkAmong(200, 100, 1));
    assertEquals(0, bulkAmong(31, 128 << 10, 32));
    assertEquals(1, bulkAmong(1, 128 << 10, 32));
  }

  @Test
  void ignoresAFloodOfSmallMessages() {
    assertEquals(0, bulkAmong(1000, 4 << 20, 4000));
  }

  @Test
  void ignoresLargeMessagesAmongManySmallCommits() {
    for (int i = 0; i < 100; i++) {
      assertEquals(0, bulkAmong(1, 1 << 20, 1) + bulkAmong(50, 100, 1));
    }
  }
}
