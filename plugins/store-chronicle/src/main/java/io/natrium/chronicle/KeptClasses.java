package io.natrium.chronicle;

import io.natrium.spi.json.JsonObject;
import io.natrium.spi.plugin.PluginContext;
import io.natrium.spi.store.JournalProvider;
import java.io.IOException;
import java.net.JarURLConnection;
import java.net.URL;
import java.net.URLClassLoader;
import java.net.URLConnection;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.zip.CRC32;

/**
 * The classes of the library, kept for the life of the JVM. It leaves values with each thread that
 * it has run on, and a hook with the JVM. So its classes have a loader of their own, which the next
 * plugin with the same jar uses again, and the plugin itself can go. Thread: any.
 */
final class KeptClasses {

  private KeptClasses() {}

  /**
   * Makes a provider of journals whose classes may stay.
   *
   * @param background runs a task at once on another thread
   * @param loading loads the library
   * @param writers write bulk segments
   * @param heap the server's memory budget
   * @param beginsPlain whether journals write plain segments until the library is loaded
   */
  static JournalProvider journals(
      Executor background, Executor loading, Executor writers, long heap, boolean beginsPlain)
      throws IOException {
    ClassLoader own = KeptClasses.class.getClassLoader();
    if (own == JournalProvider.class.getClassLoader()) {
      // on the class path of an application
      return new ChronicleJournals(background, loading, writers, heap, beginsPlain);
    }
    URL jar = KeptClasses.class.getProtectionDomain().getCodeSource().getLocation();
    try {
      ClassLoader kept = kept(jar, own.getParent());
      return (JournalProvider)
          kept.loadClass(ChronicleJournals.class.getName())
              .getConstructor(
                  Executor.class, Executor.class, Executor.class, long.class, boolean.class)
              .newInstance(background, loading, writers, heap, beginsPlain);
    } catch (ReflectiveOperationException e) {
      throw new IOException("Cannot load " + jar, e);
    }
  }

  /** Makes {@link QueueCopiers} with the classes of a provider from {@link #journals}. */
  @SuppressWarnings("unchecked") // its type parameters are those of the SPI and the JDK
  static Function<List<JsonObject>, CompletionStage<Void>> copiers(
      JournalProvider journals, PluginContext context) {
    try {
      return (Function<List<JsonObject>, CompletionStage<Void>>)
          journals
              .getClass()
              .getClassLoader()
              .loadClass(QueueCopiers.class.getName())
              .getConstructor(PluginContext.class)
              .newInstance(context);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("Cannot start the queues of streams", e);
    }
  }

  private static ClassLoader kept(URL jar, ClassLoader parent) throws IOException {
    String key = "natrium.chronicle:" + checksum(jar);
    synchronized (JournalProvider.class) {
      // the properties are the one thing that outlives a plugin
      if (System.getProperties().get(key) instanceof ClassLoader loader
          && loader.getParent() == parent) {
        return loader;
      }
      ClassLoader loader = new URLClassLoader("chronicle", new URL[] {jar}, parent);
      System.getProperties().put(key, loader);
      return loader;
    }
  }

  /** Asks the plugin's loader for the jar, because its file may be deleted by now. */
  private static long checksum(URL jar) throws IOException {
    URLConnection own = KeptClasses.class.getResource("KeptClasses.class").openConnection();
    if (!(own instanceof JarURLConnection inJar)) {
      return jar.toString().hashCode();
    }
    inJar.setUseCaches(false);
    CRC32 crc = new CRC32();
    try (JarFile file = inJar.getJarFile()) {
      ByteBuffer sum = ByteBuffer.allocate(Long.BYTES);
      for (JarEntry entry : Collections.list(file.entries())) {
        crc.update(sum.putLong(0, entry.getCrc()).array());
      }
    }
    return crc.getValue();
  }
}
