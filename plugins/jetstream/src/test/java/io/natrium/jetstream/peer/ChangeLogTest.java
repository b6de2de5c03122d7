package io.natrium.jetstream.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

class ChangeLogTest {
  private final ChangeLog<Integer, Integer> log = new ChangeLog<>(Environment.system().ids());

  @Test
  void shouldReportOnlyWhatHasChanged() {
    log.update(Map.of(1, 1, 2, 2, 3, 3));
    ChangeLog.Cursor seen = log.since(ChangeLog.Cursor.START).next();
    log.update(Map.of(1, 1, 2, 5));
    assertEquals(
        List.of(
            new ChangeLog.Change<>(2, Optional.of(5), 4),
            new ChangeLog.Change<>(3, Optional.empty(), 5)),
        log.since(seen).changes());
  }

  @Test
  void shouldBringAReaderUpToDateAcrossPagesAndEpochs() {
    Random random = new Random(1);
    Map<Integer, Integer> copy = new HashMap<>();
    ChangeLog.Cursor cursor = ChangeLog.Cursor.START;
    int epochs = 0;
    for (int round = 0; round < 20; round++) {
      Map<Integer, Integer> rows = new HashMap<>();
      random
          .ints(random.nextInt(3 * ChangeLog.PAGE), 0, 9_000)
          .forEach(key -> rows.put(key, random.nextInt(2)));
      log.update(rows);
      ChangeLog.Page<Integer, Integer> page;
      do {
        page = log.since(cursor);
        if (!page.next().epoch().equals(cursor.epoch())) {
          copy.clear();
          epochs++;
        }
        page.changes()
            .forEach(
                change -> copy.compute(change.key(), (key, old) -> change.value().orElse(null)));
        cursor = page.next();
      } while (page.hasMore());
      assertEquals(rows, copy);
    }
    assertTrue(epochs > 1, "deletions are forgotten");
  }
}
