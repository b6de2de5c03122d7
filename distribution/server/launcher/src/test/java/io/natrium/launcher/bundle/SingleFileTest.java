package io.natrium.launcher.bundle;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The script of a single file, around an installation whose server only waits for its input. */
@EnabledOnOs(value = OS.LINUX, disabledReason = "the single file runs only on Linux")
@Timeout(120)
class SingleFileTest {

  private static final String ODD_NAME = "it's $a " + "long ".repeat(30) + "name";

  @TempDir Path folder;

  private final List<Process> processes = new ArrayList<>();
  private final Map<String, String> environment = new HashMap<>();
  private Path cache;
  private Path file;

  @BeforeEach
  void makeFile() throws IOException {
    cache = FileTree.createDirectory(folder.resolve("a cache"));
    environment.put("NATRIUM_CACHE_DIR", cache.toString());
    file = pack("my server", "tcp", "1");
  }

  @AfterEach
  void endProcesses() throws IOException {
    for (Process process : processes) {
      end(process);
    }
  }

  @Test
  void unpacksOnceAndKeepsItsPidAndArguments() throws IOException {
    Process server = start(file, "a b", "*");
    Path copy = copyOf(server);

    assertEquals(server.pid() + " 2 a b *", server.inputReader().readLine());
    assertEquals("1", Files.readString(copy.resolve(ODD_NAME)));
    assertEquals(copy, run(file));
  }

  @Test
  void survivesFirstStartsAtOnce() throws IOException {
    for (Process server : List.of(start(file), start(file), start(file))) {
      assertEquals("1", Files.readString(copyOf(server).resolve(ODD_NAME)));
    }
  }

  @Test
  void replacesACopyThatIsIncompleteOrChanged() throws IOException {
    Path incomplete = run(file);
    Files.delete(incomplete.resolve("origin"));
    Path changed = run(file);
    Files.writeString(changed.resolve(ODD_NAME), "x");

    assertEquals("1", Files.readString(run(file).resolve(ODD_NAME)));
    assertFalse(Files.exists(incomplete));
    assertFalse(Files.exists(changed));
  }

  @Test
  void removesAnOldVersionOnlyWhenNoProcessUsesIt() throws IOException {
    Process server = start(file);
    Path old = copyOf(server);
    Path foreign = Files.createDirectory(old.resolveSibling("notes"));
    Path newer = pack("newer", "tcp", "2");

    run(newer);
    assertTrue(Files.exists(old.resolve("origin")));
    end(server);
    run(newer);
    assertFalse(Files.exists(old));
    assertTrue(Files.exists(foreign));
  }

  @Test
  void keepsTheCopyOfAnotherBuildWhileItsFileExists() throws IOException {
    Path other = pack("other", "mqtt,tcp", "1");
    Path copy = run(other);

    run(file);
    assertTrue(Files.exists(copy));
    Files.delete(other);
    run(file);
    assertFalse(Files.exists(copy));
  }

  @Test
  void refusesToRunWhenCutShort() throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    Files.write(file, Arrays.copyOf(bytes, bytes.length - 150));

    assertFails("damaged or incomplete; copy it again");
    assertEquals(1, FileTree.names(cache).size());
  }

  @Test
  void refusesACacheThatOthersCanChange() throws IOException {
    Path copies = run(file).getParent();
    for (Path open : List.of(copies, cache, folder)) {
      Files.setPosixFilePermissions(open, PosixFilePermissions.fromString("rwxrwxrwx"));
      assertFails("others can write to " + open.toRealPath() + "; set NATRIUM_CACHE_DIR");
      FileTree.setMode(open, true);
    }
    Files.createSymbolicLink(copies, Files.move(copies, folder.resolve("elsewhere")));
    assertFails("is a link");
  }

  @Test
  void namesTheRemedyForACacheThatCannotBeMade() throws IOException {
    environment.put("NATRIUM_CACHE_DIR", file.toString());
    assertFails("set NATRIUM_CACHE_DIR");
  }

  private Path pack(String name, String plugins, String version) throws IOException {
    Path tree = Files.createTempDirectory(folder, "tree");
    Path java = Files.createDirectories(tree.resolve("runtime/bin")).resolve("java");
    FileTree.setMode(Files.writeString(java, "#!/bin/sh\n"), true);
    Files.writeString(
        Files.createDirectory(tree.resolve("bin")).resolve("nats-server"),
        "echo \"$NATRIUM_UNPACKED\"; echo \"$$ $# $*\"; exec cat\n");
    Files.writeString(tree.resolve(ODD_NAME), version);
    SingleFile.write(tree, plugins, Processor.AMD64, folder.resolve(name));
    return folder.resolve(name);
  }

  private Process start(Path program, String... arguments) throws IOException {
    ProcessBuilder builder = new ProcessBuilder(program.toString()).redirectErrorStream(true);
    builder.command().addAll(List.of(arguments));
    builder.environment().putAll(environment);
    Process process = builder.start();
    processes.add(process);
    return process;
  }

  private static Path copyOf(Process server) throws IOException {
    Path copy = Path.of(server.inputReader().readLine());
    assertTrue(Files.isDirectory(copy), copy.toString());
    return copy;
  }

  private Path run(Path program) throws IOException {
    Process server = start(program);
    Path copy = copyOf(server);
    assertEquals(0, end(server));
    return copy;
  }

  private static int end(Process process) throws IOException {
    process.getOutputStream().close();
    return process.onExit().join().exitValue();
  }

  private void assertFails(String text) throws IOException {
    Process process = start(file);
    assertEquals(1, end(process));
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertTrue(output.contains(text), output);
  }
}
