package io.natrium.shared.log.read;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.shared.log.FaultyJournals;
import io.natrium.shared.log.ModelStreams;
import io.natrium.shared.log.Record;
import io.natrium.shared.log.RecordType;
import io.natrium.shared.log.SealedStore;
import io.natrium.shared.log.engine.JournalLog;
import io.natrium.shared.log.files.DiskBudget;
import io.natrium.shared.log.journal.FileJournals;
import io.natrium.spi.session.Message;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A start finds the same messages, whatever becomes of the footers that it reads ahead. */
class SubjectsReadAheadTest {

  private final FaultyJournals disk = new FaultyJournals(new FileJournals());
  private final List<Runnable> reads = new ArrayList<>();
  private SealedStore store;
  private String state;

  @BeforeEach
  void fill(@TempDir Path directory) throws Exception {
    store = new SealedStore(directory);
    store.journals = disk;
    use(Runnable::run, 1 << 30);
    ModelStreams streams = store.fill(1, 0);
    Random random = new Random(1);
    for (long sequence = 1; sequence <= 3000; sequence++) {
      byte[] payload = ModelStreams.payload(1, sequence, ModelStreams.length(1, sequence));
      String subject = random.nextLong() + "." + random.nextLong() + "." + random.nextLong();
      Record record = new Record().set(RecordType.MESSAGE, 1, sequence, 1);
      streams.log.add(record.with(Message.of(subject, null, null, payload)));
      if (sequence % 100 == 0) {
        store.commit();
      }
    }
    state = streams.state();
    store.close();
  }

  @AfterEach
  void end() throws IOException {
    store.close();
  }

  private void use(Executor readers, long heap) {
    Executor counted =
        task -> {
          reads.add(task);
          readers.execute(task);
        };
    store.resources =
        new JournalLog.Resources(disk.chunks(), new DiskBudget(() -> -1), counted, 2 << 20, heap);
  }

  private void assertOpensWith(Executor readers) throws IOException {
    use(readers, 1 << 30);
    store.assertOpensAs(state);
    assertTrue(reads.size() > 1, reads.size() + " footers were read ahead");
  }

  @Test
  void takesWhatAReaderHasRead() throws IOException {
    assertOpensWith(Runnable::run);
    assertOpensWith(task -> Thread.ofPlatform().daemon().start(task));
  }

  @Test
  void waitsForNoReaderThatIsBusy() throws IOException {
    assertOpensWith(task -> {});
  }

  @Test
  void repeatsAReadThatHasFailed() throws IOException {
    assertOpensWith(
        task -> {
          disk.fail(FaultyJournals.Fault.READ);
          task.run();
          disk.heal();
        });
  }

  @Test
  void rebuildsSubjectsThatAreDamaged() throws IOException {
    for (Path file : store.files("chunks")) {
      byte[] bytes = Files.readAllBytes(file);
      bytes[bytes.length - (6 << 10)] ^= 1; // before MESSAGES, which is shorter
      Files.write(file, bytes);
    }
    assertOpensWith(Runnable::run);
  }

  @Test
  void readsNothingAheadOnASmallHeap() throws IOException {
    use(Runnable::run, 512 << 10);
    store.assertOpensAs(state);
    assertEquals(List.of(), reads);
  }
}
