package io.natrium.jetstream.index;

/** Sorts the places of numbers that consist of ascending runs, by merging the runs. */
public final class RunSort {

  private final long[] numbers;
  private int[] order;
  private int[] other;

  public RunSort(long[] numbers, int count) {
    this.numbers = numbers;
    order = new int[count];
    other = new int[count];
    for (int i = 0; i < count; i++) {
      order[i] = i;
    }
    while (merge()) {
      // until one run is left
    }
  }

  /** The places of the numbers in ascending order. */
  public int[] order() {
    return order;
  }

  /** Merges each two neighbours; false if there was one run already. */
  private boolean merge() {
    int count = order.length;
    int first = end(0);
    if (first == count) {
      return false;
    }
    for (int start = 0; start < count; ) {
      int middle = end(start);
      int end = end(middle);
      merge(start, middle, end);
      start = end;
    }
    int[] merged = other;
    other = order;
    order = merged;
    return true;
  }

  /** Where the run ends that begins at a place. */
  private int end(int start) {
    int at = start;
    while (at < order.length && (at == start || numbers[order[at]] > numbers[order[at - 1]])) {
      at++;
    }
    return at;
  }

  private void merge(int start, int middle, int end) {
    int left = start;
    int right = middle;
    for (int at = start; at < end; at++) {
      boolean isLeft =
          right == end || left < middle && numbers[order[left]] < numbers[order[right]];
      other[at] = order[isLeft ? left++ : right++];
    }
  }
}
