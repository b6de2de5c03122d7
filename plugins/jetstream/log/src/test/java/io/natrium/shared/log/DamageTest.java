package io.natrium.shared.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.shared.log.encryption.Encryption;
import io.natrium.shared.log.engine.JournalLog;
import io.natrium.shared.log.format.BatchHeader;
import io.natrium.shared.log.format.RecordFormat;
import io.natrium.shared.log.journal.FileJournals;
import io.natrium.shared.log.tool.StoreBackup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Damages the files of a write-ahead log. Every message must be there as it was, or be known to be
 * lost; and no more may be lost than what the damage has touched.
 */
@Tag("slow")
class DamageTest {

  private static final int SEGMENT = 64 << 10;
  private static final int PAGE = 4096;
  private static final int SECTOR = 512;

  @TempDir private static Path original;

  /** The files as they were some time before. */
  private static final Map<Path, byte[]> EARLIER = new HashMap<>();

  private static String state;
  private static Map<Long, Integer> counts;

  private final Random random = new Random(Long.getLong("natrium.crash.seed", 5));

  @TempDir private Path copy;

  /** What happens to a file. */
  enum Damage {
    BIT(1),
    HOLE(60),
    /** Up to a sector of random bytes, near one of the file's ends. */
    NOISE(20),
    OLD_BLOCK(60),
    TRUNCATED(10_000),
    REMOVED(10_000);

    /** Messages that it may cost. */
    final int most;

    Damage(int most) {
      this.most = most;
    }
  }

  @BeforeAll
  static void fill() throws Exception {
    OwnerThread owner = new OwnerThread();
    Random random = new Random(3);
    ModelStreams streams = open(original, owner);
    streams.create(1, 100_000);
    streams.create(2, 100_000);
    streams.log.commit();
    owner.runUntil(() -> streams.applied == 2);
    for (int i = 0; i < 2_500; i++) {
      long stream = 1L + i % 2;
      streams.publish(stream);
      if (i % 3 == 0 && i > 0) {
        ModelStreams.Stream state = streams.streams.get(stream);
        if (state != null && state.last > 0) {
          streams.remove(stream, 1 + random.nextInt((int) state.last));
        }
      }
      if (i % 20 == 0) {
        streams.log.commit();
        owner.runUntil(() -> streams.isCaughtUp());
      }
      if (i == 2_000) {
        EARLIER.putAll(StoreContent.read(original));
      }
    }
    streams.log.close();
    owner.run();
    state = streams.state();
    counts = count(streams);
  }

  @AfterAll
  static void forget() {
    EARLIER.clear();
  }

  private static Map<Long, Integer> count(ModelStreams streams) {
    Map<Long, Integer> counts = new HashMap<>();
    streams.streams.forEach((number, stream) -> counts.put(number, stream.positions.size()));
    return counts;
  }

  private static ModelStreams open(Path directory, OwnerThread owner) throws IOException {
    return open(directory, owner, Encryption.NONE);
  }

  private static ModelStreams open(Path directory, OwnerThread owner, Encryption encryption)
      throws IOException {
    ModelStreams streams = new ModelStreams();
    streams.log =
        new JournalLog(
            directory,
            new FileJournals(),
            TestLogs.neverSealing(SEGMENT, 0, encryption),
            owner,
            new DirectWorkers());
    streams.log.recover(streams);
    return streams;
  }

  private List<Path> copyAll() throws IOException {
    List<Path> files = new ArrayList<>();
    try (Stream<Path> all = Files.walk(original)) {
      for (Path file :
          all.sorted().toList()) { // so that a seed picks the same files on each machine
        Path to = copy.resolve(original.relativize(file).toString());
        if (Files.isDirectory(file)) {
          Files.createDirectories(to);
        } else {
          Files.copy(file, to, java.nio.file.StandardCopyOption.REPLACE_EXISTING);
          files.add(original.relativize(file));
        }
      }
    }
    return files;
  }

  private boolean damage(Path file, Damage damage) throws IOException {
    Path path = copy.resolve(file.toString());
    byte[] bytes = Files.readAllBytes(path);
    if (bytes.length == 0) {
      return false;
    }
    int at = random.nextInt(bytes.length);
    int page = at / PAGE * PAGE;
    int end = Math.min(bytes.length, page + PAGE);
    byte[] changed = bytes.clone();
    switch (damage) {
      case BIT -> changed[at] ^= (byte) (1 << random.nextInt(8));
      case HOLE -> Arrays.fill(changed, page, end, (byte) 0);
      case NOISE -> {
        int distance = at % (1 << 5 + random.nextInt(9));
        int from = random.nextBoolean() ? distance : bytes.length - 1 - distance;
        int to = Math.min(bytes.length, from + 1 + random.nextInt(SECTOR >> random.nextInt(4)));
        for (int i = from; i < to; i++) {
          changed[i] = (byte) random.nextInt();
        }
      }
      case OLD_BLOCK -> {
        byte[] before = EARLIER.getOrDefault(file, new byte[0]);
        for (int i = page; i < end; i++) {
          changed[i] = i < before.length ? before[i] : 0;
        }
      }
      case TRUNCATED -> changed = Arrays.copyOf(bytes, at);
      case REMOVED -> {
        Files.delete(path);
        return true;
      }
    }
    Files.write(path, changed);
    return !Arrays.equals(bytes, changed);
  }

  @ParameterizedTest
  @EnumSource(Damage.class)
  void losesNoMoreThanIsDamagedAndSaysSo(Damage damage) throws Exception {
    OwnerThread owner = new OwnerThread();
    int rounds = Integer.getInteger("natrium.crash.rounds", 10);
    int harmed = 0;
    for (int round = 0; round < rounds; round++) {
      deleteAll();
      List<Path> files = copyAll();
      Path file = files.get(random.nextInt(files.size()));
      if (!damage(file, damage)) {
        continue;
      }
      String what = "round " + round + ", " + file;
      ModelStreams streams = open(copy, owner);
      int unreadable = streams.unreadable();
      if (!streams.state().equals(state)) {
        assertTrue(streams.losses > 0, () -> "not reported: " + what);
      }
      int lost = unreadable;
      for (long stream = 1; stream <= 2; stream++) {
        int left = streams.streams.containsKey(stream) ? count(streams).get(stream) : 0;
        lost += Math.abs(counts.get(stream) - left);
      }
      int all = lost;
      assertTrue(lost <= damage.most, () -> what + " cost " + all);
      harmed += lost > 0 ? 1 : 0;
      streams.log.close();
      owner.run();
      assertLasts(streams.state(), what);
    }
    assertTrue(harmed > 0, "nothing was hit");
  }

  /** What was found once is found again, and so is what is written after it. */
  private void assertLasts(String found, String what) throws IOException {
    String expected = found;
    for (int start = 0; start < 3; start++) {
      OwnerThread owner = new OwnerThread();
      ModelStreams streams = open(copy, owner);
      assertEquals(expected, streams.state(), what + ", start " + start);
      streams.streams.keySet().forEach(streams::publish);
      streams.log.close();
      owner.run();
      expected = streams.state();
    }
  }

  @Test
  void keepsTheLastBatchWithoutItsHeaderOverLaterStarts() throws IOException {
    List<Path> files = copyAll();
    Path last = copy.resolve(files.get(files.size() - 1));
    byte[] bytes = Files.readAllBytes(last);
    bytes[lastBatch(bytes)] ^= 1;
    Files.write(last, bytes);

    assertLasts(state, "last batch");
    ModelStreams streams = open(copy, new OwnerThread());
    streams.log.close();
    assertEquals(0, streams.losses);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 8, BatchHeader.LENGTH})
  void reportsACutThatLeavesNoPartOfARecord(int bytesOfHeader) throws IOException {
    List<Path> files = copyAll();
    Path last = copy.resolve(files.get(files.size() - 1));
    byte[] bytes = Files.readAllBytes(last);
    int batch = bytes.length / 2;
    while (RecordFormat.getInt(bytes, batch) != BatchHeader.MAGIC) {
      batch++;
    }
    Files.write(last, Arrays.copyOf(bytes, batch + bytesOfHeader));
    ModelStreams streams = open(copy, new OwnerThread());
    streams.log.close();
    assertTrue(streams.losses > 0);
  }

  @Test
  void readsTheSecondCopyOfACheckpointWithoutItsHeader() throws IOException {
    Path last = newestCheckpoint(copyAll());
    byte[] bytes = Files.readAllBytes(last);
    int secondCopy = secondCopy(bytes);
    assertEquals(BatchHeader.CHECKPOINT, RecordFormat.getInt(bytes, secondCopy + 4));
    bytes[BatchHeader.LENGTH + RecordFormat.HEADER] ^= 1;
    Arrays.fill(bytes, secondCopy - 100, secondCopy + 8, (byte) 0);
    Files.write(last, bytes);

    ModelStreams streams = open(copy, new OwnerThread());
    streams.log.close();
    assertEquals(state, streams.state());
    assertEquals(0, streams.losses);
  }

  @Test
  void reportsAShortRecordThatIsLostInABatchWithoutAHeader() throws IOException {
    JournalLog.Settings settings = TestLogs.neverSealing(SEGMENT, 0, Encryption.NONE);
    SimulatedDisk disk = new SimulatedDisk();
    try (JournalLog log =
        new JournalLog(copy, disk, settings, new OwnerThread(), new DirectWorkers())) {
      log.recover(new Applied());
      for (int sequence = 1; sequence <= 3; sequence++) {
        log.add(Applied.message(1, sequence, "s", "message " + sequence));
      }
      log.commit();
    }
    disk.damage("NRJ"); // the magic number of a batch
    disk.damage("message 2");

    Applied found = new Applied();
    try (JournalLog log =
        new JournalLog(copy, disk, settings, new OwnerThread(), new DirectWorkers())) {
      log.recover(found);
    }
    assertEquals(List.of("1/1", "1/3"), List.copyOf(found.messages.keySet()));
    assertTrue(found.events.contains("lost"));
  }

  @Test
  void keepsTheSegmentsThatBothCopiesOfACheckpointHaveLost() throws IOException {
    Path last = newestCheckpoint(copyAll());
    byte[] bytes = Files.readAllBytes(last);
    int firstRecord = BatchHeader.LENGTH + RecordFormat.HEADER;
    bytes[firstRecord] ^= 1;
    bytes[secondCopy(bytes) + firstRecord] ^= 1;
    Files.write(last, bytes);

    assertQuarantines(copy.resolve("journal/0000000001.seg"), Encryption.NONE);
  }

  @Test
  void keepsTheSegmentsOfARewriteWhoseCheckpointIsLost() throws IOException {
    copyAll();
    Encryption encryption = Encryption.of("key");
    open(copy, new OwnerThread(), encryption).log.close();
    StoreBackup.clear(copy.resolve("journal"));

    assertQuarantines(copy.resolve("compacted/0000000001.seg"), encryption);
  }

  private void assertQuarantines(Path file, Encryption encryption) throws IOException {
    byte[] content = Files.readAllBytes(file);
    ModelStreams streams = open(copy, new OwnerThread(), encryption);
    streams.log.close();

    assertTrue(streams.losses > 0);
    assertTrue(
        StoreContent.read(copy.resolve("quarantine")).values().stream()
            .anyMatch(kept -> Arrays.equals(kept, content)));
  }

  /** A file reads as zeros behind its end, so the record's checksum may still be right. */
  @Test
  void findsTheSameAtEachStartAfterACutThroughZeros() throws Exception {
    copyAll();
    OwnerThread owner = new OwnerThread();
    ModelStreams streams = open(copy, owner);
    streams.remove(1, streams.streams.get(1L).positions.firstKey()); // its time ends with zeros
    streams.log.commit();
    owner.runUntil(streams::isCaughtUp);
    Path last;
    try (Stream<Path> segments = Files.list(copy.resolve("journal"))) {
      last = segments.max(Path::compareTo).orElseThrow();
    }
    streams.publish(1);
    streams.log.close();
    byte[] bytes = Files.readAllBytes(last);
    Files.write(last, Arrays.copyOf(bytes, lastBatch(bytes) - 1));

    ModelStreams first = open(copy, new OwnerThread());
    first.log.close();
    assertTrue(first.losses > 0);
    assertLasts(first.state(), "cut");
  }

  private Path newestCheckpoint(List<Path> files) throws IOException {
    int at = files.size() - 1;
    while (RecordFormat.getInt(Files.readAllBytes(copy.resolve(files.get(at))), 4)
        != BatchHeader.CHECKPOINT) {
      at--;
    }
    return copy.resolve(files.get(at));
  }

  private static int secondCopy(byte[] segment) {
    int spacer = BatchHeader.LENGTH + RecordFormat.getInt(segment, 40);
    return spacer + BatchHeader.LENGTH + RecordFormat.getInt(segment, spacer + 40);
  }

  private static int lastBatch(byte[] segment) {
    int batch = segment.length - 4;
    while (RecordFormat.getInt(segment, batch) != BatchHeader.MAGIC) {
      batch--;
    }
    return batch;
  }

  private void deleteAll() throws IOException {
    try (Stream<Path> all = Files.walk(copy)) {
      for (Path file : all.sorted((a, b) -> b.compareTo(a)).toList()) {
        if (!file.equals(copy)) {
          Files.delete(file);
        }
      }
    }
  }
}
