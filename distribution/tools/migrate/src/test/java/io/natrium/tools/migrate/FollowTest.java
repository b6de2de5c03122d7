package io.natrium.tools.migrate;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.spi.json.JsonObject;
import io.natrium.spi.session.Message;
import io.natrium.testkit.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A standby has what was acknowledged before the time that it reports, and skips no job. */
@Tag("slow")
class FollowTest extends TwoSides {
  private Following follow(String flags) {
    return new Following(origin.address(), target, flags);
  }

  private void followOnce() {
    try (Following following = follow("")) {
      following.awaitCurrent();
    }
  }

  private Run atTarget(String words) {
    return Run.of(List.of((words + " --to " + target.address()).split(" ")), Map.of(), line -> {});
  }

  private void create(String name, String retention, int messages) {
    origin.stream(name, "'retention':'" + retention + "'");
    origin.consumer(name, "worker", "");
    origin.fill(name, messages);
  }

  private static void ack(Side side, Message job) {
    side.send(Message.of(job.reply(), null, null, new byte[0]));
  }

  private long floor(String stream) {
    return target
        .api("CONSUMER.INFO." + stream + ".worker", "")
        .object("ack_floor")
        .number("stream_seq");
  }

  private List<String> consumers(String stream) {
    return target.api("CONSUMER.NAMES." + stream, "").texts("consumers");
  }

  private void move(String from, String to) {
    try {
      Files.move(folder.resolve(from), folder.resolve(to));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void copyStore(String from, String to) {
    Path store = folder.resolve(from);
    try (Stream<Path> files = Files.walk(store)) {
      for (Path each : files.toList()) {
        Files.copy(each, folder.resolve(to).resolve(store.relativize(each)));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Test
  void aCopyThatIsDeletedAndNoLongerFollowedDoesNotAgeTheStandby() {
    create("OLD", "limits", 1);
    create("JOBS", "limits", 1);
    followOnce();
    target.api("STREAM.DELETE.OLD", "");
    try (Following following = follow(" --streams JOBS")) {
      following.awaitCurrent();
    }
    JsonObject last =
        target.api(
            "STREAM.MSG.GET.NATRIUM_MIGRATION", "{'last_by_subj':'_NATRIUM.MIGRATION./follow'}");
    JsonObject heartbeat =
        JsonObject.read(
            new String(Base64.getDecoder().decode(last.object("message").text("data")), UTF_8));
    assertEquals(heartbeat.text("time"), heartbeat.text("oldest"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"limits", "interest", "workqueue"})
  void workersGoOnAtTheFirstUnfinishedJob(String retention) {
    create("JOBS", retention, 2);
    try (Following following = follow("")) {
      following.awaitCurrent();
      origin.fill("JOBS", 3);
      origin.work("JOBS", "worker");
      origin.pull("JOBS", "worker");
      origin.work("JOBS", "worker");
      following.awaitCurrent();
      atTarget("status --max-lag 1m").expect(0, "on standby");
    }
    target.restart();
    atTarget("open").expect(0, "JOBS: last complete at", " s ago", "Opened 1 stream. Move the");
    assertEquals(retention, target.config("JOBS").text("retention"));
    assertEquals("m2", target.work("JOBS", "worker"));
    // A queue knows by its removal that the third job is done.
    assertEquals(retention.equals("limits") ? "m1" : "m2", target.work("JOBS", "worker"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"limits", "interest", "workqueue"})
  void aJobCountsAsDoneOnlyWhenItsResultHasArrived(String retention) throws IOException {
    int jobs = 60;
    create("JOBS", retention, jobs);
    origin.stream("RESULTS", "'storage':'file'");
    followOnce();
    AtomicInteger left = new AtomicInteger(jobs);
    Runnable check =
        () -> {
          long done = Math.max(floor("JOBS"), jobs - target.state("JOBS", "messages"));
          assertTrue(done <= target.state("RESULTS", "messages"));
        };
    try (Relay relay =
            new Relay(
                origin,
                any -> {
                  check.run();
                  if (left.getAndDecrement() > 0) {
                    Message job = origin.pull("JOBS", "worker");
                    origin.publish("RESULTS", "done");
                    ack(origin, job);
                  }
                  return true;
                });
        Following following = new Following(relay.address(), target, "")) {
      Await.until("all jobs are done", () -> left.get() < 0);
      following.awaitCurrent();
    }
    assertEquals(jobs, floor("JOBS"));
    assertCopied("JOBS", "RESULTS");
  }

  @Test
  void eachAccountNeedsACopyAndAMixUpIsNamed() {
    String accounts =
        """
        accounts {
          A { jetstream: on, users: [{user: a, password: p}] }
          B { jetstream: on, users: [{user: b, password: p}] }
        }""";
    try (Side from = new Side(folder.resolve("from"), accounts);
        Side to = new Side(folder.resolve("to"), accounts)) {
      from.use("A");
      from.stream("S", "'storage':'file'");
      to.use("B");
      String flags = " --from-user a --from-password p --to-user b --to-password p";
      try (Following following = new Following(from.address(), to, flags)) {
        following.awaitLine("the streams of account A are copied into account B");
        following.awaitCurrent();
      }
      String both = "status --to b:p@%1$s --and --to a:p@%1$s".formatted(to.address());
      Run.of(List.of(both.split(" ")), Map.of(), line -> {}).expect(0, "account A has no copy");
      Run.of(List.of((both + " --max-lag 5m").split(" ")), Map.of(), line -> {})
          .expect(1, "account A has no copy");
    }
  }

  @Test
  void streamsAndConsumersComeChangeAndGo() {
    create("KEPT", "limits", 4);
    create("GONE", "limits", 1);
    create("AGAIN", "limits", 2);
    origin.stream("Q", "'retention':'workqueue','subjects':['q.*']");
    origin.consumer("Q", "a", ",'filter_subject':'q.a'");
    origin.work("KEPT", "worker");
    try (Following following = follow("")) {
      following.awaitCurrent();
      assertEquals(1, floor("KEPT"));
      origin.api("STREAM.DELETE.GONE", "");
      origin.api("STREAM.DELETE.AGAIN", "");
      create("AGAIN", "limits", 1);
      create("NEW", "interest", 1);
      origin.api("STREAM.MSG.DELETE.KEPT", "{'seq':3}");
      origin.stream("KEPT", "'subjects':['KEPT','GONE']");
      origin.api("CONSUMER.DELETE.KEPT.worker", "");
      origin.consumer("KEPT", "worker", "");
      origin.consumer("KEPT", "late", ",'deliver_policy':'new'");
      origin.api("CONSUMER.DELETE.Q.a", "");
      origin.consumer("Q", "all", "");
      following.awaitCurrent();
    }
    assertCopied("KEPT", "AGAIN", "NEW");
    assertEquals(2, target.state(aside("AGAIN"), "messages"));
    assertEquals(List.of("all"), consumers("Q"));
    String heartbeat = target.last("NATRIUM_MIGRATION", "_NATRIUM.MIGRATION./follow");
    assertEquals(2, JsonObject.read(heartbeat).number("aside"));
    atTarget("open").expect(0, "Opened 4 streams", "Set aside");
    assertEquals("KEPT", target.publish("GONE", "new").text("stream"));
    assertEquals("m1", target.work("KEPT", "worker"));
    assertEquals("new", target.work("KEPT", "late"));
    assertEquals("m1", target.work("NEW", "worker"));
  }

  @Test
  void anIdlePassListsTheStreamsOnceAndTheirConsumersOnce() throws IOException {
    create("A", "workqueue", 2);
    origin.stream("B", "'max_msgs_per_subject':1");
    origin.fill("B", 2);
    Queue<String> asked = new ConcurrentLinkedQueue<>();
    try (Relay relay = new Relay(origin, asked::add);
        Following following = new Following(relay.address(), target, "")) {
      following.awaitCurrent();
      following.awaitCurrent();
      asked.clear();
      following.awaitCurrent();
    }
    assertEquals(Set.of("$JS.API.STREAM.LIST", "$JS.API.CONSUMER.LIST.A"), Set.copyOf(asked));
  }

  @Test
  void itOutlastsRestartsOfBothSides() {
    create("FILE", "limits", 2);
    origin.stream("MEMORY", "'storage':'memory'");
    origin.consumer("MEMORY", "worker", "");
    origin.fill("MEMORY", 2);
    try (Following following = follow(" --timeout 50ms")) {
      following.awaitCurrent();
      target.restartInPlace(() -> following.awaitLine("cannot connect to the target"));
      following.awaitCurrent();
      assertCopied("MEMORY");
      assertEquals(List.of("worker"), consumers("MEMORY"));
      origin.restartInPlace(
          () ->
              Await.until(
                  "the reason is at the target",
                  () -> atTarget("status").output().contains("cannot connect to the origin")));
      origin.fill("FILE", 1);
      origin.work("FILE", "worker");
      following.awaitCurrent();
    }
    assertCopied("FILE");
    assertEquals(1, floor("FILE"));
  }

  @Test
  void anEmptiedOriginThatDeclaresItsStreamsAgainChangesNoCopy() {
    create("A", "limits", 2);
    create("B", "workqueue", 2);
    try (Following following = follow("")) {
      following.awaitCurrent();
      List<Object> before = List.of(target.streams(), target.contents("A"), target.contents("B"));
      origin.restartInPlace(() -> move("origin", "lost"));
      create("A", "limits", 3);
      create("B", "workqueue", 0);
      create("C", "limits", 1);
      following.awaitLine("B: misses messages: the origin has none of the copied streams");
      assertEquals(before, List.of(target.streams(), target.contents("A"), target.contents("B")));
      atTarget("status --max-lag 1ms").expect(1, "within --max-lag: A, B");
      origin.restartInPlace(
          () -> {
            move("origin", "emptied");
            move("lost", "origin");
          });
      origin.fill("A", 1);
      following.awaitCurrent();
    }
    assertCopied("A", "B");
  }

  @Test
  void anOlderOriginThatHasGrownAgainChangesNoCopy() {
    create("A", "limits", 2);
    create("B", "limits", 2);
    origin.restartInPlace(() -> copyStore("origin", "old"));
    origin.fill("A", 2);
    followOnce();
    List<Object> before = List.of(target.contents("A"), target.contents("B"), floor("B"));
    origin.restartInPlace(
        () -> {
          move("origin", "lost");
          move("old", "origin");
        });
    origin.fill("A", 4);
    origin.fill("B", 1);
    origin.work("B", "worker");
    try (Following following = follow("")) {
      following.awaitLine("used sequences again");
    }
    assertEquals(before, List.of(target.contents("A"), target.contents("B"), floor("B")));
  }

  @Test
  void afterOpenAFollowThatWasStalledWritesNothing() throws IOException {
    create("S", "limits", 2);
    origin.consumer("S", "other", "");
    AtomicBoolean stalls = new AtomicBoolean();
    try (Relay relay =
            new Relay(
                origin,
                subject -> {
                  if (subject.endsWith("STREAM.LIST") && stalls.getAndSet(false)) {
                    atTarget("open").expect(0);
                    origin.api("CONSUMER.DELETE.S.other", "");
                    origin.work("S", "worker");
                    origin.api("STREAM.PURGE.S", "");
                    create("NEW", "limits", 1);
                  }
                  return true;
                });
        Following following = new Following(relay.address(), target, "")) {
      following.awaitCurrent();
      stalls.set(true);
      following.awaitEnd().expect(Follow.SUPERSEDED, "the target has taken over S");
    }
    migrate("follow").expect(Follow.SUPERSEDED, "the target has taken over S");
    assertEquals(List.of("NATRIUM_MIGRATION", "S"), target.streams());
    assertEquals(1, target.state("NATRIUM_MIGRATION", "messages"));
    assertEquals(List.of("other", "worker"), consumers("S"));
    assertEquals("m1", target.work("S", "worker"));
    assertEquals(
        "stream is not on standby for this origin",
        target.error("STANDBY.CONSUMERS.S", "{'origin':'x','remove':['other']}"));
    atTarget("status --max-lag 1m").expect(1, "no copy is on standby");
  }

  /** A pass deletes an empty copy before its record, and may be killed in between. */
  @Test
  void openPassesOverAnEmptyCopyThatIsHalfRemoved() {
    create("EMPTY", "limits", 0);
    create("FULL", "limits", 1);
    followOnce();
    target.api("STREAM.DELETE.EMPTY", "");

    atTarget("open").expect(0, "EMPTY: the target has no copy of it", "Opened 1 stream");
  }

  @ParameterizedTest
  @CsvSource({
    "_NATRIUM.MIGRATION.EMPTY, 1",
    "$JS.API.STREAM.UPDATE.EMPTY, 1",
    "$JS.API.STANDBY.SOURCES.EMPTY, 1",
    "_NATRIUM.MIGRATION.EMPTY, 2"
  })
  void openSucceedsWhileFollowRemovesACopy(String request, int occurrence) throws IOException {
    create("EMPTY", "limits", 0);
    create("FULL", "limits", 1);
    followOnce();
    origin.api("STREAM.DELETE.EMPTY", "");
    AtomicInteger seen = new AtomicInteger();
    try (Relay relay =
        new Relay(
            target,
            subject -> {
              if (subject.equals(request) && seen.incrementAndGet() == occurrence) {
                followOnce();
              }
              return true;
            })) {
      Run.of(List.of("open", "--to", relay.address()), Map.of(), line -> {})
          .expect(0, "Starting again", "Opened 1 stream");
    }

    assertEquals(List.of("FULL", "NATRIUM_MIGRATION"), target.streams());
    assertEquals("m1", target.work("FULL", "worker"));
  }

  /** The timeout allows no pause, within which a real {@code follow} would write again. */
  @Test
  void openIsNotStarvedByAFollowThatWritesBeforeEachOfItsRequests() throws IOException {
    create("S", "limits", 1);
    followOnce();
    String record = "_NATRIUM.MIGRATION.S";
    AtomicInteger lostRaces = new AtomicInteger();
    try (Relay relay =
        new Relay(
            target,
            subject -> {
              boolean isWrite = subject.equals(record);
              if (isWrite ? lostRaces.incrementAndGet() <= 5 : lostRaces.get() == 0) {
                target.publish(record, target.last("NATRIUM_MIGRATION", record));
              }
              return true;
            })) {
      Run.of(List.of("open", "--timeout", "1ms", "--to", relay.address()), Map.of(), line -> {})
          .expect(0, "Opened 1 stream");
    }

    assertEquals("m1", target.work("S", "worker"));
  }

  @Test
  void aSecondFollowTakesOverAndWhatItLeavesOutGrowsOld() {
    create("A", "limits", 1);
    create("B", "limits", 1);
    Instant replaced;
    try (Following first = follow("")) {
      first.awaitCurrent();
      try (Following second = follow(" --streams A")) {
        first.awaitEnd().expect(Follow.SUPERSEDED, "another 'follow' has taken over");
        replaced = Instant.now();
        second.awaitCurrent();
      }
    }
    String heartbeat = target.last("NATRIUM_MIGRATION", "_NATRIUM.MIGRATION./follow");
    assertTrue(Instant.parse(JsonObject.read(heartbeat).text("oldest")).isBefore(replaced));
    String output = atTarget("open").output();
    assertTrue(reported(output, "A").isAfter(replaced), output);
    assertTrue(reported(output, "B").isBefore(replaced), output);
  }

  private static Instant reported(String output, String stream) {
    return Instant.parse(
        output.replaceFirst("(?s).*" + stream + ": last complete at (\\S+),.*", "$1"));
  }

  @Test
  void aFollowOfAnotherOriginDisturbsNothing() {
    create("S", "limits", 1);
    try (Following right = follow("");
        Side other = new Side(folder.resolve("other"), "")) {
      right.awaitCurrent();
      other.stream("S", "'storage':'file'");
      try (Following wrong = new Following(other.address(), target, "")) {
        wrong.awaitLine("and not from");
      }
      right.awaitCurrent();
    }
    assertCopied("S");
  }

  @Test
  void bothSitesMayDeclareTheSameStreams() {
    String declared = "streams: [{name: S, retention: interest, consumers: [{name: worker}]}]";
    stop();
    origin = new Side(folder.resolve("one"), "", declared);
    target = new Side(folder.resolve("two"), "", declared);
    origin.fill("S", 2);
    origin.work("S", "worker");
    // Mixed up, the sides must keep their streams.
    try (Following reversed = new Following(target.address(), origin, "")) {
      reversed.awaitLine("the target has another stream of this name");
    }
    followOnce();
    target.restart();
    atTarget("open").expect(0, "Opened 1 stream");
    assertEquals("m2", target.work("S", "worker"));
    assertEquals(100_003, target.publish("S", "new").number("seq"));
  }

  @Test
  void anInterestStreamKeepsWhatAnEphemeralConsumerWaitsFor() {
    create("S", "interest", 0);
    origin.api(
        "CONSUMER.CREATE.S",
        "{'stream_name':'S','config':{'ack_policy':'explicit','inactive_threshold':120000000000}}");
    origin.fill("S", 1);
    origin.work("S", "worker");
    followOnce();
    atTarget("open").expect(0, "it opens with limits retention", "Create missing consumers");
    assertEquals(1, target.state("S", "messages"));
  }

  @Test
  void aSwitchAndAnAbortLeaveNoHeartbeat() {
    create("S", "limits", 2);
    followOnce();
    migrate("abort").expect(0);
    assertEquals(List.of(), target.streams());
    followOnce();
    origin.work("S", "worker");
    migrate("switch").expect(0);
    assertEquals(1, target.state("NATRIUM_MIGRATION", "messages"));
    assertEquals("m2", target.work("S", "worker"));
  }

  @Test
  void badCommandLinesAreRefused() {
    atTarget("follow").expect(2, "--from is missing");
    migrate("follow --interval 0s").expect(2, "--interval must be a time");
    migrate("follow --verify").expect(2, "follow has no flag --verify");
    migrate("copy --max-lag 1s").expect(2, "copy has no flag --max-lag");
    atTarget("status --max-lag soon").expect(2, "--max-lag must be a time");
    atTarget("status --verify").expect(2, "--verify needs --from");
    atTarget("status --max-lag 1m").expect(1, "the target has no copies");
    atTarget("follow --from http://x").expect(2, "expected nats://");
    create("S", "limits", 1);
    try (Following following = follow(" --streams S,TYPO")) {
      following.awaitLine("not current: TYPO: the origin has no stream that matches");
    }
    Run status = atTarget("status --max-lag 1m");
    status.expect(1, "incomplete");
    assertFalse(status.output().contains("unknown"));
    atTarget("open").expect(1, "S: misses messages: its copy is incomplete", "--accept-loss");
  }
}
