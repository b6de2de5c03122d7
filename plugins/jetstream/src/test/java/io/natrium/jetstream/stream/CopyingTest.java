package io.natrium.jetstream.stream;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.messages.Resident;
import io.natrium.spi.session.Message;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What copies of other streams, and what is known of these, do to a stream. */
class CopyingTest {

  private static Message counted(String increment, String value) {
    byte[] headers = ("NATS/1.0\r\nNats-Incr: " + increment + "\r\n\r\n").getBytes(UTF_8);
    return Message.of("s.1", "r", headers, value.getBytes(UTF_8));
  }

  @Test
  void shouldCountOnFromARestoredNumber() {
    StreamFixture it = new StreamFixture(config -> config.allowMsgCounter(true));
    it.stream.copying().mirror(counted("1", "{\"val\":\"5\"}"), 1, it.now, it.now);
    it.log.store();
    it.stream.publish(counted("1", ""), it.now, it.answers);
    it.log.store();
    assertEquals("2,\"val\":\"6\"", it.answer());
  }

  @Test
  void shouldAddNothingWhileABackupIsStored() {
    StreamFixture it =
        new StreamFixture(
            config ->
                config
                    .subjects(List.of())
                    .allowMsgTtl(true)
                    .allowRollupHdrs(true)
                    .subjectDeleteMarkerTtl(Duration.ofHours(1))
                    .maxAge(Duration.ofSeconds(1)));
    long before = it.now - 10 * StreamFixture.SECOND;
    it.stream.copying().mirror(Message.of("s.1", null, null, new byte[1]), 1, before, it.now);
    it.log.store();
    it.pass(0);
    assertEquals(2, it.stream.copying().next());
    StreamConfig open = it.stream.config().toBuilder().subjects(List.of("s.>")).build();
    it.stream.changes().update(open, 0, it.now);
    it.log.store();
    it.pass(0);
    assertEquals("2", it.messages());
  }

  @Test
  void shouldListAMillionOfTheMessagesThatAreMissing() {
    StreamFixture it = new StreamFixture(config -> config);
    it.store("s.1");
    it.stream.copying().mirror(Message.of("s.1", null, null, new byte[1]), 1L << 60, 0, it.now);
    it.log.store();
    assertEquals("1 " + (1L << 60), it.messages());
    assertEquals(
        1_000_000, Resident.finish(it.stream.messages().queries().deleted(1_000_000)).length);
  }

  @Test
  void shouldNotCreateADeletedStreamAgain() {
    StreamFixture it = new StreamFixture(config -> config);
    CopyingStream copying = it.stream.copying();
    it.stream.changes().delete(0, it.now);
    copying.identify("O > >", "id");
    it.log.store();
    assertNull(it.stream);
  }

  @Test
  void shouldKeepAChangeThatIsOnItsWay() {
    StreamFixture it = new StreamFixture(config -> config);
    it.stream.changes().update(it.stream.config().toBuilder().maxMsgs(7).build(), 0, it.now);
    it.stream.copying().identify("O > >", "id");
    it.log.store();
    assertEquals(7, it.stream.config().maxMsgs());
    assertEquals("id", it.stream.copying().position("O > >").identity());
  }

  @Test
  void shouldKeepTheTimeOfACopyThatFollowsRejectedOnes() {
    StreamFixture it = new StreamFixture(config -> config);
    Message message = Message.of("s.1", null, null, new byte[1]);
    it.stream.copying().mirror(message, 1, 1_000, it.now);
    it.stream.copying().mirror(message, 2, 2_000, it.now);
    it.log.reject();
    it.stream.copying().mirror(message, 1, 1_000, it.now);
    it.log.store();
    assertEquals(1_000, it.stream.messages().lastTime());
  }
}
