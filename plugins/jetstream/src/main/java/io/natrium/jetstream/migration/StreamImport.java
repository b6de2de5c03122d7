package io.natrium.jetstream.migration;

import io.natrium.jetstream.blocks.PartLimit;
import io.natrium.jetstream.blocks.StreamFiles;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.consumer.state.ConsumerSnapshot;
import io.natrium.jetstream.messages.Timestamp;
import io.natrium.jetstream.stream.NewStream;
import io.natrium.jetstream.stream.SourcePosition;
import io.natrium.shared.log.Packed;
import io.natrium.shared.log.tool.NewStore;
import io.natrium.spi.memory.MemoryBudget;
import io.natrium.spi.session.Message;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Copies one stream of nats-server with its consumers. Blocks; belongs to one thread. */
final class StreamImport {

  /** Bytes before the entries of {@code sources.db}: version, count, and the next sequence. */
  private static final int SOURCES_HEAD = 17;

  /** Precedes what an operator must know in the summary of a stream. */
  static final String WARNING = "; WARNING: ";

  private final StreamFolder folder;
  private final Map<String, Path> paths;
  private final StreamFiles.Damage damage;
  private final PartLimit limit = PartLimit.forHeap(MemoryBudget.ofJvm().total());
  private final StreamFiles files;
  private NewStream stream;

  /** The content of {@code sources.db} until it is written. */
  private ByteBuffer sources;

  StreamImport(StreamFolder folder, StreamFiles.Damage damage) throws IOException {
    this.folder = folder;
    this.damage = damage;
    paths = folder.files();
    files = new StreamFiles(limit, damage);
  }

  /** The first step. False if the stream has to be left out. */
  boolean readConfig() throws IOException {
    if (folder.isEncrypted()) {
      throw new IOException("it is encrypted; move it with nats stream backup and restore");
    }
    if (Files.exists(folder.path().resolve("__new_msgs__"))) {
      throw new IOException("a purge is half done; start and stop nats-server once");
    }
    byte[] config = paths.containsKey(StreamFiles.META) ? content(StreamFiles.META) : new byte[0];
    try {
      files.survey(StreamFiles.META, config);
      return true;
    } catch (IOException e) {
      damage.found("the stream has no configuration: " + e.getMessage());
      return false;
    }
  }

  /** Copies, and says what it has copied. */
  String run(NewStore store, long number) throws IOException {
    for (String name : paths.keySet()) {
      files.survey(name, content(name));
    }
    if (paths.containsKey("sources.db")) {
      sources = ByteBuffer.wrap(content("sources.db")).order(ByteOrder.LITTLE_ENDIAN);
      if (sources.limit() < SOURCES_HEAD || sources.get(0) != 1) {
        damage.found("sources.db is damaged, so sources may copy messages again");
        sources = null;
      }
    }
    StreamConfig config = files.config().toBuilder().numReplicas(1).build();
    // The first start would take a promoted mirror for half a restore.
    if (config.isRestoring()) {
      config = config.toBuilder().subjects(List.of(config.name())).build();
    }
    stream =
        new NewStream(
            store,
            number,
            folder.account(),
            Timestamp.nanos(files.createdAt()),
            config.forHistory());
    for (String name : paths.keySet()) {
      files.messages(name, content(name), this::message);
    }
    stream.skipTo(files.lastSequence());
    writeSources(Long.MAX_VALUE);
    if (!config.equals(config.forHistory())) {
      stream.configure(config);
    }
    List<ConsumerSnapshot> consumers = files.consumers();
    for (ConsumerSnapshot each : consumers) {
      int replicas = Math.min(1, each.config().numReplicas());
      ConsumerSnapshot single = each.with(each.config().toBuilder().numReplicas(replicas).build());
      store.add(single.record(number, Timestamp.nanos(files.createdAt(each.config().name()))));
    }
    String replicas = files.config().numReplicas() > 1 ? ", now with one replica" : "";
    // No damage for sure: the index of a killed server counts messages that were removed since.
    long indexed = files.indexedMessages();
    String missing =
        indexed > stream.count() ? WARNING + "its index counts " + indexed + " messages" : "";
    return stream.count()
        + " messages, "
        + consumers.size()
        + " consumers"
        + replicas
        + missing
        + openPublishes(config);
  }

  /** nats-server stores them in a form that the MQTT plugin does not release. */
  private String openPublishes(StreamConfig config) {
    return config.name().equals("$MQTT_qos2in") && stream.count() > 0
        ? WARNING
            + stream.count()
            + " open QoS 2 publishes are left out of their MQTT sessions, and will not be delivered"
        : "";
  }

  private byte[] content(String name) throws IOException {
    Path file = paths.get(name);
    limit.check(Files.size(file));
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
