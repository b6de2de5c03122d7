package io.natrium.jetstream.index;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.time.TestTime;
import io.natrium.shared.log.Packed;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

class DuplicateWindowTest {

  private static final long TICK = 1024;

  private record Added(String id, long sequence, long time) {}

  private final DuplicateWindow ids = new DuplicateWindow(new TestTime(() -> 1L << 62));

  private static long find(DuplicateWindow window, String id) {
    byte[] bytes = ("--" + id).getBytes(UTF_8);
    return window.find(bytes, 2, bytes.length - 2);
  }

  private void add(String id, long sequence, long time) {
    byte[] bytes = id.getBytes(UTF_8);
    ids.add(bytes, 0, bytes.length, sequence, time);
  }

  private DuplicateWindow copy() {
    Packed written = new Packed();
    ids.write(written, ids.start(), ids.appliedEnd());
    Packed from = new Packed(written.bytes(), 0, written.position());
    DuplicateWindow copy = new DuplicateWindow(new TestTime(() -> 1L << 62));
    copy.clear(DuplicateWindow.Seeds.read(from));
    copy.reserve(5_000);
    copy.append(from);
    return copy;
  }

  @Test
  void shouldAgreeWithAModelWhileItGrowsShrinksAndLosesIdsInFlight() {
    Random random = new Random(5);
    Deque<Added> order = new ArrayDeque<>();
    Map<String, Long> model = new HashMap<>();
    long time = 1_000_000 * TICK;
    long sequence = 0;
    long applied = 0;
    for (int step = 0; step < 300_000; step++) {
      time += TICK * random.nextInt(3);
      long oldest = time - TICK * new int[] {20_000, 100, 9_000, 1, 300}[step / 30_000 % 5];
      ids.forgetBefore(oldest);
      while (!order.isEmpty() && order.peek().time() < oldest) {
        model.remove(order.poll().id());
      }
      String id = "message-" + random.nextInt(80_000);
      assertEquals(model.getOrDefault(id, 0L), find(ids, id));
      if (!model.containsKey(id)) {
        sequence += random.nextInt(1_000) == 0 ? 1L << 35 : 1;
        add(id, sequence, time);
        order.add(new Added(id, sequence, time));
        model.put(id, sequence);
      }
      if (random.nextInt(100) == 0) {
        applied = sequence;
        ids.applied(applied);
      } else if (random.nextInt(1_000) == 0) {
        ids.forgetInFlight();
        while (!order.isEmpty() && order.peekLast().sequence() > applied) {
          model.remove(order.pollLast().id());
        }
        sequence = applied;
      }
      assertEquals(model.size(), ids.count());
    }
    ids.applied(sequence);
    DuplicateWindow copy = copy();
    model.forEach((id, known) -> assertEquals(known, find(copy, id)));
  }

  @Test
  void shouldKeepTimesThatAreYearsApart() {
    long year = Duration.ofDays(365).toNanos();
    for (int i = 1; i <= 10; i++) {
      add("a" + i, i, i * year);
    }
    ids.forgetBefore(5 * year);
    assertEquals(List.of(0L, 5L), List.of(find(ids, "a4"), find(ids, "a5")));
    assertEquals(5 * year, ids.oldest());
  }

  @Test
  void shouldForgetIdsOfMessagesThatWereNotStored() {
    for (int i = 1; i <= 100; i++) {
      add("a" + i, i, i);
    }
    add("a1", 101, 101);
    ids.applied(101);
    assertEquals(101, find(ids, "a1"));
    ids.forgetBehind(60);
    assertEquals(60, ids.count());
    assertEquals(60, find(ids, "a60"));
    assertEquals(0, find(ids, "a61"));
    assertEquals(1, find(ids, "a1"));
  }

  @Test
  void shouldContinueOnlyAWindowWithTheSameLastId() {
    for (int i = 1; i <= 10; i++) {
      add("a" + i, i, i);
    }
    ids.applied(6);
    DuplicateWindow other = copy();
    ids.applied(10);
    assertEquals(6, ids.behind(other.lastApplied(), other.lastHash()));
    assertEquals(0, ids.behind(other.lastApplied(), other.lastHash() + 1));
    assertEquals(0, ids.behind(11, other.lastHash()));
  }

  @Test
  void shouldTakeAtMost33BytesAnIdAndFreeThem() {
    for (int i = 1; i <= 100_000; i++) {
      add("a" + i, i, i * TICK);
    }
    assertTrue(ids.memory() <= 33 * 100_000, "" + ids.memory());
    ids.forgetBefore(Long.MAX_VALUE);
    assertEquals(0, ids.memory());
  }
}
