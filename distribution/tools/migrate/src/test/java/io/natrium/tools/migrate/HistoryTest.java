package io.natrium.tools.migrate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.spi.json.JsonObject;
import io.natrium.spi.session.Message;
import io.natrium.testkit.Await;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What an origin holds is copied, whatever its settings would say of it today. */
@Tag("slow")
class HistoryTest extends TwoSides {
  private static final String BUCKET =
      "'subjects':['$O.b.C.>','$O.b.M.>'],'discard':'new','allow_rollup_hdrs':true,"
          + "'metadata':{'natrium.versions':'3'}";
  private static final String LEDGER = "NATRIUM_MIGRATION";

  @Test
  void aBucketWithVersionsYieldsIsFencedAndGetsItsFenceLifted() {
    origin.stream("OBJ_b", BUCKET);
    target.stream("OBJ_b", BUCKET);
    origin.fill("$O.b.C.1", 2);
    JsonObject before = origin.config("OBJ_b");
    migrate("copy --standby").expect(0, "gives way");
    migrate("switch").expect(0);
    assertCopied("OBJ_b");
    assertEquals(before, target.config("OBJ_b"));
    migrate("revert").expect(0);
    assertEquals(before, origin.config("OBJ_b"));
  }

  @Test
  void theCopyOfADeletedBucketWithVersionsIsSetAside() {
    origin.stream("OBJ_b", BUCKET);
    origin.stream("S", "'storage':'file'");
    origin.fill("$O.b.C.1", 2);
    try (Following follow = new Following(origin.address(), target, "")) {
      follow.awaitCurrent();
      origin.api("STREAM.DELETE.OBJ_b", "");
      origin.fill("S", 1);
      follow.awaitCurrent();
    }
    assertCopied("S");
    assertEquals(2, target.state("OBJ_b", "messages"));
  }

  @Test
  void aFenceLetsNoInvalidKeyIn() {
    origin.stream("S", "'subjects':['_NATRIUM.FENCE.run.S']");
    String update = "{'name':'S','metadata':{'natrium.versions':'3'}}";
    assertTrue(origin.error("STREAM.UPDATE.S", update).contains("requires an object bucket"));
  }

  @Test
  void consumersAndSourcesMoveAfterTheirLimitsHaveChanged() {
    origin.stream("S", "'max_msg_size':100");
    origin.stream("M", "'max_msg_size':100,'mirror':{'name':'S'}");
    origin.consumer("S", "A", ",'max_ack_pending':9");
    origin.consumer("S", "B", ",'max_ack_pending':1");
    origin.fill("S", 2);
    migrate("copy --standby").expect(0);
    origin.consumer("S", "A", ",'max_ack_pending':1");
    origin.stream(
        "S", "'max_msg_size':200,'max_consumers':1,'consumer_limits':{'max_ack_pending':1}");
    migrate("copy --standby").expect(0);
    migrate("switch").expect(0);
    assertCopied("S", "M");
    assertEquals(2, target.state("S", "consumer_count"));
    String third = "{'stream_name':'S','config':{'durable_name':'C'}}";
    assertTrue(target.error("CONSUMER.CREATE.S.C", third).contains("maximum consumers"));
  }

  @Test
  void followingAStreamOfAdvisoriesComesToRest() {
    origin.stream("AUDIT", "'subjects':['$JS.EVENT.ADVISORY.>']");
    origin.stream("S", "'storage':'file'");
    origin.consumer("S", "A", "");
    try (Following follow = new Following(origin.address(), target, "")) {
      Await.until(
          "several passes copy nothing",
          () -> {
            follow.awaitCurrent();
            long last = target.state("AUDIT", "last_seq");
            for (int pass = 0; pass < 5; pass++) {
              follow.awaitCurrent();
            }
            return last == target.state("AUDIT", "last_seq");
          });
    }
  }

  @Test
  void aFullAccountHasACurrentStandbyThatOpens() {
    String accounts =
        "accounts { A { jetstream { max_file: 20000 }, users: [{user: a, password: p}] } }\n"
            + "no_auth_user: a";
    stop();
    origin = new Side(folder.resolve("first"), accounts);
    target = new Side(folder.resolve("second"), accounts);
    origin.use("A");
    target.use("A");
    origin.stream("S", "'storage':'file'");
    fillUp(origin, "S", 10);
    migrate("copy --standby").expect(0);
    migrate("copy --standby").expect(0);
    assertCopied("S");
    Run.of(List.of("open", "--to", target.address()), Map.of(), line -> {}).expect(0);
    assertTrue(target.ask(Message.of("S", null, null, new byte[10])).has("error"));

    fillUp(target, "_NATRIUM.MIGRATION.x", 500_000);
    long bytes = target.state(LEDGER, "bytes");
    assertTrue(bytes > 3 << 20 && bytes <= 4 << 20, "bytes: " + bytes);
  }

  /** Publishes until the server refuses, to a new subject each time if it is the ledger's. */
  private static void fillUp(Side side, String subject, int size) {
    JsonObject answer;
    int count = 0;
    do {
      assertFalse(++count > 1000, "nothing is refused");
      String to = subject.contains(".") ? subject + count : subject;
      answer = side.ask(Message.of(to, null, null, new byte[size]));
    } while (!answer.has("error"));
    assertEquals(10002, answer.object("error").number("err_code"));
  }

  @Test
  void theWayBackRestoresThePlacementAfterAnUpdateOfTheOpenStream() {
    origin.stream("S", "'placement':{'tags':['ssd']}");
    origin.stream("FLAGGED", "'placement':{'tags':['ssd']}");
    JsonObject before = origin.config("S").object("placement");
    migrate("switch --no-placement").expect(0);
    target.stream("S", "'description':'an application declares it'");
    target.restart();
    origin.close();
    origin = target;
    target = new Side(folder.resolve("again"), "");

    migrate("copy --streams S").expect(0);
    migrate("switch --streams S").expect(0);
    migrate("switch --streams FLAGGED --no-placement").expect(0, "lacks its former placement");

    assertEquals(List.of("ssd"), before.texts("tags"));
    assertEquals(before, target.config("S").object("placement"));
    assertFalse(target.config("FLAGGED").has("placement"));
  }
}
