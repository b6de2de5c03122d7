package io.natrium.kernel.conductor;

import io.natrium.kernel.ServerStartException;
import io.natrium.kernel.config.ConfigCheck;
import io.natrium.kernel.config.LoadedConfig;
import io.natrium.kernel.guard.LoginGuard;
import io.natrium.kernel.plugin.PluginHandle;
import io.natrium.kernel.plugin.PluginState;
import io.natrium.kernel.plugin.lifecycle.PluginHost;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Finds what would end a start, as {@code -t} does, and starts nothing. Thread: the conductor. */
record DryRun(
    ServerSetup setup, Configuration configuration, PluginHost plugins, LoginGuard guard) {

  /** Tests once; {@code more} may test further while the plugins are declared, and add advice. */
  ConfigCheck test(Consumer<List<String>> more) {
    plugins.discover();
    plugins.declare();
    try {
      LoadedConfig tested = configuration.test(plugins::providers);
      configuration.requirePlugins(tested, plugins);
      setup.options().ifPresent(Configuration::refuseWrong);
      refuseFailed(plugins.test());
      refuseFailed(plugins.checkEnvironment(tested.reading()::configures));
      if (setup.listening()) {
        ClientListener.refuse(plugins.faultOf(ClientListener.SCHEME));
      }
      List<String> advice = new ArrayList<>();
      tested.warnings().forEach(warning -> advice.add(warning.toString()));
      setup.sources().forEach(source -> advice.addAll(source.warnings()));
      plugins
          .refused()
          .forEach(
              jar ->
                  advice.add(
                      "the optional plugin in " + jar.source() + " is refused: " + jar.reason()));
      more.accept(advice);
      return new ConfigCheck(
          tested.digest(), advice, LoginReport.expected(tested.reading(), guard));
    } finally {
      plugins.close();
    }
  }

  static void refuseFailed(List<PluginHandle> all) {
    for (PluginHandle plugin : all) {
      if (plugin.state() == PluginState.FAILED) {
        throw new ServerStartException(
            "plugin " + plugin.id() + " does not start: " + plugin.reason());
      }
    }
  }
}
