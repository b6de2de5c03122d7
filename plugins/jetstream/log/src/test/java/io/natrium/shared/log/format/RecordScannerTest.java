package io.natrium.shared.log.format;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.natrium.shared.log.Applied;
import io.natrium.shared.log.Record;
import io.natrium.shared.log.SimulatedDisk;
import io.natrium.spi.store.Journal;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.LongStream;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tries every flipped bit and every cut on a segment of one batch. */
class RecordScannerTest {
  private static final long SECRET = 0x1234_5678_9abcL;
  private static final int KEY = RecordFormat.key(SECRET);
  private static final int COUNT = 8;

  /** A power of two, so that a flipped bit of a length points at another record. */
  private static final int SIZE = 128;

  private final CRC32C crc = new CRC32C();
  private final byte[] segment = batch(1);

  private static final class Found implements RecordScanner.Receiver {
    final List<Long> sequences = new ArrayList<>();
    int places;

    @Override
    public void record(long offset, byte[] bytes, int at, int length) {
      sequences.add(RecordFormat.sequence(bytes, at));
    }

    @Override
    public void lost() {
      places++;
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void losesOnlyTheRecordWithTheFlippedBit(boolean isErased) throws IOException {
    if (isErased) {
      RecordFormat.erase(segment, offset(2), KEY, crc);
      Arrays.fill(segment, offset(2) + RecordFormat.HEADER, offset(3), (byte) 0);
    }
    for (int bit = 0; bit < 8 * segment.length; bit++) {
      byte[] damaged = segment.clone();
      damaged[bit / 8] ^= (byte) (1 << bit % 8);
      Found found = scan(damaged);

      List<Long> expected = first(COUNT);
      Long touched = (long) Math.floorDiv(bit / 8 - BatchHeader.LENGTH, SIZE);
      if (found.places > 0 && !found.sequences.contains(touched)) {
        expected.remove(touched);
      }
      assertEquals(expected, found.sequences, "bit " + bit);
    }
  }

  @Test
  void reportsEveryCutAndKeepsTheRecordsBeforeIt() throws IOException {
    for (int size = 1; size < segment.length - 1; size++) {
      Found found = scan(Arrays.copyOf(segment, size));

      assertEquals(first((size + 1 - BatchHeader.LENGTH) / SIZE), found.sequences, "size " + size);
      assertEquals(1, found.places, "size " + size);
    }
  }

  @Test
  void takesAnErasureThatACrashInterruptedForNoDamage() throws IOException {
    RecordFormat.erase(segment, offset(2), KEY, crc);
    for (int at = offset(2) + RecordFormat.HEADER; at < offset(3); at++) {
      Found found = scan(segment);
      assertEquals(first(COUNT), found.sequences);
      assertEquals(0, found.places);
      segment[at] = 0;
    }
  }

  @Test
  void countsOnePlaceForEachRunOfDamagedBytes() throws IOException {
    byte[] twoBatches = Arrays.copyOf(segment, 2 * segment.length);
    System.arraycopy(batch(2), 0, twoBatches, segment.length, segment.length);
    Arrays.fill(twoBatches, offset(6) + 9, segment.length + offset(1) + 9, (byte) 0x55);

    Found found = scan(twoBatches, 2);
    assertEquals(List.of(0L, 1L, 2L, 3L, 4L, 5L, 2L, 3L, 4L, 5L, 6L, 7L), found.sequences);
    assertEquals(1, found.places);

    twoBatches[offset(3) + RecordFormat.HEADER] ^= 1;
    assertEquals(2, scan(twoBatches, 2).places);
  }

  /** A message may hold a backup of its own store. */
  @Test
  void takesNoRecordOutOfADamagedPayload() throws IOException {
    write(Applied.message(1, 99, "s", ""), segment, offset(2) + SIZE / 2);

    assertEquals(List.of(0L, 1L, 3L, 4L, 5L, 6L, 7L), scan(segment).sequences);
  }

  private byte[] batch(long number) {
    byte[] bytes = new byte[offset(COUNT)];
    BatchHeader header = new BatchHeader();
    header.secret = SECRET;
    header.number = number;
    header.previous = number - 1;
    header.length = COUNT * SIZE;
    header.count = COUNT;
    header.write(bytes, 0, crc);
    String payload = "x".repeat(SIZE - RecordFormat.HEADER - 2); // leaves one byte of padding
    for (int sequence = 0; sequence < COUNT; sequence++) {
      write(Applied.message(1, sequence, "s", payload), bytes, offset(sequence));
    }
    return bytes;
  }

  private void write(Record record, byte[] into, int at) {
    int length = RecordFormat.length(record);
    RecordFormat.write(record, length, into, at);
    RecordFormat.seal(into, at, length, KEY, crc);
  }

  private static int offset(int sequence) {
    return BatchHeader.LENGTH + sequence * SIZE;
  }

  private static List<Long> first(int count) {
    return new ArrayList<>(LongStream.range(0, count).boxed().toList());
  }

  private static Found scan(byte[] bytes) throws IOException {
    return scan(bytes, 1);
  }

  private static Found scan(byte[] bytes, long lastBatch) throws IOException {
    Found found = new Found();
    try (Journal journal = new SimulatedDisk().open(Path.of("journal"), 0)) {
      journal.append(ByteBuffer.wrap(bytes));
      new RecordScanner(journal, journal.segments().get(0), 0, SECRET, found).run(0, 0, lastBatch);
    }
    return found;
  }
}
