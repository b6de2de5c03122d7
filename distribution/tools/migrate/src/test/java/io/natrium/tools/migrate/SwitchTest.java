package io.natrium.tools.migrate;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.spi.json.JsonObject;
import io.natrium.spi.session.InternalClient;
import io.natrium.spi.session.Message;
import io.natrium.testkit.Await;
import io.natrium.tools.migrate.api.Json;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class SwitchTest extends TwoSides {
  private static final String OWN_PAUSE = "2100-01-01T00:00:00Z";

  private void jobs() {
    origin.stream("JOBS", "'subjects':['jobs'],'retention':'workqueue'");
    origin.consumer("JOBS", "worker", "");
    origin.fill("jobs", 5);
    origin.work("JOBS", "worker");
  }

  @Test
  void subscribersThatAnswerEverythingDecideNothing() {
    jobs();
    origin.stream("LOG", "'subjects':['log']");
    origin.fill("log", 300);
    origin.stream("DIRECT", "'subjects':['direct'],'allow_direct':true,'max_consumers':1");
    origin.fill("direct", 300);
    List<InternalClient> others = List.of(origin.bystander(), target.bystander());
    migrate("switch --drain 1ms").expect(0, "Switched 3 streams");
    others.forEach(InternalClient::close);
    assertCopied("JOBS", "LOG", "DIRECT");
    assertEquals("m2", target.work("JOBS", "worker"));
  }

  @Test
  void consumersCountersAndIdsGoOn() {
    jobs();
    Message inFlight = origin.pull("JOBS", "worker");
    assertEquals("m3", origin.work("JOBS", "worker"));
    origin.stream("LOG", "'subjects':['log'],'duplicate_window':3600000000000");
    origin.publish("log", "old", "Nats-Msg-Id: one");
    origin.consumer("LOG", "late", ",'deliver_policy':'new'");
    origin.consumer("LOG", "paused", ",'pause_until':'" + OWN_PAUSE + "'");
    origin.stream("SUM", "'subjects':['sum'],'allow_msg_counter':true");
    origin.publish("sum", "", "Nats-Incr: +5");
    origin.stream("SEALED", "'subjects':['sealed']");
    origin.fill("sealed", 2);
    origin.stream("SEALED", "'subjects':['sealed'],'sealed':true");
    List<JsonObject> configs = origin.streams().stream().map(origin::config).toList();

    migrate("switch --drain 1ms", "Fencing", () -> origin.publish("log", "last"))
        .expect(0, "Switched 4 streams");
    target.send(Message.of(inFlight.reply(), null, null, "-NAK".getBytes(UTF_8)));
    assertEquals("m2", target.work("JOBS", "worker"));
    target.restart();

    assertEquals(configs, origin.streams().stream().map(target::config).toList());
    assertCopied("LOG", "SEALED");
    assertFalse(origin.hasInterest("jobs") || origin.pause("JOBS", "worker").isEmpty());
    assertEquals("m4", target.work("JOBS", "worker"));
    assertEquals("last", target.work("LOG", "late"));
    assertEquals(OWN_PAUSE, target.pause("LOG", "paused"));
    assertTrue(target.publish("log", "old", "Nats-Msg-Id: one").flag("duplicate"));
    assertEquals("7", target.publish("sum", "", "Nats-Incr: +2").text("val"));
    migrate("abort").expect(1, "the switch is finished");
    migrate("switch").expect(0, "Switched already");
  }

  @Test
  void sourcesAndMirrorsNeitherSkipNorRepeat() {
    origin.stream("LOG", "'subjects':['log']");
    origin.stream("EVENTS", "'subjects':['events'],'retention':'interest'");
    origin.stream("MIRROR", "'mirror':{'name':'LOG'}");
    origin.stream("QUEUE", "'sources':[{'name':'LOG'},{'name':'EVENTS'}],'retention':'workqueue'");
    origin.consumer("QUEUE", "worker", "");
    Await.until("the source has its consumer", () -> origin.state("EVENTS", "consumer_count") == 1);
    origin.fill("log", 1);
    origin.work("QUEUE", "worker");

    migrate("switch --max-wait 60s", "The streams were", () -> target.publish("events", "first"))
        .expect(0);

    assertEquals(2, origin.config("QUEUE").objects("sources").size());
    assertEquals("first", target.work("QUEUE", "worker"));
    target.publish("log", "second");
    assertEquals("second", target.work("QUEUE", "worker"));
    Await.until(
        "the mirror goes on", () -> target.contents("LOG").equals(target.contents("MIRROR")));
  }

  /** Runs a switch that has to give up, because a stream appears during its fence. */
  private Run disturb(Runnable beforeUndo) {
    return Run.of(
        List.of("switch", "--from", origin.address(), "--to", target.address()),
        Map.of(),
        line -> {
          if (line.startsWith("Fencing")) {
            origin.stream("NEW", "'storage':'memory'");
          } else if (line.startsWith("Undoing")) {
            beforeUndo.run();
          }
        });
  }

  private void crashWhileFenced() {
    assertThrows(
        Run.Crash.class,
        () ->
            disturb(
                () -> {
                  throw new Run.Crash();
                }));
    assertFalse(origin.hasInterest("jobs"));
  }

  @Test
  void anOriginThatChangesGetsItsClientsBack() {
    jobs();
    disturb(() -> {}).expect(1, "stream NEW is new", "The fence is undone");
    assertEquals("m2", origin.work("JOBS", "worker"));
    assertEquals(6, origin.publish("jobs", "m6").number("seq"));
    assertFalse(target.hasInterest("jobs"));
    migrate("switch").expect(0);
    assertEquals("m3", target.work("JOBS", "worker"));
  }

  @Test
  void abortRestoresWhatACrashHasLeftFenced() {
    jobs();
    origin.stream("FAR", "'sources':[{'name':'X','external':{'api':'far.API'}}]");
    origin.consumer("FAR", "paused", ",'pause_until':'" + OWN_PAUSE + "'");
    List<JsonObject> configs = List.of(origin.config("JOBS"), origin.config("FAR"));
    crashWhileFenced();
    assertEquals(configs.get(1), origin.config("FAR"));
    target.restart();
    migrate("copy").expect(1, "a switch is unfinished");
    migrate("abort --streams JOBS").expect(0, "2 streams");
    assertEquals(configs, List.of(origin.config("JOBS"), origin.config("FAR")));
    assertEquals(OWN_PAUSE, origin.pause("FAR", "paused"));
    assertEquals("m2", origin.work("JOBS", "worker"));
    assertEquals(List.of(), target.streams());
  }

  @Test
  void aSwitchGoesOnAfterEachCrash() {
    jobs();
    crashWhileFenced();
    origin.fill("NEW", 2);
    crash("switch", "Opening");
    target.restart();
    migrate("abort --streams NEW").expect(1, "cannot be aborted");
    migrate("status").expect(0, "opening: run switch");
    migrate("switch").expect(0, "Switched 2 streams");
    assertCopied("NEW"); // which the restart has taken from the memory

    assertEquals(6, target.publish("jobs", "m6").number("seq"));
    assertEquals("m2", target.work("JOBS", "worker"));
  }

  @Test
  void aRunThatWasTakenOverDoesNotLiftTheNewFence() {
    jobs();
    disturb(() -> migrate("switch").expect(0)).expect(1, "another run");
    assertFalse(origin.hasInterest("jobs") || origin.pause("JOBS", "worker").isEmpty());
    assertTrue(target.hasInterest("jobs"));
  }

  @Test
  void aRunThatWasAbortedLeavesNoFence() {
    jobs();
    migrate("switch --timeout 1s", "JOBS: replacing", () -> migrate("abort").expect(0)).expect(1);
    assertEquals(6, origin.publish("jobs", "m6").number("seq"));
    assertEquals("m2", origin.work("JOBS", "worker"));
  }

  @Test
  void aRunThatWasOvertakenLeavesTheOriginFenced() {
    jobs();
    migrate("switch", "Fencing", () -> migrate("switch").expect(0)).expect(1, "another run");
    assertFalse(origin.hasInterest("jobs") || origin.pause("JOBS", "worker").isEmpty());
  }

  @Test
  void anOriginThatHasItsSubjectsBackIsNotTakenForSwitched() {
    jobs();
    crash("switch", "Opening");
    JsonObject fenced = origin.config("JOBS");
    origin.stream("JOBS", "'subjects':['jobs'],'retention':'workqueue'");
    migrate("switch").expect(1, "takes publishes at the origin again");
    assertFalse(target.hasInterest("jobs"));
    origin.api("STREAM.UPDATE.JOBS", Json.text(fenced.members()));
    migrate("switch").expect(0);
    origin.stream("JOBS", "'subjects':['jobs'],'retention':'workqueue'");
    migrate("switch").expect(1, "takes publishes at the origin again");
    migrate("status").expect(1);
  }

  @Test
  void whatAnInterestStreamHoldsIsNotLeftBehind() {
    origin.stream("EVENTS", "'subjects':['events'],'retention':'interest'");
    origin.api(
        "CONSUMER.CREATE.EVENTS.named",
        "{'stream_name':'EVENTS','config':{'ack_policy':'explicit','inactive_threshold':3600000000000}}");
    origin.stream("MIRROR", "'mirror':{'name':'EVENTS'}");
    origin.fill("events", 1);
    migrate("switch --streams MIRROR").expect(1, "must be switched together");
    migrate("switch --max-wait 60s").expect(0);
    assertEquals("m1", target.work("EVENTS", "named"));
  }

  @Test
  void consumersResumeEvenIfTheSubjectsAreTaken() {
    jobs();
    disturb(() -> origin.stream("NEW", "'storage':'memory','subjects':['jobs']"))
        .expect(1, "still fenced", "subjects overlap");
    assertEquals("m2", origin.work("JOBS", "worker"));
  }

  @Test
  void aPublishThatPassesTheFenceAfterTheDecisionIsReported() {
    jobs();
    migrate(
            "switch",
            "Opening",
            () -> origin.fill(origin.config("JOBS").texts("subjects").get(0), 1))
        .expect(1, "Switched 1 stream", "JOBS has messages after 5");
  }
}
