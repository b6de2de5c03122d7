package io.natrium.shared.log;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.natrium.shared.log.chunk.Codec;
import io.natrium.shared.log.encryption.Encryption;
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
final class SealedStore implements AutoCloseable {

  static final int SEGMENT = 128 << 10;

  final OwnerThread owner = new OwnerThread();
  final ByteArrayOutputStream printed = new ByteArrayOutputStream();
  final Path directory;
  Encryption encryption = Encryption.NONE;
  Codec codec = Codec.NONE;
  long scrubMillis;
  int keptSegments = 1;
  ScheduledExecutorService workers = new DirectWorkers();
  JournalProvider journals = new FileJournals();
  JournalLog.Resources resources = TestLogs.resources(new ChunkJournals(), Runnable::run);
  ModelStreams streams;

  SealedStore(Path directory) {
    this.directory = directory;
  }

  /** Opens the store, or closes it and opens it again. */
  ModelStreams open() throws IOException {
    close();
    streams = new ModelStreams();
    LongStream.rangeClosed(1, 2).forEach(stream -> streams.codecs.put(stream, codec));
    JournalLog.Settings settings =
        new JournalLog.Settings(SEGMENT, 0, scrubMillis, encryption, keptSegments);
    streams.log = new JournalLog(directory, journals, settings, resources, owner, workers);
    streams.log.recover(streams);
    return streams;
  }

  /** Opens a new store with streams, and publishes to each in turn. */
  ModelStreams fill(int streamCount, int messages) throws Exception {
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

  void commit() throws InterruptedException {
    streams.log.commit();
    owner.runUntil(() -> streams.isCaughtUp());
    owner.run();
  }

  void assertOpensAs(String state) throws IOException {
    assertEquals(state, open().state());
    assertEquals(0, streams.losses);
    streams.verify();
  }

  List<Path> files(String folder) {
    Path path = directory.resolve(folder);
    return Files.exists(path) ? StoreContent.files(path).stream().sorted().toList() : List.of();
  }

  long bytes(String folder) {
    return files(folder).stream().mapToLong(file -> file.toFile().length()).sum();
  }

  /** Runs a store command on the closed store. */
  int run(String verb, String... more) throws IOException {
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
