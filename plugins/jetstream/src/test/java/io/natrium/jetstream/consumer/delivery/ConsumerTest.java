package io.natrium.jetstream.consumer.delivery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.config.AckPolicy;
import io.natrium.jetstream.config.DeliverPolicy;
import io.natrium.jetstream.config.ReplayPolicy;
import io.natrium.jetstream.consumer.protocol.Inboxes;
import io.natrium.jetstream.consumer.state.ConsumerState;
import io.natrium.jetstream.consumer.state.Progress;
import io.natrium.shared.log.Packed;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** What a consumer delivers, and what acknowledgements do to it. */
class ConsumerTest {

  private final Fixture it = new Fixture();

  private static List<String> payloads(List<Inboxes.Got> messages) {
    return messages.stream().map(Inboxes.Got::payload).toList();
  }

  private long ackPending() {
    return it.consumer.state().pending().size();
  }

  private String floor() {
    return it.consumer.state().floorNumber() + "/" + it.consumer.state().floorSequence();
  }

  @Test
  void deliversInOrderAndSaysAllInTheReplySubject() {
    it.consumer(config -> config).publish("s.a", "1", "2", "3");
    List<Inboxes.Got> messages = it.fetch(2);
    assertEquals(List.of("1", "2"), payloads(messages));
    assertEquals("$JS.ACK.S.C.1.1.1." + Fixture.START + ".2", messages.get(0).plainReply());
    assertEquals("$JS.ACK.S.C.1.2.2." + Fixture.START + ".1", messages.get(1).plainReply());
    assertEquals(List.of("3"), payloads(it.fetch(5)));
  }

  @Test
  void movesTheFloorOnlyOverAcknowledgedMessages() {
    it.consumer(config -> config).publish("s.a", "1", "2", "3");
    List<Inboxes.Got> messages = it.fetch(3);
    assertTrue(it.answer(messages.get(1), "+ACK"));
    assertEquals("0/0", floor());
    assertTrue(it.answer(messages.get(0), ""));
    assertEquals("2/2", floor());
    assertTrue(it.answer(messages.get(0), "+OK"), "told again that it is known");
    it.answer(messages.get(2), "+ACK");
    assertEquals("3/3", floor());
    assertEquals(List.of("settled 2", "settled 1", "settled 3"), it.takeEvents());
  }

  @Test
  void redeliversWhatIsNotAcknowledgedInTime() {
    it.consumer(config -> config).publish("s.a", "1", "2");
    it.answer(it.fetch(2).get(1), "+ACK");
    it.pass(999);
    assertEquals(List.of(), it.fetch(1));
    it.pass(1);
    List<Inboxes.Got> again = it.fetch(2);
    assertEquals(List.of("1"), payloads(again));
    assertEquals("$JS.ACK.S.C.2.1.3." + Fixture.START + ".0", again.get(0).plainReply());
  }

  @Test
  void redeliversRefusedMessagesAtOnceOrAfterTheirDelay() {
    it.consumer(config -> config).publish("s.a", "1", "2", "3", "4");
    List<Inboxes.Got> messages = it.fetch(3);
    it.answer(messages.get(2), "-NAK");
    it.answer(messages.get(1), "-NAK {\"delay\": 200000000}");
    it.answer(messages.get(0), "-NAK 300ms");
    assertEquals(List.of("3", "4"), payloads(it.fetch(5)));
    it.pass(200);
    assertEquals(List.of("2"), payloads(it.fetch(5)));
    it.pass(100);
    assertEquals(List.of("1"), payloads(it.fetch(5)));
    assertEquals(List.of("refused 3", "refused 2", "refused 1"), it.takeEvents());
  }

  @Test
  void waitsLongerForAClientThatReportsProgress() {
    it.consumer(config -> config).publish("s.a", "1");
    Inboxes.Got message = it.fetch(1).get(0);
    it.pass(900);
    it.answer(message, "+WPI");
    it.pass(900);
    assertEquals(List.of(), it.fetch(1));
    it.pass(100);
    assertEquals(List.of("1"), payloads(it.fetch(1)));
  }

  @Test
  void neverRedeliversATerminatedMessage() {
    it.consumer(config -> config).publish("s.a", "1");
    it.answer(it.fetch(1).get(0), "+TERM no such customer");
    it.pass(5000);
    assertEquals(List.of(), it.fetch(1));
    assertEquals(List.of("settled 1", "terminated 1 no such customer"), it.takeEvents());
    assertEquals("1/1", floor());
  }

  @Test
  void givesUpWhenTheLastDeliveryTimesOut() {
    it.consumer(config -> config.maxDeliver(2)).publish("s.a", "1", "2");
    it.answer(it.fetch(2).get(1), "+ACK");
    it.pass(1000);
    assertEquals(List.of("1"), payloads(it.fetch(1)));
    it.takeEvents();
    it.pass(999);
    assertEquals(List.of(), it.takeEvents());
    assertEquals(1, ackPending());
    it.pass(2);
    assertEquals(List.of("given up 1 after 2"), it.takeEvents());
    assertEquals(0, ackPending());
    assertEquals("0/0", floor());
    assertTrue(it.consumer.state().needs(1), "kept for whoever looks after it");
  }

  @Test
  void givesUpAtOnceWhereNothingIsRedelivered() {
    it.consumer(config -> config.maxDeliver(1)).publish("s.a", "1");
    it.fetch(1);
    it.pass(1000);
    assertEquals(List.of("given up 1 after 1"), it.takeEvents());
  }

  @Test
  void waitsByTheBackoffOfEachDelivery() {
    List<Duration> backoff = List.of(Duration.ofMillis(100), Duration.ofMillis(500));
    it.consumer(config -> config.backoff(backoff)).publish("s.a", "1");
    it.fetch(1);
    it.pass(100);
    assertEquals(1, it.fetch(1).size());
    it.pass(499);
    assertEquals(0, it.fetch(1).size());
    it.pass(1);
    assertEquals(1, it.fetch(1).size());
    it.pass(500);
    assertEquals(4, it.fetch(1).get(0).numbers()[0]);
  }

  @Test
  void stopsAtTheMostMessagesWithoutAnAcknowledgement() {
    it.consumer(config -> config.maxAckPending(2)).publish("s.a", "1", "2", "3", "4");
    String inbox = it.pull("4");
    List<Inboxes.Got> messages = it.inboxes.take(inbox);
    assertEquals(List.of("1", "2"), payloads(messages));
    assertEquals("acknowledgements, max_ack_pending is reached", it.consumer.waitsFor(it.now));
    it.answer(messages.get(1), "+ACK");
    assertEquals(List.of("3"), it.inboxes.texts(inbox));
    it.answer(messages.get(0), "-NAK");
    assertEquals(List.of("1"), it.inboxes.texts(inbox), "redelivered all the same");
  }

  @Test
  void acknowledgesAllBeforeAMessage() {
    it.consumer(config -> config.ackPolicy(AckPolicy.ALL)).publish("s.a", "1", "2", "3");
    List<Inboxes.Got> messages = it.fetch(3);
    it.answer(messages.get(1), "+ACK");
    assertEquals("2/2", floor());
    assertEquals(1, ackPending());
    assertEquals(List.of("settled 1", "settled 2"), it.takeEvents());
    it.pass(1000);
    assertEquals(List.of("3"), payloads(it.fetch(3)));
  }

  @Test
  void expectsNothingWithoutAcknowledgements() {
    it.consumer(config -> config.ackPolicy(AckPolicy.NONE)).publish("s.a", "1", "2");
    it.fetch(2);
    assertEquals(0, ackPending());
    assertEquals("2/2", floor());
    it.pass(5000);
    assertEquals(List.of(), it.fetch(2));
  }

  @Test
  void doesNotBelieveAcknowledgementsOfWhatWasNotDelivered() {
    it.consumer(config -> config).publish("s.a", "1", "2");
    Inboxes.Got message = it.fetch(1).get(0);
    Inboxes.Got forged =
        new Inboxes.Got("s.a", message.plainReply().replace(".1.1.1.", ".1.2.2."), "", "");
    assertFalse(it.answer(forged, "+ACK"));
    assertEquals(List.of("2"), payloads(it.fetch(1)));
  }

  @Test
  void deliversWhatMatchesItsFilters() {
    it.consumer(config -> config.filterSubjects(List.of("s.a", "s.b.*")));
    it.publish("s.a", "1").publish("s.c", "2").publish("s.b.x", "3").publish("s.b", "4");
    List<Inboxes.Got> messages = it.fetch(9);
    assertEquals(List.of("1", "3"), payloads(messages));
    assertEquals(1, messages.get(0).numbers()[4]);
    assertEquals(0, messages.get(1).numbers()[4]);
  }

  @Test
  void beginsWhereItsPolicySays() {
    it.publish("s.a", "1").publish("s.b", "2");
    it.now += 1000 * Fixture.MILLISECOND;
    it.publish("s.a", "3").publish("s.c", "4");
    assertEquals(List.of("1", "2", "3", "4"), all(DeliverPolicy.ALL, ""));
    assertEquals(List.of("4"), all(DeliverPolicy.LAST, ""));
    assertEquals(List.of("3"), all(DeliverPolicy.LAST, "s.a"));
    assertEquals(List.of(), all(DeliverPolicy.NEW, ""));
    assertEquals(List.of("2", "3", "4"), all(DeliverPolicy.LAST_PER_SUBJECT, ""));
    assertEquals(List.of("2", "3", "4"), all(DeliverPolicy.BY_START_SEQUENCE, ""));
    assertEquals(List.of("3", "4"), all(DeliverPolicy.BY_START_TIME, ""));
  }

  private List<String> all(DeliverPolicy policy, String filter) {
    it.consumer(
        config ->
            config
                .deliverPolicy(policy)
                .filterSubject(filter)
                .optStartSeq(2)
                .optStartTime(Optional.of(Instant.ofEpochSecond(1_700_000_001L))));
    List<Inboxes.Got> messages = it.fetch(9);
    for (int i = 0; i < messages.size(); i++) {
      assertEquals(messages.size() - 1 - i, messages.get(i).numbers()[4], "messages left");
    }
    return payloads(messages);
  }

  @Test
  void goesOnWithEveryMessageAfterTheLastOfEachSubject() {
    it.publish("s.a", "1", "2");
    it.consumer(config -> config.deliverPolicy(DeliverPolicy.LAST_PER_SUBJECT));
    it.publish("s.a", "3", "4");
    assertEquals(List.of("2", "3", "4"), payloads(it.fetch(9)));
  }

  @Test
  void replaysMessagesAsTheyWerePublished() {
    it.publish("s.a", "1");
    it.now += 300 * Fixture.MILLISECOND;
    it.publish("s.a", "2");
    it.now += 5000 * Fixture.MILLISECOND;
    it.consumer(config -> config.replayPolicy(ReplayPolicy.ORIGINAL));
    String inbox = it.pull("{\"batch\":9,\"expires\":9000000000}");
    it.publish("s.a", "3");
    assertEquals(List.of("1"), it.inboxes.texts(inbox));
    it.pass(299);
    assertEquals(List.of(), it.inboxes.texts(inbox));
    assertEquals(it.now + Fixture.MILLISECOND, it.consumer.due());
    it.pass(1);
    assertEquals(List.of("2", "3"), it.inboxes.texts(inbox), "new ones come at once");
  }

  @Test
  void leavesPayloadsOutIfAsked() {
    it.consumer(config -> config.headersOnly(true)).publish("s.a", "hello");
    Inboxes.Got message = it.fetch(1).get(0);
    assertEquals("", message.payload());
    assertEquals("NATS/1.0\r\nNats-Msg-Size: 5\r\n\r\n", message.headers());
  }

  @Test
  void countsWhatIsLeftWhileMessagesGo() {
    it.consumer(config -> config).publish("s.a", "1", "2", "3", "4", "5");
    assertEquals(4, it.fetch(1).get(0).numbers()[4]);
    it.remove(1);
    it.remove(3);
    assertEquals(2, it.fetch(1).get(0).numbers()[4]);
    assertEquals(1, it.fetch(1).get(0).numbers()[4]);
  }

  @Test
  void forgetsMessagesThatAreGone() {
    it.consumer(config -> config).publish("s.a", "1", "2", "3", "4");
    it.fetch(3);
    it.remove(2);
    it.consumer.gone().dropAll(it.now);
    assertEquals("[1, 3]", it.consumer.state().pending().toString());
    it.pass(1000);
    it.remove(1);
    assertEquals(List.of("3", "4"), payloads(it.fetch(4)));
    assertEquals(
        List.of(
            "terminated 2 Unacknowledged message was deleted",
            "terminated 1 Unacknowledged message was deleted"),
        it.takeEvents());
  }

  @Test
  void goesOnBehindAPurge() {
    it.consumer(config -> config).publish("s.a", "1", "2", "3");
    it.fetch(1);
    it.stream.messages.clear();
    it.consumer.upcoming().group().onPurged(3);
    it.consumer.onPurged(it.now);
    assertEquals(0, ackPending());
    assertEquals("1/3", floor());
    it.publish("s.a", "4");
    assertEquals(0, it.fetch(1).get(0).numbers()[4]);
  }

  @Test
  void samplesAcknowledgements() {
    it.consumer(config -> config.sampleFreq("50%")).publish("s.a", "1", "2", "3", "4");
    for (Inboxes.Got message : it.fetch(4)) {
      it.pass(10);
      it.answer(message, "+ACK");
    }
    assertEquals(
        List.of("sampled 2 after 20", "sampled 4 after 40"),
        it.takeEvents().stream().filter(each -> each.startsWith("sampled")).toList());
  }

  @Test
  void continuesFromItsRecords() {
    it.consumer(config -> config.maxDeliver(2)).publish("s.a", "1", "2", "3", "4", "5", "6");
    Packed whole = new Packed();
    it.consumer.state().write(whole);
    List<Inboxes.Got> messages = it.fetch(4);
    it.answer(messages.get(1), "+ACK");
    it.pass(1000);
    it.answer(it.fetch(1).get(0), "+WPI");
    it.answer(messages.get(2), "-NAK 5ms");
    it.pass(2000);
    it.fetch(3);
    Packed steps = it.consumer.state().progress().finish();
    ConsumerState copy =
        new ConsumerState(AckPolicy.EXPLICIT, new Packed(whole.bytes(), 0, whole.position()));
    Progress.play(new Packed(steps.bytes(), 0, steps.position()), copy);
    assertEquals(text(it.consumer.state()), text(copy));
  }

  private static String text(ConsumerState state) {
    Packed all = new Packed();
    state.write(all);
    return java.util.Arrays.toString(java.util.Arrays.copyOf(all.bytes(), all.position()));
  }
}
