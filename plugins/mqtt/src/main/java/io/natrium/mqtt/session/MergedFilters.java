package io.natrium.mqtt.session;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.spi.subject.Subjects;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Makes filters that cover those of a session and do not overlap, as a consumer has to have them.
 * What they cover beyond is sorted out when a message comes. Many filters become a few wider ones:
 * a consumer that follows a thousand subjects one by one would be slow to change.
 */
public final class MergedFilters {

  /** The most filters of one consumer. */
  static final int MOST = 64;

  /** Further tokens of a filter become one {@code >}. */
  private static final int MOST_TOKENS = 16;

  private MergedFilters() {}

  /** The filters for subscriptions, in a time that is linear in their number. */
  public static List<String> of(Iterable<TopicSubscription> subscriptions) {
    Set<String> filters = new LinkedHashSet<>();
    for (TopicSubscription each : subscriptions) {
      filters.add(shortened(each.subject()));
      if (each.parent() != null) {
        filters.add(shortened(each.parent()));
      }
    }
    while (filters.size() > MOST) {
      filters = widened(filters);
    }
    List<String> merged = new ArrayList<>();
    filters.forEach(filter -> add(merged, filter));
    return merged;
  }

  private static String shortened(byte[] subject) {
    String[] tokens = new String(subject, UTF_8).split("\\.", MOST_TOKENS + 1);
    if (tokens.length > MOST_TOKENS) {
      tokens[MOST_TOKENS] = ">";
    }
    return String.join(".", tokens);
  }

  /** Puts a wildcard in the position at which the filters have the most different tokens. */
  private static Set<String> widened(Set<String> filters) {
    List<String[]> split = filters.stream().map(filter -> filter.split("\\.")).toList();
    int widest =
        IntStream.range(0, MOST_TOKENS)
            .boxed()
            .max(Comparator.comparingLong(at -> literalsAt(split, at)))
            .orElseThrow();
    Map<String, List<String>> groups =
        filters.stream()
            .collect(
                Collectors.groupingBy(
                    filter -> withWildcard(filter.split("\\."), widest),
                    LinkedHashMap::new,
                    Collectors.toList()));
    Set<String> wider = new LinkedHashSet<>();
    // A small group stays as it is where there is room.
    groups.forEach(
        (wide, group) ->
            wider.addAll(group.size() <= MOST / groups.size() ? group : List.of(wide)));
    return wider;
  }

  private static long literalsAt(List<String[]> filters, int at) {
    return filters.stream()
        .filter(tokens -> at < tokens.length)
        .map(tokens -> tokens[at])
        .filter(token -> !token.equals("*") && !token.equals(">"))
        .distinct()
        .count();
  }

  private static String withWildcard(String[] tokens, int at) {
    if (at >= tokens.length || tokens[at].equals(">")) {
      return String.join(".", tokens);
    }
    String[] wider = tokens.clone();
    wider[at] = "*";
    return String.join(".", wider);
  }

  private static void add(List<String> merged, String added) {
    String wide = added;
    for (int i = 0; i < merged.size(); i++) {
      if (Subjects.overlap(merged.get(i), wide)) {
        wide = union(merged.remove(i), wide);
        i = -1; // what is wider may overlap with those before
      }
    }
    merged.add(wide);
  }

  /** A pattern that covers two that overlap. */
  private static String union(String one, String other) {
    String[] first = one.split("\\.");
    String[] second = other.split("\\.");
    StringBuilder union = new StringBuilder();
    for (int i = 0; i < Math.min(first.length, second.length); i++) {
      union.append(i == 0 ? "" : ".");
      if (first[i].equals(">") || second[i].equals(">")) {
        return union.append('>').toString();
      }
      union.append(first[i].equals(second[i]) ? first[i] : "*");
    }
    return union.toString();
  }
}
