package io.natrium.jetstream.consumer.protocol;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.spi.session.Message;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** What is written into reply subjects is read from acknowledgements. */
class AckSubjectTest {

  private final AckSubject subject =
      new AckSubject("$JS.ACK.S.C.".getBytes(UTF_8), ConsumerMark.NONE);
  private final ConsumerAddress address = new ConsumerAddress();

  private String write(int deliveries, long sequence, long number, long time, long pending) {
    subject.write(deliveries, sequence, number, time, pending);
    return new String(subject.bytes(), 0, subject.length(), UTF_8);
  }

  private boolean read(String text) {
    return address.acknowledgement(Message.of(text, null, null, new byte[0]));
  }

  @Test
  void writesNumbersOfEveryLength() {
    Random random = new Random(7);
    for (int i = 0; i < 5_000; i++) {
      long sequence = random.nextLong() >>> 1 + random.nextInt(63);
      long pending = random.nextLong() >>> 1 + random.nextInt(63);
      assertEquals(
          "$JS.ACK.S.C.10." + sequence + ".99.1700000000000000000." + pending,
          write(10, sequence, 99, 1_700_000_000_000_000_000L, pending));
    }
    assertEquals("$JS.ACK.S.C.1.9223372036854775807.0.100.9", write(1, Long.MAX_VALUE, 0, 100, 9));
  }

  @Test
  void writesOneMessageAfterTheOther() {
    Random random = new Random(7);
    long time = 1_700_000_000_000_000_000L;
    for (int i = 1; i < 20_000; i++) {
      time += random.nextInt(9) == 0 ? random.nextInt(1_500_000_000) : random.nextInt(9);
      int deliveries = random.nextInt(50) == 0 ? 2 : 1;
      long pending = 20_000L - i + random.nextInt(100) / 99;
      assertEquals(
          "$JS.ACK.S.C." + deliveries + '.' + (i + 90) + '.' + i + '.' + time + '.' + pending,
          write(deliveries, i + 90, i, time, pending));
    }
    assertEquals("$JS.ACK.S.C.1.1.1.0.0", write(1, 1, 1, 0, 0));
    assertEquals("$JS.ACK.S.C.1.2.2.5.9", write(1, 2, 2, 5, 9));
    assertEquals("$JS.ACK.S.C.1.3.3.7.8", write(1, 3, 3, 7, 8));
  }

  @Test
  void readsBothFormsOfTheSubject() {
    assertTrue(read(write(2, 34, 56, 78, 90)));
    assertEquals("2 34 56", numbers());
    assertTrue(read("$JS.ACK.hub.hash1234.S.C.3.4.5.6.7"));
    assertEquals("3 4 5", numbers());
    assertTrue(read("$JS.ACK.hub.hash1234.S.C.3.4.5.6.7.random"));
    assertEquals("3 4 5", numbers());
    assertFalse(read("$JS.ACK.S.C.1.2.3"));
    assertTrue(read("$JS.ACK.S.C.a.b.c.d.e"));
    assertEquals("0 0 0", numbers());
  }

  private String numbers() {
    return address.deliveries() + " " + address.sequence() + " " + address.number();
  }
}
