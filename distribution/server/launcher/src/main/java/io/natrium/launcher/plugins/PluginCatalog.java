package io.natrium.launcher.plugins;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.natrium.kernel.guard.AuthenticatorInspection;
import io.natrium.kernel.guard.Strays;
import io.natrium.kernel.plugin.pf4j.Declared;
import io.natrium.kernel.plugin.pf4j.Descriptors;
import io.natrium.kernel.plugin.pf4j.JarPluginSource;
import io.natrium.kernel.plugin.source.IgnoredPath;
import io.natrium.kernel.plugin.source.PluginManifest;
import io.natrium.kernel.plugin.source.PluginRefused;
import io.natrium.kernel.plugin.source.PluginSource;
import io.natrium.kernel.plugin.source.PluginUnit;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.stream.Stream;

/**
 * Looks at plugin jars without a server: what they say of themselves, and whether this build would
 * take them. Owner: the calling thread.
 */
public final class PluginCatalog implements AutoCloseable {

  private static final int MAX_CLASS_BYTES = 4 << 20;

  private static final AuthenticatorInspection INSPECTION = new AuthenticatorInspection();

  private final JarPluginSource source;
  private final BuiltInPlugins builtIn;

  public PluginCatalog(Path directory) {
    this(directory, BuiltInPlugins.NONE);
  }

  /** Makes one whose results begin with the built-in plugins. */
  public PluginCatalog(Path directory, BuiltInPlugins builtIn) {
    this.builtIn = builtIn;
    source = new JarPluginSource(directory);
  }

  /** The plugin that a jar says it holds; empty for none. */
  public static String idOf(Path jar) {
    return JarPluginSource.idOf(jar);
  }

  /** Reads only the manifests, which is much quicker than {@link #read}. */
  static List<Entry> manifests(List<Path> jars) {
    List<Entry> entries = jars.stream().map(Entry::new).toList();
    entries.forEach(entry -> entry.open(false));
    return entries;
  }

  /**
   * Looks at jars that are meant to run together.
   *
   * @param verify whether to load each plugin and let it declare, as a check of a configuration
   *     does; runs its code
   */
  public List<Entry> read(List<Path> jars, boolean verify) {
    List<Entry> entries = new ArrayList<>();
    Map<String, Entry> byId = new LinkedHashMap<>();
    for (PluginUnit library : builtIn.libraries()) {
      Entry entry = new Entry(library);
      entries.add(entry);
      byId.put(entry.id(), entry);
    }
    for (Path jar : Stream.concat(builtIn.jars().stream(), jars.stream()).toList()) {
      Entry entry = new Entry(jar);
      entries.add(entry);
      entry.look(verify);
      try {
        PluginUnit unit = source.inspect(jar);
        INSPECTION.check(unit);
        entry.unit = unit;
        Entry other = byId.putIfAbsent(entry.id(), entry);
        if (other != null) {
          entry.problems.add(
              "plugin " + entry.id() + " is in " + other.jar.getFileName() + " too; keep one");
        }
      } catch (PluginRefused refused) {
        entry.problems.add(refused.getMessage());
      }
    }
    byId.values().forEach(entry -> entry.checkDependencies(byId));
    if (verify) {
      declare(byId);
    }
    return entries;
  }

  /** The places whose authenticators would not run beside these plugins, each with that problem. */
  public static List<Entry> strays(List<IgnoredPath> places, List<Entry> plugins) {
    List<PluginUnit> units =
        plugins.stream().map(entry -> entry.unit).filter(Objects::nonNull).toList();
    List<Entry> entries = new ArrayList<>();
    for (PluginSource.Refusal refusal : new Strays(INSPECTION).among(places, units)) {
      Entry entry = new Entry(Path.of(refusal.source()));
      entry.problems.add(refusal.reason());
      entries.add(entry);
    }
    return entries;
  }

  /** Loads each after what it builds on, as far as that can be. */
  private static void declare(Map<String, Entry> byId) {
    Map<String, ClassLoader> loaders = new HashMap<>();
    Map<String, String> keys = new HashMap<>();
    List<Entry> waiting = new ArrayList<>(byId.values());
    for (int before = -1; before != waiting.size(); ) {
      before = waiting.size();
      waiting.removeIf(entry -> entry.declareIfPossible(byId, loaders, keys));
    }
    waiting.forEach(entry -> entry.problems.add("what it builds on cannot be loaded"));
  }

  @Override
  public void close() {
    source.close();
  }

  /** What is known of a jar. Immutable once it is handed out. */
  public static final class Entry {

    private final Path jar;
    private final List<String> problems = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();
    private Attributes manifest = new Attributes();
    private String checksum = "";
    private PluginUnit unit;
    private Declared declared;

    private Entry(Path jar) {
      this.jar = jar;
    }

    private Entry(PluginUnit library) {
      this(Path.of(library.source()));
      unit = library;
      manifest.putValue("Plugin-Id", id());
      manifest.putValue("Plugin-Version", library.manifest().version());
    }

    public Path jar() {
      return jar;
    }

    /** An attribute of the manifest; empty where it says nothing. */
    public String attribute(String name) {
      String value = manifest.getValue(name);
      return value == null ? "" : value.strip();
    }

    /** Ids of plugins that it builds on, a question mark after those it can do without. */
    public List<String> needs() {
      return PluginManifest.dependencies(attribute("Plugin-Dependencies")).stream()
          .map(needed -> needed.id() + (needed.optional() ? "?" : ""))
          .toList();
    }

    /** SHA-256 in hexadecimal. */
    public String checksum() {
      return checksum;
    }

    /** What it declares; empty unless asked for. */
    public Optional<Declared> declared() {
      return Optional.ofNullable(declared);
    }

    /** The classes that the server registers for it; empty unless it was verified. */
    public List<String> extensions() {
      return unit == null
          ? List.of()
          : unit.extensions().stream()
              .map(
                  name ->
                      INSPECTION.authenticatorsOf(unit).names().contains(name)
                          ? name + " (authenticator)"
                          : name)
              .toList();
    }

    /**
     * Whether it has an authenticator, could register that of another plugin, or cannot be read.
     * Only while the catalog is open.
     */
    boolean mayAuthenticate() {
      // Natrium's own listeners use the registry too, for the limit on failed logins.
      return unit == null
          || !INSPECTION.authenticatorsOf(unit).isEmpty()
          || (INSPECTION.authenticatorsOf(unit).registers() && !unit.isOfNatrium());
    }

    /** What this server would take and an operator should know. */
    public List<String> warnings() {
      return Collections.unmodifiableList(warnings);
    }

    /** Why this server would not take it. */
    public List<String> problems() {
      return Collections.unmodifiableList(problems);
    }

    private String id() {
      return unit.manifest().id();
    }

    private void look(boolean verify) {
      try {
        checksum = JarPluginSource.checksum(jar);
      } catch (IOException failure) {
        problems.add("it cannot be read: " + failure);
      }
      open(verify);
    }

    private void open(boolean verify) {
      try (JarFile file = new JarFile(jar.toFile(), false)) {
        manifest = Descriptors.read(file);
        for (JarEntry entry : verify ? Collections.list(file.entries()) : List.<JarEntry>of()) {
          if (entry.getName().endsWith(".class")
              && mayExit(file.getInputStream(entry).readNBytes(MAX_CLASS_BYTES))) {
            warnings.add(entry.getName() + " may end the server: it names System.exit or the like");
          }
        }
      } catch (IOException damaged) {
        manifest = new Attributes(); // what is wrong with it is among the problems
      }
    }

    /**
     * Whether the constants of a class name a method that ends the JVM. Calls by reflection stay
     * unseen, and classes with a main method are passed over, because libraries carry such tools.
     */
    private static boolean mayExit(byte[] classFile) {
      String text = new String(classFile, ISO_8859_1);
      return (has(text, "java/lang/System") || has(text, "java/lang/Runtime"))
          && (has(text, "exit") || has(text, "halt"))
          && has(text, "(I)V")
          && !has(text, "main");
    }

    private static boolean has(String classFile, String constant) {
      return classFile.contains("\1\0" + (char) constant.length() + constant);
    }

    private void checkDependencies(Map<String, Entry> byId) {
      for (PluginManifest.Dependency needed : unit.manifest().dependencies()) {
        Entry other = byId.get(needed.id());
        if (other == null) {
          if (!needed.optional()) {
            problems.add("it needs plugin " + needed.id() + ", which is not there");
          }
        } else if (!unit.accepts(needed, other.unit.manifest().version())) {
          problems.add(
              "it needs plugin %s %s, there is %s"
                  .formatted(needed.id(), needed.versions(), other.unit.manifest().version()));
        }
      }
    }

    private boolean declareIfPossible(
        Map<String, Entry> byId, Map<String, ClassLoader> loaders, Map<String, String> keys) {
      for (PluginManifest.Dependency needed : unit.manifest().dependencies()) {
        if (byId.containsKey(needed.id()) && !loaders.containsKey(needed.id())) {
          return false;
        }
      }
      try {
        loaders.put(id(), unit.open(id -> Optional.ofNullable(loaders.get(id))));
        declared = Declared.by(unit.create());
      } catch (PluginRefused refused) {
        problems.add(refused.getMessage());
        return true;
      } catch (Exception | LinkageError failure) { // code of a plugin: anything may come
        problems.add("it cannot be loaded, or does not declare: " + failure);
        return true;
      }
      for (String key : declared.keys()) {
        String owner = keys.putIfAbsent(key, id());
        if (owner != null) {
          problems.add("its key " + key + " belongs to plugin " + owner + " too");
        }
      }
      return true;
    }
  }
}
