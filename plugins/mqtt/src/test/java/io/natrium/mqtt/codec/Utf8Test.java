package io.natrium.mqtt.codec;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.natrium.mqtt.Seeds;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@Tag("slow")
class Utf8Test {

  @ParameterizedTest
  @MethodSource(Seeds.ALL)
  void shouldAgreeWithTheJdkExceptForNul(long seed) {
    Random random = new Random(seed);
    for (int round = 0; round < 200_000; round++) {
      byte[] bytes = new byte[random.nextInt(6)];
      random.nextBytes(bytes);
      if (random.nextBoolean()) {
        bytes = new String(bytes, UTF_8).getBytes(UTF_8);
      }
      byte[] text = bytes;
      assertEquals(expected(text), Utf8.isText(text, 0, text.length), () -> "seed " + seed);
    }
  }

  private static boolean expected(byte[] bytes) {
    for (byte each : bytes) {
      if (each == 0) {
        return false;
      }
    }
    try {
      UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes));
      return true;
    } catch (CharacterCodingException wrong) {
      return false;
    }
  }
}
