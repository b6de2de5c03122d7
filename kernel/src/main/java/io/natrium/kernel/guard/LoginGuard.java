package io.natrium.kernel.guard;

import io.natrium.kernel.auth.AuthenticatorSlots;
import io.natrium.kernel.auth.LoginChain;
import io.natrium.kernel.guard.Strays.Stray;
import io.natrium.kernel.plugin.PluginState;
import io.natrium.kernel.plugin.context.RegistrationLedger.Kind;
import io.natrium.kernel.plugin.lifecycle.InstalledPlugin;
import io.natrium.kernel.plugin.lifecycle.InstalledPlugins;
import io.natrium.kernel.plugin.lifecycle.PluginPolicy;
import io.natrium.kernel.plugin.source.IgnoredPath;
import io.natrium.kernel.plugin.source.PluginRefused;
import io.natrium.kernel.plugin.source.PluginSource;
import io.natrium.kernel.plugin.source.PluginSource.Refusal;
import io.natrium.kernel.plugin.source.PluginUnit;
import io.natrium.spi.config.ConfigSection;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The policy that decides who can log in while plugins change. It fails closed:
 *
 * <ul>
 *   <li>A required authenticator that stops leaves a vacant slot in {@link AuthenticatorSlots}.
 *       Connected clients stay, and new ones wait.
 *   <li>The host rolls an update back if the new build or a dependent does not start, if the build
 *       has lost its authenticator ({@link #beforeUpdate}), or if a linkage error comes before its
 *       first verdict ({@link #needsTrial}). The former build then fills the slot, so the same
 *       users log in as before.
 *   <li>If no build runs when the operation ends, {@link #settle} shuts the slot, and all new
 *       clients are denied until one does.
 *   <li>An authenticator that would not run is refused ({@link #inspect}, {@link
 *       #reviewIgnoredFiles}). That stops a start. A running server denies the clients that no
 *       other authenticator checks.
 * </ul>
 *
 * <p>Owner: the thread that runs the host's operations; see {@link PluginPolicy}.
 */
public final class LoginGuard implements PluginPolicy {

  private static final Logger LOG = LoggerFactory.getLogger(LoginGuard.class);
  private static final String LOST_AUTHENTICATOR =
      "it has no authenticator any more; if that is intended, remove the plugin and install it again";

  private final AuthenticatorInspection inspection = new AuthenticatorInspection();
  private final Strays ignoredFiles = new Strays(inspection);
  private final Strays refusedJars = new Strays(inspection);
  private final DemandedPlugins demanded =
      new DemandedPlugins(this::plugins, this::slots, inspection);

  /** The plugins that were unloaded although the configuration asks for them. */
  private final Set<String> missed = new HashSet<>();

  /** The files of the required authenticators, also of unloaded ones. */
  private final Map<String, Path> files = new HashMap<>();

  private volatile @Nullable InstalledPlugins plugins;
  private boolean hasReviewedApplication; // guarded by this

  @Override
  public void attach(InstalledPlugins installed) {
    plugins = installed;
  }

  private InstalledPlugins plugins() {
    return Objects.requireNonNull(plugins, "no host");
  }

  private AuthenticatorSlots slots() {
    return plugins().kernel().orElseThrow().auth();
  }

  /** Why a plugin that such a configuration requires is absent, as words that follow "which". */
  public Optional<String> absenceOf(String id, Predicate<ConfigSection<?>> configured) {
    return demanded.absenceOf(id, configured);
  }

  /**
   * The authenticators that such a configuration would start, once the plugins have declared.
   *
   * @param hasUsers whether it has users or a token
   */
  public List<LoginChain.Entry> expectedChain(
      Predicate<ConfigSection<?>> configured, boolean hasUsers) {
    return new ExpectedChain(inspection).of(plugins().all(), configured, hasUsers);
  }

  @Override
  public void inspect(PluginUnit unit) throws PluginRefused {
    inspection.check(unit);
  }

  @Override
  public synchronized List<Refusal> reviewIgnoredFiles() {
    List<PluginUnit> units = new ArrayList<>();
    for (InstalledPlugin plugin : plugins().all()) {
      units.add(plugin.unit());
    }
    List<IgnoredPath> places = new ArrayList<>();
    for (PluginSource source : plugins().sources()) {
      places.addAll(source.ignored());
      if (!hasReviewedApplication) {
        warnOfSkipped(source.leftToApplication(), units);
      }
    }
    hasReviewedApplication = true;
    List<Stray> strays = ignoredFiles.find(places, units);
    if (plugins().kernel().isPresent()) {
      slots().unloaded(requiredAmong(strays));
    }
    return strays.stream().map(Stray::refusal).toList();
  }

  /** An application may register such an authenticator by itself, so nothing is refused. */
  private void warnOfSkipped(List<IgnoredPath> places, List<PluginUnit> units) {
    if (!places.isEmpty()) {
      List<PluginUnit> ofClassPath = units.stream().filter(unit -> unit.jar().isEmpty()).toList();
      for (Refusal skipped : new Strays(inspection).among(places, ofClassPath)) {
        LOG.warn("Plugin {} in {}: {}", skipped.id(), skipped.source(), skipped.reason());
      }
    }
  }

  /**
   * The IDs of those and of the refused jars whose authenticators the server must not go without.
   */
  private List<String> requiredAmong(List<Stray> strays) {
    List<IgnoredPath> jars = new ArrayList<>();
    for (Refusal refusal : plugins().refusedJars()) {
      Path jar = Path.of(refusal.source());
      if (plugins().find(refusal.id()).isEmpty() && isInPluginsDirectory(jar)) {
        jars.add(new IgnoredPath(jar, false));
      }
    }
    List<Stray> all = new ArrayList<>(strays);
    all.addAll(refusedJars.find(jars, List.of()));
    Set<String> required = new TreeSet<>();
    for (Stray stray : all) {
      if (stray.guards()
          && !stray.refusal().isOptional(plugins().configuration().optionalPlugins())) {
        required.add(stray.refusal().id());
      }
    }
    return List.copyOf(required);
  }

  private boolean isInPluginsDirectory(Path jar) {
    return plugins().sources().stream()
        .flatMap(source -> source.directory().stream())
        .anyMatch(directory -> directory.equals(jar.getParent()));
  }

  @Override
  public void onLoading(InstalledPlugin plugin) {
    missed.remove(plugin.id());
    // A server would not start if this failed, so a running one does not stay open either.
    if (new DeclaredAuthentication(plugin).isPending(section -> plugin.isConfigured())
        && !inspection.authenticatorsOf(plugin.unit()).areOptional()) {
      slots().expect(plugin.id());
    }
  }

  @Override
  public void onStopping(Collection<? extends InstalledPlugin> stopping) {
    demanded.hold(stopping);
  }

  @Override
  public void onRemoving(InstalledPlugin plugin) {
    if (new DeclaredAuthentication(plugin).isAskedForByKeys() || demanded.contains(plugin.id())) {
      missed.add(plugin.id());
    }
  }

  @Override
  public UpdateCheck beforeUpdate(InstalledPlugin former) {
    boolean authenticated = new DeclaredAuthentication(former).isDeclared();
    return successor ->
        authenticated
                && successor.is(PluginState.ACTIVE)
                && !new DeclaredAuthentication(successor).isDeclared()
                && successor.registered(Kind.AUTHENTICATOR).isEmpty()
                && slots().absent().contains(successor.id())
            ? Optional.of(LOST_AUTHENTICATOR)
            : Optional.empty();
  }

  /**
   * Both builds must have an authenticator, since a rollback to one without would open the server.
   */
  @Override
  public boolean needsTrial(InstalledPlugin plugin) {
    return !plugin.registered(Kind.AUTHENTICATOR).isEmpty();
  }

  /** Has clients wait for the plugins that will check them once the configuration is in force. */
  @Override
  public void onConfiguring(Predicate<ConfigSection<?>> configured) {
    for (InstalledPlugin plugin : plugins().all()) {
      if (new DeclaredAuthentication(plugin).isPending(configured)) {
        slots().expect(plugin.id());
      }
    }
  }

  @Override
  public void settle(boolean reloaded) {
    for (String id : slots().absent()) {
      if (!plugins().isBusy(id)) {
        settleSlot(id, reloaded);
      }
    }
    demanded.settle();
  }

  /**
   * A plugin that is down keeps clients out as long as the configuration asks for it. One that was
   * unloaded does so too if the configuration has its keys; otherwise another may take its place.
   */
  private void settleSlot(String id, boolean reloaded) {
    InstalledPlugin plugin = plugins().find(id).orElse(null);
    if (plugin != null) {
      if (plugin.isDown() && new DeclaredAuthentication(plugin).isAskedFor(reloaded)) {
        slots().shut(id);
      } else {
        slots().free(id);
      }
    } else if (!missed.contains(id)) {
      slots().replaceable(id);
    } else if (reloaded && !demanded.contains(id)) {
      missed.remove(id);
      slots().free(id);
    }
  }

  @Override
  public Map<String, Duration> absences() {
    return slots().absences();
  }

  @Override
  public Optional<String> obstacleToExit() {
    List<String> missing = new ArrayList<>();
    for (String id : new TreeSet<>(slots().requiredOwners())) {
      Optional<InstalledPlugin> plugin = plugins().find(id);
      plugin.flatMap(present -> present.unit().file()).ifPresent(file -> files.put(id, file));
      Path file = files.get(id);
      if (file == null ? plugin.isEmpty() : !Files.exists(file)) {
        missing.add(id);
      }
    }
    return missing.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "the file of plugin %s is missing, because its next start could admit everybody"
                .formatted(String.join(", ", missing)));
  }
}
