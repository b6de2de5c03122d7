package io.natrium.jetstream.config;

import io.natrium.spi.subject.Subjects;
import java.util.List;
import java.util.NavigableSet;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;

/**
 * An index of the subjects of an account's streams. They are sorted, so that those with the same
 * first tokens are neighbors, and a search visits only those that agree with its literal tokens.
 * Thread: any; its lock guards it.
 */
@NullMarked
public final class StreamsBySubject {

  /** Later tokens do not narrow a search, whose cost would grow with the square of their number. */
  private static final int MAX_DEPTH = 16;

  private record Entry(String subject, String stream) implements Comparable<Entry> {
    @Override
    public int compareTo(Entry other) {
      int order = subject.compareTo(other.subject);
      return order == 0 ? stream.compareTo(other.stream) : order;
    }
  }

  private final NavigableSet<Entry> entries = new TreeSet<>();

  /** Replaces the subjects of a stream. A new stream had none, and a deleted one has none. */
  public synchronized void replace(String stream, List<String> former, List<String> current) {
    former.forEach(subject -> entries.remove(new Entry(subject, stream)));
    current.forEach(subject -> entries.add(new Entry(subject, stream)));
  }

  /** The sorted names of the streams with a subject that overlaps this one. */
  public synchronized SortedSet<String> overlapping(String subject) {
    SortedSet<String> found = new TreeSet<>();
    search("", subject, 0, 0, found);
    return found;
  }

  /** Searches below a prefix, which matches the tokens of the subject before {@code from}. */
  private void search(String prefix, String subject, int from, int depth, SortedSet<String> found) {
    Entry first = entries.ceiling(new Entry(prefix, ""));
    if (first == null || !first.subject().startsWith(prefix)) {
      return;
    }
    int dot = subject.indexOf('.', from);
    String token = subject.substring(from, dot < 0 ? subject.length() : dot);
    if (depth == MAX_DEPTH || token.equals("*") || token.equals(">")) {
      collect(prefix, false, subject, found);
      return;
    }
    collect(prefix + '>', true, subject, found);
    for (String next : List.of(prefix + token, prefix + '*')) {
      if (dot < 0) {
        collect(next, true, subject, found);
      } else {
        search(next + '.', subject, dot + 1, depth + 1, found);
      }
    }
  }

  /** Checks the entries that begin with a text, or those that are that text as a whole. */
  private void collect(String start, boolean isWhole, String subject, SortedSet<String> found) {
    for (Entry each : entries.tailSet(new Entry(start, ""), true)) {
      if (!(isWhole ? each.subject().equals(start) : each.subject().startsWith(start))) {
        return;
      }
      if (Subjects.overlap(subject, each.subject())) {
        found.add(each.stream());
      }
    }
  }
}
