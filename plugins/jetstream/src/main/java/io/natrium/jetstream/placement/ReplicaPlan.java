package io.natrium.jetstream.placement;

import io.natrium.jetstream.meta.StreamId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * Finds the moves that even out the replicas of one kind of storage in one cluster. Belongs to one
 * thread, and is used once.
 */
@NullMarked
public final class ReplicaPlan {

  /** A stream, the bytes of each of its replicas, and their servers. */
  public record Placed(StreamId stream, long bytes, List<String> servers) {}

  /** One replica that changes its server. */
  public record Move(StreamId stream, long bytes, String from, String to) {}

  /** Knows the placement rules and the room of the servers. */
  @FunctionalInterface
  public interface Rules {
    /**
     * Reserves room on a server that would join the replicas that are kept; false if it may not.
     */
    boolean admit(StreamId stream, List<String> kept, String server);
  }

  /** A plan begins if a server is this far from the mean. */
  private static final double UNEVEN = 0.1;

  /** It goes on until servers differ by this part of the mean, so the next plan stays empty. */
  private static final double EVEN = 0.05;

  /** A replica of more than this part of the gap between two servers gains too little. */
  private static final double MAX_OF_GAP = 0.75;

  private static final long MIN_BASE = 4 << 10;

  private static final class Server {
    final String id;
    final Set<Integer> streams = new LinkedHashSet<>();
    double weight;

    Server(String id) {
      this.id = id;
    }
  }

  private final List<Server> servers;
  private final List<Placed> streams;
  private final Rules rules;

  /** What a replica weighs beside its bytes, so that empty streams spread too. */
  private final double base;

  public ReplicaPlan(List<String> serverIds, List<Placed> placed, Rules rules) {
    this.rules = rules;
    servers = new ArrayList<>(serverIds.stream().map(Server::new).toList());
    streams = new ArrayList<>(placed);
    base = Math.max(MIN_BASE, placed.stream().mapToLong(Placed::bytes).average().orElse(0) / 10);
    for (Server server : servers) {
      for (int at = 0; at < streams.size(); at++) {
        if (streams.get(at).servers().contains(server.id)) {
          server.streams.add(at);
          server.weight += weight(at);
        }
      }
    }
  }

  private double weight(int stream) {
    return base + streams.get(stream).bytes();
  }

  /** The first moves, in their order. */
  public List<Move> moves(int max) {
    double mean = servers.stream().mapToDouble(server -> server.weight).average().orElse(0);
    List<Move> moves = new ArrayList<>();
    boolean goesOn =
        servers.stream().anyMatch(server -> Math.abs(server.weight - mean) > UNEVEN * mean);
    while (goesOn && moves.size() < max) {
      goesOn = next((moves.isEmpty() ? UNEVEN : EVEN) * mean).map(moves::add).orElse(false);
    }
    return moves;
  }

  private Optional<Move> next(double minGap) {
    servers.sort(Comparator.comparingDouble(server -> server.weight));
    for (Server to : servers) {
      for (int at = servers.size() - 1; servers.get(at).weight - to.weight > minGap; at--) {
        Optional<Move> move = move(servers.get(at), to);
        if (move.isPresent()) {
          return move;
        }
      }
    }
    return Optional.empty();
  }

  /** Prefers the size that evens out the numbers of replicas too, since leaders depend on those. */
  private Optional<Move> move(Server from, Server to) {
    double gap = from.weight - to.weight;
    double ideal = gap / Math.max(2, from.streams.size() - to.streams.size());
    List<Integer> candidates =
        from.streams.stream()
            .filter(at -> !to.streams.contains(at) && weight(at) <= MAX_OF_GAP * gap)
            .sorted(Comparator.comparingDouble(at -> Math.abs(weight(at) - ideal)))
            .toList();
    for (int at : candidates) {
      Placed stream = streams.get(at);
      List<String> holders = new ArrayList<>(stream.servers());
      holders.remove(from.id);
      if (rules.admit(stream.stream(), List.copyOf(holders), to.id)) {
        holders.add(to.id);
        streams.set(at, new Placed(stream.stream(), stream.bytes(), holders));
        from.streams.remove(at);
        from.weight -= weight(at);
        to.streams.add(at);
        to.weight += weight(at);
        return Optional.of(new Move(stream.stream(), stream.bytes(), from.id, to.id));
      }
    }
    return Optional.empty();
  }
}
