package io.natrium.jetstream.cluster;

import io.natrium.jetstream.config.ErrorCode;
import io.natrium.jetstream.meta.Assignment;
import io.natrium.jetstream.meta.StreamId;
import io.natrium.jetstream.peer.Deadline;
import io.natrium.jetstream.peer.PeerCalls;
import io.natrium.shared.raft.ConsensusGroup;
import io.natrium.shared.raft.GroupStatus;
import io.natrium.spi.json.JsonObject;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Takes calls to the leader of a stream. A caller tries the servers of the stream in turn and
 * remembers which one answered, so it needs no meta leader. Owner: the control thread, on which the
 * stages complete; any thread may call.
 */
public final class StreamLeaders {

  private static final String CREATED = "created";
  private static final String REVISION = "revision";
  private static final String ANY_REPLICA = "any_replica";

  private static final long BARRIER_MILLIS = 1000;

  /** What a call needs. */
  public enum Need {
    /** The leader, at most once. */
    ONCE,
    /** The leader; the call only reads, so it may be repeated. */
    READ,
    /** As {@link #READ}, but without a majority any replica answers. */
    DESCRIPTION,
    /** As {@link #READ}, once the leader has the configuration that the caller knows. */
    CONFIGURED
  }

  /** How the leader orders a call. */
  public enum Kind {
    /** It waits up to a second for the entries in flight, and a transfer waits for it. */
    ORDINARY,
    /** It waits for its own record if it needs one, so the lease is enough to begin it. */
    SELF_COMMITTING,
    /** It asks for a transfer, which therefore cannot wait for it. */
    TRANSFER
  }

  private final Node node;
  private final BooleanSupplier isAdmitted;
  private final Map<StreamId, String> guesses = new ConcurrentHashMap<>();

  StreamLeaders(Node node, BooleanSupplier isAdmitted) {
    this.node = node;
    this.isAdmitted = isAdmitted;
  }

  /** Adds a service that runs only where a majority has just confirmed the leader. */
  public void serve(String name, PeerCalls.Service service) {
    serve(name, service, any -> Kind.ORDINARY);
  }

  /** Likewise, for calls of several kinds. */
  public void serve(String name, PeerCalls.Service service, Function<JsonObject, Kind> kinds) {
    node.calls()
        .serve(
            name,
            arguments -> {
              Kind kind = kinds.apply(arguments);
              Supplier<CompletionStage<Map<String, Object>>> call =
                  () ->
                      confirm(arguments, kind).thenCompose(confirmed -> service.answer(arguments));
              return node.group(StreamId.read(arguments))
                  .filter(group -> kind != Kind.TRANSFER)
                  .map(group -> group.beforeTransfer(call))
                  .orElseGet(call);
            });
  }

  private CompletionStage<Void> confirm(JsonObject arguments, Kind kind) {
    StreamId id = StreamId.read(arguments);
    Optional<Assignment> assigned = node.state().stream(id);
    if (assigned.isPresent() && !assigned.get().isSupported()) {
      // A replica of a newer release may lead.
      ErrorCode.CLUSTER_NOT_LEADER.when(
          assigned.get().peers().size() > 1 && !arguments.flag(ANY_REPLICA));
      assigned.get().requireSupported();
    }
    ErrorCode.CLUSTER_NOT_LEADER.when(
        node.replica(id).filter(replica -> replica.created() == arguments.number(CREATED)).isEmpty()
            || !node.local().resolve(id.account()));
    ErrorCode.CLUSTER_NOT_LEADER.when(
        arguments.has(REVISION)
            && assigned
                .filter(
                    stream ->
                        stream.revision() >= arguments.number(REVISION)
                            && node.isConfigured(stream))
                .isEmpty());
    ErrorCode.CLUSTER_NOT_LEADER.when(
        !isAdmitted.getAsBoolean() || assigned.filter(node::isBlank).isPresent());
    Optional<ConsensusGroup> group = node.group(id);
    if (group.isEmpty() || arguments.flag(ANY_REPLICA)) {
      return CompletableFuture.completedStage(null);
    }
    ErrorCode.CLUSTER_NOT_LEADER.when(!node.leads(id));
    if (kind == Kind.SELF_COMMITTING && group.get().hasLease()) {
      return CompletableFuture.completedStage(null);
    }
    return barrierOrLease(group.get())
        .handleAsync(
            (confirmed, failure) -> {
              ErrorCode.CLUSTER_NOT_LEADER.when(failure != null);
              return null;
            },
            node.control());
  }

  /**
   * On a thin link, the entries in flight can take longer than a caller waits. None of them is
   * acknowledged yet, so the lease is proof enough that the state is current.
   */
  private CompletionStage<Void> barrierOrLease(ConsensusGroup group) {
    CompletableFuture<Void> confirmed = group.barrier().toCompletableFuture().copy();
    lookAtLeaseLater(group, confirmed, BARRIER_MILLIS);
    return confirmed;
  }

  private void lookAtLeaseLater(
      ConsensusGroup group, CompletableFuture<Void> confirmed, long millis) {
    node.control()
        .after(
            millis,
            () -> {
              if (group.hasLease()) {
                confirmed.complete(null);
              } else if (!confirmed.isDone()) {
                lookAtLeaseLater(group, confirmed, BARRIER_MILLIS / 10);
              }
            });
  }

  /** Calls a service, and waits for an election if one can succeed. */
  public CompletionStage<JsonObject> call(
      StreamId id, String service, Map<String, Object> arguments, Need need, Deadline deadline) {
    CompletionStage<Void> known =
        node.state().stream(id).filter(stream -> !node.isBeingRestored(stream)).isPresent()
            ? CompletableFuture.completedStage(null)
            : node.meta().sync(deadline);
    return known
        .thenCompose(
            current ->
                node.control()
                    .repeat(
                        () ->
                            attempt(
                                node.requireVisible(id).requireSupported(),
                                service,
                                new HashMap<>(arguments),
                                need,
                                deadline),
                        (result, failure) -> isWorthRepeating(id, need, failure),
                        deadline))
        .exceptionally(PeerCalls::unavailable);
  }

  private boolean isWorthRepeating(StreamId id, Need need, Throwable failure) {
    if (ErrorCode.STREAM_OFFLINE.isCauseOf(failure)) {
      return !node.meta().hasSynced(); // after a start the others may not have been heard yet
    }
    return (ErrorCode.CLUSTER_NOT_LEADER.isCauseOf(failure)
            || (need != Need.ONCE && ErrorCode.CLUSTER_NOT_AVAILABLE.isCauseOf(failure)))
        && (!node.meta().hasSynced()
            || node.state().stream(id).filter(this::lacksMajority).isEmpty());
  }

  private boolean lacksMajority(Assignment stream) {
    return stream.change().isEmpty() && online(stream).size() <= stream.peers().size() / 2;
  }

  private List<String> online(Assignment stream) {
    return stream.peers().stream().filter(node.peers()::isOnline).toList();
  }

  private CompletionStage<JsonObject> attempt(
      Assignment stream,
      String service,
      Map<String, Object> arguments,
      Need need,
      Deadline deadline) {
    StreamId id = stream.id();
    List<String> online = online(stream);
    ErrorCode.STREAM_OFFLINE.when(online.isEmpty());
    arguments.putAll(id.fields());
    arguments.put(CREATED, stream.created());
    if (need == Need.CONFIGURED) {
      arguments.put(REVISION, stream.revision());
    }
    arguments.put(
        ANY_REPLICA,
        need == Need.DESCRIPTION
            && (deadline.isNear() || (node.meta().hasSynced() && lacksMajority(stream))));
    int at = Math.max(0, online.indexOf(guess(id)));
    String asked = online.get(at);
    BooleanSupplier isObsolete =
        need == Need.ONCE
            ? () -> false
            : node.group(id).map(group -> group.watchSuccessorOf(asked)).orElse(() -> false);
    return node.calls()
        .call(asked, service, arguments, deadline, isObsolete)
        .whenComplete(
            (result, failure) -> {
              if (node.state().stream(id).isPresent()) {
                guesses.put(id, online.get(failure == null ? at : (at + 1) % online.size()));
              }
            });
  }

  /** The id of the server that most likely leads a stream, empty if nothing is known. */
  public String guess(StreamId id) {
    return node.group(id)
        .map(ConsensusGroup::status)
        .filter(
            status ->
                node.state().stream(id)
                    .flatMap(Assignment::change)
                    .isEmpty()) // else it may be no member any more
        .map(GroupStatus::leader)
        .filter(node.peers()::isOnline)
        .orElseGet(() -> guesses.getOrDefault(id, ""));
  }

  void forget(StreamId id) {
    guesses.remove(id);
  }
}
