package io.natrium.shared.link;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.spi.wire.Wire;
import java.util.Arrays;

/** The arguments of a control line, as ranges of its buffer. Owned by the connection's loop. */
final class Words {

  /** An account, a cluster or a queue group. Nobody changes the bytes. */
  record Name(byte[] bytes, String text) {}

  /** Names to remember for a route or a gateway, which names accounts. */
  static final int MANY = 64;

  /** Names to remember for a leaf node, of which there may be thousands. */
  static final int FEW = 8;

  private static final int LONGEST_REMEMBERED = 256;
  private static final int KEPT_WORDS = 128;

  private Name[] names = new Name[FEW];
  private int[] starts = new int[8];
  private int[] ends = new int[8];
  private byte[] buffer;
  private int count;

  /** Sets how many names are remembered, a power of two. */
  void remember(int many) {
    names = new Name[many];
  }

  /** Points at nothing. */
  void clear() {
    buffer = null;
    count = 0;
    if (starts.length > KEPT_WORDS) {
      starts = new int[KEPT_WORDS];
      ends = new int[KEPT_WORDS];
    }
  }

  /** Finds the words of a range. */
  void split(byte[] bytes, int start, int stop) {
    buffer = bytes;
    count = 0;
    int from = start;
    for (int at = start; at < stop; at++) {
      if (bytes[at] == ' ' || bytes[at] == '\t') {
        add(from, at);
        from = at + 1;
      }
    }
    add(from, stop);
  }

  private void add(int start, int end) {
    if (end <= start) {
      return;
    }
    if (count == starts.length) {
      starts = Arrays.copyOf(starts, count * 2);
      ends = Arrays.copyOf(ends, count * 2);
    }
    starts[count] = start;
    ends[count++] = end;
  }

  int count() {
    return count;
  }

  int start(int word) {
    return starts[word];
  }

  int length(int word) {
    return ends[word] - starts[word];
  }

  boolean is(int word, char character) {
    return length(word) == 1 && buffer[starts[word]] == character;
  }

  /** The value of a word of digits, -1 for another word. */
  int number(int word) {
    return Wire.decimal(buffer, starts[word], length(word));
  }

  byte[] copy(int word) {
    return Arrays.copyOfRange(buffer, starts[word], ends[word]);
  }

  /** A word that comes again and again. Allocates only for one that did not come lately. */
  Name name(int word) {
    int hash = 0;
    for (int at = Math.max(starts[word], ends[word] - Long.BYTES); at < ends[word]; at++) {
      hash = 31 * hash + buffer[at];
    }
    int slot = hash & (names.length - 1);
    Name name = names[slot];
    if (name == null
        || !Arrays.equals(name.bytes(), 0, name.bytes().length, buffer, starts[word], ends[word])) {
      byte[] bytes = copy(word);
      name = new Name(bytes, new String(bytes, UTF_8));
      names[slot] = bytes.length > LONGEST_REMEMBERED ? null : name;
    }
    return name;
  }
}
