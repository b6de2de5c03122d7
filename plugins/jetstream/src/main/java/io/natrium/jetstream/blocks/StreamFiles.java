package io.natrium.jetstream.blocks;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.jetstream.config.ConsumerConfig;
import io.natrium.jetstream.config.ConsumerConfigJson;
import io.natrium.jetstream.config.JsonFields;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.config.StreamConfigJson;
import io.natrium.jetstream.consumer.state.ConsumerSnapshot;
import io.natrium.jetstream.time.WallClock;
import io.natrium.spi.json.JsonException;
import io.natrium.spi.json.JsonObject;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads the files of a stream in two passes, since later files say which messages of earlier ones
 * are deleted. In each pass {@code meta.inf} comes first and the blocks come ascending. Belongs to
 * one thread.
 */
public final class StreamFiles {

  /** Decides what damage means. */
  @FunctionalInterface
  public interface Damage {

    /** Returns if the rest is to be read. */
    void found(String what) throws IOException;
  }

  /** The file with the configuration of a stream or of a consumer. */
  public static final String META = "meta.inf";

  private static final Pattern BLOCK = Pattern.compile("msgs/(\\d{1,10})\\.blk");
  private static final Pattern CONSUMER = Pattern.compile("obs/([^/]+)/(meta\\.inf|o\\.dat)");

  /** How many times larger a consumer is on the heap than in its files, at most. */
  private static final int EXPANSION = 20;

  private final Damage damage;
  private final Deletions deletions;
  private final PartLimit limit;
  private final Map<String, JsonFields> consumers = new TreeMap<>();
  private final Map<String, byte[]> states = new HashMap<>();
  private long consumerBytes;
  private StreamConfig config;
  private Instant created;
  private long given;
  private long last;

  /** Begins the first pass. */
  public StreamFiles(PartLimit limit, Damage damage) {
    this.limit = limit;
    deletions = new Deletions(limit);
    this.damage = damage;
  }

  /** The number of a block, -1 for the name of another file. */
  public static long blockNumber(String name) {
    Matcher block = BLOCK.matcher(name);
    return block.matches() ? Long.parseLong(block.group(1)) : -1;
  }

  /** Takes a file in the first pass. */
  public void survey(String name, byte[] content) throws IOException {
    try {
      if (name.equals(META)) {
        JsonFields fields = json(content);
        config = StreamConfigJson.read(fields);
        created = created(fields);
      } else if (name.equals("errors.txt")) {
        throw new IOException("the server that made the backup could not read the stream");
      } else if (name.equals("msgs/index.db")) {
        if (!deletions.readIndex(config().name(), content)) {
          damage.found(name + " is damaged, so deleted messages may come back");
        }
      } else if (blockNumber(name) >= 0) {
        surveyBlock(name, content);
      } else {
        surveyConsumer(CONSUMER.matcher(name.replace('\\', '/')), content);
      }
    } catch (JsonException | BufferUnderflowException | IllegalArgumentException e) {
      throw new IOException(name + " is invalid: " + e, e);
    }
  }

  private JsonFields json(byte[] content) throws IOException {
    limit.check((long) EXPANSION * content.length);
    return new JsonFields(JsonObject.read(new String(content, UTF_8)));
  }

  private static Instant created(JsonFields fields) {
    return fields.nonZeroTime("created").orElseGet(WallClock::instant);
  }

  private void surveyBlock(String name, byte[] content) throws IOException {
    BlockReader block = new BlockReader(config().name(), blockNumber(name), content, limit);
    while (block.next()) {
      if (block.isTombstone() && block.isSound()) {
        deletions.add(block.sequence());
      }
    }
  }

  private void surveyConsumer(Matcher name, byte[] content) throws IOException {
    if (name.matches()) {
      consumerBytes += content.length + name.end();
      limit.check(EXPANSION * consumerBytes);
      if (name.group(2).equals(META)) {
        try {
          consumers.put(name.group(1), json(content));
        } catch (JsonException e) {
          damage.found(name.group() + " is invalid, so the consumer is lost: " + e.getMessage());
        }
      } else {
        states.put(name.group(1), content);
      }
    }
  }

  /** Takes a file in the second pass, and passes on the messages that are not deleted. */
  public void messages(String name, byte[] content, MessageTarget target) throws IOException {
    if (blockNumber(name) < 0) {
      return;
    }
    BlockReader block = new BlockReader(config().name(), blockNumber(name), content, limit);
    while (block.next()) {
      long sequence = block.sequence();
      if (!block.isSound()) {
        damage.found(name + " has a damaged record behind message " + given);
        continue;
      }
      last = Math.max(last, sequence);
      if (block.isMessage() && sequence > given && !deletions.contains(sequence)) {
        given = sequence;
        target.message(sequence, block.time(), block.message());
      }
    }
    if (block.rest() > 0) {
      damage.found(name + " ends with " + block.rest() + " damaged bytes behind message " + given);
    }
  }

  /** The configuration of the stream. */
  public StreamConfig config() throws IOException {
    if (config == null) {
      throw new IOException(META + " is missing");
    }
    return config;
  }

  /** When the stream was created. */
  public Instant createdAt() {
    return created;
  }

  /** When a consumer was created. */
  public Instant createdAt(String consumer) {
    return created(consumers.get(consumer));
  }

  /** The last sequence that the stream gave away, after the second pass. */
  public long lastSequence() {
    return Math.max(last, deletions.first() - 1);
  }

  /** How many messages the index counts, after the first pass; 0 without an index. */
  public long indexedMessages() {
    return deletions.messages();
  }

  /** The consumers, after the first pass. */
  public List<ConsumerSnapshot> consumers() throws IOException {
    List<ConsumerSnapshot> all = new ArrayList<>();
    for (Map.Entry<String, JsonFields> each : consumers.entrySet()) {
      ConsumerConfig named =
          ConsumerConfigJson.read(each.getValue()).toBuilder().name(each.getKey()).build();
      try {
        all.add(ConsumerFile.read(named, states.getOrDefault(each.getKey(), new byte[0])));
      } catch (IOException e) {
        damage.found(e.getMessage() + ", so it begins anew");
        all.add(ConsumerFile.read(named, new byte[0]));
      }
    }
    return all;
  }
}
