package io.natrium.jetstream.host;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.natrium.jetstream.host.ShardPlacement.Name;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class ShardPlacementTest {

  private final ShardPlacement placement = new ShardPlacement(3);

  private static Name name(String stream) {
    return new Name("$G", stream);
  }

  private int place(String stream) {
    return placement.place(name(stream), shard -> true);
  }

  @Test
  void shouldSpreadStreamsThatAreCreatedAtOnceAndKeepEachWhereItBegan() {
    placement.added(name("OLD"), 0);
    assertEquals(
        List.of(1, 2, 0, 1, 1, 2, 0),
        Stream.of("A", "B", "C", "D", "A", "B", "OLD").map(this::place).toList());
  }

  @Test
  void shouldFindStreamsAboveTheCountAndPutNoneThere() {
    placement.added(name("HIGH"), 5);
    assertEquals(5, place("HIGH"));
    placement.removed(name("HIGH"), 5);
    assertEquals(0, place("HIGH"));
  }

  @Test
  void shouldGiveADeletedNameBackToItsShardAndNotCountIt() {
    placement.added(name("A"), 0);
    placement.added(name("B"), 2);
    placement.removed(name("B"), 2);
    assertEquals(2, place("B"));
    placement.removed(name("A"), 0);
    assertEquals(0, place("C"));
  }

  @Test
  void shouldForgetTheOldestOfTooManyAbsentNames() {
    for (int i = 0; i <= ShardPlacement.MAX_ABSENT; i++) {
      placement.added(name("S" + i), 2);
      placement.removed(name("S" + i), 2);
    }
    assertEquals(2, place("S1"));
    assertEquals(0, place("S0"));
  }

  @Test
  void shouldAvoidShardsThatHaveFailed() {
    assertEquals(0, place("A"));
    assertEquals(2, placement.place(name("A"), shard -> shard == 2));
    assertEquals(0, placement.place(name("B"), shard -> false));
  }

  @Test
  void shouldNameTheOtherShardOfAStream() {
    assertEquals(Optional.empty(), placement.added(name("A"), 1));
    assertEquals(Optional.empty(), placement.added(name("A"), 1));
    assertEquals(Optional.empty(), placement.added(new Name("OTHER", "A"), 2));
    assertEquals(Optional.of(1), placement.added(name("A"), 2));
  }
}
