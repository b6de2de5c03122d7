package io.natrium.jetstream.migration;

import io.natrium.jetstream.blocks.StreamFiles;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.consumer.ConsumerSnapshot;
import io.natrium.jetstream.store.NewStore;
import io.natrium.jetstream.store.Packed;
import io.natrium.jetstream.stream.NewStream;
import io.natrium.jetstream.stream.SourcePosition;
import io.natrium.jetstream.stream.Timestamp;
import io.natrium.spi.session.Message;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** Copies one stream of nats-server with its consumers. Blocks; belongs to one thread. */
final class StreamImport {

  /** Bytes before the entries of {@code sources.db}: version, count, and the next sequence. */
  private static final int SOURCES_HEAD = 17;

  private final Path folder;
  private final StreamFiles files;
  private NewStream stream;

  /** The content of {@code sources.db} until it is written. */
  private ByteBuffer sources;

  StreamImport(Path folder, StreamFiles.Damage damage) {
    this.folder = folder;
    files = new StreamFiles(damage);
  }

  /** Copies, and says what it has copied. */
  String run(NewStore store, long number, String account) throws IOException {
    if (Files.exists(folder.resolve("meta.key"))) {
      throw new IOException("it is encrypted; move it with nats stream backup and restore");
    }
    if (Files.exists(folder.resolve("__new_msgs__"))) {
      throw new IOException("a purge is half done; start and stop nats-server once");
    }
    List<String> names = names();
    for (String name : names) {
      files.survey(name, content(name));
    }
    if (names.contains("sources.db")) {
      sources = ByteBuffer.wrap(content("sources.db")).order(ByteOrder.LITTLE_ENDIAN);
      if (sources.limit() < SOURCES_HEAD || sources.get(0) != 1) {
        throw new IOException("sources.db is damaged, or of an unknown version of nats-server");
      }
    }
    StreamConfig config = files.config().toBuilder().numReplicas(1).build();
    if (config
        .isRestoring()) { // a promoted mirror; the first start would take it for half a restore
      config = config.toBuilder().subjects(List.of(config.name())).build();
    }
    stream = new NewStream(store, number, account, Timestamp.nanos(files.createdAt()), config);
    for (String name : names) {
      files.messages(name, content(name), this::message);
    }
    stream.skipTo(files.lastSequence());
    writeSources(Long.MAX_VALUE);
    List<ConsumerSnapshot> consumers = files.consumers();
    for (ConsumerSnapshot each : consumers) {
      int replicas = Math.min(1, each.config().numReplicas());
      ConsumerSnapshot single = each.with(each.config().toBuilder().numReplicas(replicas).build());
      store.add(single.record(number, Timestamp.nanos(files.createdAt(each.config().name()))));
    }
    String replicas = files.config().numReplicas() > 1 ? ", now with one replica" : "";
    return stream.count() + " messages, " + consumers.size() + " consumers" + replicas;
  }

  /** The names of the files: the configuration first, the blocks ascending. */
  private List<String> names() throws IOException {
    try (Stream<Path> all = Files.walk(folder, FileVisitOption.FOLLOW_LINKS)) {
      return all.filter(Files::isRegularFile)
          .map(file -> folder.relativize(file).toString().replace(File.separatorChar, '/'))
          .sorted(
              Comparator.comparing((String name) -> !name.equals(StreamFiles.META))
                  .thenComparingLong(StreamFiles::blockNumber))
          .toList();
    }
  }

  private byte[] content(String name) throws IOException {
    Path file = folder.resolve(name);
    StreamFiles.bounded(Files.size(file));
    return Files.readAllBytes(file);
  }

  private void message(long sequence, long time, Message message) throws IOException {
    writeSources(sequence);
    stream.message(sequence, time, message);
  }

  /** Writes the positions of the sources before the first message that is newer than they are. */
  private void writeSources(long next) throws IOException {
    if (sources == null || next < sources.getLong(SOURCES_HEAD - Long.BYTES)) {
      return;
    }
    Packed entries = new Packed(sources.array(), SOURCES_HEAD, sources.limit() - SOURCES_HEAD);
    sources = null;
    while (entries.hasMore()) {
      String name = entries.getText();
      SourcePosition position = new SourcePosition(entries.get(), entries.getText());
      if (name.contains(" ")) {
        stream.source(name, position);
      }
    }
  }
}
