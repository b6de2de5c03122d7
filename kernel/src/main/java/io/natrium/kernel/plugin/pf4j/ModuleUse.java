package io.natrium.kernel.plugin.pf4j;

import io.natrium.kernel.plugin.source.JdkModules;
import io.natrium.kernel.plugin.source.PluginManifest;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import java.util.zip.ZipEntry;
import org.jspecify.annotations.NullMarked;

/**
 * Finds the JDK modules that a plugin needs, without loading it. Unless the manifest lists them,
 * they are those that the plugin's own classes name. Libraries do not count, because many name
 * modules that they can do without. Thread: any.
 */
@NullMarked
public final class ModuleUse {

  private static final int MAGIC = 0xCAFEBABE;

  private ModuleUse() {}

  /** The modules that the plugin in a jar needs, sorted. */
  public static Set<String> of(JarFile jar) throws IOException {
    Attributes manifest = jar.getManifest().getMainAttributes();
    String listed = manifest.getValue("Natrium-Modules");
    Set<String> modules = new TreeSet<>(PluginManifest.list(listed));
    // Natrium's own plugins run on its smallest runtime, and reading them would slow the start.
    if (listed != null || "true".equals(manifest.getValue("Natrium-Prepared"))) {
      return modules;
    }
    String entry = manifest.getValue("Plugin-Class").strip().replace('.', '/');
    String root = entry.substring(0, entry.lastIndexOf('/') + 1);
    Set<String> seen = new HashSet<>(Set.of(entry));
    for (Deque<String> next = new ArrayDeque<>(seen); !next.isEmpty(); ) {
      List<String> named = classesNamedBy(jar, next.remove());
      if (named.contains("java/lang/NoClassDefFoundError")
          || named.contains("java/lang/LinkageError")) {
        continue; // it is prepared for what is missing
      }
      for (String name : named) {
        if (jar.getEntry(name + ".class") == null) {
          JdkModules.of(name).ifPresent(modules::add);
        } else if (isOwn(name, root) && seen.add(name)) {
          next.add(name);
        }
      }
    }
    return modules;
  }

  private static boolean isOwn(String name, String root) {
    return root.isEmpty()
        ? !name.contains("/")
        : name.startsWith(root)
            && !name.substring(root.length())
                .matches("(.*/)?(shaded?|shadow|relocated|repackaged|vendor|libs?|com|org)/.*");
  }

  /** Reads the constant pool (JVMS 4.4). What is no class file is left to the class loader. */
  private static List<String> classesNamedBy(JarFile jar, String name) throws IOException {
    ZipEntry entry = jar.getEntry(name + ".class");
    if (entry == null) {
      return List.of();
    }
    try (DataInputStream in =
        new DataInputStream(new BufferedInputStream(jar.getInputStream(entry)))) {
      if (in.readInt() != MAGIC) {
        return List.of();
      }
      in.skipNBytes(4); // the version
      int count = in.readUnsignedShort();
      Map<Integer, String> texts = new HashMap<>();
      List<Integer> classes = new ArrayList<>();
      for (int at = 1; at < count; at++) {
        switch (in.readUnsignedByte()) {
          case 1 -> texts.put(at, in.readUTF());
          case 7 -> classes.add(in.readUnsignedShort());
          case 8, 16, 19, 20 -> in.skipNBytes(2);
          case 15 -> in.skipNBytes(3);
          case 3, 4, 9, 10, 11, 12, 17, 18 -> in.skipNBytes(4);
          case 5, 6 -> {
            in.skipNBytes(8);
            at++; // a long or a double takes two places
          }
          default -> {
            return List.of();
          }
        }
      }
      return classes.stream().map(at -> texts.getOrDefault(at, "")).toList();
    }
  }
}
