package io.natrium.kernel.plugin.lifecycle;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.natrium.kernel.plugin.PluginResult;
import io.natrium.kernel.plugin.PluginState;
import io.natrium.spi.plugin.Declaration;
import io.natrium.spi.plugin.PluginContext;
import io.natrium.spi.plugin.ServerPlugin;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Plugins of a directory whose classes are on the class path too. */
class PreparedPluginTest {

  private static final String FOLDER = "natrium.plugins.prepared";

  /** On the class path of the tests, and in a jar as well. */
  public static final class Entry implements ServerPlugin {

    static final AtomicInteger STARTS = new AtomicInteger();

    @Override
    public void declare(Declaration declaration) {
      // nothing
    }

    @Override
    public void start(PluginContext context) {
      STARTS.incrementAndGet();
    }

    @Override
    public void stop() {
      // nothing
    }
  }

  @TempDir Path directory;
  @TempDir Path copies;

  private final HostKit kit = new HostKit();

  @BeforeEach
  void prepare() throws IOException {
    Entry.STARTS.set(0);
    System.setProperty(FOLDER, copies.toString());
    jar().write(directory, "alpha.jar");
    Files.copy(directory.resolve("alpha.jar"), copies.resolve("alpha.jar"));
  }

  @AfterEach
  void close() {
    System.clearProperty(FOLDER);
    kit.close();
  }

  private static SourceJar jar(byte... more) throws IOException {
    String file = Entry.class.getName().replace('.', '/') + ".class";
    try (InputStream in = Entry.class.getClassLoader().getResourceAsStream(file)) {
      return SourceJar.of("alpha")
          .manifest("Plugin-Class", Entry.class.getName())
          .file(file, in.readAllBytes())
          .file("more", more);
    }
  }

  @Test
  void shouldTakeTheClassesFromTheClassPath() {
    kit.jars(directory).start();
    assertEquals(PluginState.ACTIVE, kit.state("alpha"));
    assertEquals(directory.resolve("alpha.jar").toString(), kit.plugin("alpha").source());
    assertEquals(1, Entry.STARTS.get());
  }

  @Test
  void shouldTakeThemFromTheJarOnceItHoldsSomethingElse() throws IOException {
    jar((byte) 1).write(directory, "alpha.jar");
    kit.jars(directory).start();
    assertEquals(PluginState.ACTIVE, kit.state("alpha"));
    assertEquals(0, Entry.STARTS.get());
  }

  @Test
  void shouldTakeThemFromTheJarAfterAReload() {
    kit.jars(directory).start();
    PluginResult reloaded = kit.host.reload("alpha", HostKit.GRACE).join();
    assertEquals(PluginResult.Outcome.DONE, reloaded.outcome());
    assertEquals(PluginState.ACTIVE, kit.state("alpha"));
    assertEquals(1, Entry.STARTS.get());
  }
}
