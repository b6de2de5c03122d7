package io.natrium.jetstream.consumer.receiver;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.natrium.jetstream.config.AckPolicy;
import io.natrium.jetstream.config.PriorityPolicy;
import io.natrium.jetstream.consumer.delivery.Fixture;
import io.natrium.jetstream.consumer.protocol.Inboxes;
import io.natrium.jetstream.consumer.protocol.Status;
import io.natrium.spi.account.ReadLimit;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What becomes of pull requests, with the exact texts that clients look for. */
class PullRequestsTest {

  private static final long SECOND = 1_000_000_000L;

  private final Fixture it = new Fixture();

  private List<String> ask(String body) {
    return it.inboxes.texts(it.pull(body));
  }

  @Test
  void takesNothingANumberOrAnObject() {
    it.consumer(config -> config).publish("s.a", "1", "2", "3", "4", "5");
    assertEquals(List.of("1"), ask(""));
    assertEquals(List.of("2", "3"), ask("2"));
    assertEquals(List.of("4"), ask("{}"));
    assertEquals(List.of("5"), ask("{\"batch\":1}"));
  }

  @Test
  void readsObjectsHoweverTheyAreWritten() {
    it.consumer(config -> config).publish("s.a", "1", "2", "3", "4", "5", "6", "7", "8", "9");
    assertEquals(List.of("1", "2"), ask("{ \"batch\" : 2 , \"no_wait\" : false }"));
    assertEquals(List.of("3", "4"), ask("{\"batch\":2}"));
    assertEquals(List.of("5", "6"), ask("{\n\"b\\u0061tch\": 2, \"else\": [1, {}]\n}"));
    assertEquals(List.of("7"), ask("{\"group\":\"\",\"batch\":1}"));
    assertEquals(List.of("8"), ask("{\"batch\":null}"));
    for (String bad : List.of("{", "{\"batch\":01}", "{\"batch\":1}}", "{\"batch\" 1}", "{,}")) {
      assertEquals(1, ask(bad).stream().filter(each -> each.startsWith("400")).count(), bad);
    }
  }

  @Test
  void answersAtOnceThatThereIsNothing() {
    it.consumer(config -> config);
    assertEquals(List.of("404 No Messages"), ask("{\"no_wait\":true}"));
    it.publish("s.a", "1", "2", "3");
    assertEquals(List.of("1", "2", "3", "404 No Messages"), ask("{\"batch\":5,\"no_wait\":true}"));
  }

  @Test
  void waitsForTheFirstMessageOnlyIfAskedWithBothNoWaitAndExpires() {
    it.consumer(config -> config);
    String inbox = it.pull("{\"batch\":5,\"no_wait\":true,\"expires\":" + SECOND + "}");
    it.pass(500);
    it.publish("s.a", "1").run();
    assertEquals(List.of("1", "404 No Messages"), it.inboxes.texts(inbox));
  }

  @Test
  void endsARequestWithNoWaitThatCannotGoOnWithItsNextHeartbeat() {
    it.consumer(config -> config.maxAckPending(2)).publish("s.a", "1", "2", "3");
    String inbox =
        it.pull(
            "{\"batch\":3,\"no_wait\":true,\"expires\":"
                + SECOND
                + ",\"idle_heartbeat\":"
                + SECOND / 4
                + "}");
    assertEquals(List.of("1", "2"), it.inboxes.texts(inbox));
    it.pass(250);
    assertEquals(List.of("404 No Messages"), it.inboxes.texts(inbox));
  }

  @Test
  void endsARequestWithWhatIsLeftOfIt() {
    it.consumer(config -> config).publish("s.a", "1");
    String inbox = it.pull("{\"batch\":5,\"max_bytes\":1000,\"expires\":" + SECOND + "}");
    assertEquals(List.of("1"), it.inboxes.texts(inbox));
    assertEquals(it.now + SECOND, it.consumer.due());
    it.pass(1000);
    int mark = 24;
    int reply = ("$JS.ACK.S.C.1.1.1." + Fixture.START + ".0").length() + mark;
    int taken = "s.a".length() + reply + 1;
    assertEquals(
        List.of(
            "408 Request Timeout | Nats-Pending-Messages: 4 | Nats-Pending-Bytes: "
                + (1000 - taken)),
        it.inboxes.texts(inbox));
    assertEquals(0, it.consumer.requests().size());
  }

  @Test
  void keepsToTheBytesThatWereAskedFor() {
    it.consumer(config -> config).publish("s.a", "1", "2", "x".repeat(500), "4");
    assertEquals(
        List.of(
            "1",
            "2",
            "409 Message Size Exceeds MaxBytes | Nats-Pending-Messages: 3 | Nats-Pending-Bytes: 66"),
        ask("{\"batch\":5,\"max_bytes\":200}"));
    assertEquals(
        List.of(
            "x".repeat(500),
            "409 Batch Completed | Nats-Pending-Messages: 0 | Nats-Pending-Bytes: 34"),
        ask("{\"batch\":1,\"max_bytes\":600}"));
  }

  @Test
  void refusesWhatTheConfigurationForbids() {
    it.consumer(
        config ->
            config.maxBatch(10).maxBytes(100).maxExpires(Duration.ofSeconds(90)).maxWaiting(1));
    assertEquals(List.of("409 Exceeded MaxRequestBatch of 10"), ask("11"));
    assertEquals(List.of("409 Exceeded MaxRequestMaxBytes of 100"), ask("{\"max_bytes\":101}"));
    assertEquals(
        List.of("409 Exceeded MaxRequestExpires of 1m30s"),
        ask("{\"expires\":" + 91 * SECOND + "}"));
    assertEquals(List.of(), ask("{\"expires\":" + SECOND + "}"));
    assertEquals(List.of("409 Exceeded MaxWaiting"), ask("{\"expires\":" + SECOND + "}"));
    assertEquals(
        List.of(),
        ask("{\"expires\":" + SECOND + ",\"idle_heartbeat\":" + SECOND / 2 + "}"),
        "a client that waits for heartbeats would ask again at once");
    assertEquals(
        List.of("400 Bad Request - heartbeat value too large"),
        ask("{\"expires\":" + SECOND + ",\"idle_heartbeat\":" + SECOND + "}"));
    assertEquals(
        List.of("400 Bad Request - Not a Overflow Priority consumer"), ask("{\"min_pending\":1}"));
    assertEquals(
        List.of("400 Bad Request - Not a Pinned Client Priority consumer"), ask("{\"id\":\"x\"}"));
    assertEquals(
        List.of("400 Bad Request - Priority must be between 0 and 9"), ask("{\"priority\":10}"));
  }

  @Test
  void tellsThatOtherRequestsWillTakeAllThereIs() {
    it.consumer(config -> config.maxAckPending(1)).publish("s.a", "1", "2", "3");
    it.pull("{\"batch\":4,\"expires\":" + SECOND + "}");
    assertEquals(List.of("408 Requests Pending"), ask("{\"no_wait\":true}"));
  }

  @Test
  void showsThatItLives() {
    it.consumer(config -> config).publish("s.a", "1");
    String inbox =
        it.pull("{\"batch\":2,\"expires\":" + SECOND + ",\"idle_heartbeat\":" + SECOND / 4 + "}");
    it.pass(250);
    it.pass(249);
    assertEquals(
        List.of("1", "100 Idle Heartbeat | Nats-Last-Consumer: 1 | Nats-Last-Stream: 1"),
        it.inboxes.texts(inbox));
  }

  @Test
  void sharesMessagesAmongThoseWhoWait() {
    it.consumer(config -> config);
    String one = it.pull("2");
    String other = it.pull("9");
    it.publish("s.a", "1", "2", "3", "4", "5").run();
    assertEquals(List.of("1", "3"), it.inboxes.texts(one));
    assertEquals(List.of("2", "4", "5"), it.inboxes.texts(other));
  }

  @Test
  void dropsRequestsOfClientsThatAreGone() {
    it.consumer(config -> config);
    String gone = it.pull("5");
    String here = it.pull("5");
    it.inboxes.close(gone);
    it.publish("s.a", "1").run();
    assertEquals(List.of("1"), it.inboxes.texts(here));
    assertEquals(1, it.consumer.requests().size());
  }

  @Test
  void looksEmptyWhileItIsPaused() {
    it.consumer(
        config ->
            config.pauseUntil(
                java.util.Optional.of(java.time.Instant.ofEpochSecond(1_700_000_001L))));
    it.publish("s.a", "1");
    assertEquals(List.of("404 No Messages"), ask("{\"no_wait\":true}"));
    String inbox = it.pull("");
    assertEquals("the end of its pause", it.consumer.waitsFor(it.now));
    it.pass(1000);
    assertEquals(List.of("1"), it.inboxes.texts(inbox));
    assertEquals(List.of("resumed"), it.takeEvents());
  }

  @Test
  void endsAllRequestsWhenItIsDeleted() {
    it.consumer(config -> config);
    String inbox = it.pull("5");
    it.consumer.requests().end(Status.CONSUMER_DELETED);
    assertEquals(List.of("409 Consumer Deleted"), it.inboxes.texts(inbox));
  }

  private Fixture group(PriorityPolicy policy) {
    return it.consumer(
        config ->
            config
                .ackWait(Duration.ofHours(1))
                .priorityPolicy(policy)
                .priorityGroups(List.of("g"))
                .priorityTimeout(Duration.ofSeconds(2)));
  }

  @Test
  void servesOverflowRequestsOnlyOverTheirThresholds() {
    group(PriorityPolicy.OVERFLOW);
    assertEquals(List.of("400 Bad Request - Priority Group missing"), ask("{\"batch\":1}"));
    assertEquals(
        List.of("400 Bad Request - Invalid Priority Group"), ask("{\"batch\":1,\"group\":\"x\"}"));
    String overflow = it.pull("{\"batch\":9,\"group\":\"g\",\"min_pending\":3}");
    String busy = it.pull("{\"batch\":9,\"group\":\"g\",\"min_ack_pending\":2}");
    it.publish("s.a", "1", "2").run();
    assertEquals(List.of(), it.inboxes.texts(overflow));
    it.publish("s.a", "3").run();
    assertEquals(List.of("1"), it.inboxes.texts(overflow));
    assertEquals(List.of(), it.inboxes.texts(busy));
    String plain = it.pull("{\"batch\":1,\"group\":\"g\"}");
    assertEquals(List.of("2"), it.inboxes.texts(plain));
    assertEquals(List.of("3"), it.inboxes.texts(busy));
  }

  @Test
  void servesTheBestPriorityFirst() {
    group(PriorityPolicy.PRIORITIZED);
    String second = it.pull("{\"batch\":2,\"group\":\"g\",\"priority\":1}");
    String first = it.pull("{\"batch\":1,\"group\":\"g\"}");
    String alsoFirst = it.pull("{\"batch\":2,\"group\":\"g\",\"priority\":0}");
    it.publish("s.a", "1", "2", "3", "4").run();
    assertEquals(List.of("1"), it.inboxes.texts(first));
    assertEquals(List.of("2", "3"), it.inboxes.texts(alsoFirst));
    assertEquals(List.of("4"), it.inboxes.texts(second));
  }

  @Test
  void pinsOneClientWhileItKeepsAsking() {
    group(PriorityPolicy.PINNED_CLIENT).publish("s.a", "1", "2", "3", "4", "5", "6");
    String one = it.pull("{\"batch\":2,\"group\":\"g\"}");
    Inboxes.Got message = it.inboxes.take(one).get(1);
    assertEquals("2", message.payload());
    assertEquals("NATS/1.0\r\nNats-Pin-Id: id1\r\n\r\n", message.headers());
    String other = it.pull("{\"batch\":1,\"group\":\"g\"}");
    assertEquals(List.of(), it.inboxes.texts(other));
    assertEquals(List.of("3"), ask("{\"batch\":1,\"group\":\"g\",\"id\":\"id1\"}"));
    assertEquals(
        List.of("423 Nats-Pin-Id mismatch"), ask("{\"batch\":1,\"group\":\"g\",\"id\":\"old\"}"));
    it.pass(2000);
    assertEquals(List.of("4"), it.inboxes.texts(other));
    assertEquals(
        List.of("423 Nats-Pin-Id mismatch"), ask("{\"batch\":1,\"group\":\"g\",\"id\":\"id1\"}"));
    assertEquals(List.of("pinned g id1", "unpinned g timeout", "pinned g id2"), it.takeEvents());
    String waits = it.pull("{\"batch\":9,\"group\":\"g\",\"id\":\"id2\"}");
    assertEquals(2, it.inboxes.texts(waits).size());
    it.consumer.pinned().unpin("admin");
    it.publish("s.a", "7").run();
    assertEquals(
        List.of("423 Nats-Wrong-Pin-Id | Nats-Pending-Messages: 7 | Nats-Pending-Bytes: 0"),
        it.inboxes.texts(waits));
  }

  private static Fixture ofAlice(AckPolicy acks) {
    Fixture of = new Fixture().consumer(config -> config.ackPolicy(acks));
    of.limit = ReadLimit.in("NATS/1.0\r\nNatrium-Read-Limit: +alice |\r\n\r\n").orElseThrow();
    return of;
  }

  private static List<String> positions(List<Inboxes.Got> messages) {
    return messages.stream().map(each -> each.numbers()[1] + " as " + each.numbers()[2]).toList();
  }

  @Test
  void shouldPassOverWhatARequestMayNotReadAndRedeliverIt() {
    Fixture of = ofAlice(AckPolicy.EXPLICIT).publish("bob", "1", "2").publish("alice", "3");
    assertEquals(List.of("3 as 3"), positions(of.fetch(1)));
    of.pass(1000);
    of.limit = null;
    assertEquals(List.of("1 as 4", "2 as 5"), positions(of.fetch(2)));
  }

  @Test
  void shouldLeaveNoGapForAWithheldMessageWithoutAcks() {
    Fixture of =
        ofAlice(AckPolicy.NONE)
            .publish("alice", "1")
            .publish("bob", "2", "3")
            .publish("alice", "4");
    assertEquals(List.of("1 as 1", "4 as 2"), positions(of.fetch(2)));
    assertEquals(0, of.consumer.upcoming().size());
  }

  @Test
  void shouldPreferARequestThatMayReadTheMessage() {
    Fixture of = ofAlice(AckPolicy.NONE);
    String alice = of.pull("1");
    of.limit = null;
    String admin = of.pull("1");
    of.publish("bob", "1").publish("alice", "2").run();
    assertEquals(List.of("1 as 1"), positions(of.inboxes.take(admin)));
    assertEquals(List.of("2 as 2"), positions(of.inboxes.take(alice)));
  }

  @Test
  void shouldNotCountWithheldMessagesAgainstMaxAckPending() {
    Fixture of = ofAlice(AckPolicy.EXPLICIT).consumer(config -> config.maxAckPending(1));
    of.publish("bob", "1", "2").publish("alice", "3", "4", "5");
    assertEquals(List.of("3 as 3"), positions(of.fetch(1)));
    of.pass(1000);
    of.answer(of.fetch(1).get(0), "+ACK");
    of.consumer.gone().onRemoved(1, of.now);
    assertEquals(List.of("4 as 7"), positions(of.fetch(2)));
  }

  @Test
  void servesAPlainNumberWithoutAGroup() {
    group(PriorityPolicy.PINNED_CLIENT);
    String plain = it.pull("2");
    it.publish("s.a", "1", "2", "3").run();
    assertEquals(List.of("1", "2"), it.inboxes.texts(plain));
  }
}
