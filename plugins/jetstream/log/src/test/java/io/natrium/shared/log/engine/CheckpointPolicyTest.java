package io.natrium.shared.log.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.natrium.shared.log.engine.CheckpointPolicy.Decision;
import io.natrium.shared.log.engine.CheckpointPolicy.Facts;
import io.natrium.shared.log.engine.CheckpointPolicy.Obstacle;
import io.natrium.shared.log.engine.CheckpointPolicy.Occasion;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.aggregator.ArgumentsAccessor;
import org.junit.jupiter.params.provider.CsvSource;

class CheckpointPolicyTest {
  private final CheckpointPolicy policy = new CheckpointPolicy(3200, 100);

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # occasion   , cost,garbage,recent,sealable,sparse,chunks,bytes, batches,current, is
          COMMIT       ,   10,      0,     1,       0,     0, false, 3199,       9,   3199, SKIP
          COMMIT       ,   10,      0,     1,       0,     0, false, 3200,       9,   3200, WRITE
          COMMIT       ,   10,      0,     2,       0,     0, false, 6399,       9,      0, SKIP
          COMMIT       ,   10,      0,     2,       0,     0, false, 6400,       9,      0, WRITE
          COMMIT       ,   10,      0,     1,       0,     0, false,   80,     100,     80, WRITE
          COMMIT       ,   10,      0,     1,       0,     0, false,   79,     100,     79, SKIP
          COMMIT       ,   10,      0,     8,       0,     0, false,   80,       9,     -1, WRITE
          COMMIT       ,   10,      0,     7,       0,     0, false,   80,       9,     -1, SKIP
          COMMIT       ,   10,      0,     8,       0,     0, false,   80,       9,     80, SKIP
          COMMIT       , 5000,      0,     3,       0,     0, false, 9999,       9,   3200, SKIP
          COMMIT       , 5000,      0,     3,       0,     0, false,10000,       9,   3200, WRITE
          COMMIT       ,   10,   6479,     1,       0,     0,  true,    0,       0,     10, SKIP
          COMMIT       ,   10,   6480,     1,       0,     0, false,    0,       0,     10, WRITE
          REQUEST      , 5000,      0,     1,       0,     0, false,    0,       0,     10, WRITE
          IDLE         ,   10,    819,     1,     900,     0,  true,    0,       0,     10, SKIP
          IDLE         ,   10,    820,     1,       0,     0, false,    0,       0,     10, WRITE
          IDLE         , 5000,  10000,     1,       0,     0, false,    0,       0,     10, SKIP
          QUIET        ,   10,      0,     1,     900,     0, false,    0,       0,     10, SKIP
          QUIET        ,   10,      0,     1,       0,     0,  true,    0,       0,     10, WRITE
          QUIET        ,   10,    820,     1,       0,     0, false,    0,       0,     10, WRITE
          EMPTYING     ,   10,      0,     1,       0,     0, false,    0,       0,     10, SKIP
          EMPTYING     ,   10,      0,     1,       1,     0, false,    0,       0,     10, WRITE
          SPACE_SHORT  ,   10,    419,     1,     900,     0,  true,    0,       0,     10, SKIP
          SPACE_SHORT  ,   10,    420,     1,       0,     0, false,    0,       0,     10, WRITE
          SEALING_STUCK,   10,     20,     1,     399,     0, false,    0,       0,     10, SKIP
          SEALING_STUCK,   10,     20,     1,     400,     0, false,    0,       0,     10, WRITE
          DISK_FULL    ,   10,     20,     1,     900,    99, false,    0,       0,     10, SKIP
          DISK_FULL    ,   10,     20,     1,     900,   100, false,    0,       0,     10, WRITE
          """)
  void shouldDecideOnEachSideOfItsThresholds(ArgumentsAccessor row) {
    Facts facts =
        new Facts(
            row.getLong(1),
            row.getLong(2),
            row.getInteger(3),
            row.getLong(4),
            row.getLong(5),
            row.getBoolean(6));
    assertEquals(
        row.get(10, Decision.class),
        policy.decide(
            row.get(0, Occasion.class),
            Obstacle.NONE,
            facts,
            row.getLong(7),
            row.getLong(8),
            row.getLong(9)));
  }

  @ParameterizedTest
  @CsvSource({
    "COMMIT, SEARCH, 9, SKIP",
    "REQUEST, SEARCH, 99, WAIT",
    "REQUEST, SEARCH, 100, WRITE",
    "URGENT, SEARCH, 9, WRITE",
    "COMMIT, MOVES, 9, SKIP",
    "COMMIT, MOVES, 100, WAIT",
    "URGENT, MOVES, 9, WAIT"
  })
  void shouldWaitForAnObstacleWithinBounds(
      Occasion occasion, Obstacle obstacle, long batches, Decision expected) {
    Facts facts = new Facts(10, 0, 1, 0, 0, false);
    assertEquals(expected, policy.decide(occasion, obstacle, facts, 80, batches, 80));
  }
}
