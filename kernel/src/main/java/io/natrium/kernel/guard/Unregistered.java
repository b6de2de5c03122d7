package io.natrium.kernel.guard;

import io.natrium.kernel.plugin.pf4j.Descriptors;
import io.natrium.kernel.plugin.pf4j.JarPluginSource;
import io.natrium.kernel.plugin.source.PluginManifest;
import io.natrium.kernel.plugin.source.PluginRefused;
import io.natrium.kernel.plugin.source.PluginUnit;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.zip.ZipFile;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Refuses a plugin with an authenticator that nothing would register or ask. Thread: any. */
final class Unregistered {

  private static final Logger LOG = LoggerFactory.getLogger(Unregistered.class);

  private Unregistered() {}

  /**
   * Checks the plugin of a jar.
   *
   * @param jar where it lies beside the plugins that may depend on it
   */
  static void check(Path jar, PluginUnit unit, Authenticators found)
      throws PluginRefused, IOException {
    String id = unit.manifest().id();
    List<AuthenticatorClass> extensions =
        found.classes().stream().filter(one -> unit.extensions().contains(one.name())).toList();
    boolean mayDelegate = found.registers() || !extensions.isEmpty();
    boolean mayGuard =
        found.registers() || !extensions.stream().allMatch(AuthenticatorClass::isOptional);
    for (AuthenticatorClass one : found.classes()) {
      boolean registersItself = found.registers() && one.name().equals(unit.entryClass());
      if (extensions.contains(one)
          || registersItself
          || (mayDelegate && found.used().contains(one.name()))) {
        continue;
      }
      if (unit.extensions().stream()
          .anyMatch(
              byPath -> byPath.endsWith('.' + one.name()) && !found.names().contains(byPath))) {
        throw new PluginRefused(
            "its authenticator "
                + one.name()
                + " is in a folder that is not its package; pack the content of that folder, as jar -C does");
      }
      if (mayGuard && !one.isExtensionPoint()) { // it may be a delegate that is loaded by its name
        LOG.warn(
            "Plugin {}: its authenticator {} is no extension, and no class uses it",
            id,
            one.name());
      } else if (!hasAuthenticatingDependent(jar, id)) {
        throw new PluginRefused(
            "nothing registers its authenticator "
                + one.name()
                + "; annotate it with @org.pf4j.Extension and leave PF4J out of the jar, or register it in the start of a ServerPlugin");
      }
    }
  }

  /** Such a plugin may use the authenticators of this one as its delegates. */
  private static boolean hasAuthenticatingDependent(Path jar, String id) throws IOException {
    for (Path other : JarPluginSource.jars(jar.resolveSibling("."))) {
      if (dependsOn(other, id)) {
        Authenticators own = Authenticators.ifReadable(other);
        if (own.registers() || !own.isEmpty()) {
          return true;
        }
      }
    }
    return false;
  }

  private static boolean dependsOn(Path jar, String id) {
    try (ZipFile file = new ZipFile(jar.toFile())) {
      return PluginManifest.dependencies(Descriptors.read(file).getValue("Plugin-Dependencies"))
          .stream()
          .anyMatch(dependency -> dependency.id().equals(id));
    } catch (IOException damaged) {
      return false; // that jar is refused by itself
    }
  }
}
