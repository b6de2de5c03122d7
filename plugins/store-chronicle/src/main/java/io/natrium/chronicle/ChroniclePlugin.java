package io.natrium.chronicle;

import io.natrium.spi.plugin.Declaration;
import io.natrium.spi.plugin.PluginContext;
import io.natrium.spi.plugin.ServerPlugin;
import io.natrium.spi.store.JournalProvider;
import java.io.IOException;

/** Offers journals on Chronicle Queue. Thread: the plugin's control thread. */
public final class ChroniclePlugin implements ServerPlugin {

  /** Makes the plugin. */
  public ChroniclePlugin() {}

  @Override
  public void declare(Declaration declaration) {
    declaration.provides(JournalProvider.class);
  }

  @Override
  public void checkEnvironment() {
    if (!isOpen("java.lang.reflect") || !isOpen("sun.nio.ch")) {
      throw new IllegalStateException(
          "the server was started without the JVM options of this plugin; restart it (on the edge build, with the lines of store-chronicle.jvmargs in conf/jvm.options), or remove"
              + " the plugin: JetStream then uses plain files");
    }
  }

  @Override
  public void start(PluginContext context) throws IOException {
    checkEnvironment();
    context.publish(
        JournalProvider.class,
        KeptClasses.journals(task -> context.executors().serial("prepare").execute(task)));
  }

  private static boolean isOpen(String name) {
    return Object.class.getModule().isOpen(name, ChroniclePlugin.class.getModule());
  }
}
