package io.natrium.jetstream.messages;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.config.Storage;
import io.natrium.jetstream.index.Cursor;
import io.natrium.jetstream.index.Lookup;
import io.natrium.jetstream.index.SubjectListing;
import io.natrium.jetstream.index.SubjectPage;
import io.natrium.jetstream.index.Waiter;
import io.natrium.jetstream.messages.StoredMessages.Filter;
import io.natrium.jetstream.time.ShardClock;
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
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Searches by subject against a sorted map of all messages. */
@Tag("slow")
class SubjectFilterTest {

  /** Searches read no message, so the log is only told of removals. */
  private final RecordLog log =
      (RecordLog)
          Proxy.newProxyInstance(
              RecordLog.class.getClassLoader(),
              new Class<?>[] {RecordLog.class},
              (proxy, method, arguments) -> null);

  private final StreamMessages messages =
      new StreamMessages(log, 1, Storage.FILE, new ShardClock());
  private final MessageQueries queries = messages.queries();
  private final Waiter waiter = Waiter.detached();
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
    for (int left = random.nextInt(3) == 0 ? 2 + random.nextInt(8) : 1; left > 0; left--) {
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
    Cursor cursor = new Cursor().at(from);
    for (Lookup next = Lookup.PENDING; next != Lookup.ABSENT; ) {
      next = queries.seek(cursor, filter, maxSteps, waiter);
      if (next == Lookup.FOUND) {
        found.add(cursor.sequence++);
      }
    }
    String what = patterns + " from " + from;
    assertEquals(List.copyOf(expected.tailMap(from).keySet()), found, what);
    assertEquals(found.isEmpty() ? 0 : found.get(0), Resident.next(queries, from, filter), what);
    assertEquals(found.size(), Resident.count(queries, from, filter), what);
    assertEquals(expected.isEmpty() ? 0 : expected.lastKey(), queries.last(filter), what);
    assertArrayEquals(
        lasts(expected, from),
        Resident.finish(queries.lastPerSubject(from, Long.MAX_VALUE, filter)),
        what);
    assertArrayEquals(
        lasts(expected.headMap(from, true), 0),
        Resident.finish(queries.lastsUpTo(filter, () -> from, Integer.MAX_VALUE)),
        what);
  }

  /** Counts in small steps while messages go. */
  private void compareCount(List<String> patterns) {
    TreeMap<Long, String> expected = matching(patterns);
    long from = anySequence();
    MessageCount count = queries.count(from, queries.filter(patterns));
    while (count.advance(100, waiter) == Lookup.PENDING) {
      Long gone = expected.ceilingKey(anySequence());
      if (gone != null) {
        expected.remove(gone);
        model.remove(gone);
        messages.remove(gone, false);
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
      messages.keep(number, history);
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
    assertEquals(gone.size(), messages.purge(patterns, before, keep));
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
        compare(patterns, queries.filter(patterns));
        compareCount(patterns);
        if (lasting.size() < 4) {
          lasting.put(patterns, queries.consumerFilter(patterns));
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
      queries.last("d.*.none");
    }
    long before = queries.searchSteps();
    Filter filter = queries.consumerFilter(List.of("*.300.*"));

    assertEquals(100, Resident.count(queries, 1, filter));
    assertEquals(30_001, Resident.next(queries, 1, filter));
    assertEquals(50, Resident.count(queries, 30_051, filter));
    assertEquals(0, Resident.next(queries, 30_101, filter));
    assertTrue(queries.searchSteps() - before < 3000, "steps " + (queries.searchSteps() - before));
  }

  @Test
  void shouldFindTheOldestValueOfAKeyWithoutASearch() {
    messages.subjects().maxPerSubject(3);
    for (int i = 0; i < 6000; i++) {
      messages.keep(add("k." + i % 1000), 3);
    }

    assertEquals(3001, messages.firstSequence());
    assertEquals(0, queries.searchSteps());
  }

  @Test
  void shouldCountWithoutASearchWhileAFilterMatchesAllSubjects() {
    for (int i = 0; i < 40_000; i++) {
      add("k." + i);
    }
    while (messages.subjects().isIndexingDue()) {
      messages.subjects().indexTokens();
    }
    Filter filter = queries.consumerFilter(List.of("k.>"));

    assertEquals(40_000, Resident.count(queries, 1, filter));
    assertEquals(30_000, Resident.count(queries, 10_001, filter));
    assertEquals(0, queries.searchSteps());
    messages.remove(7, false);
    add("other");
    assertEquals(39_999, Resident.count(queries, 1, filter));
  }

  @Test
  void shouldSeeMessagesInFlightForAGuardedPublish() {
    int first = add("u.1.name");
    int second = add("u.2.name");
    assertEquals(List.of(1L, 2L), List.of(queries.latest("u.1.*"), queries.latest("u.>")));

    messages.subjects().sent(second, 3);
    messages.subjects().sent(first, 4);

    assertEquals(List.of(3L, 4L), List.of(queries.latest("u.2.*"), queries.latest("*.*.name")));
    assertEquals(0, queries.latest("u.3.*"));
  }

  /** Subjects come and go between the slices, so that their numbers are used again. */
  @ParameterizedTest
  @ValueSource(longs = {0, 30_000, 70_000})
  void shouldCountExactlyWhileTheStreamChangesBetweenSlices(long from) {
    random = new Random(from);
    IntStream.range(0, 90_000).forEach(any -> addAnyKey());
    List<String> patterns = List.of("k.0.*", "k.1.>", "*.1.*");
    MessageCount count = queries.count(from, queries.filter(patterns));
    int slices = 0;
    for (; count.advance(2000, waiter) == Lookup.PENDING; slices++) {
      for (int change = 0; change < 1000; change++) {
        long gone = 1 + random.nextLong(messages.lastSequence());
        model.remove(gone);
        messages.remove(gone, false);
        addAnyKey();
      }
    }

    assertTrue(slices >= 2, slices + " slices");
    assertEquals(matching(patterns).tailMap(from).size(), count.value());
  }

  /** The keys that a search has found are replaced or removed, and their numbers used again. */
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void shouldEndSlicedSearchesWithOneStateOfTheStream(long seed) {
    random = new Random(seed);
    IntStream.range(0, 90_000).forEach(any -> addAnyKey());
    List<String> patterns = List.of("k.*.7", "k.*.19000", "*.1.77");
    Query<Long> last = queries.findLast(queries.filter(patterns));
    assertEquals(churnUntilDone(last::advance, patterns).lastKey(), last.result());
    messages.purgeBefore(messages.lastSequence() + 1); // so that no token index makes it quick
    model.clear();
    IntStream.range(0, 90_000).forEach(any -> addAnyKey());
    Query<long[]> lasts = queries.lastsUpTo(queries.filter(patterns), () -> Long.MAX_VALUE, 100);
    assertArrayEquals(lasts(churnUntilDone(lasts::advance, patterns), 0), lasts.result());
  }

  private TreeMap<Long, String> churnUntilDone(
      Function<Waiter, Lookup> search, List<String> patterns) {
    TreeMap<Long, String> expected = matching(patterns);
    int slices = 0;
    for (; search.apply(waiter) == Lookup.PENDING; slices++) {
      if (slices < 3) {
        Map.Entry<Long, String> gone =
            random.nextBoolean() ? expected.pollFirstEntry() : expected.pollLastEntry();
        messages.remove(gone.getKey(), false);
        add("other." + slices);
        add(gone.getValue());
        if (random.nextBoolean()) {
          messages.remove(messages.lastSequence(), false);
        } else {
          expected.put(messages.lastSequence(), gone.getValue());
        }
      }
    }
    assertTrue(slices > 0);
    return expected;
  }

  @Test
  void shouldSelectInSlicesWhileTheStreamChanges() {
    random = new Random(1);
    IntStream.range(0, 150_000).forEach(any -> add("old"));
    IntStream.range(0, 120_000).forEach(any -> addAnyKey());
    Filter filter = queries.filter(List.of("k.>"));
    Cursor cursor = new Cursor();
    long before = queries.searchSteps();
    while (queries.seek(cursor, filter, 100_000, waiter) == Lookup.PENDING) {
      assertTrue(queries.searchSteps() - before < 600_000);
      for (int change = 0; change < 500; change++) {
        messages.remove(
            (change % 2 == 0 ? model.pollFirstEntry() : model.pollLastEntry()).getKey(), false);
        add("other." + random.nextInt());
      }
      addAnyKey();
      before = queries.searchSteps();
    }
    for (long sequence : model.keySet()) {
      assertEquals(sequence, Resident.next(queries, cursor.sequence, filter));
      cursor.at(sequence + 1);
    }
    assertEquals(0, Resident.next(queries, cursor.sequence, filter));
  }

  @Test
  void shouldBoundASliceHoweverManyPatternsThereAre() {
    IntStream.range(0, 40_000).forEach(key -> add("k." + key + ".x"));
    Filter filter =
        queries.filter(IntStream.range(0, 20_000).mapToObj(key -> "*." + key + ".*").toList());
    Query<Long> last = queries.findLast(filter);
    for (Lookup found = Lookup.PENDING; found == Lookup.PENDING; ) {
      long before = queries.searchSteps();
      found = last.advance(waiter);
      assertTrue(queries.searchSteps() - before < 200_000);
    }
    assertEquals(20_000, last.result());
  }

  private void addAnyKey() {
    String subject = "k." + random.nextInt(3) + "." + random.nextInt(20_000);
    add(subject);
    model.put(messages.lastSequence(), subject);
  }

  @Test
  void shouldListManySubjectsAsTheyWereAndFindTheirLastMessagesInSlices() {
    random = new Random(1);
    IntStream.range(0, 90_000).forEach(any -> addAnyKey());
    byte[] inFlight = "k.0.unstored".getBytes(UTF_8);
    messages.subjects().sent(messages.subjects().number(inFlight, 0, inFlight.length), 90_001);
    TreeMap<Long, String> expected = matching(List.of("k.0.*"));
    Query<long[]> lasts =
        queries.lastPerSubject(0, Long.MAX_VALUE, queries.filter(List.of("k.0.*")));
    assertEquals(Lookup.PENDING, lasts.advance(waiter));
    assertArrayEquals(lasts(expected, 0), Resident.finish(lasts));

    SubjectListing listing = queries.subjects("k.0.*");
    messages.removeBefore(50_000);
    IntStream.range(0, 10_000).forEach(any -> addAnyKey());

    Map<String, Long> listed = new HashMap<>();
    SubjectPage.of(listing, 0, 100_000, Long.MAX_VALUE).forEach(listed::put);
    assertEquals(
        expected.values().stream()
            .collect(Collectors.groupingBy(each -> each, Collectors.counting())),
        listed);
  }
}
