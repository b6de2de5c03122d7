package io.natrium.kernel.json;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Whatever the fast reader accepts, Jackson accepts too, with the same members in order. */
class FlatObjectFuzzTest {

  private static final int ROUNDS = 30_000;
  private static final List<String> NAMES = List.of("a", "b", "", "\u00e4 /", "\\u0061", "\ud800");
  private static final List<String> BLANKS = List.of("", "", "", " ", "\t", "\r\n");
  private static final List<String> VALUES =
      List.of(
          "true",
          "false",
          "null",
          "0",
          "7",
          "999999999999999999",
          "9223372036854775808",
          "-1",
          "1.5",
          "1e3",
          "\"\"",
          "\"x y\"",
          "\"{,:}\"",
          "\"\u007f\u2028\uffff\"",
          "\"\\n\"",
          "[]");
  private static final String NOISE = "{}[]\":,\\/ \t\n\f\0\u00a0\ufeff\u06610019-+.eEtfnul#'";

  private static String any(Random random, List<String> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private static String object(Random random) {
    List<String> members = new ArrayList<>();
    for (int left = random.nextInt(4); left > 0; left--) {
      String name = any(random, BLANKS) + '"' + any(random, NAMES) + '"' + any(random, BLANKS);
      members.add(name + ':' + any(random, BLANKS) + any(random, VALUES) + any(random, BLANKS));
    }
    return any(random, BLANKS) + '{' + String.join(",", members) + '}' + any(random, BLANKS);
  }

  private static String damaged(Random random, String whole) {
    StringBuilder text = new StringBuilder(whole);
    for (int left = random.nextInt(3); left > 0; left--) {
      int at = random.nextInt(text.length());
      char noise = NOISE.charAt(random.nextInt(NOISE.length()));
      switch (random.nextInt(3)) {
        case 0 -> text.insert(at + random.nextInt(2), noise);
        case 1 -> text.setCharAt(at, noise);
        default -> text.deleteCharAt(at);
      }
    }
    return text.toString();
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void shouldAgreeWithJackson(long seed) {
    Random random = new Random(seed);
    int accepted = 0;
    for (int round = 0; round < ROUNDS; round++) {
      String text = damaged(random, object(random));
      Map<String, Object> flat = FlatObject.read(text);
      if (flat != null) {
        accepted++;
        Map<String, Object> parsed = assertDoesNotThrow(() -> JacksonReader.parse(text), text);
        assertEquals(List.copyOf(parsed.entrySet()), List.copyOf(flat.entrySet()), text);
      }
    }
    assertTrue(accepted > ROUNDS / 10 && accepted < ROUNDS * 9 / 10, accepted + " were accepted");
  }
}
