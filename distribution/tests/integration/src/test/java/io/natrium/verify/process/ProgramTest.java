package io.natrium.verify.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.kernel.Version;
import io.natrium.kernel.plugin.lifecycle.SourceJar;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledIf("io.natrium.verify.process.ServerUnderTest#isPackaged")
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs the start script and signals")
@Tag("slow")
class ProgramTest {
  private static final String LOCAL = "127.0.0.1";

  private final List<ServerUnderTest> started = new ArrayList<>();

  @TempDir private Path folder;

  @AfterEach
  void endAll() {
    started.forEach(ServerUnderTest::close);
  }

  @Test
  void servesUntilItIsTerminated() throws Exception {
    ServerUnderTest server = run("-a", LOCAL, "-p", "-1");
    try (Socket client = new Socket(LOCAL, server.port())) {
      assertTrue(firstLine(client).startsWith("INFO {"));
      server.signal("TERM");
      assertEquals(0, server.awaitEnd());
    }
    server.awaitLine("[INF] Server Exiting..");
    String prefix = "[" + server.pid() + "] ";
    assertTrue(server.log().stream().allMatch(line -> line.startsWith(prefix)), "" + server.log());
    assertEquals("", server.standardOutput());
  }

  @Test
  void endsOnInterruptToo() throws Exception {
    ServerUnderTest server = run("-a", LOCAL, "-p", "-1");
    server.port();
    server.signal("INT");
    assertEquals(0, server.awaitEnd());
    server.awaitLine("Server Exiting..");
  }

  @Test
  void endsWhileAPluginHoldsItsLoop() throws Exception {
    Path plugins = Files.createDirectory(folder.resolve("plugins"));
    try (Stream<Path> jars = Files.list(ServerUnderTest.script().resolveSibling("../plugins"))) {
      Path tcp = jars.filter(jar -> jar.toString().contains("plugin-tcp")).findFirst().get();
      Files.copy(tcp, plugins.resolve("tcp.jar"));
    }
    String register =
        """
        context.interceptors().register(
            new InterceptorSpec("$G", "endless", 1, Duration.ofSeconds(90), true, true),
            message -> {
              while (kept.isEmpty()) {
                Thread.onSpinWait();
              }
              return null;
            });
        """;
    SourceJar.of("endless", register).write(plugins, "endless.jar");
    String options = "-XX:ActiveProcessorCount=1 -Dnatrium.plugins=" + plugins; // one loop
    ServerUnderTest server = new ServerUnderTest(folder, options, List.of("-a", LOCAL, "-p", "-1"));
    started.add(server);
    try (Socket client = new Socket(LOCAL, server.port())) {
      String frames = "CONNECT {}\r\nPUB endless 0\r\n\r\n";
      client.getOutputStream().write(frames.getBytes(StandardCharsets.US_ASCII));
      server.awaitLine("Plugin endless holds thread");
      server.signal("TERM");
      assertEquals(0, server.awaitEnd());
    }
    server.awaitLine("Server Exiting..");
  }

  @Test
  void reloadsOnHangupAndKeepsServingABadFile() throws Exception {
    Path config = write("debug: false\n");
    ServerUnderTest server = run("-a", LOCAL, "-p", "-1", "-c", config.toString());
    int port = server.port();
    Files.writeString(config, "debug: true\n");
    server.signal("HUP");
    server.awaitLine("Reloaded server configuration");

    Files.writeString(config, "nonsense {\n");
    server.signal("HUP");
    server.awaitLine("[ERR] Failed to reload server configuration: ");
    try (Socket client = new Socket(LOCAL, port)) {
      assertTrue(firstLine(client).startsWith("INFO {"));
    }
  }

  @Test
  void obeysSignalsOfASecondProcess() throws Exception {
    Path config = write("port: -1\n");
    ServerUnderTest server = run("-a", LOCAL, "-c", config.toString());
    server.port();
    assertEquals(0, run("--signal", "reload=" + server.pid()).awaitEnd());
    server.awaitLine("Reloaded server configuration");
    assertEquals(0, run("--signal", "term=" + server.pid()).awaitEnd());
    assertEquals(0, server.awaitEnd());

    ServerUnderTest late = run("--signal", "term=" + server.pid());
    assertEquals(1, late.awaitEnd());
    late.awaitLine("no such process");
  }

  @Test
  void goesIntoLameDuckMode() throws Exception {
    Path config = write("lame_duck_grace_period: \"3s\"\nlame_duck_duration: \"30s\"\n");
    ServerUnderTest server = run("-a", LOCAL, "-p", "-1", "-c", config.toString());
    // Without a client the server would end before the second signal.
    try (Socket client = new Socket(LOCAL, server.port())) {
      assertTrue(firstLine(client).startsWith("INFO {"));
      server.signal("USR2");
      server.awaitLine("Entering lame duck mode, stop accepting new clients");
      server.signal("TERM");
      server.awaitLine("Trapped \"terminated\" signal");
      assertEquals(0, server.awaitEnd());
    }
  }

  @Test
  void writesAndReopensItsLogFile() throws Exception {
    Path log = folder.resolve("server.log");
    ServerUnderTest server =
        run("-a", LOCAL, "-p", "-1", "-l", log.toString(), "--ports_file_dir", folder.toString());
    awaitText(log, "[INF] Server is ready");
    Path moved = folder.resolve("moved.log");
    Files.move(log, moved);
    server.signal("USR1");
    awaitText(log, "[INF] File log re-opened");
    server.signal("TERM");
    assertEquals(0, server.awaitEnd());
    assertTrue(Files.readString(log).contains("[INF] Server Exiting.."));
    assertFalse(Files.readString(moved).contains("Server Exiting"));
    assertEquals(List.of(), server.log());
  }

  @Test
  void tellsItsPidAndPorts() throws Exception {
    Path pid = folder.resolve("server.pid");
    ServerUnderTest server =
        run("-a", LOCAL, "-p", "-1", "-P", pid.toString(), "--ports_file_dir", folder.toString());
    int port = server.port();
    Path ports = portsFile(server);
    assertEquals("{\"nats\":[\"nats://127.0.0.1:" + port + "\"]}", Files.readString(ports));
    assertEquals(Long.toString(server.pid()), Files.readString(pid));
    String ready = server.awaitLine("Server is ready");
    assertFalse(
        Files.getLastModifiedTime(ports).toInstant().isAfter(timeOf(ready)),
        "the file is there before the log says so");
    server.signal("TERM");
    server.awaitLine("Server Exiting..");
    assertFalse(Files.exists(ports));
    assertEquals(0, server.awaitEnd());
  }

  /** When the line was written, by itself. */
  private static Instant timeOf(String line) {
    String[] words = line.split(" ");
    return LocalDateTime.parse(
            words[1] + ' ' + words[2], DateTimeFormatter.ofPattern("yyyy/MM/dd HH:mm:ss.SSSSSS"))
        .atZone(ZoneId.systemDefault())
        .toInstant();
  }

  @Test
  void testsConfigurations() throws Exception {
    Path good = write("port: 4222\n");
    ServerUnderTest valid = run("-t", "-c", good.toString());
    assertEquals(0, valid.awaitEnd());
    valid.awaitLine("nats-server: configuration file " + good + " is valid (sha256:");
    assertEquals("", valid.standardOutput());

    Path bad = write("port: {{");
    ServerUnderTest invalid = run("-t", "-c", bad.toString());
    assertEquals(1, invalid.awaitEnd());
    invalid.awaitLine("Parse error");
  }

  @Test
  void testsWhetherAConfigurationCanBeReloaded() throws Exception {
    Path running = Files.writeString(folder.resolve("running.conf"), "port: 4222\n");
    Path next = Files.writeString(folder.resolve("next.conf"), "port: 4222, debug: true\n");
    ServerUnderTest taken = run("-t", "-c", running.toString(), "--test_reload", next.toString());
    assertEquals(0, taken.awaitEnd());
    taken.awaitLine("nats-server: configuration file " + running + " is valid (sha256:");
    taken.awaitLine("nats-server: configuration file " + next + " can be reloaded");

    Files.writeString(next, "port: 4333\n");
    ServerUnderTest refused = run("-t", "-c", running.toString(), "--test_reload", next.toString());
    assertEquals(3, refused.awaitEnd());
    refused.awaitLine("nats-server: config reload not supported for Port: old=4222, new=4333");

    Files.writeString(next, "port: x\n");
    ServerUnderTest wrong = run("-t", "-c", running.toString(), "--test_reload", next.toString());
    assertEquals(1, wrong.awaitEnd());
  }

  @Test
  void startsWithPluginsWhereNothingCanBeWrittenTo() throws Exception {
    Path file = Files.createFile(folder.resolve("no-folder"));
    Path config = write("authorization { token: secret }\n");
    ServerUnderTest server =
        new ServerUnderTest(
            folder,
            "-Djava.io.tmpdir=" + file.resolve("tmp"),
            List.of("-a", LOCAL, "-p", "-1", "-c", config.toString()));
    started.add(server);
    server.port();
    server.awaitLine("Plugin jars are used where they are");
    server.signal("TERM");
    assertEquals(0, server.awaitEnd());
  }

  @Test
  void saysThatAPortIsTaken() throws Exception {
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getByName(LOCAL))) {
      ServerUnderTest server = run("-a", LOCAL, "-p", "" + taken.getLocalPort());
      assertEquals(1, server.awaitEnd());
      String line = server.awaitLine("[FTL] ");
      assertTrue(line.contains("port"), line);
      assertEquals("", server.standardOutput());
    }
  }

  @Test
  void printsVersionAndHelpOnStandardOutput() throws Exception {
    for (String flag : List.of("-v", "--version", "version")) {
      ServerUnderTest version = run(flag);
      assertEquals(0, version.awaitEnd());
      // tools take the first line or the last one, so there is one
      assertEquals("nats-server: v" + Version.LEVEL + "\n", version.standardOutput());
      assertEquals(List.of(), version.log());
    }
    ServerUnderTest help = run("--help");
    assertEquals(0, help.awaitEnd());
    String text = help.standardOutput();
    assertTrue(text.contains("-js, --jetstream"), text);
    assertTrue(text.contains("Natrium " + Version.build()), text);
  }

  @Test
  void refusesUnknownFlagsAndStrayArguments() throws Exception {
    ServerUnderTest flag = run("--nonsense");
    assertEquals(2, flag.awaitEnd());
    flag.awaitLine("flag provided but not defined: -nonsense");
    ServerUnderTest stray = run("serve");
    assertEquals(1, stray.awaitEnd());
    stray.awaitLine("unrecognized command: \"serve\"");
    ServerUnderTest missing = run("-c", folder.resolve("nowhere.conf").toString());
    assertEquals(1, missing.awaitEnd());
    missing.awaitLine("no such file or directory");
  }

  @Test
  void tellsTheChecksumsOfItsPluginsOnlyToThoseWhoDebug() throws Exception {
    ServerUnderTest quiet = run("-a", LOCAL, "-p", "-1");
    quiet.port();
    assertTrue(quiet.log().stream().noneMatch(line -> line.contains("SHA-256")), "" + quiet.log());
    ServerUnderTest talking = run("-a", LOCAL, "-p", "-1", "-D");
    String line = talking.awaitLine("[DBG] Plugin tcp in ");
    assertTrue(line.matches(".* has SHA-256 [0-9a-f]{64}"), line);
  }

  /** What the child process does that makes the class archive, without making one. */
  @Test
  void trainsWithClientsAConfigurationLinksAndAStream() throws Exception {
    ServerUnderTest training =
        new ServerUnderTest(folder, "-Dnatrium.train=true", List.of("-a", LOCAL, "-p", "-1"));
    started.add(training);
    training.awaitEndOfLog();
    assertEquals(0, training.awaitEnd(), () -> "" + training.log());
    List<String> log = training.log();
    // plain, configured, two of a cluster, a new and a used store, a sealed one twice, a hub and
    // its
    // leaf node, two with TLS, two replicas
    assertEquals(
        14, log.stream().filter(line -> line.contains("Server is ready")).count(), "" + log);
    assertTrue(log.stream().noneMatch(line -> line.contains("will be incomplete")), "" + log);
    assertTrue(log.stream().noneMatch(line -> line.contains("training fails")), "" + log);
    assertEquals(4, log.stream().filter(line -> line.contains("Created MQTT stream")).count());
  }

  private ServerUnderTest run(String... arguments) throws Exception {
    ServerUnderTest server = new ServerUnderTest(folder, List.of(arguments));
    started.add(server);
    return server;
  }

  private Path write(String configuration) throws Exception {
    return Files.writeString(folder.resolve("server.conf"), configuration);
  }

  private Path portsFile(ServerUnderTest server) {
    return folder.resolve("nats-server_" + server.pid() + ".ports");
  }

  /** Polls, because a log in a file tells of its lines in no other way. */
  private static void awaitText(Path file, String text) throws Exception {
    long deadline = System.nanoTime() + 60_000_000_000L;
    while (!Files.exists(file) || !Files.readString(file).contains(text)) {
      assertTrue(System.nanoTime() < deadline, "no line with '" + text + "' in " + file);
      Thread.sleep(10);
    }
  }

  private static String firstLine(Socket client) throws Exception {
    client.setSoTimeout(60_000);
    return new BufferedReader(
            new InputStreamReader(client.getInputStream(), StandardCharsets.UTF_8))
        .readLine();
  }
}
