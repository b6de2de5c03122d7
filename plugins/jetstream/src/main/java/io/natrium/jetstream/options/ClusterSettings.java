package io.natrium.jetstream.options;

import io.natrium.shared.raft.GroupHost;
import io.natrium.spi.config.ConfigFields;
import io.natrium.spi.config.ConfigList;
import io.natrium.spi.config.ConfigMap;
import io.natrium.spi.config.HostPort;
import io.natrium.spi.config.Problems;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * How JetStream works together with other servers. Immutable.
 *
 * @param expectedServers how many servers the configured routes and gateways name, at least 2; 0
 *     for a server that stands alone
 * @param gatewayUrls how many of them are in each other cluster
 * @param hasRoutes whether its own cluster may have other servers
 * @param extendsDomain whether the server only joins the meta group behind its leaf node
 *     connection, and never founds one
 * @param uniqueTag prefix of a tag in which the replicas of a stream must differ, in lower case;
 *     empty for none
 * @param maxHaAssets most replicated streams of a server, 0 for any number
 * @param heartbeat time between the heartbeats of Raft groups, empty for the default
 * @param maxCatchup bytes that may be under way to replicas that catch up, 0 for the default
 * @param metaCompact entries after which the meta group takes a snapshot, 0 for the default
 * @param metaCompactSize bytes of entries after which it does, 0 for the default
 * @param maxPending bytes that may wait for a route, 0 for the default
 * @param allowsUncleanElection whether a group with too few intact members goes on without consent
 * @param balancesLeaders whether this server evens out the leaders of streams while it is the meta
 *     leader
 */
public record ClusterSettings(
    int expectedServers,
    Map<String, Integer> gatewayUrls,
    boolean hasRoutes,
    boolean extendsDomain,
    String uniqueTag,
    int maxHaAssets,
    Optional<Duration> heartbeat,
    long maxCatchup,
    long metaCompact,
    long metaCompactSize,
    long maxPending,
    boolean allowsUncleanElection,
    boolean balancesLeaders) {

  /** A server that stands alone and sets nothing. */
  public static final ClusterSettings NONE =
      new ClusterSettings(
          0, Map.of(), false, false, "", 0, Optional.empty(), 0, 0, 0, 0, false, false);

  private static final String BALANCE = "balance";
  private static final String HEARTBEAT = "raft_heartbeat";
  private static final Duration SHORTEST_HEARTBEAT = Duration.ofMillis(10);

  public boolean isClustered() {
    return expectedServers > 0;
  }

  /**
   * The expected servers without those of some clusters. A server without routes may then be alone
   * in its domain.
   */
  public int expectedWithout(Set<String> clusters) {
    int rest =
        expectedServers
            - clusters.stream().mapToInt(name -> gatewayUrls.getOrDefault(name, 0)).sum();
    boolean isAlone =
        !hasRoutes && !clusters.isEmpty() && clusters.containsAll(gatewayUrls.keySet());
    return isAlone ? 1 : Math.max(2, rest);
  }

  /** The limits for the Raft groups of one shard, of so many that share the heap. */
  public GroupHost.Limits limits(int shards, long heap) {
    return GroupHost.Limits.of(maxCatchup, maxPending, metaCompact, metaCompactSize, shards, heap);
  }

  /**
   * Reads the keys of the block {@code jetstream}, and the blocks of routes and gateways in {@code
   * root}.
   */
  static ClusterSettings read(ConfigFields fields, ConfigMap root) {
    boolean extendsDomain =
        fields.text("extension_hint").map(ConfigMap::fold).orElse("").equals("will_extend");
    Optional<Duration> heartbeat = fields.duration(HEARTBEAT);
    if (heartbeat.filter(time -> time.compareTo(SHORTEST_HEARTBEAT) < 0).isPresent()) {
      fields.error(HEARTBEAT, HEARTBEAT + " must be at least 10ms");
    }
    fields.bool("meta_compact_sync"); // snapshots are always taken between two entries
    ConfigFields cluster = block(root, "cluster");
    ConfigFields gateway = block(root, "gateway");
    Map<String, Integer> urls = gatewayUrls(gateway);
    int named =
        Set.copyOf(cluster.texts("routes").orElse(List.of())).size()
            + urls.values().stream().mapToInt(Integer::intValue).sum();
    return new ClusterSettings(
        listens(cluster) || listens(gateway) || extendsDomain ? Math.max(2, named) : 0,
        urls,
        hasRoutes(cluster),
        extendsDomain,
        fields.text("unique_tag").orElse("").strip().toLowerCase(Locale.ROOT),
        fields
            .map()
            .block("limits")
            .map(
                limits ->
                    ConfigFields.of(limits, fields.problems()).count("max_ha_assets").orElse(0))
            .orElse(0),
        heartbeat,
        fields.size("max_outstanding_catchup").orElse(0),
        fields.integer("meta_compact").orElse(0),
        fields.size("meta_compact_size").orElse(0),
        peek(root).integer("max_pending").orElse(0),
        fields.bool("unclean_leader_election").orElse(false),
        balancesLeaders(fields));
  }

  /** The parser reads an unquoted {@code off} as a boolean. */
  private static boolean balancesLeaders(ConfigFields fields) {
    if (peek(fields.map()).bool(BALANCE).equals(Optional.of(false))) {
      fields.skip(BALANCE);
      return false;
    }
    String wanted = fields.text(BALANCE).map(ConfigMap::fold).orElse("off");
    if (!wanted.equals("off") && !wanted.equals("leaders")) {
      fields.error(BALANCE, "balance must be leaders or off; 'natrium balance' moves replicas");
    }
    return wanted.equals("leaders");
  }

  /** Says what a server of a cluster lacks. */
  Optional<String> problem(ConfigMap root) {
    if (!isClustered()) {
      return Optional.empty();
    }
    if (peek(root).text("server_name").orElse("").isEmpty()) {
      return Optional.of("jetstream cluster requires `server_name` to be set");
    }
    if (!extendsDomain
        && !block(root, "cluster").has("name")
        && !block(root, "gateway").has("name")) {
      return Optional.of("jetstream cluster requires `cluster.name` to be set");
    }
    return peek(root)
        .bool("no_system_account", "no_system", "no_sys_acc")
        .filter(none -> none)
        .map(none -> "jetstream cluster requires a system account: remove no_system_account");
  }

  private static ConfigFields block(ConfigMap root, String key) {
    return peek(root.block(key).orElse(ConfigMap.empty()));
  }

  /** Reads keys whose owner reports what is wrong with them. */
  private static ConfigFields peek(ConfigMap map) {
    return ConfigFields.of(map, new Problems());
  }

  private static boolean listens(ConfigFields block) {
    return block.smallInteger("port").orElse(block.listen("listen").map(HostPort::port).orElse(0))
        != 0;
  }

  /**
   * A cluster whose only route is its own listener has one server. One without routes is a seed.
   */
  private static boolean hasRoutes(ConfigFields cluster) {
    List<String> routes = cluster.texts("routes").orElse(List.of());
    boolean namesOnlyItself =
        routes.size() == 1
            && cluster
                .listen("listen")
                .filter(
                    own -> routes.get(0).endsWith("//" + own) || routes.get(0).endsWith("@" + own))
                .isPresent();
    return listens(cluster) && !namesOnlyItself;
  }

  private static Map<String, Integer> gatewayUrls(ConfigFields gateway) {
    return gateway.list("gateways").map(ConfigList::values).orElse(List.of()).stream()
        .filter(ConfigMap.class::isInstance)
        .map(remote -> peek((ConfigMap) remote))
        .filter(remote -> !remote.text("name").equals(gateway.text("name")))
        .collect(
            Collectors.toUnmodifiableMap(
                remote -> remote.text("name").orElse(""),
                remote -> remote.texts("url", "urls").orElse(List.of()).size(),
                Integer::sum));
  }
}
