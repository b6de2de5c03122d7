package io.natrium.mqtt.stream;

import io.natrium.spi.subject.Subjects;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A trie of subjects with wildcards that do not overlap, each with a value. A lookup allocates
 * nothing. Filled by one thread, and read by any afterwards.
 */
@NullMarked
final class SubjectTree<T> {

  /** Ascending, and {@link #children} in the same order. */
  private final List<byte[]> tokens = new ArrayList<>(0);

  private final List<SubjectTree<T>> children = new ArrayList<>(0);
  private @Nullable SubjectTree<T> anyToken;
  private @Nullable T anyRest;
  private @Nullable T value;

  void put(byte[] subject, T added) {
    SubjectTree<T> node = this;
    for (int at = 0, end; at < subject.length; at = end + 1) {
      end = Subjects.tokenEnd(subject, at, subject.length);
      if (Subjects.isToken(subject, at, end, '>')) {
        node.anyRest = added;
        return;
      }
      node = node.child(subject, at, end);
    }
    node.value = added;
  }

  private SubjectTree<T> child(byte[] subject, int from, int to) {
    if (Subjects.isToken(subject, from, to, '*')) {
      anyToken = anyToken == null ? new SubjectTree<>() : anyToken;
      return anyToken;
    }
    int index = search(subject, from, to);
    if (index < 0) {
      index = -index - 1;
      tokens.add(index, Arrays.copyOfRange(subject, from, to));
      children.add(index, new SubjectTree<>());
    }
    return children.get(index);
  }

  /** The value of the subject that matches a range of bytes, null for none. */
  @Nullable T find(byte[] bytes, int from, int to) {
    if (from > to || anyRest != null) {
      return from > to ? value : anyRest;
    }
    int end = Subjects.tokenEnd(bytes, from, to);
    int index = search(bytes, from, end);
    T found = index < 0 ? null : children.get(index).find(bytes, end + 1, to);
    return found != null || anyToken == null ? found : anyToken.find(bytes, end + 1, to);
  }

  /** As {@link Arrays#binarySearch}. */
  private int search(byte[] bytes, int from, int to) {
    int low = 0;
    for (int high = tokens.size() - 1; low <= high; ) {
      int middle = (low + high) >>> 1;
      byte[] token = tokens.get(middle);
      int order = Arrays.compare(token, 0, token.length, bytes, from, to);
      if (order == 0) {
        return middle;
      }
      low = order < 0 ? middle + 1 : low;
      high = order > 0 ? middle - 1 : high;
    }
    return -low - 1;
  }
}
