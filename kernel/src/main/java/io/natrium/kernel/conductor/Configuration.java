package io.natrium.kernel.conductor;

import io.natrium.kernel.ServerStartException;
import io.natrium.kernel.account.AccountOptions;
import io.natrium.kernel.config.ConfigException;
import io.natrium.kernel.config.ConfigLoader;
import io.natrium.kernel.config.ConfigOrigin;
import io.natrium.kernel.config.ConfigRejectedException;
import io.natrium.kernel.config.LoadedConfig;
import io.natrium.kernel.config.Overlay;
import io.natrium.kernel.config.ReloadCoordinator;
import io.natrium.kernel.config.ReloadOutcome;
import io.natrium.kernel.guard.LoginGuard;
import io.natrium.kernel.options.AlgorithmsSection;
import io.natrium.kernel.options.ListenerOptions;
import io.natrium.kernel.options.ServerOptions;
import io.natrium.kernel.options.ServerOptionsSection;
import io.natrium.kernel.permission.SenderRules;
import io.natrium.kernel.permission.SenderSection;
import io.natrium.kernel.plugin.classpath.BundledPlugins;
import io.natrium.kernel.plugin.context.ConfigSections;
import io.natrium.kernel.plugin.lifecycle.PluginHost;
import io.natrium.kernel.plugin.source.PluginSource;
import io.natrium.shared.config.ConfigParser;
import io.natrium.shared.config.ConfigSource;
import io.natrium.shared.config.account.AccountsSection;
import io.natrium.shared.config.section.OptionalPlugins;
import io.natrium.shared.config.section.PluginRestarts;
import io.natrium.shared.config.section.Reading;
import io.natrium.shared.config.section.RequiredPlugins;
import io.natrium.shared.config.section.SectionRegistry;
import io.natrium.spi.account.OperatorMode;
import io.natrium.spi.config.ConfigMap;
import io.natrium.spi.config.ConfigSection;
import io.natrium.spi.config.Position;
import io.natrium.spi.config.Problem;
import io.natrium.spi.config.Problems;
import io.natrium.spi.config.ReloadPlan;
import io.natrium.spi.plugin.ConfigHandle;
import io.natrium.spi.wire.Quoted;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The configuration of one server. Owned by the conductor; handles are read by any thread. */
final class Configuration implements ConfigSections {

  private static final Logger LOG = LoggerFactory.getLogger(Configuration.class);
  private static final String KERNEL = "kernel";

  private final SectionRegistry registry;
  private final LoginGuard guard;
  private final ConfigLoader loader;
  private final ConfigOrigin origin;
  private final ServerOptionsSection kernelSection;
  private final AccountsSection accountsSection;
  private final SenderSection senderSection;
  private final OptionalPlugins optionalSection = new OptionalPlugins();
  private final RequiredPlugins requiredSection;
  private final PluginRestarts restartsSection = new PluginRestarts();
  private final AlgorithmsSection algorithmsSection = new AlgorithmsSection();
  private final Map<String, List<Handle<?>>> claims = new HashMap<>();
  private final Map<String, ConfigMap> former = new HashMap<>();
  private volatile ReloadCoordinator coordinator;

  /**
   * Makes a configuration that is not read yet.
   *
   * @param listening plans changes of the client listener
   * @param onChange takes the kernel's options after a reload
   */
  Configuration(
      ConfigOrigin origin,
      Overlay overlay,
      BiFunction<ListenerOptions, ListenerOptions, ReloadPlan> listening,
      Consumer<ServerOptions> onChange,
      IntSupplier boundPort,
      AccountsSection accounts,
      SenderSection senders,
      Supplier<PluginHost> plugins,
      LoginGuard guard) {
    this.guard = guard;
    this.registry = new SectionRegistry(id -> absenceOf(id, plugins.get()));
    this.requiredSection =
        new RequiredPlugins( // before the start, requirePlugins judges them
            (id, configured) ->
                coordinator == null ? Optional.empty() : guard.absenceOf(id, configured));
    this.accountsSection = accounts;
    this.senderSection = senders;
    this.origin = origin;
    this.kernelSection = new ServerOptionsSection(listening, onChange, boundPort);
    this.loader = new ConfigLoader(new ConfigParser(ConfigSource.system()), registry, overlay);
    registry.add(KERNEL, kernelSection);
    registry.add(KERNEL, accountsSection);
    registry.add(KERNEL, optionalSection);
    registry.add(KERNEL, requiredSection);
    registry.add(KERNEL, restartsSection);
    registry.add(KERNEL, algorithmsSection);
    registry.add(KERNEL, senderSection);
  }

  /** Reads everything; gives the kernel's options. */
  ServerOptions load() {
    LoadedConfig loaded = loader.load(origin);
    coordinator = new ReloadCoordinator(loader, registry, loaded);
    return loaded.value(kernelSection);
  }

  SenderRules senders() {
    return new SenderRules(current().value(senderSection));
  }

  List<String> allowedAlgorithms() {
    return current().value(algorithmsSection).names();
  }

  @Override
  public List<String> requiredPlugins() {
    return coordinator == null ? List.of() : current().value(requiredSection);
  }

  @Override
  public Set<String> optionalPlugins() {
    return coordinator == null ? Set.of() : current().value(optionalSection);
  }

  boolean hasNoAuthUser() {
    return !LoginReport.noAuthUser(current().reading().root()).isEmpty();
  }

  int pluginRestarts() {
    return current().value(restartsSection);
  }

  AccountOptions accounts() {
    return coordinator.current().value(accountsSection);
  }

  /** The operators that the configuration trusts; empty without the plugin that reads them. */
  Optional<OperatorMode> operators() {
    return coordinator.current().reading().section(OperatorMode.SECTION, OperatorMode.class);
  }

  /** Reads everything without starting anything. */
  LoadedConfig test(Function<Class<?>, Set<String>> providers) {
    registry.providers(providers);
    return loader.test(origin);
  }

  /** Refuses options in Java that a configuration file could not contain either. */
  static void refuseWrong(ServerOptions given) {
    Problems problems = new Problems();
    given.validate().forEach(wrong -> problems.error(Position.none(), wrong));
    if (problems.hasErrors()) {
      throw new ConfigRejectedException(problems);
    }
  }

  /**
   * Ends a start or a test for a required plugin that is missing, and for a refused jar, which may
   * be the server's only guard.
   */
  void requirePlugins(LoadedConfig config, PluginHost plugins) {
    for (String id : config.value(requiredSection)) {
      Optional<String> why = guard.absenceOf(id, config.reading()::configures);
      if (why.isPresent()) {
        throw new ServerStartException(RequiredPlugins.complaint(id, why.get()));
      }
    }
    Set<String> optional = config.value(optionalSection);
    for (PluginSource.Refusal jar : plugins.refused()) {
      if (!jar.isOptional(optional)) {
        throw new ServerStartException(
            "plugin %s from %s is refused: %s. ".formatted(jar.id(), jar.source(), jar.reason())
                + "Replace or remove it, or add %s to optional_plugins"
                    .formatted(Quoted.of(jar.id())));
      }
    }
  }

  /**
   * The reasons why a server with this configuration could not reload another; adds to the advice.
   */
  List<String> testReload(ConfigOrigin next, List<String> advice) {
    return loader.testReload(origin, next, advice::add);
  }

  LoadedConfig current() {
    return coordinator.current();
  }

  /** Reads everything again; {@code accepted} is called before the new values are applied. */
  ReloadOutcome reload(Consumer<Reading> accepted) {
    return coordinator.reload(current().origin(), warning -> LOG.warn("{}", warning), accepted);
  }

  @Override
  public synchronized <T> ConfigHandle<T> claim(String pluginId, ConfigSection<T> section) {
    if (coordinator == null) {
      try {
        registry.add(pluginId, section);
      } catch (IllegalArgumentException conflict) {
        throw new IllegalStateException(conflict.getMessage(), conflict);
      }
    }
    Handle<T> handle = new Handle<>(section);
    claims.computeIfAbsent(pluginId, key -> new ArrayList<>()).add(handle);
    return handle;
  }

  @Override
  public synchronized void release(String pluginId) {
    List<Handle<?>> handles = claims.remove(pluginId);
    if (handles != null) {
      handles.forEach(Handle::release);
    }
  }

  @Override
  public synchronized List<String> read(String pluginId, Source source) {
    List<ConfigSection<?>> sections =
        claims.getOrDefault(pluginId, List.of()).stream()
            .<ConfigSection<?>>map(handle -> handle.section)
            .toList();
    if (sections.isEmpty()) {
      return List.of();
    }
    try {
      coordinator.attach(pluginId, sections, tree(pluginId, source));
      return List.of();
    } catch (ConfigRejectedException refused) {
      return refused.errors().stream().map(Problem::toString).toList();
    }
  }

  @Override
  public synchronized void forgetFormer(String pluginId) {
    former.remove(pluginId);
  }

  private ConfigMap tree(String pluginId, Source source) {
    ConfigMap inForce = current().reading().root();
    if (source == Source.FORMER) {
      return former.getOrDefault(pluginId, inForce);
    }
    if (source == Source.FILE) {
      former.put(pluginId, inForce);
      try {
        return coordinator.parse();
      } catch (ConfigException broken) {
        LOG.warn(
            "Plugin {} keeps the options in force, because the configuration cannot be read: {}",
            pluginId,
            broken.getMessage());
      }
    }
    return inForce;
  }

  private final class Handle<T> implements ConfigHandle<T> {

    private final ConfigSection<T> section;

    /** The options at the release, for timers and callbacks that outlast their plugin. */
    private volatile T last;

    Handle(ConfigSection<T> section) {
      this.section = section;
    }

    void release() {
      if (coordinator == null) {
        registry.remove(section);
      } else {
        last = current().reading().value(section).orElse(null);
        coordinator.detach(section);
      }
    }

    @Override
    public T get() {
      ReloadCoordinator read = coordinator;
      if (read == null) {
        throw new IllegalStateException(
            "the options of section \"" + section.name() + "\" are not read yet");
      }
      LoadedConfig loaded = read.current(); // first: if it lacks the section, the release is over
      return last == null ? loaded.value(section) : loaded.reading().value(section).orElse(last);
    }

    @Override
    public boolean configured() {
      ReloadCoordinator read = coordinator;
      return read != null && read.current().reading().configures(section);
    }
  }

  private static Optional<String> absenceOf(String id, PluginHost host) {
    boolean isKnown = host.plugins().stream().anyMatch(plugin -> plugin.id().equals(id));
    return host.faultOf(id)
        .or(
            () ->
                !isKnown && BundledPlugins.isOnClassPath(id)
                    ? Optional.of(
                        "is not installed, although it is on the class path; call classPathPlugins() on the builder, or name it with @UsePlugin in a test")
                    : Optional.empty());
  }
}
