package io.natrium.tcp.netty;

import static io.natrium.tcp.netty.PaceTrial.MOST_WINDOWS;
import static io.natrium.tcp.netty.PaceTrial.PHASE;
import static io.natrium.tcp.netty.PaceTrial.TRIAL;
import static io.natrium.tcp.netty.PaceTrial.WINDOW;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.tcp.netty.PaceTrial.Way;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PaceTrialTest {

  private static final int LONG = MOST_WINDOWS * WINDOW;

  private long now;
  private int bytes = 100;
  private final PaceTrial trial = new PaceTrial(() -> now);

  /** Takes turns whose time depends on the way; returns how many did not sleep. */
  private int turns(int count, long... timeByWay) {
    int awake = 0;
    for (int i = 0; i < count; i++) {
      awake += trial.way() == Way.SLEEP ? 0 : 1;
      now += timeByWay[trial.way().ordinal()];
      trial.turn(bytes);
    }
    return awake;
  }

  @Test
  void shouldSleepBeforeATrial() {
    assertEquals(0, turns(WINDOW, 20, 10, 10));
  }

  @ParameterizedTest
  @CsvSource({"20, 10, 15, LOOK_AGAIN", "20, 15, 10, REST", "11, 10, 10, SLEEP"})
  void shouldStayAwakeOnlyWhereThatBringsClearlyMore(long sleep, long look, long rest, Way best) {
    turns(WINDOW + TRIAL, sleep, look, rest);
    assertEquals(best, trial.way());
  }

  @ParameterizedTest
  @CsvSource({"1000, 10, LOOK_AGAIN", "1, 20, SLEEP"})
  void shouldIgnoreOneRoundThatDiffers(long once, long usually, Way best) {
    turns(WINDOW + 3 * PHASE, 20, once, 20);
    turns(TRIAL - 3 * PHASE, 20, usually, 20);
    assertEquals(best, trial.way());
  }

  @Test
  void shouldStopRestingSoonWhenARequesterFollowsAPublisher() {
    turns(LONG, 20, 20, 5);
    assertEquals(Way.REST, trial.way());
    bytes = 20;
    turns(2 * WINDOW + TRIAL, 20, 10, 30);
    assertEquals(Way.LOOK_AGAIN, trial.way());
  }

  @Test
  void shouldComeBackToSleepAndThenTryInAHundredthOfTheTurnsAtMost() {
    turns(LONG, 20, 10, 20);
    turns(3 * LONG, 20, 20, 20);
    int awake = turns(10 * LONG, 20, 20, 20);
    assertTrue(awake > 0 && awake < LONG / 10, () -> awake + " turns awake");
  }

  @Test
  void shouldBeginAnewAfterAPause() {
    turns(LONG, 20, 10, 20);
    trial.forget();
    assertEquals(Way.SLEEP, trial.way());
    turns(WINDOW + TRIAL, 20, 10, 20);
    assertEquals(Way.LOOK_AGAIN, trial.way());
  }
}
