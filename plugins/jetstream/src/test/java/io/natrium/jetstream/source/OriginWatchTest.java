package io.natrium.jetstream.source;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.source.OriginWatch.Verdict;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** A silent origin behind a link that keeps its order. Times are in ms since the last delivery. */
class OriginWatchTest implements OriginWatch.Probes {

  private static final long LIMIT = 5000;

  private final OriginWatch watch = new OriginWatch(this);
  private final Deque<Long> answers = new ArrayDeque<>();
  private long now;
  private long roundTrip = 600;
  private long busyUntil;
  private long losesUntil;
  private boolean isLinked = true;
  private int probes;

  OriginWatchTest() {
    watch.begin(nanos(LIMIT), nanos(LIMIT), 0);
  }

  private static long nanos(long millis) {
    return TimeUnit.MILLISECONDS.toNanos(millis);
  }

  @Override
  public boolean send() {
    probes++;
    if (now >= losesUntil) {
      answers.add(Math.max(now + roundTrip, busyUntil + 1));
    }
    return isLinked;
  }

  @Override
  public void forget() {
    answers.clear();
  }

  /** Runs up to a time, or to the first verdict. */
  private Verdict until(long end) {
    for (; now < end; now++) {
      while (!answers.isEmpty() && answers.peek() <= now) {
        answers.remove();
        watch.answered(nanos(now));
      }
      Verdict verdict = watch.check(nanos(now));
      if (verdict != Verdict.PENDING) {
        return verdict;
      }
      assertTrue(watch.due() > nanos(now), "it would spin");
    }
    return Verdict.PENDING;
  }

  private void hearAt(long time) {
    assertEquals(Verdict.PENDING, until(time));
    watch.heard(nanos(now));
  }

  @Test
  void heartbeatsCostNoProbe() {
    for (int second = 1; second < 60; second++) {
      hearAt(second * 1000L + second % 2 * 900L);
    }
    assertEquals(0, probes);
  }

  @Test
  void waitsForMessagesThatTakeMinutes() {
    for (int message = 1; message <= 3; message++) {
      busyUntil = message * 300_000L;
      assertEquals(Verdict.PENDING, until(busyUntil));
      assertTrue(watch.isOverdue(nanos(now)));
      hearAt(busyUntil);
      assertFalse(watch.isOverdue(nanos(now)));
    }
  }

  @Test
  void findsALostConsumerAtTheLimit() {
    assertEquals(Verdict.LOST, until(60_000));
    assertEquals(LIMIT, now);
    assertEquals(2, probes);
  }

  @Test
  void findsALostConsumerBehindTheBacklogOfAnother() {
    busyUntil = 40_000;
    assertEquals(Verdict.LOST, until(60_000));
    assertEquals(41_601, now);
  }

  /**
   * Probes have waited behind an answer to flow control, and overtake the message that it frees.
   */
  @Test
  void answersThatComeTogetherCountOnce() {
    busyUntil = 20_000;
    assertEquals(Verdict.PENDING, until(20_500));
    busyUntil = 50_000;
    hearAt(50_000);
  }

  @Test
  void repeatsProbesThatALinkHasLost() {
    losesUntil = 30_000;
    assertEquals(Verdict.LOST, until(60_000));
    assertTrue(now <= losesUntil + LIMIT, "at " + now);
  }

  @Test
  void noticesThatTheLinkIsGone() {
    isLinked = false;
    assertEquals(Verdict.UNLINKED, until(LIMIT));
  }

  @Test
  void answersThatOvertakeProveNothingBeforeThePatienceEnds() {
    roundTrip = 1;
    watch.begin(nanos(LIMIT), nanos(40_000), 0);
    hearAt(39_000);
    assertEquals(Verdict.LOST, until(100_000));
    assertEquals(79_000, now);
  }
}
