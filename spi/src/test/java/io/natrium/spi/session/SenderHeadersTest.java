package io.natrium.spi.session;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Random;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SenderHeadersTest {

  private static Message with(String block) {
    return Message.of("orders.new", "inbox", block.getBytes(UTF_8), "body".getBytes(UTF_8));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "Natrium-Sender: x",
        "natrium-sender:x",
        "NATRIUM-SENDER-ACCOUNT: x",
        "Natrium-Sender \t: x",
        " Natrium-Sender: x",
        "\u00a0Natrium-Sender\u00a0: x",
        "Natrium-Sender\0rest: x",
        "Natrıum-ſender: x",
        "C: 3\nNatrium-Sender: x",
        "C: 3\rNatrium-Sender: x",
        "Natrium-Sender\r\n: x",
        "Natrium-Sender: x\r\n more",
        "Natrium-Sender: x\r\nNatrium-Sender: y"
      })
  void shouldRemoveEachSpellingAndKeepTheRest(String claim) {
    for (String first : List.of("NATS/1.0\r\n", "NATS/1.0 404 Gone\r\n")) {
      Message bare = SenderHeaders.without(with(first + "A: 1\r\n" + claim + "\r\nB: 2\r\n\r\n"));
      assertEquals(first + "A: 1\r\nB: 2\r\n\r\n", HeaderBlock.of(bare));
      assertEquals(
          List.of("orders.new", "inbox", "body"),
          List.of(bare.subject(), bare.reply(), new String(bare.payload(), UTF_8)));
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "NATS/1.0\r\nNatrium-Sender: x\r\n\r\n",
        "NATS/1.0\r\nNatrium-Sender: x",
        "NATS/1.0\r\n\r\nNatrium-Sender: x\r\n\r\n",
        "NATS/1.0..Natrium-Sender: x\r\n\r\n",
        "NATS/1.0 1Natrium-Sender: x\r\n\r\n",
        "Natrium-Sender: x"
      })
  void shouldLeaveNoBlockIfItHadNothingElse(String block) {
    assertEquals(0, SenderHeaders.without(with(block)).headerLength());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "Vary: Natrium-Sender",
        "X-Natrium-Sender: x",
        "Natrium-Sender-Id: x",
        "Natrium-Send: x",
        "no colon"
      })
  void shouldLeaveOtherHeadersAlone(String line) {
    Message message = with("NATS/1.0\r\n" + line + "\r\n\r\n");
    assertSame(message, SenderHeaders.without(message));
  }

  @Test
  void shouldLeaveNoSenderInAnyMixOfPieces() {
    String[] pieces = {
      "NATS/1.0",
      "\r\n",
      "\r\n",
      "\n",
      "\r",
      " ",
      ":",
      "x",
      "Natrium-",
      "Sender",
      "Natrium-Sender:",
      "A: b"
    };
    Pattern readable = Pattern.compile("(?is)(^|^.{10}|[\r\n])\\s*natrium-sender\\s*:");
    Random random = new Random(1);
    for (int i = 0; i < 50_000; i++) {
      StringBuilder block = new StringBuilder(random.nextBoolean() ? "NATS/1.0\r\n" : "");
      random.ints(random.nextInt(12), 0, pieces.length).forEach(at -> block.append(pieces[at]));
      String left = HeaderBlock.of(SenderHeaders.without(with(block.toString())));
      assertFalse(readable.matcher(left).find(), block::toString);
      assertTrue(left.length() <= block.length(), block::toString);
    }
  }
}
