package io.natrium.launcher.script;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** An installation of the start script, with JDKs that only print how they were called. */
abstract class ScriptFixture {
  private static final Path SCRIPT = Path.of("../../full/src/main/dist/bin/nats-server");

  record Result(int status, List<String> lines, String error) {
    boolean has(String line) {
      return lines.contains(line);
    }

    String startingWith(String prefix) {
      return lines.stream().filter(line -> line.startsWith(prefix)).findFirst().orElse(null);
    }
  }

  @TempDir private Path temp;
  Path root;
  Path home;
  final Map<String, String> environment = new HashMap<>();

  @BeforeEach
  void install() throws IOException {
    assumeTrue(Files.isExecutable(Path.of("/bin/sh")), "needs a POSIX shell");
    root = temp.toRealPath();
    home = root.resolve("natrium home");
    Files.createDirectories(home.resolve("bin"));
    Files.createDirectories(home.resolve("lib"));
    Files.createFile(home.resolve("lib/b.jar"));
    Files.createFile(home.resolve("lib/a.jar"));
    Path script = home.resolve("bin/nats-server");
    Files.copy(SCRIPT, script, StandardCopyOption.REPLACE_EXISTING);
    assertTrue(script.toFile().setExecutable(true));
    Path start = Files.createDirectory(home.resolve("lib/start"));
    try (Stream<Path> parts = Files.list(SCRIPT.resolveSibling("../lib/start"))) {
      for (Path part : parts.toList()) {
        Files.copy(part, start.resolve(part.getFileName()));
      }
    }
    environment.put("PATH", "/usr/bin:/bin");
    environment.put("NATRIUM_JAVA_DIRS", "");
    environment.put("NATRIUM_CGROUP_ROOT", root.resolve("no-cgroups").toString());
  }

  void useJdk(String version) throws IOException {
    environment.put("NATRIUM_JAVA", jdk("used-" + version, version).toString());
  }

  /** A folder that looks like a JDK; its java prints its name, its arguments, its environment. */
  Path jdk(String name, String version) throws IOException {
    Path folder = root.resolve(name);
    Files.createDirectories(folder.resolve("bin"));
    Files.writeString(
        folder.resolve("release"),
        "IMPLEMENTOR=\"Nobody\"\nJAVA_RUNTIME_VERSION=\""
            + version
            + "+1\"\nJAVA_VERSION=\""
            + version
            + "\"\n");
    Path java = folder.resolve("bin/java");
    Files.writeString(
        java,
        "#!/bin/sh\necho \"$0\"\nfor a; do printf '%s\\n' \"$a\"; done\n"
            + "echo \"signal $_JAVA_SR_SIGNUM\"\n"
            + "ignored=$(sed -n 's/^SigIgn:[^0-9a-f]*/0x/p' /proc/self/status 2>/dev/null)\n"
            + "[ $((${ignored:-0} & 0x4003)) -eq 0 ] && echo 'ignored of HUP, INT, TERM: none'\n"
            + "env | grep -E 'NATRIUM_(ARG|OUTBOUND)_' | sed 's/^/variable /'\n"
            + "for a; do case $a in -XX:AOTCacheOutput=*) echo made >\"${a#*=}\" ;; esac; done\n"
            + "eval \"$FAKE_JAVA\"\nexit 0\n");
    assertTrue(java.toFile().setExecutable(true));
    return folder;
  }

  Result run(String... arguments) throws Exception {
    List<String> command = new ArrayList<>();
    command.add(home.resolve("bin/nats-server").toString());
    command.addAll(List.of(arguments));
    return run(command, root);
  }

  Result run(List<String> command, Path directory) throws Exception {
    List<String> whole = new ArrayList<>(command);
    if (!whole.get(0).startsWith("/")) {
      // the shell resolves a relative name against its own folder
      whole.addAll(0, List.of("/bin/sh"));
    }
    Path output = root.resolve("output");
    Path error = root.resolve("error");
    ProcessBuilder builder = new ProcessBuilder(whole);
    builder.environment().clear();
    builder.environment().putAll(environment);
    builder.directory(directory.toFile());
    builder.redirectOutput(output.toFile());
    builder.redirectError(error.toFile());
    Process process = builder.start();
    assertTrue(process.waitFor(30, TimeUnit.SECONDS), "the script did not end");
    return new Result(
        process.exitValue(),
        Files.readAllLines(output, StandardCharsets.UTF_8),
        Files.readString(error, StandardCharsets.UTF_8));
  }
}
