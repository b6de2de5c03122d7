package io.natrium.jetstream.cluster;

import io.natrium.jetstream.advisory.Advisories;
import io.natrium.jetstream.consumer.info.ConsumerInfo;
import io.natrium.jetstream.meta.Assignment;
import io.natrium.jetstream.meta.StreamId;
import io.natrium.jetstream.peer.Deadline;
import io.natrium.jetstream.peer.Peer;
import io.natrium.shared.raft.ConsensusGroup;
import io.natrium.shared.raft.GroupStatus;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.session.InternalClient;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs and publishes elections, lost quorums and full stores (ADV-06, ADV-08, JSC-22). Owner: the
 * control thread.
 */
final class ClusterEvents {

  private static final Logger LOG = LoggerFactory.getLogger(ClusterEvents.class);
  private static final Duration QUORUM_INTERVAL = Duration.ofSeconds(10);

  private final Node node;
  private final Advisories system;
  private final GroupJson json;
  private final Consumer<StreamId> onStall;
  private final Map<StreamId, Instant> leading = new ConcurrentHashMap<>();
  private final Map<StreamId, Deadline> leaderless = new HashMap<>();
  private String metaLeader = "";
  private boolean wasFull;

  ClusterEvents(
      Node node, InternalClient client, String systemAccount, Consumer<StreamId> onStall) {
    this.onStall = onStall;
    this.node = node;
    this.system = new Advisories(client, node.options().get().domain());
    this.json = new GroupJson(node, systemAccount, id -> Optional.ofNullable(leading.get(id)));
  }

  /** Describes groups, with the times of their elections. */
  GroupJson json() {
    return json;
  }

  /** Looks at a stream whose assignment or group has changed. */
  void review(StreamId id) {
    Optional<GroupStatus> status = status(id);
    if (status.filter(group -> group.leader().isEmpty()).isPresent()) {
      leaderless.putIfAbsent(id, node.environment().deadline(QUORUM_INTERVAL));
    } else {
      leaderless.remove(id);
    }
    if (status.filter(GroupStatus::isLeader).isEmpty()) {
      leading.remove(id);
    } else if (leading.putIfAbsent(id, node.environment().instant()) == null) {
      LOG.info("JetStream cluster new stream leader for {}", id);
      tell(id, "LEADER_ELECTED", status.orElseThrow());
    }
  }

  private Optional<GroupStatus> status(StreamId id) {
    return node.state().stream(id)
        .filter(Assignment::isSupported)
        .flatMap(assigned -> node.group(id))
        .map(ConsensusGroup::status);
  }

  void tick() {
    for (StreamId id : List.copyOf(leaderless.keySet())) {
      if (leaderless.get(id).isOver()) {
        leaderless.remove(id);
        review(id);
        status(id)
            .filter(group -> group.leader().isEmpty())
            .ifPresent(
                group -> {
                  LOG.warn("JetStream cluster stream {} has NO quorum, stalled", id);
                  tell(id, "QUORUM_LOST", group);
                  onStall.accept(id);
                });
      }
    }
    String leader = node.meta().isEstablished() ? node.meta().leader() : "";
    if (!leader.equals(metaLeader)) {
      metaLeader = leader;
      tellMetaLeader();
    }
    Peer own = node.peers().own();
    boolean isFull = own.storage().used() > 0 && own.storage().used() >= own.storage().most();
    if (isFull && !wasFull) {
      system.tell("SERVER.OUT_OF_STORAGE", "server_out_of_space", own::identify);
    }
    wasFull = isFull;
  }

  private void tellMetaLeader() {
    if (metaLeader.isEmpty()) {
      LOG.info("JetStream cluster no metadata leader");
    } else if (!metaLeader.equals(node.self())) {
      LOG.info(
          "JetStream cluster new metadata leader: {}/{}",
          node.nameOf(metaLeader),
          node.peers().get(metaLeader).map(Peer::cluster).orElse(""));
    } else {
      LOG.info("Self is new JetStream cluster metadata leader");
      system.tell(
          "DOMAIN.LEADER_ELECTED",
          "domain_leader_elected",
          out -> {
            out.name("leader")
                .value(node.self())
                .name("cluster")
                .value(node.peers().own().cluster());
            node.meta().group().ifPresent(group -> json.replicas(group.status(), out));
          });
    }
  }

  /** Tells an event for a stream and for each consumer, which shares its group. */
  private void tell(StreamId id, String event, GroupStatus status) {
    Stages.successes(List.of(node.local().consumers(id.account()).list(id.name())))
        .thenAcceptAsync(
            lists -> {
              List<String> consumers =
                  lists.stream().flatMap(List::stream).map(ConsumerInfo::name).toList();
              Consumer<JsonOut> fields =
                  out -> {
                    out.name("stream")
                        .value(id.name())
                        .optional("leader", status.isLeader() ? node.peers().own().name() : "");
                    json.replicas(status, out);
                  };
              tell(
                  system,
                  id,
                  consumers,
                  event,
                  fields.andThen(out -> out.name("account").value(id.account())));
              node.local()
                  .client(id.account())
                  .ifPresent(
                      client -> {
                        try (client) {
                          tell(
                              new Advisories(client, node.options().get().domain()),
                              id,
                              consumers,
                              event,
                              fields);
                        }
                      });
            },
            node.control());
  }

  private static void tell(
      Advisories to, StreamId id, List<String> consumers, String event, Consumer<JsonOut> fields) {
    String about = event + '.' + id.name();
    String type = event.toLowerCase(Locale.ROOT);
    to.tell("STREAM." + about, "stream_" + type, fields);
    for (String name : consumers) {
      to.tell(
          "CONSUMER." + about + '.' + name,
          "consumer_" + type,
          fields.andThen(out -> out.name("consumer").value(name)));
    }
  }
}
