package io.natrium.jetstream.ingest;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.natrium.spi.session.Message;
import org.junit.jupiter.api.Test;

class PublishHeadersTest {
  private final PublishHeaders headers = new PublishHeaders();

  private String id(String lines, String payload) {
    byte[] block = ("NATS/1.0\r\n" + lines + "\r\n\r\n").getBytes(UTF_8);
    return headers
        .read(Message.of("s", null, block, payload.getBytes(UTF_8)))
        .text(PublishHeader.MSG_ID);
  }

  @Test
  void findsAHeaderAtEachOffsetAndNoneInThePayload() {
    for (int length = 0; length < 20; length++) {
      String before = "N" + "x".repeat(length) + "\nNats-Msg-Id: inner\r\n";
      assertEquals("a:é", id(before + "Nats-Msg-Id: a:é", ""));
      assertEquals("", id(before + "Nats-Msg-Id", ":\r\nNats-Msg-Id: payload\r\n"));
    }
  }

  @Test
  void forgetsWhereALongerMessageHadAHeader() {
    assertEquals("1", id("Long: " + "x".repeat(1000) + "\r\nNats-Msg-Id: 1", ""));
    assertEquals("", id("Short: x", ""));
  }
}
