package io.natrium.jetstream.consumer.receiver;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.config.AckPolicy;
import io.natrium.jetstream.consumer.delivery.Fixture;
import io.natrium.jetstream.consumer.protocol.Inboxes;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The flow control of a mirror's or source's consumer, on a simulated link. Times are in ms. */
class CopyWindowTest {

  private record Answer(double at, String subject) {}

  /** How long a transfer took, and the longest and the last wait of a message for the link. */
  private record Transfer(double millis, double longestQueue, double lastQueue) {}

  private final Fixture it = new Fixture();

  private void subscribe(AckPolicy acks) {
    it.consumer(
        config ->
            config
                .deliverSubject("to")
                .sourcing(true)
                .ackPolicy(acks)
                .ackWait(Duration.ZERO)
                .flowControl(true)
                .idleHeartbeat(Duration.ofSeconds(1)));
    it.inboxes.open("to");
    it.consumer.subscribers().checkInterest(it.now);
  }

  private void store(int count, int size) {
    String payload = "x".repeat(size);
    for (int i = 0; i < count; i++) {
      it.publish("s.a", payload);
    }
  }

  private static boolean isQuestion(Inboxes.Got got) {
    return got.reply().startsWith("$JS.FC.");
  }

  private List<String> questions() {
    it.run();
    return it.inboxes.take("to").stream()
        .filter(CopyWindowTest::isQuestion)
        .map(Inboxes.Got::reply)
        .toList();
  }

  private Transfer transfer(int count, double bytesPerMilli, int roundTrip) {
    Deque<Answer> answers = new ArrayDeque<>();
    double free = 0;
    double longestQueue = 0;
    double lastQueue = 0;
    it.run();
    for (int now = 0, left = count; left > 0; now++, it.pass(1)) {
      assertTrue(now < 600_000, "it has stalled");
      while (!answers.isEmpty() && answers.peek().at() <= now) {
        it.consumer.flowed(answers.remove().subject(), 0, 0, it.now);
        it.run();
      }
      for (Inboxes.Got got : it.inboxes.take("to")) {
        if (!got.payload().isEmpty()) {
          left--;
          lastQueue = free - now;
          longestQueue = Math.max(longestQueue, lastQueue);
        }
        free = Math.max(free, now) + (got.payload().length() + 100) / bytesPerMilli;
        if (isQuestion(got)) {
          answers.add(new Answer(free + roundTrip, got.reply()));
        }
      }
    }
    return new Transfer(free, longestQueue, lastQueue);
  }

  private int deliveredToNextCopy() {
    it.inboxes.close("to");
    it.consumer.subscribers().checkInterest(it.now);
    it.inboxes.open("to");
    it.consumer.subscribers().checkInterest(it.now);
    it.run();
    return it.inboxes.take("to").stream().mapToInt(got -> got.payload().length()).sum();
  }

  @Test
  void copyThatCannotAnswerGetsTwoMegabytesFromEachFurtherConsumer() {
    subscribe(AckPolicy.NONE);
    store(2000, 3900);
    assertFalse(questions().isEmpty());
    assertTrue(deliveredToNextCopy() > 2_000_000);
    assertTrue(deliveredToNextCopy() > 2_000_000);
  }

  @Test
  void copyThatHasAnsweredBeginsSmallAgain() {
    subscribe(AckPolicy.NONE);
    store(2000, 3900);
    it.consumer.flowed(questions().get(0), 0, 0, it.now);
    questions();
    assertTrue(deliveredToNextCopy() < 40_000);
  }

  @Test
  void fillsAThinLinkAndKeepsItsQueueShort() {
    subscribe(AckPolicy.NONE);
    store(2000, 3900);
    Transfer seen = transfer(2000, 250, 600);
    assertTrue(seen.millis() < 1.15 * 32_000, seen.toString());
    assertTrue(seen.longestQueue() < 1400, seen.toString());
  }

  @Test
  void largeMessagesKeepTheLinkBusyAndTheWindowShrinksBehindThem() {
    subscribe(AckPolicy.NONE);
    store(4, 1_000_000);
    store(750, 3900);
    Transfer seen = transfer(754, 125, 300);
    assertTrue(seen.millis() < 1.15 * 56_000, seen.toString());
    assertTrue(seen.longestQueue() < 8000 + 1400, "one message may wait for another: " + seen);
    assertTrue(seen.lastQueue() < 1400, seen.toString());
  }

  @Test
  void fillsALinkWhoseRoundTripTakesSeconds() {
    subscribe(AckPolicy.NONE);
    store(3000, 3900);
    Transfer seen = transfer(3000, 125, 2000);
    assertTrue(seen.millis() < 1.25 * 96_000, seen.toString());
  }

  @Test
  void opensAtOnceOnAFastLink() {
    subscribe(AckPolicy.NONE);
    store(2000, 9900);
    Transfer seen = transfer(2000, 500_000, 1);
    assertTrue(seen.millis() < 50, seen.toString());
  }

  @Test
  void aLaterAnswerConfirmsTheEarlierQuestions() {
    subscribe(AckPolicy.NONE);
    store(100, 1000);
    List<String> open = questions();
    assertTrue(open.size() > 2, open.toString());
    PushSubscribers subscribers = it.consumer.subscribers();
    assertFalse(subscribers.isReady());
    assertTrue(subscribers.answered(open.get(1), it.now));
    assertFalse(subscribers.answered(open.get(0), it.now));
    assertFalse(subscribers.answered(open.get(1), it.now));
    assertFalse(subscribers.answered("$JS.FC.S.C.z000", it.now), "it was never asked");
    assertFalse(subscribers.answered("$JS.FC.S.C.?000", it.now));
    assertTrue(subscribers.answered(open.get(2), it.now));
  }

  @Test
  void heartbeatNamesTheNewestQuestion() {
    subscribe(AckPolicy.NONE);
    store(100, 1000);
    List<String> open = questions();
    it.pass(1000);
    String heartbeat = it.inboxes.texts("to").get(0);
    assertTrue(heartbeat.endsWith("Stalled: " + open.get(open.size() - 1)), heartbeat);
  }

  @Test
  void eachAnswerAcknowledgesItsPart() {
    subscribe(AckPolicy.FLOW_CONTROL);
    store(3, 10_000);
    List<String> open = questions();
    it.consumer.flowed(open.get(0), 1, 1, it.now);
    assertEquals(List.of("settled 1"), it.takeEvents());
    it.consumer.flowed(open.get(2), 3, 3, it.now);
    assertEquals(List.of("settled 2", "settled 3"), it.takeEvents());
  }

  @Test
  void aResetDoesNotWaitForTheFormerAnswers() {
    subscribe(AckPolicy.FLOW_CONTROL);
    store(100, 1000);
    List<String> former = questions();
    it.consumer.reset(1);
    assertFalse(questions().isEmpty());
    assertFalse(it.consumer.subscribers().answered(former.get(0), it.now));
  }
}
