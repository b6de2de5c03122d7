package io.natrium.kernel.config;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.kernel.options.ServerOptionsSection;
import io.natrium.shared.config.ConfigDigest;
import io.natrium.shared.config.ConfigParser;
import io.natrium.shared.config.ConfigSource;
import io.natrium.shared.config.ConfigSyntaxException;
import io.natrium.shared.config.section.SectionRegistry;
import io.natrium.spi.config.ConfigMap;
import io.natrium.spi.config.ReloadPlan;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Configurations as editors and JSON writers save them. */
class SavedFilesTest {

  private final ConfigParser parser = new ConfigParser(ConfigSource.system());

  @TempDir private Path folder;

  private void assertMeans(String expected, ConfigMap actual) {
    assertEquals(ConfigDigest.of(parser.parseText(expected)), ConfigDigest.of(actual));
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
  void readsFilesAndIncludesWithAMark(String name) throws Exception {
    Charset charset = Charset.forName(name);
    Files.writeString(folder.resolve("part"), "\uFEFF{\r\n\"user\": \"José\"\r\n}\r\n", charset);
    Path main =
        Files.writeString(folder.resolve("main"), "\uFEFF# x\r\ninclude \"p\\u0061rt\"", charset);
    assertMeans("user: 'José'", parser.parseFile(main.toString()));
  }

  @Test
  void readsTheEscapesOfJsonInKeysAndValues() {
    assertMeans(
        "'a.>': { 'b/&': ['é>/\uD83D\uDD11', '\\u003e'] }, 'c\\d': 1",
        parser.parseText(
            "{\"a.\\u003e\": {\"b\\/\\u0026\": [\"\\u00e9\\u003E\\/\\ud83d\\udd11\", \"\\\\u003e\"]}, \"c\\d\": 1}"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"C:\\users", "\\u12", "\\ud83d", "\\udd11\\ud83d"})
  void refusesBrokenEscapes(String value) {
    String message =
        assertThrows(ConfigSyntaxException.class, () -> parser.parseText("a: \"" + value + '"'))
            .getMessage();
    assertTrue(message.contains("line 1") && message.contains("'\\u"), message);
  }

  @Test
  void warnsOfAnotherEncodingAndPassesTheTest() throws Exception {
    Path file = Files.writeString(folder.resolve("main"), "port: 1\n# Büro\n", ISO_8859_1);
    SectionRegistry registry = new SectionRegistry();
    registry.add(
        "kernel", new ServerOptionsSection((from, to) -> ReloadPlan.unchanged(), options -> {}));
    ConfigLoader loader = new ConfigLoader(parser, registry, Overlay.none());
    ConfigOrigin origin = new ConfigOrigin.File(file.toString());
    for (LoadedConfig loaded : List.of(loader.load(origin), loader.test(origin))) {
      assertTrue(loaded.warnings().toString().contains(file + ": line 2 is not valid UTF-8"));
    }
    for (String broken : List.of("port:\u00a01\n", "port: [\u00a0")) {
      Files.writeString(file, broken, ISO_8859_1);
      String message = assertThrows(RuntimeException.class, () -> loader.load(origin)).getMessage();
      assertTrue(message.contains("Windows-1252"), message);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "password: s3crét",
        "password: \"s3crét\"",
        "a: ['s3crét']",
        "s3crét: 1",
        "a: (\ns3crét\n)\n"
      })
  void refusesAnUndecodableKeyOrValue(String line) throws Exception {
    Path part = Files.writeString(folder.resolve("part"), "# Büro\n" + line + '\n', ISO_8859_1);
    Path main = Files.writeString(folder.resolve("main"), "include part");
    ConfigSyntaxException refusal =
        assertThrows(ConfigSyntaxException.class, () -> parser.parseFile(main.toString()));
    String message = refusal.getMessage();
    assertTrue(
        message.matches("(?s).*" + Pattern.quote(part + ":") + "[2-4].*Windows-1252.*"), message);
    assertFalse(message.contains("s3cr"), message);
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-16LE", "UTF-16BE"})
  void refusesUtf16WithoutAMark(String name) throws Exception {
    Path file = Files.writeString(folder.resolve("main"), "port: 1\n");
    Files.writeString(file, "debug: true\n", Charset.forName(name), StandardOpenOption.APPEND);
    String message =
        assertThrows(ConfigSyntaxException.class, () -> parser.parseFile(file.toString()))
            .getMessage();
    assertTrue(message.contains(file + ": line 2") && message.contains("UTF-16"), message);
  }

  @Test
  void warnsOfAMisreadVariable() {
    List<String> misread = new ArrayList<>();
    new ConfigParser(new TestSource().env("SECRET", "gr\uFFFDn")).parseText("a: $SECRET", misread);
    assertTrue(misread.get(0).contains("SECRET is misread"), misread.toString());
  }
}
