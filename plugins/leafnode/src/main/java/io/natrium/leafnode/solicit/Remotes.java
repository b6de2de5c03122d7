package io.natrium.leafnode.solicit;

import io.natrium.leafnode.config.RemoteOptions;
import io.natrium.leafnode.link.LeafPeer;
import io.natrium.leafnode.link.LocalServer;
import io.natrium.spi.config.TlsOptions;
import io.natrium.spi.link.LeaderHandover;
import io.natrium.spi.link.LeafDomains;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The enabled remotes of the configuration in force. Thread: any. */
public final class Remotes {

  private static final Logger LOG = LoggerFactory.getLogger(Remotes.class);

  private final LocalServer server;
  private volatile Map<RemoteOptions.Name, Remote> running = Map.of();
  private boolean stopped;
  private volatile Optional<LeaderHandover> leaders = Optional.empty();

  public Remotes(LocalServer server) {
    this.server = server;
  }

  /** Sets who moves the leaders of streams; empty without clustered JetStream. */
  public void handOverWith(Optional<LeaderHandover> found) {
    leaders = found;
  }

  /** Connects the remotes that are new or changed, and closes those that are gone (RLD-07). */
  public synchronized void follow() {
    if (stopped) {
      return;
    }
    Map<RemoteOptions.Name, Remote> former = new HashMap<>(running);
    List<Remote> added = new ArrayList<>();
    Map<RemoteOptions.Name, Remote> next = new HashMap<>();
    for (RemoteOptions options : enabled()) {
      Remote remote = former.get(options.name());
      if (remote != null && remote.adopt(options)) {
        former.remove(options.name());
      } else {
        remote =
            new Remote(
                server, options, account -> leaders.ifPresent(found -> found.handOver(account)));
        added.add(remote);
      }
      next.put(options.name(), remote);
    }
    running = next;
    former.values().forEach(Remote::close);
    for (Remote remote : added) {
      if (remote.options().tls().filter(TlsOptions::insecure).isPresent()) {
        LOG.warn(
            "TLS certificate chain and hostname of solicited leafnodes will not be verified. DO NOT USE IN PRODUCTION!");
      }
      remote.start();
    }
  }

  private List<RemoteOptions> enabled() {
    return server.options().remotes().stream()
        .filter(remote -> !remote.disabled() && !remote.name().urls().isEmpty())
        .toList();
  }

  /** The enabled remotes that have no connection. */
  public synchronized List<RemoteOptions.Name> disconnected() {
    return enabled().stream()
        .map(RemoteOptions::name)
        .filter(name -> peerOf(name).isEmpty())
        .toList();
  }

  /** What an account reaches. Takes no lock, so a loop may ask during a reload. */
  public LeafDomains.Reach reach(String account) {
    List<Optional<LeafPeer>> peers =
        enabled().stream()
            .map(RemoteOptions::name)
            .filter(name -> name.account().equals(account))
            .map(this::peerOf)
            .toList();
    List<String> domains =
        peers.stream()
            .flatMap(Optional::stream)
            .map(LeafPeer::abilities)
            .filter(LeafPeer.Abilities::jetStream)
            .map(LeafPeer.Abilities::domain)
            .distinct()
            .toList();
    return new LeafDomains.Reach(
        domains, peers.contains(Optional.empty()), server.table().hasAccepted(account));
  }

  private Optional<LeafPeer> peerOf(RemoteOptions.Name name) {
    return Optional.ofNullable(running.get(name)).flatMap(Remote::peer);
  }

  /** Dials no more, and leaves the connections alone. */
  public synchronized void stop() {
    stopped = true;
    running.values().forEach(Remote::stop);
  }
}
