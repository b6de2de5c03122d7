package io.natrium.jetstream.stream;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.natrium.jetstream.config.Republish;
import io.natrium.jetstream.config.SubjectTransform;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** What is stored is published again once it is stored, without what only the stream is told. */
class RepublisherTest {

  private static final String PLACE =
      "Nats-Stream: S Nats-Subject: s.1 Nats-Sequence: %d Nats-Time-Stamp: 2023-11-14T22:13:20Z"
          + " Nats-Last-Sequence: %d";

  @Test
  void shouldLeaveOutWhatOnlyTheStreamIsTold() {
    StreamFixture it =
        new StreamFixture(
            config ->
                config
                    .allowRollupHdrs(true)
                    .allowMsgTtl(true)
                    .republish(Optional.of(new Republish("s.*", "copy.$1", false))));
    it.client.showHeaders();
    it.publish("", "s.1", "Own", "x");
    assertEquals("", it.answer());
    it.log.store();
    assertEquals("copy.1 Own: x " + PLACE.formatted(1, 0) + ' ', it.answer().replace("\0", ""));
    it.publish("", "s.1", "Nats-Expected-Stream", "S", "Nats-TTL", "5s", "Nats-Rollup", "sub");
    it.publish("", "s.1.2");
    it.log.store();
    String second = PLACE.formatted(2, 1).replace("20Z", "20.000000001Z");
    assertEquals("copy.1 " + second + ' ', it.answer().replace("\0", ""));
  }

  @Test
  void shouldKnowMessagesByTheirNewSubject() {
    StreamFixture it =
        new StreamFixture(
            config -> config.subjectTransform(Optional.of(new SubjectTransform("s.*", "new.$1"))));
    it.store("s.1");
    it.store("s.2.x");
    assertEquals("3", it.store("s.1", "Nats-Expected-Last-Subject-Sequence", "1"));
    assertEquals(3, it.stream.messages().queries().last("new.1"));
    assertEquals(2, it.stream.messages().queries().last("s.2.x"));
  }
}
