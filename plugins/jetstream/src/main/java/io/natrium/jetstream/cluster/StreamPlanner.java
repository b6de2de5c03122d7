package io.natrium.jetstream.cluster;

import io.natrium.jetstream.config.ArchivePolicy;
import io.natrium.jetstream.config.ConfiguredStreams;
import io.natrium.jetstream.config.ErrorCode;
import io.natrium.jetstream.config.JsonFields;
import io.natrium.jetstream.config.PlannedStreams;
import io.natrium.jetstream.config.Storage;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.config.StreamConfigJson;
import io.natrium.jetstream.config.StreamRules;
import io.natrium.jetstream.config.StreamSchema;
import io.natrium.jetstream.config.Versions;
import io.natrium.jetstream.meta.AssignedConfig;
import io.natrium.jetstream.meta.Assignment;
import io.natrium.jetstream.meta.KnownServer;
import io.natrium.jetstream.meta.MetaState;
import io.natrium.jetstream.meta.PeerSet;
import io.natrium.jetstream.meta.StreamId;
import io.natrium.jetstream.peer.Peer;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.subject.AccountHash;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What the meta leader decides about the configurations of streams. Rejections are thrown. Owner:
 * the control thread.
 */
final class StreamPlanner {

  private final Node node;

  StreamPlanner(Node node) {
    this.node = node;
  }

  StreamRules rules(StreamId id) {
    return rules(id, new Assigned(node.state(), id.account()));
  }

  private StreamRules rules(StreamId id, ConfiguredStreams streams) {
    return new StreamRules(
        node.options().get().limits(),
        node.local().limits(id.account()).orElseThrow(ErrorCode.NOT_ENABLED_FOR_ACCOUNT::exception),
        streams,
        Optional.empty());
  }

  /** The server that asks may be of a newer release. */
  private static StreamConfig config(JsonObject arguments) {
    JsonFields fields = new JsonFields(JsonObject.read(arguments.text("config")));
    StreamConfig config = StreamConfigJson.read(fields);
    ErrorCode.REQUIRED_API_LEVEL.when(fields.unknown().isPresent());
    return config;
  }

  /**
   * Empty if the stream is there with the same configuration.
   *
   * @param planned the streams of the account that the same entry creates, by name
   * @param placer has counted all streams of that entry
   */
  Optional<Assignment> create(
      StreamId id, JsonObject arguments, Map<String, StreamConfig> planned, Placer placer) {
    ConfiguredStreams streams =
        new PlannedStreams(new Assigned(node.state(), id.account()), planned);
    StreamConfig config = rules(id, streams).create(config(arguments), arguments.flag("pedantic"));
    if (streams.config(id.name()).isPresent()) {
      return Optional.empty();
    }
    requireSchemas(config, List.of());
    return Optional.of(found(id, config, placer.place(id, config, arguments.text("cluster"))));
  }

  /** Checks at the server that asks, since a meta leader of 0.7.0 would not. Thread: any. */
  void checkNewSchema(JsonObject arguments) {
    if (arguments.text("config").contains(StreamSchema.KEY)
        && node.state().stream(StreamId.read(arguments))
            .flatMap(stream -> StreamSchema.of(stream.config()))
            .isEmpty()) {
      requireSchemas(config(arguments), List.of());
    }
  }

  /**
   * Rejects a schema while a server of an earlier release could come to lead the stream.
   *
   * @param replicas servers that must have been heard, since their release is unknown otherwise
   */
  private void requireSchemas(StreamConfig config, List<String> replicas) {
    if (StreamSchema.of(config).isEmpty()) {
      return;
    }
    for (KnownServer server : node.state().members()) {
      ErrorCode.STREAM_INVALID_CONFIG.when(
          !node.peers()
              .get(server.id())
              .map(Peer::knowsSchemas)
              .orElse(!replicas.contains(server.id()) || server.id().equals(node.self())),
          "metadata %s needs release 0.8.0 on all servers, which %s has not announced"
              .formatted(StreamSchema.KEY, server.name()));
    }
  }

  /** The stream begins on one server. The update at the end of the restore adds the others. */
  Assignment restore(StreamId id, JsonObject arguments) {
    ErrorCode.STREAM_NAME_EXISTS_RESTORE_FAILED.when(node.state().stream(id).isPresent());
    requireSchemas(config(arguments), List.of());
    return found(id, config(arguments), members(List.of(arguments.text("peer"))));
  }

  Assignment adopt(StreamId id, JsonObject arguments) {
    ErrorCode.STREAM_NAME_IN_USE.when(node.state().stream(id).isPresent());
    StreamConfig config = config(arguments);
    rules(id).requireFree(config);
    Assignment.Founding founding =
        new Assignment.Founding(
            arguments.number("created"),
            arguments.text("group", groupName(config)),
            List.of(),
            List.of());
    return new Assignment(
        id,
        founding,
        0,
        AssignedConfig.of(config),
        members(arguments.texts("peers")),
        Optional.empty());
  }

  Assignment renew(Assignment lost) {
    return found(lost.id(), lost.requireSupported().config(), lost.target());
  }

  Assignment claim(Assignment stream, String peer) {
    return stream.towards(members(List.of(peer)), false, node.environment().epochNanos());
  }

  private PeerSet members(List<String> peers) {
    return peers.stream()
        .flatMap(peer -> node.state().server(peer).stream())
        .findFirst()
        .map(server -> new PeerSet(server.cluster(), peers))
        .orElseThrow(ErrorCode.CLUSTER_SERVER_NOT_MEMBER::exception);
  }

  private Assignment found(StreamId id, StreamConfig config, PeerSet servers) {
    List<String> runs =
        servers.peers().stream()
            .flatMap(peer -> node.peers().get(peer).stream())
            .flatMap(peer -> Stream.of(peer.run(), peer.meta().store()))
            .filter(each -> !each.isEmpty())
            .toList();
    Assignment.Founding founding =
        new Assignment.Founding(
            node.environment().epochNanos(), groupName(config), servers.peers(), runs);
    return new Assignment(id, founding, 0, AssignedConfig.of(config), servers, Optional.empty());
  }

  private String groupName(StreamConfig config) {
    return "S-R"
        + config.numReplicas()
        + config.storage().name().charAt(0)
        + '-'
        + AccountHash.of(node.environment().newId());
  }

  Assignment update(Assignment stream, JsonObject arguments) {
    StreamId id = stream.id();
    ErrorCode.STREAM_OFFLINE.when(stream.peers().stream().noneMatch(node.peers()::isOnline));
    StreamConfig config = config(arguments);
    if (arguments.has("peer")) {
      ErrorCode.STREAM_NAME_EXISTS_RESTORE_FAILED.when(
          !stream.isRestoredBy(arguments.text("peer")));
      rules(id).requireFree(config); // the server that restores has checked the rest
    } else {
      config = rules(id).update(id.name(), config, arguments.flag("pedantic"));
    }
    if (StreamSchema.of(stream.config()).isEmpty()) {
      requireSchemas(config, stream.peers());
    }
    int level = Versions.requiredLevel(config.metadata());
    ErrorCode.REQUIRED_API_LEVEL.when(
        stream.peers().stream()
            .flatMap(peer -> node.peers().get(peer).stream())
            .anyMatch(peer -> peer.level() < level));
    return relocate(stream, config, arguments.text("leader")).with(config);
  }

  /** Whether an update may give a stream new replicas. */
  boolean mayCopy(StreamId id, JsonObject arguments) {
    StreamConfig wanted = config(arguments);
    return node.state().stream(id)
        .filter(
            stream ->
                wanted.numReplicas() > stream.target().peers().size()
                    || !wanted.placement().equals(stream.config().placement()))
        .isPresent();
  }

  private Assignment relocate(Assignment stream, StreamConfig config, String leader) {
    StreamConfig old = stream.config();
    boolean moves = config.placement().isPresent() && !config.placement().equals(old.placement());
    boolean scales = config.numReplicas() != old.numReplicas() || old.isRestoring();
    boolean reshapes = scales || config.retention() != old.retention();
    ErrorCode.STREAM_MOVE_AND_SCALE.when(moves && reshapes);
    ErrorCode.STREAM_MOVE_IN_PROGRESS.when(reshapes && stream.isMoving());
    Placer placer = new Placer(node);
    PeerSet target = stream.target();
    if (moves) {
      PeerPlanner.requireSettled(stream);
      return stream.towards(
          placer.place(stream.id(), config, target.cluster()),
          true,
          node.environment().epochNanos());
    }
    (config.storage() == Storage.MEMORY
            ? ErrorCode.MEMORY_RESOURCES_EXCEEDED
            : ErrorCode.STORAGE_RESOURCES_EXCEEDED)
        .when(
            ArchivePolicy.reservedBytes(config) > ArchivePolicy.reservedBytes(old)
                && !placer.hasRoom(stream, config));
    if (!scales || config.numReplicas() == target.peers().size()) {
      return stream;
    }
    return stream.towards(
        config.numReplicas() > target.peers().size()
            ? placer.grow(stream, config)
            : shrink(target, config.numReplicas(), leader),
        false,
        node.environment().epochNanos());
  }

  private PeerSet shrink(PeerSet servers, int size, String leader) {
    return new PeerSet(
        servers.cluster(),
        servers.peers().stream()
            .sorted(
                Comparator.comparing((String peer) -> !node.isStaying(peer))
                    .thenComparing(peer -> !peer.equals(leader)))
            .limit(size)
            .toList());
  }

  private record Assigned(MetaState state, String account) implements ConfiguredStreams {
    @Override
    public List<String> names() {
      return state.streams(account).stream().map(stream -> stream.id().name()).toList();
    }

    @Override
    public List<String> namesOverlapping(String subject) {
      return state.streamsOverlapping(account, subject).stream()
          .map(stream -> stream.id().name())
          .toList();
    }

    @Override
    public Optional<StreamConfig> config(String name) {
      return state.stream(new StreamId(account, name)).map(Assignment::config);
    }
  }
}
