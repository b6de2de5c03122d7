package io.natrium.jetstream.api;

import io.natrium.jetstream.api.Endpoint.Lane;
import io.natrium.jetstream.archive.Archiving;
import io.natrium.jetstream.backup.BackupWorkers;
import io.natrium.jetstream.cluster.GroupJson;
import io.natrium.jetstream.cluster.JetStreamCluster;
import io.natrium.jetstream.config.ErrorCode;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.consumer.ConsumerDirectory.Address;
import io.natrium.jetstream.heap.CappedHeap;
import io.natrium.jetstream.heap.CountedHeap;
import io.natrium.jetstream.messages.StallError;
import io.natrium.jetstream.options.JetStreamOptions;
import io.natrium.jetstream.shard.OpenResults;
import io.natrium.jetstream.time.Monotonic;
import io.natrium.spi.Registration;
import io.natrium.spi.account.Accounts;
import io.natrium.spi.account.ReadLimit;
import io.natrium.spi.audit.Audit;
import io.natrium.spi.link.Advertisement;
import io.natrium.spi.memory.MemoryBudget;
import io.natrium.spi.monitor.Monitoring;
import io.natrium.spi.plugin.PluginContext;
import io.natrium.spi.plugin.ServerIdentity;
import io.natrium.spi.session.InternalClient;
import io.natrium.spi.session.LastingSink;
import io.natrium.spi.session.MessageSink;
import io.natrium.spi.session.Sessions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers the requests of all accounts. They come on the threads of publishers, wait in a queue,
 * and are answered on an executor. Thread: any.
 */
public final class JetStreamApi {

  /** What accounts have on this server. Thread: any. */
  public interface Hosted {
    /** What keeps old messages in archives. */
    Archiving archiving();

    /** The configuration that begins behind a stream of that name which this server has lost. */
    StreamConfig succeeding(String account, StreamConfig config);

    /** Empty if the account may not use JetStream. */
    Optional<JetStreamAccount> served(String account);

    /** What the store has of an account, also of one that was removed. It has no limits. */
    JetStreamAccount stored(String account);
  }

  /** A request in the queue, whose reply subject is one of the account {@code via}. */
  private record Queued(
      JetStreamApi api,
      ApiAccount account,
      ApiRequest request,
      Endpoints.Match found,
      ApiAccount via)
      implements Supplier<CompletionStage<?>> {

    @Override
    public CompletionStage<?> get() {
      return api.answer(this);
    }

    Queued with(ApiRequest changed) {
      return new Queued(api, account, changed, found, via);
    }
  }

  private static final Logger LOG = LoggerFactory.getLogger(JetStreamApi.class);

  /** For about so long a get waits for a stalled archive, with its time in the queue. */
  private static final long MAX_STALL_MILLIS = 60_000;

  /** Below the five seconds for which the clients of the other gets usually wait. */
  private static final long MAX_HOLD_NANOS = TimeUnit.SECONDS.toNanos(3);

  /** Begins the name of an account's side queue for heap. No archive has such a name. */
  private static final String LARGE_ANSWERS = "large answers ";

  private final ServerIdentity server;
  private final Sessions sessions;
  private final ScheduledExecutorService executor;
  private final LargeAnswers large;
  private final SendAdmission admission;
  private final ExecutorService sorter;
  private final BackupWorkers backups;

  private final Supplier<JetStreamOptions> options;
  private final ApiAccounts accounts;
  private final Map<Address, String> troubled;
  private final ApiQueue<Queued> queue;
  private final OpenResults replies = new OpenResults();
  private final Optional<JetStreamCluster> cluster;
  private final Responder responder;
  private final ApiAudit audit;
  private final ChangeAudit changes;

  /** Dropped requests of which the log and the advisory have yet to tell. */
  private final AtomicInteger untold = new AtomicInteger();

  /** Null unless the server is in a cluster. */
  private volatile SystemRequests systemRequests;

  /**
   * Makes the API.
   *
   * @param executor runs what takes no longer than writing an answer; ends with the API
   * @param sorter sorts the subjects of listings; ends with the API
   * @param backups runs backups and restores of streams, which block
   * @param options in force; the domain stays the same
   * @param maxPayload that of the server, which no audit event exceeds
   * @param hosted gives an account's streams and consumers
   * @param troubled what is wrong with consumers at each moment
   * @param cluster empty for a server that stands alone
   * @param observers get the changes; empty in a sandbox, whose changes are not logged either
   */
  public JetStreamApi(
      ServerIdentity server,
      Sessions sessions,
      ScheduledExecutorService executor,
      ExecutorService sorter,
      MemoryBudget memory,
      BackupWorkers backups,
      Supplier<JetStreamOptions> options,
      IntSupplier maxPayload,
      Hosted hosted,
      Map<Address, String> troubled,
      Optional<JetStreamCluster> cluster,
      Optional<Audit> observers) {
    changes = new ChangeAudit(observers);
    this.cluster = cluster;
    Optional<GroupJson> groups = cluster.map(JetStreamCluster::json);
    this.server = server;
    this.troubled = troubled;
    this.sessions = sessions;
    this.executor = executor;
    this.sorter = sorter;
    this.backups = backups;

    this.options = options;
    this.accounts = new ApiAccounts(hosted::served);
    audit = new ApiAudit(server.name(), accounts, maxPayload);
    cluster.ifPresent(all -> all.usage().countRequestsWith(accounts::counts));
    large = new LargeAnswers(CountedHeap.API_ANSWERS, memory, executor);
    admission = new SendAdmission(sessions::hasRoomToSend, executor);
    this.queue = new ApiQueue<>(executor, memory);
    // A timer keeps its thread, for whose start the loop of a request must not wait.
    executor.schedule(() -> {}, Long.MAX_VALUE, TimeUnit.DAYS);
    List<Endpoint> all = new ArrayList<>(AccountEndpoints.all());
    StreamInfoJson streams = new StreamInfoJson(server, options.get().domain(), groups);
    ErasureEndpoints erasures = new ErasureEndpoints(server.name(), cluster);
    all.addAll(erasures.all());
    StreamEndpoints ofStreams =
        new StreamEndpoints(
            streams,
            cluster.isEmpty() ? Optional.of(accounts) : Optional.empty(),
            hosted,
            erasures,
            sorter,
            CappedHeap.LISTING.of(memory.total()));
    all.addAll(ofStreams.all());
    all.addAll(new BackupEndpoints(streams, ofStreams::rules, backups, memory, changes).all());
    all.addAll(MessageEndpoints.all());
    all.addAll(new StandbyEndpoints(ofStreams::rules, cluster).all());
    all.addAll(new ConsumerEndpoints(new ConsumerInfoJson(server, options, groups)).all());
    all.add(new ResendEndpoint(this::responder, executor).endpoint());
    LocalResponder alone =
        new LocalResponder(new Endpoints(all), hosted::served, options, executor);
    this.responder =
        cluster.isEmpty()
            ? new StandaloneResponder(accounts, hosted::stored, alone)
            : new ClusterResponder(
                cluster.get(), accounts, alone, streams, hosted.archiving(), memory, admission);
  }

  private Responder responder() {
    return responder;
  }

  /**
   * Takes the requests of all accounts and those to come, describes JetStream in monitoring, and
   * tells clients that the server has it. Thread: the plugin's control thread.
   *
   * @return ends all that
   */
  public Registration serve(PluginContext context, StoreDisk disk) {
    List<Registration> registrations = new ArrayList<>(offer(context.accounts()));
    JetStreamDocument document =
        new JetStreamDocument(server, options, accounts, queue, disk, cluster);
    disk.announce(options.get().limits());
    Monitoring monitoring = context.monitoring();
    registrations.add(monitoring.register(document));
    registrations.add(monitoring.register(document.streamList()));
    registrations.add(monitoring.describe("jetstream", document::describe));
    registrations.add(monitoring.describe("statsz.jetstream", document::describeStatistics));
    registrations.addAll(queue.describeIn(monitoring));
    registrations.add(
        monitoring.describeAccounts(
            "jetstream_enabled",
            (account, out) -> out.value(accounts.served(account).isPresent())));
    registrations.add(monitoring.health("jetstream", new JetStreamHealth(accounts, troubled)));
    registrations.add(monitoring.health("disk", disk));
    registrations.add(context.links().advertise(Advertisement.jetStream(options.get().domain())));
    return () -> registrations.forEach(Registration::close);
  }

  /** Takes the requests that reach a client, for an account that the server does not have. */
  public void serve(String account, InternalClient client) {
    client.subscribe(ApiSubjects.PREFIX + '>', null, sink(account, ApiSubjects.PREFIX.length()));
  }

  /** Frees the clients of an account if the change has removed it. */
  public void onAccountChanged(String account) {
    accounts.changed(account);
  }

  private List<Registration> offer(Accounts inServer) {
    accounts.systemIs(inServer.system());
    accounts.specifyBy(inServer);
    ApiSubjects subjects = new ApiSubjects(inServer);
    subjects.offer(this::sink);
    String domain = options.get().domain();
    if (!domain.isEmpty()) {
      subjects.offer(domain, this::sinkOfDomain, accounts::get);
    }
    if (responder instanceof ClusterResponder clustered) {
      ApiAccount system = accounts.system().orElseThrow();
      systemRequests = new SystemRequests(system.requester(), clustered.control());
      serveLent(clustered, system, ApiSubjects.PREFIX);
      if (!domain.isEmpty()) {
        serveLent(clustered, system, "$JS." + domain + ".API.");
      }
    }
    return subjects.offers();
  }

  /**
   * A server without JetStream, or of another domain, passes the requests of its clients on in the
   * system account.
   */
  private void serveLent(ClusterResponder clustered, ApiAccount system, String prefix) {
    system
        .client()
        .subscribe(
            prefix + '>',
            "natrium",
            new LastingSink(
                message ->
                    takeLent(
                        clustered,
                        system,
                        ApiRequest.of(message, prefix.length()).withActorOfClient())));
  }

  private void takeLent(ClusterResponder clustered, ApiAccount system, ApiRequest request) {
    if (request.isForeignTo(system.name())) {
      boolean isChecked = Boolean.TRUE.equals(request.client().members().get(ReadLimit.APPLIED));
      clustered
          .resolve(request.origin())
          .whenComplete(
              (account, failure) -> {
                if (failure == null) {
                  take(account, accounts.limited(account, request, isChecked), system);
                } else {
                  responder
                      .find(system, request.subject())
                      .map(found -> new Queued(this, system, request, found, system))
                      .ifPresent(unknown -> refuse(system, List.of(unknown), failure));
                }
              });
    } else {
      systemRequests.ifUnclaimed(request, () -> take(system, request, system));
    }
  }

  /**
   * Answers a request of the server itself, which no mapping, import or link can take elsewhere. A
   * rejection fails the future.
   *
   * @param subject of an endpoint, without the prefix
   */
  public CompletableFuture<String> ask(String account, String subject, String body) {
    CompletableFuture<String> result = replies.add();
    if (!result.isDone()) {
      CompletableFuture.completedStage(new ApiRequest(subject, null, "", body, 0))
          .thenComposeAsync(
              request -> {
                ApiAccount own = accounts.get(account);
                ErrorCode.NOT_ENABLED_FOR_ACCOUNT.when(own == null);
                Endpoints.Match found = responder.find(own, subject).orElseThrow();
                return large.run(
                    request, sized -> responder.answer(own, sized, found).thenApply(Reply::whole));
              },
              executor)
          .thenApply(result::complete)
          .exceptionally(result::completeExceptionally);
    }
    return result;
  }

  /** Completes when the requests that came before a pause have their answers. */
  public CompletionStage<Void> whenIdle() {
    return queue.whenIdle();
  }

  /** Tells those who still wait that JetStream is unavailable; completes when they are told. */
  public CompletionStage<Void> dismiss() {
    try {
      // Behind the answers that are being written.
      executor.execute(() -> replies.fail(ErrorCode.CLUSTER_NOT_AVAILABLE.exception()));
    } catch (RejectedExecutionException stopped) {
      LOG.debug("JetStream API has stopped before its store", stopped);
    }
    return queue.whenIdle().completeOnTimeout(null, 1, TimeUnit.SECONDS);
  }

  /** Frees what it has in the accounts. It answers nothing any more. */
  public void close() {
    accounts.all().forEach(ApiAccount::close);
    backups.threads().shutdownNow();
    sorter.shutdown();
    executor.shutdown();
  }

  /** What takes the requests of an account that has just been added. */
  MessageSink sink(String name, int prefix) {
    accounts.add(new ApiAccount(name, options.get().domain(), sessions, executor));
    return sinkOfDomain(name, prefix);
  }

  private MessageSink sinkOfDomain(String name, int prefix) {
    return message -> {
      ApiAccount account = accounts.get(name);
      ApiRequest request = ApiRequest.of(message, prefix);
      if (systemRequests != null && accounts.isSystem(account) && !request.isForeignTo(name)) {
        systemRequests.claim(request);
      }
      take(account, request, account);
    };
  }

  /** Queues a request whose reply subject is one of the account {@code via}. */
  private void take(ApiAccount account, ApiRequest request, ApiAccount via) {
    if (accounts.isSystem(account) && request.isForeignTo(account.name())) {
      return; // an import of the API does not give the rights of the system account
    }
    Optional<Endpoints.Match> match = responder.find(account, request.subject());
    if (match.isEmpty()) {
      return; // an import of another service may have put the same message on its way
    }
    Endpoints.Match found = match.get();
    Lane lane = found.endpoint().lane();
    JetStreamOptions now = options.get();
    int limit = lane == Lane.INFO ? now.infoQueueLimit() : now.requestQueueLimit();
    Queued queued = new Queued(this, account, request, found, via);
    Object stream = found.names().isEmpty() ? new Object() : found.names().get(0);
    List<Queued> dropped = queue.add(account.name(), stream, lane, limit, request.length(), queued);
    if (dropped.isEmpty()) {
      return;
    }
    Throwable full = ErrorCode.STREAM_TOO_MANY_REQUESTS.exception();
    dropped.stream()
        .collect(Collectors.groupingBy(Queued::via))
        .forEach((its, requests) -> refuse(its, requests, full));
    if (untold.getAndAdd(dropped.size()) == 0) {
      executor.execute(this::tellDropped);
    }
  }

  /**
   * Answers requests with an error on the thread of a publisher, so that a flood needs no memory.
   * That thread may hold the lock of an internal client, and must not wait for that of another.
   */
  private static void refuse(ApiAccount via, List<Queued> requests, Throwable why) {
    try (InternalClient client = via.open(true)) {
      for (Queued each : requests) {
        each.account().answered(true);
        if (each.request().reply() != null) {
          client.publish(Reply.error(each.found().endpoint(), why).to(each.request().reply()));
        }
      }
    }
  }

  /** Tells once of all that were dropped meanwhile, so that a flood makes no flood of tasks. */
  private void tellDropped() {
    int dropped = untold.getAndSet(0);
    LOG.warn("JetStream API queue limit reached, dropping {} requests", dropped);
    accounts
        .system()
        .ifPresent(
            system ->
                system
                    .advisories()
                    .tell(
                        "API.LIMIT_REACHED",
                        "api_limit_reached",
                        out -> {
                          out.name("server").value(server.name());
                          out.name("dropped").value(dropped);
                        }));
  }

  private CompletionStage<?> answer(Queued queued) {
    return large
        .once(queued.request(), sized -> attempt(queued))
        .exceptionally(
            failure -> {
              refuse(queued.via(), List.of(queued), failure);
              return null;
            });
  }

  /** On the executor. An answer is sent in the task that admits it, so the next one counts it. */
  private CompletionStage<Void> attempt(Queued queued) {
    ApiAccount account = queued.account();
    Endpoints.Match found = queued.found();
    CompletableFuture<Reply> result = replies.add();
    if (!result.isDone()) {
      CompletableFuture.completedStage(queued.request())
          .thenApply(
              taken -> accounts.limited(account, taken, !taken.mayBeRelayedRead(found.endpoint())))
          .thenCompose(taken -> responder.answer(account, taken, found))
          .whenCompleteAsync(
              (reply, failure) -> {
                if (failure == null) {
                  admission.complete(result, reply, reply.encodedLength(), congestion(queued));
                } else {
                  result.completeExceptionally(failure);
                }
              },
              executor);
    }
    return result
        .thenApply(Optional::of)
        .exceptionally(failure -> requeueOrReject(queued, failure))
        .thenAccept(reply -> reply.ifPresent(known -> send(queued, known)));
  }

  /** Whether an answer waits for its link. It fails if that keeps heap from others for too long. */
  private BooleanSupplier congestion(Queued queued) {
    ApiRequest request = queued.request();
    long start = Monotonic.nanos();
    return () -> {
      boolean isCongested = request.reply() != null && queued.via().isCongested(request.reply());
      ErrorCode.STREAM_TOO_MANY_REQUESTS.when(
          isCongested
              && request.room() > LargeAnswers.SMALL
              && Monotonic.nanos() - start > MAX_HOLD_NANOS
              && large.hasWaiters());
      return isCongested;
    };
  }

  /**
   * The answer after a failure. It is empty for a request that has to wait for heap or for a
   * stalled archive, which it does in a side queue, so that it holds up no others of its stream.
   */
  private Optional<Reply> requeueOrReject(Queued queued, Throwable failure) {
    ApiRequest request = queued.request();
    Endpoint endpoint = queued.found().endpoint();
    OptionalLong size = LargeAnswers.sizeIn(failure);
    Optional<String> archive = StallError.archiveOf(failure);
    boolean waits;
    if (size.isPresent()) {
      waits =
          queue.addStalled(
              LARGE_ANSWERS + queued.account().name(),
              request.length(),
              large.fractionOf(size.getAsLong()),
              queued.with(request.withRoom(size.getAsLong())));
    } else if (archive.isPresent()
        && request.maxStallMillis() == 0
        && endpoint.type().equals(MessageEndpoints.GET_TYPE)) {
      long start = Monotonic.nanos();
      Supplier<CompletionStage<?>> again =
          () -> {
            long left = MAX_STALL_MILLIS - TimeUnit.NANOSECONDS.toMillis(Monotonic.nanos() - start);
            return answer(
                queued.with(request.withRoom(LargeAnswers.SMALL).withMaxStall(Math.max(1, left))));
          };
      waits = queue.addStalled(archive.get(), request.length(), 0, again);
    } else {
      return Optional.of(Reply.error(endpoint, failure));
    }
    return waits
        ? Optional.empty()
        : Optional.of(Reply.error(endpoint, ErrorCode.STREAM_TOO_MANY_REQUESTS.exception()));
  }

  private void send(Queued queued, Reply reply) {
    ApiAccount account = queued.account();
    ApiRequest request = queued.request();
    Endpoints.Match found = queued.found();
    changes.answered(account.name(), request, found, reply);
    account.answered(reply.isError());
    if (request.reply() != null) {
      queued.via().client().publish(reply.to(request.reply()));
    }
    try {
      audit.tell(account, request, found.endpoint(), reply);
      reply.extras().sent();
    } catch (RuntimeException failure) { // the client must not get a second answer
      LOG.warn("JetStream API cannot finish {}", request.subject(), failure);
    }
  }
}
