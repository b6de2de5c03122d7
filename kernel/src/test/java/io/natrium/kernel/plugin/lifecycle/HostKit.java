package io.natrium.kernel.plugin.lifecycle;

import io.natrium.kernel.guard.LoginGuard;
import io.natrium.kernel.plugin.PluginHandle;
import io.natrium.kernel.plugin.PluginState;
import io.natrium.kernel.plugin.classpath.ClassPathSource;
import io.natrium.kernel.plugin.execution.CallDeadlines;
import io.natrium.kernel.plugin.pf4j.JarPluginSource;
import io.natrium.kernel.plugin.source.PluginSource;
import io.natrium.spi.plugin.ServerPlugin;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** A host with a fake kernel around it and deadlines that suit tests. */
public final class HostKit implements AutoCloseable {

  public static final Duration GRACE = Duration.ofSeconds(5);
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  public final FakeKernel kernel = new FakeKernel();
  final FakeSections sections = new FakeSections();
  final ClassPathSource classPath = new ClassPathSource();
  private final List<PluginSource> sources = new ArrayList<>(List.of(classPath));
  Duration stopDeadline = PATIENCE;
  Duration threadsDeadline = CallDeadlines.STANDARD.threads();
  public PluginHost host;

  public HostKit add(String id, ServerPlugin plugin) {
    classPath.add(id, plugin);
    return this;
  }

  public HostKit jars(Path directory) {
    sources.add(new JarPluginSource(directory));
    return this;
  }

  HostKit discover() {
    CallDeadlines deadlines =
        new CallDeadlines(PATIENCE, PATIENCE, PATIENCE, stopDeadline, threadsDeadline);
    host = new PluginHost(sections, sources, new LoginGuard(), deadlines);
    host.discover();
    return this;
  }

  public HostKit start() {
    discover();
    host.declare();
    host.startAll(kernel.services());
    return this;
  }

  public PluginHandle plugin(String id) {
    return host.plugin(id).orElseThrow(() -> new AssertionError("no plugin " + id));
  }

  public PluginState state(String id) {
    return plugin(id).state();
  }

  @Override
  public void close() {
    if (host != null) {
      host.close();
    }
  }
}
