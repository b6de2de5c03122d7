package io.natrium.jetstream.consumer.protocol;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.spi.session.Message;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ConsumerMarkTest {

  private static final long CREATED = 1_700_000_000_000_000_000L;

  private static String subject(long mark, long sequence, long time, long pending) {
    AckSubject subject = new AckSubject("$JS.ACK.00.00.".getBytes(UTF_8), mark);
    subject.write(1, sequence - 1, 6, time, pending + 1);
    subject.write(1, sequence, 7, time, pending);
    return new String(subject.bytes(), 0, subject.length(), UTF_8);
  }

  @Test
  void shouldKeepTheNumbersAndTheLengthWithEveryMark() {
    ConsumerAddress address = new ConsumerAddress();
    int length = subject(ConsumerMark.NONE, 105, CREATED, 0).length() + ConsumerMark.ZEROS;
    Set<Long> marks = new HashSet<>();
    for (long micros = 0; micros < 300_000; micros++) {
      marks.add(ConsumerMark.ofAcks(ConsumerMark.identity("", CREATED + 1000 * micros)));
    }
    assertEquals(17_550, marks.size());
    for (long mark : marks) {
      String text = subject(mark, 105, CREATED, 0);
      assertEquals(length, text.length(), text);
      assertTrue(text.startsWith("$JS.ACK.00.00.0"), text);
      assertTrue(address.acknowledgement(Message.of(text, null, null, new byte[0])));
      assertEquals(
          List.of(mark, 1, 105L, 7L, CREATED),
          List.of(
              address.mark(),
              address.deliveries(),
              address.sequence(),
              address.number(),
              address.time()));
    }
  }

  /** Replicas of different releases take each other's acknowledgements. */
  @Test
  void shouldStayTheSameInEveryRelease() {
    assertEquals(
        "$JS.ACK.00.00.01.0005.007.00000000000000009.000",
        subject(ConsumerMark.ofAcks(ConsumerMark.identity("", CREATED)), 5, 9, 0));
  }

  @Test
  void shouldTellCopiesOfAStoreApartByTheirDomain() {
    long east = ConsumerMark.identity("east", CREATED);
    long west = ConsumerMark.identity("west", CREATED);
    assertNotEquals(ConsumerMark.ofAcks(east), ConsumerMark.ofAcks(west));
    assertNotEquals(ConsumerMark.ofFlowControl(east), ConsumerMark.ofFlowControl(west));
  }
}
