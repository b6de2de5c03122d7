package io.natrium.mqtt.retained;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.spi.memory.HeapMeter;
import io.natrium.spi.memory.MemoryBudget;
import io.natrium.spi.session.Message;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RetainedIndexTest {
  private static final long HEAP = 32 << 20;
  private static final Message PICTURE = Message.of("p", null, null, new byte[200_000]);
  private static final Message STATE = Message.of("s", null, null, new byte[1]);

  private final MemoryBudget memory = MemoryBudget.of(HEAP);
  private final RetainedHeap heap = new RetainedHeap(memory);
  private final HeapMeter cache =
      memory.meter("mqtt_retained_cache", HeapMeter.Kind.CACHE, HEAP / 8);
  private final List<RetainedEntry> entries = new ArrayList<>();

  private RetainedEntry put(RetainedIndex index, String subject, Message message) {
    RetainedEntry entry = new RetainedEntry(1, 0, Long.MAX_VALUE, null);
    entries.add(entry);
    index.put(subject, entry, message);
    return entry;
  }

  private long cachedBytes() {
    return entries.stream()
        .filter(each -> each.cached != null)
        .mapToLong(each -> each.cached.buffer().length)
        .sum();
  }

  @Test
  void shouldCacheOneTotalForAllAccountsAndGiveWay() {
    for (int account = 0; account < 50; account++) {
      assertNotNull(put(new RetainedIndex(heap), "p", PICTURE).cached);
    }
    assertTrue(cachedBytes() > HEAP / 10 && cachedBytes() <= cache.used());
    assertTrue(cache.used() <= HEAP / 8);

    memory.meter("others", HeapMeter.Kind.LASTING, HEAP).add(HEAP / 2);
    memory.dueShrinkers().forEach(Runnable::run);
    assertTrue(cachedBytes() <= HEAP / 32);
  }

  @Test
  void shouldGiveBackWhatIsReplacedRemovedOrCleared() {
    RetainedIndex index = new RetainedIndex(heap);
    put(index, "a", PICTURE);
    long one = heap.topics.used();
    put(index, "a", PICTURE);
    assertEquals(one, heap.topics.used());
    put(index, "b", STATE);
    index.remove("a");
    assertEquals(STATE.buffer().length, cachedBytes());
    index.clear();
    assertEquals(List.of(0L, 0L), List.of(heap.topics.used(), cache.used()));
  }

  @Test
  void shouldStopTheLargestAccountFirstButTakeAllThatIsStored() {
    RetainedIndex large = new RetainedIndex(heap);
    RetainedIndex small = new RetainedIndex(heap);
    put(small, "a", STATE);
    int topics = 0;
    for (; large.hasRoom() && topics < 100_000; topics++) {
      put(large, "device." + topics, STATE);
    }
    assertFalse(large.hasRoom());
    assertTrue(small.hasRoom());
    put(large, "stored", STATE);
    assertEquals(topics + 1, large.size());
  }
}
