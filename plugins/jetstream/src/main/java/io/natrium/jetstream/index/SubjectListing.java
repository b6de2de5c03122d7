package io.natrium.jetstream.index;

import static io.natrium.jetstream.index.SubjectBlocks.slot;
import static io.natrium.jetstream.index.SubjectTexts.SLOT_BITS;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.BitSet;
import java.util.Locale;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot of some subjects and their counts. It shares the texts with the index, so taking it is
 * quick, and the slow parts, matching and sorting, can run on another thread. Belongs to one thread
 * at a time.
 */
public final class SubjectListing {

  private static final int[] ALL_SINGLE = {};

  private final SubjectTexts[] texts;
  private final int[][] counts;
  private final int[] numbers;
  private int size;
  private byte[] pivot = {};

  /** The matching that is left for the first reader. */
  private @Nullable Runnable matching;

  /** Makes room for subjects whose numbers are below an end. */
  SubjectListing(int end, int maxSize) {
    texts = new SubjectTexts[end >>> SLOT_BITS];
    counts = new int[texts.length][];
    numbers = new int[maxSize];
  }

  void add(int number, SubjectBlock block) {
    share(number >>> SLOT_BITS, block);
    numbers[size++] = number;
  }

  private void share(int at, SubjectBlock block) {
    if (texts[at] == null) {
      texts[at] = block.texts.snapshot();
      counts[at] = block.histories == null ? ALL_SINGLE : block.histories.copyCounts();
    }
  }

  /**
   * Adds the subjects that match a pattern, but for some. Looks at no subject before {@link #size}.
   */
  void addMatching(SubjectBlocks blocks, SubjectPattern pattern, BitSet except) {
    long[] used = new long[blocks.end() / Long.SIZE];
    for (int word = 0; word < used.length; word++) {
      used[word] = blocks.used(word);
      if (used[word] != 0) {
        share((word * Long.SIZE) >>> SLOT_BITS, blocks.of(word * Long.SIZE));
      }
    }
    BitSet candidates = BitSet.valueOf(used);
    candidates.andNot(except);
    matching = () -> match(candidates, pattern);
  }

  private void match(BitSet candidates, SubjectPattern pattern) {
    for (int number = candidates.nextSetBit(0);
        number >= 0 && size < numbers.length;
        number = candidates.nextSetBit(number + 1)) {
      numbers[size] = number;
      int length = load(size);
      size += pattern.matches(pivot, 0, length) ? 1 : 0;
    }
  }

  /** How many subjects there are. */
  public int size() {
    if (matching != null) {
      matching.run();
      matching = null;
    }
    return size;
  }

  /** The length of a subject, in no particular order. */
  public int length(int at) {
    return texts[numbers[at] >>> SLOT_BITS].length(slot(numbers[at]));
  }

  /** Keeps the subjects that have a text, in any case, behind their first characters. */
  public void retainContaining(String text, int skipped) {
    String wanted = text.toLowerCase(Locale.ROOT);
    int kept = 0;
    for (int at = 0; at < size(); at++) {
      if (subject(at).toLowerCase(Locale.ROOT).indexOf(wanted, skipped) >= 0) {
        numbers[kept++] = numbers[at];
      }
    }
    size = kept;
  }

  /** Brings the subjects from one rank to before another into the order of their bytes. */
  void sort(int from, int to) {
    sort(0, size(), from, to);
  }

  String subject(int at) {
    int length = load(at);
    return new String(pivot, 0, length, UTF_8);
  }

  /** How many messages a subject has. */
  long count(int at) {
    int[] own = counts[numbers[at] >>> SLOT_BITS];
    return own.length == 0 ? 1 : Math.max(1, own[slot(numbers[at])]);
  }

  private int load(int at) {
    if (pivot.length < length(at)) {
      pivot = new byte[2 * length(at)];
    }
    return texts[numbers[at] >>> SLOT_BITS].copy(slot(numbers[at]), pivot);
  }

  /** A quicksort of {@code low} to {@code high} that leaves out what lies outside the range. */
  private void sort(int low, int high, int from, int to) {
    int start = low;
    while (high - start > 1 && start < to && high > from) {
      int middle = partition(start, high);
      sort(start, middle, from, to);
      start = middle + 1;
    }
  }

  private int partition(int low, int high) {
    // A random pivot, because clients choose the subjects.
    swap(ThreadLocalRandom.current().nextInt(low, high), high - 1);
    int length = load(high - 1);
    int middle = low;
    for (int at = low; at < high - 1; at++) {
      int number = numbers[at];
      if (texts[number >>> SLOT_BITS].compare(slot(number), pivot, length) < 0) {
        swap(at, middle++);
      }
    }
    swap(middle, high - 1);
    return middle;
  }

  private void swap(int one, int other) {
    int number = numbers[one];
    numbers[one] = numbers[other];
    numbers[other] = number;
  }
}
