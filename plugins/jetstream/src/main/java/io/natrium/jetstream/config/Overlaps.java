package io.natrium.jetstream.config;

import io.natrium.spi.subject.Subjects;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Finds overlapping subjects in long lists without comparing every pair, because the requests of
 * all accounts wait meanwhile. It splits both lists by their next tokens. Thread: any.
 */
final class Overlaps {
  /** Stands for the token behind the last. */
  private static final String END = "";

  /** Equal only to itself, so that a subject that is listed twice overlaps. */
  private static final class Subject {
    final String text;
    final String[] tokens;

    Subject(String text) {
      this.text = text;
      tokens = text.split("\\.", -1);
    }

    String token(int at) {
      return at < tokens.length ? tokens[at] : END;
    }
  }

  /** Each subject of one side agrees with each of the other in the tokens before a depth. */
  private record Sides(List<Subject> own, List<Subject> others, int depth) {}

  private final boolean mustCover;
  private final Set<String> found = new HashSet<>();
  private final ArrayDeque<Sides> unsplit = new ArrayDeque<>();

  private Overlaps(boolean mustCover) {
    this.mustCover = mustCover;
  }

  /** The valid subjects of a list that overlap another one of it. */
  static Set<String> among(List<String> subjects) {
    List<Subject> all = valid(subjects);
    return new Overlaps(false).find(all, all);
  }

  /** Whether a valid subject of one list overlaps one of the other. */
  static boolean between(List<String> some, List<String> others) {
    return !new Overlaps(false).find(valid(some), valid(others)).isEmpty();
  }

  /** Whether a valid subject of a list matches all that another one of it does. */
  static boolean anyCovers(List<String> subjects) {
    if (subjects.size() < 2) {
      return false;
    }
    List<Subject> all = valid(subjects);
    return !new Overlaps(true).find(all, all).isEmpty();
  }

  private static List<Subject> valid(List<String> subjects) {
    return subjects.stream().filter(Subjects::isValid).map(Subject::new).toList();
  }

  private Set<String> find(List<Subject> own, List<Subject> others) {
    push(own, others, 0);
    while (!unsplit.isEmpty()) {
      split(unsplit.pop());
    }
    return found;
  }

  private void push(List<Subject> own, List<Subject> others, int depth) {
    if (own.size() > 1 && others.size() > 1) {
      unsplit.push(new Sides(own, others, depth));
      return;
    }
    for (Subject subject : own) {
      for (Subject other : others) {
        if (!subject.equals(other)
            && (mustCover
                ? Subjects.covers(subject.text, other.text)
                : Subjects.overlap(subject.text, other.text))) {
          found.add(subject.text);
          break;
        }
      }
    }
  }

  private void split(Sides sides) {
    int at = sides.depth();
    Map<String, List<Subject>> theirs = byToken(sides.others(), at);
    List<Subject> literal = new ArrayList<>();
    byToken(sides.own(), at)
        .forEach(
            (token, own) -> {
              switch (token) {
                case END -> mark(own, theirs.getOrDefault(END, List.of()));
                case ">" -> mark(own, without(sides.others(), at, Set.of(END)));
                case "*" -> push(own, without(sides.others(), at, Set.of(END, ">")), at + 1);
                default -> {
                  literal.addAll(own);
                  push(own, theirs.getOrDefault(token, List.of()), at + 1);
                }
              }
            });
    if (!mustCover) {
      push(literal, theirs.getOrDefault("*", List.of()), at + 1);
      mark(without(sides.own(), at, Set.of(END)), theirs.getOrDefault(">", List.of()));
    }
  }

  private static Map<String, List<Subject>> byToken(List<Subject> subjects, int at) {
    return subjects.stream().collect(Collectors.groupingBy(subject -> subject.token(at)));
  }

  private static List<Subject> without(List<Subject> subjects, int at, Set<String> tokens) {
    return subjects.stream().filter(subject -> !tokens.contains(subject.token(at))).toList();
  }

  /** Each of some subjects matches each of the others. */
  private void mark(List<Subject> own, List<Subject> others) {
    for (Subject subject : own) {
      if (others.size() > 1 || (others.size() == 1 && !others.contains(subject))) {
        found.add(subject.text);
      }
    }
  }
}
