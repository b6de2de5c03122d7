package io.natrium.tools.migrate;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.spi.session.Message;
import io.natrium.testkit.Await;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class ConsumerStateTest extends TwoSides {
  private static final String SWITCH = "switch --drain 1ms";

  private static void answer(Side side, Message message, String word) {
    side.send(Message.of(message.reply(), null, null, word.getBytes(UTF_8)));
  }

  private static long count(Side side, String consumer, String field) {
    return side.api("CONSUMER.INFO.S." + consumer, "").number(field);
  }

  private void stream(String retention, String consumerFields, int messages) {
    origin.stream("S", "'subjects':['s.*'],'retention':'" + retention + "'");
    origin.consumer("S", "c", consumerFields);
    origin.fill("s.a", messages);
  }

  /** Makes the origin one whose snapshots do not begin with the consumers. */
  private void withoutSnapshots() {
    origin.close();
    origin = new Side(folder.resolve("older"), "", "backup_format: tar");
  }

  @Test
  void acksCountsAndDelaysSurviveTheSwitchAndARestart() {
    stream("limits", ",'max_deliver':3", 5);
    answer(origin, origin.pull("S", "c"), "-NAK");
    Message twice = origin.pull("S", "c");
    answer(origin, origin.pull("S", "c"), "-NAK 24h");
    origin.work("S", "c");

    migrate("status").expect(0, "S > c: repeats up to 1 message:");
    migrate(SWITCH).expect(0, "Consumer S > c: repeats up to 1 message:");
    target.restart();

    assertEquals("m4", target.work("S", "c"));
    answer(target, twice, "-NAK");
    Message last = target.pull("S", "c");
    assertTrue(last.reply().matches(".*\\.S\\.c\\.0*3\\.0*1\\.0*6\\..*"), last.reply());
    answer(target, last, "-NAK");
    target.consumer("S", "c", ",'max_deliver':3,'backoff':[1000000]");
    assertEquals("m5", target.work("S", "c"));
    assertEquals(1, count(target, "c", "num_ack_pending"));
  }

  @Test
  void aStateMayExceedTheMaxPayload() {
    target.close();
    target = new Side(folder.resolve("small"), "max_payload: 4096");
    stream("limits", "", 501);
    for (int i = 0; i < 500; i++) {
      answer(origin, origin.pull("S", "c"), i % 5 == 0 ? "+ACK" : "-NAK 24h");
    }

    migrate(SWITCH).expect(0);

    assertEquals(400, count(target, "c", "num_ack_pending"));
    assertEquals("m501", target.work("S", "c"));
  }

  @Test
  void noAckOfAllOvertakesWhatWasInFlight() {
    stream("limits", "", 3);
    origin.api(
        "CONSUMER.CREATE.S.all",
        "{'stream_name':'S','config':{'durable_name':'all','ack_policy':'all'}}");
    origin.work("S", "all");
    origin.pull("S", "all");

    migrate(SWITCH).expect(0, "S > all: repeats up to 1 message:");

    assertEquals("m2", target.work("S", "all"));
  }

  @Test
  void anOpenInitialMessageComesAgainAlthoughItWasReplaced() {
    withoutSnapshots();
    stream("limits", "", 1);
    origin.consumer("S", "lasts", ",'deliver_policy':'last_per_subject','filter_subject':'s.*'");
    origin.pull("S", "lasts");
    origin.publish("s.a", "newer");

    migrate(SWITCH).expect(0);

    assertEquals("m1", target.work("S", "lasts"));
  }

  @Test
  void heldMessagesStayBehindTheirKeys() {
    stream("limits", ",'metadata':{'natrium.order_by':'subject'}", 2);
    origin.publish("s.b", "other");
    Message first = origin.pull("S", "c");
    assertEquals("other", origin.work("S", "c"));
    origin.publish("s.b", "next");

    migrate(SWITCH).expect(0);

    assertEquals("next", target.work("S", "c"));
    answer(target, first, "+ACK");
    assertEquals("m2", target.work("S", "c"));
  }

  @Test
  void lastPerSubjectSkipsOnlyWhatWasReplacedBeforeItsCreation() {
    stream("limits", "", 1);
    origin.fill("s.b", 20);
    origin.consumer("S", "lasts", ",'deliver_policy':'last_per_subject','filter_subject':'s.*'");
    origin.fill("s.c", 2);

    migrate(SWITCH).expect(0);
    target.restart();

    for (String expected : List.of("m1", "m20", "m1", "m2")) {
      assertEquals(expected, target.work("S", "lasts"));
    }
  }

  @Test
  void anInterestStreamKeepsWhatWasGivenUp() {
    stream("interest", ",'max_deliver':1", 3);
    answer(origin, origin.pull("S", "c"), "-NAK");
    origin.work("S", "c");

    migrate(SWITCH).expect(0);
    target.restart();

    assertEquals("m3", target.work("S", "c"));
    Await.until("the acknowledged message is gone", () -> target.state("S", "messages") < 2);
    assertEquals(1, target.state("S", "first_seq"));
  }

  @Test
  void whatWasGivenUpIsFoundWithoutASnapshot() {
    withoutSnapshots();
    anInterestStreamKeepsWhatWasGivenUp();
  }

  @Test
  void anInfoProvesOneOpenMessageButNotTwo() {
    withoutSnapshots();
    stream("limits", "", 6);
    origin.consumer("S", "two", "");
    for (int i = 1; i <= 5; i++) {
      answer(origin, origin.pull("S", "c"), i == 2 ? "+WPI" : "+ACK");
      answer(origin, origin.pull("S", "two"), i % 2 == 0 ? "+WPI" : "+ACK");
    }

    migrate("status")
        .expect(0, "S > c: repeats up to 1 message:", "S > two: repeats up to 4 messages");
    migrate(SWITCH).expect(0);

    assertEquals(Set.of("m2", "m6"), Set.of(target.work("S", "c"), target.work("S", "c")));
    assertEquals(5, count(target, "two", "num_pending"));
  }

  @Test
  void workersFinishWhileTheStreamTakesPublishes() {
    withoutSnapshots();
    stream("workqueue", "", 2);
    List<Message> fetched = List.of(origin.pull("S", "c"), origin.pull("S", "c"));

    CompletableFuture<Run> run =
        CompletableFuture.supplyAsync(
            () -> migrate("switch --drain 100s"), task -> new Thread(task).start());
    Await.until("the consumer is paused", () -> !origin.pause("S", "c").isEmpty());
    origin.publish("s.a", "late");
    fetched.forEach(each -> answer(origin, each, "+ACK"));
    run.join().expect(0);

    assertEquals("late", target.work("S", "c"));
  }

  @Test
  void theTargetRejectsAStateThatCannotBe() {
    stream("limits", "", 3);
    migrate("copy").expect(0);
    String request =
        "{'origin':'%s','consumers':[{'config':{'durable_name':'c','ack_policy':'explicit'},'delivered':{'consumer_seq':3,'stream_seq':3},%%s}]}"
            .formatted(target.config("S").object("metadata").text("natrium.standby"));
    for (String open : List.of("4", "0", "1:1", "1:-1:0:0", "1:1:0:0:0", "1,", "x")) {
      assertEquals(
          "bad request",
          target.error("STANDBY.CONSUMERS.S", request.formatted("'open':'" + open + "'")),
          open);
    }
    assertEquals(
        "bad request", target.error("STANDBY.CONSUMERS.S", request.formatted("'lasts_until':3")));
    assertEquals(
        "consumer not found", target.error("STANDBY.CONSUMERS.S", request.formatted("'after':2")));
  }
}
