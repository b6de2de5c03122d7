package io.natrium.tools.migrate.consumer;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.spi.json.JsonObject;
import io.natrium.tools.migrate.api.ConsumerInfo.Mark;
import io.natrium.tools.migrate.api.JetStream;
import io.natrium.tools.migrate.api.Json;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * Where a consumer goes on at the target.
 *
 * @param open by sequence, the delivered messages without an acknowledgement
 * @param lastsUntil up to this sequence it delivers only the last message of each subject
 */
public record ConsumerState(
    Mark floor, Mark delivered, SortedMap<Long, Open> open, long lastsUntil) {
  /** The time of a message that Natrium holds back for the order of its key. */
  private static final long HELD_TIME = 1;

  private static final int MAX_PER_REQUEST = 256;

  /** What the target does with an open message. */
  enum Fate {
    PENDING,
    HELD,
    GIVEN_UP
  }

  /**
   * A message without an acknowledgement.
   *
   * @param number of its first delivery
   * @param ageMillis since its ack wait began, so that the clocks of both sides need not agree. A
   *     NAK delay can make it negative
   */
  record Open(Fate fate, long number, long redeliveries, long ageMillis) {
    static final Open GIVEN_UP = new Open(Fate.GIVEN_UP, 0, 0, 0);

    String text(long sequence) {
      return switch (fate) {
        case GIVEN_UP -> Long.toString(sequence);
        case HELD -> sequence + ":" + number + ':' + redeliveries;
        case PENDING -> sequence + ":" + number + ':' + redeliveries + ':' + ageMillis;
      };
    }
  }

  /** Everything up to a position is settled, and nothing beyond is delivered. */
  static ConsumerState at(Mark position) {
    return new ConsumerState(position, position, new TreeMap<>(), 0);
  }

  /** Reads the state of a snapshot that was taken at a time, in ns since 1970. */
  static ConsumerState of(JsonObject state, long now) {
    SortedMap<Long, Open> open = new TreeMap<>();
    JsonObject redelivered = state.object("redelivered");
    redelivered.members().keySet().forEach(key -> open.put(Long.valueOf(key), Open.GIVEN_UP));
    JsonObject pending = state.object("pending");
    for (String key : pending.members().keySet()) {
      long time = pending.object(key).number("Timestamp");
      open.put(
          Long.valueOf(key),
          new Open(
              time == HELD_TIME ? Fate.HELD : Fate.PENDING,
              pending.object(key).number("Sequence"),
              redelivered.number(key),
              TimeUnit.NANOSECONDS.toMillis(now - time)));
    }
    Mark delivered = Mark.of(state.object("delivered"));
    return new ConsumerState(
        Mark.of(state.object("ack_floor")), delivered, open.headMap(delivered.sequence() + 1), 0);
  }

  /** Whether its ack floor says all about it. */
  boolean isFloor() {
    return equals(at(floor));
  }

  /** Goes on at its first pending message, which it must have. */
  ConsumerState rewound() {
    long first =
        open.entrySet().stream()
            .filter(each -> each.getValue().fate() != Fate.GIVEN_UP)
            .findFirst()
            .orElseThrow()
            .getKey();
    Mark position = new Mark(floor.number(), first - 1);
    return new ConsumerState(position, position, open.headMap(first), lastsUntil);
  }

  ConsumerState withLastsUntil(long sequence) {
    return new ConsumerState(floor, delivered, open, sequence);
  }

  ConsumerState withGivenUp(List<Long> sequences) {
    SortedMap<Long, Open> all = new TreeMap<>(open);
    sequences.forEach(each -> all.putIfAbsent(each, Open.GIVEN_UP));
    return new ConsumerState(floor, delivered, all, lastsUntil);
  }

  /** The messages that a worker may have: pending, and not known to be put off. */
  long inFlight() {
    return open.values().stream()
        .filter(each -> each.fate() == Fate.PENDING && each.ageMillis() >= 0)
        .count();
  }

  /**
   * The entries of {@code STANDBY.CONSUMERS} that create it, one request after the other. Each
   * counts as delivered only what it covers, so a consumer that lacks the rest skips nothing.
   *
   * @param maxBytes of the open messages in one entry, roughly
   */
  public List<Map<String, Object>> entries(JsonObject config, long maxBytes) {
    List<Map<String, Object>> entries = new ArrayList<>();
    StringJoiner part = new StringJoiner(",");
    long after = 0;
    for (Map.Entry<Long, Open> each : open.entrySet()) {
      if (part.length() > maxBytes) {
        entries.add(entry(config, after, each.getKey() - 1, part.toString()));
        after = each.getKey() - 1;
        part = new StringJoiner(",");
      }
      part.add(each.getValue().text(each.getKey()));
    }
    entries.add(entry(config, after, delivered.sequence(), part.toString()));
    return entries;
  }

  private Map<String, Object> entry(JsonObject config, long after, long last, String messages) {
    Map<String, Object> entry = new HashMap<>();
    entry.put("config", config.members());
    entry.put("consumer_seq", floor.number());
    entry.put("stream_seq", Math.min(floor.sequence(), last));
    if (!isFloor()) {
      entry.put("delivered", Map.of("consumer_seq", delivered.number(), "stream_seq", last));
      entry.put("open", messages);
      entry.put("after", after);
      entry.put("lasts_until", lastsUntil);
    }
    return entry;
  }

  /** Splits consumers into parts that fit into a request each. */
  public static List<List<Map<String, Object>>> requests(
      JetStream target, List<Map<String, Object>> entries) {
    long maxBytes = target.serverInfo().number("max_payload") / 2;
    List<List<Map<String, Object>>> parts = new ArrayList<>();
    long bytes = 0;
    for (Map<String, Object> entry : entries) {
      int size = Json.text(entry).getBytes(UTF_8).length;
      if (parts.isEmpty()
          || bytes + size > maxBytes
          || parts.get(parts.size() - 1).size() == MAX_PER_REQUEST) {
        parts.add(new ArrayList<>());
        bytes = 0;
      }
      parts.get(parts.size() - 1).add(entry);
      bytes += size;
    }
    return parts;
  }
}
