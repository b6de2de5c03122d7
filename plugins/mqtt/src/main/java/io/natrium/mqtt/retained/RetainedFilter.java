package io.natrium.mqtt.retained;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** The subject of a subscription, prepared for a search among retained subjects. Immutable. */
@NullMarked
public final class RetainedFilter {
  /** Deeper tokens get no index, since each index costs a scan and slows every new topic. */
  private static final int MAX_LEVELS = 16;

  final String subject;

  /** The tokens before the first wildcard. */
  final String prefix;

  /** Whether the prefix itself may match. */
  final boolean matchesPrefix;

  /** The {@link TokenIndex} levels that tell its subjects from others with the prefix. */
  final List<Integer> levels = new ArrayList<>(2);

  /** What the longer subjects that may match begin with. */
  final String below;

  final boolean hasWildcard;

  /** Reads a subject in which {@code a.>} also matches {@code a}, as in MQTT. */
  public RetainedFilter(String subject) {
    this.subject = subject;
    List<String> tokens = List.of(subject.split("\\.", -1));
    int literal = 0;
    while (literal < tokens.size() && !isWildcard(tokens.get(literal))) {
      literal++;
    }
    prefix = String.join(".", tokens.subList(0, literal));
    below = literal == 0 ? "" : prefix + '.';
    hasWildcard = literal < tokens.size();
    matchesPrefix = !hasWildcard || tokens.get(literal).equals(">");
    for (int level = literal; level < Math.min(MAX_LEVELS, tokens.size()); level++) {
      if (!isWildcard(tokens.get(level))) {
        levels.add(level);
      }
    }
    if (hasWildcard && !tokens.getLast().equals(">")) {
      levels.add(TokenIndex.DEPTH);
    }
  }

  private static boolean isWildcard(String token) {
    return token.equals("*") || token.equals(">");
  }
}
