package io.natrium.kernel.plugin.pf4j;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.net.JarURLConnection;
import java.net.MalformedURLException;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URL;
import java.net.URLConnection;
import java.net.URLStreamHandler;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Arrays;
import java.util.Optional;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;

/**
 * A plugin's jar that stays open until the plugin is discarded, so that it can be read after its
 * file was deleted. The JDK opens a jar by name for each resource and class loader. Thread: any.
 */
final class HeldJar extends JarFile {

  private final Path path;
  private final Object stamp;
  private volatile boolean isReleased;

  HeldJar(Path path) throws IOException {
    super(path.toFile(), false, OPEN_READ, runtimeVersion());
    this.path = path;
    stamp = stamp(path);
  }

  /** Tells one file from another that took its place. */
  static Object stamp(Path file) {
    try {
      BasicFileAttributes facts = Files.readAttributes(file, BasicFileAttributes.class);
      return Arrays.asList(facts.size(), facts.lastModifiedTime(), facts.fileKey());
    } catch (IOException e) {
      return "gone";
    }
  }

  Path path() {
    return path;
  }

  /** Whether its path still leads to it. */
  boolean isInPlace() {
    return stamp(path).equals(stamp);
  }

  InputStream read(String name) throws IOException {
    JarEntry entry = name == null || isReleased ? null : getJarEntry(name);
    if (entry == null) {
      throw new FileNotFoundException(name + " is not in " + path);
    }
    return getInputStream(entry);
  }

  /** A URL of the usual form that reads from the open file. */
  Optional<URL> resource(String name) {
    if (isReleased || getJarEntry(name) == null) {
      return Optional.empty();
    }
    try {
      String entry = new URI(null, null, '/' + name, null).getRawPath();
      return Optional.of(URL.of(new URI("jar:" + path.toUri() + "!" + entry), new Handler()));
    } catch (MalformedURLException | URISyntaxException e) {
      throw new IllegalArgumentException("the resource " + name + " has no URL", e);
    }
  }

  /** Does nothing, because users of a {@link JarURLConnection} close its jar. */
  @Override
  public void close() {}

  void release() throws IOException {
    isReleased = true;
    super.close();
  }

  private final class Handler extends URLStreamHandler {

    @Override
    protected URLConnection openConnection(URL resource) throws IOException {
      return new JarURLConnection(resource) {
        @Override
        public void connect() {}

        @Override
        public JarFile getJarFile() {
          return HeldJar.this;
        }

        @Override
        public InputStream getInputStream() throws IOException {
          return read(getEntryName());
        }
      };
    }
  }
}
