package io.natrium.junit.contract;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.spi.store.Journal;
import io.natrium.spi.store.JournalProvider;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * What every {@link Journal} does. Subclasses make a provider. What a journal keeps through a crash
 * is for a test of its own.
 */
@Timeout(120)
public abstract class JournalContract {

  private static final long SEGMENT = 1 << 20;

  /** The largest payload that a server may be told to take, and what belongs to it. */
  private static final int LARGEST = (64 << 20) + (1 << 20);

  @TempDir Path folder;

  private final Random random = new Random(1);
  private Journal journal;

  /** The provider under test; the same one within a test. */
  protected abstract JournalProvider provider() throws Exception;

  @BeforeEach
  void open() throws Exception {
    journal = provider().open(folder, SEGMENT);
  }

  @AfterEach
  void close() throws IOException {
    journal.close();
  }

  private byte[] bytes(int length) {
    byte[] bytes = new byte[length];
    random.nextBytes(bytes);
    return bytes;
  }

  private byte[] read(long position, int length) throws IOException {
    ByteBuffer into = ByteBuffer.allocate(length);
    journal.read(position, into);
    return Arrays.copyOf(into.array(), into.position());
  }

  private List<Integer> numbers() {
    return journal.segments().stream().map(Journal.Segment::number).toList();
  }

  @Test
  void readsWhatWasAppended() throws IOException {
    assertEquals(List.of(), journal.segments());
    List<byte[]> batches = new ArrayList<>();
    List<Long> positions = new ArrayList<>();
    for (int i = 0; i < 300; i++) {
      byte[] batch = bytes(4 * (1 + random.nextInt(i % 50 == 0 ? 50_000 : 500)));
      ByteBuffer buffer = ByteBuffer.allocate(batch.length + 10).position(7);
      buffer.put(batch).flip().position(7);
      batches.add(batch);
      positions.add(journal.append(i % 2 == 0 ? buffer : ByteBuffer.wrap(batch)));
      assertEquals(0, Journal.offset(positions.get(i)) % 4);
    }
    for (int i = 299; i >= 0; i--) {
      assertArrayEquals(batches.get(i), read(positions.get(i), batches.get(i).length));
    }
    Journal.Segment segment = journal.segments().get(0);
    assertEquals(Journal.segment(positions.get(299)), segment.number());
    assertEquals(-1, journal.read(Journal.position(segment.number(), segment.size()), one()));
    assertEquals(-1, journal.read(Journal.position(segment.number() + 1, 0), one()));
  }

  private static ByteBuffer one() {
    return ByteBuffer.allocate(1);
  }

  @Test
  void takesTheLargestMessageThereIs() throws IOException {
    journal.append(ByteBuffer.wrap(bytes(100)));
    byte[] large = bytes(LARGEST);
    long position = journal.append(ByteBuffer.wrap(large));
    byte[] small = bytes(100);
    long next = journal.append(ByteBuffer.wrap(small));
    journal.force();
    assertArrayEquals(large, read(position, LARGEST));
    assertArrayEquals(small, read(next, 100));
  }

  @Test
  void beginsASegmentWhenItIsToldTo() throws IOException {
    journal.roll();
    long first = journal.append(ByteBuffer.wrap(bytes(8)));
    journal.roll();
    journal.roll();
    long second = journal.append(ByteBuffer.wrap(bytes(8)));
    assertTrue(Journal.segment(second) > Journal.segment(first));
    assertEquals(List.of(Journal.segment(first), Journal.segment(second)), numbers());
  }

  @Test
  void findsAllSegmentsAgainAndAppendsToNoneOfThem() throws Exception {
    List<byte[]> batches = new ArrayList<>();
    List<Long> positions = new ArrayList<>();
    for (int i = 0; i < 5; i++) {
      byte[] batch = bytes(1000);
      batches.add(batch);
      positions.add(journal.append(ByteBuffer.wrap(batch)));
      journal.force();
      journal.close();
      journal.close();
      journal = provider().open(folder, SEGMENT);
      List<Integer> segments = positions.stream().map(Journal::segment).toList();
      assertEquals(segments, numbers());
      assertEquals(i + 1, segments.stream().distinct().count());
    }
    for (int i = 0; i < 5; i++) {
      assertArrayEquals(batches.get(i), read(positions.get(i), 1000));
    }
  }

  @Test
  void deletesSegmentsButNotTheCurrentOne() throws IOException {
    byte[] kept = bytes(100);
    int first = Journal.segment(journal.append(ByteBuffer.wrap(bytes(100))));
    journal.roll();
    final long second = journal.append(ByteBuffer.wrap(kept));
    assertThrows(IllegalArgumentException.class, () -> journal.delete(Journal.segment(second)));
    journal.delete(first);
    assertEquals(List.of(Journal.segment(second)), numbers());
    assertEquals(-1, journal.read(Journal.position(first, 0), one()));
    assertArrayEquals(kept, read(second, 100));
    journal.force();
  }

  @Test
  void overwritesInPlace() throws IOException {
    byte[] batch = bytes(10_000);
    long position = journal.append(ByteBuffer.wrap(batch));
    journal.overwrite(position + 4096, ByteBuffer.allocate(1000));
    Arrays.fill(batch, 4096, 5096, (byte) 0);
    assertArrayEquals(batch, read(position, batch.length));
    byte[] next = bytes(100);
    assertArrayEquals(next, read(journal.append(ByteBuffer.wrap(next)), 100));
    assertArrayEquals(batch, read(position, batch.length));
  }

  @Test
  void forcesAndReadsWhileTheOwnerAppends() throws Exception {
    AtomicBoolean isDone = new AtomicBoolean();
    byte[] first = bytes(5000);
    long position = journal.append(ByteBuffer.wrap(first));
    CompletableFuture<Void> other =
        CompletableFuture.runAsync(
            () -> {
              try {
                do {
                  journal.force();
                  assertArrayEquals(first, read(position, first.length));
                } while (!isDone.get());
              } catch (IOException e) {
                throw new java.io.UncheckedIOException(e);
              }
            });
    for (int i = 1; i <= 1000; i++) {
      journal.append(ByteBuffer.wrap(bytes(1000)));
      if (i % 200 == 0) {
        journal.roll();
      }
    }
    isDone.set(true);
    other.get();
    assertEquals(5, journal.segments().size());
  }
}
