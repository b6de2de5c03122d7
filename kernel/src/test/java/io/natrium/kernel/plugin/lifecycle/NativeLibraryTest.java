package io.natrium.kernel.plugin.lifecycle;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.kernel.plugin.PluginResult;
import io.natrium.kernel.plugin.PluginState;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A failed update of a plugin that has loaded a native library leaves the former build working. */
class NativeLibraryTest {

  /** The library is one of the JDK that nothing else in these tests loads. */
  private static final String DRIVER =
      """
      package test.bound;
      import java.sql.*;
      public class Db implements Driver {
        static {
          System.loadLibrary("jaas");
          try { DriverManager.registerDriver(new Db()); }
          catch (SQLException e) { throw new IllegalStateException(e); }
        }
        public boolean acceptsURL(String url) { return url.equals("jdbc:bound"); }
        public Connection connect(String url, java.util.Properties info) { return null; }
        public DriverPropertyInfo[] getPropertyInfo(String url, java.util.Properties info) { return null; }
        public int getMajorVersion() { return 1; }
        public int getMinorVersion() { return 0; }
        public boolean jdbcCompliant() { return false; }
        public java.util.logging.Logger getParentLogger() { return null; }
      }
      """;

  private static final String USES_IT =
      "System.loadLibrary(\"jaas\"); java.sql.DriverManager.getDriver(\"jdbc:bound\");";

  @TempDir Path directory;

  private void write(String version, String start) throws IOException {
    SourceJar.of("bound", start)
        .manifest("Plugin-Version", version)
        .source("test.bound.Db", DRIVER)
        .file("META-INF/services/java.sql.Driver", "test.bound.Db".getBytes(UTF_8))
        .write(directory, "bound.jar");
  }

  private static String failedReload(HostKit kit) {
    PluginResult result = kit.host.reload("bound", Duration.ZERO).join();
    assertEquals(PluginResult.Outcome.FAILED, result.outcome());
    assertEquals(PluginState.ACTIVE, kit.state("bound"), result.reason());
    assertEquals("1.0.0", kit.plugin("bound").version());
    return result.reason();
  }

  @Test
  void shouldRollBackToTheClassesThatHaveTheLibrary() throws IOException {
    write("1.0.0", USES_IT);
    try (HostKit kit = new HostKit().jars(directory).start()) {
      assertEquals(PluginState.ACTIVE, kit.state("bound"), kit.plugin("bound").reason());

      write("1.0.1", USES_IT);
      String conflict = failedReload(kit);
      assertTrue(conflict.contains("this update needs a restart"), conflict);

      write("1.0.2", "throw new IllegalStateException(\"a bug\");");
      String bug = failedReload(kit);
      assertTrue(bug.contains("a bug") && !bug.contains("restart"), bug);
    }
  }
}
