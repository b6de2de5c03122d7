package io.natrium.kernel.plugin.pf4j;

import io.natrium.kernel.plugin.source.ClassFile;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.pf4j.IndexedExtensionFinder;
import org.pf4j.processor.ExtensionStorage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What the class files of a plugin say before any is loaded. PF4J's index alone is not trusted:
 * javac 23 and later writes none unless asked, and an authenticator that it lacks would leave the
 * server open. Immutable.
 *
 * @param jars the class path
 * @param usesPf4j whether the plugin sees the server's PF4J, and has its extensions registered
 * @param indexed the classes in its {@code extensions.idx}
 * @param candidates those, and the classes that may have {@code @Extension}
 * @param modules the JDK modules that it needs
 * @param missingApi the types and members that it needs and the SPI lacks
 */
record PluginClasses(
    List<Path> jars,
    boolean usesPf4j,
    Set<String> indexed,
    Set<String> candidates,
    Set<String> modules,
    Set<String> missingApi) {

  private static final Logger LOG = LoggerFactory.getLogger(PluginClasses.class);
  private static final String PLUGIN = "org/pf4j/Plugin";
  private static final String CLASS = ".class";

  /** A jar that is known to need no search. */
  static PluginClasses plain(Path jar) {
    return new PluginClasses(List.of(jar), false, Set.of(), Set.of(), Set.of(), Set.of());
  }

  static PluginClasses of(List<Path> paths, JarDescriptor descriptor) throws IOException {
    List<JarFile> jars = new ArrayList<>();
    try {
      for (Path path : paths) {
        jars.add(new JarFile(path.toFile(), false));
      }
      return search(paths, jars, descriptor);
    } finally {
      for (JarFile jar : jars) {
        jar.close();
      }
    }
  }

  private static PluginClasses search(
      List<Path> paths, List<JarFile> jars, JarDescriptor descriptor) throws IOException {
    Set<String> indexed = new TreeSet<>();
    for (JarFile jar : jars) {
      ExtensionStorage.read(
          new StringReader(Descriptors.text(jar, IndexedExtensionFinder.EXTENSIONS_RESOURCE)),
          indexed);
    }
    String entry = descriptor.entryClass();
    Set<String> ancestors = ancestors(jars, entry);
    boolean isServerPlugin = ancestors.contains("io/natrium/spi/plugin/ServerPlugin");
    Set<String> candidates = new TreeSet<>();
    if (!isServerPlugin || !descriptor.isOfNatrium()) {
      candidates.addAll(annotated(jars));
    }
    if (!isServerPlugin || !candidates.isEmpty()) { // otherwise the index is for a relocated PF4J
      candidates.addAll(indexed);
    }
    boolean usesPf4j = ancestors.contains(PLUGIN) || !candidates.isEmpty();
    if (usesPf4j && isServerPlugin && ClassFile.isIn(jars, PLUGIN)) {
      LOG.warn(
          "Plugin {} is a ServerPlugin with its own copy of PF4J, so the server does not register its extensions {}",
          descriptor.manifest().id(),
          candidates);
      usesPf4j = false;
      candidates.clear();
    }
    Set<String> roots = new TreeSet<>(candidates);
    roots.add(entry);
    return new PluginClasses(
        paths,
        usesPf4j,
        indexed,
        candidates,
        ModuleUse.of(descriptor.attributes(), jars, roots),
        SpiLinkage.missing(jars, roots));
  }

  private static Set<String> ancestors(List<JarFile> jars, String className) throws IOException {
    Set<String> found = new HashSet<>(Set.of(className.replace('.', '/')));
    for (Deque<String> next = new ArrayDeque<>(found); !next.isEmpty(); ) {
      ClassFile.read(jars, next.remove()).supertypes().stream()
          .filter(found::add)
          .forEach(next::add);
    }
    return found;
  }

  /** As in PF4J, the annotation also counts on a superclass and on another annotation. */
  private static Set<String> annotated(List<JarFile> jars) throws IOException {
    Map<String, List<String>> heirs = new HashMap<>();
    for (JarFile jar : jars) {
      for (JarEntry entry : Collections.list(jar.entries())) {
        String file = entry.getName();
        if (file.endsWith(CLASS) && !file.startsWith("META-INF/") && !isOfPf4j(file)) {
          String name = file.substring(0, file.length() - CLASS.length());
          ClassFile type = ClassFile.read(List.of(jar), name);
          String heir = type.isAnnotation() ? 'L' + name + ';' : name;
          origins(type)
              .forEach(origin -> heirs.computeIfAbsent(origin, key -> new ArrayList<>()).add(heir));
        }
      }
    }
    Set<String> found = new HashSet<>(Set.of("Lorg/pf4j/Extension;"));
    for (Deque<String> next = new ArrayDeque<>(found); !next.isEmpty(); ) {
      heirs.getOrDefault(next.remove(), List.of()).stream().filter(found::add).forEach(next::add);
    }
    return found.stream()
        .filter(name -> !name.endsWith(";"))
        .map(name -> name.replace('/', '.'))
        .collect(Collectors.toSet());
  }

  private static boolean isOfPf4j(String file) {
    return IsolatedClassLoader.isOfPf4j(
        file.substring(0, file.length() - CLASS.length()).replace('/', '.'));
  }

  /** The superclass, and the type descriptors among which the annotations are. */
  private static Stream<String> origins(ClassFile type) {
    Stream<String> texts =
        type.texts().contains("RuntimeVisibleAnnotations") ? type.texts().stream() : Stream.empty();
    return Stream.concat(
        type.supertypes().stream().limit(1),
        texts.filter(text -> text.startsWith("L") && text.endsWith(";")));
  }
}
