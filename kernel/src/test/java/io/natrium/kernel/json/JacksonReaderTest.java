package io.natrium.kernel.json;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.spi.json.JsonException;
import io.natrium.spi.json.JsonObject;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** What {@link JsonObject} reads by it. */
class JacksonReaderTest {

  private static Map<String, Object> read(String text) {
    return JsonObject.read(text).members();
  }

  @Test
  void shouldReadEveryKindOfValue() {
    Map<String, Object> read =
        read(
            " { \"a\" : \"x\\n"
                + "\\u00e4\\\"\\/\", \"b\":[1,-2.5,1e3,true,false,null,[],{}] , \"a\":7}\r\n");
    assertEquals(7L, read.get("a"));
    assertEquals(
        Arrays.asList(1L, -2.5, 1000.0, true, false, null, List.of(), Map.of()), read.get("b"));
    assertEquals("\u00e4", read("{\"k\":\"\\u00E4\"}").get("k"));
    assertTrue(read("{}").isEmpty());
    assertEquals(
        Map.of("a", Map.of("b", Map.of("c", List.of(Map.of("d", 1L)))), "e", 2L),
        read("{\"a\":{\"b\":{\"c\":[{\"d\":1}]}},\"e\":2}"));
  }

  @Test
  void shouldReadFlatObjectsLikeAllOthers() {
    for (String members :
        List.of(
            "",
            " \"a\" : 1 ,\t\"b\":true,\"c\":false,\"d\":null\r\n",
            "\"a\":\"\",\"\":\"\u00e4 /\",\"a\":0",
            "\"a\":999999999999999999,\"b\":9223372036854775807,\"c\":-1,\"d\":12345678901234567890")) {
      String nested = "{\"all\":{" + members + "}}";
      assertEquals(read(nested).get("all"), read("{" + members + "}"), members);
    }
  }

  @Test
  void shouldRefuseWhatIsNoObject() {
    for (String wrong :
        List.of(
            "",
            "[]",
            "null",
            "{",
            "{}x",
            "{\"a\"}",
            "{\"a\":}",
            "{\"a\":1,}",
            "{a:1}",
            "{\"a\":01}",
            "{\"a\":1.}",
            "{\"a\":+1}",
            "{\"a\":nul}",
            "{\"a\":\"\t\"}",
            "{\"a\":\"\\x\"}",
            "{\"a\":\"\\u12\"}",
            "{\"a\":\"",
            "{\"a\":\"\\",
            "{\"a\":[1,]}",
            "{\"a\":[1 2]}")) {
      assertThrows(JsonException.class, () -> read(wrong), wrong);
    }
  }

  @Test
  void shouldRefuseDeepNesting() {
    String fits = "{\"a\":" + "[".repeat(9_000) + "]".repeat(9_000) + '}';
    assertEquals(1, read(fits).size());
    String deep = "{\"a\":" + "[".repeat(100_000) + "]".repeat(100_000) + '}';
    assertThrows(JsonException.class, () -> read(deep));
  }

  @Test
  void shouldTellWrongTypes() {
    JsonObject fields = JsonObject.read("{\"a\":1,\"b\":\"x\",\"c\":[1]}");
    assertThrows(JsonException.class, () -> fields.text("a"));
    assertThrows(JsonException.class, () -> fields.number("b"));
    assertThrows(JsonException.class, () -> fields.flag("b"));
    assertThrows(JsonException.class, () -> fields.object("b"));
    assertThrows(JsonException.class, () -> fields.texts("b"));
    assertThrows(JsonException.class, () -> fields.texts("c"));
    assertThrows(JsonException.class, () -> fields.objects("c"));
    assertEquals(List.of(), fields.texts("none"));
  }

  @Test
  void shouldNameNoClassesOfTheParser() {
    for (String value :
        List.of(
            "NaN",
            "+1",
            "[1}",
            "[",
            "{",
            "1",
            "1]",
            "1}}",
            "/**/",
            "\036",
            "1".repeat(40),
            "[".repeat(10_001))) {
      String text =
          assertThrows(JsonException.class, () -> JacksonReader.parse("{\"a\":" + value))
              .getMessage();
      assertFalse(text.matches(".*(`|Feature|Constraints|Source).*"), text);
    }
  }
}
