package io.natrium.jetstream.index;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.index.MessageIndex.Entry;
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
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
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
  private final Entry entry = new Entry();
  private Random random = new Random(1);
  private long last;
  private int pageIns;
  private int failures;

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
      return random.nextInt(10) > 0;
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
    pages.use(new IndexCache(1500, 1500), () -> true);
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
    switch (random.nextInt(10)) {
      case 0 -> assertFound(Optional.ofNullable(model.get(from)), index.get(from, entry));
      case 1 -> assertFound(next, index.next(from, entry));
      case 2 -> assertEquals(next.map(Stored::sequence).orElse(0L), index.next(from));
      case 3 ->
          assertFound(
              range.stream().filter(each -> each.subject() == subject).findFirst(),
              index.next(from, to, subject, entry));
      case 4 ->
          assertFound(
              range.stream().filter(each -> choice.chooses(each.subject())).findFirst(),
              index.next(from, to, choice, entry));
      case 5 ->
          assertEquals(
              range.stream().filter(each -> choice.chooses(each.subject())).count(),
              index.count(from, to, choice));
      case 6 -> assertEquals(model.tailMap(from).size(), index.count(from));
      case 7 ->
          assertFound(
              model.headMap(from, false).descendingMap().values().stream()
                  .filter(each -> each.subject() == subject)
                  .findFirst(),
              index.previous(from, 1, subject, entry));
      case 8 -> assertFound(next, index.since(from << 20, entry));
      default -> {
        for (long sequence = from; sequence < from + subject; sequence++) {
          boolean isRemoved = index.remove(sequence, entry);
          assertFound(Optional.ofNullable(model.remove(sequence)), isRemoved);
          if (isRemoved) {
            release(entry.position);
          }
        }
      }
    }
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
    index.clear(this::release);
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
    assertEquals(List.of(2999L, 700L), List.of(index.count(1), index.next(700)));
    assertEquals(0, pageIns);

    positions.put(repaired.sequence(), 7L);
    index.restore(repaired.sequence(), 7, repaired.subject(), size(repaired), repaired.time());
    index.order();

    assertEquals(1, pageIns);
    model
        .values()
        .forEach(each -> assertFound(Optional.of(each), index.get(each.sequence(), entry)));
  }

  @Test
  void reportsAFailedReadToAReaderAndRepeatsItForAChange() throws IOException {
    restore(make(1000, false));
    assertFalse(pages.load(5, () -> {}));
    finishLoads();
    assertTrue(pages.load(5, () -> {}));
    failures = 2;

    assertThrows(IOException.class, () -> pages.pageIn(5));
    assertFound(Optional.of(model.get(5L)), index.remove(5, entry));
  }

  @Test
  void stopsALookupThatMayNotWaitAndLoadsWhatItLacks() throws IOException {
    restore(make(1000, false));
    restore(make(1000, false));
    pages.mayWait(false);
    assertEquals(1001, assertThrows(PagedOut.class, () -> index.get(1500, entry)).first());
    int[] wakes = {0};
    assertFalse(pages.loadWanted(() -> wakes[0]++));
    assertEquals(List.of(0, 0), List.of(pageIns, wakes[0]));
    assertTrue(pages.loadWanted(() -> wakes[0]++), "nothing else is wanted");

    finishLoads();
    assertEquals(1, wakes[0]);
    assertFound(Optional.of(model.get(1500L)), index.get(1500, entry));
    assertFalse(pages.isResident(1000));
    assertEquals(List.of(700L, 0L), List.of(pages.nextIfPaged(700), pages.nextIfPaged(1001)));
  }

  @Test
  void retriesAFailedLoadLater() throws IOException {
    restore(make(1000, false)).isLoaded = true;
    failures = 2;
    assertFalse(pages.isResident(1));
    int[] wakes = {0};
    assertFalse(pages.loadWanted(() -> wakes[0]++));
    finishLoads();
    assertEquals(1, wakes[0]);
    assertTrue(pages.isResident(1));
  }
}
