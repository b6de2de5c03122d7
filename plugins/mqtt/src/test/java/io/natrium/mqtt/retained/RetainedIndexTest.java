package io.natrium.mqtt.retained;

import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.spi.memory.HeapMeter;
import io.natrium.spi.memory.MemoryBudget;
import io.natrium.spi.session.Message;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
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

  /** The subjects that a search visits. */
  private static List<String> visited(RetainedIndex index, RetainedFilter filter) {
    List<String> subjects = new ArrayList<>();
    for (String next = index.ceiling(filter, filter.below);
        next != null && next.startsWith(filter.below);
        next = index.ceiling(filter, next + '\0')) {
      subjects.add(next);
    }
    return subjects;
  }

  @Test
  void shouldVisitOnlyWhatMatchesBehindAWildcard() {
    RetainedIndex index = new RetainedIndex(heap);
    for (int device = 0; device < 5000; device++) {
      put(index, "site." + device % 1000 + '.' + device + ".state", STATE);
    }
    put(index, "site.7", STATE);
    Map<String, List<String>> matches =
        Map.of(
            "site.*.42.>", List.of("site.42.42.state"),
            "*.*.4999.state", List.of("site.999.4999.state"),
            "site.*", List.of("site.7"),
            "site.*.none.*", List.of());
    matches.forEach(
        (subject, wanted) -> {
          RetainedFilter filter = new RetainedFilter(subject);
          assertTrue(index.prepare(filter, Runnable::run).isDone());
          assertEquals(wanted, visited(index, filter), subject);
        });
    index.clear();
    assertEquals(0, heap.topics.used());
  }

  @Test
  void shouldMissNoMatchOfSubjectsThatChangeWhileItsIndexesAreBuilt() {
    Random random = new Random(1);
    List<String> tokens = List.of("a", "ab", "a-", "b", "/", "é", "1", "10", "*");
    Function<Integer, String> subjects =
        kinds ->
            random
                .ints(1 + random.nextInt(5), 0, kinds)
                .mapToObj(tokens::get)
                .collect(joining("."));
    RetainedIndex index = new RetainedIndex(heap);
    Set<String> stored = new TreeSet<>();
    Deque<Runnable> turns = new ArrayDeque<>();
    for (int round = 0; round < 60; round++) {
      for (int i = 0; i < (round == 0 ? 20_000 : 100); i++) {
        String subject = subjects.apply(tokens.size() - 1);
        if (stored.add(subject) || round == 0) {
          put(index, subject, STATE);
        } else {
          stored.remove(subject);
          index.remove(subject);
        }
      }
      String wanted = "*." + subjects.apply(tokens.size()) + (round % 2 == 0 ? ".>" : "");
      RetainedFilter filter = new RetainedFilter(wanted);
      index.prepare(filter, turns::add);
      Optional.ofNullable(turns.poll()).ifPresent(Runnable::run);
      Predicate<String> matches =
          Pattern.compile(
                  wanted.replace(".", "\\.").replace("*", "[^.]+").replace("\\.>", "(\\..+)?"))
              .asMatchPredicate();
      assertEquals(
          stored.stream().filter(matches).toList(),
          visited(index, filter).stream().filter(matches).toList(),
          wanted);
    }
  }

  @Test
  void shouldBuildFewIndexesForAFilterOfManyLevels() {
    RetainedIndex index = new RetainedIndex(heap);
    String deep = ".a".repeat(1000);
    put(index, "site" + deep, STATE);
    long before = heap.topics.used();
    RetainedFilter filter = new RetainedFilter('*' + deep);
    index.prepare(filter, Runnable::run);
    assertEquals(List.of("site" + deep), visited(index, filter));
    long indexes = (heap.topics.used() - before) / TokenIndex.BYTES_PER_SUBJECT;
    assertTrue(indexes <= 16, indexes + " indexes");
  }

  @Test
  void shouldCountThePropertiesInTheSizeOfAMessage() {
    Message labelled = Message.of("s", null, new byte[200_000], new byte[1]);
    assertEquals(200_001, put(new RetainedIndex(heap), "s", labelled).size);
  }

  @Test
  void shouldDropTokenIndexesBeforeItRefusesATopic() {
    List<Integer> capacities = new ArrayList<>();
    for (String filter : List.of("device.>", "*.a.b")) {
      RetainedIndex index = new RetainedIndex(heap);
      index.prepare(new RetainedFilter(filter), Runnable::run);
      while (index.hasRoom()) {
        put(index, "device." + "x".repeat(2000) + '.' + index.size(), STATE);
      }
      capacities.add(index.size());
      index.clear();
    }
    assertEquals(capacities.get(0), capacities.get(1));
  }
}
