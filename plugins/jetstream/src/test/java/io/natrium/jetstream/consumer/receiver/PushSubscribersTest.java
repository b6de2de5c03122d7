package io.natrium.jetstream.consumer.receiver;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.config.AckPolicy;
import io.natrium.jetstream.consumer.delivery.Fixture;
import io.natrium.jetstream.consumer.protocol.Inboxes;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Push consumers: interest, heartbeats, flow control, rate. */
class PushSubscribersTest {

  private final Fixture it = new Fixture();

  private void subscribe() {
    it.inboxes.open("to");
    it.consumer.subscribers().checkInterest(it.now);
    it.run();
  }

  @Test
  void deliversWhileSomebodyIsSubscribed() {
    it.consumer(config -> config.deliverSubject("to")).publish("s.a", "1", "2");
    it.run();
    assertEquals("a subscriber of to", it.consumer.waitsFor(it.now));
    subscribe();
    assertEquals(List.of("1", "2"), it.inboxes.texts("to"));
    it.inboxes.close("to");
    it.publish("s.a", "3").run();
    assertFalse(it.consumer.subscribers().isActive());
    subscribe();
    assertEquals(List.of("3"), it.inboxes.texts("to"));
  }

  @Test
  void refusesPullRequests() {
    it.consumer(config -> config.deliverSubject("to"));
    assertEquals(List.of("409 Consumer is push based"), it.inboxes.texts(it.pull("1")));
  }

  @Test
  void showsThatItLivesWhenNothingElseDoes() {
    it.consumer(config -> config.deliverSubject("to").idleHeartbeat(Duration.ofMillis(100)));
    subscribe();
    it.pass(50);
    it.publish("s.a", "1").run();
    it.pass(99);
    assertEquals(List.of("1"), it.inboxes.texts("to"));
    it.pass(1);
    it.pass(100);
    String heartbeat = "100 Idle Heartbeat | Nats-Last-Consumer: 1 | Nats-Last-Stream: 1";
    assertEquals(List.of(heartbeat, heartbeat), it.inboxes.texts("to"));
  }

  @Test
  void waitsForTheAnswerToFlowControl() {
    it.consumer(
        config ->
            config
                .deliverSubject("to")
                .ackPolicy(AckPolicy.NONE)
                .flowControl(true)
                .idleHeartbeat(Duration.ofMillis(100)));
    subscribe();
    String large = "x".repeat(600_000);
    it.publish("s.a", large, large, large, large, large, large).run();
    List<Inboxes.Got> got = it.inboxes.take("to");
    assertEquals(5, got.size());
    Inboxes.Got question = got.get(2);
    assertEquals("100 FlowControl Request", question.text());
    assertEquals("an answer to flow control", it.consumer.waitsFor(it.now));
    it.pass(100);
    assertEquals(
        "100 Idle Heartbeat | Nats-Last-Consumer: 4 | Nats-Last-Stream: 4 | Nats-Consumer-Stalled: "
            + question.reply(),
        it.inboxes.texts("to").get(0));
    it.consumer.flowed("$JS.FC.S.C.else", 0, 0, it.now);
    it.run();
    assertEquals(List.of(), it.inboxes.texts("to"));
    it.consumer.flowed(question.reply(), 0, 0, it.now);
    it.run();
    assertTrue(it.inboxes.take("to").size() >= 2);
  }

  @Test
  void takesAnswersToFlowControlForAcknowledgements() {
    it.consumer(
        config ->
            config
                .deliverSubject("to")
                .ackPolicy(AckPolicy.FLOW_CONTROL)
                .ackWait(Duration.ZERO)
                .maxAckPending(2)
                .flowControl(true)
                .idleHeartbeat(Duration.ofSeconds(1)));
    subscribe();
    it.publish("s.a", "1", "2", "3").run();
    List<Inboxes.Got> got = it.inboxes.take("to");
    assertEquals("100 FlowControl Request", got.get(2).text());
    it.consumer.flowed(got.get(2).reply(), 2, 2, it.now);
    it.run();
    assertEquals(List.of("3"), it.inboxes.texts("to"));
    assertEquals(List.of("settled 1", "settled 2"), it.takeEvents());
  }

  @Test
  void keepsToItsRate() {
    it.consumer(config -> config.deliverSubject("to").rateLimitBps(8 << 20));
    subscribe();
    String half = "x".repeat((1 << 19) - 3);
    it.publish("s.a", half, half, half, half).run();
    assertEquals(2, it.inboxes.take("to").size(), "as much at once as the largest message");
    assertEquals("rate_limit_bps", it.consumer.waitsFor(it.now));
    it.pass(499);
    assertEquals(0, it.inboxes.take("to").size());
    it.pass(1);
    assertEquals(1, it.inboxes.take("to").size());
    it.pass(500);
    assertEquals(1, it.inboxes.take("to").size());
  }

  @Test
  void asksAgainAfterAMessageThatIsLargerThanTheWindow() {
    it.consumer(
        config ->
            config.deliverSubject("to").flowControl(true).idleHeartbeat(Duration.ofSeconds(1)));
    subscribe();
    it.publish("s.a", "x".repeat(1_500_000), "x".repeat(5_000_000), "last").run();
    it.consumer.flowed(it.inboxes.take("to").get(1).reply(), 0, 0, it.now);
    it.consumer.flowed(it.inboxes.take("to").get(0).reply(), 0, 0, it.now);
    it.run();
    assertEquals(List.of("last"), it.inboxes.texts("to"));
  }

  @Test
  void settlesNothingForAnAnswerThatSpeaksOfAFormerStream() {
    it.consumer(
        config ->
            config
                .deliverSubject("to")
                .ackPolicy(AckPolicy.FLOW_CONTROL)
                .ackWait(Duration.ZERO)
                .maxAckPending(1)
                .flowControl(true)
                .idleHeartbeat(Duration.ofSeconds(1)));
    subscribe();
    it.publish("s.a", "1").run();
    it.consumer.flowed(it.inboxes.take("to").get(1).reply(), 1, 500, it.now);
    it.run();
    assertEquals(List.of(), it.takeEvents());
  }
}
