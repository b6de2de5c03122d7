package io.natrium.jetstream.meta;

import io.natrium.jetstream.config.ErrorCode;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.peer.Peer;
import io.natrium.spi.json.JsonObject;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;

/**
 * A stream and the servers that have it. Immutable.
 *
 * @param founding tells the stream from former streams of its name
 * @param revision the revision of the meta state that last changed the assignment
 * @param holders the servers that have a replica or are getting one
 * @param change empty unless the servers are changing
 */
public record Assignment(
    StreamId id,
    Founding founding,
    long revision,
    AssignedConfig assigned,
    PeerSet holders,
    Optional<Reconfiguration> change) {

  /**
   * How a stream began.
   *
   * @param created ns since 1970
   * @param group name of its consensus group
   * @param peers the ids of its first servers
   * @param runs their runs and stores. A server that has restarted since and lacks the stream may
   *     have lost it, so it must not begin as if the stream were new
   */
  public record Founding(long created, String group, List<String> peers, List<String> runs) {
    public Founding {
      peers = List.copyOf(peers);
      runs = List.copyOf(runs);
    }

    /** From the first change on, a server that has lost the stream gets it from the others. */
    private Founding closed() {
      return new Founding(created, group, List.of(), List.of());
    }

    /** As {@link #closed}, but it still tells whether a founder has lost its store. */
    private Founding withStoresOnly() {
      List<String> stores =
          runs.stream().filter(each -> each.contains(Peer.STORE_SEPARATOR)).toList();
      return new Founding(created, group, List.of(), stores);
    }
  }

  /** When the stream was created, in ns since 1970. */
  public long created() {
    return founding.created();
  }

  public StreamConfig config() {
    return assigned.known();
  }

  /** The ids of the servers that have a replica or are getting one. */
  public List<String> peers() {
    return holders.peers();
  }

  /** The servers that have the stream once no change is under way. */
  public PeerSet target() {
    return change.map(Reconfiguration::target).orElse(holders);
  }

  public boolean isMoving() {
    return change.filter(Reconfiguration::isMove).isPresent();
  }

  /** False if only a newer release can run the stream. */
  public boolean isSupported() {
    return assigned.unsupported().isEmpty();
  }

  /** Rejects a request about a stream that only a newer release can run. */
  public Assignment requireSupported() {
    ErrorCode.STREAM_OFFLINE_REASON.when(!isSupported(), assigned.unsupported());
    return this;
  }

  public Assignment with(StreamConfig config) {
    return new Assignment(
        id, founding.withStoresOnly(), revision, AssignedConfig.of(config), holders, change);
  }

  /**
   * The stream on its way to other servers. A change that is under way keeps its origin.
   *
   * @param now ns since 1970
   */
  public Assignment towards(PeerSet target, boolean isMove, long now) {
    Set<String> all = new LinkedHashSet<>(peers());
    all.addAll(target.peers());
    Reconfiguration next =
        new Reconfiguration(
            now,
            isMove,
            target,
            change.map(Reconfiguration::origin).orElse(holders),
            change.map(Reconfiguration::originConfig).orElse(assigned),
            change.map(Reconfiguration::droppedSoFar).orElse(List.of()));
    return new Assignment(
        id,
        founding,
        revision,
        assigned,
        new PeerSet(holders.cluster(), List.copyOf(all)),
        Optional.of(next));
  }

  /** The stream with each set of servers replaced, and no change begun or ended. */
  public Assignment relabeled(UnaryOperator<PeerSet> label) {
    return new Assignment(
        id,
        founding,
        revision,
        assigned,
        label.apply(holders),
        change.map(
            each ->
                new Reconfiguration(
                    each.since(),
                    each.isMove(),
                    label.apply(each.target()),
                    label.apply(each.origin()),
                    each.originConfig(),
                    each.dropped())));
  }

  /** The stream at the end of its change. */
  public Assignment settled() {
    return new Assignment(id, founding.closed(), revision, assigned, target(), Optional.empty());
  }

  Map<String, Object> fields() {
    Map<String, Object> fields = id.fields();
    fields.put("created", founding.created());
    fields.put("group", founding.group());
    fields.put("founders", founding.peers());
    fields.put("runs", founding.runs());
    fields.put("revision", revision);
    fields.put("config", assigned.json());
    fields.put("holders", holders.fields());
    change.ifPresent(underWay -> fields.put("change", underWay.fields()));
    return fields;
  }

  static Assignment read(JsonObject fields, long revision) {
    return new Assignment(
        StreamId.read(fields),
        new Founding(
            fields.number("created"),
            fields.text("group"),
            fields.texts("founders"),
            fields.texts("runs")),
        revision,
        AssignedConfig.read(fields.text("config")),
        PeerSet.read(fields.object("holders")),
        fields.has("change")
            ? Optional.of(Reconfiguration.read(fields.object("change")))
            : Optional.empty());
  }

  /** Whether it is an unfinished restore on a server. */
  public boolean isRestoredBy(String peer) {
    return isSupported() && config().isRestoring() && peers().contains(peer);
  }
}
