package io.natrium.tools.migrate;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.spi.session.Message;
import io.natrium.testkit.Await;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What opens is a state that the origin once had, and gives out none of its sequences again. */
@Tag("slow")
class TakeoverTest extends TwoSides {

  private static Run run(String words) {
    return Run.of(List.of(words.split(" ")), Map.of(), line -> {});
  }

  private Run open(String flags) {
    return run("open --to " + target.address() + flags);
  }

  /** A pass that loses one side at the first request that a test refuses. */
  private void interruptedPass(Side lost, Predicate<String> passes) throws IOException {
    try (Relay relay = new Relay(lost, passes)) {
      run("copy --standby --timeout 1ms --from %s --to %s"
              .formatted(
                  lost == origin ? relay.address() : origin.address(),
                  lost == target ? relay.address() : target.address()))
          .expect(1);
    }
  }

  private void publishBatch(int count, String payload) {
    for (int i = 1; i <= count; i++) {
      String id = "Nats-Batch-Id: b";
      String number = "Nats-Batch-Sequence: " + i;
      if (i == count) {
        origin.publish("S." + i, payload, id, number, "Nats-Batch-Commit: 1");
      } else {
        byte[] headers = ("NATS/1.0\r\n" + id + "\r\n" + number + "\r\n\r\n").getBytes(UTF_8);
        origin.send(Message.of("S." + i, null, headers, payload.getBytes(UTF_8)));
      }
    }
  }

  @Test
  void aBatchThatIsHalfReadReplacesNoValue() throws IOException {
    origin.stream(
        "S", "'subjects':['S.*'],'allow_atomic':true,'max_msgs_per_subject':1,'max_consumers':9");
    origin.publish("S.1", "old");
    migrate("copy --standby").expect(0);
    publishBatch(200, "x".repeat(20_000));
    AtomicInteger gets = new AtomicInteger();
    interruptedPass(
        origin, subject -> !subject.contains("MSG.GET") || gets.incrementAndGet() < 150);

    open("").expect(0);
    assertEquals(1, target.state("S", "messages"));
    assertEquals("old", target.last("S", "S.1"));
  }

  @Test
  void aBatchThatIsHalfWrittenIsDropped() throws IOException {
    origin.stream("S", "'subjects':['S.*'],'allow_atomic':true");
    origin.publish("S.1", "old");
    migrate("copy --standby").expect(0);
    origin.publish("S.2", "whole");
    publishBatch(30, "x".repeat(100_000));
    AtomicInteger appends = new AtomicInteger();
    interruptedPass(
        target,
        subject -> {
          if (subject.contains("APPEND") && appends.incrementAndGet() == 3) {
            Await.until("a part is stored", () -> target.state("S", "messages") > 2);
          }
          return appends.get() < 3;
        });

    open("").expect(0, "of an atomic batch whose end had not arrived");
    assertEquals(2, target.state("S", "messages"));
  }

  @Test
  void aBatchWhoseCommitWasDeletedOpensAsItIs() {
    origin.stream("S", "'subjects':['S.*'],'allow_atomic':true");
    publishBatch(3, "x");
    origin.api("STREAM.MSG.DELETE.S", "{'seq':3}");
    migrate("copy --standby").expect(0);
    open(" --gap 0").expect(0);
    assertCopied("S");
  }

  @ParameterizedTest
  @CsvSource({"sub, 2", "all, 1"})
  void aRollupThatHasArrivedTakesEffect(String rollup, int left) throws IOException {
    origin.stream("S", "'subjects':['S.*'],'allow_rollup_hdrs':true");
    origin.fill("S.key", 2);
    origin.fill("S.other", 1);
    migrate("copy --standby").expect(0);
    origin.publish("S.key", "", "Nats-Rollup: " + rollup);
    interruptedPass(target, subject -> !subject.contains("PRUNE"));
    assertEquals(4, target.state("S", "messages"));

    open(" --gap 0").expect(0);
    assertEquals(left, target.state("S", "messages"));
    assertCopied("S");
  }

  @Test
  void aRollupThatTheOriginIgnoredTakesNoEffect() {
    origin.stream("A", "'allow_rollup_hdrs':true");
    origin.stream("S", "'sources':[{'name':'A'}]");
    origin.fill("A", 1);
    Await.until("it is copied", () -> origin.state("S", "messages") == 1);
    origin.publish("A", "snapshot", "Nats-Rollup: sub");
    Await.until("it is copied", () -> origin.state("S", "messages") == 2);
    origin.stream("S", "'subjects':['S'],'allow_rollup_hdrs':true");
    migrate("copy --standby").expect(0);
    open(" --gap 0").expect(0);
    assertCopied("S");
  }

  @Test
  void theGapIsPrintedAndSkippedOnce() {
    origin.stream("S", "'storage':'file'");
    origin.stream("MIRROR", "'mirror':{'name':'S'}");
    origin.fill("S", 2);
    Await.until("it is mirrored", () -> origin.state("MIRROR", "messages") == 2);
    migrate("copy --standby").expect(0);
    origin.api("STREAM.DELETE.S", "");
    crash("open --accept-loss MIRROR --streams S", "Opening");
    Run rest = open("");
    rest.expect(0, "Opened 2 streams");
    assertFalse(rest.output().contains("skipping"), rest.output());
    assertEquals(100_003, target.publish("S", "new").number("seq"));
    Await.until("it is mirrored", () -> target.state("MIRROR", "last_seq") == 100_003);
  }

  @Test
  void anotherGapIsAccepted() {
    origin.stream("S", "'storage':'file'");
    origin.fill("S", 2);
    migrate("copy --standby").expect(0);
    open(" --gap -1").expect(2, "--gap must be a number");
    open(" --gap 1500").expect(0, "S: skipping a gap of 1,500 sequences");
    assertEquals(1503, target.publish("S", "new").number("seq"));
    String record = target.last("NATRIUM_MIGRATION", "_NATRIUM.MIGRATION.S");
    assertTrue(record.contains("\"peak_rate\":1"), record);
  }

  @Test
  void aMessageOfManyPayloadsIsCopied() {
    target.close();
    target = new Side(folder.resolve("small"), "max_payload: 4096");
    origin.stream("S", "'storage':'file'");
    origin.publish("S", "x".repeat(50_000));
    origin.fill("S", 1);
    migrate("copy --standby").expect(0);
    assertCopied("S");
  }
}
