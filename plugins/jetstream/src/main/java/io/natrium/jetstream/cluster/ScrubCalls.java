package io.natrium.jetstream.cluster;

import io.natrium.jetstream.config.ErrorCode;
import io.natrium.jetstream.meta.Assignment;
import io.natrium.jetstream.meta.StreamId;
import io.natrium.jetstream.replica.RangeChecksums;
import io.natrium.shared.raft.ConsensusGroup;
import io.natrium.shared.raft.GroupStatus;
import io.natrium.spi.json.JsonObject;
import java.util.Base64;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;
import java.util.zip.CRC32C;
import org.jspecify.annotations.NullMarked;

/** The calls with which the leader of a stream compares its replicas. Owner: the control thread. */
@NullMarked
final class ScrubCalls {
  private static final String CHECKSUMS = "replica_checksums";
  private static final String OUTVOTE = "replica_outvote";

  /** One replica, which neither a restart nor a replacement outlives. */
  record Witness(String peer, String run, long replica) {}

  /**
   * The answer of a replica.
   *
   * @param digest of all checksums in the range
   * @param range has the checksums only if they were asked for
   */
  record Reading(Witness witness, long digest, RangeChecksums range) {}

  /**
   * What a replica is to read.
   *
   * @param term in which it must be, so that indexes are those of one log
   * @param applied the index that it must reach first
   */
  record Request(long term, long applied, long from, long to, boolean isDetailed) {}

  private final Node node;

  ScrubCalls(Node node) {
    this.node = node;
    node.calls().serve(CHECKSUMS, this::serveChecksums);
    node.calls().serve(OUTVOTE, this::serveOutvote);
  }

  CompletionStage<Reading> read(String peer, Assignment stream, Request request) {
    Map<String, Object> arguments = stream.id().fields();
    arguments.put("group", stream.founding().group());
    arguments.put("term", request.term());
    arguments.put("applied", request.applied());
    arguments.put("from", request.from());
    arguments.put("to", request.to());
    arguments.put("detailed", request.isDetailed());
    return node.calls()
        .call(peer, CHECKSUMS, arguments, node.environment().requestDeadline())
        .thenApply(fields -> reading(peer, fields));
  }

  private static Reading reading(String peer, JsonObject fields) {
    RangeChecksums range =
        new RangeChecksums(
            fields.number("replica"),
            fields.number("applied"),
            fields.number("last"),
            fields.number("end"),
            RangeChecksums.unpack(Base64.getDecoder().decode(fields.text("checksums"))));
    return new Reading(
        new Witness(peer, fields.text("run"), range.replica()), fields.number("digest"), range);
  }

  private CompletionStage<Map<String, Object>> serveChecksums(JsonObject request) {
    StreamId id = StreamId.read(request);
    return node.control()
        .await(
            () -> currentStatus(request).applied() >= request.number("applied"),
            node.environment().requestDeadline())
        .thenCompose(
            isReached -> {
              ErrorCode.CLUSTER_NOT_AVAILABLE.when(!isReached);
              return node.replicas()
                  .checksums(id.account(), id.name(), request.number("from"), request.number("to"));
            })
        .thenApplyAsync(
            range -> {
              currentStatus(request);
              return fields(range, request.flag("detailed"));
            },
            node.control());
  }

  /** Rejects the request unless the replica is whole and follows the one who asks. */
  private GroupStatus currentStatus(JsonObject request) {
    return node.group(StreamId.read(request))
        .filter(group -> group.name().equals(request.text("group")))
        .map(ConsensusGroup::status)
        .filter(status -> status.term() == request.number("term") && !status.isCatchingUp())
        .orElseThrow(ErrorCode.CLUSTER_NOT_AVAILABLE::exception);
  }

  private Map<String, Object> fields(RangeChecksums range, boolean isDetailed) {
    byte[] packed = range.pack();
    CRC32C digest = new CRC32C();
    digest.update(packed);
    return Map.of(
        "run",
        node.peers().own().run(),
        "replica",
        range.replica(),
        "applied",
        range.applied(),
        "last",
        range.last(),
        "end",
        range.end(),
        "digest",
        digest.getValue(),
        "checksums",
        isDetailed ? Base64.getEncoder().encodeToString(packed) : "");
  }

  CompletionStage<JsonObject> outvote(Witness witness, StreamId id, String reason) {
    Map<String, Object> arguments = id.fields();
    arguments.put("run", witness.run());
    arguments.put("replica", witness.replica());
    arguments.put("reason", reason);
    return node.calls()
        .call(witness.peer(), OUTVOTE, arguments, node.environment().requestDeadline());
  }

  private CompletionStage<Map<String, Object>> serveOutvote(JsonObject request) {
    StreamId id = StreamId.read(request);
    ErrorCode.STREAM_NOT_FOUND.when(!request.text("run").equals(node.peers().own().run()));
    return node.replicas()
        .outvote(
            id.account(),
            id.name(),
            OptionalLong.of(request.number("replica")),
            request.text("reason"))
        .thenApply(done -> Map.of());
  }
}
