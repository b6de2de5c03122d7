package io.natrium.jetstream.config;

import io.natrium.spi.subject.Subjects;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;

/**
 * Finds overlapping subjects in a long list without comparing every pair, because the requests of
 * all accounts wait meanwhile. Thread: any.
 */
final class Overlaps {

  private Overlaps() {}

  /** The valid subjects of a list that overlap another one of it. */
  static Set<String> among(List<String> subjects) {
    Set<String> found = new HashSet<>();
    NavigableSet<String> sorted = new TreeSet<>();
    for (String subject : subjects) {
      if (Subjects.isValid(subject) && !sorted.add(subject)) {
        found.add(subject);
      }
    }
    // Of two subjects that overlap, one begins with what the other has before its first wildcard.
    for (String subject : sorted) {
      String prefix = subject.substring(0, literalLength(subject));
      for (String other : sorted.tailSet(prefix)) {
        if (!other.startsWith(prefix)) {
          break;
        }
        if (!other.equals(subject) && Subjects.overlap(subject, other)) {
          found.add(subject);
          found.add(other);
        }
      }
    }
    return found;
  }

  private static int literalLength(String subject) {
    int length = 0;
    while (length < subject.length() && "*>".indexOf(subject.charAt(length)) < 0) {
      length++;
    }
    return length;
  }
}
