package io.natrium.shared.log.engine;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.shared.log.DirectWorkers;
import io.natrium.shared.log.ModelStreams;
import io.natrium.shared.log.OwnerThread;
import io.natrium.shared.log.StoreContent;
import io.natrium.shared.log.TestLogs;
import io.natrium.shared.log.encryption.Encryption;
import io.natrium.shared.log.encryption.KeyFiles;
import io.natrium.shared.log.encryption.StoreCipher;
import io.natrium.shared.log.format.RecordFormat;
import io.natrium.shared.log.journal.FileJournals;
import io.natrium.shared.log.tool.StoreCommand;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A log of many segments is encrypted, scrubbed and repaired. */
class RewriteTest {

  private static final int MESSAGES = 600;

  private final ScheduledExecutorService workers = Executors.newScheduledThreadPool(2);
  private final OwnerThread owner = new OwnerThread();
  private final ByteArrayOutputStream printed = new ByteArrayOutputStream();

  @TempDir private Path store;

  private ModelStreams streams;

  @AfterEach
  void end() throws IOException {
    streams.log.close();
    workers.shutdownNow();
  }

  private void open(Encryption encryption, long scrubMillis) throws IOException {
    if (streams != null) {
      streams.log.close();
    }
    JournalLog.Settings settings = TestLogs.neverSealing(16 << 10, scrubMillis, encryption);
    JournalLog log =
        new JournalLog(
            store,
            new FileJournals(),
            settings,
            owner,
            scrubMillis > 0 ? workers : new DirectWorkers());
    streams = new ModelStreams();
    streams.log = log;
    log.recover(streams);
  }

  private String fill(Encryption encryption) throws Exception {
    open(encryption, 0);
    streams.create(2, MESSAGES);
    for (int i = 0; i < MESSAGES; i++) {
      if (i % 20 == 0) {
        streams.log.commit();
        owner.runUntil(() -> streams.isCaughtUp());
      }
      streams.publish(2);
    }
    streams.log.close();
    return streams.state();
  }

  private void assertOpens(Encryption encryption, String state) throws IOException {
    open(encryption, 0);
    assertEquals(state, streams.state());
    assertEquals(0, streams.losses);
    streams.verify();
    streams.log.close();
  }

  private void assertRefused(Encryption encryption, String advice) {
    String why = assertThrows(IOException.class, () -> open(encryption, 0)).getMessage();
    assertTrue(why.contains(advice), why);
  }

  private int run(String verb) {
    printed.reset();
    PrintStream out = new PrintStream(printed, true, UTF_8);
    return new StoreCommand().run(List.of(verb, store.toString()), out, out);
  }

  /** Flips a bit of a message, which it finds by its stream and sequence. */
  private Path damage(long sequence) throws IOException {
    for (Path file : StoreContent.files(store)) {
      byte[] bytes = Files.readAllBytes(file);
      for (int at = 0;
          file.toString().endsWith(".seg") && at + RecordFormat.HEADER < bytes.length;
          at += 4) {
        if (RecordFormat.getInt(bytes, at + 12) == 2
            && RecordFormat.getLong(bytes, at + 16) == sequence) {
          bytes[at + RecordFormat.HEADER + 5] ^= 1;
          return Files.write(file, bytes, StandardOpenOption.WRITE);
        }
      }
    }
    throw new AssertionError("No message " + sequence);
  }

  @Test
  void opensWithAKeyThatWasMisreadWithoutALocale() throws Exception {
    String state = fill(Encryption.of("gr\uFFFD\uFFFDn"));
    assertOpens(Encryption.of("grün"), state);
    assertRefused(Encryption.of("gr\uFFFD\uFFFDn"), "prev_key");
  }

  @Test
  void encryptsWhatThereIsThenChangesKeyAndCipher() throws Exception {
    String state = fill(Encryption.NONE);
    assertTrue(StoreContent.has(store, "subject."));
    assertOpens(Encryption.of("one"), state);
    assertFalse(StoreContent.has(store, "subject."));
    assertOpens(new Encryption("two", "one", StoreCipher.AES), state);
    assertRefused(Encryption.of("one"), "prev_key");
    assertRefused(Encryption.NONE, "set key");
    Set<Integer> keys = new KeyFiles(store).ids();
    assertOpens(new Encryption("three", "two", StoreCipher.CHACHA), state);
    assertTrue(Collections.disjoint(keys, new KeyFiles(store).ids()));
    assertOpens(new Encryption("three", "", StoreCipher.CHACHA), state);
  }

  @Test
  void needsOneFileOfKeysAndDeletesNothingWithout() throws Exception {
    Encryption encryption = Encryption.of("key");
    String state = fill(encryption);
    for (String name : List.of("KEYS", "KEYS.copy", "STORE")) {
      Files.delete(store.resolve(name));
      assertOpens(encryption, state);
    }
    Files.delete(store.resolve("KEYS.copy"));
    Files.move(store.resolve("KEYS"), store.resolve("away"));
    assertEquals(1, run("check"));
    assertRefused(encryption, "KEYS");
    Files.move(store.resolve("away"), store.resolve("KEYS"));
    assertOpens(encryption, state);
  }

  @Test
  void scrubFindsDamageThatNobodyReads() throws Exception {
    fill(Encryption.NONE);
    open(Encryption.NONE, 20);
    damage(77);
    damage(MESSAGES - 1);
    owner.runUntil(() -> streams.damaged.size() == 2);
    assertEquals(Set.of(77L, MESSAGES - 1L), streams.damaged);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "key"})
  void repairNamesWhatIsLostAndKeepsTheRest(String key) throws Exception {
    fill(Encryption.of(key));
    damage(77);
    damage(MESSAGES - 1);
    assertEquals(0, run("repair"), printed::toString);
    assertTrue(printed.toString(UTF_8).contains("sequences 77 to 77"), printed::toString);
    assertTrue(printed.toString(UTF_8).contains("sequences 599 to 599"), printed::toString);
    assertEquals(2, StoreContent.files(store.resolve("quarantine")).size());
    streams.streams.get(2L).positions.keySet().removeAll(Set.of(77L, MESSAGES - 1L));
    assertOpens(Encryption.of(key), streams.state());
    assertEquals(0, run("check"));
  }

  @Test
  void repairDoesWithoutASegmentThatIsGone() throws Exception {
    fill(Encryption.NONE);
    Files.delete(damage(300));
    open(Encryption.NONE, 0);
    streams.log.close();
    assertEquals(0, run("repair"), printed::toString);
    assertOpens(Encryption.NONE, streams.state());
  }
}
