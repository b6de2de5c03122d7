package io.natrium.jetstream.api;

import io.natrium.jetstream.archive.Archiving;
import io.natrium.jetstream.cluster.JetStreamCluster;
import io.natrium.jetstream.cluster.StreamLeaders;
import io.natrium.jetstream.config.AccountLimits;
import io.natrium.jetstream.config.ErrorCode;
import io.natrium.jetstream.config.Standby;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.heap.CountedHeap;
import io.natrium.jetstream.meta.StreamId;
import io.natrium.jetstream.peer.ControlThread;
import io.natrium.jetstream.peer.Deadline;
import io.natrium.jetstream.peer.PeerCalls;
import io.natrium.jetstream.stream.StandbyIntake;
import io.natrium.spi.account.ReadLimit;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.memory.MemoryBudget;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Answers requests in a cluster. The server of the client alone takes a request and alone answers
 * it, so there is exactly one answer. If the request is about the content of a stream, that server
 * has the leader of the stream write the answer. Thread: any.
 */
final class ClusterResponder implements Responder {

  private static final String AT_LEADER = "api_at_leader";
  private static final String AT_SERVER = "api_at_server";
  private static final String AS_DEPUTY = "api_as_deputy";
  private static final String RESTORE = "STREAM.RESTORE";
  private static final Set<String> SUBSCRIBING =
      Set.of("stream_create", "stream_update", "consumer_create", "stream_restore");
  private static final List<String> DEFINING =
      List.of(
          "CONSUMER.CREATE.",
          "CONSUMER.DURABLE.CREATE.",
          "CONSUMER.DELETE.",
          "CONSUMER.PAUSE.",
          "STANDBY.CONSUMERS.");
  private static final Duration LONGEST_INTEREST = Duration.ofMillis(500);

  private static final String MAX_STALL = "max_stall_millis";
  private static final String ROUTINE = "routine";
  private static final String CALLER = "caller";

  /** A server that sends it also takes the data of a message as an attachment. */
  private static final String ROOM = "room";

  /** Ends before the deadline of the call, so that the client learns the reason. */
  private static final long MAX_STALL_MILLIS = 3_500;

  private final JetStreamCluster cluster;
  private final ApiAccounts accounts;
  private final LocalResponder local;
  private final LocalResponder system;
  private final Set<String> anywhere;
  private final LargeAnswers large;
  private final SendAdmission admission;

  /**
   * Makes the responder.
   *
   * @param alone answers as a server without a cluster does
   */
  ClusterResponder(
      JetStreamCluster cluster,
      ApiAccounts accounts,
      LocalResponder alone,
      StreamInfoJson json,
      Archiving archiving,
      MemoryBudget memory,
      SendAdmission admission) {
    this.admission = admission;
    large = new LargeAnswers(CountedHeap.LEADER_ANSWERS, memory, alone.executor());
    this.cluster = cluster;
    this.accounts = accounts;
    AssignmentEndpoints assignments = new AssignmentEndpoints(cluster, json, archiving);
    PeerEndpoints peers = new PeerEndpoints(cluster, assignments);
    List<Endpoint> own =
        Stream.concat(assignments.all().stream(), peers.anywhere().stream()).toList();
    anywhere = own.stream().map(Endpoint::path).collect(Collectors.toSet());
    local =
        new LocalResponder(
            alone.endpoints().with(own).with(peers.atLeader()),
            name ->
                accounts
                    .served(name)
                    .map(
                        here ->
                            new JetStreamAccount(
                                cluster.streams(name), here.consumers(), here.limits())),
            alone.options(),
            alone.executor());
    system =
        new LocalResponder(
            new Endpoints(peers.ofSystem()),
            name ->
                Optional.of(
                    new JetStreamAccount(
                        cluster.streams(name), cluster.consumers(name), AccountLimits.UNSET)),
            alone.options(),
            alone.executor());
    cluster.leaders().serve(AT_LEADER, this::atLeader, ClusterResponder::kindOf);
    cluster.calls().serve(AT_SERVER, this::restoreHere);
    cluster
        .calls()
        .serve(
            AS_DEPUTY,
            fields -> {
              ErrorCode.CLUSTER_NOT_AVAILABLE.when(cluster.deputy().isPresent());
              return forwarded(fields, this);
            });
  }

  @Override
  public Optional<Endpoints.Match> find(ApiAccount account, String subject) {
    return ofSystem(account, subject).or(() -> local.find(account, subject));
  }

  /** A cluster without accounts has no system user, and all that it can lose is that account's. */
  private Optional<Endpoints.Match> ofSystem(ApiAccount account, String subject) {
    boolean isEntitled =
        accounts.system().filter(account::equals).isPresent()
            || (subject.startsWith("LOSS.") && accounts.isOnlyOne(account));
    return isEntitled ? system.find(account, subject) : Optional.empty();
  }

  @Override
  public CompletionStage<Reply> answer(
      ApiAccount account, ApiRequest request, Endpoints.Match found) {
    return cluster
        .peerReload()
        .around(
            peer -> needs(peer, account, found),
            local.executor(),
            () -> route(account, request, found));
  }

  /** Whether a request could fail or be incomplete without a server. */
  private boolean needs(String peer, ApiAccount account, Endpoints.Match found) {
    String path = found.endpoint().path();
    if (path.equals("INFO") || path.equals("STREAM.NAMES")) {
      return false;
    }
    return anywhere.contains(path)
        || path.equals(RESTORE)
        || path.endsWith("STEPDOWN")
        || found.names().isEmpty()
        || accounts.isSystem(account)
        || cluster
            .peerReload()
            .isNeededBy(new StreamId(account.name(), found.names().get(0)), peer);
  }

  private CompletionStage<Reply> route(
      ApiAccount account, ApiRequest request, Endpoints.Match found) {
    Optional<String> deputy = cluster.deputy();
    if (deputy.isPresent()) {
      return forward(deputy::get, AS_DEPUTY, account, request);
    }
    if (ofSystem(account, request.subject()).isPresent()) {
      return system.answer(account, request, found);
    }
    Endpoint endpoint = found.endpoint();
    CompletionStage<Reply> answer =
        anywhere.contains(endpoint.path()) || endpoint.type().equals(StandbyEndpoints.CHECK)
            ? local.answer(account, request, found, this)
            : elsewhere(local.call(account, request, found), endpoint);
    return SUBSCRIBING.contains(endpoint.type())
        ? answer.thenCompose(reply -> onceReachable(account, reply))
        : answer;
  }

  private CompletionStage<Reply> elsewhere(ApiCall call, Endpoint endpoint) {
    Deadline deadline = cluster.environment().requestDeadline();
    if (endpoint.path().equals(RESTORE)) {
      StreamConfig config = BackupEndpoints.wanted(call);
      return cluster
          .meta()
          .sync(deadline)
          .thenCompose(
              current ->
                  forward(
                      () -> cluster.hostFor(call.streamId(), config),
                      AT_SERVER,
                      call.account(),
                      call.request()));
    }
    if (ErasureEndpoints.NEED_SUPPORT.contains(endpoint.path())) {
      cluster.erasures().requireSupport(call.streamId()); // an older leader could not say why
    }
    StreamLeaders.Need need =
        switch (endpoint.type()) {
          case "stream_info" -> StreamLeaders.Need.DESCRIPTION;
          case "stream_msg_get", "consumer_info", "consumer_names", "consumer_list" ->
              StreamLeaders.Need.READ;
          default -> StreamLeaders.Need.ONCE;
        };
    return cluster
        .leaders()
        .call(call.streamId(), AT_LEADER, fields(call.account(), call.request()), need, deadline)
        .exceptionally(
            failure -> {
              ErrorCode.CONSUMER_OFFLINE.when(
                  endpoint.type().equals("consumer_info")
                      && ErrorCode.STREAM_OFFLINE.isCauseOf(failure));
              return PeerCalls.unavailable(failure);
            })
        .thenApply(ClusterResponder::reply);
  }

  private CompletionStage<Reply> forward(
      Supplier<String> peer, String service, ApiAccount account, ApiRequest request) {
    return cluster
        .control()
        .begin(
            () ->
                cluster
                    .calls()
                    .call(
                        peer.get(),
                        service,
                        fields(account, request),
                        cluster.environment().requestDeadline()))
        .exceptionally(PeerCalls::unavailable)
        .thenApply(ClusterResponder::reply);
  }

  private Map<String, Object> fields(ApiAccount account, ApiRequest request) {
    return Map.of(
        "account",
        account.name(),
        "subject",
        request.subject(),
        "headers",
        request.headers(),
        "body",
        request.body(),
        MAX_STALL,
        Math.min(MAX_STALL_MILLIS, request.maxStallMillis()),
        ROOM,
        request.room(),
        CALLER,
        cluster.peers().self(),
        ReadLimit.APPLIED,
        true);
  }

  private static Reply reply(JsonObject result) {
    AnswerExtras extras = new AnswerExtras();
    JsonObject headers = result.object("headers");
    headers.members().keySet().forEach(name -> extras.headers().put(name, headers.text(name)));
    if (result.flag(ROUTINE)) {
      extras.markRoutine();
    }
    if (result.members().get(PeerCalls.ATTACHMENT) instanceof byte[] data) {
      extras.data(data);
    }
    return new Reply(result.text("response"), false, extras);
  }

  /** Confirms the change of a durable consumer once it would outlive the replicas of its stream. */
  private CompletionStage<Map<String, Object>> atLeader(JsonObject fields) {
    CompletionStage<Map<String, Object>> answer = forwarded(fields, local);
    return !definesConsumer(fields)
        ? answer
        : answer.thenCompose(
            result -> cluster.durables().recorded(StreamId.read(fields)).thenApply(done -> result));
  }

  private static StreamLeaders.Kind kindOf(JsonObject fields) {
    if (definesConsumer(fields)) {
      return StreamLeaders.Kind.SELF_COMMITTING;
    }
    return fields.text("subject").contains(".LEADER.STEPDOWN.")
        ? StreamLeaders.Kind.TRANSFER
        : StreamLeaders.Kind.ORDINARY;
  }

  private static boolean definesConsumer(JsonObject fields) {
    return DEFINING.stream().anyMatch(fields.text("subject")::startsWith);
  }

  /** A deletion is confirmed without a slow server, where the name would still be in use. */
  private CompletionStage<Map<String, Object>> restoreHere(JsonObject fields) {
    String subject = fields.text("subject");
    String stream = subject.substring(subject.lastIndexOf('.') + 1);
    return cluster
        .awaitDeletion(new StreamId(fields.text("account"), stream))
        .thenCompose(deleted -> forwarded(fields, local));
  }

  /** Answers for another server, in whose queue the request has waited already. */
  private CompletionStage<Map<String, Object>> forwarded(JsonObject fields, Responder responder) {
    ApiRequest request =
        new ApiRequest(
            fields.text("subject"),
            null,
            fields.text("headers"),
            fields.text("body"),
            fields.has(MAX_STALL) ? fields.number(MAX_STALL) : MAX_STALL_MILLIS,
            fields.number(ROOM, LargeAnswers.SMALL));
    Function<ApiRequest, CompletionStage<Map<String, Object>>> attempt =
        sized -> forwarded(fields, sized, responder);
    if (responder instanceof LocalResponder && request.subject().startsWith("STREAM.MSG.GET.")) {
      return fields.has(ROOM) ? large.once(request, attempt) : large.run(request, attempt);
    }
    // It may wait for a get, so it must not hold the heap which that needs.
    return attempt.apply(fields.has(ROOM) ? request : request.withRoom(Integer.MAX_VALUE));
  }

  /** Waits for room to send an answer, but not after its caller has given up. */
  private CompletionStage<Reply> admitted(Reply reply, String caller) {
    CompletableFuture<Reply> admitted = new CompletableFuture<>();
    Deadline deadline = cluster.environment().requestDeadline();
    admission.complete(
        admitted,
        reply,
        reply.extras().data().length,
        () -> {
          ErrorCode.CLUSTER_NOT_AVAILABLE.when(deadline.isOver());
          return cluster.calls().isCongested(caller);
        });
    return admitted;
  }

  private CompletionStage<Map<String, Object>> forwarded(
      JsonObject fields, ApiRequest request, Responder responder) {
    return resolve(fields.text("account"))
        .thenComposeAsync(
            account -> {
              ApiRequest limited =
                  accounts.limited(account, request, fields.flag(ReadLimit.APPLIED));
              Endpoints.Match found =
                  responder
                      .find(account, request.subject())
                      .orElseThrow(ErrorCode.REQUIRED_API_LEVEL::exception);
              return responder instanceof LocalResponder here
                  ? here.answer(account, limited, found, this)
                  : responder.answer(account, limited, found);
            },
            local.executor())
        .thenCompose(reply -> admitted(reply, fields.text(CALLER)))
        .thenApply(
            reply -> {
              reply.extras().sent();
              return Map.of(
                  "response",
                  fields.has(ROOM) ? reply.response() : reply.whole(),
                  PeerCalls.ATTACHMENT,
                  fields.has(ROOM) ? reply.extras().data() : new byte[0],
                  "headers",
                  reply.extras().headers(),
                  ROUTINE,
                  reply.extras().isRoutine());
            });
  }

  ControlThread control() {
    return cluster.control();
  }

  /**
   * An account that may have had no client on this server yet. The server has it a moment before
   * the API is told.
   */
  CompletionStage<ApiAccount> resolve(String name) {
    return cluster
        .resolve(name, () -> accounts.get(name) != null)
        .thenApply(
            known ->
                Optional.ofNullable(accounts.get(name))
                    .orElseThrow(ErrorCode.NOT_ENABLED_FOR_ACCOUNT::exception));
  }

  /**
   * Holds an answer until this server knows the new subscriptions. Else the client's next request
   * could find no responders.
   */
  private CompletionStage<Reply> onceReachable(ApiAccount account, Reply reply) {
    List<String> subjects = subscribed(JsonObject.read(reply.response()));
    if (subjects.isEmpty()) {
      return CompletableFuture.completedStage(reply);
    }
    return cluster
        .control()
        .await(
            () -> subjects.stream().allMatch(account.client()::hasInterest),
            cluster.environment().deadline(LONGEST_INTEREST))
        .thenApply(known -> reply);
  }

  private static List<String> subscribed(JsonObject response) {
    JsonObject config = response.object("config");
    if (!response.has("stream_name") && config.object("metadata").has(Standby.KEY)) {
      return List.of(StandbyIntake.SUBJECT + config.text("name"));
    }
    List<String> subjects = new ArrayList<>();
    config
        .texts("subjects")
        .forEach(subject -> subjects.add(subject.replaceAll("(?<=^|\\.)[*>](?=\\.|$)", "_")));
    if (config.flag("allow_direct")) {
      subjects.add(ApiSubjects.PREFIX + "DIRECT.GET." + config.text("name") + "._");
    }
    if (response.has("stream_name") && !config.has("deliver_subject")) {
      subjects.add(
          ApiSubjects.PREFIX
              + "CONSUMER.MSG.NEXT."
              + response.text("stream_name")
              + '.'
              + response.text("name"));
    }
    if (response.has("deliver_subject")) {
      subjects.add(response.text("deliver_subject"));
    }
    return subjects;
  }
}
