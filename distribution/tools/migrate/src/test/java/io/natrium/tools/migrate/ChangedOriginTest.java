package io.natrium.tools.migrate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.testkit.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The target may have the last copy of what its origin has lost. */
@Tag("slow")
class ChangedOriginTest extends TwoSides {
  private void create(String name, String more, int messages) {
    origin.stream(name, "'subjects':['" + name + ".*']" + more);
    origin.fill(name + ".a", messages);
  }

  private void delete(String name) {
    origin.api("STREAM.DELETE." + name, "");
  }

  private Run open(String more) {
    return Run.of(
        List.of(("open --to " + target.address() + more).split(" ")), Map.of(), line -> {});
  }

  /** Copies S with five messages, and takes the origin back to the first three. */
  private List<Object> rollBack() throws IOException {
    create("S", "", 3);
    origin.close();
    Path store = folder.resolve("origin");
    try (Stream<Path> files = Files.walk(store)) {
      for (Path each : files.toList()) {
        Files.copy(each, folder.resolve("old").resolve(store.relativize(each)));
      }
    }
    origin = new Side(store, "");
    origin.fill("S.a", 2);
    migrate("copy").expect(0);
    origin.close();
    origin = new Side(folder.resolve("old"), "");
    return target.contents("S");
  }

  @Test
  void anEmptyOriginStopsEveryStepThatWouldDelete() {
    create("S", "", 3);
    migrate("copy").expect(0);
    List<Object> before = target.contents("S");
    delete("S");
    for (String step : List.of("status", "copy", "switch", "copy --accept-loss OTHER")) {
      migrate(step).expect(1, "the origin has no streams", "'open'", "--accept-loss");
    }
    migrate("abort").expect(0, "S: its copy of 3 messages is set aside");
    assertEquals(before, target.contents("S"));
    migrate("abort --accept-loss S").expect(0);
    assertEquals(List.of(), target.streams());
  }

  @Test
  void anOlderOriginStopsACopy() throws IOException {
    List<Object> before = rollBack();
    migrate("copy").expect(1, "lost its last messages, 4 to 5");
    assertEquals(before, target.contents("S"));
  }

  @Test
  void anOlderOriginIsKnownAfterItHasGrownAgain() throws IOException {
    List<Object> before = rollBack();
    origin.fill("S.a", 4);
    origin.api("STREAM.MSG.DELETE.S", "{'seq':5}");
    migrate("copy").expect(1, "used sequences again");
    migrate("switch").expect(1, "used sequences again");
    assertEquals(before, target.contents("S"));
    migrate("switch --accept-loss S").expect(0, "set aside");
    assertCopied("S");
    assertEquals(before, target.contents(aside("S")));
  }

  @Test
  void copiesThatAreSetAsideOutlastACrashAndTheSwitch() {
    create("GONE", "", 2);
    create("AGAIN", ",'retention':'workqueue','max_bytes':9000000,'allow_msg_ttl':true", 3);
    origin.publish("AGAIN.b", "x".repeat(1_000_000), "Nats-TTL: 1h");
    origin.api("STREAM.MSG.DELETE.AGAIN", "{'seq':2}");
    migrate("copy").expect(0);
    List<Object> gone = target.contents("GONE");
    List<Object> again = target.contents("AGAIN");
    delete("GONE");
    delete("AGAIN");
    origin.stream("AGAIN", "'subjects':['AGAIN.*','GONE.*']");
    crash("copy", "AGAIN: its copy");
    target.restart();
    migrate("switch").expect(0, "GONE: its copy of 2 messages is set aside", "Switched 1 stream");
    assertEquals("AGAIN", target.publish("GONE.a", "new").text("stream"));
    migrate("status").expect(0, "GONE", aside("AGAIN"), "set aside");
    open(" --streams *").expect(0, "Open already");
    assertTrue(target.config("GONE").object("metadata").has("natrium.standby"));
    open(" --streams GONE," + aside("AGAIN")).expect(0, "GONE: it opens without its subjects");
    assertEquals(gone, target.contents("GONE"));
    assertEquals(again, target.contents(aside("AGAIN")));
    target.consumer(aside("AGAIN"), "reader", "");
    assertEquals("m1", target.work(aside("AGAIN"), "reader"));
  }

  @Test
  void aCopyMovesWhenItsNameIsUsedAgainLaterOrDuringARun() {
    create("LATER", "", 2);
    create("DURING", "", 3);
    migrate("copy").expect(0);
    delete("LATER");
    migrate("copy").expect(0, "set aside");
    create("LATER", "", 1);
    migrate(
            "copy",
            "LATER: its copy",
            () -> {
              delete("DURING");
              create("DURING", "", 1);
            })
        .expect(0);
    assertCopied("LATER", "DURING");
    migrate("abort").expect(0, "2 streams are removed");
    assertEquals(2, target.state(aside("LATER"), "messages"));
    assertEquals(3, target.state(aside("DURING"), "messages"));
  }

  @Test
  void withoutRoomOnlyTheOperatorGivesACopyUp() {
    target.close();
    target = new Side(folder.resolve("small"), "", "max_memory_store: 15000");
    // The forecast sees stored bytes, and only the attempt shows the reservations of a server.
    for (int size : new int[] {10_000, 4_000}) {
      String config = ",'storage':'memory','max_bytes':" + (size == 10_000 ? -1 : 14_000);
      create("S", config, 0);
      origin.publish("S.a", "x".repeat(size));
      migrate("copy").expect(0);
      List<Object> before = target.contents("S");
      delete("S");
      create("S", ",'storage':'memory'", 2);
      migrate("copy").expect(1, "aside", "--accept-loss");
      assertEquals(before, target.contents("S"));
      migrate("copy --accept-loss S").expect(0, "deleting its copy of 1 message");
      assertCopied("S");
      migrate("abort").expect(0);
      assertEquals(List.of(), target.streams());
      delete("S");
    }
  }

  @Test
  void openKeepsEveryMessageWithoutTheOrigin() {
    create("EVENTS", ",'retention':'interest'", 0);
    origin.consumer("EVENTS", "c", "");
    origin.fill("EVENTS.a", 2);
    create("SEALED", "", 1);
    create("SEALED", ",'sealed':true", 0);
    migrate("copy").expect(0);
    migrate("open").expect(1, "the origin still has this stream");
    String gone = origin.address();
    origin.restart();
    Run.of(
            List.of("abort", "--from", gone, "--to", target.address(), "--timeout", "1ms"),
            Map.of(),
            line -> {})
        .expect(1, "may be the last ones");
    open(" --streams TYPO").expect(1, "no copy of TYPO");
    crash("open --gap 0 --accept-loss *", "Opening");
    open(" --from " + gone).expect(0, "Opened 2 streams");
    assertCopied("EVENTS", "SEALED");
    assertTrue(target.config("SEALED").flag("sealed"));
    target.consumer("EVENTS", "c", "");
    target.stream("EVENTS", "'subjects':['EVENTS.*'],'retention':'interest'");
    assertEquals("m1", target.work("EVENTS", "c"));
    assertEquals(3, target.publish("EVENTS.a", "new").number("seq"));
  }

  @Test
  void openedMirrorsAndSourcesThatAreAheadMissNothingNew() {
    create("A", "", 1);
    create("B", "", 1);
    origin.stream("MIRROR", "'mirror':{'name':'A'}");
    origin.stream("SOURCE", "'sources':[{'name':'B'}]");
    migrate("copy").expect(0);
    origin.fill("A.a", 1);
    origin.fill("B.a", 1);
    awaitReaders(origin, 2);
    migrate("copy --streams MIRROR,SOURCE").expect(0);
    open(" --gap 0").expect(0, "Opened 4 streams");
    assertEquals(3, target.publish("A.a", "new").number("seq"));
    assertEquals(3, target.publish("B.a", "new").number("seq"));
    awaitReaders(target, 3);
  }

  private static void awaitReaders(Side side, int messages) {
    for (String name : List.of("MIRROR", "SOURCE")) {
      Await.until(name + " has all", () -> side.state(name, "messages") == messages);
    }
  }
}
