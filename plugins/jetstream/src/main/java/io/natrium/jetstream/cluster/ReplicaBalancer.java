package io.natrium.jetstream.cluster;

import io.natrium.jetstream.config.Storage;
import io.natrium.jetstream.meta.Assignment;
import io.natrium.jetstream.meta.KnownServer;
import io.natrium.jetstream.meta.StreamId;
import io.natrium.jetstream.peer.Deadline;
import io.natrium.jetstream.peer.Peer;
import io.natrium.jetstream.placement.PeerSelection;
import io.natrium.jetstream.placement.ReplicaPlan;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.NullMarked;

/**
 * Answers the requests of {@code natrium balance}. It keeps no state, so the command may turn to
 * any server. Thread: any; the work runs on the control thread.
 */
@NullMarked
public final class ReplicaBalancer {

  private static final int MAX_MOVES = 100;

  private final Node node;
  private final BalanceSurvey survey;
  private final Decisions decisions;

  ReplicaBalancer(Node node, BalanceSurvey survey, Decisions decisions) {
    this.node = node;
    this.survey = survey;
    this.decisions = decisions;
  }

  private CompletionStage<BalanceSurvey.Result> look(Deadline deadline) {
    return node.meta().sync(deadline).thenComposeAsync(current -> survey.take(), node.control());
  }

  /**
   * The {@code servers}, the first {@code moves}, whether there are {@code more}, and any {@code
   * obstacle}.
   */
  public CompletionStage<Map<String, Object>> plan() {
    return look(node.environment().requestDeadline())
        .thenApplyAsync(
            found -> {
              List<ReplicaPlan.Move> moves =
                  found.obstacle().isPresent() ? List.of() : moves(found);
              return Map.of(
                  "servers",
                  node.state().members().stream()
                      .sorted(Comparator.comparing(KnownServer::name))
                      .map(this::describe)
                      .toList(),
                  "moves",
                  moves.stream().limit(MAX_MOVES).map(this::describe).toList(),
                  "more",
                  moves.size() > MAX_MOVES,
                  "obstacle",
                  found.obstacle().orElse(""));
            },
            node.control());
  }

  private List<ReplicaPlan.Move> moves(BalanceSurvey.Result found) {
    Map<String, List<String>> clusters = new TreeMap<>();
    for (Peer peer : node.peers().online()) {
      if (node.isMember(peer.id()) && !peer.hasTag(PeerSelection.OPT_OUT)) {
        clusters.computeIfAbsent(peer.cluster(), any -> new ArrayList<>()).add(peer.id());
      }
    }
    Placer placer = new Placer(node);
    ReplicaPlan.Rules rules =
        (id, kept, to) ->
            !found.pinned().contains(id)
                && !found.badDisks().contains(to)
                && admit(placer, id, kept, to);
    List<ReplicaPlan.Move> moves = new ArrayList<>();
    clusters.forEach(
        (cluster, servers) -> {
          for (Storage kind : Storage.values()) {
            moves.addAll(
                new ReplicaPlan(servers, placed(cluster, kind), rules)
                    .moves(MAX_MOVES + 1 - moves.size()));
          }
        });
    return moves;
  }

  private List<ReplicaPlan.Placed> placed(String cluster, Storage kind) {
    return node.state().streams().stream()
        .filter(
            stream ->
                stream.isSupported()
                    && stream.config().storage() == kind
                    && stream.holders().cluster().equals(cluster))
        .map(stream -> new ReplicaPlan.Placed(stream.id(), node.sizes().of(stream), stream.peers()))
        .toList();
  }

  private boolean admit(Placer placer, StreamId id, List<String> kept, String to) {
    Optional<Assignment> moved =
        node.state().stream(id)
            .filter(stream -> !stream.config().isBeingFilled())
            .flatMap(
                stream ->
                    placer
                        .only(to, kept, stream)
                        .in(stream.holders().cluster(), kept)
                        .map(target -> stream.towards(target, true, 0)));
    moved.ifPresent(placer::count);
    return moved.isPresent();
  }

  private Map<String, Object> describe(KnownServer server) {
    List<Assignment> held =
        node.state().streams().stream()
            .filter(stream -> stream.peers().contains(server.id()))
            .toList();
    return Map.of(
        "name",
        server.name(),
        "cluster",
        server.cluster(),
        "replicas",
        held.size(),
        "bytes",
        held.stream().mapToLong(node.sizes()::of).sum(),
        "leaders",
        held.stream()
            .filter(stream -> node.sizes().leader(stream).equals(Optional.of(server.id())))
            .count());
  }

  private Map<String, Object> describe(ReplicaPlan.Move move) {
    Map<String, Object> fields = move.stream().fields();
    fields.put("bytes", move.bytes());
    fields.put("from", node.nameOf(move.from()));
    fields.put("to", node.nameOf(move.to()));
    return fields;
  }

  /**
   * Tells the {@code state} of the move of a replica between two servers: {@code done}, {@code
   * moving} with the bytes {@code copied}, or {@code waiting} or {@code skipped} with a {@code
   * reason}.
   *
   * @param mayBegin whether to begin the move if it is not under way
   */
  public CompletionStage<Map<String, Object>> move(
      StreamId id, String fromName, String toName, boolean mayBegin) {
    Deadline deadline = node.environment().requestDeadline();
    String from = Peer.idOf(fromName);
    String to = Peer.idOf(toName);
    return look(deadline)
        .thenComposeAsync(
            found -> {
              Assignment stream = node.requireVisible(id);
              List<String> target = stream.target().peers();
              if (target.contains(to) && !target.contains(from)) {
                return CompletableFuture.completedStage(progress(stream, to));
              } else if (!mayBegin) {
                return halted("skipped", "the move was cancelled");
              } else if (found.pinned().contains(id)) {
                return halted("skipped", "its leader was chosen in the last minutes");
              } else if (found.obstacle().isPresent()) {
                return halted("waiting", found.obstacle().get());
              }
              Map<String, Object> arguments = id.fields();
              arguments.put("peer", from);
              arguments.put("to", to);
              return decisions
                  .ask(Decision.SHIFT, arguments, deadline)
                  .thenApply(begun -> progress(node.requireVisible(id), to));
            },
            node.control());
  }

  private Map<String, Object> progress(Assignment stream, String to) {
    return Map.of(
        "state",
        stream.change().isEmpty() ? "done" : "moving",
        "copied",
        node.sizes().on(to, stream),
        "bytes",
        node.sizes().of(stream));
  }

  private static CompletionStage<Map<String, Object>> halted(String state, String reason) {
    return CompletableFuture.completedStage(Map.of("state", state, "reason", reason));
  }
}
