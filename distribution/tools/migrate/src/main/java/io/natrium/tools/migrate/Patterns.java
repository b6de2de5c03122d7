package io.natrium.tools.migrate;

import io.natrium.tools.migrate.client.MigrationException;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/** The stream names of a flag, with wildcards. Immutable. */
final class Patterns {
  private final Map<String, Predicate<String>> globs = new LinkedHashMap<>();

  /** Reads a flag; without it, nothing matches. */
  Patterns(Map<String, String> flags, String flag) {
    String list = flags.get(flag);
    for (String glob : list == null ? new String[0] : list.split(",", -1)) {
      if (glob.isBlank()) {
        throw new MigrationException(flag + " has an empty pattern");
      }
      String regex =
          Pattern.quote(glob.strip()).replaceAll("[*>]+", "\\\\E.*\\\\Q").replace("?", "\\E.\\Q");
      globs.put(glob.strip(), Pattern.compile(regex, Pattern.DOTALL).asMatchPredicate());
    }
  }

  boolean isGiven() {
    return !globs.isEmpty();
  }

  /** Whether a name is given in full. */
  boolean names(String name) {
    return globs.containsKey(name);
  }

  boolean matches(String name) {
    return globs.values().stream().anyMatch(each -> each.test(name));
  }

  /** The patterns that match none of these names. */
  List<String> unmatched(Collection<String> names) {
    return globs.entrySet().stream()
        .filter(each -> names.stream().noneMatch(each.getValue()))
        .map(Map.Entry::getKey)
        .toList();
  }
}
