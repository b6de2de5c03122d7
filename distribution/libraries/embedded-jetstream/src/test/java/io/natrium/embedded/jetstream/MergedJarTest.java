package io.natrium.embedded.jetstream;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.natrium.kernel.NatsServer;
import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import java.util.function.ToIntFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An application that has merged its jars has the plugins' classes, but not their manifests. */
class MergedJarTest {

  /** Counts the listeners of bundled plugins. */
  public static final class Application implements ToIntFunction<Path> {
    @Override
    public int applyAsInt(Path store) {
      String config = "http_port: -1, websocket { host: 127.0.0.1, port: -1, no_tls: true }";
      try (NatsServer server = JetStreamServer.start(store, config)) {
        return server.ports().of("monitoring").size() + server.ports().of("websocket").size();
      }
    }
  }

  @Test
  @SuppressWarnings("unchecked")
  void findsTheBundledPlugins(@TempDir Path store) throws Exception {
    List<URL> jars = new ArrayList<>();
    for (String entry : System.getProperty("java.class.path").split(File.pathSeparator)) {
      jars.add(Path.of(entry).toUri().toURL());
    }
    try (URLClassLoader merged =
        new URLClassLoader(jars.toArray(URL[]::new), ClassLoader.getPlatformClassLoader()) {
          @Override
          public Enumeration<URL> getResources(String name) throws IOException {
            return name.equals("META-INF/MANIFEST.MF")
                ? Collections.emptyEnumeration()
                : super.getResources(name);
          }
        }) {
      Object application =
          merged.loadClass(Application.class.getName()).getConstructor().newInstance();
      assertEquals(2, ((ToIntFunction<Path>) application).applyAsInt(store));
    }
  }
}
