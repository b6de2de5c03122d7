package io.natrium.tools.migrate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.spi.session.Message;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Whenever the origin is lost, a copy has the former state or what has replaced it. */
@Tag("slow")
class InterruptedCopyTest extends TwoSides {
  private static final String QUEUE = "'retention':'workqueue'";

  /** Asks the test before each request to the origin, which is lost if it says false. */
  private Run copy(String flags, Predicate<String> passes) throws IOException {
    try (Relay relay = new Relay(origin, passes)) {
      return run("copy --timeout 1ms --from " + relay.address() + flags);
    }
  }

  private Run run(String words) {
    return Run.of(List.of((words + " --to " + target.address()).split(" ")), Map.of(), line -> {});
  }

  private void queue(String name, String more) {
    origin.stream(name, QUEUE + more);
    origin.consumer(name, "worker", "");
  }

  /** Stores a result for each job, and then acknowledges the job. */
  private void drain(String queue, String results) {
    for (long left = origin.state(queue, "messages"); left > 0; left--) {
      Message job = origin.pull(queue, "worker");
      origin.publish(results, "done");
      origin.send(Message.of(job.reply(), null, null, new byte[0]));
    }
  }

  private long held(String... streams) {
    return List.of(streams).stream().mapToLong(each -> target.state(each, "messages")).sum();
  }

  /** Publishes what a small target can hold once, and not twice. */
  private void fill(String subject) {
    for (int i = 0; i < 10; i++) {
      origin.publish(subject, "x".repeat(500_000));
    }
  }

  private void useSmallTarget(String limit) {
    target.close();
    target = new Side(folder.resolve("small"), "", limit);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "'max_msgs_per_subject':1",
        "'max_msgs_per_subject':2,'allow_msg_ttl':true",
        "'max_msgs_per_subject':1,'max_consumers':1,'allow_direct':true"
      })
  void keysThatAreWrittenBeforeEveryRequestAreNeverMissing(String limits) throws IOException {
    origin.stream("KV_b", "'subjects':['k.*']," + limits);
    List<String> keys = List.of("k.a", "k.b", "k.c");
    keys.forEach(key -> origin.fill(key, 2));
    for (int pass = 0; pass < 2; pass++) {
      boolean isFirst = pass == 0;
      copy(
              " --standby",
              any -> {
                assertTrue(isFirst || target.state("KV_b", "num_subjects") == keys.size());
                keys.forEach(key -> origin.fill(key, 2));
                return true;
              })
          .expect(0);
      assertEquals(keys.size(), target.state("KV_b", "num_subjects"));
    }
    migrate("copy").expect(0);
    assertCopied("KV_b");
  }

  @Test
  void aKeyThatOutrunsItsReaderHoldsTheRemovalsBack() throws IOException {
    origin.stream("KV_b", "'subjects':['k'],'max_msgs_per_subject':1,'max_consumers':1");
    origin.fill("k", 1);
    migrate("copy").expect(0);
    copy(
            "",
            any -> {
              // More than the gets in flight can span.
              origin.fill("k", 5);
              return true;
            })
        .expect(0, "Warning: KV_b changes faster than it is read");
    assertEquals(1, held("KV_b"));
  }

  @Test
  void theLastDescriptionOfAnObjectAlwaysHasItsChunks() throws IOException {
    origin.stream("OBJ_o", "'subjects':['o.>'],'allow_rollup_hdrs':true");
    AtomicInteger version = new AtomicInteger();
    Runnable replace =
        () -> {
          int next = version.incrementAndGet();
          origin.fill("o.C." + next, 3);
          origin.publish("o.M", "o.C." + next, "Nats-Rollup: sub");
          origin.api("STREAM.PURGE.OBJ_o", "{'filter':'o.C." + (next - 1) + "'}");
        };
    Runnable check =
        () -> {
          String chunks = target.last("OBJ_o", "o.M");
          long count =
              target
                  .api("STREAM.INFO.OBJ_o", "{'subjects_filter':'" + chunks + "'}")
                  .object("state")
                  .object("subjects")
                  .number(chunks);
          assertTrue(count == 3 || !chunks.equals(target.last("OBJ_o", "o.M")), chunks);
        };
    replace.run();
    migrate("copy").expect(0);
    copy(
            " --standby",
            any -> {
              check.run();
              replace.run();
              return true;
            })
        .expect(0);
    check.run();
    assertFalse(target.last("OBJ_o", "o.M").equals("o.C.1"));
    migrate("copy").expect(0);
    assertCopied("OBJ_o");
  }

  @Test
  void jobsThatStayAheadOfTheReaderAreFollowedThroughTheQueues() throws IOException {
    List<String> stages = List.of("A", "B", "C", "D", "E", "F", "RESULTS");
    stages.subList(0, 6).forEach(name -> queue(name, ""));
    origin.stream("RESULTS", "'storage':'file'");
    origin.fill("A", 3);
    migrate("copy").expect(0);
    drain("A", "B");
    String[] all = stages.toArray(String[]::new);
    AtomicInteger stage = new AtomicInteger(1);
    copy(
            " --standby",
            subject -> {
              assertTrue(held(all) >= 3);
              int at = stage.get();
              if (at < 6 && subject.endsWith("MSG.GET." + stages.get(at))) {
                drain(stages.get(at), stages.get(stage.incrementAndGet()));
              }
              return true;
            })
        .expect(0);
    assertEquals(List.of(0L, 3L), List.of(held("A"), held(all)));
  }

  @Test
  void jobsWaitForResultsInAStreamThatIsNew() throws IOException {
    queue("JOBS", "");
    origin.fill("JOBS", 3);
    migrate("copy").expect(0);
    AtomicBoolean isNew = new AtomicBoolean(true);
    copy(
            "",
            subject -> {
              if (subject.endsWith("CONSUMER.NAMES.JOBS") && isNew.getAndSet(false)) {
                origin.stream("RESULTS", "'storage':'file'");
                drain("JOBS", "RESULTS");
              }
              return true;
            })
        .expect(0, "stream RESULTS is new");
    assertCopied("JOBS", "RESULTS");
  }

  @Test
  void jobsWaitForResultsThatDoNotFit() {
    useSmallTarget("max_memory_store: 15000");
    queue("JOBS", "");
    origin.stream("RESULTS", "'storage':'memory'");
    origin.fill("JOBS", 1);
    migrate("copy").expect(0);
    origin.publish("RESULTS", "x".repeat(20_000));
    origin.work("JOBS", "worker");
    migrate("copy").expect(1, "exceed the storage limit", "the removals wait");
    assertEquals(1, held("JOBS"));
  }

  @Test
  void openKeepsFinishedJobsAndSaysWhenEachCopyWasComplete() throws IOException {
    queue("JOBS", ",'max_msgs':3");
    origin.stream("RESULTS", "'storage':'file'");
    origin.fill("JOBS", 3);
    Instant before = Instant.now().minusMillis(1);
    migrate("copy").expect(0);
    Instant after = Instant.now();
    drain("JOBS", "RESULTS");
    origin.fill("JOBS", 2);
    origin.stream("FIRST", "'storage':'file'");
    origin.fill("FIRST", 1);
    copy("", any -> held("JOBS") < 5).expect(1);
    target.restart();

    run("open").expect(1, "Problem: FIRST: misses messages: its copy is incomplete");
    assertTrue(target.config("JOBS").object("metadata").has("natrium.standby"));
    Run open = run("open --accept-loss FIRST");
    open.expect(0, "JOBS: it opens with the discard policy new", "Warning: FIRST: misses messages");
    assertEquals(5, held("JOBS"));
    Instant complete =
        Instant.parse(open.output().replaceFirst("(?s).*JOBS: last complete at (\\S+),.*", "$1"));
    assertTrue(complete.isAfter(before) && complete.isBefore(after), open.output());
  }

  @ParameterizedTest
  @ValueSource(strings = {"memory", "file"})
  void withoutRoomForBothAStandbyStopsAndAnotherCopyWarnsFirst(String storage) {
    useSmallTarget("max_" + storage + "_store: 5500000");
    queue("JOBS", ",'storage':'" + storage + "'");
    origin.stream("RESULTS", "'storage':'" + storage + "'");
    fill("JOBS");
    migrate("copy --standby").expect(0);
    fill("RESULTS");
    origin.api("STREAM.PURGE.JOBS", "");

    migrate("copy --standby --timeout 1ms").expect(1, "needs room for both");
    assertEquals(10, held("JOBS"));
    AtomicInteger heldAtWarning = new AtomicInteger();
    migrate(
            "copy",
            "Warning: JOBS: the target lacks room",
            () -> heldAtWarning.set((int) held("JOBS")))
        .expect(0);
    assertEquals(10, heldAtWarning.get());
    assertCopied("JOBS", "RESULTS");
    run("open").expect(0, "JOBS: last complete at");
    migrate("switch --standby").expect(2, "switch has no flag --standby");
  }

  @Test
  void openRefusesACopyThatHasGivenUpMessagesForRoom() throws IOException {
    useSmallTarget("max_memory_store: 5500000");
    origin.stream("S", "'storage':'memory','max_msgs':10");
    fill("S");
    migrate("copy").expect(0);
    fill("S");
    copy("", any -> target.state("S", "first_seq") == 1).expect(1, "lacks room");
    run("open").expect(1, "S: misses messages: its copy is incomplete");
  }

  @Test
  void openTrustsARecordedTimeOnlyIfTheCopyStillReachesItsSequence() {
    for (String name : List.of("FORMER", "EMPTIED")) {
      origin.stream(name, "'storage':'file'");
      origin.fill(name, 1);
    }
    migrate("copy").expect(0);
    editRecord("FORMER", ",?\"complete\":\\{[^}]*}", "");
    editRecord("EMPTIED", "\"last\":1", "\"last\":2");
    run("status --max-lag 1h").expect(1, "unknown", "incomplete", "--max-lag: EMPTIED, FORMER");
    run("open").expect(1, "1 stream cannot be opened: EMPTIED");
    run("open --accept-loss EMPTIED").expect(0, "FORMER: its age is unknown", "Opened 2");
  }

  private void editRecord(String stream, String pattern, String replacement) {
    String subject = "_NATRIUM.MIGRATION." + stream;
    String record = target.last("NATRIUM_MIGRATION", subject);
    target.publish(subject, record.replaceFirst(pattern, replacement).replace("{,", "{"));
  }

  @Test
  void aCopyBesideASwitchDoesNotTakeItOver() {
    origin.stream("S", "'storage':'file'");
    origin.fill("S", 1);
    migrate("switch", "S: verified", () -> migrate("copy").expect(0)).expect(0, "Switched 1");
    assertCopied("S");
  }
}
