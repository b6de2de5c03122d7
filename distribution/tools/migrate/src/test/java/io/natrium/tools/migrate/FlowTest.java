package io.natrium.tools.migrate;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.testkit.Await;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class FlowTest extends TwoSides {
  @Test
  void whatAnOutsideSourceBringsAfterTheDecisionArrivesOnce() {
    origin.stream("DEVICE", "'subjects':['in']");
    origin.stream("HUB", "'sources':[{'name':'DEVICE'}],'republish':{'src':'in','dest':'bill'}");
    origin.stream("BILLS", "'subjects':['bill']");
    crash("switch --streams HUB,BILLS", "Decided");
    origin.fill("in", 3);
    Await.until("the receiver is still open", () -> origin.state("BILLS", "messages") == 3);
    target.restart();
    migrate("abort").expect(1, "cannot be aborted");
    migrate("switch --streams HUB").expect(0, "Switched 2 streams");
    assertCopied("HUB", "BILLS");
    assertFalse(origin.hasInterest("bill") || origin.config("HUB").has("sources"));

    origin.publish("in", "while switched");
    migrate("revert --streams HUB").expect(0, "Reverted 2 streams");
    Await.until("the source goes on", () -> origin.state("BILLS", "messages") == 4);
    assertEquals(4, origin.state("HUB", "last_seq"));
  }

  @Test
  void aRunThatIsOvertakenBetweenStagesLeavesTheLaterOnesAlone() {
    origin.stream("A", "'subjects':['a'],'republish':{'src':'a','dest':'b'}");
    origin.stream("B", "'subjects':['b']");
    migrate("switch", "A: replacing", () -> migrate("switch").expect(0)).expect(1, "another run");
    assertFalse(origin.hasInterest("a") || origin.hasInterest("b"));
  }

  @Test
  void aStreamKeepsItsCreationTime() {
    origin.stream("S", "'subjects':['s']");
    migrate("switch").expect(0);
    target.stream("S", "'subjects':['s','t']");
    target.api("STREAM.PURGE.S", "");
    target.restart();
    assertEquals(
        origin.api("STREAM.INFO.S", "").text("created"),
        target.api("STREAM.INFO.S", "").text("created"));
  }

  @Test
  void aForeseeableLossStopsTheSwitchUnlessItIsAccepted() {
    origin.stream("A", "'subjects':['a.*'],'republish':{'src':'a.*','dest':'b.{{wildcard(1)}}'}");
    origin.stream("B", "'subjects':['b.x','c'],'republish':{'src':'c','dest':'a.c'}");
    migrate("status").expect(1, "Problem: A: misses messages", "neither can close first");
    migrate("switch --streams A --accept-loss A")
        .expect(1, "Warning: A: misses", "Problem: B: misses", "add B to --streams");
    migrate("switch --streams A,b --accept-loss *").expect(1, "Problem: b: ", "write B");
    migrate("switch --importers B").expect(2, "add it with --and");
    migrate("switch --and").expect(2, "--from is missing");
    assertEquals(List.of(), target.streams());
    migrate("switch --streams A,KV_* --accept-loss A,B").expect(0, "Warning: KV_*: ");
  }

  @Test
  void whatDoesNotFitTogetherIsRefusedBeforeTheCopy() {
    target.close();
    target = new Side(folder.resolve("small"), "", "max_memory_store: 15000");
    origin.stream("A", "'subjects':['>'],'no_ack':true,'storage':'memory'");
    migrate("status").expect(1, "its subject > overlaps");
    origin.stream("A", "'subjects':['a'],'storage':'memory','max_bytes':10000");
    origin.stream("B", "'storage':'memory','max_bytes':10000");
    migrate("copy").expect(1, "must fit together", "20000 bytes");
    assertEquals(List.of(), target.streams());
  }

  @Test
  void statusReportsALiftedFence() {
    origin.stream("S", "'subjects':['s']");
    origin.consumer("S", "c", "");
    origin.fill("s", 1);
    migrate("switch").expect(0);
    target.fill("s", 5);
    migrate("status").expect(0);
    origin.stream("S", "'subjects':['s']");
    origin.api("CONSUMER.PAUSE.S.c", "");
    origin.fill("s", 2);
    migrate("status")
        .expect(
            1,
            "S: its fence was lifted",
            "S: misses 2 messages",
            "those after 1",
            "S > c: may repeat");
  }

  @Test
  void revertDeletesNothingAndGoesOnAfterACrash() {
    origin.stream("S", "'subjects':['s']");
    origin.consumer("S", "c", "");
    origin.fill("s", 1);
    migrate("revert").expect(1, "no finished switch");
    migrate("switch").expect(0);
    target.work("S", "c");
    target.fill("s", 2);
    target.stream("NEW", "'storage':'memory'");
    migrate("revert")
        .expect(1, "S: misses 2 messages", "S > c: repeats up to 1 message", "NEW: may miss");
    assertTrue(target.hasInterest("s"));
    crash("revert --accept-loss S", "Fencing");
    migrate("switch").expect(1, "a revert is unfinished");
    migrate("revert --accept-loss S").expect(0);
    assertFalse(target.hasInterest("s") || target.pause("S", "c").isEmpty());
    assertEquals(3, target.state("S", "messages"));
    assertEquals("m1", origin.work("S", "c"));
    assertEquals(2, origin.publish("s", "back").number("seq"));
  }

  @Test
  void revertCountsWhatWasOpenAtTheSwitch() {
    origin.stream("S", "'subjects':['s']");
    origin.consumer("S", "c", "");
    origin.fill("s", 2);
    origin.pull("S", "c");
    migrate("switch --drain 1ms").expect(0);
    target.work("S", "c");
    migrate("revert").expect(0, "S > c: repeats up to 2 messages");
  }

  @Test
  void abortOpensTheReceiverOfAMirrorBeforeItsStream() {
    origin.stream("S", "'subjects':['s']");
    origin.stream("M", "'mirror':{'name':'S'},'republish':{'src':'s','dest':'r'}");
    origin.stream("R", "'subjects':['r'],'republish':{'src':'r','dest':'t'}");
    origin.stream("T", "'subjects':['t']");
    crash("switch", "T: replacing");
    assertFalse(origin.hasInterest("s") || origin.hasInterest("r"));
    FutureTask<Boolean> receiverWasOpen =
        new FutureTask<>(
            () -> {
              Await.until("S takes publishes", () -> origin.hasInterest("s"));
              return origin.hasInterest("r");
            });
    new Thread(receiverWasOpen).start();
    migrate("abort").expect(0);
    assertTrue(assertDoesNotThrow(() -> receiverWasOpen.get()));
  }
}
