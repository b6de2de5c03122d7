package io.natrium.kernel.plugin.pf4j;

import io.natrium.kernel.Version;
import io.natrium.kernel.plugin.source.JdkModules;
import io.natrium.kernel.plugin.source.PluginManifest;
import io.natrium.kernel.plugin.source.PluginRefused;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Enumeration;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.jar.JarInputStream;
import java.util.jar.Manifest;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.zip.CRC32;
import java.util.zip.CheckedInputStream;
import java.util.zip.ZipFile;
import org.pf4j.ManifestPluginDescriptorFinder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks a jar before any of its classes is loaded: that it is whole, that its names are harmless,
 * and that its manifest is one this server can run. Owner: the calling thread.
 */
final class JarInspection {

  static final String JAVA = "Natrium-Java";
  static final String START = "Natrium-Start";
  static final String EXPORTS = "Natrium-Exports";

  private static final Logger LOG = LoggerFactory.getLogger(JarInspection.class);
  private static final Pattern ID = Pattern.compile("[A-Za-z0-9][A-Za-z0-9_-]{0,63}");
  private static final Pattern CLASS =
      Pattern.compile("[\\p{L}_$][\\p{L}\\p{N}_$]*(\\.[\\p{L}_$][\\p{L}\\p{N}_$]*)*");
  private static final int MAX_ENTRIES = 100_000;
  private static final int MAX_NAMED = 10;
  private static final int BUFFER = 8192;
  private static final String CLASS_FILE = ".class";
  private static final String VERSIONS = "META-INF/versions/";

  private final VersionRanges versions;

  /** Most jars name the same range, and a start compares it once. */
  private String fittingRange = "";

  JarInspection(VersionRanges versions) {
    this.versions = versions;
  }

  /**
   * Checks a jar.
   *
   * @param deep whether to read every entry and compare its checksum
   */
  JarDescriptor inspect(Path jar, String name, boolean deep) throws PluginRefused {
    try (JarFile file = new JarFile(jar.toFile(), false, ZipFile.OPEN_READ)) {
      checkEntries(file, name, deep);
      return descriptor(Descriptors.read(file));
    } catch (AccessDeniedException | FileNotFoundException e) {
      throw new PluginRefused("the server cannot read the jar: " + e.getMessage());
    } catch (IOException e) {
      throw new PluginRefused(
          "the jar is damaged or not complete, copy it again: " + e.getMessage());
    }
  }

  /** Reads what a jar says that was checked before. */
  JarDescriptor read(Path jar) throws PluginRefused {
    try (JarInputStream file = new JarInputStream(Files.newInputStream(jar), false)) {
      Manifest manifest = file.getManifest(); // null unless it comes first
      return manifest == null || manifest.getMainAttributes().getValue("Plugin-Id") == null
          ? inspect(jar, jar.toString(), false)
          : descriptor(manifest.getMainAttributes());
    } catch (IOException e) {
      throw new PluginRefused("the copy of the jar cannot be read: " + e.getMessage());
    }
  }

  /** The plugin that a jar says it holds, whatever else is wrong with it; empty for none. */
  static String idOf(Path jar) {
    try (JarFile file = new JarFile(jar.toFile(), false, ZipFile.OPEN_READ)) {
      String id = Descriptors.read(file).getValue(ManifestPluginDescriptorFinder.PLUGIN_ID);
      return id != null && ID.matcher(id.strip()).matches() ? id.strip() : "";
    } catch (IOException e) {
      LOG.debug("{} does not say which plugin it holds: {}", jar, e.toString());
      return "";
    }
  }

  static void checkEntries(JarFile file, String name, boolean deep)
      throws IOException, PluginRefused {
    if (file.size() > MAX_ENTRIES) {
      throw new PluginRefused(
          "the jar has " + file.size() + " entries, " + MAX_ENTRIES + " at most");
    }
    boolean shared = false;
    for (Enumeration<JarEntry> all = file.entries(); all.hasMoreElements(); ) {
      JarEntry entry = all.nextElement();
      if (!isHarmless(entry.getName())) {
        throw new PluginRefused(
            "the jar has an entry with the harmful name '" + entry.getName() + "'");
      }
      shared |= isShared(entry.getName());
      if (deep && !entry.isDirectory()) {
        copyWhole(file, entry, OutputStream.nullOutputStream());
      }
    }
    if (shared) {
      LOG.warn(
          "Plugin jar {} carries classes of the SPI or of slf4j; they are not used. Leave them out"
              + " when building it.",
          name);
    }
  }

  private static boolean isHarmless(String name) {
    if (name.isEmpty() || name.startsWith("/") || name.indexOf('\\') >= 0 || name.indexOf(0) >= 0) {
      return false;
    }
    if (name.indexOf("..") >= 0 && List.of(name.split("/")).contains("..")) {
      return false;
    }
    return !(name.length() > 1 && name.charAt(1) == ':');
  }

  private static boolean isShared(String name) {
    if (!name.endsWith(CLASS_FILE)) {
      return false;
    }
    String path = name;
    if (name.startsWith(VERSIONS)) {
      path = name.substring(name.indexOf('/', VERSIONS.length()) + 1);
    }
    return FilteringClassLoader.isShared(
        path.substring(0, path.length() - CLASS_FILE.length()).replace('/', '.'));
  }

  /** Copies an entry, and stops soon after the size that it claims. */
  static void copyWhole(JarFile file, JarEntry entry, OutputStream out)
      throws IOException, PluginRefused {
    CRC32 sum = new CRC32();
    long length = 0;
    try (InputStream in = new CheckedInputStream(file.getInputStream(entry), sum)) {
      byte[] buffer = new byte[BUFFER];
      for (int read = in.read(buffer);
          read >= 0 && length <= entry.getSize();
          read = in.read(buffer)) {
        out.write(buffer, 0, read);
        length += read;
      }
    }
    boolean sameSum = entry.getCrc() < 0 || entry.getCrc() == sum.getValue();
    boolean sameLength = entry.getSize() < 0 || entry.getSize() == length;
    if (!sameSum || !sameLength) {
      throw new PluginRefused(
          "the jar is damaged or not complete, copy it again: "
              + entry.getName()
              + " is not whole");
    }
  }

  /** SHA-256 of a file in hexadecimal. */
  static String checksum(Path file) throws IOException {
    try {
      MessageDigest digest = MessageDigest.getInstance("SHA-256");
      try (InputStream in = new DigestInputStream(Files.newInputStream(file), digest)) {
        in.transferTo(OutputStream.nullOutputStream());
      }
      return HexFormat.of().formatHex(digest.digest());
    } catch (NoSuchAlgorithmException missing) {
      throw new IllegalStateException("every JDK has SHA-256", missing);
    }
  }

  private JarDescriptor descriptor(Attributes main) throws PluginRefused {
    if (main.isEmpty()) {
      throw new PluginRefused(
          "the jar has no manifest, and no plugin.properties at its top level, so it is no plugin");
    }
    String id = required(main, ManifestPluginDescriptorFinder.PLUGIN_ID);
    if (!ID.matcher(id).matches()) {
      throw new PluginRefused(
          "Plugin-Id '" + id + "' is not made of 1 to 64 letters, digits, dashes and underscores");
    }
    String version = required(main, ManifestPluginDescriptorFinder.PLUGIN_VERSION);
    String entryClass =
        Objects.requireNonNullElse(main.getValue(ManifestPluginDescriptorFinder.PLUGIN_CLASS), "")
            .strip();
    if (!entryClass.isEmpty() && !CLASS.matcher(entryClass).matches()) {
      throw new PluginRefused("Plugin-Class '" + entryClass + "' is no name of a class");
    }
    checkJava(main.getValue(JAVA));
    checkSpi(main.getValue(ManifestPluginDescriptorFinder.PLUGIN_REQUIRES));
    String dependencies = main.getValue(ManifestPluginDescriptorFinder.PLUGIN_DEPENDENCIES);
    PluginManifest manifest =
        new PluginManifest(
            id,
            version,
            PluginManifest.dependencies(dependencies),
            startsWhenConfigured(main.getValue(START)));
    return new JarDescriptor(
        manifest, entryClass, PluginManifest.list(main.getValue(EXPORTS)), main);
  }

  private static String required(Attributes main, String name) throws PluginRefused {
    String value = main.getValue(name);
    if (value == null || value.isBlank()) {
      // Only plugin.properties leaves attributes without a value.
      throw new PluginRefused(
          main.containsValue(null)
              ? "its plugin.properties has no " + name.toLowerCase(Locale.ROOT).replace('-', '.')
              : "its manifest has no " + name);
    }
    return value.strip();
  }

  private static void checkJava(String minimum) throws PluginRefused {
    if (minimum == null) {
      return;
    }
    int present = Runtime.version().feature();
    int needed;
    try {
      needed = Integer.parseInt(minimum.strip());
    } catch (NumberFormatException e) {
      throw new PluginRefused(JAVA + " '" + minimum + "' is no number of a Java release");
    }
    if (needed > present) {
      throw new PluginRefused("it needs Java " + needed + " or later, this is Java " + present);
    }
  }

  /** Refuses a plugin that would do nothing, or that this runtime cannot run. */
  static void checkClasses(JarDescriptor descriptor, PluginClasses classes) throws PluginRefused {
    if (descriptor.entryClass().isEmpty() && classes.candidates().isEmpty()) {
      throw new PluginRefused(
          "it has no Plugin-Class, and no class with @Extension or in META-INF/extensions.idx");
    }
    if (!classes.missingApi().isEmpty()) {
      throw new PluginRefused(
          "it uses %s, which SPI %s does not have; build it against this release, whose release notes name the replacements"
              .formatted(
                  classes.missingApi().stream().limit(MAX_NAMED).collect(Collectors.joining(", ")),
                  Version.SPI));
    }
    List<String> missing = new ArrayList<>();
    for (String module : classes.modules()) {
      if (JdkModules.isMissing(module)) {
        missing.add(module);
      }
    }
    if (!missing.isEmpty()) {
      throw new PluginRefused(JdkModules.advice(missing));
    }
  }

  private void checkSpi(String range) throws PluginRefused {
    if (range == null || range.equals(fittingRange)) {
      return;
    }
    boolean fits;
    try {
      fits = versions.allowsSpi(range, Version.SPI);
    } catch (IllegalArgumentException e) {
      throw new PluginRefused("Plugin-Requires '" + range + "' is no range of versions");
    }
    if (!fits) {
      throw new PluginRefused(
          "it needs SPI "
              + range.strip()
              + ", this server has "
              + Version.SPI
              + "; use a build of the plugin for this server, or widen its Plugin-Requires");
    }
    fittingRange = range;
  }

  private static boolean startsWhenConfigured(String start) throws PluginRefused {
    return switch (start == null ? "always" : start.strip()) {
      case "always" -> false;
      case "configured" -> true;
      default ->
          throw new PluginRefused(START + " '" + start + "' is neither always nor configured");
    };
  }
}
