package io.natrium.shared.log;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.natrium.shared.log.chunk.Codec;
import io.natrium.shared.log.encryption.Encryption;
import io.natrium.shared.log.engine.JournalLog;
import io.natrium.shared.log.journal.ChunkJournals;
import io.natrium.shared.log.journal.FileJournals;
import io.natrium.shared.log.tool.StoreCommand;
import io.natrium.spi.store.JournalProvider;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import java.util.stream.LongStream;

/** A store with small segments, whose files are the same in each run. Owner: the test's thread. */
public final class SealedStore implements AutoCloseable {

  public static final int SEGMENT = 128 << 10;

  public final OwnerThread owner = new OwnerThread();
  public final ByteArrayOutputStream printed = new ByteArrayOutputStream();
  public final Path directory;
  public Encryption encryption = Encryption.NONE;
  public Codec codec = Codec.NONE;
  long scrubMillis;
  public int keptSegments = 1;
  public long segmentSize = SEGMENT;
  public ScheduledExecutorService workers = new DirectWorkers();
  public JournalProvider journals = new FileJournals();
  public JournalLog.Resources resources = TestLogs.resources(new ChunkJournals(), Runnable::run);
  public ModelStreams streams;

  public SealedStore(Path directory) {
    this.directory = directory;
  }

  /** Opens the store, or closes it and opens it again. */
  public ModelStreams open() throws IOException {
    close();
    streams = new ModelStreams();
    LongStream.rangeClosed(1, 2).forEach(stream -> streams.codecs.put(stream, codec));
    JournalLog.Settings settings =
        new JournalLog.Settings(segmentSize, 0, scrubMillis, encryption, keptSegments);
    streams.log = new JournalLog(directory, journals, settings, resources, owner, workers);
    streams.log.recover(streams);
    return streams;
  }

  /** Opens a new store with streams, and publishes to each in turn. */
  public ModelStreams fill(int streamCount, int messages) throws Exception {
    open();
    LongStream.rangeClosed(1, streamCount).forEach(stream -> streams.create(stream, 1_000_000));
    commit();
    for (int i = 0; i < messages; i++) {
      streams.publish(1L + i % streamCount);
      if (i % 100 == 99) {
        commit();
      }
    }
    commit();
    return streams;
  }

  public void commit() throws InterruptedException {
    streams.log.commit();
    owner.runUntil(() -> streams.isCaughtUp());
    owner.run();
  }

  public void assertOpensAs(String state) throws IOException {
    assertEquals(state, open().state());
    assertEquals(0, streams.losses);
    streams.verify();
  }

  public List<Path> files(String folder) {
    Path path = directory.resolve(folder);
    return Files.exists(path) ? StoreContent.files(path).stream().sorted().toList() : List.of();
  }

  public long bytes(String folder) {
    return files(folder).stream().mapToLong(file -> file.toFile().length()).sum();
  }

  /** Runs a store command on the closed store. */
  public int run(String verb, String... more) throws IOException {
    close();
    printed.reset();
    PrintStream out = new PrintStream(printed, true, UTF_8);
    List<String> arguments = new ArrayList<>(List.of(verb, directory.toString()));
    arguments.addAll(List.of(more));
    return new StoreCommand().run(arguments, out, out);
  }

  @Override
  public void close() throws IOException {
    if (streams != null && streams.log != null) {
      streams.log.close();
    }
  }
}
