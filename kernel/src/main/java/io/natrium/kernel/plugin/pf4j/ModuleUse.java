package io.natrium.kernel.plugin.pf4j;

import io.natrium.kernel.plugin.source.ClassFile;
import io.natrium.kernel.plugin.source.JdkModules;
import io.natrium.kernel.plugin.source.PluginManifest;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import org.jspecify.annotations.NullMarked;

/**
 * Finds the JDK modules that a plugin needs, without loading it. Unless the manifest lists them,
 * they are those that the plugin's own classes name. Libraries do not count, because many name
 * modules that they can do without. Thread: any.
 */
@NullMarked
final class ModuleUse {

  private ModuleUse() {}

  /** The modules that a plugin with these entry and extension classes needs, sorted. */
  static Set<String> of(Attributes manifest, List<JarFile> jars, Set<String> classes)
      throws IOException {
    String listed = manifest.getValue("Natrium-Modules");
    Set<String> modules = new TreeSet<>(PluginManifest.list(listed));
    // Natrium's own plugins run on its smallest runtime, and reading them would slow the start.
    if (listed != null || "true".equals(manifest.getValue("Natrium-Prepared"))) {
      return modules;
    }
    for (String name : classes) {
      modules.addAll(reachedFrom(name.replace('.', '/'), jars));
    }
    return modules;
  }

  private static Set<String> reachedFrom(String entry, List<JarFile> jars) throws IOException {
    Set<String> modules = new HashSet<>();
    Set<String> seen = new HashSet<>(Set.of(entry));
    for (Deque<String> next = new ArrayDeque<>(seen); !next.isEmpty(); ) {
      ClassFile type = ClassFile.read(jars, next.remove());
      if (type.handlesLinkageErrors()) {
        continue;
      }
      for (String name : type.named()) {
        if (!ClassFile.isIn(jars, name)) {
          JdkModules.of(name).ifPresent(modules::add);
        } else if (isOwn(name, entry) && seen.add(name)) {
          next.add(name);
        }
      }
    }
    return modules;
  }

  /** Whether a class belongs to the same project as an entry class, and not to a library. */
  static boolean isOwn(String name, String entry) {
    String root = entry.substring(0, entry.lastIndexOf('/') + 1);
    return root.isEmpty()
        ? !name.contains("/")
        : name.startsWith(root)
            && !name.substring(root.length())
                .matches("(.*/)?(shaded?|shadow|relocated|repackaged|vendor|libs?|com|org)/.*");
  }
}
