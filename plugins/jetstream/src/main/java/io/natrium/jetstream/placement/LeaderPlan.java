package io.natrium.jetstream.placement;

import io.natrium.jetstream.meta.StreamId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** Finds the transfers that even out the leaders of replicated streams. Thread: any. */
@NullMarked
public final class LeaderPlan {

  /** A stream, its leader, and the servers that may take over. */
  public record Led(StreamId stream, String leader, List<String> successors) {}

  /** One transfer of leadership. */
  public record Transfer(StreamId stream, String from, String to) {}

  private LeaderPlan() {}

  /**
   * Takes one leader from a server and gives one to a server that has at least two fewer. If the
   * two share no stream, those in between each give one and take one.
   *
   * @return the transfers in their order; empty if the leaders are as even as they can be
   */
  public static List<Transfer> next(List<Led> streams) {
    Map<String, List<Led>> byLeader =
        streams.stream()
            .collect(Collectors.groupingBy(Led::leader, TreeMap::new, Collectors.toList()));
    Function<String, List<Led>> ledBy = server -> byLeader.getOrDefault(server, List.of());
    return byLeader.keySet().stream()
        .sorted(Comparator.comparingInt(server -> -ledBy.apply(server).size()))
        .map(server -> chainFrom(server, ledBy))
        .filter(chain -> !chain.isEmpty())
        .findFirst()
        .orElse(List.of());
  }

  /** The last link comes first, so a chain that breaks off gives no server in between more. */
  private static List<Transfer> chainFrom(String source, Function<String, List<Led>> ledBy) {
    Map<String, Transfer> reached = new HashMap<>();
    ArrayDeque<String> open = new ArrayDeque<>(List.of(source));
    String target = source;
    int fewest = ledBy.apply(source).size() - 1;
    while (!open.isEmpty()) {
      String server = open.remove();
      if (ledBy.apply(server).size() < fewest) {
        target = server;
        fewest = ledBy.apply(server).size();
      }
      for (Led each : ledBy.apply(server)) {
        for (String next : each.successors()) {
          if (!next.equals(source) && !reached.containsKey(next)) {
            reached.put(next, new Transfer(each.stream(), server, next));
            open.add(next);
          }
        }
      }
    }
    List<Transfer> chain = new ArrayList<>();
    for (Transfer link = reached.get(target); link != null; link = reached.get(link.from())) {
      chain.add(link);
    }
    return chain;
  }
}
