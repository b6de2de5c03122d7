package io.natrium.shared.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.spi.config.ConfigText;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PastedCharactersTest {
  private final TestSource source = new TestSource();

  private List<String> warnings(String text) {
    List<String> warnings = new ArrayList<>();
    new ConfigParser(source).parseText(text, warnings);
    return warnings;
  }

  private List<String> places(String text) {
    return warnings(text).stream().map(warning -> warning.replaceFirst(" \\(.*", "")).toList();
  }

  private String error(String text) {
    return assertThrows(ConfigSyntaxException.class, () -> warnings(text)).toString();
  }

  @ParameterizedTest
  @ValueSource(
      ints = {
        0x1B, 0x60, 0x7F, 0xA0, 0xAB, 0xAD, 0xB4, 0x200B, 0x2018, 0x201C, 0x201E, 0x2028, 0x202E,
        0x2033, 0x3000, 0x3164, 0xFE0F, 0xFEFF, 0xFF02, 0xE0041
      })
  void warnsOnlyOutsideStringsAndComments(int codePoint) {
    String c = Character.toString(codePoint);
    assertEquals(
        List.of("configuration:2:5: U+%04X".formatted(codePoint)),
        places(
            "a: \"~\" # ~\r\nb: x~y // ~\n'~': ['~', \"~\\\"~\"]\nc: (\n~\n)\n".replace("~", c)));
  }

  @Test
  void findsThemInKeysIndentationIncludesAndVariables() {
    source.file("more.conf", "\nb { \u00a0\u00a0c\u200b: nats://h#\u2019 }").env("NAME", "x\u200b");
    assertEquals(
        List.of(
            "more.conf:2:5: U+00A0",
            "more.conf:2:8: U+200B",
            "more.conf:2:20: U+2019",
            "$NAME: U+200B"),
        places("include more.conf\na: $NAME, d: $NAME"));
  }

  @Test
  void acceptsOrdinaryText() {
    assertEquals(List.of(), warnings("\uFEFFa:\tZürich\r\nb: [東京, e\u0301, 😀, x\\u200b]\r\n"));
  }

  @Test
  void keepsTheValueAndDoesNotShowIt() {
    String text = "password: “secret”";
    assertEquals(
        "“secret”",
        ((ConfigText)
                new ConfigParser(source).parseText(text).exact("password").orElseThrow().value())
            .value());
    assertEquals(2, warnings(text).size());
    assertFalse(warnings(text).toString().contains("secret"));
  }

  @Test
  void boundsTheOutputWithoutLosingARareCharacter() {
    List<String> places = places("\u00a0a: 1\n".repeat(5000) + "b: “x");
    assertEquals(
        List.of(
            "configuration:5001:4: U+201C",
            "invisible characters or look-alike quotes are in 4980 more place(s)"),
        places.subList(20, places.size()));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "a: “b c”",
        "a: \"b\"“",
        "a: $B“",
        "include “b”",
        "a: \"b“\nc: \"d\"",
        "a: \"b“\n"
      })
  void explainsSyntaxErrors(String text) {
    assertTrue(error(text).contains("U+201C"), error(text));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"a: b c", "a: 1 GB", "{a: b c}", "a { b: c\td }", "a: [b c]", "include my file"})
  void suggestsQuotesForASpace(String text) {
    assertTrue(error(text).contains("double quotes"), error(text));
  }

  @ParameterizedTest
  @ValueSource(strings = {"a: \"b\" c", "a: [b] c", "a { b: c ]", "a: b \n= c", "a: $B # c"})
  void suggestsNoQuotesOtherwise(String text) {
    assertFalse(error(text).contains("double quotes"), error(text));
  }
}
