package com.example.redis;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.net.ProtocolException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RespReaderTest {

  private final RespReader reader = new RespReader();

  @Test
  void readsCommandsInPiecesOfAnySize() throws Exception {
    byte[] bytes =
        "*2\r\n$4\r\nping\r\n$4\r\na\r\nb\r\n*2\r\n$4\r\nPING\r\n$0\r\n\r\n".getBytes(UTF_8);
    for (int piece = 1; piece <= bytes.length; piece++) {
      List<String> read = new ArrayList<>();
      for (int at = 0; at < bytes.length; at += piece) {
        reader.append(bytes, at, Math.min(piece, bytes.length - at));
        for (var next = reader.next(8); next.isPresent(); next = reader.next(8)) {
          read.add(next.get().name() + " " + next.get().text(0));
        }
        reader.trim();
      }
      assertEquals(List.of("PING a\r\nb", "PING "), read);
      assertEquals(0, reader.held());
    }
  }

  @Test
  void saysWhatItHoldsOfAnUnfinishedCommand() throws Exception {
    append("*2\r\n$4\r\nPING\r\n$90\r\nabc");
    assertEquals(Optional.empty(), reader.next(100));
    assertEquals(4 + 3, reader.held());
    assertEquals(4 + 90 + 2, reader.expected());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "PING\r\n",
        "*0\r\n",
        "*-1\r\n",
        "*\r\n",
        "*1025\r\n",
        "*00000000001",
        "*1\r\n:1\r\n",
        "*1\r\n$1\r\nabc",
        "*1\r\n$4294967297\r\n",
        "*2\r\n$4\r\nPING\r\n$5\r\n"
      })
  void refusesWhatIsMalformedOrTooLarge(String input) {
    append(input);
    assertThrows(ProtocolException.class, () -> reader.next(8));
  }

  private void append(String text) {
    reader.append(text.getBytes(UTF_8), 0, text.length());
  }
}
