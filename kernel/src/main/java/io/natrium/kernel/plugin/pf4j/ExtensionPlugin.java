package io.natrium.kernel.plugin.pf4j;

import io.natrium.spi.auth.Authenticator;
import io.natrium.spi.intercept.InterceptorSpec;
import io.natrium.spi.intercept.MessageInterceptor;
import io.natrium.spi.monitor.MonitorEndpoint;
import io.natrium.spi.plugin.Declaration;
import io.natrium.spi.plugin.DrainReason;
import io.natrium.spi.plugin.PluginContext;
import io.natrium.spi.plugin.ServerPlugin;
import io.natrium.spi.transport.TransportProvider;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.pf4j.Plugin;
import org.pf4j.PluginState;
import org.pf4j.PluginWrapper;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a PF4J plugin: starts its plugin class, and then makes and registers its extensions, again
 * for each start. Owner: the plugin's control thread.
 */
final class ExtensionPlugin implements ServerPlugin {

  private static final Logger LOG = LoggerFactory.getLogger(ExtensionPlugin.class);

  private final PluginWrapper wrapper;
  private final List<ExtensionClass> extensions;
  private final Object entry;

  // The entry in each of its two possible roles, or a stand-in that does nothing.
  private final Plugin pf4jPlugin;
  private final ServerPlugin serverPlugin;

  private final Deque<AutoCloseable> closeables = new ArrayDeque<>();

  ExtensionPlugin(PluginWrapper wrapper, Class<?> entryClass, List<ExtensionClass> found)
      throws ReflectiveOperationException {
    this.wrapper = wrapper;
    extensions =
        found.stream().filter(one -> found.stream().noneMatch(one::isAbstractBaseOf)).toList();
    for (ExtensionClass extension : extensions) {
      if (extension.type() != entryClass) { // now, so that -t and plugin verify report it
        ExtensionClass.constructor(extension.type(), PluginContext.class);
      }
    }
    entry = ExtensionClass.construct(entryClass, PluginWrapper.class, wrapper);
    serverPlugin = entry instanceof ServerPlugin own ? own : context -> {};
    Plugin plugin = entry instanceof Plugin own ? own : new Plugin();
    pf4jPlugin = plugin;
    wrapper.setPluginFactory(same -> plugin);
  }

  @Override
  public void declare(Declaration declaration) {
    serverPlugin.declare(declaration);
    if (extensions.stream().anyMatch(ExtensionClass::authenticates)) {
      declaration.authenticates();
    }
  }

  @Override
  public void checkEnvironment() throws Exception {
    serverPlugin.checkEnvironment();
  }

  @Override
  public void start(PluginContext context) throws Exception {
    pf4jPlugin.start();
    serverPlugin.start(context);
    wrapper.setPluginState(PluginState.STARTED);
    List<Object> made = new ArrayList<>();
    for (ExtensionClass extension : extensions) {
      Object instance =
          extension.type() == entry.getClass()
              ? entry
              : ExtensionClass.construct(extension.type(), PluginContext.class, context);
      made.add(instance);
      if (extension.type() != entry.getClass() && instance instanceof AutoCloseable closeable) {
        closeables.push(closeable);
      }
    }
    // The checks are in place before a transport lets anybody in.
    each(made, Authenticator.class, context.auth()::register);
    each(made, MessageInterceptor.class, interceptor -> intercept(context, interceptor));
    each(made, MonitorEndpoint.class, context.monitoring()::register);
    each(made, TransportProvider.class, context.transports()::register);
    LOG.info("Plugin {} has the extensions {}", wrapper.getPluginId(), extensions());
  }

  List<String> extensions() {
    return extensions.stream().map(one -> one.type().getName()).toList();
  }

  private static <T> void each(List<Object> made, Class<T> point, Consumer<T> register) {
    made.stream().filter(point::isInstance).map(point::cast).forEach(register);
  }

  private static void intercept(PluginContext context, MessageInterceptor interceptor) {
    for (InterceptorSpec spec : interceptor.extensionSpecs()) {
      context.interceptors().register(spec, interceptor);
      LOG.info(
          "Extension {} intercepts {} in account {}",
          interceptor.getClass().getName(),
          spec.subject(),
          spec.account());
    }
  }

  @Override
  public void beforeDrain(DrainReason reason, Duration grace) {
    serverPlugin.beforeDrain(reason, grace);
  }

  @Override
  public CompletionStage<Void> drain(DrainReason reason, Duration grace) {
    return serverPlugin.drain(reason, grace);
  }

  @Override
  public void stop() {
    while (!closeables.isEmpty()) {
      try {
        closeables.pop().close();
      } catch (Exception e) {
        LOG.warn("Plugin {} cannot close an extension: {}", wrapper.getPluginId(), e.toString());
      }
    }
    wrapper.setPluginState(PluginState.STOPPED);
    if (entry instanceof ServerPlugin) { // a class in both roles has only one such method
      serverPlugin.stop();
    } else {
      pf4jPlugin.stop();
    }
  }
}
