package io.natrium.kernel.plugin.classpath;

import io.natrium.kernel.plugin.source.PluginSource;
import io.natrium.shared.system.BuiltinPlugin;
import java.util.ServiceLoader;
import java.util.function.Predicate;

/**
 * The plugins that every server has. The last source, so that a plugin of the user's keeps its id.
 * Owner: the thread that discovers plugins.
 *
 * @param taken whether a plugin of another source has an id
 */
public record BuiltinSource(Predicate<String> taken) implements PluginSource {

  @Override
  public Found discover() {
    ClassPathSource found = new ClassPathSource();
    for (BuiltinPlugin plugin :
        ServiceLoader.load(BuiltinPlugin.class, BuiltinSource.class.getClassLoader())) {
      found.add(taken.test(plugin.id()) ? "natrium-" + plugin.id() : plugin.id(), plugin);
    }
    return found.discover();
  }

  @Override
  public void close() {
    // their classes are the application's
  }
}
