package io.natrium.tools.migrate;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.natrium.spi.session.Message;
import io.natrium.testkit.Await;
import io.natrium.testkit.RawClient;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class CopyTest extends TwoSides {
  @Test
  void everyWayToReadKeepsSequencesTimesAndHeaders() {
    origin.stream(
        "PULLED",
        "'subjects':['pulled.>'],'first_seq':100,'subject_transform':{'src':'pulled.>','dest':'pulled.x.>'}");
    origin.stream("DIRECT", "'subjects':['direct.>'],'retention':'workqueue','allow_direct':true");
    origin.stream("GRÖßE", "'subjects':['got.>'],'retention':'interest'");
    origin.consumer("GRÖßE", "idle", "");
    for (String subject : List.of("pulled.é", "direct.é", "got.é")) {
      origin.publish(
          subject,
          "",
          "z: 1",
          "Nats-Expected-Last-Subject-Sequence: 0",
          "z:  é ",
          "Nats-Sequence: 7");
      origin.publish(subject, "x".repeat(1 << 20));
      origin.fill(subject, 300);
    }
    migrate("copy --verify").expect(0, "DIRECT: verified 302 messages", "Caught up with 3 streams");
    target.restart();
    assertCopied("PULLED", "DIRECT", "GRÖßE");
    assertEquals(302, origin.state("DIRECT", "messages"));
    assertFalse(target.hasInterest("pulled.a") || target.hasInterest("$JS.API.DIRECT.GET.DIRECT"));
  }

  @Test
  void limitsOfTheCopyRemoveNothingThatTheOriginHas() {
    origin.stream("COUNT", "'subjects':['count'],'max_msgs':3");
    origin.stream("FULL", "'subjects':['full'],'max_msgs':3,'discard':'new'");
    origin.stream("HISTORY", "'subjects':['history'],'max_msgs_per_subject':3");
    List<String> streams = origin.streams();
    streams.forEach(name -> origin.fill(name.toLowerCase(Locale.ROOT), 3));
    migrate("copy").expect(0);
    for (String name : streams) {
      origin.api("STREAM.MSG.DELETE." + name, "{'seq':2}");
      origin.publish(name.toLowerCase(Locale.ROOT), "new");
    }
    migrate("status --verify").expect(0, "1 new and 1 removed");
    Run run = migrate("copy");
    run.expect(0);
    assertFalse(run.output().contains("again"), run.output());
    assertCopied("COUNT", "FULL", "HISTORY");
  }

  @Test
  void aLaterRunAppliesPurgesDeletionsAndSwappedSubjects() {
    for (String name : List.of("A", "B", "GONE", "AGAIN")) {
      origin.stream(name, "'subjects':['" + name + ".*'],'deny_delete':true");
      for (String key : List.of(".a", ".b", ".c")) {
        origin.fill(name + key, 2);
      }
    }
    migrate("copy").expect(0);
    origin.api("STREAM.PURGE.A", "{'filter':'A.b'}");
    origin.fill("B.d", 1);
    origin.api("STREAM.PURGE.B", "");
    origin.stream("A", "'subjects':['none'],'deny_delete':true");
    origin.stream("B", "'subjects':['A.*'],'deny_delete':true");
    origin.stream("A", "'subjects':['B.*'],'deny_delete':true,'deny_purge':true");
    origin.api("STREAM.DELETE.GONE", "");
    origin.api("STREAM.DELETE.AGAIN", "");
    origin.stream("AGAIN", "'storage':'memory'");
    origin.fill("AGAIN", 7);
    migrate("copy").expect(0, "GONE: it was deleted", "AGAIN: it was created again");
    assertEquals(
        List.of("A", "AGAIN", aside("AGAIN"), "B", "GONE", "NATRIUM_MIGRATION"), target.streams());
    assertEquals(List.of("B.*"), target.config("A").texts("subjects"));
    assertEquals(List.of("A.*"), target.config("B").texts("subjects"));
    assertCopied("A", "B", "AGAIN");
  }

  @Test
  void removalsAreFoundAmongMoreGapsThanAServerLists() {
    origin.stream("UP", "'subjects':['up']");
    origin.stream("SPARSE", "'mirror':{'name':'UP'}");
    origin.fill("up", 3);
    Await.until("the mirror has all", () -> origin.state("SPARSE", "messages") == 3);
    origin.api("STREAM.PURGE.UP", "{'seq':1000000}");
    origin.fill("up", 3);
    Await.until("the mirror has all", () -> origin.state("SPARSE", "messages") == 6);
    migrate("copy --streams S*").expect(0, "it copies UP, which does not move");
    origin.api("STREAM.MSG.DELETE.SPARSE", "{'seq':2}");
    origin.api("STREAM.MSG.DELETE.SPARSE", "{'seq':1000002}");
    migrate("copy --streams SPARS?").expect(0);
    assertCopied("SPARSE");
  }

  @Test
  void aCopyThatLacksAMessageIsReportedAndMadeAgain() {
    origin.stream("S", "'subjects':['s']");
    origin.fill("s", 3);
    migrate("copy").expect(0);
    String id = target.config("S").object("metadata").text("natrium.standby");
    target.api("STANDBY.PRUNE.S", "{'ranges':'2-2','origin':'" + id + "'}");
    migrate("status --verify").expect(1, "message 2 is missing");
    migrate("copy").expect(0, "copying it again");
    assertCopied("S");
  }

  @Test
  void streamsOfOthersAreNeverChanged() {
    for (String name : List.of("FREE", "TAKEN", "OVERLAP")) {
      origin.stream(name, "'storage':'file'");
    }
    target.stream("TAKEN", "'subjects':['OVERLAP']");
    target.fill("OVERLAP", 1);
    migrate("status")
        .expect(1, "TAKEN: the target has another stream", "subjects overlap", "not copied");
    migrate("switch").expect(1, "2 streams cannot be switched");
    assertEquals(List.of("TAKEN"), target.streams());
    migrate("copy").expect(1);
    assertCopied("FREE");
    try (Side other = new Side(folder.resolve("other"), "")) {
      Run.of(
              List.of("copy", "--from", other.address(), "--to", target.address()),
              Map.of(),
              line -> {})
          .expect(1, "the copy of FREE is from");
    }
    migrate("abort").expect(0, "1 stream");
    assertEquals(List.of("TAKEN"), target.streams());
    assertEquals(1, target.state("TAKEN", "messages"));
    migrate("copy --streams NONE").expect(1, "no stream that matches");
    migrate("status --streams FREE --replicas 3").expect(1, "use --replicas 1");
  }

  @Test
  void aRollingStreamNeedsItsRoomOnlyOnce() {
    target.close();
    target = new Side(folder.resolve("small"), "", "max_memory_store: 15000");
    origin.stream("S", "'storage':'memory','max_msgs':1");
    for (int round = 0; round < 2; round++) {
      origin.publish("S", "x".repeat(10_000));
      migrate("copy").expect(0);
    }
    assertCopied("S");
    origin.publish("S", "x".repeat(20_000));
    migrate("status").expect(1, "exceed the storage limit");
  }

  @Test
  void aSubjectThatIsNotUtf8KeepsItsBytes() throws IOException {
    origin.stream("S", "'subjects':['s.*']");
    origin.consumer("S", "c", "");
    try (RawClient client = RawClient.connect("nats://" + origin.address())) {
      client.send("CONNECT {\"verbose\":false}\r\nPUB s.é 0\r\n\r\n".getBytes(ISO_8859_1));
      client.flush();
    }
    migrate("switch").expect(0);
    Message copy = target.pull("S", "c");
    assertEquals(
        "s.é", new String(copy.buffer(), copy.subjectOffset(), copy.subjectLength(), ISO_8859_1));
  }
}
