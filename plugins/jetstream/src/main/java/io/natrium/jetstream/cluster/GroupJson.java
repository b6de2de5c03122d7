package io.natrium.jetstream.cluster;

import io.natrium.jetstream.config.ConsumerConfig;
import io.natrium.jetstream.config.ConsumerRules;
import io.natrium.jetstream.config.Storage;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.config.StreamConfigJson;
import io.natrium.jetstream.consumer.info.ConsumerInfo;
import io.natrium.jetstream.messages.StreamInfo;
import io.natrium.jetstream.meta.Assignment;
import io.natrium.jetstream.meta.MetaMembership;
import io.natrium.jetstream.meta.Reconfiguration;
import io.natrium.jetstream.meta.StreamId;
import io.natrium.shared.raft.ConsensusGroup;
import io.natrium.shared.raft.GroupStatus;
import io.natrium.spi.config.GoDuration;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.monitor.MonitorEndpoint;
import io.natrium.spi.monitor.MonitorRequest;
import io.natrium.spi.subject.AccountHash;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Writes groups as the API and the monitoring documents show them (JSC-13, JSC-28, JS-070). Thread:
 * any.
 */
public final class GroupJson implements MonitorEndpoint {

  /** Which member of a group its {@code replicas} leave out. */
  private enum Viewpoint {
    LEADER,
    THIS_SERVER
  }

  private final Node node;
  private final Viewpoint viewpoint;
  private final String system;
  private final Function<StreamId, Optional<Instant>> leaderSince;

  GroupJson(Node node, String system, Function<StreamId, Optional<Instant>> leaderSince) {
    this(node, system, leaderSince, Viewpoint.LEADER);
  }

  private GroupJson(
      Node node,
      String system,
      Function<StreamId, Optional<Instant>> leaderSince,
      Viewpoint viewpoint) {
    this.node = node;
    this.system = system;
    this.leaderSince = leaderSince;
    this.viewpoint = viewpoint;
  }

  /** The writer for documents about this server, whose {@code replicas} are the other members. */
  public GroupJson asSeenHere() {
    return new GroupJson(node, system, leaderSince, Viewpoint.THIS_SERVER);
  }

  private List<String> listed(List<String> members, String leader) {
    String omitted = viewpoint == Viewpoint.LEADER || leader.isEmpty() ? leader : node.self();
    return members.stream().filter(peer -> !peer.equals(omitted)).toList();
  }

  /** Whether this server leads a stream. */
  public boolean leads(StreamId id) {
    return node.leads(id);
  }

  /** The streams of the whole cluster. */
  public StreamCatalog catalog() {
    return new StreamCatalog(node);
  }

  public boolean leadsMeta() {
    return node.meta().leads();
  }

  /**
   * The name of the group of a stream. Tools file streams by it, so one without a group has one
   * too.
   */
  public String groupOf(StreamId id) {
    return node.state().stream(id)
        .map(stream -> stream.founding().group())
        .orElseGet(() -> "S-R1F-" + AccountHash.of(node.self() + id));
  }

  /** The name by which tools tell a consumer from the others in the group of its stream. */
  public String groupOf(StreamId id, ConsumerInfo consumer) {
    Optional<StreamConfig> stream = node.state().stream(id).map(Assignment::config);
    boolean inMemory =
        consumer.config().memStorage()
            || stream.filter(config -> config.storage() == Storage.MEMORY).isPresent();
    return "C-R"
        + stream.map(config -> ConsumerRules.replicas(consumer.config(), config)).orElse(1)
        + (inMemory ? "M-" : "F-")
        + AccountHash.of(groupOf(id) + ' ' + consumer.name());
  }

  /** Whether this server is among those that the {@code cluster} of a consumer names. */
  public boolean holds(StreamId id, ConsumerInfo consumer) {
    int max = maxServers(id, consumer.config());
    return max == Integer.MAX_VALUE || servers(id, leader(id), max).contains(node.self());
  }

  private String leader(StreamId id) {
    return node.group(id)
        .map(group -> group.status().leader())
        .orElse(node.leads(id) ? node.self() : "");
  }

  private List<String> servers(StreamId id, String leader, int max) {
    return node.state().stream(id).map(Assignment::peers).orElse(List.of()).stream()
        .sorted(Comparator.comparing(peer -> !peer.equals(leader)))
        .limit(max)
        .toList();
  }

  /** How many groups have a member here, the meta group included. */
  public long groups() {
    return 1
        + node.replicas().all().stream().filter(replica -> replica.group().isPresent()).count();
  }

  /** Writes the field {@code cluster} of a stream. */
  public void cluster(StreamId id, JsonOut out) {
    cluster(id, groupOf(id), leader(id), Integer.MAX_VALUE, out);
  }

  /** Likewise, but names a leader only if this server had the lease when it took the info. */
  public void cluster(StreamId id, StreamInfo info, JsonOut out) {
    cluster(id, groupOf(id), info.isLatest() ? node.self() : "", Integer.MAX_VALUE, out);
  }

  /** Writes the field {@code cluster} of a consumer, with as many servers as it has asked for. */
  public void cluster(StreamId id, ConsumerInfo consumer, JsonOut out) {
    cluster(id, groupOf(id, consumer), leader(id), maxServers(id, consumer.config()), out);
  }

  private int maxServers(StreamId id, ConsumerConfig consumer) {
    return node.state().stream(id)
        .map(Assignment::config)
        .filter(stream -> ConsumerRules.replicas(consumer, stream) < stream.numReplicas())
        .map(stream -> ConsumerRules.replicas(consumer, stream))
        .orElse(Integer.MAX_VALUE);
  }

  private void cluster(StreamId id, String group, String leader, int maxServers, JsonOut out) {
    Optional<Assignment> assigned = node.state().stream(id);
    Optional<GroupStatus> status = node.group(id).map(ConsensusGroup::status);
    List<String> peers = assigned.map(Assignment::peers).orElse(List.of());
    out.name("cluster").beginObject();
    out.name("name")
        .value(
            assigned
                .map(stream -> stream.holders().cluster())
                .orElseGet(() -> node.peers().own().cluster()));
    out.optional("leader", leader.isEmpty() ? "" : node.nameOf(leader));
    if (Math.min(peers.size(), maxServers) > 1) {
      out.name("raft_group").value(group);
      leaderSince
          .apply(id)
          .filter(time -> !leader.isEmpty())
          .ifPresent(time -> out.name("leader_since").value(time.toString()));
      traffic(id.account(), out);
    }
    replicas(listed(servers(id, leader, maxServers), leader), status, out);
    assigned
        .flatMap(Assignment::change)
        .filter(change -> maxServers >= peers.size())
        .ifPresent(change -> desired(change, status, out));
    out.endObject();
  }

  private void traffic(String account, JsonOut out) {
    boolean isOwn = node.local().carriesOwnTraffic(account);
    out.optional("system_account", !isOwn).name("traffic_account").value(isOwn ? account : system);
  }

  /** If a stream has mirrors, writes it and them, those in the nearest cluster first (JSC-24). */
  public void alternates(StreamId id, String nearest, JsonOut out) {
    List<Assignment> copies =
        node.state().streams(id.account()).stream()
            .filter(
                each ->
                    each.id().equals(id)
                        || each.config()
                            .mirror()
                            .filter(
                                origin ->
                                    origin.name().equals(id.name()) && origin.external().isEmpty())
                            .isPresent())
            .sorted(Comparator.comparing(each -> !each.holders().cluster().equals(nearest)))
            .toList();
    if (copies.size() > 1) {
      out.name("alternates").beginArray();
      for (Assignment copy : copies) {
        out.beginObject()
            .name("name")
            .value(copy.id().name())
            .optional("domain", node.options().get().domain());
        out.name("cluster").value(copy.holders().cluster()).endObject();
      }
      out.endArray();
    }
  }

  /** Writes the field {@code replicas} of a group. */
  void replicas(GroupStatus status, JsonOut out) {
    replicas(
        listed(
            status.members().stream()
                .filter(member -> member.isVoter() || !node.state().isRemoved(member.peer()))
                .map(GroupStatus.Member::peer)
                .toList(),
            status.leader()),
        Optional.of(status),
        out);
  }

  private void replicas(List<String> peers, Optional<GroupStatus> status, JsonOut out) {
    if (peers.isEmpty()) {
      return;
    }
    out.name("replicas").beginArray();
    for (String peer : peers.stream().sorted(Comparator.comparing(node::nameOf)).toList()) {
      Optional<GroupStatus.Member> member =
          status.stream()
              .flatMap(group -> group.members().stream())
              .filter(each -> each.peer().equals(peer))
              .findFirst();
      peer(peer, out);
      out.name("current")
          .value(
              node.peers().isOnline(peer)
                  && member.filter(each -> each.isCurrent() && each.isVoter()).isPresent());
      out.name("active")
          .value(member.flatMap(GroupStatus.Member::silence).orElse(Duration.ZERO).toNanos());
      out.optional("lag", member.map(GroupStatus.Member::lag).orElse(0L)).endObject();
    }
    out.endArray();
  }

  private JsonOut peer(String peer, JsonOut out) {
    out.beginObject().name("name").value(node.nameOf(peer)).name("peer").value(peer);
    return out.optional("offline", !node.peers().isOnline(peer));
  }

  private void desired(Reconfiguration change, Optional<GroupStatus> status, JsonOut out) {
    out.name("desired")
        .beginObject()
        .name("created")
        .value(Instant.ofEpochSecond(0, change.since()).toString());
    out.name("name").value(change.target().cluster()).name("replicas").beginArray();
    change.target().peers().forEach(peer -> peer(peer, out).endObject());
    StreamConfig origin = change.originConfig().known();
    out.endArray().name("origin").beginObject().name("replicas").value(origin.numReplicas());
    origin
        .placement()
        .ifPresent(placement -> StreamConfigJson.write(placement, out.name("placement")));
    out.endObject();
    status
        .filter(GroupStatus::isLeader)
        .ifPresent(
            group ->
                Migration.next(change.target().peers(), group).step().write(out.name("status")));
    out.endObject();
  }

  /**
   * Writes the meta group into an open object.
   *
   * @param isBrief leaves out the other members, of which only the leader knows how far they are
   */
  public void meta(boolean isBrief, JsonOut out) {
    Optional<GroupStatus> status =
        node.meta()
            .group()
            .map(ConsensusGroup::status)
            .filter(group -> node.meta().isEstablished());
    out.name("name").value(isBrief ? MetaMembership.NAME : node.peers().own().cluster());
    status
        .map(GroupStatus::leader)
        .filter(leader -> !leader.isEmpty())
        .ifPresent(
            leader -> out.name("leader").value(node.nameOf(leader)).name("peer").value(leader));
    status.filter(group -> !isBrief).ifPresent(group -> replicas(group, out));
    int size =
        status
            .map(group -> Reconciler.voters(group).size())
            .orElse(node.options().get().cluster().expectedServers());
    out.name("cluster_size").value(size).name("quorum_needed").value(size / 2 + 1);
    node.meta().snapshots().write(out.name("snapshot"));
  }

  @Override
  public String name() {
    return "RAFTZ";
  }

  @Override
  public void answer(MonitorRequest request, JsonOut out) {
    String account =
        Stream.of(request.text("acc"), request.text("account"), system)
            .filter(name -> !name.isEmpty())
            .findFirst()
            .orElseThrow();
    Map<String, ConsensusGroup> groups = new TreeMap<>();
    node.meta()
        .group()
        .filter(group -> account.equals(system))
        .ifPresent(group -> groups.put(MetaMembership.NAME, group));
    node.replicas().all().stream()
        .filter(replica -> replica.account().equals(account))
        .flatMap(replica -> replica.group().stream())
        .forEach(group -> groups.put(group.name(), group));
    if (!request.text("group").isEmpty()) {
      groups.keySet().retainAll(Set.of(request.text("group")));
    }
    out.beginObject();
    if (!groups.isEmpty()) {
      out.name(account).beginObject();
      groups.forEach((name, group) -> raft(account, group.status(), out.name(name)));
      out.endObject();
    }
    out.endObject();
  }

  private void raft(String account, GroupStatus status, JsonOut out) {
    int size = Reconciler.voters(status).size();
    out.beginObject()
        .name("id")
        .value(node.self())
        .name("state")
        .value(status.isLeader() ? "LEADER" : "FOLLOWER");
    out.name("member_state").value(status.state().name()).optional("reason", status.reason());
    out.name("size").value(size).name("quorum_needed").value(size / 2 + 1);
    out.name("committed").value(status.committed()).name("applied").value(status.applied());
    out.optional("catching_up", status.isCatchingUp()).optional("leader", status.leader());
    out.name("ever_had_leader")
        .value(status.last() > 0)
        .name("term")
        .value(status.term())
        .name("pindex")
        .value(status.last());
    traffic(account, out);
    out.name("peers").beginObject();
    for (GroupStatus.Member member : status.members()) {
      if (!member.peer().equals(node.self())) {
        out.name(member.peer())
            .beginObject()
            .name("name")
            .value(node.nameOf(member.peer()))
            .name("known")
            .value(member.isVoter());
        out.optional(
            "last_replicated_index", status.isLeader() ? status.committed() - member.lag() : 0);
        out.optional("last_seen", member.silence().map(GoDuration::format).orElse("")).endObject();
      }
    }
    out.endObject().endObject();
  }
}
