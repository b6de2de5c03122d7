package io.natrium.kernel.plugin.pf4j;

import io.natrium.kernel.plugin.source.PluginManifest;
import java.util.List;
import java.util.jar.Attributes;

/**
 * What the descriptor of a jar or zip says. Immutable.
 *
 * @param manifest what every source tells of a plugin
 * @param entryClass name of the class that implements the plugin; empty for none
 * @param exports packages that dependents may use; empty for all of the jar
 * @param attributes all that it says; never changed
 */
record JarDescriptor(
    PluginManifest manifest, String entryClass, List<String> exports, Attributes attributes) {

  /** Whether dependents may use a class. */
  boolean exports(String className) {
    return exports.isEmpty()
        || exports.stream().anyMatch(exported -> className.startsWith(exported + '.'));
  }

  /**
   * Natrium's own plugins have no extensions, and a search of their classes would slow the start.
   */
  boolean isOfNatrium() {
    return entryClass.startsWith("io.natrium.");
  }

  /** Whether it is one of those, and needs no check of its modules either. */
  boolean needsNoSearch() {
    return isOfNatrium()
        && "true".equals(attributes.getValue("Natrium-Prepared"))
        && attributes.getValue("Natrium-Modules") == null;
  }
}
