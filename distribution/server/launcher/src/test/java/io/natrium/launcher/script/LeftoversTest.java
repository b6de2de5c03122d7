package io.natrium.launcher.script;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The start script in a release 2.0.0 that was copied over another one. */
@Tag("slow")
class LeftoversTest extends ScriptFixture {
  private static final Path JARS = Path.of("../../full/src/main/assembly/jars.txt");
  private static final String MAIN = "io.natrium.launcher.Main";

  @BeforeEach
  void installRelease() throws IOException {
    useJdk("25.0.3");
    Files.writeString(
        home.resolve("lib/start/jars.txt"),
        Files.readString(JARS).replaceAll("\\$\\{.*}", "2.0.0"));
    add(
        "lib/natrium-kernel-2.0.0.jar",
        "lib/pf4j-2.0.0.jar",
        "lib/natrium-plugin-jetstream-2.0.0.jar",
        "plugins/natrium-plugin-tcp-2.0.0.jar",
        "optional-plugins/natrium-plugin-http-2.0.0.jar");
  }

  @ParameterizedTest
  @ValueSource(strings = {"0.1.0-SNAPSHOT", "0.6.0", "2.0.1"})
  void namesTheJarsOfTheOtherReleaseAndStartsWithoutThem(String version) throws Exception {
    String message =
        """
        nats-server: HOME holds Natrium 2.0.0 and jars of another release.
        Remove these files, which 2.0.0 replaces:
          lib/natrium-kernel-OTHER.jar
          lib/natrium-plugin-tcp-OTHER.jar
          lib/pf4j-1.9.jar
          plugins/natrium-plugin-jetstream-OTHER.jar
          optional-plugins/natrium-plugin-http-OTHER.jar
        These files have no replacement here. Put those of 2.0.0 in their place, or remove them if you do not need them:
          lib/natrium-unknown-OTHER.jar
          plugins/natrium-plugin-auth-basic-OTHER.jar
        """
            .replace("OTHER", version)
            .replace("HOME", home.toString());
    String[] named =
        message
            .lines()
            .filter(line -> line.startsWith(" "))
            .map(String::strip)
            .toArray(String[]::new);
    add(named);
    add("plugins/door.jar", "lib/logback-core-1.5.0.jar", "lib/natrium-plugin-mine-1.0.jar");

    assertEquals(new Result(1, List.of(), message), run());

    for (String jar : named) {
      Files.delete(home.resolve(jar));
    }
    assertTrue(run().has(MAIN));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "lib/natrium-spi-0.6.0.jar",
        "lib/natrium-plugin-jetstream-0.6.0.jar",
        "plugins/natrium-plugin-tcp-0.6.0.jar"
      })
  void refusesOneJarThatWasOverlooked(String jar) throws Exception {
    add(jar);
    Result result = run();
    assertEquals(1, result.status());
    assertTrue(result.error().endsWith(":\n  " + jar + "\n"), result.error());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "lib/pf4j-1.9.jar",
        "lib/natrium-plugin-mine-1.0.jar",
        "lib/natrium-kernel-2.0.0-sources.jar",
        "lib/my [own] jar-1.jar",
        "lib/natrium-plugin-mqtt-0.6.0.jar",
        "plugins/natrium-plugin-http-0.6.0.jar"
      })
  void startsWithAJarThatTheUserHasAdded(String jar) throws Exception {
    add(jar);
    Result result = run();
    assertTrue(result.has(MAIN), result.error());
  }

  @Test
  void stillSendsSignals() throws Exception {
    add("lib/natrium-kernel-0.6.0.jar");
    assertTrue(run("--signal", "quit").has(MAIN));
  }

  private void add(String... jars) throws IOException {
    for (String jar : jars) {
      Files.createDirectories(home.resolve(jar).getParent());
      Files.createFile(home.resolve(jar));
    }
  }
}
