package io.natrium.launcher.script;

import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.util.stream.Collectors.toSet;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.natrium.launcher.cli.OptionsFile;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The start script with JDKs that only print how they were called. */
@Tag("slow")
class StartScriptTest extends ScriptFixture {
  @Test
  void takesTheNewestJdk() throws Exception {
    jdk("jdk-17", "17.0.9");
    Path newest = jdk("jdk-25b", "25.0.10");
    jdk("jdk-25a", "25.0.2");
    jdk("jdk-8", "1.8.0_402");
    environment.put("JAVA_HOME", root.resolve("jdk-8").toString());
    environment.put("NATRIUM_JAVA_DIRS", root + "/jdk-*");
    assertEquals(newest + "/bin/java", run().lines().get(0));
  }

  /** Returns the only folder of the new PATH. */
  private Path hideTheMachinesJava() throws IOException {
    Path programs = Files.createDirectory(root.resolve("programs"));
    for (String name : List.of("sh", "readlink", "env", "sed", "grep")) {
      Path usual = Path.of("/usr/bin", name);
      Files.createSymbolicLink(
          programs.resolve(name), Files.exists(usual) ? usual : Path.of("/bin", name));
    }
    environment.put("PATH", programs.toString());
    return programs;
  }

  @Test
  void takesAnUntestedJdkOnlyIfItIsNamedOrTheOnlyOne() throws Exception {
    Path programs = hideTheMachinesJava();
    environment.put("NATRIUM_CACHE", "off");
    Path untested = jdk("jdk-a", "26.0.1");
    environment.put("NATRIUM_JAVA_DIRS", root + "/jdk-*");
    assertEquals(untested + "/bin/java", run().lines().get(0));
    Path linked = jdk("linked", "25").resolve("bin/java").toRealPath();
    Files.createSymbolicLink(programs.resolve("java"), linked);
    assertEquals(linked.toString(), run().lines().get(0));
    jdk("jdk-c", "27-ea");
    assertEquals(jdk("jdk-b", "25.0.1") + "/bin/java", run().lines().get(0));
    environment.put("JAVA_HOME", untested.toString());
    assertEquals(untested + "/bin/java", run().lines().get(0));
  }

  @Test
  void prefersJavaHomeToANewerJdkButNotToABundledRuntime() throws Exception {
    jdk("jdk-25", "25.0.3");
    environment.put("NATRIUM_JAVA_DIRS", root + "/jdk-*");
    environment.put("JAVA_HOME", jdk("my jdk", "25.0.1") + "/");
    assertEquals(root + "/my jdk/bin/java", run().lines().get(0));
    assertEquals(jdk(home + "/runtime", "25") + "/bin/java", run().lines().get(0));
  }

  @Test
  void skipsARuntimeAndAJavaHomeThatAreTooOld() throws Exception {
    jdk(home + "/runtime", "17.0.9");
    environment.put("JAVA_HOME", jdk("old", "24.0.2").toString());
    environment.put("NATRIUM_JAVA_DIRS", root + "/jdk-*");
    assertEquals(jdk("jdk-25", "25.999") + "/bin/java", run().lines().get(0));
  }

  @Test
  void namesAnOldJdkIfItFindsNoOther() throws Exception {
    hideTheMachinesJava();
    environment.put("JAVA_HOME", jdk("old", "21.0.1").toString());
    Result result = run();
    assertEquals(1, result.status());
    assertTrue(
        result.error().contains("no JDK 25 or newer found (" + root + "/old is Java 21.0.1)"),
        result.error());
  }

  @Test
  void asksAShimForItsJdk() throws Exception {
    Path real = jdk("real jdk", "25");
    Path shim = Files.createDirectory(root.resolve("shims")).resolve("java");
    Files.writeString(
        shim, "#!/bin/sh\necho '  java.home = " + real + "\n  java.version = 25' >&2");
    assertTrue(shim.toFile().setExecutable(true));
    environment.put("PATH", jdk("old", "11") + "/bin:" + shim.getParent() + ":/usr/bin:/bin");
    Result result = run();
    assertEquals(real + "/bin/java", result.lines().get(0));
    assertTrue(result.has("-XX:+UseCompactObjectHeaders"));
  }

  @ParameterizedTest
  @CsvSource({
    "brew/opt/openjdk@99/libexec/openjdk.jdk/Contents/Home",
    "brew/opt/openjdk/libexec",
    "a user/Library/Java/JavaVirtualMachines/99/Contents/Home"
  })
  void findsTheJdksOfHomebrewAndMacUsers(String folder) throws Exception {
    environment.remove("NATRIUM_JAVA_DIRS");
    environment.put("HOME", root + "/a user");
    environment.put("HOMEBREW_PREFIX", root + "/brew");
    assertEquals(jdk(folder, "25.999") + "/bin/java", run().lines().get(0));
  }

  @ParameterizedTest
  @CsvSource({"LANG,''", "LANG,C", "LC_ALL,POSIX", "LANG,xx_XX.UTF-8", "LC_CTYPE,UTF-8"})
  void givesJavaAUtf8Locale(String variable, String value) throws Exception {
    Path jdk = jdk("jdk-25", "25");
    Files.writeString(jdk.resolve("bin/java"), "#!/bin/sh\nlocale charmap\necho \"set:$LC_ALL\"\n");
    environment.put("NATRIUM_JAVA", jdk.toString());
    environment.put(variable, value);
    assertEquals("UTF-8", run().lines().get(0));
    environment.put("NATRIUM_LOCALE", "keep");
    assertTrue(run().has("set:" + environment.getOrDefault("LC_ALL", "")));
  }

  @ParameterizedTest
  @CsvSource({"UTF-8", "UTF-16LE", "UTF-16BE"})
  void readsOptionsWithAByteOrderMark(String charset) throws Exception {
    Path options = useDecodingJdk();
    String text = "\uFEFF# heap\r\n-Xmx99m# heap\r\n-Dc=\"d e#f\"\r\n-Da=b";
    Files.writeString(options, text, Charset.forName(charset));
    Result result = run();
    assertTrue(result.has("-Dc=d e#f"), result.toString());
    assertTrue(result.has("-Xmx99m") && result.has("-Da=b"), result.toString());
    assertFalse(result.has("@" + options) || result.has("heap"), result.toString());
  }

  @Test
  void refusesOptionsThatAreCutOff() throws Exception {
    Files.write(useDecodingJdk(), Arrays.copyOf("\uFEFF#\n-Da=b".getBytes(UTF_16LE), 15));
    Result result = run();
    assertEquals(1, result.status());
    assertTrue(result.toString().contains("line 2 is not valid UTF-16LE"), result.toString());
  }

  /** Uses a JDK that really runs {@link OptionsFile}, and returns the path of the options. */
  private Path useDecodingJdk() throws IOException {
    useJdk("25.0.3");
    Path java = Path.of(environment.get("NATRIUM_JAVA"), "bin/java");
    String decoder =
        "#!/bin/sh\n[ \"$5\" = %s ] && exec '%s/bin/java' -cp '%s' \"$5\" \"$6\"\n"
            .formatted(
                OptionsFile.class.getName(),
                System.getProperty("java.home"),
                System.getProperty("java.class.path"));
    Files.writeString(java, decoder + Files.readString(java));
    return Files.createDirectories(home.resolve("conf")).resolve("jvm.options");
  }

  @Test
  void passesOnVariablesWhoseNamesItUses() throws Exception {
    useJdk("25.0.3");
    environment.put("key", "it's $x * a=b");
    environment.put("best", "1");
    environment.put("FAKE_JAVA", "echo \"$key/$best\"");
    assertTrue(run().has("it's $x * a=b/1"));
  }

  @ParameterizedTest
  @CsvSource({"java.base, other", "java.base jdk.unsupported, named"})
  void skipsAJavaHomeThatIsCutDown(String modules, String chosen) throws Exception {
    Path named = jdk("named", "25");
    Files.writeString(named.resolve("release"), "JAVA_VERSION=25\nMODULES=\"" + modules + "\"\n");
    environment.put("JAVA_HOME", named.toString());
    environment.put("NATRIUM_JAVA_DIRS", jdk("other", "25.999").toString());
    assertEquals(root.resolve(chosen) + "/bin/java", run().lines().get(0));
  }

  @Test
  void takesTheJdkItIsTold() throws Exception {
    Path told = jdk("jdk-told", "25");
    jdk("jdk-25", "25.0.3");
    environment.put("NATRIUM_JAVA_DIRS", root + "/jdk-*");
    environment.put("NATRIUM_JAVA", told.toString());
    assertEquals(told + "/bin/java", run().lines().get(0));
    environment.put("NATRIUM_JAVA", told + "/bin/java");
    assertEquals(told + "/bin/java", run().lines().get(0));
  }

  @Test
  void saysThatAJdkIsTooOldOrMissing() throws Exception {
    environment.put("NATRIUM_JAVA", jdk("old", "24.0.2").toString());
    Result old = run();
    assertEquals(1, old.status());
    assertTrue(old.error().contains("is Java 24.0.2: 25 or newer is needed"), old.error());

    environment.put("NATRIUM_JAVA", root.resolve("nothing").toString());
    Result missing = run();
    assertEquals(1, missing.status());
    assertTrue(missing.error().contains("is no JDK"), missing.error());
  }

  @Test
  void findsItsFolderThroughLinks() throws Exception {
    useJdk("25.0.3");
    Path link = Files.createDirectories(root.resolve("other")).resolve("nats-server");
    Files.createSymbolicLink(link, home.resolve("bin/nats-server"));
    Path second = root.resolve("my-server");
    Files.createSymbolicLink(second, Path.of("other/nats-server"));
    Result result = run(List.of(second.toString()), root);
    assertTrue(result.has("-Dnatrium.home=" + home), result.toString());
    assertTrue(result.has("-Dnatrium.program=my-server"), result.toString());

    assertTrue(run(List.of("./nats-server"), home.resolve("bin")).has("-Dnatrium.home=" + home));
    assertTrue(run(List.of("nats-server"), home.resolve("bin")).has("-Dnatrium.home=" + home));
    Files.createSymbolicLink(root.resolve("tools"), home.resolve("bin"));
    assertTrue(run(List.of("tools/nats-server"), root).has("-Dnatrium.home=" + home));
    assertTrue(run(List.of("bin/nats-server"), home).has("-Dnatrium.home=" + home));
    assertTrue(
        run(List.of("../bin/nats-server"), home.resolve("lib")).has("-Dnatrium.home=" + home));
  }

  @Test
  void passesClassPathArgumentsAndOptions() throws Exception {
    useJdk("25.0.3");
    Files.createDirectories(home.resolve("conf"));
    Files.writeString(home.resolve("conf/jvm.options"), "-Xmx99m\n");
    Files.createDirectories(home.resolve("plugins"));
    Files.writeString(home.resolve("plugins/x.jvmargs"), "--add-opens=a/b=ALL-UNNAMED\n");
    environment.put("NATRIUM_JAVA_OPTS", "-Da=b -Dc=d");
    environment.put("TMPDIR", "/some where");
    Result result = run("-p", "1", "a  b", "", "$x");
    List<String> lines = result.lines();
    assertTrue(result.has(home + "/lib/a.jar:" + home + "/lib/b.jar"), lines.toString());
    assertTrue(result.has("@" + home + "/conf/jvm.options"), lines.toString());
    assertTrue(result.has("@" + home + "/plugins/x.jvmargs"), lines.toString());
    assertTrue(result.has("-Da=b") && result.has("-Dc=d"), lines.toString());
    assertTrue(result.has("-Djava.io.tmpdir=/some where"), lines.toString());
    assertTrue(result.has(OS.LINUX.isCurrentOs() ? "signal 60" : "signal 26"), lines.toString());
    assertFalse(result.has("-Xrs"));
    int main = lines.indexOf("io.natrium.launcher.Main");
    assertEquals(List.of("-p", "1", "a  b", "", "$x"), lines.subList(main + 1, main + 6));
  }

  @ParameterizedTest
  @CsvSource({
    "io.natrium.kernel.plugin.execution.PluginThreads, runTracked",
    "java.util.concurrent.ThreadPoolExecutor, runWorker"
  })
  void keepsTheCompilerFromMethodsThatThreadsOfAllPluginsStayIn(Class<?> type, String method)
      throws Exception {
    useJdk("25.0.3");
    assertTrue(run().has("-XX:CompileCommand=exclude," + type.getName() + "::" + method));
    assertTrue(
        Arrays.stream(type.getDeclaredMethods()).anyMatch(each -> each.getName().equals(method)),
        "the JVM ignores a method that has been renamed");
  }

  @ParameterizedTest
  @CsvSource({"-js, 4", "-D, 6"})
  void hasNoCompileThresholdsByPackageWithAClassCache(String flag, int scaling) throws Exception {
    useJdk("25.0.3");
    Result without = run(flag);
    assertTrue(
        without.startingWith("-XX:CompileCommand=CompileThresholdScaling") != null, "" + without);
    Files.createDirectories(cache(without).getParent());
    Files.createFile(cache(without));
    assertEquals(
        List.of("-XX:CompileThresholdScaling=" + scaling),
        run(flag).lines().stream()
            .filter(line -> line.contains("CompileThresholdScaling"))
            .toList());
  }

  @Test
  void sendsASignalWithoutAJvm() throws Exception {
    useJdk("25");
    Process server = new ProcessBuilder("sleep", "60").start();
    try {
      Path file = Files.writeString(root.resolve("nats.pid"), Long.toString(server.pid()));
      assertEquals(new Result(0, List.of(), ""), run("-sl=term=" + file));
      assertTrue(server.waitFor(30, TimeUnit.SECONDS));
      assertEquals(128 + 15, server.exitValue());
    } finally {
      server.destroyForcibly();
    }
  }

  @Test
  void leavesOtherSignalRequestsToAJvmWithoutTheServersOptions() throws Exception {
    useJdk("25");
    Files.createDirectories(home.resolve("conf"));
    Files.writeString(home.resolve("conf/jvm.options"), "-XX:+AlwaysPreTouch\n");
    environment.put("NATRIUM_JAVA_OPTS", "-Xms512m");
    for (String request : List.of("ldm", "ldm=no.pid", "ldm=12*", "unknown=12")) {
      Result result = run("--signal", request);
      assertTrue(result.has(request) && result.has("-Xmx16m"), result.toString());
      assertFalse(result.has("-Xms512m"), result.toString());
      assertEquals(null, result.startingWith("@"));
    }
  }

  @Test
  void keepsMachineCodeOutOfTheClassCache() throws Exception {
    useJdk("25");
    assertTrue(run().has("-XX:-AOTAdapterCaching"));
  }

  @Test
  void allowsNativeAccess() throws Exception {
    useJdk("25");
    assertTrue(run().has("--enable-native-access=ALL-UNNAMED"));
  }

  @Test
  void letsTheHeapShrink() throws Exception {
    environment.put("NATRIUM_JAVA_OPTS", "-XX:ActiveProcessorCount=2");
    useJdk("25.0.3");
    Result usual = run();
    assertTrue(usual.has("-XX:-ShrinkHeapInSteps"), usual.toString());
    assertTrue(usual.has("-Dnatrium.heap.keeper=true"), usual.toString());
    assertTrue(usual.has("-XX:MinHeapFreeRatio=10"), usual.toString());
    assertTrue(usual.has("-XX:NewSize=16m"), usual.toString());
    assertTrue(usual.has("-XX:TrimNativeHeapInterval=10000"), usual.toString());

    environment.put("NATRIUM_JAVA_OPTS", "-Xmx20m");
    Result small = run();
    assertTrue(small.has("-Dnatrium.heap.keeper=true"), small.toString());
    assertFalse(small.has("-XX:NewSize=16m"), small.toString());

    environment.put("NATRIUM_JAVA_OPTS", "-XX:-UseSerialGC -XX:+UseG1GC");
    Result other = run();
    assertFalse(other.has("-Dnatrium.heap.keeper=true"), "other collectors know by themselves");
    assertFalse(other.has("-XX:-ShrinkHeapInSteps"), other.toString());
  }

  @Test
  void dividesTheMemoryOfTheContainer() throws Exception {
    useJdk("25.0.3");
    Path cgroups = Files.createDirectories(root.resolve("cgroups"));
    environment.put("NATRIUM_CGROUP_ROOT", cgroups.toString());
    Files.writeString(cgroups.resolve("memory.max"), "max\n");
    assertEquals(null, run().startingWith("-Xmx"));

    Files.writeString(cgroups.resolve("memory.max"), "536870912\n");
    assertTrue(run().has("-Xmx256m"));
    assertTrue(run().has("-XX:MaxDirectMemorySize=100m"));

    Files.createDirectories(home.resolve("conf"));
    Files.writeString(home.resolve("conf/jvm.options"), "# -XX:MaxDirectMemorySize=1m\n-Xmx99m\n");
    assertEquals(null, run().startingWith("-Xmx"));
    assertTrue(run().has("-XX:MaxDirectMemorySize=100m"));
  }

  @ParameterizedTest
  @CsvSource({"32, 16", "96, 24", "256, 48", "384, 49", "1024, 245", "4096, 1024"})
  void leavesRoomForTheJvmItself(long limit, int buffers) throws Exception {
    useJdk("25.0.3");
    environment.put("NATRIUM_CGROUP_ROOT", root.toString());
    Files.writeString(root.resolve("memory.max"), (limit << 20) + "\n");
    assertTrue(run().has("-XX:MaxDirectMemorySize=" + buffers + "m"));
  }

  @Test
  void keepsHalfOfTheBuffersForWhatWaitsToBeSent() throws Exception {
    useJdk("25.0.3");
    assertFalse(run().lines().stream().anyMatch(line -> line.contains("OUTBOUND")));
    environment.put("NATRIUM_JAVA_OPTS", "-XX:MaxDirectMemorySize=64m -Da=b");
    assertTrue(run().has("variable NATRIUM_OUTBOUND_MIB=32"));
    environment.put("NATRIUM_JAVA_OPTS", "-XX:MaxDirectMemorySize=1G");
    assertTrue(run().has("variable NATRIUM_OUTBOUND_MIB=512"));
    environment.put("NATRIUM_JAVA_OPTS", "-XX:MaxDirectMemorySize=nonsense");
    assertFalse(run().lines().stream().anyMatch(line -> line.contains("OUTBOUND")));
    environment.put("NATRIUM_JAVA_OPTS", "-XX:MaxDirectMemorySize=64m");
    environment.put("NATRIUM_OUTBOUND_MIB", "7");
    assertTrue(run().has("variable NATRIUM_OUTBOUND_MIB=7"), "who says it himself is right");
  }

  @Test
  void readsTheLimitOfOlderContainers() throws Exception {
    useJdk("25.0.3");
    Path memory = Files.createDirectories(root.resolve("cgroups/memory"));
    environment.put("NATRIUM_CGROUP_ROOT", root.resolve("cgroups").toString());
    Files.writeString(memory.resolve("memory.limit_in_bytes"), "9223372036854771712\n");
    assertEquals(null, run().startingWith("-Xmx"));
    Files.writeString(memory.resolve("memory.limit_in_bytes"), "1073741824\n");
    assertTrue(run().has("-Xmx512m"));
  }

  @Test
  void usesTheClassCacheOnlyIfItIsThere() throws Exception {
    useJdk("25.0.3");
    Result first = run();
    assertEquals(null, first.startingWith("-XX:AOTCache"));
    Path cache = cache(first);
    assertEquals(home.resolve("cache"), cache.getParent());
    assertTrue(cache.getFileName().toString().matches("25\\.0\\.3\\+1-\\d+\\.aot"), "" + cache);

    Files.createDirectories(cache.getParent());
    Files.createFile(cache);
    assertTrue(run().has("-XX:AOTCache=" + cache));

    environment.put("NATRIUM_CACHE", "off");
    Result off = run();
    assertEquals(null, off.startingWith("-XX:AOTCache"));
    assertEquals(null, off.startingWith("-Dnatrium.cache"));

    environment.remove("NATRIUM_CACHE");
    environment.put("NATRIUM_CACHE_DIR", root + "/elsewhere");
    Files.createDirectories(root.resolve("elsewhere"));
    Path shared = Files.createFile(cache(run()));
    assertEquals(root.resolve("elsewhere"), shared.getParent());
    assertTrue(run().has("-XX:AOTCache=" + shared));
  }

  @Test
  void putsThePluginsOfTheClassCacheOnTheClassPath() throws Exception {
    useJdk("25.0.3");
    Path cache = cache(run());
    Path copies = Files.createDirectories(Path.of(cache + ".plugins-ab12"));
    Path jar = Files.createFile(copies.resolve("tcp.jar"));
    String libraries = home + "/lib/a.jar:" + home + "/lib/b.jar";
    assertTrue(run().has(libraries), "there is no cache yet");

    Files.createFile(cache);
    Files.writeString(Path.of(cache + ".key"), "3 ab12 7 0\n");
    Result result = run();
    assertTrue(result.has(libraries + ':' + jar), result.toString());
    assertTrue(result.has("-Dnatrium.plugins.prepared=" + copies), result.toString());

    Files.writeString(Path.of(cache + ".key"), "3 cd34 7 0\n");
    assertTrue(run().has(libraries), "they were made with another cache");
  }

  /** Of one size and date, as the files of reproducible builds are. */
  @Test
  void usesNoClassCacheOfAnotherBuild() throws Exception {
    useJdk("25.0.3");
    Path jar = home.resolve("lib/a.jar");
    Path cache = Files.createDirectories(home.resolve("cache")).resolve("25.0.3+1.aot");
    Files.createFile(cache); // as builds before this one named it
    List<Path> caches = new ArrayList<>();
    for (String content : List.of("first", "other", "third")) {
      replace(jar, content);
      Result start = run();
      assertEquals(null, start.startingWith("-XX:AOTCache"), content + ' ' + start);
      caches.add(Files.createFile(cache(start)));
      assertTrue(run().has("-XX:AOTCache=" + caches.get(caches.size() - 1)));
    }
    replace(jar, "first");
    assertTrue(run().has("-XX:AOTCache=" + caches.get(0)), "its own is right again");
  }

  @Test
  void makesNoClassCacheWhileTheBuildChanges() throws Exception {
    useJdk("25.0.3");
    Path jar = home.resolve("lib/a.jar");
    replace(jar, "first");
    Path cache = cache(run());
    Files.createDirectories(cache.getParent());
    environment.put("NATRIUM_TRAIN", cache.toString());
    environment.put("NATRIUM_TRAIN_KEY", "key");

    replace(jar, "other");
    assertEquals(List.of(), run().lines(), "it was changed before the child began");

    replace(jar, "first");
    environment.put("FAKE_JAVA", "printf third >'" + jar + "'");
    assertEquals(1, run().status(), "it was changed on the way");
    assertFalse(Files.exists(cache));

    replace(jar, "first");
    environment.remove("FAKE_JAVA");

    Files.createFile(cache.resolveSibling(cache.getFileName() + ".456"));
    Path another = Files.createFile(Path.of(cache.toString().replace("25.0.3+1-", "25.0.2+1-")));
    assertEquals(0, run().status());
    try (Stream<Path> left = Files.list(cache.getParent())) {
      assertEquals(Set.of(cache, Path.of(cache + ".key"), another), left.collect(toSet()));
    }
  }

  @ParameterizedTest
  @CsvSource({
    "'-p 4222', '', true",
    "'-js', '', false",
    "'--jetstream=true -p 1', '', false",
    "'--tlscert a.pem', '', false",
    "'-c my.conf', 'port: 4222 # jetstream later', true",
    "'--config=my.conf', 'JetStream: enabled', false",
    "'-c my.conf', 'cluster { tls { } }', false",
    "'-c my.conf', 'include other.conf', false",
    "'-c /dev/stdin', '', false",
    "'-c', '', false"
  })
  void usesTheSmallerCacheWithoutJetStreamAndTls(String arguments, String text, boolean isCore)
      throws Exception {
    useJdk("25.0.3");
    Path cache = cache(run());
    Files.createDirectories(cache.getParent());
    Files.createFile(cache);
    Files.createFile(core(cache));
    Files.writeString(root.resolve("my.conf"), "\ufeff" + text + "\r\n");
    assertTrue(run(arguments.split(" ")).has("-XX:AOTCache=" + (isCore ? core(cache) : cache)));
  }

  @Test
  void makesTheSmallerCacheBehindTheOtherAndKeepsNoFormerOne() throws Exception {
    useJdk("25.0.3");
    Files.createFile(Files.createDirectories(home.resolve("plugins")).resolve("a-jetstream-1.jar"));
    Path cache = cache(run());
    Files.createDirectories(cache.getParent());
    environment.put("NATRIUM_TRAIN", cache.toString());
    environment.put("NATRIUM_TRAIN_KEY", "key");

    assertTrue(run().has("-Dnatrium.train.core=true"));
    assertTrue(Files.exists(cache) && Files.exists(core(cache)));

    environment.put("FAKE_JAVA", "[ \"$1\" = -Dnatrium.train.core=true ] && exit 1");
    assertEquals(0, run().status());
    try (Stream<Path> left = Files.list(cache.getParent())) {
      assertEquals(Set.of(cache, Path.of(cache + ".key")), left.collect(toSet()));
    }
  }

  @ParameterizedTest
  @CsvSource({
    "-Xlog:gc*, true",
    "-Xmx31g -Dmine=1, true",
    "-Xmx40g -Xmx512m, true",
    "-javaagent:agent.jar, true",
    "-Xmx32g, false",
    "-XX:MaxHeapSize=40000M, false",
    "-XX:+UseZGC, false",
    "-XX:-UseCompressedOops, false",
    "--add-opens java.base/java.io=ALL-UNNAMED, false",
    "-Dnatrium.plugins.signers=a.pem, false"
  })
  void keepsAnotherCacheOnlyForOptionsThatNeedOne(String options, boolean isSame) throws Exception {
    useJdk("25.0.3");
    Path usual = cache(run());

    environment.put("NATRIUM_JAVA_OPTS", options);
    Path chosen = cache(run());
    assertEquals(isSame, usual.equals(chosen));

    environment.remove("NATRIUM_JAVA_OPTS");
    Files.writeString(
        Files.createDirectory(home.resolve("conf")).resolve("jvm.options"),
        options + "\r\n-Dother=1 # -XX:+UseG1GC\r\n");
    assertEquals(chosen, cache(run()));
  }

  @Test
  void trainsOneAtATimeAndWithoutLogsAndAgents() throws Exception {
    useJdk("25.0.3");
    environment.put("NATRIUM_JAVA_OPTS", "-Xlog:gc:file=mine -XX:+UseG1GC -Xmx1g");
    environment.put("JAVA_TOOL_OPTIONS", "-javaagent:mine.jar");
    environment.put("FAKE_JAVA", "echo \"$JAVA_TOOL_OPTIONS\"");
    Files.writeString(
        Files.createDirectory(home.resolve("conf")).resolve("jvm.options"), "-agentlib:mine");
    Path cache = cache(run());
    Path lock = Files.createDirectories(cache.resolveSibling("training.lock"));
    environment.put("NATRIUM_TRAIN", cache.toString());
    environment.put("NATRIUM_TRAIN_KEY", "key");
    assertEquals(new Result(75, List.of(), ""), run());

    Files.delete(lock);
    Result training = run();

    assertTrue(training.has("-XX:+UseG1GC") && training.has("-Xmx1g"), training::toString);
    assertEquals(
        List.of(),
        training.lines().stream()
            .filter(line -> line.contains("mine") || line.startsWith("@"))
            .toList());
    assertTrue(Files.exists(cache));
  }

  private static Path core(Path cache) {
    return Path.of(cache.toString().replace(".aot", ".core.aot"));
  }

  private static void replace(Path jar, String content) throws IOException {
    Files.writeString(jar, content);
    Files.setLastModifiedTime(jar, FileTime.fromMillis(1_700_000_000_000L));
  }

  private static Path cache(Result result) {
    return Path.of(result.startingWith("-Dnatrium.cache=").substring("-Dnatrium.cache=".length()));
  }

  @Test
  void takesCredentialsOffTheCommandLine() throws Exception {
    useJdk("25.0.3");
    Result result =
        run(
            "--user",
            "ann",
            "--pass=it's \"x\"",
            "-p",
            "1",
            "--routes",
            "nats://u:p@h:1",
            "-auth",
            "");
    String line = String.join(" ", result.lines());
    int main = result.lines().indexOf("io.natrium.launcher.Main");
    assertEquals(
        List.of(
            "--user",
            "[REDACTED:1]",
            "--pass=[REDACTED:2]",
            "-p",
            "1",
            "--routes",
            "[REDACTED:6]",
            "-auth",
            "[REDACTED:8]"),
        result.lines().subList(main + 1, main + 10),
        line);
    assertTrue(result.has("variable NATRIUM_ARG_1=ann"), line);
    assertTrue(result.has("variable NATRIUM_ARG_2=it's \"x\""), line);
    assertTrue(result.has("variable NATRIUM_ARG_6=nats://u:p@h:1"), line);
  }

  @Test
  void takesTheSecretsOfToolsOffTheCommandLine() throws Exception {
    useJdk("25.0.3");
    for (String words :
        List.of(
            "store archived bucket=b secret_key=hush Session_Token=hush",
            "plugin list --monitor hush==@localhost",
            "plugin list --monitor=ops:hush@localhost:8222",
            "migrate copy --from hush@a --to-token hush --from-password=hush=1",
            "balance --password hush@1 --seed --jwt hush",
            "--routes=u:hush@h:1")) {
      Result result = run(words.split(" "));
      assertEquals(
          List.of(),
          result.lines().stream()
              .filter(line -> line.contains("hush") && !line.startsWith("variable "))
              .toList());
      assertTrue(result.lines().toString().contains("hush"), words);
    }
  }

  @Test
  void takesBackThatSignalsAreIgnored() throws Exception {
    assumeTrue(
        Files.exists(Path.of("/proc/self/status"))
            && run(List.of("/usr/bin/env", "--default-signal=HUP", "true"), root).status() == 0,
        "needs env of coreutils 8.31");
    useJdk("25.0.3");
    String script = home.resolve("bin/nats-server").toString();
    for (String signals : List.of("HUP", "INT", "TERM", "HUP INT", "INT TERM QUIT", "PIPE TERM")) {
      Result result =
          run(List.of("/bin/sh", "-c", "trap '' " + signals + "; exec \"$0\" -p 4", script), root);
      assertTrue(result.has("-p"), result.toString());
      assertTrue(result.has("ignored of HUP, INT, TERM: none"), signals + ' ' + result);
    }
  }
}
