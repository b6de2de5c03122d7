package io.natrium.jetstream.api;

import io.natrium.jetstream.archive.Archiving;
import io.natrium.jetstream.cluster.Decision;
import io.natrium.jetstream.cluster.JetStreamCluster;
import io.natrium.jetstream.cluster.Stages;
import io.natrium.jetstream.cluster.StreamLeaders;
import io.natrium.jetstream.config.ApiError;
import io.natrium.jetstream.config.ConsumerLimits;
import io.natrium.jetstream.config.ErrorCode;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.messages.ErasureMark;
import io.natrium.jetstream.messages.StreamInfo;
import io.natrium.jetstream.meta.AssignedConfig;
import io.natrium.jetstream.meta.Assignment;
import io.natrium.jetstream.meta.StreamId;
import io.natrium.jetstream.peer.Deadline;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.json.JsonOut;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;

/**
 * Requests that read or change which streams a cluster has. Any server answers them. Thread: any.
 */
final class AssignmentEndpoints {

  private static final String DESCRIBE = "describe";
  private static final String CHECK_CONSUMER_LIMITS = "check_consumer_limits";
  private static final Duration LONGEST_LIST = Duration.ofMillis(1_500);
  private static final StreamInfo.State UNKNOWN =
      new StreamInfo.State(0, 0, 0, 0, 0, 0, 0, 0, List.of(), 0, Optional.empty());

  private final JetStreamCluster cluster;
  private final StreamInfoJson json;
  private final Archiving archiving;

  AssignmentEndpoints(JetStreamCluster cluster, StreamInfoJson json, Archiving archiving) {
    this.archiving = archiving;
    this.cluster = cluster;
    this.json = json;
    cluster
        .leaders()
        .serve(
            DESCRIBE,
            arguments -> {
              StreamId id = StreamId.read(arguments);
              return cluster
                  .streams(id.account())
                  .info(id.name())
                  .thenApplyAsync(info -> description(id, info), cluster.control());
            });
    cluster.leaders().serve(CHECK_CONSUMER_LIMITS, this::checkConsumerLimitsHere);
  }

  List<Endpoint> all() {
    return List.of(
        Endpoint.request("STREAM.CREATE", 1, "stream_create", this::create),
        Endpoint.request("STREAM.UPDATE", 1, "stream_update", this::update),
        Endpoint.request("STREAM.DELETE", 1, "stream_delete", this::delete),
        Endpoint.info("STREAM.NAMES", 0, "stream_names", current(StreamEndpoints::names)),
        Endpoint.info("STREAM.LIST", 0, "stream_list", current(this::list)),
        Endpoint.info("INFO", 0, "account_info", current(this::account)));
  }

  /** Answers once this server knows every change that was confirmed before the request. */
  private Endpoint.Handler current(Endpoint.Handler handler) {
    return call ->
        cluster
            .meta()
            .sync(cluster.environment().requestDeadline())
            .thenCompose(synced -> handler.answer(call));
  }

  private Map<String, Object> description(StreamId id, StreamInfo info) {
    JsonOut out = new JsonOut().beginObject();
    json.in(id.account()).write(info, out);
    return JsonObject.read(out.endObject().text()).members();
  }

  /** The fields of a stream, once its leader has the configuration that this server knows. */
  CompletionStage<Consumer<JsonOut>> describe(StreamId id, Deadline deadline) {
    return cluster
        .leaders()
        .call(id, DESCRIBE, Map.of(), StreamLeaders.Need.CONFIGURED, deadline)
        .thenApply(
            info -> out -> info.members().forEach((name, value) -> out.name(name).tree(value)));
  }

  private CompletionStage<Consumer<JsonOut>> create(ApiCall call) {
    return assign(call, Decision.CREATE, StreamEndpoints.Wanted.forCreation(call))
        .thenCompose(
            isNew -> {
              if (isNew) {
                StreamEndpoints.tell(call.advisories(), "CREATED", "create", call.stream());
              }
              return describe(call.streamId(), cluster.environment().requestDeadline());
            })
        .thenApply(fields -> fields.andThen(out -> out.name("did_create").value(true)));
  }

  private CompletionStage<Consumer<JsonOut>> update(ApiCall call) {
    StreamEndpoints.Wanted wanted = call.read(StreamEndpoints.Wanted::read);
    return checkConsumerLimits(call.streamId(), wanted.config().consumerLimits())
        .thenCompose(passed -> assign(call, Decision.UPDATE, wanted))
        .thenCompose(isChanged -> describeUpdated(call, isChanged));
  }

  /** The advisory waits for the stream's leader, because its subscribers ask for the new info. */
  private CompletionStage<Consumer<JsonOut>> describeUpdated(ApiCall call, boolean isChanged) {
    return describe(call.streamId(), cluster.environment().requestDeadline())
        .whenComplete(
            (fields, failure) -> {
              if (isChanged) {
                StreamEndpoints.tell(call.advisories(), "UPDATED", "modify", call.stream());
              }
            });
  }

  /** Asks the leader of the stream, which alone knows all consumers. */
  private CompletionStage<?> checkConsumerLimits(StreamId id, ConsumerLimits wanted) {
    StreamConfig old =
        cluster.meta().state().stream(id)
            .filter(Assignment::isSupported)
            .map(Assignment::config)
            .orElseGet(() -> StreamConfig.builder().build());
    if (!ConsumerLimitCheck.isNeeded(old, wanted)) {
      return CompletableFuture.completedStage(null);
    }
    Map<String, Object> limits =
        Map.of(
            "inactive_threshold",
            wanted.inactiveThreshold().toNanos(),
            "max_ack_pending",
            (long) wanted.maxAckPending());
    return cluster
        .leaders()
        .call(
            id,
            CHECK_CONSUMER_LIMITS,
            limits,
            StreamLeaders.Need.READ,
            cluster.environment().requestDeadline());
  }

  private CompletionStage<Map<String, Object>> checkConsumerLimitsHere(JsonObject arguments) {
    StreamId id = StreamId.read(arguments);
    ConsumerLimits limits =
        new ConsumerLimits(
            Duration.ofNanos(arguments.number("inactive_threshold")),
            (int) arguments.number("max_ack_pending"));
    return ConsumerLimitCheck.run(cluster.consumers(id.account()), id.name(), limits)
        .thenApply(passed -> Map.of());
  }

  /** Completes with whether the assignment has changed. */
  private CompletionStage<Boolean> assign(
      ApiCall call, Decision decision, StreamEndpoints.Wanted wanted) {
    wanted.checkArchive(call, archiving);
    StreamId id = call.streamId();
    Map<String, Object> arguments = id.fields();
    arguments.put("config", AssignedConfig.of(wanted.config()).json());
    arguments.put("pedantic", wanted.pedantic());
    arguments.put("cluster", cluster.peers().own().cluster());
    arguments.put("leader", cluster.leaders().guess(id));
    return cluster.ask(decision, arguments, cluster.environment().requestDeadline());
  }

  private CompletionStage<Consumer<JsonOut>> delete(ApiCall call) {
    call.requireNoBody();
    return cluster
        .delete(call.streamId())
        .thenApply(
            deleted -> {
              StreamEndpoints.tell(call.advisories(), "DELETED", "delete", call.stream());
              return out -> out.name("success").value(true);
            });
  }

  private CompletionStage<Consumer<JsonOut>> list(ApiCall call) {
    Page<String> page = StreamEndpoints.page(call, Page.DESCRIPTIONS);
    Deadline deadline = cluster.environment().deadline(LONGEST_LIST);
    Map<String, String> offline = new ConcurrentSkipListMap<>();
    List<CompletionStage<Map<String, Object>>> infos =
        page.elements().stream()
            .map(name -> new StreamId(call.account().name(), name))
            .map(
                id ->
                    cluster
                        .leaders()
                        .call(id, DESCRIBE, Map.of(), StreamLeaders.Need.DESCRIPTION, deadline)
                        .handle(
                            (info, failure) ->
                                failure == null
                                    ? info.members()
                                    : unanswered(id, failure, offline)))
            .toList();
    return Stages.successes(infos)
        .thenApply(
            streams ->
                out -> {
                  page.write(out);
                  out.name("streams").tree(streams).optional("missing", offline.keySet());
                  offline.values().removeIf(String::isEmpty);
                  if (!offline.isEmpty()) {
                    out.name("offline").tree(offline);
                  }
                });
  }

  /** What the meta state knows of a stream. Throws for a stream that the list leaves out. */
  private Map<String, Object> unanswered(
      StreamId id, Throwable failure, Map<String, String> reasons) {
    if (ErrorCode.STREAM_OFFLINE_REASON.isCauseOf(failure)) {
      String description = ApiError.cause(failure).getMessage();
      reasons.put(id.name(), description.substring(description.indexOf(':') + 1).strip());
      throw new CompletionException(failure);
    }
    Assignment stream = cluster.meta().state().require(id);
    reasons.put(id.name(), "");
    Instant created = Instant.ofEpochSecond(0, stream.created());
    return description(
        id,
        new StreamInfo(
            stream.config(),
            created,
            false,
            UNKNOWN,
            List.of(),
            Optional.empty(),
            ErasureMark.NONE,
            false));
  }

  private CompletionStage<Consumer<JsonOut>> account(ApiCall call) {
    return cluster
        .usage()
        .of(call.account().name())
        .thenApply(
            usage ->
                AccountEndpoints.info(
                    call, usage, cluster.usage().requestsElsewhere(call.account().name())));
  }
}
