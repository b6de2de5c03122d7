package io.natrium.jetstream.stream;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.natrium.spi.session.Message;
import org.junit.jupiter.api.Test;

/** How far sources are copied, as the headers of copies say. */
class SourcePositionsTest {

  private final SourcePositions positions = new SourcePositions();

  private void note(String header) {
    byte[] bytes = ("xx" + header + "yy").getBytes(UTF_8);
    positions.note(bytes, 2, bytes.length - 4);
  }

  @Test
  void shouldKeepTheLastCopyOfEachSource() {
    note("O 7 > > a.b ID1");
    note("O 9 > > a.b ID1");
    note("O 4 a.* > a.b");
    note("O 1 > > a.b ID2");
    note("P 12");
    SourcePositions restored = new SourcePositions();
    restored.read(positions.write());
    assertEquals(new SourcePosition(1, "ID2"), restored.get("O > >"));
    assertEquals(new SourcePosition(4, ""), restored.get("O a.* >"));
    assertEquals(new SourcePosition(0, ""), restored.get("P > >"));
  }

  @Test
  void shouldFindThemAgainInTheLog() throws Exception {
    StreamFixture it = new StreamFixture(config -> config);
    CopyingStream copying = it.stream.copying();
    byte[] block = "NATS/1.0\r\nNats-Stream-Source: O 5 > > x ID\r\n\r\n".getBytes(UTF_8);
    copying.source(Message.of("x", null, block, new byte[0]), it.now);
    assertEquals(0, copying.position("O > >").sequence(), "it is not stored yet");
    it.log.reject();
    assertEquals(1, copying.next());
    copying.source(Message.of("x", null, block, new byte[0]), it.now);
    it.log.store();
    assertEquals(new SourcePosition(5, "ID"), copying.position("O > >"));
    it.close();
  }

  @Test
  void shouldKeepSequencesOfAMirror() throws Exception {
    StreamFixture it = new StreamFixture(config -> config);
    CopyingStream copying = it.stream.copying();
    assertEquals(
        CopyingStream.Copied.STORED,
        copying.mirror(Message.of("x", null, null, new byte[1]), 3, 1_000, it.now));
    copying.mirror(Message.of("y", null, null, new byte[1]), 4, 2_000, it.now);
    copying.mirror(Message.of("x", null, null, new byte[1]), 9, 3_000, it.now);
    it.log.store();
    assertEquals("3 4 9", it.messages());
    copying.skipTo(12);
    it.log.store();
    assertEquals("3 4 9", it.messages());
    assertEquals(0, it.stream.messages().lost());
    assertEquals(13, copying.next());
    it.close();
  }
}
