package io.natrium.jetstream.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.natrium.shared.raft.GroupStatus;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class MigrationTest {

  /**
   * The leader is {@code a}. A member with {@code ?} is a learner, one with {@code !} does not
   * answer.
   */
  private static String next(String members, String target) {
    List<GroupStatus.Member> all =
        Stream.of(members.split(" "))
            .map(
                each ->
                    new GroupStatus.Member(
                        each.substring(0, 1),
                        !each.endsWith("?"),
                        each.length() == 1,
                        0,
                        Optional.empty()))
            .toList();
    Migration next =
        Migration.next(
            List.of(target.split(" ")), new GroupStatus("a", true, 1, 1, 1, 1, false, all));
    return (next.step() + " " + next.peer()).strip();
  }

  @Test
  void shouldCopyBeforeItGivesUpAReplica() {
    assertEquals("ADD b", next("a", "b"));
    assertEquals("AWAIT_CATCHUP b", next("a b?", "b"));
    assertEquals("HAND_OVER b", next("a b", "b"));
    assertEquals("REMOVE b", next("a b", "a"));
    assertEquals("SETTLE", next("a", "a"));
  }

  @Test
  void shouldDropTheLearnerOfACancelledChange() {
    assertEquals("REMOVE b", next("a b?", "a c"));
  }

  @Test
  void shouldKeepAWorkingMajority() {
    assertEquals("REMOVE c", next("a b c!", "a"));
    assertEquals("AWAIT_QUORUM b", next("a b c!", "a c"));
    assertEquals("SETTLE", next("a b c!", "a b c"));
  }
}
