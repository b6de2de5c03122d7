package io.natrium.jetstream.placement;

import io.natrium.jetstream.config.ApiException;
import io.natrium.jetstream.config.ErrorCode;
import io.natrium.jetstream.config.Placement;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.config.Versions;
import io.natrium.jetstream.meta.PeerSet;
import io.natrium.spi.subject.AccountHash;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** One choice of servers for one stream (JSC-03 to JSC-07). Belongs to one thread. */
public final class PeerSelection {

  /** The tag of a server that wants no more streams. */
  public static final String OPT_OUT = "!jetstream";

  /** Why a server was passed over, in the words and the order of nats-server. */
  private enum Obstacle {
    OFFLINE("peer offline"),
    OPTED_OUT("exclude tag set"),
    STORAGE("insufficient storage"),
    SAME_ZONE("server tag not unique"),
    LIMIT("miscellaneous issue");

    private final String text;

    Obstacle(String text) {
      this.text = text;
    }
  }

  private final List<Candidate> candidates;
  private final StreamConfig config;
  private final List<String> tags;
  private final String zonePrefix;
  private final int mostReplicated;
  private final Set<Obstacle> obstacles = EnumSet.noneOf(Obstacle.class);
  private final Set<String> unmatched = new TreeSet<>();
  private final Set<String> excluded = new TreeSet<>();

  /**
   * Prepares the choice.
   *
   * @param uniqueTag prefix of a tag in which all replicas must differ, empty for none
   * @param mostReplicated most replicated streams of a server, 0 for any number
   */
  public PeerSelection(
      List<Candidate> candidates, StreamConfig config, String uniqueTag, int mostReplicated) {
    this.candidates = candidates;
    this.config = config;
    this.tags = config.placement().map(Placement::tags).orElse(List.of());
    boolean namesZone =
        tags.stream().anyMatch(tag -> tag.toLowerCase(Locale.ROOT).startsWith(uniqueTag));
    this.zonePrefix = namesZone ? "" : uniqueTag;
    this.mostReplicated = mostReplicated;
  }

  /**
   * Chooses in the cluster that the placement names. Without one, tries {@code nearest} and then
   * the others.
   */
  public Optional<PeerSet> anywhere(String nearest) {
    String named = config.placement().map(Placement::cluster).orElse("");
    if (!named.isEmpty()) {
      return in(named, List.of());
    }
    return Stream.concat(Stream.of(nearest), candidates.stream().map(Candidate::cluster).sorted())
        .distinct()
        .flatMap(cluster -> in(cluster, List.of()).stream())
        .findFirst();
  }

  /** Adds servers of one cluster to those that keep the stream, until it has all its replicas. */
  public Optional<PeerSet> in(String cluster, List<String> kept) {
    List<Candidate> there =
        candidates.stream().filter(each -> each.cluster().equals(cluster)).toList();

    List<String> chosen = new ArrayList<>(kept);
    Set<String> zones = new HashSet<>();
    there.stream()
        .filter(each -> kept.contains(each.id()))
        .forEach(each -> zone(each).ifPresent(zones::add));
    for (Candidate next :
        ranked(there.stream().filter(each -> !kept.contains(each.id()) && fits(each)).toList())) {
      if (chosen.size() >= config.numReplicas()) {
        break;
      }
      if (passes(
          zonePrefix.isEmpty() || zone(next).filter(zones::add).isPresent(), Obstacle.SAME_ZONE)) {
        chosen.add(next.id());
      }
    }
    long online =
        there.stream().filter(each -> each.isOnline() && chosen.contains(each.id())).count();
    return chosen.size() >= config.numReplicas()
            && passes(online > chosen.size() / 2, Obstacle.OFFLINE)
        ? Optional.of(new PeerSet(cluster, chosen))
        : Optional.empty();
  }

  /** Whether {@link #in} would succeed if all servers had room. */
  public boolean succeedsWithRoom(String cluster, List<String> kept) {
    return new PeerSelection(
            candidates.stream().map(Candidate::withRoom).toList(),
            config,
            zonePrefix,
            mostReplicated)
        .in(cluster, kept)
        .isPresent();
  }

  /**
   * Best first. Servers with at least half of the most free space count as equally free: exact
   * bytes would send every stream to one server.
   */
  private List<Candidate> ranked(List<Candidate> fitting) {
    long ample =
        fitting.stream().filter(Candidate::isOnline).mapToLong(Candidate::free).max().orElse(0) / 2;
    return fitting.stream()
        .sorted(
            Comparator.comparing((Candidate each) -> !each.isOnline())
                .thenComparing(each -> each.free() < ample)
                .thenComparingInt(each -> config.numReplicas() > 1 ? each.replicated() : 0)
                .thenComparingInt(Candidate::streams)
                .thenComparing(
                    each -> AccountHash.of(config.name() + each.id()))) // spreads the leaders
        .toList();
  }

  private Optional<String> zone(Candidate server) {
    return server.tags().stream().filter(tag -> tag.startsWith(zonePrefix)).findFirst();
  }

  private boolean fits(Candidate server) {
    return passes(!server.has(OPT_OUT), Obstacle.OPTED_OUT)
        && hasTags(server)
        && passes(server.hasRoom(), Obstacle.STORAGE)
        && passes(mayReplicate(server), Obstacle.LIMIT)
        && passes(server.level() >= Versions.requiredLevel(config.metadata()), Obstacle.LIMIT);
  }

  /** Whether the stream keeps a server within {@code max_ha_assets}. */
  public boolean mayReplicate(Candidate server) {
    return config.numReplicas() == 1 || mostReplicated <= 0 || server.replicated() < mostReplicated;
  }

  private boolean hasTags(Candidate server) {
    for (String tag : tags) {
      boolean excludes = tag.startsWith("!");
      String name = excludes ? tag.substring(1) : tag;
      if (server.has(name) == excludes) {
        (excludes ? excluded : unmatched).add("'" + name + "'");
        return false;
      }
    }
    return true;
  }

  private boolean passes(boolean condition, Obstacle otherwise) {
    if (!condition) {
      obstacles.add(otherwise);
    }
    return condition;
  }

  /** Says why the choices so far found no servers. */
  public ApiException failure() {
    StringBuilder text = new StringBuilder("no suitable peers for placement");
    obstacles.forEach(obstacle -> text.append(", ").append(obstacle.text));
    if (!unmatched.isEmpty()) {
      text.append(", tags not matched ").append(unmatched);
    }
    if (!excluded.isEmpty()) {
      text.append(", tags excluded ").append(excluded);
    }
    return ErrorCode.CLUSTER_NO_PEERS.exception(text);
  }
}
