package io.natrium.leafnode;

import io.natrium.leafnode.config.LeafOptions;
import io.natrium.leafnode.config.LeafSection;
import io.natrium.spi.account.AccountChanges;
import io.natrium.spi.account.UserCheck;
import io.natrium.spi.config.ReloadPlan;
import io.natrium.spi.link.ClusterGossip;
import io.natrium.spi.link.LeaderHandover;
import io.natrium.spi.link.LeafDomains;
import io.natrium.spi.plugin.ConfigHandle;
import io.natrium.spi.plugin.Declaration;
import io.natrium.spi.plugin.DrainReason;
import io.natrium.spi.plugin.PluginContext;
import io.natrium.spi.plugin.ServerPlugin;
import io.natrium.spi.plugin.ServerProfile;
import io.natrium.spi.plugin.ServerReady;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Accepts leaf nodes, and connects this server as a leaf node to others.
 *
 * <p>Thread: the plugin's control thread; connections live on the loops of the transport.
 */
public final class LeafNodePlugin implements ServerPlugin {

  private ConfigHandle<Optional<LeafOptions>> configured;

  /** Null while the plugin does not run. */
  private volatile LeafNodes running;

  /** Makes the plugin. */
  public LeafNodePlugin() {}

  @Override
  public void declare(Declaration declaration) {
    configured = declaration.section(new LeafSection(this::plan, this::boundPort));
    declaration.provides(LeafDomains.class);
    declaration.uses(ServerProfile.class, true);
    declaration.uses(AccountChanges.class, true);
    declaration.uses(ServerReady.class, false);
    declaration.uses(UserCheck.class, false);
    declaration.uses(ClusterGossip.class, false);
    declaration.uses(LeaderHandover.class, false);
  }

  @Override
  public void start(PluginContext context) throws IOException {
    running = new LeafNodes(context, configured.get().orElseGet(LeafSection::none));
    running.start();
  }

  /** Thread: the conductor's. */
  private ReloadPlan plan(LeafOptions next) {
    LeafNodes now = running;
    return now == null ? ReloadPlan.apply(() -> {}) : now.plan(next);
  }

  private int boundPort() {
    LeafNodes now = running;
    return now == null ? 0 : now.port();
  }

  @Override
  public void beforeDrain(DrainReason reason, Duration grace) {
    if (running != null && reason == DrainReason.RELOAD) {
      running.announceReload();
    }
  }

  @Override
  public CompletionStage<Void> drain(DrainReason reason, Duration grace) {
    return running == null ? CompletableFuture.completedStage(null) : running.drain(reason);
  }

  @Override
  public void stop() {
    if (running != null) {
      running.stop();
    }
    running = null;
  }
}
