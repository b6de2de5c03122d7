package io.natrium.kernel.plugin.pf4j;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.spi.config.TextFile;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.util.List;
import java.util.Properties;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import java.util.jar.Manifest;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.pf4j.ManifestPluginDescriptorFinder;
import org.pf4j.PluginDescriptor;
import org.pf4j.PropertiesPluginDescriptorFinder;

/**
 * Finds the descriptor of a jar or zip, and gives it as manifest attributes. PF4J's finders get the
 * content and not the file, since they go by its name, read without a limit and take a byte order
 * mark for a part of the first key. Thread: any.
 */
public final class Descriptors {

  private static final int MAX_BYTES = 1 << 20;
  private static final String BOM = "\uFEFF";
  private static final String PROPERTIES =
      PropertiesPluginDescriptorFinder.DEFAULT_PROPERTIES_FILE_NAME;
  private static final List<String> ROOTS = List.of("", ZipLayout.CLASSES);

  private Descriptors() {}

  /**
   * What an archive says of its plugin; no attributes if it has neither manifest nor properties.
   */
  public static Attributes read(ZipFile archive) throws IOException {
    Attributes attributes = new Attributes();
    for (String root : ROOTS) {
      byte[] manifest = bytes(archive, root + JarFile.MANIFEST_NAME);
      if (new String(manifest, UTF_8).startsWith(BOM)) {
        throw new IOException(
            "its manifest begins with a byte order mark, which Java does not accept");
      }
      attributes.putAll(new Manifest(new ByteArrayInputStream(manifest)).getMainAttributes());
      if (attributes.getValue("Plugin-Id") != null) {
        return attributes;
      }
    }
    for (String root : ROOTS) {
      if (archive.getEntry(root + PROPERTIES) != null) {
        new FromProperties().copy(text(archive, root + PROPERTIES), attributes);
        break;
      }
    }
    return attributes;
  }

  /** Whether an archive is meant as a plugin, even if it was packed with the folder around it. */
  static boolean isIn(ZipFile archive) throws IOException {
    return read(archive).getValue("Plugin-Id") != null
        || archive.getEntry(PROPERTIES) != null
        || (archive.stream().anyMatch(entry -> entry.getName().matches("[^/]+/plugin\\.properties"))
            && archive.stream()
                .anyMatch(entry -> entry.getName().matches("[^/]+/(classes|lib)/.+")));
  }

  /** The descriptor as the code of a PF4J plugin expects it. */
  static PluginDescriptor forPf4j(Attributes attributes) {
    return new FromManifest().describe(attributes);
  }

  /** A small text entry; empty if there is none. */
  static String text(ZipFile archive, String name) throws IOException {
    return TextFile.of(bytes(archive, name)).text();
  }

  private static byte[] bytes(ZipFile archive, String name) throws IOException {
    ZipEntry entry = archive.getEntry(name);
    if (entry == null && name.equals(JarFile.MANIFEST_NAME)) { // the JDK takes it in any case
      entry =
          archive.stream()
              .filter(one -> one.getName().equalsIgnoreCase(name))
              .findAny()
              .orElse(null);
    }
    if (entry == null) {
      return new byte[0];
    }
    try (InputStream in = archive.getInputStream(entry)) {
      byte[] bytes = in.readNBytes(MAX_BYTES);
      if (in.read() >= 0) {
        throw new IOException(name + " is larger than 1 MiB");
      }
      return bytes;
    }
  }

  private static final class FromManifest extends ManifestPluginDescriptorFinder {

    PluginDescriptor describe(Attributes attributes) {
      Manifest manifest = new Manifest();
      manifest.getMainAttributes().putAll(attributes);
      return createPluginDescriptor(manifest);
    }
  }

  private static final class FromProperties extends PropertiesPluginDescriptorFinder {

    void copy(String text, Attributes to) throws IOException {
      Properties properties = new Properties();
      try {
        properties.load(new StringReader(text));
        properties.replaceAll((key, value) -> value.toString().strip());
        properties.stringPropertyNames().stream()
            .filter(key -> key.startsWith("Natrium-"))
            .forEach(key -> to.putValue(key, properties.getProperty(key)));
      } catch (IllegalArgumentException e) {
        throw new IOException(PROPERTIES + ": " + e.getMessage(), e);
      }
      PluginDescriptor found = createPluginDescriptor(properties);
      to.putValue("Plugin-Id", found.getPluginId());
      to.putValue("Plugin-Version", found.getVersion());
      to.putValue("Plugin-Requires", found.getRequires());
      to.putValue("Plugin-Description", found.getPluginDescription());
      to.putValue("Plugin-Provider", found.getProvider());
      to.putValue("Plugin-License", found.getLicense());
      // As written: PF4J's default would hide that a plugin names no class.
      to.putValue("Plugin-Class", properties.getProperty(PLUGIN_CLASS));
      to.putValue("Plugin-Dependencies", properties.getProperty(PLUGIN_DEPENDENCIES));
    }
  }
}
