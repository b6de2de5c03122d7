package io.natrium.kernel.plugin.pf4j;

import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.zip.ZipFile;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The JDBC drivers of a plugin. {@code DriverManager} looks for drivers only once in a JVM, and
 * holds them for ever, so each build's drivers are registered and deregistered here. Thread: the
 * plugin's control thread.
 */
@NullMarked
final class JdbcDrivers {

  static final String DRIVER = "java.sql.Driver";

  private static final Logger LOG = LoggerFactory.getLogger(JdbcDrivers.class);

  private JdbcDrivers() {}

  /** Initializes the drivers that the jars declare, upon which they register. */
  static void register(String plugin, List<? extends ZipFile> jars, ClassLoader loader)
      throws IOException {
    for (ZipFile jar : jars) {
      for (String line : Descriptors.text(jar, "META-INF/services/" + DRIVER).lines().toList()) {
        String name = line.replaceFirst("#.*", "").strip();
        try {
          if (!name.isEmpty()) {
            Class.forName(name, true, loader);
          }
        } catch (ClassNotFoundException | LinkageError e) { // the plugin may not need this one
          LOG.warn("Plugin {} cannot load its JDBC driver {}: {}", plugin, name, e.toString());
        }
      }
    }
  }

  /** Registers what {@link #deregister} has returned. A runtime may lack {@code java.sql}. */
  static void restore(List<?> drivers) throws ReflectiveOperationException {
    for (Object driver : drivers) {
      Class.forName("java.sql.DriverManager")
          .getMethod("registerDriver", Class.forName(DRIVER))
          .invoke(null, driver);
    }
  }

  /** Deregisters and returns the drivers of the loader that {@code define} defines a class in. */
  static List<?> deregister(String plugin, Function<byte[], Class<?>> define) {
    try (InputStream in =
        Objects.requireNonNull(JdbcRelease.class.getResourceAsStream("JdbcRelease.class"))) {
      Callable<?> release =
          (Callable<?>) define.apply(in.readAllBytes()).getConstructor().newInstance();
      List<?> drivers = (List<?>) release.call();
      LOG.debug("Plugin {}: deregistered {} JDBC drivers", plugin, drivers.size());
      return drivers;
    } catch (Exception e) {
      LOG.warn("Plugin {} cannot deregister its JDBC drivers", plugin, e);
      return List.of();
    }
  }
}
