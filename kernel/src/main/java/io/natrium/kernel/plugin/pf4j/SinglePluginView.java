package io.natrium.kernel.plugin.pf4j;

import io.natrium.kernel.Version;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.pf4j.DefaultPluginManager;
import org.pf4j.PluginState;
import org.pf4j.PluginWrapper;

/**
 * The manager behind a plugin's {@link PluginWrapper}. It finds the extensions of that plugin
 * alone, and loads no plugins, since the host does that. Owner: the plugin.
 */
final class SinglePluginView extends DefaultPluginManager {

  private SinglePluginView(Path directory) {
    super(directory);
  }

  static PluginWrapper wrap(JarDescriptor descriptor, Path file, ClassLoader loader) {
    SinglePluginView view = new SinglePluginView(file.getParent());
    PluginWrapper wrapper =
        new PluginWrapper(view, Descriptors.forPf4j(descriptor.attributes()), file, loader);
    wrapper.setPluginState(PluginState.RESOLVED);
    view.setSystemVersion(Version.SPI);
    view.plugins = Map.of(wrapper.getPluginId(), wrapper);
    view.pluginClassLoaders = Map.of(wrapper.getPluginId(), loader);
    view.resolvedPlugins = List.of(wrapper);
    view.startedPlugins = List.of(wrapper);
    return wrapper;
  }

  @Override
  protected void initialize() {
    unresolvedPlugins = List.of();
    pluginStateListeners = new ArrayList<>();
    extensionFactory = createExtensionFactory();
    extensionFinder = createExtensionFinder();
    versionManager = createVersionManager();
  }
}
