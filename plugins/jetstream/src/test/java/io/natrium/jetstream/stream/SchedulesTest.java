package io.natrium.jetstream.stream;

import static io.natrium.jetstream.stream.StreamFixture.SECOND;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.config.Discard;
import io.natrium.jetstream.config.JsonFields;
import io.natrium.jetstream.config.Retention;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.config.StreamConfigJson;
import io.natrium.jetstream.config.StreamSource;
import io.natrium.jetstream.config.SubjectTransform;
import io.natrium.jetstream.messages.ReadResult;
import io.natrium.shared.log.Record;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.session.Message;
import java.time.Duration;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Messages with a schedule are copied to their target when they are due. */
class SchedulesTest {

  private final StreamFixture it = with(Retention.LIMITS);

  private static StreamFixture with(Retention retention) {
    return new StreamFixture(
        config ->
            config
                .retention(retention)
                .allowMsgSchedules(true)
                .allowMsgTtl(true)
                .allowRollupHdrs(true));
  }

  private static String headers(StreamFixture of, long sequence) {
    Record record = new Record();
    of.stream.messages().readBlocking(sequence, record);
    return record.message().subject()
        + new String(record.message().headers(), UTF_8)
            .replace("NATS/1.0\r\n", " ")
            .replace("\r\n", " ")
            .stripTrailing();
  }

  @Test
  void shouldStoreOnceWhatIsDueOnce() {
    it.store(
        "s.1",
        "Nats-Schedule",
        "@at 2023-11-14T22:13:25Z",
        "Nats-Schedule-Target",
        "s.target",
        "Nats-Msg-Id",
        "a",
        "Own",
        "b",
        "Nats-Schedule-TTL",
        "5m");
    it.pass(4 * SECOND);
    assertEquals("1", it.messages());
    it.pass(SECOND);
    assertEquals("2", it.messages());
    assertEquals(
        "s.target Own: b Nats-Scheduler: s.1 Nats-Schedule-Next: purge Nats-TTL: 5m",
        headers(it, 2));
  }

  @Test
  void shouldGoOnWithARepeatingSchedule() {
    it.store("s.1", "Nats-Schedule", "@every 10s", "Nats-Schedule-Target", "s.target");
    it.pass(10 * SECOND);
    it.pass(9 * SECOND);
    assertEquals("1 2", it.messages());
    it.pass(SECOND);
    assertEquals("1 2 3", it.messages());
    assertEquals(
        "s.target Nats-Scheduler: s.1 Nats-Schedule-Next: 2023-11-14T22:13:50Z", headers(it, 3));
    it.pass(35 * SECOND);
    assertEquals("1 2 3 4", it.messages());
  }

  private void sendToASchedule() {
    it.store("s.late", "Nats-Schedule", "@every 10s", "Nats-Schedule-Target", "s.out");
    it.store(
        "s.early", "Nats-Schedule", "@at 2023-11-14T22:13:25Z", "Nats-Schedule-Target", "s.late");
    it.pass(5 * SECOND);
  }

  @Test
  void shouldEndAScheduleThatAnotherOneSendsTo() {
    sendToASchedule();
    it.pass(20 * SECOND);
    assertEquals("1 3", it.messages());
  }

  @Test
  void shouldEndAScheduleThatIsStillInFlight() {
    it.store(
        "s.early", "Nats-Schedule", "@at 2023-11-14T22:13:25Z", "Nats-Schedule-Target", "s.late");
    it.publish("r", "s.late", "Nats-Schedule", "@every 10s", "Nats-Schedule-Target", "s.out");
    it.pass(5 * SECOND);
    it.pass(20 * SECOND);
    assertEquals("2 3", it.messages());
  }

  @Test
  void shouldNotResumeAScheduleWhenTheLaterMessageIsGone() {
    it.store("s.1", "Nats-Schedule", "@every 10s", "Nats-Schedule-Target", "s.out");
    it.store("s.1", "Nats-TTL", "1s");
    it.pass(5 * SECOND);
    it.pass(20 * SECOND);
    assertEquals("1", it.messages());

    Stream restored = it.make(2, StreamState.read(it.stream.applied().state(new Record())));
    Record record = new Record();
    it.stream.messages().readBlocking(1, record);
    restored.applied().restore(record, 0);
    restored.recovered();
    assertEquals(Stream.NEVER, restored.expire(it.now - 20 * SECOND));
  }

  @Test
  void shouldGoOnWithAScheduleThatGotACopyBeforeTheUpgrade() {
    it.stream.scheduleEnds().schedules(_ -> false); // so the copy gets no mark
    sendToASchedule();
    it.restart();
    it.pass(5 * SECOND);
    it.pass(10 * SECOND);
    assertEquals("1 3 4 5", it.messages());

    it.store("s.late", "Nats-Scheduler", "s.early", "Nats-Schedule-Next", "purge");
    it.pass(10 * SECOND);
    assertEquals("1 3 4 5 6", it.messages());
  }

  @Test
  void shouldRememberWhenAScheduleIsDueAgain() {
    it.store("s.1", "Nats-Schedule", "@every 7s", "Nats-Schedule-Target", "s.target");
    it.pass(7 * SECOND);
    it.pass(7 * SECOND);
    Stream restored = it.make(2, StreamState.read(it.stream.applied().state(new Record())));
    Record record = new Record();
    for (long sequence = 1;
        it.stream.messages().readBlocking(sequence, record) == ReadResult.FOUND;
        sequence++) {
      restored.applied().restore(record, 0);
    }
    restored.recovered();
    assertEquals(it.now + 7 * SECOND, restored.expire(it.now));
  }

  @Test
  void shouldTryAgainWhenACopyCannotBeStored() {
    it.store("s.1", "Nats-Schedule", "@every 10s", "Nats-Schedule-Target", "s.target");
    it.now += 10 * SECOND;
    it.stream.expire(it.now);
    it.log.reject();
    it.pass(SECOND);
    assertEquals("1 2", it.messages());
  }

  @Test
  void shouldTryAgainByItselfOnceThereIsRoom() {
    it.store("s.1", "Nats-Schedule", "@at 2023-11-14T22:13:25Z", "Nats-Schedule-Target", "s.t");
    it.now += 10 * SECOND;
    it.stream.expiry().alarmed(Stream.NEVER);
    it.alarm = it.stream.expire(it.now);
    it.stream.expiry().alarmed(it.alarm);
    it.log.reject();
    it.pass(SECOND);
    assertEquals("2", it.messages());
  }

  @Test
  void shouldNotEndAScheduleThatTakesThePlaceOfOneThatIsDue() {
    it.store("s.1", "Nats-Schedule", "@at 2023-11-14T22:13:25Z", "Nats-Schedule-Target", "s.t");
    it.now += 5 * SECOND;
    it.publish(
        "r", "s.1", "Nats-Schedule", "@at 2023-11-14T22:13:35Z", "Nats-Schedule-Target", "s.t");
    it.pass(0);
    assertEquals("2", it.messages());
    it.pass(9 * SECOND);
    assertEquals("2", it.messages());
    it.pass(SECOND);
    assertEquals("3", it.messages());
  }

  @Test
  void shouldPurgeSchedulesThatConsumersDoNotSee() {
    StreamFixture of = with(Retention.WORKQUEUE);
    of.store("s.1", "Nats-Schedule", "@every 1s", "Nats-Schedule-Target", "s.target");
    of.stream.changes().purge(new AccountStreams.Purge("s.1", 0, 0), 0, of.now);
    of.log.store();
    assertEquals(0, of.stream.messages().count());
  }

  @Test
  void shouldTakeTheContentFromTheSource() {
    it.store(
        "s.1",
        "Nats-Schedule",
        "@every 1s",
        "Nats-Schedule-Target",
        "s.target",
        "Nats-Schedule-Source",
        "s.source",
        "Nats-Schedule-Rollup",
        "sub");
    it.pass(SECOND);
    it.store("s.source", "Own", "b");
    it.pass(SECOND);
    assertEquals("1 3 4", it.messages());
    assertEquals(
        "s.target Own: b Nats-Scheduler: s.1 Nats-Schedule-Next: 2023-11-14T22:13:23Z"
            + " Nats-Rollup: sub",
        headers(it, 4));
  }

  @Test
  void shouldEndAScheduleWithALaterMessage() {
    it.store("s.1", "Nats-Schedule", "@every 1s", "Nats-Schedule-Target", "s.target");
    it.store("s.2", "Nats-Schedule", "@every 1s", "Nats-Schedule-Target", "s.target");
    it.store("s.1");
    assertEquals("4", it.store("s.3", "Nats-Scheduler", "s.2", "Nats-Schedule-Next", "purge"));
    it.pass(5 * SECOND);
    assertEquals("1 3 4", it.messages());
  }

  @Test
  void shouldKeepASchedulesFromTheConsumersThatWouldRemoveIt() {
    for (Retention retention : new Retention[] {Retention.INTEREST, Retention.WORKQUEUE}) {
      StreamFixture of = with(retention);
      of.store("s.1", "Nats-Schedule", "@every 1s", "Nats-Schedule-Target", "s.target");
      assertEquals(1, of.stream.messages().count());
      assertEquals("", of.messages());
      of.pass(SECOND);
      assertEquals(retention == Retention.WORKQUEUE ? "2" : "", of.messages());
      assertEquals(2, of.stream.messages().lastSequence());
      of.store("s.2", "Nats-Scheduler", "s.1", "Nats-Schedule-Next", "purge");
      assertEquals(retention == Retention.WORKQUEUE ? 2 : 0, of.stream.messages().count());
    }
  }

  @Test
  void shouldNotEndTheScheduleOfAnotherSubject() {
    it.store("s.plain", "Nats-TTL", "1s");
    it.store("s.1", "Nats-Schedule", "@every 10s", "Nats-Schedule-Target", "s.out");
    it.store("s.plain");
    it.store("s.plain");
    it.pass(5 * SECOND);
    it.store("s.plain");
    it.pass(5 * SECOND);
    assertEquals("2 3 4 5 6", it.messages());
  }

  private static void update(StreamFixture of, UnaryOperator<StreamConfig.Builder> change) {
    of.stream.changes().update(change.apply(of.stream.config().toBuilder()).build(), 0, of.now);
    of.log.store();
  }

  @Test
  void shouldTransformTheTargetOnce() {
    update(
        it,
        config -> config.subjectTransform(Optional.of(new SubjectTransform("s.t.>", "s.t.x.>"))));
    it.store("s.1", "Nats-Schedule", "@every 1s", "Nats-Schedule-Target", "s.t.a");
    it.pass(SECOND);
    assertTrue(headers(it, 2).startsWith("s.t.x.a "));
  }

  @Test
  void shouldWithholdAsTheRetentionOfTheMomentSays() {
    it.store("s.1", "Nats-Schedule", "@every 10s", "Nats-Schedule-Target", "s.t");
    update(it, config -> config.retention(Retention.INTEREST));
    it.stream.messages().queries().settled(1);
    assertEquals("", it.messages());
    update(it, config -> config.retention(Retention.LIMITS));
    assertEquals("1", it.messages());
  }

  @Test
  void shouldNotTakeTheScheduleOfAnotherSubjectForItsOwn() {
    it.store("s.t", "Nats-TTL", "1s");
    it.store("s.1", "Nats-Schedule", "@every 5s", "Nats-Schedule-Target", "s.t");
    it.store("s.t");
    it.pass(2 * SECOND);
    it.pass(3 * SECOND);
    assertEquals(
        "s.t Nats-Scheduler: s.1 Nats-Schedule-Next: 2023-11-14T22:13:30Z", headers(it, 4));
  }

  /**
   * A mirror of three schedules: one has fired, one is cancelled, and one waits for ten seconds.
   */
  private StreamFixture mirror(boolean deniesPurge) {
    String json = "{'name':'O','subject_transforms':[{'src':'s.*','dest':'s.m.{{wildcard(1)}}'}]}";
    StreamSource origin =
        StreamConfigJson.source(new JsonFields(JsonObject.read(json.replace('\'', '"'))));
    StreamFixture mirror =
        new StreamFixture(config -> config.mirror(Optional.of(origin)).denyPurge(deniesPurge));
    it.store("s.1", "Nats-Schedule", "@at 2023-11-14T22:13:21Z", "Nats-Schedule-Target", "s.t");
    it.store("s.2", "Nats-Schedule", "@at 2023-11-14T22:13:29Z", "Nats-Schedule-Target", "s.t");
    it.store("s.3", "Nats-Schedule", "@at 2023-11-14T22:13:30Z", "Nats-Schedule-Target", "s.t");
    copy(mirror, 3);
    it.store("s.any", "Nats-Scheduler", "s.2", "Nats-Schedule-Next", "purge");
    it.pass(SECOND);
    copy(mirror, 5);
    mirror.stream.copying().identify("O > >", "id");
    mirror.log.store();
    return mirror;
  }

  private void copy(StreamFixture to, long last) {
    Record record = new Record();
    for (long at = to.stream.copying().next(); at <= last; at++) {
      it.stream.messages().readBlocking(at, record);
      Message message = record.message();
      String subject = message.subject().replace("s.", "s.m.");
      to.stream
          .copying()
          .mirror(
              Message.of(subject, null, message.headers(), new byte[0]), at, record.time(), to.now);
      to.log.store();
    }
  }

  private static void assertOnlyTheWaitingOneFires(StreamFixture mirror) {
    update(mirror, config -> config.mirror(Optional.empty()).allowMsgSchedules(true));
    mirror.pass(9 * SECOND);
    assertEquals(5, mirror.stream.lastGiven());
    mirror.restart();
    mirror.pass(2 * SECOND);
    assertEquals(6, mirror.stream.lastGiven());
    assertEquals("s.t Nats-Scheduler: s.m.3 Nats-Schedule-Next: purge", headers(mirror, 6));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldKeepEndedInAPromotedMirrorWhatHasEndedInItsOrigin(boolean deniesPurge) {
    StreamFixture mirror = mirror(deniesPurge);
    assertEquals(deniesPurge ? "1 2 3 4 5" : "3 4 5", mirror.messages());
    assertOnlyTheWaitingOneFires(mirror);
  }

  @Test
  void shouldFindWhatHasEndedInAMirrorOfAnEarlierRelease() {
    StreamFixture mirror = mirror(true);
    mirror.restart(
        now ->
            new StreamState(
                now.account(),
                now.created(),
                now.stored(),
                now.messages(),
                now.last(),
                now.lastTime(),
                now.lost(),
                now.lastId(),
                now.ids(),
                new byte[0],
                now.sources(),
                now.erased(),
                now.archive(),
                now.stepsBack()));
    mirror.restart();
    assertOnlyTheWaitingOneFires(mirror);
  }

  @Test
  void shouldStoreAMarkerWhateverTheLimitsOfMessagesAre() {
    StreamFixture of =
        new StreamFixture(
            config ->
                config
                    .allowMsgTtl(true)
                    .allowRollupHdrs(true)
                    .subjectDeleteMarkerTtl(Duration.ofHours(1))
                    .maxMsgSize(64)
                    .maxBytes(100)
                    .maxMsgs(1)
                    .maxMsgsPerSubject(1)
                    .discard(Discard.NEW)
                    .discardNewPerSubject(true));
    assertEquals("1", of.store("s.key", "Nats-TTL", "1s"));
    of.pass(2 * SECOND);
    assertEquals("2", of.messages());
    assertTrue(headers(of, 2).contains("Nats-Marker-Reason: MaxAge"));
  }

  @Test
  void shouldEndOnlyTheScheduleOfTheSourceThatSaysSo() {
    StreamFixture merged = new StreamFixture(config -> config);
    String schedule = "Nats-Schedule: @every 1h\r\nNats-Schedule-Target: a.t";
    source(merged, "east", "1", schedule);
    source(merged, "west", "1", schedule);
    source(merged, "west", "t", "Nats-Scheduler: a.1\r\nNats-Schedule-Next: purge");
    assertEquals("1 3", merged.messages());
  }

  private static void source(StreamFixture to, String origin, String token, String headers) {
    String block =
        "NATS/1.0\r\n%s\r\nNats-Stream-Source: %s 1 a.> %2$s.> a.%s\r\n\r\n"
            .formatted(headers, origin, token);
    to.stream
        .copying()
        .source(Message.of(origin + '.' + token, null, block.getBytes(UTF_8), new byte[0]), to.now);
    to.log.store();
  }
}
