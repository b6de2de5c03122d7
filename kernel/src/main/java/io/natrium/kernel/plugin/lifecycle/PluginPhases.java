package io.natrium.kernel.plugin.lifecycle;

import io.natrium.kernel.intercept.InterceptorSlots;
import io.natrium.kernel.plugin.PluginState;
import io.natrium.kernel.plugin.context.KernelServices;
import io.natrium.kernel.plugin.context.RegistrationLedger.Kind;
import io.natrium.spi.link.LinkRole;
import io.natrium.spi.plugin.DrainReason;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The steps that all plugins take together when a server starts and stops, and that groups of them
 * take when a running server changes. Owner: the thread that runs the host's operations.
 */
final class PluginPhases {

  private static final Logger LOG = LoggerFactory.getLogger(PluginPhases.class);
  private static final Duration SETTLE = Duration.ofSeconds(2);
  private static final String TCP = "tcp";

  /** How long peers stay in a reload of {@code tcp} once their port is closed. */
  private static final Duration BRIEF_STAY = Duration.ofMillis(50);

  private final PluginTable table;
  private final HostEnvironment environment;
  private volatile KernelServices kernel;

  PluginPhases(PluginTable table, HostEnvironment environment) {
    this.table = table;
    this.environment = environment;
  }

  void kernel(KernelServices services) {
    kernel = services;
  }

  InterceptorSlots interceptors() {
    return kernel.interceptors();
  }

  /** Null until the plugins start. */
  KernelServices kernel() {
    return kernel;
  }

  boolean hasKernel() {
    return kernel != null;
  }

  /** Notes which plugins lack what; the others can be opened. Returns their order. */
  List<String> resolve(Collection<HostedPlugin> candidates, Predicate<HostedPlugin> failing) {
    StartOrder.Plan plan = table.plan();
    plan.failed()
        .forEach(
            (id, why) -> {
              HostedPlugin plugin = table.find(id).orElseThrow();
              if (candidates.contains(plugin)) {
                plugin.lack(why, failing.test(plugin));
              }
            });
    return (plan.failed().isEmpty() ? plan : table.plan()).order();
  }

  /** Opens and declares what can be, each after what it depends on. */
  void declare(Collection<HostedPlugin> candidates) {
    for (String id : table.plan().order()) {
      HostedPlugin plugin = table.find(id).orElse(null);
      if (plugin == null || !candidates.contains(plugin) || plugin.isOpen()) {
        continue; // null if it was unloaded while another one declared
      }
      table
          .unmet(plugin, this::lendsClasses)
          .ifPresentOrElse(why -> plugin.lack(why, true), () -> openAndDeclare(plugin));
    }
  }

  private void openAndDeclare(HostedPlugin plugin) {
    Set<String> lenders = // found out now, because classes are looked for on threads of the plugin
        table.all().stream()
            .filter(other -> lendsClasses(other) && isInRange(plugin, other))
            .map(HostedPlugin::id)
            .collect(Collectors.toSet());
    plugin.open(id -> lenders.contains(id) ? table.loaderOf(id) : Optional.empty());
  }

  /** An optional dependency in another version counts as absent. */
  private static boolean isInRange(HostedPlugin plugin, HostedPlugin other) {
    return plugin.unit().manifest().dependencies().stream()
        .filter(dependency -> dependency.id().equals(other.id()))
        .anyMatch(
            dependency -> plugin.unit().accepts(dependency, other.unit().manifest().version()));
  }

  /** What another operation works on may be closed by it the next moment. */
  private boolean lendsClasses(HostedPlugin plugin) {
    return plugin.isOpen() && !environment.turn().isTaken(plugin.id());
  }

  /** Gives newly declared plugins of a running server their options. */
  void readOptions(Collection<HostedPlugin> candidates) {
    for (HostedPlugin plugin : candidates) {
      if (plugin.is(PluginState.DECLARED)) {
        List<String> problems = plugin.readOptions();
        if (problems.isEmpty()) {
          plugin.configured();
        } else {
          plugin.fail("its configuration is wrong: " + String.join("; ", problems));
        }
      }
    }
  }

  /** Starts those of the candidates that can and want to, each after what it needs. */
  void start(Collection<HostedPlugin> candidates, Predicate<HostedPlugin> failing) {
    List<String> order = resolve(candidates, failing);
    Set<String> wanted = table.wanted(order);
    for (String id : order) {
      HostedPlugin plugin = table.find(id).orElse(null);
      if (plugin == null || environment.turn().isEnding()) {
        continue; // it was unloaded while another one started
      }
      boolean ready = plugin.is(PluginState.CONFIGURED) || plugin.is(PluginState.STOPPED);
      if (!candidates.contains(plugin) || !ready || plugin.isUnresolved()) {
        continue;
      }
      if (!wanted.contains(id)) {
        plugin.explain("none of its keys is configured");
        continue;
      }
      table
          .unmet(plugin, other -> other.is(PluginState.ACTIVE))
          .ifPresentOrElse(why -> plugin.lack(why, failing.test(plugin)), () -> startOne(plugin));
    }
  }

  private void startOne(HostedPlugin plugin) {
    environment.turn().reserve(plugin.id());
    if (plugin.start(kernel, scheme -> table.checkTransport(plugin, scheme))) {
      table.markStarted(plugin);
    }
  }

  /** Brings up plugins of a running server as far as each can come. */
  void bringUp(Collection<HostedPlugin> candidates, Predicate<HostedPlugin> failing) {
    prepare(candidates, failing);
    start(candidates, failing);
  }

  /** The part of {@link #bringUp} before the start. */
  void prepare(Collection<HostedPlugin> candidates, Predicate<HostedPlugin> failing) {
    candidates.forEach(plugin -> environment.turn().reserve(plugin.id()));
    candidates.stream().filter(HostedPlugin::isUnresolved).forEach(HostedPlugin::retry);
    resolve(candidates, failing);
    declare(candidates);
    readOptions(candidates);
  }

  /**
   * Drains plugins, those that need others first, those of one level at the same time.
   *
   * @param grace time for all of them together
   */
  void drain(Predicate<HostedPlugin> which, DrainReason why, Duration grace) {
    List<HostedPlugin> running = table.stopOrder(plugin -> which.test(plugin) && mayDrain(plugin));
    long end = System.nanoTime() + grace.toNanos();
    boolean closesAllPorts =
        why == DrainReason.RELOAD
            && running.stream().anyMatch(plugin -> plugin.registered(Kind.TRANSPORT).contains(TCP));
    if (closesAllPorts && running.stream().anyMatch(PluginPhases::hasRoutes)) {
      // Clients move to the other servers one by one, while the ports and routes still work.
      Duration moving = kernel.departures().sendClientsAway(TCP, grace.dividedBy(2));
      environment.turn().await(new CompletableFuture<>(), moving, null);
    }
    for (List<HostedPlugin> level : levels(running)) {
      Duration left = Duration.ofNanos(Math.max(0, end - System.nanoTime()));
      List<Drain> drains = new ArrayList<>();
      for (HostedPlugin plugin : level) {
        boolean hurries = closesAllPorts && plugin.carriesPeers() && left.compareTo(BRIEF_STAY) > 0;
        drains.add(plugin.beginDrain(why, left, hurries ? BRIEF_STAY : left));
      }
      drains.forEach(Drain::await);
    }
  }

  private static boolean hasRoutes(HostedPlugin plugin) {
    return plugin.registered(Kind.LINK).stream()
        .anyMatch(name -> name.startsWith(LinkRole.ROUTE.name()));
  }

  private static boolean mayDrain(HostedPlugin plugin) {
    return plugin.is(PluginState.ACTIVE) || plugin.is(PluginState.DRAINING);
  }

  private Collection<List<HostedPlugin>> levels(List<HostedPlugin> stopOrder) {
    Map<HostedPlugin, Integer> levelOf = new LinkedHashMap<>();
    List<List<HostedPlugin>> levels = new ArrayList<>();
    for (HostedPlugin plugin : stopOrder) {
      int level = 0;
      for (Map.Entry<HostedPlugin, Integer> earlier : levelOf.entrySet()) {
        if (table.needs(earlier.getKey(), plugin)) {
          level = Math.max(level, earlier.getValue() + 1);
        }
      }
      levelOf.put(plugin, level);
      while (levels.size() <= level) {
        levels.add(new ArrayList<>());
      }
      levels.get(level).add(plugin);
    }
    return levels;
  }

  /** The plugins that lack another one, unless an operation works on them. */
  List<HostedPlugin> waiting() {
    return table.all().stream()
        .filter(plugin -> plugin.isUnresolved() && !environment.turn().isTaken(plugin.id()))
        .toList();
  }

  /**
   * Drains and stops the affected plugins, and closes the classes that go with one's. Gives the IDs
   * of the others.
   */
  List<String> takeDown(
      HostedPlugin plugin, Set<HostedPlugin> affected, DrainReason why, Duration grace) {
    environment.policy().onStopping(affected);
    drain(affected::contains, why, grace);
    List<String> stopped = new ArrayList<>(stop(affected::contains));
    stopped.remove(plugin.id());
    // dependents before what they depend on
    List.copyOf(table.closing(affected, plugin)).reversed().forEach(HostedPlugin::close);
    return stopped;
  }

  /** Stops plugins, the latest started first, and waits until the others have noticed. */
  List<String> stop(Predicate<HostedPlugin> which) {
    List<String> stopped = new ArrayList<>();
    for (HostedPlugin plugin : table.stopOrder(which)) {
      plugin.stop();
      stopped.add(plugin.id());
    }
    for (HostedPlugin other : table.all()) {
      if (other.isRunning() && !other.is(PluginState.STARTING) && !other.settle(SETTLE)) {
        LOG.warn("Plugin {} is slow to let go of services that are gone", other.id());
      }
    }
    return stopped;
  }
}
