package io.natrium.jetstream.consumer.delivery;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.config.AckPolicy;
import io.natrium.jetstream.config.ConsumerConfig;
import io.natrium.jetstream.consumer.filter.FilterGroup;
import io.natrium.jetstream.consumer.protocol.Inboxes;
import io.natrium.jetstream.consumer.state.ConsumerState;
import io.natrium.jetstream.consumer.state.Progress;
import io.natrium.shared.log.Packed;
import io.natrium.spi.session.HeaderBlock;
import io.natrium.spi.session.Message;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** What becomes of messages that are given up where the consumer names a stream for them. */
class DeadLettersTest {

  private static final String STORED = "{\"stream\":\"DEAD\",\"seq\":1}";
  private static final String FULL =
      "{\"error\":{\"code\":503,\"err_code\":10077,\"description\":\"maximum messages exceeded\"},"
          + "\"stream\":\"DEAD\",\"seq\":0}";

  private final Fixture it = new Fixture();

  private static ConsumerConfig.Builder withStream(ConsumerConfig.Builder config) {
    return config.maxDeliver(2).metadata(Map.of("natrium.dead_letter", "DEAD"));
  }

  private void begin() {
    it.inboxes.open("DEAD");
    it.consumer(DeadLettersTest::withStream);
  }

  private long ackPending() {
    return it.consumer.state().pending().size();
  }

  private List<Inboxes.Got> letters() {
    return it.inboxes.take("DEAD");
  }

  @Test
  void publishesWhatWasDeliveredAsOftenAsAllowed() {
    begin();
    byte[] headers =
        "NATS/1.0\r\nMine: a\r\nNats-Rollup: all\r\nNats-Msg-Id: 7\r\n\r\n".getBytes(UTF_8);
    it.stream.store(Message.of("s.a", null, headers, "1".getBytes(UTF_8)), it.now);
    it.consumer.upcoming().group().onStored(it.stream.last);
    it.fetch(1);
    it.pass(1000);
    it.fetch(1);
    it.pass(999);
    assertEquals(List.of(), letters());
    it.pass(2);
    Inboxes.Got letter = letters().get(0);
    assertEquals("s.a", letter.subject());
    assertEquals("1", letter.payload());
    assertEquals(
        "NATS/1.0\r\nMine: a\r\nNats-Msg-Id: S.C.1."
            + Fixture.START
            + "\r\nNats-Stream: S\r\nNats-Subject: s.a\r\nNats-Sequence: 1"
            + "\r\nNatrium-Consumer: C\r\nNatrium-Deliveries: 2"
            + "\r\nNatrium-Reason: max_deliver\r\nNatrium-Msg-Id: 7\r\n\r\n",
        letter.headers());
    assertEquals(1, ackPending());
    assertEquals(List.of(), it.takeEvents(), "it is not given up before the stream has it");
    it.answer(letter, STORED);
    assertEquals(0, ackPending());
    assertEquals(List.of("given up 1 after 2", "settled 1"), it.takeEvents());
    assertEquals(List.of(), it.fetch(1));
  }

  @Test
  void publishesOnceTheMessageIsLoaded() {
    begin();
    it.consumer.upcoming().group().onStored(it.stream.store("s.a", "1", it.now));
    it.fetch(1);
    it.pass(1000);
    it.fetch(1);
    it.stream.isCold = () -> true;
    it.pass(5000);
    assertEquals(List.of(), letters());
    it.stream.isCold = () -> false;
    it.stream.endLoad();
    it.pass(1);
    assertEquals("1", letters().get(0).payload());
  }

  @Test
  void publishesWhatAClientTerminates() {
    begin();
    it.publish("s.a", "1", "2");
    List<Inboxes.Got> messages = it.fetch(2);
    assertTrue(it.answer(messages.get(0), "+TERM bad\r\norder"), "understood");
    it.answer(messages.get(0), "-NAK");
    it.answer(messages.get(1), "+TERM");
    List<Inboxes.Got> letters = letters();
    assertEquals("terminated: bad  order", reason(letters.get(0)));
    assertEquals("terminated", reason(letters.get(1)));
    assertEquals(List.of(), it.fetch(1));
    it.answer(letters.get(0), STORED);
    assertEquals(List.of("terminated 1 bad  order", "settled 1"), it.takeEvents());
  }

  private static String reason(Inboxes.Got letter) {
    return HeaderBlock.value(letter.headers(), "Natrium-Reason");
  }

  @Test
  void triesAgainUntilTheStreamHasIt() {
    begin();
    it.publish("s.a", "1");
    it.answer(it.fetch(1).get(0), "+TERM");
    Inboxes.Got first = letters().get(0);
    it.answer(first, FULL);
    assertEquals(List.of("held DEAD: maximum messages exceeded"), it.takeEvents());
    it.pass(999);
    assertEquals(List.of(), letters());
    it.pass(1);
    Inboxes.Got second = letters().get(0);
    assertEquals(first, second);
    it.pass(5000);
    assertEquals(List.of("held DEAD: no acknowledgement"), it.takeEvents());
    it.inboxes.close("DEAD");
    it.pass(1000);
    assertEquals(List.of("held DEAD: stream not found"), it.takeEvents());
    assertEquals(1, ackPending());
    it.inboxes.open("DEAD");
    it.pass(1000);
    it.answer(letters().get(0), STORED);
    assertEquals(List.of("held ", "terminated 1 ", "settled 1"), it.takeEvents());
  }

  @Test
  void goesOnWhereItWasAfterARestart() {
    begin();
    it.publish("s.a", "1", "2", "3");
    List<Inboxes.Got> messages = it.fetch(3);
    Packed before = new Packed();
    it.consumer.state().write(before);
    it.answer(messages.get(1), "+TERM twice");
    it.answer(messages.get(0), "+TERM");
    it.answer(messages.get(2), "+ACK");
    letters();
    Packed steps = it.consumer.state().progress().finish();
    ConsumerState played = read(before);
    Progress.play(new Packed(steps.bytes(), 0, steps.position()), played);
    Packed after = new Packed();
    played.write(after);
    FilterGroup group = new FilterGroup(List.of(), it.stream.filter(List.of()));
    ConsumerConfig config = it.consumer.config();
    it.consumer = new Consumer(it.context(), "C", config, it.now, read(after), group, it.now);
    it.run();
    assertEquals(
        List.of("terminated", "terminated: twice"),
        letters().stream().map(DeadLettersTest::reason).toList());
    assertEquals(List.of(), it.fetch(1));
  }

  private static ConsumerState read(Packed written) {
    return new ConsumerState(
        AckPolicy.EXPLICIT, new Packed(written.bytes(), 0, written.position()));
  }

  @Test
  void waitsForNoAnswerToWhatAClientHasAcknowledged() {
    begin();
    it.publish("s.a", "1");
    Inboxes.Got message = it.fetch(1).get(0);
    it.answer(message, "+TERM");
    Inboxes.Got letter = letters().get(0);
    it.answer(message, "+ACK");
    it.answer(letter, STORED);
    it.pass(6000);
    assertEquals(List.of("settled 1"), it.takeEvents());
  }

  @Test
  void leavesOutWhatIsAcknowledgedOrGoneMeanwhile() {
    begin();
    it.publish("s.a", "1", "2");
    List<Inboxes.Got> messages = it.fetch(2);
    it.inboxes.close("DEAD");
    it.answer(messages.get(0), "+TERM");
    it.answer(messages.get(1), "+TERM");
    it.answer(messages.get(0), "+ACK");
    it.remove(2);
    it.inboxes.open("DEAD");
    it.pass(1000);
    assertEquals(List.of(), letters());
    assertEquals(0, ackPending());
    List<String> events = it.takeEvents();
    assertEquals("held ", events.get(events.size() - 1));
  }
}
