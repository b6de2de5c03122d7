package io.natrium.jetstream.cluster;

import io.natrium.jetstream.meta.KnownServer;
import io.natrium.jetstream.options.ClusterSettings;
import io.natrium.jetstream.peer.Census;
import io.natrium.jetstream.peer.Peer;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Tells whether some server may have a stream that the cluster has yet to adopt, as a former single
 * server has, or any server after a rescue. A new stream of that name would make it an orphan.
 *
 * <p>A server counts if it is a member, is online, or is named by the routes of one that is online.
 * Its last heartbeat must say that it has offered everything, so it need not be online any more.
 *
 * <p>Owner: the control thread.
 */
@NullMarked
final class OpenOffers {

  /** Keeps heartbeats small. One awaited server is enough to hold the others back. */
  private static final int MAX_AWAITED = 16;

  private final Node node;
  private final Reconciler reconciler;
  private final Census census;
  private final Supplier<Optional<List<String>>> routed;

  OpenOffers(
      Node node, Reconciler reconciler, Census census, Supplier<Optional<List<String>>> routed) {
    this.node = node;
    this.reconciler = reconciler;
    this.census = census;
    this.routed = routed;
  }

  /** What the heartbeat of this server says. */
  Peer.Offers own() {
    return new Peer.Offers(
        reconciler.mayOffer(),
        routed.get().stream()
            .flatMap(List::stream)
            .filter(name -> !Peer.idOf(name).equals(node.self()) && doubt(name).isPresent())
            .limit(MAX_AWAITED)
            .toList());
  }

  /** Why a missing stream must not be created now; empty if no server can have it. */
  Optional<String> obstacle() {
    ClusterSettings settings = node.options().get().cluster();
    Optional<List<String>> routes = routed.get();
    if (settings.hasRoutes() && routes.isEmpty()) {
      return Optional.of("the plugin cluster is not running");
    }
    List<Peer> online = node.peers().online();
    Optional<String> found =
        Stream.of(
                routes.stream().flatMap(List::stream),
                node.state().members().stream().map(KnownServer::name),
                online.stream().map(Peer::name),
                online.stream().flatMap(peer -> peer.meta().offers().awaited().stream()))
            .flatMap(names -> names)
            .flatMap(name -> doubt(name).stream())
            .findFirst()
            .or(() -> silentCluster(settings, online));
    if (found.isPresent()) {
      census.ask(); // the server in question may have no JetStream
    }
    return found.or(
        () -> node.meta().hasSynced() ? Optional.empty() : Optional.of("there is no meta leader"));
  }

  /** Why a server may have a stream to offer. */
  private Optional<String> doubt(String name) {
    String id = Peer.idOf(name);
    if (node.state().isRemoved(id)) {
      return Optional.empty();
    }
    Optional<Peer> heard = node.peers().get(id);
    if (heard.isEmpty()) {
      return census.lacksJetStream(name) && !node.isMember(id)
          ? Optional.empty()
          : Optional.of(
              "server %s has not answered, and may have streams to bring in; start it, or remove it from the routes and the cluster"
                  .formatted(name));
    }
    Peer.Meta part = heard.get().meta();
    boolean isElsewhere =
        !part.group().isEmpty() && !part.group().equals(node.peers().own().meta().group());
    return part.offers().isOpen() || isElsewhere
        ? Optional.of("server " + name + " may have streams that the cluster has yet to adopt")
        : Optional.empty();
  }

  /** The servers behind a gateway have no names until one of them answers. */
  private Optional<String> silentCluster(ClusterSettings settings, List<Peer> online) {
    return settings.gatewayUrls().keySet().stream()
        .sorted()
        .filter(cluster -> !census.foreignClusters().contains(cluster))
        .filter(cluster -> online.stream().noneMatch(peer -> peer.cluster().equals(cluster)))
        .filter(
            cluster ->
                node.state().members().stream().noneMatch(each -> each.cluster().equals(cluster)))
        .filter(cluster -> !census.hasAnswered(cluster))
        .findFirst()
        .map("no server of cluster %s has answered; start one, or remove that gateway"::formatted);
  }
}
