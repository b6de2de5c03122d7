package io.natrium.shared.config;

import io.natrium.spi.config.LookAlikes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Warns of the invisible characters and look-alike quotes that web pages, chats and word processors
 * put into text. A warning quotes nothing around the character, which may be a password. Owner: the
 * thread that parses one configuration with its includes.
 */
final class PastedCharacters {
  /** So that an indentation of no-break spaces cannot crowd out one wrong quote. */
  private static final int MAX_PER_CODE_POINT = 20;

  private static final int MAX_WARNINGS = 100;

  /** Takes a suspect character and its place, counted as in a {@link Token}. */
  @FunctionalInterface
  interface Listener {
    void found(int codePoint, int line, int column);
  }

  private final Set<String> warnings = new LinkedHashSet<>();
  private final Map<Integer, Integer> counts = new HashMap<>();
  private long omitted;

  void add(int codePoint, String place) {
    if (warnings.size() >= MAX_WARNINGS
        || counts.getOrDefault(codePoint, 0) >= MAX_PER_CODE_POINT) {
      omitted++;
    } else if (warnings.add(place + ": " + LookAlikes.describe(codePoint))) {
      counts.merge(codePoint, 1, Integer::sum);
    }
  }

  List<String> warnings() {
    List<String> all = new ArrayList<>(warnings);
    if (omitted > 0) {
      all.add("invisible characters or look-alike quotes are in " + omitted + " more place(s)");
    }
    return all;
  }
}
