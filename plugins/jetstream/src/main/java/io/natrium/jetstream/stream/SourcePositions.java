package io.natrium.jetstream.stream;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.shared.log.Packed;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * How far a stream has copied each of its sources. Every copy says in its header where it is from,
 * so what is known here is as durable as the copies, and nothing is copied twice after a crash.
 * Owner: the shard.
 */
final class SourcePositions {

  /**
   * The entry whose sequence is the creation time that a migrated stream has inherited. Every
   * release stores and replicates it, and no header can set it, since those names have two blanks.
   */
  static final String CREATED = "natrium created";

  /** Likewise, the entry for {@link HostedStream#historyEnd}. */
  static final String HISTORY = "natrium history";

  /** Likewise, the entry for the last mark of {@link Erasures}. */
  static final String ERASURE = "natrium erasure";

  /** The entry for the last mark that a replica is done with. Only its checkpoints have it. */
  static final String ERASED_HERE = "natrium erased";

  private static final Set<String> NO_SOURCES = Set.of(CREATED, HISTORY, ERASURE);

  /** Blanks in the header before the identity of the origin. */
  private static final int FIELDS = 5;

  private static final SourcePosition NONE = new SourcePosition(0, "");

  private final Map<String, Position> byName = new HashMap<>();

  /** Where each word of the header ends. */
  private final int[] ends = new int[FIELDS + 1];

  /** Copies of one source mostly come in a row. */
  private Position latest;

  private static final class Position {
    private final byte[] stream;
    private final byte[] filter;
    private byte[] identity = {};
    private long sequence;

    Position(byte[] stream, byte[] filter) {
      this.stream = stream;
      this.filter = filter;
    }
  }

  /** Writes which stream a name stands for, of which nothing is copied by its header. */
  static byte[] of(String name, String identity) {
    return of(name, new SourcePosition(0, identity));
  }

  /** Writes where a source is. */
  static byte[] of(String name, SourcePosition position) {
    return of(Map.of(name, position));
  }

  /** Writes where sources are, by their names. */
  static byte[] of(Map<String, SourcePosition> positions) {
    Packed packed = new Packed();
    positions.forEach(
        (name, position) -> {
          int blank = name.indexOf(' ');
          packed.put(name.substring(0, blank).getBytes(UTF_8));
          packed.put(name.substring(blank + 1).getBytes(UTF_8));
          packed.put(position.identity().getBytes(UTF_8));
          packed.put(position.sequence());
        });
    return Arrays.copyOf(packed.bytes(), packed.position());
  }

  /** Whether the stream has copied another one, at any time. */
  boolean hasOrigins() {
    return !NO_SOURCES.containsAll(byName.keySet());
  }

  /** Takes an entry out. */
  SourcePosition remove(String name) {
    SourcePosition known = get(name);
    byName.remove(name);
    return known;
  }

  /** Where a source is. */
  SourcePosition get(String name) {
    Position position = byName.get(name);
    return position == null
        ? NONE
        : new SourcePosition(position.sequence, new String(position.identity, UTF_8));
  }

  /**
   * Takes the header of a copy: {@code stream sequence filter destination subject identity}. The
   * name of the source is made of the first, third and fourth word.
   */
  void note(byte[] bytes, int from, int length) {

    int to = from + length;
    int found = 0;
    for (int at = from; at < to && found < FIELDS; at++) {
      if (bytes[at] == ' ') {
        ends[found++] = at;
      }
    }
    if (found < FIELDS) {
      ends[found] = to;
    }
    if (found < 3) {
      return; // from a server that did not say enough
    }
    Position position = find(bytes, from);
    position.sequence = number(bytes, ends[0] + 1, ends[1]);
    int identity = found == FIELDS ? ends[FIELDS - 1] + 1 : to;
    if (!Arrays.equals(bytes, identity, to, position.identity, 0, position.identity.length)) {
      position.identity = Arrays.copyOfRange(bytes, identity, to);
    }
  }

  private Position find(byte[] bytes, int from) {
    int filter = ends[1] + 1;
    Position last = latest;
    if (last == null
        || !Arrays.equals(bytes, from, ends[0], last.stream, 0, last.stream.length)
        || !Arrays.equals(bytes, filter, ends[3], last.filter, 0, last.filter.length)) {
      byte[] stream = Arrays.copyOfRange(bytes, from, ends[0]);
      byte[] filters = Arrays.copyOfRange(bytes, filter, ends[3]);
      String name = new String(stream, UTF_8) + ' ' + new String(filters, UTF_8);
      latest = byName.computeIfAbsent(name, any -> new Position(stream, filters));
    }
    return latest;
  }

  private static long number(byte[] bytes, int from, int to) {
    long number = 0;
    for (int at = from; at < to; at++) {
      number = number * 10 + bytes[at] - '0';
    }
    return number;
  }

  /** Writes all positions. */
  byte[] write() {
    Packed packed = new Packed();
    byName.forEach(
        (name, position) -> {
          packed.put(position.stream);
          packed.put(position.filter);
          packed.put(position.identity);
          packed.put(position.sequence);
        });
    return Arrays.copyOf(packed.bytes(), packed.position());
  }

  /** Takes positions that were written. */
  void read(byte[] written) {
    latest = null;
    Packed packed = new Packed(written, 0, written.length);
    while (packed.hasMore()) {
      Position position = new Position(packed.getBlock(), packed.getBlock());
      position.identity = packed.getBlock();
      position.sequence = packed.get();
      byName.put(
          new String(position.stream, UTF_8) + ' ' + new String(position.filter, UTF_8), position);
    }
  }
}
