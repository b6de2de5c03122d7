package io.natrium.launcher.cache;

import java.io.IOException;
import java.io.InputStream;
import java.lang.management.ManagementFactory;
import java.net.ProxySelector;
import java.net.URL;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.ZoneId;
import java.util.Collections;
import java.util.List;
import java.util.TimeZone;
import java.util.concurrent.Callable;
import java.util.jar.JarFile;
import javax.crypto.Cipher;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens the files of the installation and its cache that the JVM would otherwise open at their
 * first use. A cleaner or a package manager may have deleted them by then.
 */
public final class OwnFiles extends Thread {

  private static final Logger LOG = LoggerFactory.getLogger(OwnFiles.class);

  private OwnFiles() {
    super("natrium-own-files");
    setDaemon(true);
  }

  /** Does not block. */
  public static void open() {
    new OwnFiles().start();
  }

  @Override
  public void run() {
    attempt(OwnFiles::openClassPath);
    attempt(
        () -> {
          if (hasBundledRuntime()) {
            usesOfRuntimeFiles().forEach(OwnFiles::attempt);
          }
          return null;
        });
  }

  /** The JDK keeps a jar open once a resource was read from it. */
  private static Void openClassPath() throws IOException {
    for (URL manifest : Collections.list(ClassLoader.getSystemResources(JarFile.MANIFEST_NAME))) {
      manifest.openStream().close();
    }
    return null;
  }

  private static boolean hasBundledRuntime() throws IOException {
    String home = System.getProperty("natrium.home");
    return home != null
        && Path.of(System.getProperty("java.home")).startsWith(Path.of(home).toRealPath());
  }

  private static List<Callable<?>> usesOfRuntimeFiles() {
    return List.of(
        ManagementFactory::getOperatingSystemMXBean, // libmanagement and libmanagement_ext
        () -> Cipher.getMaxAllowedKeyLength("AES"), // conf/security
        () -> TimeZone.getTimeZone(ZoneId.of("Etc/UTC")), // both classes read lib/tzdb.dat
        ProxySelector::getDefault, // conf/net.properties
        () -> Class.forName("sun.security.util.UntrustedCertificates"), // blocked.certs
        () -> {
          try (SocketChannel unbound = SocketChannel.open()) {
            return unbound.supportedOptions(); // libextnet
          }
        },
        () -> {
          try (InputStream resource = Object.class.getResourceAsStream("Object.class")) {
            return resource.read(); // libjimage and lib/modules
          }
        });
  }

  private static void attempt(Callable<?> step) {
    try {
      step.call();
    } catch (Exception | LinkageError e) {
      LOG.debug("A file of the installation was not opened ahead: {}", e.toString());
    }
  }
}
