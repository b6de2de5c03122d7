package io.natrium.jetstream.consumer.protocol;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.spi.session.Message;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A mark can be read back, and changes no number. */
class DomainMarkTest {
  private static final long TIME = 1_700_000_000_000_000_000L;

  private static Message to(String subject) {
    return Message.of(subject, null, null, new byte[0]);
  }

  @Test
  void shouldKeepEveryMarkAndNumberWhileDigitsComeAndGo() {
    ConsumerAddress address = new ConsumerAddress();
    for (int mark = DomainMark.NONE; mark < 4096; mark++) {
      AckSubject subject = new AckSubject("$JS.ACK.00.00.".getBytes(UTF_8), mark);
      for (long i = 0; i <= 11; i++) {
        long sequence = (1L << 62) + i;
        subject.write(1, sequence, i, TIME, 11 - i);
        String text = new String(subject.bytes(), 0, subject.length(), UTF_8);
        assertEquals(mark, DomainMark.inAck(to(text)), text);
        assertEquals(
            List.of(1L, sequence, i, TIME, 11 - i),
            Stream.of(text.split("\\.")).skip(4).map(Long::valueOf).toList());
        assertTrue(address.acknowledgement(to(text)));
        assertEquals(sequence, address.sequence());
      }
      assertEquals(
          mark,
          DomainMark.inFlowControl(to("$JS.FC.S.C." + DomainMark.beforeQuestion(mark) + "1000")));
    }
  }

  @Test
  void shouldFindNoMarkInTruncatedSubjects() {
    for (String subject : List.of("$JS.ACK.S.C", "$JS.ACK.S.C.0", "$JS.ACK.S.C.0.00", "$JS")) {
      assertEquals(DomainMark.NONE, DomainMark.inAck(to(subject)));
      assertEquals(DomainMark.NONE, DomainMark.inFlowControl(to(subject)));
    }
  }
}
