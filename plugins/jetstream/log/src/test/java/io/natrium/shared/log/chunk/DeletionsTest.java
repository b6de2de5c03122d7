package io.natrium.shared.log.chunk;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.BitSet;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DeletionsTest {

  @ParameterizedTest
  @CsvSource({"0, 1, 1", "40000, 1, 8", "65536, 2, 8200", "65536, 1000, 300"})
  void storesRunsOrABitmapWhicheverIsShorter(int end, int oneIn, int maxBytes) {
    BitSet ordinals = new BitSet();
    Random random = new Random(1);
    IntStream.range(0, end).filter(any -> random.nextInt(oneIn) == 0).forEach(ordinals::set);

    byte[] encoded = Deletions.encode(ordinals);

    Bytes from = new Bytes(encoded, 0);
    assertEquals(ordinals, Deletions.decode(from));
    assertEquals(encoded.length, from.position());
    assertTrue(encoded.length <= maxBytes, encoded.length + " bytes");
  }
}
