package io.natrium.shared.flow;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Senders share one link, which has a rate, a delay and a queue without a limit. */
class LinkWindowTest {

  private static final long MS = 1_000_000;
  private static final long SECOND = 1000 * MS;
  private static final long QUEUE = 700 * MS;
  private static final long INITIAL = 32 << 10;
  private static final long MAX = 32 << 20;

  private record Answer(long at, long id, Sender sender) {}

  private final class Sender {
    final LinkWindow window = new LinkWindow(LinkWindow.STEP, INITIAL, MAX, QUEUE);
    long bytes;
    boolean hasData = true;

    void run() {
      probeIfDue();
      while (hasData && window.isOpen()) {
        send(messageBytes);
      }
    }

    void send(long size) {
      window.sent(size, now);
      bytes += size;
      freeAt = Math.max(freeAt, now) + time(size);
      busy += time(size);
      longestQueue = Math.max(longestQueue, freeAt - now);
      probeIfDue();
    }

    void probeIfDue() {
      if (window.wantsProbe()) {
        window.probed(++ids, now);
        answers.add(new Answer(outsidePause(Math.max(freeAt, now) + rtt), ids, this));
      }
    }
  }

  private final PriorityQueue<Answer> answers =
      new PriorityQueue<>(Comparator.comparingLong(Answer::at).thenComparingLong(Answer::id));
  private final List<Sender> senders = new ArrayList<>();
  private double mbit = 20;
  private long rtt = 60 * MS;
  private long messageBytes = 4000;
  private long now = 1000 * SECOND;
  private long cycle;
  private long freeAt;
  private long busy;
  private long longestQueue;
  private long ids;

  private long time(long bytes) {
    return (long) (bytes * 8000 / mbit);
  }

  /** The peer runs only for the first tenth of each cycle. */
  private long outsidePause(long time) {
    return cycle == 0 || time % cycle < cycle / 10 ? time : time - time % cycle + cycle;
  }

  private Sender start() {
    Sender sender = new Sender();
    senders.add(sender);
    sender.run();
    return sender;
  }

  /** Returns the part of the time for which the senders have given the link work. */
  private double pass(long time) {
    long end = now + time;
    busy = Math.max(0, freeAt - now);
    longestQueue = 0;
    senders.forEach(each -> each.bytes = 0);
    while (!answers.isEmpty() && answers.peek().at() <= end) {
      Answer answer = answers.poll();
      now = answer.at();
      answer.sender().window.answered(answer.id(), now);
      answer.sender().run();
    }
    now = end;
    return (double) (busy - Math.max(0, freeAt - now)) / time;
  }

  private void assertQueueBelow(long limit) {
    assertTrue(longestQueue < limit, longestQueue / MS + " ms, against " + limit / MS);
  }

  private void assertUses(double part, long time) {
    double used = pass(time);
    assertTrue(used > part, "used " + used);
  }

  static Stream<Arguments> links() {
    List<Arguments> all = new ArrayList<>();
    for (double mbit : new double[] {0.256, 2, 20, 200}) {
      for (long rtt : new long[] {1, 60, 300, 600}) {
        for (long bytes : new long[] {4000, 64_000, 1_000_000}) {
          for (int senders : new int[] {1, 4, 32}) {
            all.add(Arguments.of(mbit, rtt, bytes, senders));
          }
        }
      }
    }
    return all.stream();
  }

  @ParameterizedTest
  @MethodSource("links")
  void fillsTheLinkAndKeepsItsQueueShort(double rate, long delay, long bytes, int count) {
    mbit = rate;
    rtt = delay * MS;
    messageBytes = bytes;
    for (int i = 0; i < count; i++) {
      start();
      pass(SECOND);
    }
    long turn = count * time(bytes + 2 * LinkWindow.STEP);
    pass(60 * SECOND + 20 * turn);
    assertUses(0.9, 120 * SECOND + 20 * turn);
    assertQueueBelow((count == 1 ? 2 * Math.max(rtt, QUEUE / 5) : 4 * QUEUE) + 3 * turn);
  }

  @Test
  void latecomerGetsItsShareAndLeavesOne() {
    Sender first = start();
    pass(5 * SECOND);
    Sender second = start();
    pass(30 * SECOND);
    pass(60 * SECOND);
    double ratio = (double) first.bytes / second.bytes;
    assertTrue(ratio > 0.5 && ratio < 2, "ratio " + ratio);
  }

  @Test
  void followsLinkThatBecomesLonger() {
    rtt = MS;
    start();
    pass(3 * SECOND);
    rtt = 600 * MS;
    pass(8 * SECOND);
    assertUses(0.9, 10 * SECOND);
  }

  @Test
  void followsLinkThatBecomesThinner() {
    mbit = 200;
    start();
    pass(3 * SECOND);
    mbit = 2;
    pass(20 * SECOND);
    assertUses(0.9, 30 * SECOND);
    assertQueueBelow(QUEUE / 2);
  }

  @ParameterizedTest
  @ValueSource(longs = {100, 300})
  void goesOnWithPeerThatIsMostlyPaused(long cycleMillis) {
    mbit = 400;
    rtt = MS;
    cycle = cycleMillis * MS;
    start();
    pass(3 * SECOND);
    assertUses(0.4, 60 * SECOND);
  }

  @Test
  void startsAgainAfterPause() {
    mbit = 1000;
    Sender sender = start();
    pass(3 * SECOND);
    sender.hasData = false;
    pass(3 * SECOND);
    mbit = 2;
    sender.hasData = true;
    longestQueue = 0;
    sender.run();
    assertQueueBelow(time(INITIAL + 2 * messageBytes));
    assertUses(0.9, 10 * SECOND);
    assertQueueBelow(QUEUE);
  }

  @Test
  void trickleProvesNoRate() {
    rtt = 5 * MS;
    Sender sender = new Sender();
    sender.hasData = false;
    for (int i = 0; i < 10_000; i++) {
      sender.send(1000);
      pass(50 * MS);
    }
    assertTrue(sender.window.size() < 2 * INITIAL, "size " + sender.window.size());
  }

  @Test
  void closesForSilentReceiverHoweverSlowlyItIsFed() {
    LinkWindow window = new LinkWindow(LinkWindow.STEP, INITIAL, MAX, QUEUE);
    for (int i = 0; i < 1000 && window.isOpen(); i++) {
      now += 10 * SECOND;
      window.sent(1000, now);
      if (window.wantsProbe()) {
        window.probed(++ids, now);
      }
    }
    assertFalse(window.isOpen());
    assertTrue(window.inFlight() < 2 * INITIAL);
  }

  @Test
  void laterAnswerMakesUpForLostOnes() {
    Sender sender = start();
    assertFalse(sender.window.isOpen());
    sender.window.probed(++ids, now);
    sender.window.answered(ids, now + rtt);
    assertEquals(0, sender.window.inFlight());
  }

  @Test
  void sendsNoSecondMessageBeyondItsMaximum() {
    LinkWindow window = new LinkWindow(LinkWindow.STEP, INITIAL, INITIAL, QUEUE);
    window.probed(1, now);
    window.answered(1, now + rtt);
    window.sent(INITIAL, now + rtt);
    assertFalse(window.isOpen());
  }

  @Test
  void staysBelowItsMaximum() {
    mbit = 100_000;
    messageBytes = 64_000;
    Sender sender = start();
    pass(2 * SECOND);
    assertEquals(MAX, sender.window.size());
  }
}
