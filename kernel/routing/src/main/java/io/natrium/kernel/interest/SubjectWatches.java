package io.natrium.kernel.interest;

import io.natrium.spi.subject.Subjects;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The watches of one account in the order of their subjects, so that a change to a pattern looks
 * only at those that begin like it. Guarded by the lock of the index.
 */
final class SubjectWatches {

  private final TreeMap<byte[], List<SubjectWatch>> bySubject = new TreeMap<>(Arrays::compare);

  void add(SubjectWatch watch) {
    bySubject.computeIfAbsent(watch.subject(), key -> new ArrayList<>(1)).add(watch);
  }

  void remove(SubjectWatch watch) {
    List<SubjectWatch> same = bySubject.get(watch.subject());
    if (same != null && same.remove(watch) && same.isEmpty()) {
      bySubject.remove(watch.subject());
    }
  }

  void count(SubscriptionEntry entry, int change) {
    if (bySubject.isEmpty()) {
      return;
    }
    byte[] pattern = entry.subjectBytes();
    if (!Subjects.hasWildcard(pattern, 0, pattern.length)) {
      bySubject.getOrDefault(pattern, List.of()).forEach(watch -> watch.count(entry, change));
      return;
    }
    byte[] start = Arrays.copyOf(pattern, literalLength(pattern));
    for (Map.Entry<byte[], List<SubjectWatch>> one : bySubject.tailMap(start).entrySet()) {
      byte[] subject = one.getKey();
      if (subject.length < start.length
          || !Arrays.equals(subject, 0, start.length, start, 0, start.length)) {
        return;
      }
      if (Subjects.matches(pattern, subject, 0, subject.length)) {
        one.getValue().forEach(watch -> watch.count(entry, change));
      }
    }
  }

  /** The bytes before the first token that is a wildcard. */
  private static int literalLength(byte[] pattern) {
    int start = 0;
    while (true) {
      int end = Subjects.tokenEnd(pattern, start, pattern.length);
      if (Subjects.isToken(pattern, start, end, '*')
          || Subjects.isToken(pattern, start, end, '>')) {
        return start;
      }
      start = end + 1;
    }
  }
}
