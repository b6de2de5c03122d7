package io.natrium.jetstream.stream;

import static io.natrium.jetstream.stream.StreamFixture.SECOND;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.config.Discard;
import io.natrium.jetstream.config.Retention;
import io.natrium.jetstream.config.Storage;
import io.natrium.jetstream.messages.Resident;
import io.natrium.jetstream.messages.StoredMessages;
import io.natrium.jetstream.messages.StreamMessages;
import io.natrium.spi.session.Message;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What a stream decides, also about what is in flight, and how records change it. */
class StreamTest {

  @Test
  void shouldAnswerInOrderOnceAllIsStored() {
    StreamFixture it = new StreamFixture(config -> config.duplicateWindow(Duration.ofMinutes(2)));
    it.publish("a", "s.1", "Nats-Msg-Id", "one");
    it.publish("b", "s.1", "Nats-Expected-Stream", "other");
    it.publish("c", "s.1", "Nats-Msg-Id", "one");
    it.publish("d", "s.1");
    assertEquals("", it.answer());
    assertEquals("", it.messages());
    it.log.store();
    assertEquals("a 1 b error 10060 c 1,\"duplicate\": true d 2", it.answer());
    assertEquals("1 2", it.messages());
  }

  @Test
  void shouldCompareWithWhatIsInFlight() {
    StreamFixture it = new StreamFixture(config -> config);
    it.publish("a", "s.1");
    it.publish("b", "s.1", "Nats-Expected-Last-Subject-Sequence", "0");
    it.publish("c", "s.1", "Nats-Expected-Last-Subject-Sequence", "1");
    it.publish("d", "s.2", "Nats-Expected-Last-Sequence", "2");
    it.publish("e", "s.2", "Nats-Expected-Last-Sequence", "2");
    it.log.store();
    assertEquals("a 1 b error 10071 c 2 d 3 e error 10071", it.answer());
  }

  @Test
  void shouldForgetWhatCouldNotBeStored() {
    StreamFixture it = new StreamFixture(config -> config.duplicateWindow(Duration.ofMinutes(2)));
    it.store("s.1", "Nats-Msg-Id", "old");
    it.publish("a", "s.1", "Nats-Msg-Id", "new");
    it.publish("b", "s.2");
    it.log.reject();
    assertEquals("a error 10023 b error 10023", it.answer());
    assertEquals("1,\"duplicate\": true", it.store("s.1", "Nats-Msg-Id", "old"));
    assertEquals("2", it.store("s.1", "Nats-Msg-Id", "new", "Nats-Expected-Last-Msg-Id", "old"));
    assertEquals("3", it.store("s.2", "Nats-Expected-Last-Subject-Sequence", "0"));
    assertEquals(2, it.stream.messages().subjects().size());
  }

  @Test
  void shouldWaitWhereALimitDependsOnWhatIsInFlight() {
    StreamFixture it = new StreamFixture(config -> config.maxMsgs(2).discard(Discard.NEW));
    assertTrue(it.publish("a", "s.1"));
    assertTrue(it.publish("b", "s.1"));
    assertFalse(it.publish("c", "s.1"));
    it.log.store();
    assertTrue(it.publish("c", "s.1"));
    assertEquals("a 1 b 2 c error 10077", it.answer());
  }

  @Test
  void shouldKeepEachSubjectWithinItsLimit() {
    StreamFixture it = new StreamFixture(config -> config.maxMsgsPerSubject(2));
    for (int i = 0; i < 9; i++) {
      it.publish("a", "s." + i % 3);
    }
    it.log.store();
    assertEquals("4 5 6 7 8 9", it.messages());
    it.stream.messages().remove(9, false);
    it.store("s.2");
    assertEquals("4 5 6 7 8 10", it.messages());
  }

  @Test
  void shouldExpireMessagesByAgeAndByTheirOwnTime() {
    StreamFixture it =
        new StreamFixture(config -> config.maxAge(Duration.ofSeconds(10)).allowMsgTtl(true));
    it.store("s.1");
    it.store("s.2", "Nats-TTL", "never");
    it.store("s.3", "Nats-TTL", "2s");
    it.pass(3 * SECOND);
    assertEquals("1 2", it.messages());
    it.store("s.4");
    it.pass(8 * SECOND);
    assertEquals("2 4", it.messages());
    it.pass(8 * SECOND);
    assertEquals("2", it.messages());
    assertEquals(it.stream.messages().bytes(), it.usage.get(Storage.FILE));
  }

  @Test
  void shouldLeaveAMarkerForTheLastMessageOfASubject() {
    StreamFixture it =
        new StreamFixture(
            config ->
                config
                    .maxAge(Duration.ofSeconds(10))
                    .allowMsgTtl(true)
                    .allowRollupHdrs(true)
                    .subjectDeleteMarkerTtl(Duration.ofSeconds(60)));
    it.store("s.1");
    it.store("s.1");
    it.store("s.2", "KV-Operation", "PURGE");
    it.pass(11 * SECOND);
    assertEquals("4", it.messages());
    it.pass(11 * SECOND);
    assertEquals("", it.messages());
  }

  @Test
  void shouldRollUpAllSubjectsThatAWildcardStandsFor() {
    StreamFixture it = new StreamFixture(config -> config.allowRollupHdrs(true));
    it.store("s.1");
    it.store("s.2");
    it.store("s.2.x");
    it.store("s.*", "Nats-Rollup", "sub");
    assertEquals("3 4", it.messages());
  }

  @Test
  void shouldTakeASequenceForAMessageThatNobodyWants() {
    StreamFixture it = new StreamFixture(config -> config.retention(Retention.INTEREST));
    assertEquals("1", it.store("s.1"));
    assertEquals("2", it.store("s.1"));
    assertEquals("", it.messages());
    assertEquals(2, it.stream.messages().lastSequence());
  }

  @Test
  void shouldGoOnBehindAPurgeThatSkipsSequences() {
    StreamFixture it = new StreamFixture(config -> config);
    it.store("s.1");
    it.publish("a", "s.1");
    it.stream.changes().purge(new AccountStreams.Purge("", 100, 0), 0, it.now);
    it.publish("b", "s.1");
    it.log.store();
    assertEquals("a 2 b 100", it.answer());
    assertEquals("100", it.messages());
  }

  @Test
  void shouldKeepWithinTheBytesOfTheAccount() {
    StreamFixture it = new StreamFixture(config -> config);
    it.mostBytes = 100;
    it.now += 2 * SECOND;
    assertEquals("1", it.store("s.1"));
    assertEquals("2", it.store("s.1"));
    assertEquals("error 10002", it.store("s.1"));
    it.stream.changes().purge(new AccountStreams.Purge("", 0, 0), 0, it.now);
    it.log.store();
    assertEquals("3", it.store("s.1"));
  }

  @Test
  void shouldRemoveWhatConsumersHaveSettled() {
    StreamFixture it = new StreamFixture(config -> config.retention(Retention.WORKQUEUE));
    for (int i = 0; i < 5; i++) {
      it.store("s.1");
    }
    it.stream.messages().queries().settled(4);
    it.stream.messages().queries().settled(2);
    assertEquals("1 3 5", it.messages());
    it.stream.writeSettled(it.now);
    it.stream.messages().queries().settled(3);
    it.log.reject();
    it.stream.writeSettled(it.now);
    it.log.store();
    assertEquals("1 5", it.messages());
    assertEquals(86, it.usage.get(Storage.FILE));
  }

  @Test
  void shouldFindASubjectThatWasInFlightWhileAFilterLookedAtAllSubjects() {
    StreamFixture on = new StreamFixture(config -> config);
    for (int i = 0; i < 10; i++) {
      on.store("s.old");
    }
    on.publish("r", "s.new");
    StreamMessages messages = on.stream.messages();
    StoredMessages.Filter filter = messages.queries().consumerFilter(List.of("s.*"));
    for (int i = 1; i <= 10; i++) {
      assertEquals(i, Resident.next(messages.queries(), i, filter));
    }
    on.log.store();
    assertEquals(11, Resident.next(messages.queries(), 11, filter));
  }

  @Test
  void shouldGiveEachMessageATimeOfItsOwn() {
    StreamFixture on = new StreamFixture(config -> config);
    on.publish("r", "s.a");
    on.store("s.a");
    assertEquals(
        2,
        Resident.finish(
            on.stream.messages().queries().firstSince(on.stream.messages().lastTime())));
  }

  @Test
  void shouldLetAKeyBeDeletedInAFullBucket() {
    StreamFixture on =
        new StreamFixture(config -> config.maxBytes(50).maxMsgsPerSubject(5).discard(Discard.NEW));
    on.store("s.a");
    byte[] marker = "NATS/1.0\r\nKV-Operation: DEL\r\n\r\n".getBytes(UTF_8);
    for (String key : List.of("s.a", "s.absent")) {
      on.stream.publish(Message.of(key, "r", marker, new byte[0]), on.now, on.answers);
      on.log.store();
    }
    assertEquals("2 r error 10077", on.answer());
    assertEquals("error 10077", on.store("s.a", "KV-Operation", "DEL"), "it has a payload");
  }

  @Test
  void shouldRejectPublishesWhileItsSubjectsFillTheHeap() {
    StreamFixture on = new StreamFixture(config -> config);
    on.usage.heap().add(on.usage.heap().limit() - (32 << 10));
    for (int i = 0; i < 1500; i++) {
      on.store("s." + i);
    }
    assertEquals("error 10023", on.store("s.more"));
    on.stream.changes().purge(new AccountStreams.Purge("", 0, 0), 0, on.now);
    on.log.store();
    assertEquals(Long.toString(on.stream.lastGiven() + 1), on.store("s.more"));
  }
}
