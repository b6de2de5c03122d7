package io.natrium.kernel.plugin.lifecycle;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.kernel.plugin.PluginResult;
import io.natrium.kernel.plugin.PluginState;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Plugins as PF4J's guide has them written. None is compiled with its annotation processor. */
class Pf4jPluginsTest {

  private static final String INDEX = "META-INF/extensions.idx";
  private static final String EVENTS = "pf4j.test.events";
  private static final String SOURCE =
      """
      package org.pf4j.demo;
      import io.natrium.spi.auth.*;
      import io.natrium.spi.intercept.*;
      import io.natrium.spi.plugin.*;
      import io.natrium.spi.transport.*;
      import java.util.concurrent.*;
      import org.pf4j.*;
      public class Door extends Plugin {
        static void note(String event) { System.getProperties().merge("pf4j.test.events", event, (a, b) -> a + " " + b); }
        public void start() { note("start"); }
        public void stop() { note("stop"); }
        public abstract static class Base implements Authenticator, ExtensionPoint {
          public boolean required() { return true; }
          public CompletionStage<AuthDecision> decide(AuthRequest request) { return null; }
        }
        %s
      }
      """;
  private static final String LOCK = "@Extension public static class Lock extends Base {}";
  private static final String BASE = "org/pf4j/demo/Door$Base.class";

  @TempDir Path directory;
  private final HostKit kit = new HostKit();

  @AfterEach
  void close() {
    kit.close();
    System.clearProperty(EVENTS);
  }

  static SourceJar door(String members) {
    return SourceJar.of("door")
        .manifest("Plugin-Class", "org.pf4j.demo.Door")
        .source("org.pf4j.demo.Door", SOURCE.formatted(members));
  }

  /** The files of a zip, with the authenticator's base class in a library. */
  static Map<String, byte[]> layout(String members) throws IOException {
    Map<String, byte[]> files = new TreeMap<>();
    try (ZipInputStream in = new ZipInputStream(new ByteArrayInputStream(door(members).bytes()))) {
      for (ZipEntry entry = in.getNextEntry(); entry != null; entry = in.getNextEntry()) {
        files.put("classes/" + entry.getName(), in.readAllBytes());
      }
    }
    files.remove("classes/META-INF/MANIFEST.MF");
    files.put("lib/base.jar", zip(Map.of(BASE, files.remove("classes/" + BASE))));
    files.put(
        "plugin.properties",
        "\uFEFFplugin.id=door \r\nplugin.version=1.0.0\r\nplugin.dependencies=\r\n"
            .getBytes(UTF_8));
    return files;
  }

  static byte[] zip(Map<String, byte[]> files) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (ZipOutputStream out = new ZipOutputStream(bytes)) {
      for (Map.Entry<String, byte[]> file : files.entrySet()) {
        out.putNextEntry(new ZipEntry(file.getKey()));
        out.write(file.getValue());
      }
    }
    return bytes.toByteArray();
  }

  private static byte[] zipWith(String name, byte[] content) throws IOException {
    Map<String, byte[]> files = layout(LOCK);
    files.put(name, content);
    return zip(files);
  }

  /** A zip whose directory misstates the size of its one entry. */
  private static byte[] claiming(int size) throws IOException {
    byte[] bytes = zip(Map.of("zeros", new byte[100_000]));
    int header = new String(bytes, ISO_8859_1).lastIndexOf("PK\1\2");
    ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN).putInt(header + 24, size);
    return bytes;
  }

  private void start(byte[] archive) throws IOException {
    Files.write(directory.resolve("door.zip"), archive);
    kit.jars(directory).start();
    assertEquals(List.of(), kit.host.refused());
    assertEquals(PluginState.ACTIVE, kit.state("door"), kit.plugin("door").reason());
  }

  private void assertOutlives(byte[] update, String reason) throws IOException {
    Files.write(directory.resolve("door.zip"), update);
    PluginResult result = kit.host.reload("door", HostKit.GRACE).join();
    assertTrue(result.reason().contains(reason), result.toString());
    assertEquals(PluginState.ACTIVE, kit.state("door"), result.toString());
    assertEquals(1, kit.kernel.authenticators.size());
    assertFalse(kit.kernel.auth.slots.contains("freed of door"));
  }

  private static SourceJar withPf4j(SourceJar jar) throws IOException {
    for (String name : List.of("org/pf4j/Plugin.class", "org/pf4j/Extension.class")) {
      try (InputStream in = Pf4jPluginsTest.class.getResourceAsStream("/" + name)) {
        jar.file(name, in.readAllBytes());
      }
    }
    return jar;
  }

  @Test
  void registersAllFourKindsBetweenStartAndStop() throws IOException {
    String members =
        """
        public Door(PluginWrapper wrapper) { super(wrapper); note(wrapper.getPluginId() + " " + wrapper.getRuntimeMode()); }
        @Extension public static class Filter implements MessageInterceptor {
          public Filter() {}
          public Filter(PluginContext context) { context.executors(); note("filter"); }
          public CompletionStage<Interception> onPublish(io.natrium.spi.session.Message message) { return null; }
        }
        @Extension(ordinal = -1) public static class Page implements io.natrium.spi.monitor.MonitorEndpoint {
          public void answer(io.natrium.spi.monitor.MonitorRequest request, io.natrium.spi.json.JsonOut out) {}
          public Page() { note("page"); }
          public String name() { return "DOORZ"; }
        }
        @Extension public static class Pipe implements TransportProvider, AutoCloseable {
          public String scheme() { return "pipe"; }
          public Listener listen(ListenSpec spec, java.util.function.Function<PeerInfo, StreamHandler> accept) { return null; }
          public CompletionStage<StreamChannel> dial(DialSpec spec, StreamHandler handler) { return null; }
          public void close() { note("close"); }
        }
        """;
    start(withPf4j(door(LOCK + members)).bytes());
    assertEquals(1, kit.kernel.authenticators.size());
    assertEquals(1, kit.kernel.interceptors.size());
    assertTrue(kit.kernel.monitoring.byName("DOORZ").isPresent());
    assertTrue(kit.kernel.transports.byScheme("pipe").isPresent());
    kit.host.unload("door", HostKit.GRACE).join();
    assertEquals("door deployment start page filter close stop", System.getProperty(EVENTS));
    assertEquals(Set.of("door"), kit.kernel.auth.absent());
  }

  @Test
  void outlivesAnUpdateThatHasLostItsAuthenticator() throws IOException {
    start(door(LOCK).bytes());
    assertOutlives(
        door(LOCK.replace("@Extension", "")).bytes(), "nothing registers its authenticator");
    assertOutlives(door("").bytes(), "no authenticator any more");
  }

  @Test
  void findsWhatTheIndexLacks() throws IOException {
    String members =
        """
        @Extension public abstract static class Parent extends Base {}
        public static class Heir extends Parent {}
        @Extension @java.lang.annotation.Retention(java.lang.annotation.RetentionPolicy.RUNTIME) @interface Mark {}
        @Mark public static class Marked extends Base {}
        public static class Listed extends Base {}
        """;
    start(door(members).file(INDEX, "\uFEFForg.pf4j.demo.Door$Listed\r\n".getBytes(UTF_8)).bytes());
    assertEquals(3, kit.kernel.authenticators.size());
  }

  @Test
  void registersTheExtensionsOfAServerPlugin() throws IOException {
    start(
        door(LOCK)
            .manifest("Plugin-Class", "test.door.Entry")
            .entry("", "System.setProperty(\"" + EVENTS + "\", \"own\");", "")
            .bytes());
    assertEquals(1, kit.kernel.authenticators.size());
    assertEquals("own", System.getProperty(EVENTS));
  }

  @Test
  void leavesAServerPluginItsOwnPf4j() throws IOException {
    String check =
        "if (org.pf4j.Plugin.class.getClassLoader() != Entry.class.getClassLoader()) throw new Exception();";
    start(
        withPf4j(door("@Extension public static class Own {}"))
            .manifest("Plugin-Class", "test.door.Entry")
            .entry("", check, "")
            .bytes());
    assertEquals(List.of(), kit.kernel.authenticators);
    withPf4j(door(LOCK))
        .manifest("Plugin-Class", "test.door.Entry")
        .entry("", check, "")
        .write(directory, "door.zip");
    assertTrue(
        kit.host
            .reload("door", HostKit.GRACE)
            .join()
            .reason()
            .contains("leave PF4J out of the jar"));
  }

  @Test
  void keepsTheRunningZipThroughBadUpdates() throws IOException {
    byte[] good = zip(layout(LOCK));
    start(good);
    assertOutlives(Arrays.copyOf(good, good.length / 2), "copy it again");
    assertOutlives(zipWith("classes/../../up", new byte[1]), "harmful name");
    assertOutlives(zipWith("lib/more.jar", zip(Map.of("../up", new byte[1]))), "harmful name");
    assertOutlives(zipWith("lib/more.jar", new byte[100]), "lib/more.jar");
    assertOutlives(zipWith("lib/more.jar", claiming(Integer.MAX_VALUE)), "larger than 1 GiB");
    assertOutlives(zipWith("lib/more.jar", claiming(1)), "zeros is not whole");
    assertOutlives(zipWith("lib/base.jar", zip(Map.of())), "Door$Lock cannot be loaded");
    assertOutlives(
        zipWith("plugin.properties", "plugin.id=door".getBytes(UTF_8)), "no plugin.version");
    assertOutlives(
        zipWith("classes/" + INDEX, "Gone".getBytes(UTF_8)), "extensions.idx names Gone");
    assertOutlives(zip(layout(LOCK.replace("static ", ""))), "not abstract or inner");
    assertOutlives(
        zip(layout(LOCK.replace("{}", "{ int i = Integer.parseInt(\"jam\"); }"))), "jam");
    assertOutlives(
        zip(layout(LOCK.replace("@Extension", "@Extension(plugins = \"key\")"))), "[key]");
  }

  @Test
  @DisabledOnOs(value = OS.WINDOWS, disabledReason = "deletes an open jar")
  void rollsBackAZipWhoseCopiesWereDeleted() throws IOException {
    start(
        zip(
            layout(
                LOCK.replace(
                    "{}",
                    "{{ note(Base.class.getProtectionDomain().getCodeSource().getLocation().toString()); }}"))));
    Files.delete(Path.of(URI.create(System.getProperty(EVENTS))));
    assertOutlives(zipWith("lib/base.jar", zip(Map.of())), "is back");
  }

  @Test
  void hasPeersWaitForAnAuthenticatorThatCannotBeConstructed() throws IOException {
    door(LOCK.replace("{}", "{ int i = Integer.parseInt(\"jam\"); }")).write(directory, "door.jar");
    kit.jars(directory).start().host.beforeConfiguration(section -> false);
    assertEquals(PluginState.FAILED, kit.state("door"));
    assertEquals(Set.of("door"), kit.kernel.auth.absent());
  }

  @Test
  void ignoresOnlyZipsThatAreKnownToBeNoPlugins() throws IOException {
    Files.write(directory.resolve("backup.zip"), zip(Map.of("door.jar", door(LOCK).bytes())));
    Files.write(directory.resolve("other.zip"), zip(Map.of("door.jar", door("").bytes())));
    Files.write(directory.resolve("cut.zip"), Arrays.copyOf(zip(layout(LOCK)), 100));
    Map<String, byte[]> wrapped = new TreeMap<>();
    layout(LOCK).forEach((name, content) -> wrapped.put("door/" + name, content));
    Files.write(directory.resolve("wrapped.zip"), zip(wrapped));
    kit.jars(directory).start();
    assertEquals(
        List.of("cut.zip", "wrapped.zip", "door"),
        kit.host.refused().stream().map(one -> one.id()).toList());
  }
}
