package io.natrium.tools.migrate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.testkit.Await;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Errors, damage and a changed creation time at the origin never shrink a copy. */
@Tag("slow")
class TroubledOriginTest extends TwoSides {

  private static final String GET = "io.nats.jetstream.api.v1.stream_msg_get_response";
  private static final String NO_MESSAGE =
      "{\"type\":\"" + GET + "\",\"error\":{\"code\":404,\"err_code\":10037}}";

  /** A pass with an origin whose answers change on their way. */
  private Run pass(String flags, UnaryOperator<String> answers) throws IOException {
    try (Relay relay = new Relay(origin, any -> true, answers)) {
      return run("copy --standby --timeout 100ms --from " + relay.address() + flags);
    }
  }

  private Run run(String words) {
    return Run.of(List.of((words + " --to " + target.address()).split(" ")), Map.of(), line -> {});
  }

  private static String asNatsServer(String answer) {
    return answer.replace("\"natrium\":", "\"other\":");
  }

  /** As nats-server answers when it cannot read a file. */
  private static String unreadable(String answer) {
    return answer.contains(GET) ? NO_MESSAGE : asNatsServer(answer);
  }

  private static UnaryOperator<String> reporting(String lost) {
    return answer ->
        answer.replace("\"consumer_count\"", "\"lost\":" + lost + ",\"consumer_count\"");
  }

  private static UnaryOperator<String> createdIn(String stream, String century) {
    return answer ->
        answer.replaceAll("(\"name\":\"" + stream + "\".*?\"created\":\")\\d\\d", "$1" + century);
  }

  private void queue(String name, int jobs) {
    origin.stream(name, "'retention':'workqueue'");
    origin.consumer(name, "worker", "");
    origin.fill(name, jobs);
  }

  private void delete(String stream, int... sequences) {
    for (int each : sequences) {
      origin.api("STREAM.MSG.DELETE." + stream, "{'seq':" + each + "}");
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void jobsThatCannotBeReadAreNotSkipped(boolean hasGaps) throws IOException {
    queue("JOBS", 6);
    if (hasGaps) {
      delete("JOBS", 2, 3, 4, 5, 6);
    }
    migrate("copy --standby").expect(0);
    origin.fill("JOBS", 3);

    pass("", TroubledOriginTest::unreadable).expect(1, "cannot read the messages of JOBS");
    assertEquals(6, target.state("JOBS", "last_seq"));

    migrate("copy --standby").expect(0);
    assertCopied("JOBS");
  }

  @Test
  void newestMessagesThatAreReallyGoneAreSkipped() throws IOException {
    queue("JOBS", 1);
    migrate("copy --standby").expect(0);
    origin.fill("JOBS", 3);
    delete("JOBS", 2, 3, 4);
    pass("", TroubledOriginTest::asNatsServer).expect(0);
    assertCopied("JOBS");
  }

  @Test
  void aStreamThatCannotBeReadDoesNotKeepMessagesFromTheOthers() throws IOException {
    queue("JOBS", 1);
    origin.stream("LOG", "'storage':'file'");
    AtomicBoolean fails = new AtomicBoolean();
    UnaryOperator<String> answers =
        answer -> fails.get() && answer.contains("\"subject\":\"JOBS\"") ? NO_MESSAGE : answer;
    try (Relay relay = new Relay(origin, any -> true, answers);
        Following following = new Following(relay.address(), target, " --timeout 50ms")) {
      following.awaitCurrent();
      origin.work("JOBS", "worker");
      following.awaitCurrent();
      fails.set(true);
      origin.fill("JOBS", 2);
      following.awaitLine("cannot read the messages of JOBS");
      origin.fill("LOG", 2);
      Await.until("the log is copied", () -> target.state("LOG", "messages") == 2);
      fails.set(false);
      following.awaitCurrent();
    }
    assertCopied("JOBS", "LOG");
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void damageThatNatsServerReportsOnceIsKept(int first) throws IOException {
    origin.stream("S", "'storage':'file'");
    origin.fill("S", 6);
    pass("", TroubledOriginTest::asNatsServer).expect(0);
    delete("S", first, first + 1);
    origin.fill("S", 1);
    UnaryOperator<String> damaged =
        answer -> asNatsServer(reporting("{\"msgs\":null,\"bytes\":4096}").apply(answer));

    pass("", damaged)
        .expect(0, "S: the origin has lost 2 messages to damage, which the copy keeps");
    assertEquals(7, target.state("S", "messages"));

    delete("S", 5);
    pass("", damaged).expect(0);
    delete("S", 6);
    target.restart();
    pass("", TroubledOriginTest::asNatsServer).expect(0);
    assertEquals(5, target.state("S", "messages"));
    run("status --max-lag 1m").expect(0, "has lost 2 messages");
    run("open").expect(0, "has lost 2 messages");
    assertEquals("", target.error("STREAM.MSG.GET.S", "{'seq':" + first + "}"));
  }

  @Test
  void onlyTheMessagesThatNatriumReportsAreKeptUntilTheLossIsAccepted() throws IOException {
    origin.stream("S", "'storage':'file'");
    origin.fill("S", 6);
    migrate("copy --standby").expect(0);
    delete("S", 1, 2, 4, 5);
    UnaryOperator<String> damaged = reporting("{\"msgs\":[2,4],\"bytes\":0}");

    pass("", damaged).expect(0, "has lost 2 messages");
    assertEquals(4, target.state("S", "messages"));
    assertEquals(2, target.state("S", "first_seq"));

    pass(" --accept-loss S", damaged).expect(0);
    assertCopied("S");
    assertFalse(run("status").output().contains("has lost"));
  }

  @Test
  void damageFromBeforeTheCopyHoldsNoRemovalBack() throws IOException {
    origin.stream("S", "'storage':'file'");
    origin.fill("S", 4);
    delete("S", 2);
    UnaryOperator<String> damaged =
        answer -> asNatsServer(reporting("{\"msgs\":null,\"bytes\":9}").apply(answer));
    pass("", damaged).expect(0);
    delete("S", 1);
    pass("", damaged).expect(0);
    assertCopied("S");
  }

  @ParameterizedTest
  @ValueSource(strings = {"19", "21"})
  void aStreamIsKnownByItsHistory(String century) throws IOException {
    origin.stream("S", "'storage':'file'");
    origin.fill("S", 3);
    migrate("copy --standby").expect(0);
    origin.fill("S", 1);
    pass("", createdIn("S", century)).expect(0);
    assertCopied("S");
    assertEquals(List.of("NATRIUM_MIGRATION", "S"), target.streams());
  }

  @Test
  void anIdleQueueIsKnownByItsLastSequenceAndTime() throws IOException {
    queue("JOBS", 1);
    migrate("copy --standby").expect(0);
    origin.work("JOBS", "worker");
    pass("", createdIn("JOBS", "21")).expect(0);
    assertCopied("JOBS");
    assertEquals(List.of("JOBS", "NATRIUM_MIGRATION"), target.streams());
  }

  @Test
  void aNewQueueThatHasPassedTheCopyIsAnotherStream() {
    queue("JOBS", 1);
    queue("OTHER", 1);
    migrate("copy --standby").expect(0);
    origin.api("STREAM.DELETE.JOBS", "");
    queue("JOBS", 2);
    origin.work("JOBS", "worker");
    migrate("copy --standby").expect(0, "is set aside");
    assertEquals(1, target.state(aside("JOBS"), "messages"));
  }

  @Test
  void anAccountInTroubleLeavesTheOthersCurrentWithTheirJobs() {
    String accounts =
        "accounts { A { jetstream: on, users: [{user: a, password: p}] }\n"
            + "B { jetstream: on, users: [{user: b, password: p}] } }";
    stop();
    origin = new Side(folder.resolve("from"), accounts);
    target = new Side(folder.resolve("to"), accounts);
    origin.use("A");
    origin.stream("RESULTS", "'storage':'file'");
    origin.use("B");
    queue("JOBS", 2);
    origin.stream("LOG", "'storage':'file'");
    origin.fill("LOG", 1);
    target.use("B");
    String flags =
        " --to-user a --to-password p --and --from b:p@%s --to b:p@%s"
            .formatted(origin.address(), target.address());
    try (Following following = new Following("a:p@" + origin.address(), target, flags)) {
      following.awaitCurrent();
      target.use("A");
      target.stream("TAKEN", "'storage':'file'");
      target.fill("TAKEN", 1);
      origin.use("A");
      origin.stream("TAKEN", "'storage':'file'");
      following.awaitLine("not current for account A");

      origin.use("B");
      target.use("B");
      origin.work("JOBS", "worker");
      origin.api("STREAM.PURGE.LOG", "");
      origin.fill("LOG", 1);
      following.awaitCurrent();
      assertCopied("LOG");
      assertEquals(2, target.state("JOBS", "messages"));

      target.use("A");
      target.api("STREAM.DELETE.TAKEN", "");
      target.use("B");
      Await.until("the finished job is gone", () -> target.state("JOBS", "messages") == 1);
      target.use("A");
      assertTrue(target.config("TAKEN").object("metadata").has("natrium.standby"));
    }
  }
}
