package io.natrium.system.service;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.Random;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ContentEncodingTest {

  private static byte[] document(int repeats) {
    StringBuilder text = new StringBuilder();
    for (int i = 0; i < repeats; i++) {
      text.append("{\"type\":\"eg\",\"kind\":0,\"cid\":").append(i).append(",\"sub\":\"foo\"}");
    }
    return text.toString().getBytes(UTF_8);
  }

  @Test
  void shouldChooseSnappyBeforeGzipAndSayWhatItDoesNotKnow() {
    assertSame(ContentEncoding.PLAIN, ContentEncoding.accepted(""));
    assertSame(ContentEncoding.GZIP, ContentEncoding.accepted("deflate, GZip"));
    assertSame(ContentEncoding.SNAPPY, ContentEncoding.accepted("gzip, Snappy"));
    assertSame(ContentEncoding.SNAPPY, ContentEncoding.accepted("s2"));
    assertSame(ContentEncoding.IDENTITY, ContentEncoding.accepted("br"));
    assertEquals("", ContentEncoding.PLAIN.header());
    assertEquals("identity", ContentEncoding.IDENTITY.header());
    assertEquals("gzip", ContentEncoding.GZIP.header());
    assertEquals("snappy", ContentEncoding.SNAPPY.header());
  }

  @Test
  void shouldLeaveADocumentAsItIsWithoutEncoding() {
    byte[] document = document(3);
    assertSame(document, ContentEncoding.PLAIN.encode(document));
    assertSame(document, ContentEncoding.IDENTITY.encode(document));
  }

  @Test
  void shouldWriteGzip() throws IOException {
    byte[] document = document(50);
    byte[] encoded = ContentEncoding.GZIP.encode(document);
    assertTrue(encoded.length < document.length / 4);
    try (GZIPInputStream in = new GZIPInputStream(new ByteArrayInputStream(encoded))) {
      assertArrayEquals(document, in.readAllBytes());
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2, 7, 100, 1500, 4000})
  void shouldWriteSnappyOfAnyLength(int repeats) {
    byte[] document = document(repeats);
    byte[] encoded = ContentEncoding.SNAPPY.encode(document);
    assertArrayEquals(document, SnappyReader.read(encoded));
    assertTrue(repeats < 100 || encoded.length < document.length / 2, "it saves something");
  }

  @Test
  void shouldWriteSnappyOfWhatCannotBeCompressedAndOfWhatRepeatsItself() {
    Random random = new Random(7);
    for (int alphabet : new int[] {1, 2, 3, 5, 16, 256}) {
      for (int length :
          new int[] {1, 3, 4, 5, 59, 60, 61, 64, 65, 255, 256, 257, 65_536, 150_001}) {
        byte[] bytes = new byte[length];
        for (int i = 0; i < length; i++) {
          bytes[i] = (byte) random.nextInt(alphabet);
        }
        byte[] encoded = ContentEncoding.SNAPPY.encode(bytes);
        assertArrayEquals(bytes, SnappyReader.read(encoded), alphabet + " of " + length);
        assertTrue(encoded.length <= length + 10 + 8 * (length / 65_536 + 1), "no longer");
      }
    }
  }
}
