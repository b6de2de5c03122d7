package io.natrium.jetstream.index;

import io.natrium.spi.subject.Subjects;
import java.util.Arrays;
import java.util.concurrent.ThreadLocalRandom;

/**
 * The subjects of a stream as numbers, and what is known of each: how many messages it has, and the
 * first and the last of them. Some 60 bytes a subject beside its text. A number is used again when
 * its subject has no messages any more. Owner: the shard.
 */
public final class SubjectIndex {

  public static final int NONE = -1;

  private static final int SMALLEST = 4;

  /** Bytes in front of a text for its length. */
  private static final int LENGTH = 2;

  /** Bytes of a subject in all columns. */
  private static final int COLUMNS = 44;

  /** An array of this length grows by a quarter and does not double, so that it wastes less. */
  private static final int LARGE = 1 << 16;

  /** No heap admits more text, so that messages in flight still fit into one array. */
  private static final int MAX_TEXT = Integer.MAX_VALUE / 8 * 7;

  /** So that nobody can choose subjects that fall together. */
  private final long seed = ThreadLocalRandom.current().nextLong();

  /** One more than the number by hash, 0 for a free place; a power of two. */
  private int[] table = new int[SMALLEST * 2];

  private final CachingFilters filters = new CachingFilters();

  private int[] hashes = new int[SMALLEST];

  /** Where the text is; of a free number the next free one. */
  private int[] places = new int[SMALLEST];

  /** The age of the index when the number was given. */
  private int[] births = new int[SMALLEST];

  private int[] counts = new int[SMALLEST];
  private long[] firsts = new long[SMALLEST];
  private long[] lasts = new long[SMALLEST];

  /** How many messages are in flight, and the last of them. */
  private int[] flights = new int[SMALLEST];

  private long[] latests = new long[SMALLEST];

  private byte[] text = new byte[SMALLEST * 16];
  private int textEnd;
  private int textDead;

  /** Numbers below this one have been given. */
  private int given;

  private int free = NONE;
  private int size;

  /**
   * The subject that was found last. A publish asks several times, and a compare costs less than a
   * hash.
   */
  private int recent = NONE;

  private int age;

  /** {@link #trim} looks again when no more subjects than this are left. */
  private int trimAt;

  /** How many subjects have messages, or will have. */
  public int size() {
    return size;
  }

  public CachingFilters filters() {
    return filters;
  }

  /** Bytes of heap that the index takes, with its unused room. */
  public long memory() {
    return (long) COLUMNS * hashes.length + 4L * table.length + text.length + filters.memory();
  }

  /** Bytes by which a new subject of a length would make the index grow. */
  public long growth(int length) {
    long bytes = lacksNumber() ? (long) COLUMNS * (enlarged(given) - given) : 0;
    bytes += lacksSlot() ? 4L * table.length : 0;
    if (!lacksText(length)) {
      return bytes;
    }
    long room = textRoom(length);
    return room > MAX_TEXT ? Long.MAX_VALUE / 4 : bytes + Math.max(0, room - text.length);
  }

  /** Bytes of the largest array that would be copied for that, and is there twice meanwhile. */
  public long copied(int length) {
    return Math.max(lacksText(length) ? text.length : 0, 8L * hashes.length);
  }

  private boolean lacksNumber() {
    return free == NONE && given == hashes.length;
  }

  private boolean lacksSlot() {
    return size >= table.length / 2;
  }

  private boolean lacksText(int length) {
    return text.length - textEnd < length + LENGTH;
  }

  /** How long the array of texts is made when it lacks room for one more of a length. */
  private long textRoom(int length) {
    return Math.max(SMALLEST * 16, enlarged((long) textEnd - textDead + length + LENGTH));
  }

  private static long enlarged(long length) {
    return length < LARGE ? 2 * length : length + length / 4;
  }

  /** All numbers are below this one. */
  public int end() {
    return given;
  }

  /** Grows with every subject that comes. */
  public int age() {
    return age;
  }

  /** The number of a subject, {@link #NONE} if it has no messages. */
  public int find(byte[] bytes, int offset, int length) {
    return isRecent(bytes, offset, length)
        ? recent
        : find(bytes, offset, length, hash(bytes, offset, length));
  }

  private boolean isRecent(byte[] bytes, int offset, int length) {
    return recent != NONE && isUsed(recent) && is(recent, bytes, offset, length);
  }

  private int find(byte[] bytes, int offset, int length, int hash) {
    int mask = table.length - 1;
    for (int at = hash & mask; table[at] != 0; at = at + 1 & mask) {
      int number = table[at] - 1;
      if (hashes[number] == hash && is(number, bytes, offset, length)) {
        recent = number;
        return number;
      }
    }
    return NONE;
  }

  /** The number of a subject, which is given one if it has none. */
  public int number(byte[] bytes, int offset, int length) {
    if (isRecent(bytes, offset, length)) {
      return recent;
    }
    int hash = hash(bytes, offset, length);
    int known = find(bytes, offset, length, hash);
    return known == NONE ? add(bytes, offset, length, hash) : known;
  }

  private boolean is(int number, byte[] bytes, int offset, int length) {
    int at = places[number];
    return lengthAt(at) == length
        && Arrays.equals(text, at + LENGTH, at + LENGTH + length, bytes, offset, offset + length);
  }

  private int lengthAt(int place) {
    return (text[place] & 0xff) << 8 | text[place + 1] & 0xff;
  }

  private int hash(byte[] bytes, int offset, int length) {
    return (int) KeyedHash.of(seed, bytes, offset, length);
  }

  private int add(byte[] bytes, int offset, int length, int hash) {
    if (lacksSlot()) {
      rehash(table.length * 2);
    }
    if (lacksText(length)) {
      moveText((int) Math.min(Integer.MAX_VALUE - 8, textRoom(length)));
    }
    if (lacksNumber()) {
      resize((int) enlarged(given));
    }
    int number = free;
    if (number != NONE) {
      free = places[number];
    } else {
      number = given++;
    }
    trimAt = Math.max(trimAt, size / 4);
    places[number] = textEnd;
    text[textEnd++] = (byte) (length >>> 8);
    text[textEnd++] = (byte) length;
    System.arraycopy(bytes, offset, text, textEnd, length);
    textEnd += length;
    hashes[number] = hash;
    births[number] = ++age;
    counts[number] = 0;
    firsts[number] = 0;
    lasts[number] = 0;
    flights[number] = 0;
    size++;
    enter(number);
    return number;
  }

  private void enter(int number) {
    int mask = table.length - 1;
    int at = hashes[number] & mask;
    while (table[at] != 0) {
      at = at + 1 & mask;
    }
    table[at] = number + 1;
  }

  private void resize(int room) {
    hashes = Arrays.copyOf(hashes, room);
    places = Arrays.copyOf(places, room);
    births = Arrays.copyOf(births, room);
    counts = Arrays.copyOf(counts, room);
    firsts = Arrays.copyOf(firsts, room);
    lasts = Arrays.copyOf(lasts, room);
    flights = Arrays.copyOf(flights, room);
    latests = Arrays.copyOf(latests, room);
  }

  private void rehash(int slots) {
    table = new int[slots];
    for (int number = 0; number < given; number++) {
      if (isUsed(number)) {
        enter(number);
      }
    }
  }

  /**
   * Frees the room of subjects that are gone, once most are. Numbers of subjects that are gone must
   * not be used after it.
   */
  public void trim() {
    if (size > trimAt || hashes.length <= 1024 && text.length <= LARGE) {
      return;
    }
    trimAt = size == 0 ? -1 : size / 4;
    while (given > 0 && !isUsed(given - 1)) {
      given--;
    }
    free = NONE;
    for (int number = given - 1; number >= 0; number--) { // so that low numbers are used first
      if (!isUsed(number)) {
        places[number] = free;
        free = number;
      }
    }
    recent = NONE;
    filters.clear();
    resize(Math.max(SMALLEST, given));
    rehash(Math.max(SMALLEST, Integer.highestOneBit(size)) * 4);
    moveText((int) Math.min(text.length, textRoom(0)));
  }

  /** Copies the texts that are still needed to an array of a length. */
  private void moveText(int room) {
    byte[] from = text;
    if (textDead == 0) {
      text = Arrays.copyOf(from, room);
      return;
    }
    text = new byte[room];
    textEnd = 0;
    textDead = 0;
    int mask = table.length - 1;
    for (int at = 0; at <= mask; at++) {
      int number = table[at] - 1;
      if (number >= 0) {
        int place = places[number];
        int size = LENGTH + ((from[place] & 0xff) << 8 | from[place + 1] & 0xff);
        System.arraycopy(from, place, text, textEnd, size);
        places[number] = textEnd;
        textEnd += size;
      }
    }
  }

  private void release(int number) {
    int mask = table.length - 1;
    int hole = hashes[number] & mask;
    while (table[hole] != number + 1) {
      hole = hole + 1 & mask;
    }
    for (int at = hole + 1 & mask; table[at] != 0; at = at + 1 & mask) {
      int wanted = hashes[table[at] - 1] & mask;
      if ((at - wanted & mask) >= (at - hole & mask)) {
        table[hole] = table[at];
        hole = at;
      }
    }
    table[hole] = 0;
    textDead += LENGTH + lengthAt(places[number]);
    places[number] = free;
    free = number;
    births[number] = 0;
    size--;
  }

  /** A message of the subject is in flight. */
  public void sent(int number, long sequence) {
    flights[number]++;
    latests[number] = sequence;
  }

  /** A message of the subject was stored. Those that were restored may come in any order. */
  public void stored(int number, long sequence) {
    if (counts[number]++ == 0 || sequence < firsts[number]) {
      firsts[number] = sequence;
    }
    lasts[number] = Math.max(lasts[number], sequence);
  }

  /** A message of the subject is not in flight any more. */
  public void landed(int number) {
    flights[number]--;
  }

  /** Forgets the subject if it has no messages. */
  public void tidy(int number) {
    if (flights[number] == 0 && counts[number] == 0) {
      release(number);
    }
  }

  /**
   * A message of the subject was removed, and not the last one unless it was the only one.
   *
   * @return false if the subject is gone with it
   */
  public boolean removed(int number, long sequence) {
    if (firsts[number] == sequence) {
      firsts[number]++;
    }
    if (--counts[number] > 0) {
      return true;
    }
    if (flights[number] == 0) {
      release(number);
    }
    return false;
  }

  /** Says which message is the last one, because the last one is about to be removed. */
  public void last(int number, long sequence) {
    lasts[number] = sequence;
  }

  /** How many messages the subject has. */
  public int count(int number) {
    return counts[number];
  }

  /** The first message of the subject is this one, or a later one. */
  public long first(int number) {
    return firsts[number];
  }

  /** The last message of the subject, 0 if it has none. */
  public long last(int number) {
    return counts[number] == 0 ? 0 : lasts[number];
  }

  /** How many messages the subject has in flight. */
  public int flights(int number) {
    return flights[number];
  }

  /** The last message of the subject, of those in flight if there are any; 0 if it has none. */
  public long latest(int number) {
    return flights[number] == 0 ? last(number) : latests[number];
  }

  /** True if the number has a subject that came after the index had an age. */
  public boolean isNewer(int number, int than) {
    return births[number] - than > 0;
  }

  /** True if the number has a subject with messages. */
  public boolean has(int number) {
    return births[number] != 0 && counts[number] > 0;
  }

  /** True if the number has a subject, if only with messages in flight. */
  public boolean isUsed(int number) {
    return births[number] != 0;
  }

  /** Whether a subject with wildcards stands for the subject. */
  public boolean matches(int number, byte[] pattern) {
    int at = places[number];
    return Subjects.matches(pattern, text, at + LENGTH, lengthAt(at));
  }

  /** Compares the texts of two subjects as unsigned bytes. */
  int compare(int one, int other) {
    return Arrays.compareUnsigned(
        text,
        offset(one),
        offset(one) + length(one),
        text,
        offset(other),
        offset(other) + length(other));
  }

  /** The subject. */
  public byte[] subject(int number) {
    int at = places[number] + LENGTH;
    return Arrays.copyOfRange(text, at, at + lengthAt(at - LENGTH));
  }

  /** Where the subject begins in {@link #text}. */
  public int offset(int number) {
    return places[number] + LENGTH;
  }

  /** Length of the subject. */
  public int length(int number) {
    return lengthAt(places[number]);
  }

  /** Has all subjects until the next one comes. */
  public byte[] text() {
    return text;
  }

  /** Forgets all subjects but those in flight. */
  public void clear() {
    for (int number = 0; number < given; number++) {
      if (births[number] != 0) {
        counts[number] = 0;
        if (flights[number] == 0) {
          release(number);
        }
      }
    }
  }
}
