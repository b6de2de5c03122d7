package io.natrium.spi.session;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class HeadersTest {

  private static Headers read(String block) {
    return Headers.of(Message.of("a", null, block.getBytes(ISO_8859_1), new byte[0]));
  }

  @Test
  void readsRepeatedNamesInAnyCase() {
    Headers headers = read("NATS/1.0\r\nA: 1\r\nAb:x\r\nnonsense\r\na:2:3\r\n\r\n");
    assertEquals(List.of("1", "2:3"), headers.all("a"));
    assertEquals(List.of("A", "Ab", "a"), headers.names());
    assertEquals(Optional.empty(), headers.first("b"));
  }

  @Test
  void keepsTheStatusAndTheBytesOfOtherHeaders() {
    Headers headers = read("NATS/1.0 503\r\nA: 1\r\nRaw:\377\r\n\r\n").with("a", "2");
    assertEquals(
        "NATS/1.0 503\r\nRaw:\377\r\na: 2\r\n\r\n", new String(headers.bytes(), ISO_8859_1));
  }

  @Test
  void addsAndRemovesTheBlock() {
    Message with =
        Headers.NONE.with("City", "Köln").applyTo(Message.of("a", "b", null, new byte[1]));
    assertEquals(Optional.of("Köln"), Headers.of(with).first("city"));
    assertNull(Headers.of(with).without("city").applyTo(with).headers());
  }

  @Test
  void refusesWhatWouldAddALine() {
    assertThrows(IllegalArgumentException.class, () -> Headers.NONE.with("A", "1\r\nB: 2"));
    assertThrows(IllegalArgumentException.class, () -> Headers.NONE.with("A:", "1"));
  }
}
