package io.natrium.kernel.plugin.pf4j;

import io.natrium.kernel.plugin.source.ClassFile;
import io.natrium.kernel.plugin.source.OwnCode;
import io.natrium.kernel.plugin.source.PluginManifest;
import io.natrium.spi.plugin.ServerPlugin;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.reflect.InvocationTargetException;
import java.net.JarURLConnection;
import java.net.URI;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.CodeSigner;
import java.security.CodeSource;
import java.util.Collection;
import java.util.Collections;
import java.util.Enumeration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.stream.Stream;
import org.pf4j.IndexedExtensionFinder;
import org.pf4j.Plugin;
import org.pf4j.PluginClassLoader;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The class loader of one plugin. The packages of the JDK, the SPI and slf4j-api come from the
 * server, even if the jar has them; so does PF4J for a plugin that uses it. Other classes and
 * resources come from the jar, and then from what its dependencies export.
 */
final class IsolatedClassLoader extends PluginClassLoader implements OwnCode {

  private static final Logger LOG = LoggerFactory.getLogger(IsolatedClassLoader.class);
  private static final String KERNEL = "io.natrium.kernel.";
  private static final String SERVICES = "META-INF/services/";

  /** They describe one plugin, so no other may take them for its own. */
  private static final Set<String> DESCRIPTORS =
      Set.of("plugin.properties", IndexedExtensionFinder.EXTENSIONS_RESOURCE);

  private static final ClassLoader PARENT = new FilteringClassLoader();

  private final List<HeldJar> jars;
  private final PluginClasses classes;

  /** Whether a jar had lost its file before this loader could open it by name. */
  private final boolean isOrphan;

  private final JarDescriptor descriptor;
  private final Function<String, Optional<ClassLoader>> peers;

  /** Whether the classes are those of the class path, which see each other there. */
  private final boolean prepared;

  private final List<Optional<ClassLoader>> lenders;

  /** Defined when it is first needed, and only once. Thread: the plugin's control thread. */
  private volatile Class<?> jdbcRelease;

  /** They do not register by themselves when the loader is used again. */
  private volatile List<?> releasedDrivers = List.of();

  /**
   * Makes a loader.
   *
   * @param prepared whether the classes are on the class path too; they are taken from there if
   *     those of the plugins that this one builds on are as well
   */
  IsolatedClassLoader(
      List<HeldJar> jars,
      PluginClasses classes,
      JarDescriptor descriptor,
      Function<String, Optional<ClassLoader>> peers,
      boolean prepared) {
    super(null, null, PARENT);
    this.descriptor = descriptor;
    this.peers = peers;
    this.lenders = lenders(peers);
    this.prepared =
        prepared
            && descriptor.manifest().dependencies().stream()
                .map(dependency -> peers.apply(dependency.id()).orElse(null))
                .noneMatch(peer -> peer instanceof IsolatedClassLoader other && !other.prepared);
    this.jars = List.copyOf(jars);
    this.classes = classes;
    isOrphan = !areInPlace();
    if (!isOrphan) {
      for (HeldJar jar : jars) {
        addFile(jar.path().toFile());
      }
    }
  }

  private List<Optional<ClassLoader>> lenders(Function<String, Optional<ClassLoader>> loaders) {
    return descriptor.manifest().dependencies().stream()
        .map(dependency -> loaders.apply(dependency.id()))
        .toList();
  }

  /** Whether the plugins that it depends on still have the classes that it was linked to. */
  boolean buildsOn(Function<String, Optional<ClassLoader>> loaders) {
    return lenders.equals(lenders(loaders));
  }

  /** Whether one of the classes in use can load a native library. The JVM does not tell more. */
  boolean mayHaveNativeLibrary() {
    List<JarFile> files = List.copyOf(jars);
    try {
      for (String name : classNames().filter(each -> findLoadedClass(each) != null).toList()) {
        if (ClassFile.read(files, name.replace('.', '/')).loadsNativeLibrary()) {
          return true;
        }
      }
    } catch (IOException e) {
      LOG.debug("The classes of {} cannot be read: {}", descriptor.manifest().id(), e.toString());
    }
    return false;
  }

  private Stream<String> classNames() {
    return jars.stream()
        .flatMap(HeldJar::stream)
        .map(JarEntry::getName)
        .filter(file -> file.endsWith(".class"))
        .map(file -> file.substring(0, file.lastIndexOf('.')).replace('/', '.'));
  }

  /** Makes the entry object. Runs code of the plugin, so on its control thread only. */
  ServerPlugin create(Path file) throws Exception {
    if (!prepared) {
      JdbcDrivers.register(descriptor.manifest().id(), jars, this);
      JdbcDrivers.restore(releasedDrivers);
    }
    String name = "Plugin-Class " + descriptor.entryClass();
    try {
      Class<?> type =
          descriptor.entryClass().isEmpty() ? Plugin.class : loadClass(descriptor.entryClass());
      if (!ServerPlugin.class.isAssignableFrom(type) && !Plugin.class.isAssignableFrom(type)) {
        throw new IllegalStateException(
            name + " does not implement " + ServerPlugin.class.getName());
      }
      return classes.usesPf4j() || !ServerPlugin.class.isAssignableFrom(type)
          ? withExtensions(type, file)
          : (ServerPlugin) type.getConstructor().newInstance();
    } catch (ClassNotFoundException e) {
      throw new IllegalStateException(name + " is not in the jar", e);
    } catch (NoSuchMethodException e) {
      throw new IllegalStateException(name + " has no public constructor without parameters", e);
    } catch (InvocationTargetException e) {
      throw e.getCause() instanceof Exception cause
          ? cause
          : new IllegalStateException(e.getCause());
    }
  }

  /** Loads and verifies the classes that another build has loaded, and initializes none. */
  void preloadLike(IsolatedClassLoader former) {
    classNames()
        .filter(
            name ->
                former.prepared
                    ? name.startsWith("io.natrium.")
                    : former.findLoadedClass(name) != null)
        .forEach(this::preload);
  }

  @SuppressWarnings("ReturnValueIgnored") // reflection is the way to have a class linked
  private void preload(String name) {
    try {
      loadClass(name).getConstructors();
    } catch (ClassNotFoundException | LinkageError | SecurityException e) {
      LOG.debug(
          "{} cannot be loaded ahead; it fails again if the plugin needs it: {}",
          name,
          e.toString());
    }
  }

  boolean hasJdbcDrivers() {
    return findLoadedClass(JdbcDrivers.DRIVER) != null;
  }

  void deregisterJdbcDrivers() {
    releasedDrivers = JdbcDrivers.deregister(descriptor.manifest().id(), this::jdbcRelease);
  }

  private Class<?> jdbcRelease(byte[] bytes) {
    if (jdbcRelease == null) {
      jdbcRelease = defineClass(null, bytes, 0, bytes.length);
    }
    return jdbcRelease;
  }

  @Override
  public boolean isOwn(String className) {
    return Stream.concat(Stream.of(descriptor.entryClass()), classes.candidates().stream())
        .anyMatch(entry -> OwnCode.isNear(entry, className));
  }

  private ServerPlugin withExtensions(Class<?> entry, Path file)
      throws ReflectiveOperationException {
    List<ExtensionClass> extensions =
        ExtensionClass.load(classes, this, id -> peers.apply(id).isPresent());
    if (extensions.isEmpty() && descriptor.entryClass().isEmpty()) {
      throw new IllegalStateException(
          "it has no Plugin-Class, and no extension that the server can register");
    }
    if (descriptor.manifest().startWhenConfigured()
        && !ServerPlugin.class.isAssignableFrom(entry)) {
      throw new IllegalStateException(
          "with Natrium-Start: configured it would never start, since only a ServerPlugin has keys");
    }
    return new ExtensionPlugin(SinglePluginView.wrap(descriptor, file, this), entry, extensions);
  }

  /** Whether a class is in PF4J's own jar. Its demo plugins and add-ons are in subpackages too. */
  static boolean isOfPf4j(String className) {
    return className.startsWith("org.pf4j.")
        && className.matches("org\\.pf4j\\.((asm|processor|util)\\.)?[^.]+");
  }

  @Override
  public Class<?> loadClass(String name) throws ClassNotFoundException {
    if (prepared || (classes.usesPf4j() && isOfPf4j(name))) {
      return IsolatedClassLoader.class.getClassLoader().loadClass(name);
    }
    if (FilteringClassLoader.isInJdkPackage(name)) {
      try {
        return PARENT.loadClass(name);
      } catch (ClassNotFoundException e) {
        LOG.debug("Plugin {} adds {} to a package of the JDK", descriptor.manifest().id(), name);
      }
    }
    return super.loadClass(name);
  }

  @Override
  protected Class<?> findClass(String name) throws ClassNotFoundException {
    if (!isOrphan) {
      return super.findClass(name);
    }
    String file = name.replace('.', '/') + ".class";
    HeldJar jar =
        jars.stream()
            .filter(one -> one.resource(file).isPresent())
            .findFirst()
            .orElseThrow(() -> new ClassNotFoundException(name));
    try (InputStream in = jar.read(file)) {
      byte[] bytes = in.readAllBytes();
      URL location = jar.path().toUri().toURL();
      String itsPackage = name.substring(0, Math.max(0, name.lastIndexOf('.')));
      if (getDefinedPackage(itsPackage) == null && jar.getManifest() != null) {
        definePackage(itsPackage, jar.getManifest(), location);
      }
      CodeSource source = new CodeSource(location, (CodeSigner[]) null);
      return defineClass(name, bytes, 0, bytes.length, source);
    } catch (IOException e) {
      throw new ClassNotFoundException(name, e);
    }
  }

  @Override
  public URL findResource(String name) {
    return readsByName() ? super.findResource(name) : heldResources(name).findFirst().orElse(null);
  }

  @Override
  public Enumeration<URL> findResources(String name) throws IOException {
    return readsByName()
        ? super.findResources(name)
        : Collections.enumeration(heldResources(name).toList());
  }

  private Stream<URL> heldResources(String name) {
    return jars.stream().flatMap(jar -> jar.resource(name).stream());
  }

  private boolean readsByName() {
    return !isOrphan && areInPlace();
  }

  private boolean areInPlace() {
    for (HeldJar jar : jars) {
      if (!jar.isInPlace()) {
        return false;
      }
    }
    return true;
  }

  @Override
  protected boolean shouldDelegateToParent(String className) {
    return FilteringClassLoader.isShared(className);
  }

  @Override
  protected Class<?> loadClassFromDependencies(String className) {
    for (PluginManifest.Dependency dependency : descriptor.manifest().dependencies()) {
      ClassLoader peer = peers.apply(dependency.id()).orElse(null);
      if (peer != null && shows(peer, className)) {
        try {
          return peer.loadClass(className);
        } catch (ClassNotFoundException e) {
          // the next dependency may have it
          continue;
        }
      }
    }
    return null;
  }

  private static boolean shows(ClassLoader peer, String className) {
    return !className.startsWith(KERNEL)
        && (!(peer instanceof IsolatedClassLoader isolated)
            || isolated.descriptor.exports(className));
  }

  @Override
  protected URL findResourceFromDependencies(String name) {
    return findResourcesFromDependencies(name).stream().findFirst().orElse(null);
  }

  @Override
  protected Collection<URL> findResourcesFromDependencies(String name) {
    Map<String, URL> found = new LinkedHashMap<>(); // two dependencies may share a third
    for (PluginManifest.Dependency dependency : descriptor.manifest().dependencies()) {
      ClassLoader peer = peers.apply(dependency.id()).orElse(null);
      if (peer != null && !DESCRIPTORS.contains(name)) {
        peer.resources(name)
            .filter(url -> !url.getProtocol().equals("jrt") && shows(peer, name, url))
            .forEach(url -> found.putIfAbsent(url.toString(), url));
      }
    }
    return found.values();
  }

  /** A service file that names a hidden class would fail the whole lookup. */
  private static boolean shows(ClassLoader peer, String resource, URL url) {
    if (!resource.startsWith(SERVICES)) {
      return shows(peer, resource.replace('/', '.'));
    }
    try (InputStream in = url.openStream()) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8)
          .lines()
          .map(line -> line.replaceFirst("#.*", "").strip())
          .allMatch(provider -> provider.isEmpty() || shows(peer, provider));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Also closes the files that {@link URL#openStream} has left in the JDK's cache of jars. */
  @Override
  public void close() throws IOException {
    super.close();
    for (URL jar : getURLs()) {
      for (String view : List.of("", "#runtime")) { // that of a multi-release jar
        try {
          URL root = URI.create("jar:" + jar + "!/" + view).toURL();
          ((JarURLConnection) root.openConnection()).getJarFile().close();
        } catch (IOException e) {
          LOG.debug("{} is neither cached nor readable: {}", jar, e.toString());
        }
      }
    }
  }
}
