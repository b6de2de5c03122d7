package io.natrium.kernel.permission;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.spi.account.ReadLimit;
import io.natrium.spi.auth.SubjectRules;
import io.natrium.spi.session.HeaderBlock;
import io.natrium.spi.session.Message;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class LimitedReadsTest {

  private static final ReadLimit LIMIT =
      ReadLimit.of(new SubjectRules(Optional.of(List.of("own.>")), List.of())).orElseThrow();

  private static Message message(String subject, String reply, String header, String body) {
    byte[] block = header == null ? null : ("NATS/1.0\r\n" + header + "\r\n\r\n").getBytes(UTF_8);
    return Message.of(subject, reply, block, body.getBytes(UTF_8));
  }

  private static Message apply(Message message) {
    return LimitedReads.apply(LIMIT, message, 1024);
  }

  @Test
  void shouldAddTheLimitToEveryRequestToJetStream() {
    for (String subject :
        List.of(
            "$JS.API.DIRECT.GET.S",
            "$JS.hub.API.CONSUMER.MSG.NEXT.S.C",
            "$JS.ACK.S.C.1.1.1.1.0",
            "_GR_.abcdef.ghijkl.$JS.API.DIRECT.GET.S")) {
      Message routed = apply(message(subject, "in", null, "+NXT"));
      assertTrue(ReadLimit.in(HeaderBlock.of(routed)).isPresent(), subject);
    }
  }

  @Test
  void shouldAddDenyRulesOnlyToRequestsThatMayRead() {
    ReadLimit denies =
        ReadLimit.ofDenied(new SubjectRules(Optional.empty(), List.of("pay"))).orElseThrow();
    String delivery = "$JS.ACK.S.C.1.1.1.1.0@";
    for (Message message :
        List.of(
            message("$JS.API.INFO", "in", null, ""),
            message("$JS.API.OTHER.$KV.bucket.key", "in", null, ""),
            message("$MQTT.msgs.a", "in", null, ""),
            message("push", delivery + "count", "Nats-Incr: 1", ""))) {
      assertSame(message, LimitedReads.apply(denies, message, 1024), message.subject());
    }
    Message get = LimitedReads.apply(denies, message("$JS.API.DIRECT.GET.S", "in", null, ""), 99);
    assertTrue(ReadLimit.in(HeaderBlock.of(get)).orElseThrow().isDenyOnly());
    assertNull(LimitedReads.apply(denies, message("a", delivery + "pay", "Nats-Incr: 1", ""), 99));
  }

  @Test
  void shouldLeaveAloneWhatReadsNothing() {
    for (Message message :
        List.of(
            message("other", "in", "Nats-Msg-Id: 1", ""),
            message("other", null, "Nats-Incr: 1", ""),
            message("own.count", "in", "Nats-Incr: 1", ""),
            message("other", "in", "Nats-Schedule-Source: own.x", ""),
            message("$JS.S.abc", "$JS.ACK.S.C.1.1.1.1.0@other", "Nats-Incr: 1", ""),
            message("$JS.ACK.S.C.1.1.1.1.0", "in", null, "+ACK"),
            message("$JS.hub.API.$KV.bucket.key", "in", null, ""))) {
      assertSame(message, apply(message), message.subject());
    }
  }

  @Test
  void shouldHaveTheStreamRefuseAPublishThatReads() {
    for (String header :
        List.of(
            "Nats-Incr: 0",
            "Nats-Schedule-Source: other",
            "Nats-Schedule-Source: own.x\r\nNats-Schedule-Source:other")) {
      assertEquals(
          "NATS/1.0\r\nNats-Expected-Stream: not readable: other\r\n\r\n",
          HeaderBlock.of(apply(message("other", "in", header, ""))));
    }
  }

  @Test
  void shouldDropWhatCannotBeRefusedWithAnAnswer() {
    assertNull(apply(message("other", null, "Nats-Schedule-Source: other", "")));
    assertNull(apply(message("other", null, "Nats-Batch-Id: b\r\nNats-Incr: 0", "")));
    assertNull(apply(message("own.x", "$JS.ACK.S.C.1.1.1.1.0@other", "Nats-Incr: 0", "")));
    assertNull(apply(message("own.x", "$JS.API.STREAM.CREATE.S", null, "")));
    assertNull(apply(message("$MQTT.sess.x", null, null, "")));
    assertNull(apply(message("$JS.API.INFO", "in", null, "x".repeat(1000))));
  }
}
