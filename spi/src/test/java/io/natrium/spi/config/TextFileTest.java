package io.natrium.spi.config;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TextFileTest {

  private static final String TEXT = "user: José\r\npass: \uD83D\uDD11\uFFFD\r\n";

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE"})
  void honoursAMark(String charset) {
    TextFile file = TextFile.of(('\uFEFF' + TEXT).repeat(2).getBytes(Charset.forName(charset)));
    assertEquals(TEXT + TEXT, file.text());
    assertEquals(Optional.empty(), file.warning());
    assertEquals("", TextFile.of("\uFEFF".getBytes(Charset.forName(charset))).text());
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE"})
  void namesAMissingMark(String charset) {
    String warning = TextFile.of(TEXT.getBytes(Charset.forName(charset))).warning().orElseThrow();
    assertTrue(warning.matches("line 1 .* without a byte order mark.*"), warning);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "a", "ab", "abc", "é", TEXT})
  void readsUtf8WithoutAMark(String text) {
    assertEquals(text, TextFile.of(text.getBytes(UTF_8)).text());
  }

  @Test
  void namesTheFirstInvalidLine() {
    TextFile latin = TextFile.of("a\nJosé\nBüro".getBytes(ISO_8859_1));
    assertEquals("a\nJos\uFFFD\nB\uFFFDro", latin.text());
    assertTrue(latin.warning().orElseThrow().startsWith("line 2 is not valid UTF-8"));
    byte[] cut = Arrays.copyOf("\uFEFFab".getBytes(UTF_16LE), 5);
    assertTrue(TextFile.of(cut).warning().orElseThrow().startsWith("line 1 is not valid UTF-16"));
  }

  @Test
  void resolvesOnlyTheEscapesOfPrintableCharacters() {
    assertEquals("a.>/+", TextFile.unescape("a.\\u003e\\/\\u002B"));
    String untouched = "C:\\users\\n\\\\u003e\\u12\\";
    assertEquals(untouched, TextFile.unescape(untouched));
  }

  @Test
  void readsKeysAndNamesTheFileInWarnings(@TempDir Path folder) throws Exception {
    Path file = Files.writeString(folder.resolve("key"), "é\nab\\u003d", ISO_8859_1);
    List<String> warnings = new ArrayList<>();
    assertEquals("\uFFFD\nab=", TextFile.readKeys(file, warnings::add));
    assertTrue(warnings.get(0).startsWith(file + ": line 1 "), warnings.toString());
  }
}
