package io.natrium.kernel.plugin.pf4j;

import io.natrium.kernel.plugin.source.PluginManifest;
import io.natrium.kernel.plugin.source.PluginRefused;
import io.natrium.kernel.plugin.source.PluginSource;
import io.natrium.kernel.plugin.source.PluginUnit;
import io.natrium.kernel.plugin.source.PreparedJars;
import io.natrium.spi.plugin.ServerPlugin;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermission;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.pf4j.DefaultVersionManager;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Plugins from the jars of a directory. Owner: the thread that runs the host's operations.
 *
 * <p>A jar is copied to a private place, checked there, and loaded from there by a class loader
 * that shows the platform, the SPI, slf4j and what the plugins it depends on export. Where nothing
 * can be copied to, it is used where it is. The classes of a jar that {@link PreparedJars} has come
 * from the class path.
 */
public final class JarPluginSource implements PluginSource {

  private static final Logger LOG = LoggerFactory.getLogger(JarPluginSource.class);

  private final Path directory;
  private final VersionRanges versions = new VersionRanges(new DefaultVersionManager());
  private final JarInspection inspection = new JarInspection(versions);
  private final String signers = System.getProperty(JarSigners.PROPERTY);
  private final PrivateCopies copies = new PrivateCopies();

  public JarPluginSource(Path directory) {
    this.directory = directory.toAbsolutePath().normalize();
  }

  /** The jars of a directory by name. */
  public static List<Path> jars(Path directory) throws IOException {
    List<Path> jars = new ArrayList<>();
    try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, "*.jar")) {
      files.forEach(jars::add);
    }
    Collections.sort(jars);
    return jars;
  }

  /** The plugin that a jar says it holds; empty for none. */
  public static String idOf(Path jar) {
    return JarInspection.idOf(jar);
  }

  /** SHA-256 of a file in hexadecimal. */
  public static String checksum(Path jar) throws IOException {
    return JarInspection.checksum(jar);
  }

  @Override
  public Found discover() {
    List<PluginUnit> units = new ArrayList<>();
    List<Refusal> refused = new ArrayList<>();
    if (!Files.isDirectory(directory)) {
      return new Found(units, refused);
    }
    try {
      checkNotWritableByAll(directory);
      for (Path jar : jars(directory)) {
        try {
          units.add(read(jar, false));
        } catch (PluginRefused e) {
          refused.add(Refusal.of(jar, e));
        }
      }
    } catch (IOException e) {
      refused.add(
          Refusal.of(directory, new PluginRefused("the plugins directory cannot be read: " + e)));
    } catch (PluginRefused e) {
      refused.add(Refusal.of(directory, e));
    }
    return new Found(units, refused);
  }

  private static void checkNotWritableByAll(Path path) throws PluginRefused {
    PosixFileAttributeView view = Files.getFileAttributeView(path, PosixFileAttributeView.class);
    try {
      if (view != null
          && view.readAttributes().permissions().contains(PosixFilePermission.OTHERS_WRITE)) {
        throw new PluginRefused(
            path
                + " can be written by every user of this machine, so anybody could run code in the"
                + " server; take the right away with chmod o-w");
      }
    } catch (IOException e) {
      throw new PluginRefused(path + " cannot be read: " + e);
    }
  }

  @Override
  public PluginUnit inspect(Path jar) throws PluginRefused {
    Path whole = jar.toAbsolutePath().normalize();
    if (!Files.isRegularFile(whole)) {
      throw new PluginRefused(whole + " is no file");
    }
    checkNotWritableByAll(whole.getParent());
    return read(whole, true);
  }

  private PluginUnit read(Path jar, boolean deep) throws PluginRefused {
    Path copy = jar;
    try {
      checkNotWritableByAll(jar);
      Optional<Path> prepared =
          deep || signers != null ? Optional.empty() : PreparedJars.copyOf(jar);
      if (prepared.isPresent()) {
        return new JarUnit(jar, prepared.get(), inspection.read(prepared.get()), true);
      }
      copy = copies.copyOrSame(jar);
      JarDescriptor descriptor = inspection.inspect(copy, jar.toString(), deep);
      if (signers != null) {
        JarSigners.check(copy, signers);
      }
      return new JarUnit(jar, copy, descriptor, false);
    } catch (PluginRefused e) {
      copies.remove(copy);
      throw new PluginRefused(JarInspection.idOf(jar), e.getMessage());
    }
  }

  @Override
  public Optional<Path> directory() {
    return Optional.of(directory);
  }

  @Override
  public void close() {
    copies.close();
  }

  private final class JarUnit implements PluginUnit {

    private final Path jar;
    private final Path copy;
    private final JarDescriptor descriptor;

    /** Whether the next loader takes the classes from the class path. */
    private boolean prepared;

    private final Object build;
    private volatile String checksum;
    private HeldJar held;
    private IsolatedClassLoader loader;

    JarUnit(Path jar, Path copy, JarDescriptor descriptor, boolean prepared) {
      this.jar = jar;
      this.copy = copy;
      this.descriptor = descriptor;
      this.prepared = prepared;
      this.build = HeldJar.stamp(copy);
    }

    @Override
    public PluginManifest manifest() {
      return descriptor.manifest();
    }

    @Override
    public String source() {
      return jar.toString();
    }

    @Override
    public Optional<Path> jar() {
      return Optional.of(jar);
    }

    @Override
    public Optional<String> checksum() {
      if (checksum == null) {
        try {
          if (!HeldJar.stamp(copy).equals(build)) {
            return Optional.empty();
          }
          checksum = JarInspection.checksum(copy);
        } catch (IOException e) {
          LOG.debug("{} is not there any more: {}", copy, e.toString());
          return Optional.empty();
        }
      }
      return Optional.of(checksum);
    }

    @Override
    public boolean accepts(PluginManifest.Dependency dependency, String version) {
      if (version.isEmpty()) {
        return true; // an instance of the class path was built with this server
      }
      try {
        return versions.allowsAny(
            dependency.versions(), ReleasedVersions.ofPlugin(dependency.id(), version));
      } catch (IllegalArgumentException e) {
        return false;
      }
    }

    @Override
    public ClassLoader open(Function<String, Optional<ClassLoader>> peers) throws PluginRefused {
      boolean mayBeOverwritten = copy.equals(jar) && Files.exists(jar);
      if ((held == null || mayBeOverwritten) && !HeldJar.stamp(copy).equals(build)) {
        throw new PluginRefused("its jar was replaced, and the server has no copy of it");
      }
      try {
        held = held == null ? new HeldJar(copy) : held;
      } catch (IOException e) {
        throw new PluginRefused("its jar cannot be read: " + e);
      }
      loader = new IsolatedClassLoader(held, descriptor, peers, prepared);
      // Once only: the end of another build may take native methods of the class path with it.
      prepared = false;
      return loader;
    }

    @Override
    public boolean unloadable() {
      return true;
    }

    @Override
    public ServerPlugin create() throws Exception {
      return loader.create();
    }

    @Override
    public void close() {
      if (loader == null) {
        return;
      }
      try {
        loader.close();
      } catch (IOException e) {
        LOG.debug("cannot close {}: {}", copy, e.toString());
      }
      loader = null;
    }

    @Override
    public void discard() {
      close();
      try {
        if (held != null) {
          held.release();
        }
      } catch (IOException e) {
        LOG.debug("cannot close {}: {}", copy, e.toString());
      }
      copies.remove(copy);
    }
  }
}
