package io.natrium.shared.log.tool;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.natrium.shared.log.ModelStreams;
import io.natrium.shared.log.OwnerThread;
import io.natrium.shared.log.TestLogs;
import io.natrium.shared.log.encryption.Encryption;
import io.natrium.shared.log.engine.JournalLog;
import io.natrium.shared.log.journal.FileJournals;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StoreCommandTest {

  private final ScheduledExecutorService workers = Executors.newScheduledThreadPool(2);
  private final OwnerThread owner = new OwnerThread();
  private final ByteArrayOutputStream printed = new ByteArrayOutputStream();

  @TempDir private Path folder;

  private Path store;
  private ModelStreams streams;

  @BeforeEach
  void fill() throws Exception {
    store = folder.resolve("jetstream").resolve("natrium");
    streams = open(store);
    streams.create(1, 100_000);
    streams.log.commit();
    owner.runUntil(() -> streams.applied == 1);
    publish(500);
  }

  @AfterEach
  void end() throws IOException {
    streams.log.close();
    workers.shutdownNow();
  }

  private ModelStreams open(Path directory) throws IOException {
    ModelStreams opened = new ModelStreams();
    opened.log =
        new JournalLog(
            directory,
            new FileJournals(),
            TestLogs.neverSealing(64 << 10, 0, Encryption.NONE),
            owner,
            workers);
    opened.log.recover(opened);
    return opened;
  }

  private void publish(int count) throws InterruptedException {
    for (int i = 0; i < count; i++) {
      streams.publish(1);
      streams.log.commit();
    }
    owner.runUntil(() -> streams.isCaughtUp());
  }

  private int run(String... arguments) {
    printed.reset();
    PrintStream out = new PrintStream(printed, true, UTF_8);
    return new StoreCommand().run(List.of(arguments), out, out);
  }

  private String printed() {
    return printed.toString(UTF_8).replace(System.lineSeparator(), "\n");
  }

  @Test
  void readsAStoreThatNoServerUses() throws IOException {
    assertEquals(1, run("check", store.toString()));
    assertTrue(printed().contains("in use"), this::printed);
    streams.log.close();
    assertEquals(0, run("check", store.toString()), this::printed);
    assertEquals("500 messages in 1 streams, 0 damaged segments\n", printed());
    assertEquals(0, run("stat", folder.toString()), this::printed);
    assertEquals(0, run("dump", store.toString(), "1"));
    assertEquals(500, printed().lines().filter(line -> line.startsWith("MESSAGE 1 ")).count());
    assertEquals(2, run("mend", store.toString()));
  }

  @Test
  void findsDamage() throws IOException {
    streams.log.close();
    Path file = store.resolve("journal").resolve("0000000001.seg");
    byte[] bytes = Files.readAllBytes(file);
    bytes[bytes.length / 2] ^= 1;
    Files.write(file, bytes);
    assertEquals(1, run("check", store.toString()), this::printed);
  }

  @Test
  void givesTheFilesOfRootToTheUserOfTheServer() throws IOException {
    assumeTrue(System.getProperty("user.name").equals("root"));
    streams.log.close();
    Path file = store.resolve("journal").resolve("0000000001.seg");
    byte[] bytes = Files.readAllBytes(file);
    bytes[bytes.length / 2] ^= 1;
    Files.write(file, bytes);
    for (Path each : all(store)) {
      Files.setAttribute(each, "unix:uid", 4711);
    }
    Path outside = Files.createFile(Files.createDirectory(folder.resolve("root")).resolve("own"));
    Files.createSymbolicLink(store.resolve("chunks"), outside.getParent());

    assertEquals(0, run("repair", store.toString()), this::printed);

    Files.delete(store.resolve("chunks"));
    assertTrue(Files.exists(store.resolve("quarantine")));
    for (Path each : all(store)) {
      assertEquals(4711, Files.getAttribute(each, "unix:uid"), each::toString);
    }
    assertEquals(0, Files.getAttribute(outside, "unix:uid"));
  }

  private static List<Path> all(Path directory) throws IOException {
    try (Stream<Path> all = Files.walk(directory)) {
      return all.toList();
    }
  }

  @Test
  void givesAReasonWithAPath() throws IOException {
    streams.log.close();
    Path file = Files.createFile(store.resolve("chunks")).toRealPath();
    assertEquals(1, run("check", store.toString()));
    assertEquals("natrium store: " + file + ": file exists\n", printed());
  }

  @Test
  void copiesAStoreInUse() throws Exception {
    Path copy = folder.resolve("copy");
    assertEquals(0, run("backup", store.toString(), copy.toString()), this::printed);
    String state = streams.state();
    publish(100);
    ModelStreams copied = open(copy);
    assertEquals(state, copied.state());
    copied.verify();
    copied.log.close();
  }
}
