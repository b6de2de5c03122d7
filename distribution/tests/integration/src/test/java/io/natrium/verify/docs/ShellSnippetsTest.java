package io.natrium.verify.docs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.migration.ImportCommand;
import io.natrium.launcher.cli.CommandLine;
import io.natrium.shared.log.tool.StoreCommand;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.function.ThrowingConsumer;
import org.junit.jupiter.api.io.TempDir;

/** The commands of the documentation name flags, files, modules and profiles that exist. */
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs sh")
@Tag("slow")
class ShellSnippetsTest {
  private static final String SERVER = "(?:\\S*/)?(?:nats-server|natrium)";
  private static final String SCRIPT = "distribution/\\S+\\.(?:sh|py)";
  private static final int MISUSED = 2;

  @Test
  void shouldBeValidShell() throws IOException {
    List<Snippet> all = Snippet.fenced("sh");
    all.addAll(commands("(?:mvn|nats|nsc|docker|helm|curl|" + SCRIPT + ") "));
    check(
        all,
        text -> {
          Process shell =
              new ProcessBuilder("sh", "-n", "-c", text).redirectErrorStream(true).start();
          String errors = new String(shell.getInputStream().readAllBytes(), UTF_8);
          assertEquals(0, shell.waitFor(), errors);
        });
  }

  @Test
  void shouldGiveTheServerFlagsThatItTakes() throws IOException {
    check(
        commands(SERVER + " -"),
        text -> CommandLine.parse(words(text).skip(1).toArray(String[]::new)));
  }

  @Test
  void shouldGiveTheStoreCommandsArgumentsThatTheyTake(@TempDir Path empty) throws IOException {
    PrintStream out = new PrintStream(OutputStream.nullOutputStream(), false, UTF_8);
    check(
        commands(SERVER + " (?:import-)?store "),
        text -> {
          List<String> arguments =
              words(text)
                  .skip(2)
                  .map(word -> word.matches("[a-z-]+") ? word : empty.toString())
                  .toList();
          var command = text.contains("import-store") ? new ImportCommand() : new StoreCommand();
          assertNotEquals(MISUSED, command.run(arguments, out, out));
        });
  }

  @Test
  void shouldRunScriptsThatAreExecutable() throws IOException {
    check(
        commands(SCRIPT),
        text ->
            assertTrue(
                Files.isExecutable(Repository.ROOT.resolve(words(text).toList().get(0))), text));
  }

  @Test
  void shouldNameFilesModulesAndProfilesThatExist() throws IOException {
    StringBuilder poms = new StringBuilder(Files.readString(Repository.ROOT.resolve("pom.xml")));
    for (String module : values("<module>([^<]+)", poms.toString())) {
      poms.append(Files.readString(Repository.ROOT.resolve(module).resolve("pom.xml")));
    }
    check(
        commands("(?:mvn|docker|helm) "),
        text -> {
          for (String path : values(" -(?:pl|f) (\\S+)", text)) {
            assertTrue(Files.exists(Repository.ROOT.resolve(path)), path);
          }
          for (String profile : values(" -P(\\S+)", text)) {
            assertTrue(poms.indexOf("<id>" + profile + "</id>") >= 0, profile);
          }
        });
  }

  /** The lines that begin so, with their continuations, and without prompt and variables. */
  private static List<Snippet> commands(String beginning) throws IOException {
    return Snippet.matching(
        "(?m)(?:^ {3,}|^(?=mvn -))(?:\\$ )?(?:[A-Z_]+=\\S+ )*(" + beginning + "(?:.*\\\\\n)*.*)");
  }

  private static Stream<String> words(String command) {
    return Stream.of(command.replaceFirst(" [#&].*", "").split("[\\s\\\\]+"));
  }

  private static List<String> values(String regex, String text) {
    return Pattern.compile(regex)
        .matcher(text)
        .results()
        .flatMap(match -> Stream.of(match.group(1).split(",")))
        .toList();
  }

  private static void check(List<Snippet> snippets, ThrowingConsumer<String> rule) {
    assertAll(
        snippets.stream()
            .map(each -> () -> assertDoesNotThrow(() -> rule.accept(each.text()), each.place())));
  }
}
