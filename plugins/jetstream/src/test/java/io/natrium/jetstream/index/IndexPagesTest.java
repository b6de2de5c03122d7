package io.natrium.jetstream.index;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.config.ApiException;
import io.natrium.jetstream.index.MessageIndex.Entry;
import io.natrium.shared.log.RecordLog;
import io.natrium.shared.log.SealedChunk;
import io.natrium.shared.log.chunk.ChunkDescriptor;
import io.natrium.shared.log.chunk.ChunkIndex;
import io.natrium.shared.log.chunk.ChunkReader;
import io.natrium.shared.log.chunk.ChunkWriter;
import io.natrium.shared.log.chunk.Codec;
import io.natrium.shared.log.chunk.Frames;
import io.natrium.spi.session.Message;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.LongFunction;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** An index whose entries keep being paged out answers like a sorted map. Seeded. */
class IndexPagesTest {

  private static final int SUBJECTS = 300;
  private static final long SEALED = 1L << 62;

  private record Stored(long sequence, int subject, int length, long time) {}

  private final SubjectIndex subjects = new SubjectIndex();
  private final MessageIndex index = new MessageIndex();
  private final IndexPages pages = new IndexPages(index, subjects);
  private final TreeMap<Long, Stored> model = new TreeMap<>();
  private final Map<Long, Long> positions = new HashMap<>();
  private final List<TestChunk> chunks = new ArrayList<>();
  private final List<Runnable> loads = new ArrayList<>();
  private final BlockingIndex blocking = new BlockingIndex(pages);
  private final Entry entry = new Entry();
  private Random random = new Random(1);
  private long last;
  private int pageIns;
  private int failures;

  /** Whether no chunk ever refuses to be paged out. */
  private boolean isSteady;

  /** A chunk in an array. */
  private final class TestChunk implements SealedChunk {
    private final int slot = chunks.size();
    private final BitSet released = new BitSet();
    private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    private final ChunkDescriptor descriptor;
    private boolean isLoaded;

    TestChunk(List<Stored> messages) throws IOException {
      ChunkWriter writer =
          new ChunkWriter(
              1,
              Codec.NONE,
              null,
              any -> false,
              new Frames(),
              (from, length) -> bytes.write(from, 0, length));
      for (Stored each : messages) {
        writer.add(
            each.sequence(),
            each.time(),
            Message.of(name(each.subject()), null, null, new byte[each.length()]));
      }
      descriptor = writer.finish();
      chunks.add(this);
    }

    @Override
    public ChunkDescriptor descriptor() {
      return descriptor;
    }

    @Override
    public int live() {
      return descriptor.count() - released.cardinality();
    }

    @Override
    public boolean isLive(int ordinal) {
      return !released.get(ordinal);
    }

    @Override
    public long position(int ordinal, int length) {
      return SEALED | (long) slot << 16 | ordinal;
    }

    @Override
    public boolean holds(long position) {
      return position >>> 16 == position(0, 0) >>> 16;
    }

    @Override
    public void releaseAll() {
      released.set(0, descriptor.count());
    }

    @Override
    public boolean pageOut() {
      return isSteady || random.nextInt(10) > 0;
    }

    @Override
    public boolean load(Runnable whenLoaded) {
      if (!isLoaded) {
        loads.add(
            () -> {
              isLoaded = true;
              whenLoaded.run();
            });
      }
      return isLoaded;
    }

    @Override
    public boolean isLoaded() {
      return isLoaded;
    }

    @Override
    public void retryLater(Runnable task) {
      loads.add(task);
    }

    @Override
    public ChunkIndex pageIn() throws IOException {
      if (failures > 0) {
        failures--;
        throw new IOException("Input/output error");
      }
      pageIns++;
      isLoaded = false;
      ChunkReader.Input input =
          (offset, into, length) -> {
            System.arraycopy(bytes.toByteArray(), offset, into, 0, length);
            return length;
          };
      return new ChunkReader(descriptor, input, null, new Frames()).index(any -> false);
    }
  }

  @BeforeEach
  void nameSubjects() {
    pages.use(new IndexCache(1500, 1500), new ReadQueue(loads::add), () -> true);
    for (int subject = 0; subject < SUBJECTS; subject++) {
      byte[] text = name(subject).getBytes(StandardCharsets.UTF_8);
      assertEquals(subject, subjects.number(text, 0, text.length));
      subjects.stored(subject, 1);
    }
  }

  private static String name(int subject) {
    return "s." + (1000 + subject);
  }

  private static int size(Stored message) {
    return 30 + name(0).length() + message.length();
  }

  private List<Stored> make(int count, boolean hasGaps) {
    List<Stored> messages = new ArrayList<>();
    int lowest = random.nextInt(SUBJECTS - 40);
    for (int i = 0; i < count; i++) {
      last += hasGaps && random.nextInt(20) == 0 ? 3 : 1;
      messages.add(new Stored(last, lowest + random.nextInt(40), random.nextInt(9), last << 20));
      model.put(last, messages.get(i));
    }
    return messages;
  }

  private void addAndSeal(int count) throws IOException {
    List<Stored> messages = make(count, random.nextBoolean());
    messages.forEach(
        each ->
            index.add(each.sequence(), each.sequence(), each.subject(), size(each), each.time()));
    TestChunk chunk = new TestChunk(messages);
    for (int ordinal = 0; ordinal < count; ordinal++) {
      positions.put(messages.get(ordinal).sequence(), chunk.position(ordinal, 0));
      index.move(messages.get(ordinal).sequence(), chunk.position(ordinal, 0));
    }
    pages.sealed(chunk);
  }

  private void release(long position) {
    chunks.get((int) (position >>> 16 & 0xffff)).released.set((int) position & 0xffff);
  }

  private void assertFound(Optional<Stored> expected, boolean isFound) {
    assertEquals(expected.map(Stored::sequence).orElse(0L), isFound ? entry.sequence : 0);
    expected.ifPresent(
        each ->
            assertEquals(
                List.of(positions.get(each.sequence()), each.subject(), size(each), each.time()),
                List.of(entry.position, entry.subject, entry.size, entry.time())));
  }

  private void askAnything() {
    long from = 1 + random.nextLong(last + 5);
    long to = from + random.nextInt(4000);
    int subject = random.nextInt(SUBJECTS);
    Collection<Stored> range = model.subMap(from, true, to, true).values();
    Optional<Stored> next = model.tailMap(from).values().stream().findFirst();
    MessageIndex.Choice choice = each -> each % 50 == subject % 50;
    assertLocates(from);
    switch (random.nextInt(10)) {
      case 0 ->
          assertFound(
              Optional.ofNullable(model.get(from)), finish(from, at -> index.get(at, entry)));
      case 1 -> assertFound(next, finish(from, at -> index.next(at, entry)));
      case 2 -> assertEquals(next.map(Stored::sequence).orElse(0L), blocking.nextSequence(from));
      case 3 ->
          assertFound(
              range.stream().filter(each -> each.subject() == subject).findFirst(),
              finish(from, at -> index.next(at, to, subject, entry)));
      case 4 ->
          assertFound(
              range.stream().filter(each -> choice.chooses(each.subject())).findFirst(),
              finish(from, at -> index.next(at, to, choice, entry)));
      case 5 ->
          assertEquals(
              range.stream().filter(each -> choice.chooses(each.subject())).count(),
              count(from, to, choice));
      case 6 -> {
        finish(from, at -> index.nextSequence(at, entry));
        assertEquals(model.tailMap(from).size(), index.count(from));
      }
      case 7 ->
          assertFound(
              model.headMap(from, false).descendingMap().values().stream()
                  .filter(each -> each.subject() == subject)
                  .findFirst(),
              finish(from - 1, at -> index.previous(at + 1, 1, each -> each == subject, entry)));
      case 8 ->
          assertFound(
              next,
              finish(0, at -> index.since(from << 20, at, Long.MAX_VALUE, entry))
                  && blocking.get(entry.sequence, entry));
      default -> {
        for (long sequence = from; sequence < from + subject; sequence++) {
          blocking.pageIn(sequence);
          boolean isRemoved = index.remove(sequence, entry);
          assertFound(Optional.ofNullable(model.remove(sequence)), isRemoved);
          if (isRemoved) {
            release(entry.position);
          }
        }
      }
    }
  }

  private void assertLocates(long sequence) {
    Lookup result = pages.locate(sequence, entry, Waiter.detached());
    while (result == Lookup.PENDING) {
      finishLoads();
      result = pages.locate(sequence, entry, Waiter.detached());
    }
    assertEquals(
        model.containsKey(sequence) ? positions.get(sequence) : null,
        result == Lookup.FOUND ? entry.position : null);
  }

  /** Repeats a lookup from where it has stopped; true if it finds something. */
  private boolean finish(long from, LongFunction<Lookup> lookup) {
    Lookup result = lookup.apply(from);
    while (result == Lookup.PENDING) {
      load(entry.sequence);
      result = lookup.apply(entry.sequence);
    }
    return result == Lookup.FOUND;
  }

  private void load(long sequence) {
    pages.await(sequence, Waiter.detached());
    finishLoads();
  }

  private long count(long from, long to, MessageIndex.Choice choice) {
    Cursor cursor = new Cursor().at(from);
    long found = index.count(cursor, to, choice);
    while (cursor.sequence <= to) {
      load(cursor.sequence);
      found += index.count(cursor, to, choice);
    }
    return found;
  }

  private List<Long> allSequences() {
    SequenceRuns runs = new SequenceRuns(pages);
    while (runs.prepare(Waiter.detached()) == Lookup.PENDING) {
      finishLoads();
    }
    List<Long> all = new ArrayList<>();
    runs.forEach((first, end) -> LongStream.rangeClosed(first, end).forEach(all::add));
    return all;
  }

  private void finishLoads() {
    List<Runnable> due = List.copyOf(loads);
    loads.clear();
    due.forEach(Runnable::run);
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void answersLikeASortedMap(long seed) throws IOException {
    random = new Random(seed);
    for (int chunk = 0; chunk < 25; chunk++) {
      addAndSeal(300 + random.nextInt(900));
      for (int question = 0; question < 25; question++) {
        askAnything();
        if (random.nextInt(5) == 0) {
          finishLoads();
        }
      }
    }
    assertTrue(pageIns > 50, pageIns + " chunks were paged in");
    assertEquals(List.copyOf(model.keySet()), allSequences());
    RecordLog.releaseNow(pages.clear(this::release));
    assertEquals(0, chunks.stream().mapToInt(TestChunk::live).sum());
  }

  private TestChunk restore(List<Stored> messages) throws IOException {
    TestChunk chunk = new TestChunk(messages);
    IntStream.range(0, messages.size())
        .forEach(at -> positions.put(messages.get(at).sequence(), chunk.position(at, 0)));
    pages.restore(chunk, chunk.pageIn().subjects());
    pageIns = 0;
    return chunk;
  }

  @Test
  void startsWithoutEntriesAndTakesARepairedMessageBetweenThem() throws IOException {
    restore(make(1000, false));
    List<Stored> second = make(1000, false);
    Stored repaired = second.remove(500);
    restore(second);
    restore(make(1000, false));
    assertTrue(index.bytes() < 2000, index.bytes() + " bytes");
    assertEquals(List.of(2999L, 700L), List.of(index.count(1), blocking.nextSequence(700)));
    assertEquals(0, pageIns);

    positions.put(repaired.sequence(), 7L);
    index.restore(repaired.sequence(), 7, repaired.subject(), size(repaired), repaired.time());
    blocking.order();

    assertEquals(1, pageIns);
    model
        .values()
        .forEach(each -> assertFound(Optional.of(each), blocking.get(each.sequence(), entry)));
  }

  @Test
  void leavesNothingInTheCacheOnceItsStreamIsDeleted() throws IOException {
    IndexCache cache = new IndexCache(1500, 1500);
    pages.use(cache, new ReadQueue(loads::add), () -> true);
    pages.sealed(new TestChunk(make(1000, false)));
    assertTrue(cache.hasEnoughForStart());

    pages.leaveCache();

    assertEquals(List.of(), cache.chunksOf(pages));
    assertFalse(cache.hasEnoughForStart());
  }

  /** Restores a chunk in which a gap follows one in so many messages. */
  private void restoreWithGaps(int rarity, int maxGap) throws IOException {
    List<Stored> messages = new ArrayList<>();
    while (messages.size() < 1000) {
      messages.addAll(make(1, false));
      last += random.nextInt(rarity) == 0 ? 1 + random.nextInt(maxGap) : 0;
    }
    restore(messages);
  }

  @ParameterizedTest
  @CsvSource({"300, 5", "2, 3", "1, 150", "1, 400"})
  void locatesMessagesBetweenGapsAfterOneLoad(int rarity, int maxGap) throws IOException {
    isSteady = true;
    restoreWithGaps(rarity, maxGap);

    LongStream.rangeClosed(0, last + 1).forEach(this::assertLocates);

    assertEquals(1, pageIns);
    assertTrue(pages.isPagedOut(1));
  }

  @Test
  void keepsTheOrdinalsOfTheChunksThatWereUsedLast() throws IOException {
    isSteady = true;
    List<Long> firsts = new ArrayList<>();
    while (firsts.size() < 5) {
      firsts.add(last + 1);
      restoreWithGaps(2, 3);
    }

    firsts.forEach(this::assertLocates);

    assertEquals(
        List.of(Lookup.PENDING, Lookup.PENDING, Lookup.FOUND, Lookup.FOUND, Lookup.FOUND),
        firsts.stream().map(first -> pages.locate(first, entry)).toList());
  }

  @Test
  void pagesInIfAnotherReaderJoinsTheLoadOfAGet() throws IOException {
    restoreWithGaps(2, 3);
    assertEquals(Lookup.PENDING, pages.locate(1, entry, Waiter.detached()));

    load(1);

    assertEquals(1, pageIns);
    assertFalse(pages.isPagedOut(1));
    assertLocates(1);
  }

  @Test
  void repeatsAFailedReadForAChange() throws IOException {
    restore(make(1000, false));
    failures = 2;
    assertFound(Optional.of(model.get(5L)), blocking.get(5, entry));
  }

  @Test
  void resumesAllReadersOnceAfterOneLoad() throws IOException {
    restore(make(1000, false));
    restore(make(1000, false));
    assertEquals(Lookup.PENDING, index.get(1500, entry));
    List<String> resumed = new ArrayList<>();
    Waiter request = Waiter.failing(() -> resumed.add("request"));
    pages.await(1500, request);
    pages.await(5, request);
    pages.await(1600, Waiter.retrying(() -> resumed.add("consumer")));
    assertEquals(List.of(0, 1), List.of(pageIns, loads.size()));

    finishLoads();
    assertEquals(List.of("request", "consumer"), resumed);
    assertFound(Optional.of(model.get(1500L)), index.get(1500, entry) == Lookup.FOUND);
    assertEquals(Lookup.PENDING, index.get(1000, entry));
  }

  @Test
  void failsARequestAndRetriesForBackgroundWork() throws IOException {
    restore(make(1000, false));
    failures = 1;
    Waiter request = Waiter.failing(() -> {});
    Waiter consumer = Waiter.detached();
    pages.await(1, request);
    pages.await(1, consumer);
    finishLoads();
    assertThrows(ApiException.class, () -> pages.await(1, request));
    assertTrue(consumer.isWaiting(), "it pauses before the next attempt");

    finishLoads();
    assertEquals(Lookup.PENDING, pages.await(1, consumer));
    finishLoads();
    assertEquals(Lookup.FOUND, index.get(1, entry));
  }

  @Test
  void unpacksInSlicesThatAChangeMayOvertake() throws IOException {
    restore(make(10_000, false));
    Waiter reader = Waiter.detached();
    pages.await(1, reader);
    finishLoads();
    assertEquals(Lookup.PENDING, index.get(1, entry));

    assertFound(Optional.of(model.get(9000L)), blocking.get(9000, entry));
    assertTrue(reader.isWaiting(), "no reader runs within a change");
    finishLoads();
    assertFalse(reader.isWaiting());
    assertEquals(1, pageIns);
    assertEquals(10_000, index.count(0));
  }

  @Test
  void releasesAResidentChunkWholeUnlessTheLogStillNeedsAMessageOfIt() throws IOException {
    pages.use(new IndexCache(5000, 5000), new ReadQueue(loads::add), () -> true);
    for (int chunk = 0; chunk < 3; chunk++) {
      restore(make(1000, false));
      blocking.pageIn(last);
    }
    assertTrue(index.remove(1500, entry));
    List<Long> singly = new ArrayList<>();

    RecordLog.releaseNow(pages.clear(singly::add));
    singly.forEach(this::release);

    assertEquals(999, singly.size());
    assertEquals(List.of(0, 1, 0), chunks.stream().map(TestChunk::live).toList());
  }

  @Test
  void unpacksInSlicesHoweverManySearchesWait() throws IOException {
    restore(make(10_000, false));
    pages.await(1, Waiter.detached());
    IntStream.range(0, 20).forEach(any -> pages.defer(Waiter.detached()));

    finishLoads();

    assertEquals(1, pageIns);
    assertTrue(pages.isPagedOut(1), "the whole index was unpacked in one round");
    assertTrue(pages.readers().meter().steps() > 0, "the slice was not charged");
    assertFound(Optional.of(model.get(1L)), finish(1, at -> index.get(at, entry)));
  }

  @Test
  void keepsOnlyAFewIndexesHalfUnpacked() throws IOException {
    pages.use(new IndexCache(1 << 20, 1 << 20), new ReadQueue(loads::add), () -> true);
    for (int batch = 0; batch < 2; batch++) {
      List<Long> firsts = new ArrayList<>();
      while (firsts.size() < 10) {
        firsts.add(restore(make(5000, false)).descriptor().first());
      }
      firsts.forEach(pages::prefetch);

      finishLoads();

      assertEquals(8, firsts.stream().filter(pages::isPagedOut).count());
      while (!loads.isEmpty()) {
        finishLoads();
      }
      assertEquals(0, firsts.stream().filter(pages::isPagedOut).count());
    }
  }
}
