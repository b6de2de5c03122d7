package io.natrium.kernel.permission;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.spi.auth.Permissions;
import io.natrium.spi.auth.SubjectRules;
import io.natrium.spi.subject.Subjects;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Compares permissions. Pure. */
public final class Widening {

  private static final SubjectRules ALL = new SubjectRules(Optional.empty(), List.of());

  private Widening() {}

  /** Whether new permissions allow all that the former did. False if in doubt. */
  public static boolean keepsAll(Optional<Permissions> former, Optional<Permissions> next) {
    if (next.isEmpty() || former.isEmpty()) {
      return next.isEmpty();
    }
    Permissions from = former.get();
    Permissions to = next.get();
    SubjectRules published = from.publish().orElse(ALL);
    SubjectRules publishes = to.publish().orElse(ALL);
    // With a rule for responses, a missing list does not stand for everything.
    boolean keepsResponses =
        from.responses().equals(to.responses())
            && (to.responses().isEmpty()
                || published.allow().isPresent() == publishes.allow().isPresent());
    return keepsResponses
        && keepsAll(published, publishes)
        && keepsAll(from.subscribe().orElse(ALL), to.subscribe().orElse(ALL));
  }

  private static boolean keepsAll(SubjectRules from, SubjectRules to) {
    List<String> allowed = from.allow().orElse(List.of(">"));
    List<String> allows = to.allow().orElse(List.of(">"));
    // A new rule for a queue group shuts out the other groups.
    return covers(allows, allowed)
        && covers(from.deny(), to.deny())
        && allows.stream().filter(Widening::namesGroup).allMatch(allowed::contains);
  }

  private static boolean covers(List<String> wide, List<String> narrow) {
    Set<String> same = new HashSet<>(wide);
    return narrow.stream()
        .allMatch(
            rule -> same.contains(rule) || wide.stream().anyMatch(other -> covers(other, rule)));
  }

  private static boolean covers(String wide, String narrow) {
    return !namesGroup(wide)
        && !namesGroup(narrow)
        && Subjects.covers(wide.getBytes(UTF_8), narrow.getBytes(UTF_8));
  }

  private static boolean namesGroup(String rule) {
    return rule.contains(" ");
  }
}
