package io.natrium.spi.subject;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class EmptyTokensTest {
  @Test
  void findsAnEmptyTokenAtEveryPlace() {
    for (int bits = 1; bits < 512; bits++) {
      String subject = Integer.toBinaryString(bits).substring(1).replace('0', '.');
      String padded = '.' + subject + '.';
      assertEquals(
          !padded.contains(".."),
          Subjects.hasTokensOnly(padded.getBytes(UTF_8), 1, subject.length()),
          subject);
    }
  }
}
