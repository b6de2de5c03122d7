package io.natrium.spi.nkey;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class Base32Test {

  @ParameterizedTest
  @CsvSource({"'',''", "f,MY", "fo,MZXQ", "foo,MZXW6", "foob,MZXW6YQ", "fooba,MZXW6YTB"})
  void encodesTheVectorsOfRfc4648(String plain, String encoded) {
    assertEquals(encoded, PublicNkey.base32(plain.getBytes(US_ASCII)));
  }
}
