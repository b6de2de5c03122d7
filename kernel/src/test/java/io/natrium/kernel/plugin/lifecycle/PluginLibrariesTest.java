package io.natrium.kernel.plugin.lifecycle;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.kernel.plugin.PluginResult;
import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.constant.ClassDesc;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Code in a plugin finds the classes and resources that it would find on a class path. */
class PluginLibrariesTest {

  private static final String LOADER = "Entry.class.getClassLoader()";

  @TempDir private Path directory;
  private final HostKit kit = new HostKit();

  @AfterEach
  void close() {
    kit.close();
  }

  /** A plugin whose start fails with the value of an expression. */
  private static SourceJar probe(String expression) {
    return SourceJar.of(
        "probe", "throw new IllegalStateException(\"is \" + (" + expression + "));");
  }

  private void assertYields(Object expected, SourceJar probe) throws IOException {
    probe.write(directory, "probe.jar");
    assertEquals("is " + expected, kit.jars(directory).start().plugin("probe").reason());
  }

  private static SourceJar shelf(String id) {
    return SourceJar.of(id, "")
        .source(
            id + ".open.Job",
            "package "
                + id
                + ".open; public class Job implements Runnable { public void run() {} }")
        .file(
            "META-INF/services/java.lang.Runnable",
            ("# jobs\n" + id + ".open.Job\n").getBytes(UTF_8))
        .file(id + "/open/text", "shown".getBytes(UTF_8));
  }

  @ParameterizedTest
  @CsvSource({
    "javax.xml.namespace.QName, false",
    "org.w3c.dom.Document, false",
    "org.slf4j.Logger, false",
    "org.w3c.dom.NotInTheJdk, true",
    "javax.annotation.Nonnull, true",
    "org.slf4j.bridge.SLF4JBridgeHandler, true"
  })
  void shouldTakeAClassFromTheJarOnlyIfTheServerLacksIt(String name, boolean isOwn)
      throws IOException {
    byte[] copy = ClassFile.of().build(ClassDesc.of(name), empty -> {});
    assertYields(
        isOwn,
        probe("Class.forName(\"" + name + "\").getClassLoader() == " + LOADER)
            .file(name.replace('.', '/') + ".class", copy));
  }

  @Test
  void shouldShowTheClassFilesOfTheSpi() throws IOException {
    assertYields(
        true, probe(LOADER + ".getResource(\"io/natrium/spi/Registration.class\") != null"));
  }

  @Test
  void shouldFindEachProviderOfItsDependenciesOnce() throws IOException {
    shelf("base").write(directory, "base.jar");
    shelf("left").manifest("Plugin-Dependencies", "base").write(directory, "left.jar");
    SourceJar.of("right", "").manifest("Plugin-Dependencies", "base").write(directory, "right.jar");
    shelf("stranger").write(directory, "stranger.jar");
    assertYields(
        "[left.open.Job, base.open.Job]1",
        probe(
                "java.util.ServiceLoader.load(Runnable.class).stream().map(it -> it.type().getName()).toList().toString() + "
                    + LOADER
                    + ".resources(\"base/open/text\").count()")
            .manifest("Plugin-Dependencies", "left, right"));
  }

  @ParameterizedTest
  @CsvSource({"base.open, 1 true", "base.other, 0 false"})
  void shouldFindOnlyWhatADependencyExports(String exports, String found) throws IOException {
    shelf("base").manifest("Natrium-Exports", exports).write(directory, "base.jar");
    assertYields(
        found,
        probe(
                "java.util.ServiceLoader.load(Runnable.class).stream().count() + \" \" + ("
                    + LOADER
                    + ".getResource(\"base/open/text\") != null)")
            .manifest("Plugin-Dependencies", "base"));
  }

  @Test
  void shouldFindNothingOfAnOptionalDependencyInAnotherVersion() throws IOException {
    shelf("base").write(directory, "base.jar");
    assertYields(
        0,
        probe("java.util.ServiceLoader.load(Runnable.class).stream().count()")
            .manifest("Plugin-Dependencies", "base?@>=2.0.0"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"false", "true"})
  @EnabledOnOs(value = OS.LINUX, disabledReason = "reads /proc")
  void shouldLeaveNoJarOpenAfterAReload(String isMultiRelease) throws IOException {
    SourceJar.of("reader", "Entry.class.getResource(\"/text\").openStream().close();")
        .manifest("Multi-Release", isMultiRelease)
        .file("text", new byte[1])
        .write(directory, "resource-reader.jar");
    kit.jars(directory).start();
    for (int i = 0; i < 3; i++) {
      assertEquals(
          PluginResult.Outcome.DONE, kit.host.reload("reader", HostKit.GRACE).join().outcome());
    }
    List<String> open =
        openFiles().stream().filter(file -> file.contains("resource-reader")).toList();
    assertTrue(
        !open.isEmpty() && open.stream().noneMatch(file -> file.endsWith("(deleted)")),
        open.toString());
  }

  private static List<String> openFiles() throws IOException {
    List<String> files = new ArrayList<>();
    try (Stream<Path> descriptors = Files.list(Path.of("/proc/self/fd"))) {
      for (Path descriptor : descriptors.toList()) {
        try {
          files.add(Files.readSymbolicLink(descriptor).toString());
        } catch (IOException closedMeanwhile) {
          files.add("");
        }
      }
    }
    return files;
  }
}
