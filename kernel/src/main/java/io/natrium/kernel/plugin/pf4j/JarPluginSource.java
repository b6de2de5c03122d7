package io.natrium.kernel.plugin.pf4j;

import io.natrium.kernel.plugin.source.IgnoredPath;
import io.natrium.kernel.plugin.source.PluginManifest;
import io.natrium.kernel.plugin.source.PluginRefused;
import io.natrium.kernel.plugin.source.PluginSource;
import io.natrium.kernel.plugin.source.PluginUnit;
import io.natrium.kernel.plugin.source.PreparedJars;
import io.natrium.spi.plugin.ServerPlugin;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermission;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.zip.ZipFile;
import org.pf4j.DefaultVersionManager;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Plugins from the jars and zips of a directory, or from one jar. Owner: the thread that runs the
 * host's operations.
 *
 * <p>A jar is copied to a private place, checked there, and loaded from there by a class loader
 * that shows the platform, the SPI, slf4j and what the plugins it depends on export. Where nothing
 * can be copied to, it is used where it is. The classes of a jar that {@link PreparedJars} has come
 * from the class path.
 */
public final class JarPluginSource implements PluginSource {

  private static final Logger LOG = LoggerFactory.getLogger(JarPluginSource.class);

  private final Path directory;
  private final boolean isOneJar;
  private final VersionRanges versions = new VersionRanges(new DefaultVersionManager());
  private final JarInspection inspection = new JarInspection(versions);
  private final String signers = System.getProperty(JarSigners.PROPERTY);
  private final PrivateCopies copies = new PrivateCopies();

  public JarPluginSource(Path directory) {
    this.directory = directory.toAbsolutePath().normalize();
    isOneJar = directory.toString().endsWith(".jar") && Files.isRegularFile(directory);
  }

  /** The jars and plugin zips of a directory by name. */
  public static List<Path> jars(Path directory) throws IOException {
    return jars(directory, new ArrayList<>());
  }

  private static List<Path> jars(Path directory, List<Path> ignored) throws IOException {
    List<Path> jars = new ArrayList<>();
    try (DirectoryStream<Path> files = Files.newDirectoryStream(directory)) {
      for (Path file : files) {
        if (isPluginFile(file)) {
          jars.add(file);
        } else if (mayHoldCode(file)) {
          ignored.add(file);
        }
      }
    }
    Collections.sort(jars);
    return jars;
  }

  /** The folders of a Kubernetes volume hold what it links to, and tools stage hidden files. */
  private static boolean mayHoldCode(Path file) {
    String name = String.valueOf(file.getFileName()).toLowerCase(Locale.ROOT);
    if (Files.isDirectory(file)) {
      return !name.startsWith("..");
    }
    return name.endsWith(".class")
        || name.endsWith(".jar")
        || name.endsWith(".zip")
        || (!name.startsWith(".") && (name.contains(".jar") || name.contains(".zip")));
  }

  /** The files and folders of a plugins directory that are not loaded, and may hold code. */
  public static List<IgnoredPath> ignoredIn(Path directory) {
    List<Path> ignored = new ArrayList<>();
    try {
      jars(directory, ignored);
    } catch (IOException e) {
      LOG.debug(
          "{} cannot be read: {}", directory, e.toString()); // who loads its jars reports that
    }
    return ignored.stream().sorted().map(file -> new IgnoredPath(file, false)).toList();
  }

  @Override
  public List<IgnoredPath> ignored() {
    return isOneJar ? List.of() : ignoredIn(directory);
  }

  private static boolean isZip(Path file) {
    return file.toString().toLowerCase(Locale.ROOT).endsWith(".zip") && !Files.isDirectory(file);
  }

  /** A zip that cannot be read counts, because the server may depend on it. */
  private static boolean isPluginFile(Path file) {
    if (!isZip(file)) {
      return file.toString().endsWith(".jar");
    }
    try (ZipFile zip = new ZipFile(file.toFile(), StandardCharsets.ISO_8859_1)) {
      return Descriptors.isIn(zip);
    } catch (IOException e) {
      LOG.debug("{} cannot be read: {}", file, e.toString());
      return true;
    }
  }

  @Override
  public Optional<String> pluginIn(Path file) {
    return isPluginFile(file) ? Optional.of(idOf(file)) : Optional.empty();
  }

  /** The JDK modules that the plugin in a jar or zip needs, sorted. */
  public static Set<String> modulesOf(Path file) throws IOException {
    try (JarPluginSource source = new JarPluginSource(file)) {
      return source
          .classesOf(file, source.inspection.inspect(file, file.toString(), false))
          .modules();
    } catch (PluginRefused e) {
      throw new IOException(file + ": " + e.getMessage(), e);
    }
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
    if (Files.notExists(directory)) {
      return new Found(units, refused);
    }
    try {
      checkNotWritableByAll(isOneJar ? directory.getParent() : directory);
      for (Path jar : isOneJar ? List.of(directory) : jars(directory)) {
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

  @Override
  public List<String> warnings() {
    List<String> warnings = new ArrayList<>();

    for (String list : List.of("disabled.txt", "enabled.txt")) {
      if (Files.exists(directory.resolve(list))) {
        warnings.add(
            directory.resolve(list)
                + " has no effect: every plugin in its directory runs until its jar is removed");
      }
    }
    return warnings;
  }

  private static void checkNotWritableByAll(Path path) throws PluginRefused {
    PosixFileAttributeView view = Files.getFileAttributeView(path, PosixFileAttributeView.class);
    try {
      if (view != null
          && view.readAttributes().permissions().contains(PosixFilePermission.OTHERS_WRITE)) {
        throw new PluginRefused(
            path
                + " can be written by every user of this machine, so anybody could run code in the"
                + " server; take the right away with chmod o-w. Where chmod has no effect, as under"
                + " /mnt/c in WSL, move the installation to another file system");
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
    List<Path> unpacked = List.of();
    try {
      checkNotWritableByAll(jar);
      Optional<Path> prepared =
          deep || signers != null ? Optional.empty() : PreparedJars.copyOf(jar);
      if (prepared.isPresent()) {
        JarDescriptor descriptor = inspection.read(prepared.get());
        PluginClasses classes =
            descriptor.isOfNatrium()
                ? PluginClasses.plain(prepared.get())
                : classesOf(prepared.get(), descriptor);
        return new JarUnit(jar, prepared.get(), descriptor, classes, true);
      }
      copy = copies.copyOrSame(jar);
      JarDescriptor descriptor = inspection.inspect(copy, jar.toString(), deep);
      if (signers != null) {
        JarSigners.check(copy, signers);
      }
      PluginClasses classes = classesOf(copy, descriptor);
      unpacked = classes.jars();
      JarInspection.checkClasses(descriptor, classes);
      return new JarUnit(jar, copy, descriptor, classes, false);
    } catch (PluginRefused e) {
      unpacked.forEach(copies::remove);
      copies.remove(copy);
      throw new PluginRefused(JarInspection.idOf(jar), e.getMessage());
    }
  }

  private PluginClasses classesOf(Path archive, JarDescriptor descriptor) throws PluginRefused {
    if (descriptor.needsNoSearch()) {
      return PluginClasses.plain(archive);
    }
    List<Path> jars = ZipLayout.classPath(archive, descriptor, copies);
    try {
      return PluginClasses.of(jars, descriptor);
    } catch (IOException e) {
      jars.forEach(copies::remove);
      throw new PluginRefused(
          "the jar is damaged or not complete, copy it again: " + e.getMessage());
    }
  }

  @Override
  public Optional<Path> directory() {
    return isOneJar ? Optional.empty() : Optional.of(directory);
  }

  @Override
  public void close() {
    copies.close();
  }

  private final class JarUnit implements PluginUnit {

    private final Path jar;
    private final Path copy;
    private final JarDescriptor descriptor;
    private final PluginClasses classes;

    /** Whether the next loader takes the classes from the class path. */
    private boolean prepared;

    private final Object build;
    private volatile String checksum;
    private volatile List<String> extensions;
    private final List<HeldJar> held = new ArrayList<>();
    private IsolatedClassLoader loader;

    /** A JVM binds a native library to one loader, so a rollback needs the loader that has it. */
    private IsolatedClassLoader kept;

    JarUnit(
        Path jar, Path copy, JarDescriptor descriptor, PluginClasses classes, boolean prepared) {
      this.jar = jar;
      this.copy = copy;
      this.descriptor = descriptor;
      this.classes = classes;
      this.prepared = prepared;
      this.build = HeldJar.stamp(copy);
      this.extensions = List.copyOf(classes.candidates());
    }

    @Override
    public boolean isOfNatrium() {
      return descriptor.isOfNatrium() && !classes.usesPf4j();
    }

    @Override
    public Optional<Path> code() {
      return Optional.of(copy);
    }

    @Override
    public String entryClass() {
      return descriptor.entryClass();
    }

    @Override
    public List<String> extensions() {
      return extensions;
    }

    @Override
    public boolean hasJdbcDrivers() {
      return loader.hasJdbcDrivers();
    }

    @Override
    public void deregisterJdbcDrivers() {
      loader.deregisterJdbcDrivers();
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
        return versions.allows(dependency.versions(), version);
      } catch (IllegalArgumentException e) {
        return false;
      }
    }

    /** The loaders of other plugins are known only at the start, so a dependent one has to wait. */
    @Override
    public void preloadLike(ClassLoader running) throws PluginRefused {
      if (isOfNatrium()
          && manifest().dependencies().isEmpty()
          && running instanceof IsolatedClassLoader former) {
        open(id -> Optional.empty());
        loader.preloadLike(former);
      }
    }

    @Override
    public ClassLoader open(Function<String, Optional<ClassLoader>> peers) throws PluginRefused {
      if (kept != null && kept.buildsOn(peers)) {
        loader = kept;
        kept = null;
      }
      if (loader != null) {
        return loader;
      }
      dropKept();
      boolean mayBeOverwritten = copy.equals(jar) && Files.exists(jar);
      if ((held.isEmpty() || mayBeOverwritten) && !HeldJar.stamp(copy).equals(build)) {
        throw new PluginRefused("its jar was replaced, and the server has no copy of it");
      }
      try {
        while (held.size() < classes.jars().size()) {
          held.add(new HeldJar(classes.jars().get(held.size())));
        }
      } catch (IOException e) {
        throw new PluginRefused("its jar cannot be read: " + e);
      }
      loader = new IsolatedClassLoader(held, classes, descriptor, peers, prepared);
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
      ServerPlugin entry = loader.create(jar);
      extensions = entry instanceof ExtensionPlugin pf4j ? pf4j.extensions() : List.of();
      return entry;
    }

    @Override
    public void close() {
      if (loader != null) {
        kept = loader;
        loader = null;
        if (isOfNatrium() || !kept.mayHaveNativeLibrary()) {
          dropKept();
        }
      }
    }

    @Override
    public boolean keepsClasses() {
      return kept != null;
    }

    private void dropKept() {
      try {
        if (kept != null) {
          kept.close();
        }
      } catch (IOException e) {
        LOG.debug("cannot close {}: {}", copy, e.toString());
      }
      kept = null;
    }

    @Override
    public void discard() {
      close();
      dropKept();
      for (HeldJar one : held) {
        try {
          one.release();
        } catch (IOException e) {
          LOG.debug("cannot close {}: {}", one.path(), e.toString());
        }
      }
      classes.jars().forEach(copies::remove);
      copies.remove(copy);
    }
  }
}
