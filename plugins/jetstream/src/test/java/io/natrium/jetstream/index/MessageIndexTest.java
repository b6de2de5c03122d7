package io.natrium.jetstream.index;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.index.MessageIndex.Entry;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class MessageIndexTest {

  private record Known(long position, int subject, int size, long time) {}

  private final MessageIndex index = new MessageIndex();
  private final TreeMap<Long, Known> model = new TreeMap<>();
  private final Entry entry = new Entry();
  private final Random random = new Random(7);
  private long sequence;
  private long time = 1_700_000_000_000_000_000L;
  private long position = 5L << 40;

  private void add(int subjects) {
    sequence += random.nextInt(20) == 0 ? 1 + random.nextInt(1000) : 1;
    time += random.nextInt(3) == 0 ? (long) random.nextInt(1 << 30) << random.nextInt(6) : 0;
    position += 8L << random.nextInt(20);
    Known message =
        new Known(position, random.nextInt(subjects), 30 + random.nextInt(1 << 20), time);
    model.put(sequence, message);
    index.add(sequence, position, message.subject, message.size, time);
  }

  private void expect(Map.Entry<Long, Known> expected, boolean found) {
    assertEquals(expected != null, found);
    if (expected != null) {
      Known message = expected.getValue();
      assertEquals(expected.getKey(), entry.sequence);
      assertEquals(message.position, entry.position);
      assertEquals(message.subject, entry.subject);
      assertEquals(message.size, entry.size);
      assertEquals(message.time >>> 20, entry.time() >>> 20);
    }
  }

  private Map.Entry<Long, Known> nextOf(long from, int subject) {
    return model.tailMap(from).entrySet().stream()
        .filter(each -> each.getValue().subject == subject)
        .findFirst()
        .orElse(null);
  }

  private void compareAt(long at, int subjects) {
    expect(model.ceilingEntry(at), index.next(at, entry) == Lookup.FOUND);
    assertEquals(model.containsKey(at), index.get(at, entry) == Lookup.FOUND);
    int subject = random.nextInt(subjects);
    expect(nextOf(at, subject), index.next(at, Long.MAX_VALUE, subject, entry) == Lookup.FOUND);
    expect(
        nextOf(at, subject),
        index.next(at, sequence, chosen -> chosen == subject, entry) == Lookup.FOUND);
    long to = at + random.nextInt(20_000);
    Map.Entry<Long, Known> next = nextOf(at, subject);
    Map.Entry<Long, Known> within = next == null || next.getKey() > to ? null : next;
    SubjectSet set = new SubjectSet(subjects);
    set.add(subject);
    expect(within, index.next(at, to, subject, entry) == Lookup.FOUND);
    expect(within, index.next(at, to, set, entry) == Lookup.FOUND);
    assertEquals(
        model.subMap(at, to + 1).values().stream().filter(each -> each.subject == subject).count(),
        index.count(new Cursor().at(at), to, set));
    expect(
        model.headMap(at, false).descendingMap().entrySet().stream()
            .filter(each -> each.getValue().subject == subject)
            .findFirst()
            .orElse(null),
        index.previous(at, 0, set, entry) == Lookup.FOUND);
    assertEquals(model.tailMap(at).size(), index.count(at));
  }

  @Test
  void shouldFindWhatIsThereWhileMessagesComeAndGo() {
    for (int round = 0; round < 12_000; round++) {
      add(300);
      if (round % 3 != 0) {
        long from = 1 + (long) (random.nextDouble() * sequence);
        Long gone = model.ceilingKey(from);
        if (gone != null) {
          expect(model.ceilingEntry(gone), index.remove(gone, entry));
          model.remove(gone);
          assertFalse(index.remove(gone, entry));
        }
      }
      if (round % 40 == 0) {
        compareAt((long) (random.nextDouble() * sequence * 1.01), 300);
      }
    }
    while (!model.isEmpty()) {
      long first = model.firstKey();
      assertTrue(index.next(0, entry) == Lookup.FOUND);
      assertEquals(first, entry.sequence);
      assertTrue(index.remove(first, entry));
      model.remove(first);
    }
    assertFalse(index.next(0, entry) == Lookup.FOUND);
    add(3);
    compareAt(sequence, 3);
  }

  @Test
  void shouldFindMessagesByTime() {
    for (int i = 0; i < 5_000; i++) {
      add(10);
    }
    for (Map.Entry<Long, Known> each : model.entrySet()) {
      assertTrue(index.since(each.getValue().time, 0, Long.MAX_VALUE, entry) == Lookup.FOUND);
      assertTrue(entry.time() >>> 20 >= each.getValue().time >>> 20);
      Long before = model.lowerKey(entry.sequence);
      assertTrue(before == null || model.get(before).time >>> 20 < each.getValue().time >>> 20);
    }
    assertFalse(index.since(time + (1 << 21), 0, Long.MAX_VALUE, entry) == Lookup.FOUND);
    assertTrue(index.since(0, 0, Long.MAX_VALUE, entry) == Lookup.FOUND);
    assertEquals(model.firstKey(), entry.sequence);
  }

  @Test
  void shouldFollowMessagesThatMove() {
    for (int i = 0; i < 2_000; i++) {
      add(10);
    }
    for (long at : new ArrayList<>(model.keySet())) {
      Known old = model.get(at);
      if (at % 5 != 0) {
        position += 64;
        index.move(at, position);
        model.put(at, new Known(position, old.subject, old.size, old.time));
      }
    }
    for (long at : model.keySet()) {
      expect(model.ceilingEntry(at), index.get(at, entry) == Lookup.FOUND);
    }
  }

  @Test
  void shouldRestoreMessagesThatHaveMovedOutOfOrder() {
    for (int i = 0; i < 3_000; i++) {
      add(10);
    }
    List<Long> all = new ArrayList<>(model.keySet());
    List<Long> moved = new ArrayList<>(all.subList(100, 700));
    moved.addAll(all.subList(1500, 1600));
    Collections.reverse(moved.subList(0, 5));
    all.removeAll(moved);
    all.addAll(moved);
    MessageIndex restored = new MessageIndex();
    for (long at : all) {
      Known each = model.get(at);
      restored.restore(at, each.position, each.subject, each.size, each.time);
    }
    restored.order(resident -> {});
    long from = 0;
    for (long at : model.keySet()) {
      expect(model.ceilingEntry(at), restored.next(from, entry) == Lookup.FOUND);
      from = at + 1;
    }
    assertEquals(model.size(), restored.count(0));
  }

  @Test
  void shouldTakeFewBytesForMessagesOfASmallStream() {
    for (long i = 1; i <= 3_000; i++) {
      index.add(i, i * 1_000_000, 0, 200, time + i * 1_000_000);
      assertTrue(index.bytes() < 2_500 + 20 * i, index.bytes() + " bytes for " + i);
    }
  }

  @Test
  void shouldTakeFewBytesForMessagesOfABusyStream() {
    for (long i = 1; i <= 1_000_000; i++) {
      index.add(i, (i >> 18) << 40 | (i & 0x3ffff) * 200, (int) (i % 10_000), 180, time + i * 9000);
    }
    assertTrue(index.bytes() < 4_000_000, () -> index.bytes() + " bytes");
  }
}
