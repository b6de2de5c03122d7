package io.natrium.jetstream.api;

import io.natrium.jetstream.cluster.ApiCounts;
import io.natrium.jetstream.cluster.GroupJson;
import io.natrium.jetstream.cluster.JetStreamCluster;
import io.natrium.jetstream.config.AccountLimits;
import io.natrium.jetstream.config.BatchLimits;
import io.natrium.jetstream.config.ServerLimits;
import io.natrium.jetstream.config.Storage;
import io.natrium.jetstream.config.StreamConfigJson;
import io.natrium.jetstream.config.Versions;
import io.natrium.jetstream.consumer.AccountConsumers;
import io.natrium.jetstream.consumer.info.ConsumerInfo;
import io.natrium.jetstream.messages.StreamInfo;
import io.natrium.jetstream.messages.VersionCounts;
import io.natrium.jetstream.meta.StreamId;
import io.natrium.jetstream.options.JetStreamOptions;
import io.natrium.jetstream.stream.AccountStreams;
import io.natrium.jetstream.time.WallClock;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.monitor.BadMonitorRequest;
import io.natrium.spi.monitor.MonitorEndpoint;
import io.natrium.spi.monitor.MonitorRequest;
import io.natrium.spi.plugin.ServerIdentity;
import io.natrium.spi.wire.Quoted;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Documents about JetStream ({@code JSZ}, and its part of {@code VARZ}). Thread: any that may wait
 * for the streams.
 */
final class JetStreamDocument implements MonitorEndpoint {

  private static final int ACCOUNTS = 1_024;
  private static final long PATIENCE_SECONDS = 5;

  /**
   * Asks for only those parts of configurations that metrics show; tenants set the others' size.
   */
  private static final String BRIEF = "brief_config";

  /** Shown beside {@code sync_always}, as nats-server does. */
  private static final Duration SYNC_INTERVAL = Duration.ofMinutes(2);

  private final ServerIdentity server;
  private final Supplier<JetStreamOptions> options;
  private final ApiAccounts accounts;
  private final ApiQueue<?> queue;
  private final StoreDisk disk;
  private final Optional<JetStreamCluster> cluster;
  private final Optional<GroupJson> groups;
  private final StreamInfoJson streams;
  private final ConsumerInfoJson consumers;

  JetStreamDocument(
      ServerIdentity server,
      Supplier<JetStreamOptions> options,
      ApiAccounts accounts,
      ApiQueue<?> queue,
      StoreDisk disk,
      Optional<JetStreamCluster> cluster) {
    this.cluster = cluster;
    this.groups = cluster.map(all -> all.json().asSeenHere());
    this.server = server;
    this.options = options;
    this.accounts = accounts;
    this.queue = queue;
    this.disk = disk;
    this.streams = new StreamInfoJson(server, options.get().domain(), groups);
    this.consumers = new ConsumerInfoJson(server, options, groups).withDelay();
  }

  @Override
  public String name() {
    return "JSZ";
  }

  /** The document that pages through streams. */
  MonitorEndpoint streamList() {
    Optional<GroupJson> asInApi = cluster.map(JetStreamCluster::json);
    return new StreamsDocument(
        accounts,
        asInApi,
        new StreamInfoJson(server, options.get().domain(), asInApi),
        new ConsumerInfoJson(server, options, asInApi).withDelay());
  }

  /** An account with all its streams at one moment. */
  private record Snapshot(ApiAccount account, JetStreamAccount served, List<StreamInfo> streams) {}

  private Map<String, Snapshot> snapshots() {
    Map<String, Snapshot> all = new TreeMap<>();
    for (ApiAccount account : accounts.all()) {
      accounts
          .served(account.name())
          .ifPresent(
              served -> all.put(account.name(), new Snapshot(account, served, infos(served))));
    }
    return all;
  }

  private Snapshot snapshot(String name) {
    ApiAccount account = accounts.get(name);
    String why = account == null ? " not found" : " not jetstream enabled";
    return Optional.ofNullable(account)
        .flatMap(known -> accounts.served(name))
        .map(served -> new Snapshot(account, served, infos(served)))
        .orElseThrow(() -> new BadMonitorRequest("account " + Quoted.of(name) + why));
  }

  private static List<StreamInfo> infos(JetStreamAccount served) {
    AccountStreams streams = served.streams();
    List<CompletionStage<StreamInfo>> asked = streams.names().stream().map(streams::info).toList();
    return asked.stream().flatMap(info -> answer(info).stream()).toList();
  }

  /** What the streams answer in time. One that has been deleted meanwhile is left out. */
  static <T> Optional<T> answer(CompletionStage<T> stage) {
    CompletableFuture<T> future =
        stage
            .toCompletableFuture()
            .copy()
            .completeOnTimeout(null, PATIENCE_SECONDS, TimeUnit.SECONDS);
    return Optional.ofNullable(future.exceptionally(gone -> null).join());
  }

  @Override
  public void answer(MonitorRequest request, JsonOut out) {
    if (request.flag(MonitorRequest.ACCOUNT_ALONE)) {
      account(snapshot(request.text("account")), request, out);
      return;
    }
    if (request.flag("leader_only") && groups.filter(json -> !json.leadsMeta()).isPresent()) {
      return; // the meta leader alone answers
    }
    Map<String, Snapshot> all = snapshots();
    List<StreamInfo> everything =
        all.values().stream().flatMap(one -> one.streams().stream()).toList();
    out.beginObject();
    usage(out);
    out.name("server_id").value(server.id()).name("now").value(WallClock.instant().toString());
    config(out);
    limits(out);
    long consumers = everything.stream().mapToLong(s -> s.state().consumers()).sum();
    List<StreamInfo> led =
        all.values().stream()
            .filter(one -> request.flag("raft") || groups.isPresent())
            .flatMap(one -> one.streams().stream().filter(stream -> leads(one, stream)))
            .toList();
    out.name("streams").value(everything.size());
    out.optional("streams_leader", led.size());
    out.name("consumers").value(consumers);
    out.optional("consumers_leader", led.stream().mapToLong(s -> s.state().consumers()).sum());
    out.name("messages").value(everything.stream().mapToLong(s -> s.state().messages()).sum());
    out.name("bytes").value(everything.stream().mapToLong(s -> s.state().bytes()).sum());
    groups.ifPresent(json -> meta(json, false, out.name("meta_cluster")));
    List<Snapshot> shown = chosen(request, all);
    if (!shown.isEmpty()) {
      out.name("account_details").beginArray();
      shown.forEach(one -> account(one, request, out));
      out.endArray();
    }
    out.name("total").value(all.size()).endObject();
  }

  /** A server alone leads all that it has. */
  private boolean leads(Snapshot one, StreamInfo stream) {
    return groups
        .map(json -> json.leads(new StreamId(one.account().name(), stream.config().name())))
        .orElse(true);
  }

  private static List<Snapshot> chosen(MonitorRequest request, Map<String, Snapshot> all) {
    String name =
        Stream.of("acc", "account")
            .map(request::text)
            .filter(text -> !text.isEmpty())
            .findFirst()
            .orElse("");
    if (all.containsKey(name)) {
      return List.of(all.get(name));
    }
    boolean list = request.flag("accounts") || name.isEmpty() && showsStreams(request);
    return list
        ? Page.of(List.copyOf(all.values()), request.offset(), request.limit(ACCOUNTS)).elements()
        : List.of();
  }

  private static boolean showsStreams(MonitorRequest request) {
    return request.flag("streams") || showsConsumers(request);
  }

  private static boolean showsConsumers(MonitorRequest request) {
    return request.flag("consumers") || request.flag("consumer");
  }

  /** Describes JetStream in the document about the server. */
  void describe(JsonOut out) {
    describe(false, out);
  }

  /** The same in {@code STATSZ}, where tools take every listed replica for the leader's word. */
  void describeStatistics(JsonOut out) {
    describe(true, out);
  }

  private void describe(boolean isBriefOnFollower, JsonOut out) {
    out.beginObject();
    config(out);
    out.name("stats").beginObject();
    usage(out);
    out.endObject();
    limits(out);
    groups.ifPresent(json -> meta(json, isBriefOnFollower && !json.leadsMeta(), out.name("meta")));
    disk.describe(out);
    out.endObject();
  }

  private void meta(GroupJson json, boolean isBrief, JsonOut out) {
    json.meta(isBrief, out.beginObject());
    long requests = queue.queued(Endpoint.Lane.REQUEST);
    long infos = queue.queued(Endpoint.Lane.INFO);
    out.name("pending").value(requests + infos).name("pending_requests").value(requests);
    out.name("pending_infos").value(infos).endObject();
  }

  private void usage(JsonOut out) {
    long memory = 0;
    long storage = 0;
    int serving = 0;
    ApiCounts requests = ApiCounts.NONE;
    for (ApiAccount account : accounts.all()) {
      requests = requests.plus(account.counts());
      Optional<JetStreamAccount> served = accounts.served(account.name());
      if (served.isPresent()) {
        AccountStreams.Usage usage = served.get().streams().usage();
        memory += usage.memory();
        storage += usage.storage();
        serving++;
      }
    }
    out.name("memory").value(memory).name("storage").value(storage);
    out.name("reserved_memory").value(accounts.applyAsLong(Storage.MEMORY));
    out.name("reserved_storage").value(accounts.applyAsLong(Storage.FILE));
    out.name("accounts")
        .value(serving)
        .name("ha_assets")
        .value(groups.map(GroupJson::groups).orElse(0L));
    api(Versions.LEVEL, requests, queue.inFlight(), out);
  }

  private static void api(int level, ApiCounts requests, int inFlight, JsonOut out) {
    out.name("api").beginObject().name("level").value(level).name("total").value(requests.total());
    out.name("errors").value(requests.errors()).optional("inflight", inFlight).endObject();
  }

  private void config(JsonOut out) {
    JetStreamOptions now = options.get();
    ServerLimits limits = now.limits();
    out.name("config").beginObject().name("max_memory").value(limits.maxMemory());
    out.name("max_storage").value(limits.maxStorage());
    out.name("store_dir").value(disk.folder().toString());
    boolean always = now.syncInterval().isZero();
    out.name("sync_interval").value((always ? SYNC_INTERVAL : now.syncInterval()).toNanos());
    out.optional("sync_always", always);
    out.optional("domain", now.domain()).name("compress_ok").value(true);
    out.optional("strict", now.strict()).endObject();
  }

  private void limits(JsonOut out) {
    ServerLimits limits = options.get().limits();
    out.name("limits").beginObject();
    out.optional("max_ack_pending", limits.maxAckPending());
    out.optional("max_request_batch", limits.maxRequestBatch());
    out.optional("max_duplicate_window", limits.duplicateWindow().toNanos());
    BatchLimits batches = limits.batches();
    out.optional("max_batch_inflight_per_stream", batches.maxInflightPerStream());
    out.optional("max_batch_inflight_total", batches.maxInflightTotal());
    out.optional("max_batch_size", batches.maxMsgs());
    out.optional("max_batch_timeout", batches.timeout().toNanos());
    out.name("default_max_consumers").value(limits.defaultMaxConsumers()).endObject();
  }

  private void account(Snapshot one, MonitorRequest request, JsonOut out) {
    String id = one.account().name();
    AccountStreams.Usage usage =
        cluster.map(all -> all.usage().bytes(id)).orElseGet(one.served().streams()::usage);
    out.beginObject().name("name").value(accounts.label(id)).name("id").value(id);
    out.name("memory").value(usage.memory()).name("storage").value(usage.storage());
    // As in nats-server these are the limits, without a sign: none is the largest number.
    AccountLimits limits =
        one.served().limits().tiers().isEmpty() ? one.served().limits() : AccountLimits.UNSET;
    out.name("reserved_memory").raw(Long.toUnsignedString(limits.maxMemory()));
    out.name("reserved_storage").raw(Long.toUnsignedString(limits.maxStorage()));
    out.name("accounts").value(0).name("ha_assets").value(0);
    ApiCounts elsewhere =
        cluster.map(all -> all.usage().requestsElsewhere(id)).orElse(ApiCounts.NONE);
    api(0, one.account().counts().plus(elsewhere), 0, out);
    if (showsStreams(request) && !one.streams().isEmpty()) {
      out.name("stream_detail").beginArray();
      one.streams().stream()
          .filter(stream -> !request.flag("stream_leader_only") || leads(one, stream))
          .forEach(stream -> stream(one, stream, request, out));
      out.endArray();
    }
    out.endObject();
  }

  private void stream(Snapshot one, StreamInfo stream, MonitorRequest request, JsonOut out) {
    String account = one.account().name();
    String name = stream.config().name();
    StreamId id = new StreamId(account, name);
    out.beginObject().name("name").value(name).name("created").value(stream.created().toString());
    streams.in(account).cluster(stream, out);
    if (request.flag("raft")) {
      groups.ifPresent(json -> out.optional("stream_raft_group", json.groupOf(id)));
    }
    if (request.flag(BRIEF)) {
      out.name("config").beginObject().name("max_msgs").value(stream.config().maxMsgs());
      out.name("discard").value(stream.config().discard().name().toLowerCase(Locale.ROOT));
      out.name("max_bytes").value(stream.config().maxBytes()).endObject();
    } else if (request.flag("config")) {
      StreamConfigJson.write(stream.config(), out.name("config"));
    }
    StreamInfoJson.state(stream.state(), StreamInfoJson.Details.NONE, out);
    stream.versions().ifPresent(counts -> versions(counts, out));
    if (request.flag("delays") && stream.state().consumers() > 0 && leads(one, stream)) {
      answer(one.served().consumers().survey(name, 0)).ifPresent(survey -> delays(survey, out));
    }
    if (leads(one, stream)) {
      StandbyAge.of(one.served().streams(), stream.config()).ifPresent(age -> age.write(out));
    }
    long most = request.number("max_consumers");
    if (showsConsumers(request) && (most <= 0 || stream.state().consumers() <= most)) {
      AccountConsumers here = one.served().consumers();
      List<ConsumerInfo> listed = asSeenHere(id, here.list(name));
      consumers("consumer_detail", account, listed, request, out);
      if (request.flag("raft") && !request.flag(BRIEF) && !listed.isEmpty()) {
        groups.ifPresent(json -> consumerGroups(json, id, listed, out));
      }
      if (request.flag("direct_consumer")) {
        consumers(
            "direct_consumer_detail", account, asSeenHere(id, here.listDirect(name)), request, out);
      }
    }
    if (!stream.config().isStandby()) { // whose sources have not started, and would look stalled
      StreamInfoJson.copied(stream, out);
    }
    out.endObject();
  }

  /**
   * Tools sum over servers, so a consumer shows once for each of its replicas, and its backlog
   * once.
   */
  private List<ConsumerInfo> asSeenHere(StreamId id, CompletionStage<List<ConsumerInfo>> asked) {
    List<ConsumerInfo> all = answer(asked).orElse(List.of());
    return groups
        .filter(json -> !json.leads(id))
        .map(
            json ->
                all.stream()
                    .filter(consumer -> json.holds(id, consumer))
                    .map(ConsumerInfo::withoutBacklog)
                    .toList())
        .orElse(all);
  }

  private static void consumerGroups(
      GroupJson json, StreamId id, List<ConsumerInfo> consumers, JsonOut out) {
    out.name("consumer_raft_groups").beginArray();
    for (ConsumerInfo consumer : consumers) {
      out.beginObject()
          .name("name")
          .value(consumer.name())
          .name("raft_group")
          .value(json.groupOf(id, consumer))
          .endObject();
    }
    out.endArray();
  }

  private static void delays(AccountConsumers.Survey survey, JsonOut out) {
    out.name("delays").beginObject().name("late").value(survey.late());
    out.name("at_risk").value(survey.atRisk()).name("losing").value(survey.losing()).endObject();
  }

  private static void versions(VersionCounts counts, JsonOut out) {
    out.name("object_versions").beginObject().name("limit").value(counts.limit());
    out.name("kept").value(counts.kept()).name("removed").value(counts.removed());
    out.name("restored").value(counts.restored()).name("refused").value(counts.refused());
    out.endObject();
  }

  private void consumers(
      String field, String account, List<ConsumerInfo> infos, MonitorRequest request, JsonOut out) {
    if (!infos.isEmpty()) {
      out.name(field).beginArray();
      for (ConsumerInfo info : infos) {
        if (request.flag(BRIEF)) {
          consumers.in(account).writeBrief(info, out);
        } else {
          consumers
              .in(account)
              .writeElement(info.withoutHeaderValues(), request.flag("config"), out);
        }
      }
      out.endArray();
    }
  }
}
