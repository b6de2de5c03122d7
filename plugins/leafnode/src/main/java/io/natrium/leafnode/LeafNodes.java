package io.natrium.leafnode;

import io.natrium.leafnode.accept.LeafListener;
import io.natrium.leafnode.config.LeafOptions;
import io.natrium.leafnode.config.LeafSection;
import io.natrium.leafnode.link.LeafTable;
import io.natrium.leafnode.link.LocalServer;
import io.natrium.leafnode.monitor.LeafDescription;
import io.natrium.leafnode.solicit.Remotes;
import io.natrium.shared.link.LinkConnection;
import io.natrium.spi.account.AccountChanges;
import io.natrium.spi.account.UserCheck;
import io.natrium.spi.config.ReloadPlan;
import io.natrium.spi.link.ClusterGossip;
import io.natrium.spi.link.LeaderHandover;
import io.natrium.spi.link.LeafDomains;
import io.natrium.spi.plugin.DrainReason;
import io.natrium.spi.plugin.PluginContext;
import io.natrium.spi.plugin.ServerProfile;
import io.natrium.spi.plugin.ServerReady;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;

/**
 * The listener and the remotes from one start of the plugin to its stop. Thread: the control
 * thread.
 */
final class LeafNodes {

  private final PluginContext context;
  private final LocalServer server;
  private final Remotes remotes;
  private final DefaultDomains defaultDomains;
  private final Optional<LeafListener> listener;
  private volatile LeafOptions options;
  private volatile int port;

  LeafNodes(PluginContext context, LeafOptions first) {
    AtomicReference<ServerProfile> profile = new AtomicReference<>();
    context.whenAvailable(ServerProfile.class, found -> found.ifPresent(profile::set));
    this.context = context;
    this.options = first;
    this.server =
        new LocalServer(
            context,
            profile.get(),
            () -> options,
            new LeafTable(),
            context.executors().pool("remotes", 1));
    this.remotes = new Remotes(server);
    this.defaultDomains = new DefaultDomains(context);
    this.listener =
        first.listener().listens() ? Optional.of(new LeafListener(server)) : Optional.empty();
  }

  void start() throws IOException {
    Optional<String> unreadable = LeafSection.unreadableFile(options);
    if (unreadable.isPresent()) {
      throw new IOException(unreadable.get());
    }
    if (listener.isPresent()) {
      listener
          .get()
          .listen(
              context
                  .transports()
                  .byScheme("tcp")
                  .orElseThrow(() -> new IOException("leaf nodes need the plugin tcp")));
      context.whenAvailable(ClusterGossip.class, listener.get()::gossipWith);
      if (!options.listener().access().users().isEmpty()) {
        context.whenAvailable(UserCheck.class, listener.get()::checkUsersWith);
      }
    }
    context.whenAvailable(LeaderHandover.class, remotes::handOverWith);
    port = listener.map(LeafListener::port).orElse(0);
    new LeafDescription(server, remotes, port).register();
    context.publish(
        LeafDomains.class,
        new LeafDomains() {
          @Override
          public Reach of(String account) {
            return remotes.reach(account);
          }

          @Override
          public String defaultOf(String account) {
            return defaultDomains.of(account);
          }
        });
    context.whenAvailable(AccountChanges.class, found -> found.ifPresent(defaultDomains::follow));
    context.whenAvailable(ServerReady.class, ready -> ready.ifPresent(sign -> begin()));
  }

  /** The port of the listener, 0 without one. Thread: any. */
  int port() {
    return port;
  }

  /** Streams have their subjects by now, so the first interest that a hub learns is whole. */
  private void begin() {
    defaultDomains.begin(options.defaultDomains());
    listener.ifPresent(LeafListener::begin);
    remotes.follow();
  }

  /** Thread: the conductor's. */
  ReloadPlan plan(LeafOptions next) {
    try {
      if (listener.isPresent()) {
        listener.get().prepare(next.listener());
      }
    } catch (IOException wrong) {
      return ReloadPlan.reject("leafnodes: " + wrong.getMessage());
    }
    return ReloadPlan.apply(
        () -> {
          options = next;
          listener.ifPresent(LeafListener::review);
          remotes.follow();
        });
  }

  /** Has leaf nodes dial again as soon as their connections close. */
  void announceReload() {
    server.table().established().forEach(LinkConnection::announceReload);
  }

  /** In lame duck mode and at a shutdown, the server closes the connections with its clients. */
  CompletionStage<Void> drain(DrainReason reason) {
    remotes.stop();
    CompletionStage<Void> stopped =
        listener
            .map(LeafListener::stopAccepting)
            .orElseGet(() -> CompletableFuture.completedStage(null));
    if (reason == DrainReason.UNLOAD || reason == DrainReason.RELOAD) {
      server.table().close();
    }
    return stopped;
  }

  void stop() {
    defaultDomains.stop();
    remotes.stop();
    listener.ifPresent(LeafListener::stopAccepting); // no drain follows a failed start
    listener.ifPresent(open -> open.gossipWith(Optional.empty()));
    server.table().close();
  }
}
