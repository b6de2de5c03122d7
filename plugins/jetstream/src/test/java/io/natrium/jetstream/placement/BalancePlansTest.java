package io.natrium.jetstream.placement;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.meta.StreamId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class BalancePlansTest {

  private static final List<String> THREE = List.of("a", "b", "c");
  private static final List<String> FOUR = List.of("a", "b", "c", "d");

  private static StreamId id(int number) {
    return new StreamId("A", "S" + number);
  }

  private static LeaderPlan.Led led(int number, String leader, String... successors) {
    return new LeaderPlan.Led(id(number), leader, List.of(successors));
  }

  @Test
  void passesALeaderAlongWhenTheEndsShareNoStream() {
    assertEquals(
        List.of(new LeaderPlan.Transfer(id(3), "b", "c"), new LeaderPlan.Transfer(id(2), "a", "b")),
        LeaderPlan.next(List.of(led(1, "a"), led(2, "a", "b"), led(3, "b", "c"))));
  }

  @Test
  void leavesADifferenceOfOneAndLeadersWithoutSuccessors() {
    assertEquals(
        List.of(), LeaderPlan.next(List.of(led(1, "a", "b"), led(2, "a", "b"), led(3, "b", "a"))));
    assertEquals(
        List.of(),
        LeaderPlan.next(List.of(led(1, "a"), led(2, "a"), led(3, "a"), led(4, "b", "a"))));
  }

  @Test
  void givesANewServerItsShareOfUnequalStreamsAndThenRests() {
    for (int seed = 0; seed < 100; seed++) {
      Random random = new Random(seed);
      Map<StreamId, ReplicaPlan.Placed> streams = new LinkedHashMap<>();
      for (int at = 0; at < 60; at++) {
        streams.put(
            id(at),
            new ReplicaPlan.Placed(id(at), 1L << random.nextInt(20, 30), new ArrayList<>(THREE)));
      }
      for (ReplicaPlan.Move move : moves(List.copyOf(streams.values()))) {
        assertTrue(
            Collections.replaceAll(streams.get(move.stream()).servers(), move.from(), move.to()));
      }
      double share = streams.values().stream().mapToDouble(ReplicaPlan.Placed::bytes).sum() * 3 / 4;
      for (String server : FOUR) {
        List<ReplicaPlan.Placed> held =
            streams.values().stream().filter(each -> each.servers().contains(server)).toList();
        assertEquals(
            share,
            held.stream().mapToDouble(ReplicaPlan.Placed::bytes).sum(),
            share / 5,
            "seed " + seed);
        assertTrue(held.size() >= 15, "too few replicas for a share of the leaders, seed " + seed);
      }
      assertEquals(List.of(), moves(List.copyOf(streams.values())), "seed " + seed);
    }
  }

  @Test
  void movesNoStreamThatOnlyShiftsTheImbalance() {
    assertEquals(List.of(), moves(List.of(new ReplicaPlan.Placed(id(1), 1 << 30, THREE))));
  }

  @Test
  void spreadsEmptyStreamsAsFarAsTheRulesAllow() {
    List<ReplicaPlan.Placed> empty =
        IntStream.range(0, 8).mapToObj(at -> new ReplicaPlan.Placed(id(at), 0, THREE)).toList();
    assertEquals(6, moves(empty).size());
    assertEquals(
        List.of(new ReplicaPlan.Move(id(5), 0, "b", "d")),
        new ReplicaPlan(
                FOUR,
                empty,
                (stream, kept, to) -> stream.equals(id(5)) && kept.equals(List.of("a", "c")))
            .moves(100));
  }

  private static List<ReplicaPlan.Move> moves(List<ReplicaPlan.Placed> streams) {
    return new ReplicaPlan(FOUR, streams, (stream, kept, to) -> true).moves(100);
  }
}
