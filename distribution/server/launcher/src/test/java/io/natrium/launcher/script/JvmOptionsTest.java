package io.natrium.launcher.script;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which of its own JVM options the start script passes. */
@Tag("slow")
class JvmOptionsTest extends ScriptFixture {
  @BeforeEach
  void limitMemory() throws IOException {
    useJdk("25.0.3");
    environment.put("NATRIUM_CGROUP_ROOT", root.toString());
    environment.put("TMPDIR", "/tmp");
    Files.writeString(root.resolve("memory.max"), "4294967296\n");
  }

  @ParameterizedTest
  @CsvSource({
    "-Xmx3g, -Xmx",
    "-XX:MaxRAMPercentage=75, -Xmx",
    "-Xms3g, -Xmx2048m",
    "-Xmn64m, -XX:MaxNewSize",
    "-XX:MaxNewSize=8m, -XX:NewSize",
    "-XX:MinHeapFreeRatio=40, -XX:MaxHeapFreeRatio",
    "-XX:MaxDirectMemorySize=9m, -XX:MaxDirect",
    "-XX:+UseZGC, -XX:MaxNewSize",
    "-XX:-ExitOnOutOfMemoryError, -XX:+ExitOn",
    "-Xlog:gc, -Xlog",
    "-Xshare:off, -Dnatrium.cache",
    "-XX:AOTCache=mine, -Dnatrium.cache",
    "-Djava.io.tmpdir=/mine, -Djava.io.tmpdir",
    "-Dio.netty.jfr.enabled=true, -Dio.netty.jfr"
  })
  void leavesOutWhatWouldOverruleTheUser(String theirs, String ours) throws Exception {
    assertNotNull(run().startingWith(ours));
    environment.put("JAVA_TOOL_OPTIONS", theirs);
    Result result = run();
    assertEquals(0, result.status(), result.error());
    assertNull(result.startingWith(ours));
  }

  @Test
  void migrateDoesNotEndWithTheStatusOfATakeoverWhenItsHeapIsFull() throws Exception {
    assertNotNull(run("migrate", "follow").startingWith("-XX:+CrashOnOutOfMemoryError"));
    assertNull(run().startingWith("-XX:+CrashOnOutOfMemoryError"));
  }

  @ParameterizedTest
  @CsvSource({
    "JAVA_TOOL_OPTIONS, \"-XX:+UseG1GC\", false",
    "JDK_JAVA_OPTIONS, -Da=b\t-XX:+UseG1GC, false",
    "_JAVA_OPTIONS, -XX:+UseG1GC, false",
    "NATRIUM_JAVA_OPTS, @outer, false",
    "NATRIUM_JAVA_OPTS, -Da=it's -XX:+UseG1GC, false",
    "JDK_JAVA_OPTIONS, \"@my options\", false",
    "JAVA_TOOL_OPTIONS, -XX:Flags=flags, false",
    "JAVA_TOOL_OPTIONS, -Da=\"it's -XX:+UseG1GC \", true",
    "JDK_JAVA_OPTIONS, @loop @missing, true"
  })
  void findsACollectorWhereverTheJvmWould(String variable, String value, boolean isSerial)
      throws Exception {
    Files.writeString(root.resolve("my options"), "-Da=b\r\n-XX:+UseG1GC\r\n");
    Files.writeString(root.resolve("outer"), "-XX:VMOptionsFile='my options'");
    Files.writeString(root.resolve("flags"), "+UseG1GC\n");
    Files.writeString(root.resolve("loop"), "@loop # -XX:+UseG1GC\n");
    environment.put(variable, value);
    Result result = run();
    assertEquals("", result.error());
    assertEquals(isSerial, result.has("-XX:+UseSerialGC"));
  }

  @ParameterizedTest
  @CsvSource({
    "2, 64g, 16",
    "4, 8g, 16",
    "5, 8g, 20",
    "32, 256m, 16",
    "32, 639m, 16",
    "32, 1g, 32",
    "8, 8g, 32",
    "32, 8g, 128",
    "192, 64g, 128"
  })
  void sizesTheYoungGenerationByCoresAndHeap(int cores, String heap, int young) throws Exception {
    environment.put("NATRIUM_JAVA_OPTS", "-XX:ActiveProcessorCount=" + cores + " -Xmx" + heap);
    Result serial = run();
    assertTrue(serial.has("-XX:MaxNewSize=" + young + "m"), serial.lines()::toString);
    assertTrue(serial.has("-XX:NewSize=" + young + "m"));
    Result jetstream = run("-js");
    assertTrue(jetstream.has("-XX:MaxNewSize=" + young + "m"));
    if (jetstream.has("-XX:+UseG1GC")) {
      assertTrue(jetstream.has("-Xms" + (young + 24) + "m"));
      assertTrue(jetstream.has("-Dnatrium.heap.young=" + young));
    }
    assertTrue(run("store").has("-XX:MaxNewSize=16m"));
  }

  @ParameterizedTest
  @CsvSource({
    "cpu.max, max 100000, 64",
    "cpu.max, 50000 100000, 16",
    "cpu.max, 550000 100000, 24",
    "cpu.max, 9900000 100000, 64",
    "cpu/cpu.cfs_quota_us, -1, 64",
    "cpu/cpu.cfs_quota_us, 800000, 32"
  })
  void countsOnlyTheCoresWithinACpuQuota(String file, String quota, int young) throws Exception {
    Path nproc = Files.createDirectory(root.resolve("tools")).resolve("nproc");
    assertTrue(Files.writeString(nproc, "#!/bin/sh\necho 64\n").toFile().setExecutable(true));
    environment.put("PATH", nproc.getParent() + ":" + environment.get("PATH"));
    Path version1 = Files.createDirectory(root.resolve("cpu"));
    Files.writeString(version1.resolve("cpu.cfs_period_us"), "100000\n");
    Files.writeString(root.resolve(file), quota + "\n");
    Result result = run("-js");
    assertEquals("", result.error());
    assertEquals("-XX:MaxNewSize=" + young + "m", result.startingWith("-XX:MaxNewSize"));
  }

  @Test
  void setsNoTimeRatioWhereG1WouldShrinkTowardsIt() throws Exception {
    assertTrue(run("-js").has("-XX:GCTimeRatio=1"));
    useJdk("26");
    assertNull(run("-js").startingWith("-XX:GCTimeRatio"));
  }

  @Test
  void letsTheDefaultsOfTheEdgeBuildGiveWayToo() throws Exception {
    Files.copy(
        Path.of("../../edge/src/main/dist/conf/jvm.options"),
        Files.createDirectory(home.resolve("conf")).resolve("jvm.options"));
    assertEquals(
        List.of("-Xmx128m"),
        run().lines().stream().filter(line -> line.startsWith("-Xmx")).distinct().toList());
    environment.put("JAVA_TOOL_OPTIONS", "-Xmx1g");
    Result result = run();
    assertNull(result.startingWith("-Xmx"));
    assertTrue(result.has("-Xss512k") && result.has("variable NATRIUM_OUTBOUND_MIB=32"));
  }

  @ParameterizedTest
  @CsvSource({
    "-js, '', '', G1",
    "-js, '', -Xmx256m, Serial",
    "-js, '', -XX:MaxRAMPercentage=5.5, Serial",
    "-js, '', -XX:MaxRAMPercentage=75, G1",
    "-js, '', -XX:MaxRAM=1g, Serial",
    "-js, '', -XX:+UseSerialGC, Serial",
    "-js, '', -XX:-UseG1GC, Serial",
    "-D, JetStream {}, '', G1",
    "-D, include more.conf, '', G1",
    "-D, tls {} # jetstream, '', Serial",
    "-D, port: 1, '', Serial",
    "-D, jetstream: disabled, '', Serial",
    "-D, 'accounts {\nA { jetstream: enabled }\n}', '', Serial",
    "-D, 'accounts {\nA { jetstream: enabled } # {\n}\njetstream {}', '', G1",
    "store, jetstream {}, '', Serial"
  })
  void choosesTheCollectorByRoleAndHeap(
      String first, String configuration, String options, String collector) throws Exception {
    environment.put("NATRIUM_JAVA_OPTS", options);
    Result result =
        run(first, "-c", Files.writeString(root.resolve("a.conf"), configuration).toString());
    assertEquals("", result.error());
    assertEquals(
        List.of("-XX:+Use" + collector + "GC"),
        result.lines().stream().filter(line -> line.matches("-XX:\\+Use.*GC")).toList());
    assertEquals(collector.equals("G1"), result.has("-XX:+ExplicitGCInvokesConcurrent"));
  }

  @ParameterizedTest
  @CsvSource({
    "26.0.1, '', -XX:InitiatingHeapOccupancyPercent=100",
    "26.0.1, -XX:G1IHOP=40, -XX:InitiatingHeapOccupancyPercent=100",
    "27, '', -XX:G1IHOP=100",
    "28-ea, '', -XX:G1IHOP=100",
    "27, -XX:G1IHOP=40, ''",
    "27, -XX:InitiatingHeapOccupancyPercent=40, ''"
  })
  void namesTheMarkingThresholdAsTheJdkDoes(String version, String theirs, String ours)
      throws Exception {
    useJdk(version);
    environment.put("JAVA_TOOL_OPTIONS", theirs);
    assertEquals(
        ours.lines().toList(),
        run("-js").lines().stream()
            .filter(line -> line.matches("-XX:(G1IHOP|Initiating).*"))
            .toList());
  }

  @ParameterizedTest
  @CsvSource({"-Xmn1g", "-XX:+DisableExplicitGC", "-Dnatrium.heap.keeper=false"})
  void leavesTheMarkingToG1IfTheLauncherCannotStartIt(String option) throws Exception {
    assertNotNull(run("-js").startingWith("-XX:InitiatingHeap"));
    environment.put("JAVA_TOOL_OPTIONS", option);
    assertNull(run("-js").startingWith("-XX:InitiatingHeap"));
  }
}
