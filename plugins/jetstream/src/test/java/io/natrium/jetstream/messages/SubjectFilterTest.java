package io.natrium.jetstream.messages;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.config.Storage;
import io.natrium.jetstream.messages.StoredMessages.Filter;
import io.natrium.shared.log.Record;
import io.natrium.shared.log.RecordLog;
import io.natrium.shared.log.RecordType;
import io.natrium.spi.subject.Subjects;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Searches by subject against a sorted map of all messages. */
class SubjectFilterTest {

  /** Searches read no message, so the log is only told of removals. */
  private final RecordLog log =
      (RecordLog)
          Proxy.newProxyInstance(
              RecordLog.class.getClassLoader(),
              new Class<?>[] {RecordLog.class},
              (proxy, method, arguments) -> null);

  private final StreamMessages messages = new StreamMessages(log, 1, Storage.FILE);
  private final TreeMap<Long, String> model = new TreeMap<>();
  private final Record record = new Record();
  private Random random;

  private int add(String subject) {
    byte[] text = subject.getBytes(UTF_8);
    record.set(RecordType.MESSAGE, 1, messages.lastSequence() + 1, 1);
    record.message().wrap(text).subject(0, text.length).headers(0, 0).payload(0, 0);
    int number = messages.subjects().number(text, 0, text.length);
    messages.add(record, record.sequence(), number);
    return number;
  }

  private String subject(int width) {
    int phase = (int) (messages.lastSequence() / 500 % 5);
    return "s."
        + (random.nextBoolean() ? phase : random.nextInt(5))
        + "."
        + random.nextInt(width)
        + (random.nextInt(4) == 0 ? ".x" : "");
  }

  private List<String> patterns(int width) {
    List<String> patterns = new ArrayList<>();
    for (int left = random.nextInt(3) == 0 ? 3 : 1; left > 0; left--) {
      String[] tokens = subject(width).split("\\.", -1);
      int end = random.nextInt(4) == 0 ? random.nextInt(tokens.length) : tokens.length;
      StringBuilder pattern = new StringBuilder();
      for (int at = 0; at < end; at++) {
        pattern.append(random.nextInt(4) == 0 ? "*" : tokens[at]).append('.');
      }
      patterns.add(
          end < tokens.length ? pattern + ">" : pattern.substring(0, pattern.length() - 1));
    }
    return patterns;
  }

  private TreeMap<Long, String> matching(List<String> patterns) {
    byte[][] texts = patterns.stream().map(each -> each.getBytes(UTF_8)).toArray(byte[][]::new);
    TreeMap<Long, String> matching = new TreeMap<>(model);
    matching
        .values()
        .removeIf(each -> !Subjects.matchesAny(texts, each.getBytes(UTF_8), 0, each.length()));
    return matching;
  }

  private static long[] lasts(Map<Long, String> of, long from) {
    Map<String, Long> lasts = new HashMap<>();
    of.forEach((sequence, subject) -> lasts.put(subject, sequence));
    return lasts.values().stream().mapToLong(x -> x).filter(x -> x >= from).sorted().toArray();
  }

  private long anySequence() {
    Long near = model.ceilingKey(messages.lastSequence() - random.nextInt(4000));
    return near == null ? messages.firstSequence() : near + random.nextInt(3) - 1;
  }

  private void compare(List<String> patterns, Filter filter) {
    TreeMap<Long, String> expected = matching(patterns);
    long from = random.nextInt(4) == 0 ? 0 : anySequence();
    List<Long> found = new ArrayList<>();
    int maxSteps = 1 << random.nextInt(16);
    for (long at = messages.seek(from, filter, maxSteps); at != 0; ) {
      if (at > 0) {
        found.add(at);
      }
      at = messages.seek(at > 0 ? at + 1 : -at, filter, maxSteps);
    }
    String what = patterns + " from " + from;
    assertEquals(List.copyOf(expected.tailMap(from).keySet()), found, what);
    assertEquals(found.isEmpty() ? 0 : found.get(0), messages.next(from, filter), what);
    assertEquals(found.size(), messages.count(from, filter), what);
    assertEquals(expected.isEmpty() ? 0 : expected.lastKey(), messages.last(filter), what);
    assertArrayEquals(lasts(expected, from), messages.lastPerSubject(from, filter), what);
    assertArrayEquals(
        lasts(expected.headMap(from, true), 0),
        messages.lasts(patterns, from, Integer.MAX_VALUE),
        what);
  }

  /** Counts in small steps while messages go. */
  private void compareCount(List<String> patterns) {
    TreeMap<Long, String> expected = matching(patterns);
    long from = anySequence();
    MessageCount count = messages.beginCount(from, messages.filter(patterns), 8);
    while (!count.advance(100)) {
      Long gone = expected.ceilingKey(anySequence());
      if (gone != null) {
        expected.remove(gone);
        model.remove(gone);
        messages.remove(gone, false);
        count.removed(gone);
      }
    }
    assertEquals(expected.tailMap(from).size(), count.value(), patterns + " from " + from);
  }

  private void store(String subject, int history, Map<String, List<Long>> bySubject) {
    int number = add(subject);
    model.put(messages.lastSequence(), subject);
    List<Long> own = bySubject.computeIfAbsent(subject, key -> new ArrayList<>());
    own.add(messages.lastSequence());
    if (history > 0) {
      messages.limits().keep(number, history);
      own.retainAll(model.keySet());
      while (own.size() > history) {
        model.remove(own.remove(0));
      }
    }
  }

  private void purge(List<String> patterns) {
    long before = anySequence();
    int keep = random.nextInt(20);
    TreeMap<Long, String> matching = matching(patterns);
    List<Long> gone =
        matching.headMap(before).keySet().stream()
            .limit(Math.max(0, matching.size() - keep))
            .toList();
    gone.forEach(model::remove);
    assertEquals(gone.size(), messages.purge(messages.choice(patterns), before, keep));
  }

  @ParameterizedTest
  @CsvSource({"1, 3, 0", "2, 60, 0", "3, 2000, 0", "4, 200, 1", "5, 40, 3", "6, 2, 64", "7, 2, 90"})
  void shouldAgreeWithAScanOfAllMessages(long seed, int width, int history) {
    random = new Random(seed);
    messages.subjects().maxPerSubject(history);
    Map<String, List<Long>> bySubject = new HashMap<>();
    Map<List<String>, Filter> lasting =
        new TreeMap<>((a, b) -> a.toString().compareTo(b.toString()));
    for (int round = 1; round <= 5000; round++) {
      store(subject(width), history, bySubject);
      if (random.nextInt(5) == 0) {
        long sequence = anySequence();
        assertEquals(model.remove(sequence) != null, messages.remove(sequence, false));
      }
      if (random.nextInt(1500) == 0) {
        messages.skipTo(messages.lastSequence() + (1L << random.nextInt(36)));
      }
      if (round % 900 == 0) {
        purge(patterns(width));
      }
      if (round % 100 == 0) {
        List<String> patterns = patterns(width);
        compare(patterns, messages.choice(patterns));
        compareCount(patterns);
        if (lasting.size() < 4) {
          lasting.put(patterns, messages.filter(patterns));
        }
      }
      if (round % 400 == 0) {
        lasting.forEach(this::compare);
      }
    }
    assertEquals(model.size(), messages.count());
  }

  @Test
  void shouldNotVisitTheMessagesOfOtherSubjects() {
    for (int i = 0; i < 60_000; i++) {
      add("d." + i / 100 + "." + i % 10);
    }
    messages.subjects().indexTokens();
    for (int i = 0; i < 4; i++) {
      messages.last("d.*.none");
    }
    long before = messages.searchSteps();
    Filter filter = messages.filter(List.of("*.300.*"));

    assertEquals(100, messages.count(1, filter));
    assertEquals(30_001, messages.next(1, filter));
    assertEquals(50, messages.count(30_051, filter));
    assertEquals(0, messages.next(30_101, filter));
    assertTrue(
        messages.searchSteps() - before < 3000, "steps " + (messages.searchSteps() - before));
  }

  @Test
  void shouldFindTheOldestValueOfAKeyWithoutASearch() {
    messages.subjects().maxPerSubject(3);
    for (int i = 0; i < 6000; i++) {
      messages.limits().keep(add("k." + i % 1000), 3);
    }

    assertEquals(3001, messages.firstSequence());
    assertEquals(0, messages.searchSteps());
  }

  @Test
  void shouldCountWithoutASearchWhileAFilterMatchesAllSubjects() {
    for (int i = 0; i < 40_000; i++) {
      add("k." + i);
    }
    while (messages.subjects().isIndexingDue()) {
      messages.subjects().indexTokens();
    }
    Filter filter = messages.filter(List.of("k.>"));

    assertEquals(40_000, messages.count(1, filter));
    assertEquals(30_000, messages.count(10_001, filter));
    assertEquals(0, messages.searchSteps());
    messages.remove(7, false);
    add("other");
    assertEquals(39_999, messages.count(1, filter));
  }

  @Test
  void shouldSeeMessagesInFlightForAGuardedPublish() {
    int first = add("u.1.name");
    int second = add("u.2.name");
    assertEquals(List.of(1L, 2L), List.of(messages.latest("u.1.*"), messages.latest("u.>")));

    messages.subjects().sent(second, 3);
    messages.subjects().sent(first, 4);

    assertEquals(List.of(3L, 4L), List.of(messages.latest("u.2.*"), messages.latest("*.*.name")));
    assertEquals(0, messages.latest("u.3.*"));
  }
}
