package io.natrium.testkit;

import io.natrium.spi.plugin.Declaration;
import io.natrium.spi.plugin.PluginContext;
import io.natrium.spi.plugin.ServerPlugin;
import io.natrium.spi.store.Journal;
import io.natrium.spi.store.JournalProvider;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;

/** Offers the journals of another provider under a kind of its own, and sees each call first. */
public record JournalPlugin(String kind, JournalProvider journals, Hook hook)
    implements ServerPlugin, JournalProvider {
  /** Counts, delays or fails a call, on the thread that makes it. */
  public interface Hook {
    void before(String method) throws IOException;
  }

  @Override
  public void declare(Declaration declaration) {
    declaration.provides(JournalProvider.class);
  }

  @Override
  public void start(PluginContext context) {
    context.publish(JournalProvider.class, this);
  }

  @Override
  public Journal open(Path directory, long segmentSize) throws IOException {
    Journal journal = journals.open(directory, segmentSize);
    return (Journal)
        Proxy.newProxyInstance(
            Journal.class.getClassLoader(),
            new Class<?>[] {Journal.class},
            (proxy, method, arguments) -> {
              hook.before(method.getName());
              try {
                return method.invoke(journal, arguments);
              } catch (InvocationTargetException e) {
                throw e.getCause();
              }
            });
  }
}
