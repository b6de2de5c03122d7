package io.natrium.mqtt.account;

import io.natrium.mqtt.codec.ReasonCode;
import io.natrium.mqtt.group.SharedGroups;
import io.natrium.mqtt.message.Sender;
import io.natrium.mqtt.options.MqttOptions;
import io.natrium.mqtt.retained.RetainedMessages;
import io.natrium.mqtt.session.ServerProbe;
import io.natrium.mqtt.session.SessionRecord;
import io.natrium.mqtt.session.StoredSession;
import io.natrium.mqtt.session.SurvivingSessions;
import io.natrium.mqtt.stream.ApplicationStreams;
import io.natrium.mqtt.stream.InterestWatcher;
import io.natrium.mqtt.stream.LoopPublisher;
import io.natrium.mqtt.stream.MqttStreams;
import io.natrium.mqtt.stream.RejectedPublishes;
import io.natrium.mqtt.stream.Requests;
import io.natrium.mqtt.stream.StreamApi;
import io.natrium.mqtt.stream.StreamException;
import io.natrium.mqtt.stream.StreamPubAcks;
import io.natrium.mqtt.time.Monotonic;
import io.natrium.mqtt.will.WillHeap;
import io.natrium.mqtt.will.Wills;
import io.natrium.spi.session.InternalClient;
import io.natrium.spi.subject.AccountHash;
import io.natrium.spi.transport.IoLoop;
import io.natrium.spi.wire.Quoted;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What the MQTT clients of one account share. Thread: any. */
public final class MqttAccount {
  private static final Logger LOG = LoggerFactory.getLogger(MqttAccount.class);
  private static final String ADVISORY = "$JS.EVENT.ADVISORY.STREAM.";

  /** For how long a server that stops tries again to store the ends of its connections. */
  private static final Duration CLOSING = Duration.ofSeconds(1);

  /** The ways to the JetStream of the account. */
  record Clients(
      InternalClient own,
      InternalClient onBehalf,
      InterestWatcher watcher,
      RetainedMessages.LocalCount retainedCount,
      boolean isSandbox) {}

  private final String name;
  private final boolean isSandbox;
  private final InternalClient client;
  private final InternalClient onBehalf;
  private final Supplier<MqttOptions> options;
  private final BooleanSupplier isPatient;
  private final Executor thread;
  private final Requests requests;
  private final StreamApi api;
  private final RetainedMessages retained;
  private final ApplicationStreams applicationStreams;
  private final RejectedPublishes rejects;
  private final Wills wills;
  private final SharedGroups groups;
  private final QueueLimits queues;
  private final ClientIdentifiers identifiers;
  private final OrphanedSessions orphans;
  private final SessionWatch watch;
  private volatile boolean open = true;
  private volatile boolean hasLostMessages;
  private final Map<IoLoop, LoopPublisher> publishers = new ConcurrentHashMap<>();
  private final Map<IoLoop, StreamPubAcks> pubAcks = new ConcurrentHashMap<>();
  private final AtomicReference<CompletableFuture<String>> ready = new AtomicReference<>();

  /**
   * Makes it; the first client opens its streams.
   *
   * @param server what tells this server from others in subjects
   * @param isPatient whether requests to JetStream may wait beyond their timeout
   */
  MqttAccount(
      String name,
      String server,
      Clients clients,
      Supplier<MqttOptions> options,
      BooleanSupplier isPatient,
      AccountHeap heap,
      ScheduledExecutorService thread) {
    this.name = name;
    client = clients.own();
    onBehalf = clients.onBehalf();
    isSandbox = clients.isSandbox();
    this.options = options;
    this.isPatient = isPatient;
    this.thread = thread;
    String domain = options.get().sessions().domain();
    requests = new Requests(client, newInbox(), thread);
    api = new StreamApi(requests, domain, this::timeout);
    retained =
        new RetainedMessages(
            onBehalf, api, server, heap.retained(), clients.retainedCount(), thread);
    applicationStreams =
        new ApplicationStreams(
            api,
            clients.watcher(),
            thread,
            stream -> pubAcks.values().forEach(acks -> acks.onDeleted(stream)));
    rejects = new RejectedPublishes(api);
    groups = new SharedGroups(name, client, api, options, thread);
    queues = new QueueLimits(name, client, api, options, thread, isSandbox);
    wills = new Wills(client, onBehalf, api, retained, new WillHeap(heap.wills()), server, thread);
    identifiers = new ClientIdentifiers(onBehalf, requests, api, server, thread);
    watch = new SessionWatch(onBehalf, api, thread);
    SessionHolders holders = new SessionHolders(api, identifiers, watch, server, thread);
    orphans = new OrphanedSessions(this, watch, holders, thread);
    watch.add(holders);
    watch.add(orphans);
    watch.add(new GroupRecords(groups));
    watch.add(new TakenSessions(identifiers, new ServerProbe(api, server), thread));
    client.subscribe(
        "$MQTT.sub.subjects",
        null,
        notice -> {
          if (hasHadClient()) {
            applicationStreams.onNewSubjects(notice);
          }
        });
    for (String event : List.of("CREATED.", "UPDATED.", "DELETED.", "RESTORE_COMPLETE.")) {
      String prefix = ADVISORY + event;
      client.subscribe(
          prefix + '*',
          null,
          thread,
          advisory -> {
            if (requests.domain().isSenderOf(advisory)) {
              onStreamEvent(event, advisory.subject().substring(prefix.length()));
            }
          });
    }
  }

  private static String newInbox() {
    return "$MQTT.JSA." + newToken();
  }

  private static String newToken() {
    return AccountHash.of(UUID.randomUUID().toString());
  }

  private Duration timeout() {
    return options.get().sessions().apiTimeout();
  }

  private void onStreamEvent(String event, String stream) {
    if (event.equals("RESTORE_COMPLETE.")) {
      streams().onRestored(stream);
    }
    if (stream.equals(MqttStreams.MESSAGES)) {
      queues.onStreamChanged();
      if (event.equals("DELETED.")) {
        hasLostMessages = true;
      } else if (ready.get() != null) {
        checkStreamsIfClosed();
      }
    }
    if (event.equals("DELETED.") && MqttStreams.isOwn(stream)) {
      checkStreamsAgain();
      retained.close();
      if (stream.equals(MqttStreams.SESSIONS)) {
        stopWatching();
      }
      identifiers.evictAll(ReasonCode.UNSPECIFIED_ERROR);
    } else if (ready.get() != null || identifiers.size() > 0) {
      applicationStreams.onChanged(stream);
    }
  }

  /** The server that has created the stream may die, and a late update can close it again. */
  private void checkStreamsIfClosed() {
    api.request("STREAM.INFO." + MqttStreams.MESSAGES)
        .whenComplete(
            (info, failure) -> {
              if (failure != null) {
                LOG.debug("Unable to look at {}: {}", MqttStreams.MESSAGES, failure.toString());
              } else if (MqttStreams.isClosed(info)) {
                checkStreamsAgain();
              }
            });
  }

  /** Follows the sessions if the account has their streams. Thread: the plugin's. */
  void watch() {
    if (!isWatched()) {
      api.findSessions()
          .whenCompleteAsync(
              (found, failure) -> {
                if (failure == null) {
                  startWatching();
                } else {
                  LOG.debug(
                      "Found no MQTT sessions in account {}: {}",
                      Quoted.of(name),
                      StreamException.reasonOf(failure));
                }
              },
              thread);
    }
  }

  private void startWatching() {
    if (open) {
      identifiers.listen();
      watch.start();
    }
  }

  private void stopWatching() {
    watch.stop();
    orphans.forget();
  }

  boolean isWatched() {
    return watch.isRunning();
  }

  boolean hasHadClient() {
    return ready.get() != null;
  }

  /** False once the account is gone or the plugin stops. */
  boolean isOpen() {
    return open;
  }

  /** The name of the account. */
  public String name() {
    return name;
  }

  /** The sessions that no connection holds. */
  public OrphanedSessions orphans() {
    return orphans;
  }

  /** Reads a stored session of a watched account, and changes nothing. */
  public CompletionStage<Optional<StoredSession>> findSession(String clientId) {
    return new SessionRecord(api, AccountHash.of(clientId))
        .peek()
        .thenApply(found -> found.filter(session -> session.clientId().equals(clientId)));
  }

  /**
   * Closes a client of a watched account at any server, publishes its will and deletes its session.
   *
   * @return whether it had a stored session, or a connection to this server
   */
  public CompletionStage<Boolean> deleteSession(String clientId) {
    boolean connected = identifiers.occupant(clientId) != null;
    Caretaker caretaker = new Caretaker();
    CompletionStage<Boolean> deleted =
        identifiers
            .occupy(clientId, caretaker, ReasonCode.ADMINISTRATIVE_ACTION)
            .thenCompose(free -> findSession(clientId))
            .thenCompose(
                found ->
                    identifiers
                        .expel(clientId, found)
                        .thenCompose(gone -> deleteRecord(clientId))
                        .thenApply(done -> connected || found.isPresent()));
    return caretaker.leaveAfter(deleted, identifiers, clientId);
  }

  private CompletionStage<Boolean> deleteRecord(String clientId) {
    SessionRecord record = new SessionRecord(api, AccountHash.of(clientId));
    return record
        .load("", options.get().sessions())
        .thenCompose(
            found ->
                found
                    .filter(session -> session.clientId().equals(clientId))
                    .map(
                        session ->
                            identifiers
                                .warnHolder(record, session)
                                .thenCompose(warned -> wills.publishNow(record, session))
                                .thenCompose(published -> record.delete(session))
                                .thenApply(deleted -> true))
                    .orElseGet(() -> CompletableFuture.completedStage(false)));
  }

  /** A client of the account that lives inside the server. */
  public InternalClient client() {
    return client;
  }

  /** The JetStream of the account. */
  public StreamApi api() {
    return api;
  }

  /** The groups of shared subscriptions. */
  public SharedGroups groups() {
    return groups;
  }

  QueueLimits queues() {
    return queues;
  }

  /** The wills of its clients. */
  public Wills wills() {
    return wills;
  }

  /** The retained messages. */
  public RetainedMessages retained() {
    return retained;
  }

  /** The publishes that no stream will take. */
  public RejectedPublishes rejects() {
    return rejects;
  }

  /** The streams of applications. */
  public ApplicationStreams applicationStreams() {
    return applicationStreams;
  }

  /** Who uses which client identifier. */
  public ClientIdentifiers identifiers() {
    return identifiers;
  }

  /** Opens the streams, and gives the {@code home} of a {@link Sender}; fails without JetStream. */
  public CompletionStage<String> ready() {
    CompletableFuture<Void> begin = new CompletableFuture<>();
    CompletableFuture<String> fresh = begin.thenCompose(now -> open());
    CompletableFuture<String> current =
        ready.updateAndGet(
            known -> known == null || known.isCompletedExceptionally() ? fresh : known);
    if (current == fresh) {
      begin.complete(null);
    }
    return current;
  }

  private MqttStreams streams() {
    MqttOptions.Sessions now = options.get().sessions();
    SurvivingSessions survivors =
        new SurvivingSessions(name, api, now, shared -> groups.prepare(shared, false));
    return new MqttStreams(api, now.replicas(), survivors, isSandbox);
  }

  private CompletionStage<String> open() {
    return streams()
        .open(hasLostMessages)
        .thenComposeAsync(
            messages ->
                retained
                    .open()
                    .thenCombine(
                        applicationStreams.load().thenCombine(queues.apply(), (all, set) -> all),
                        (indexed, listed) -> Sender.home(name, messages.text("created"))),
            thread)
        .thenApplyAsync(
            home -> {
              startWatching();
              return home;
            },
            thread);
  }

  /** Has the next client look for the streams, which may be gone. */
  public void checkStreamsAgain() {
    ready.updateAndGet(known -> known == null || known.isDone() ? null : known);
  }

  /** The publisher of a loop. Thread: that loop. */
  public LoopPublisher publisher(IoLoop loop) {
    return publishers.computeIfAbsent(
        loop,
        first ->
            new LoopPublisher(
                client, newInbox(), loop, this::timeout, isPatient, requests::domain));
  }

  /** The inbox of a loop for the PubAcks of applications' streams. Thread: that loop. */
  public StreamPubAcks pubAcks(IoLoop loop) {
    return pubAcks.computeIfAbsent(
        loop, first -> new StreamPubAcks(client, newToken(), loop, this::timeout, isPatient));
  }

  /** Thread: the plugin's. */
  void expireRequests() {
    requests.expire();
  }

  /** Does what is due. Thread: the plugin's. */
  void onTime() {
    if (!isPatient.getAsBoolean()) {
      requests.expire();
    }
    if (!open) {
      return;
    }
    retained.onTime();
    if (isWatched() || (identifiers.size() > 0 && ready.get() != null)) {
      groups.onTime();
      queues.onTime();
    }
    watch.onTime();
    orphans.endDue();
    if (identifiers.size() > 0) {
      applicationStreams.onTime(Monotonic.nanos());
    }
  }

  /** Ends all connections. Wills with a delay stay in their records. */
  CompletionStage<Void> close() {
    stop(CLOSING);
    requests.listen();
    identifiers.listenWhileDraining();
    return identifiers.evictAll(ReasonCode.SERVER_SHUTTING_DOWN);
  }

  private void stop(Duration patience) {
    open = false;
    wills.closeAfter(patience);
    thread.execute(this::stopWatching);
  }

  /** The account is gone. */
  void abandon() {
    stop(Duration.ZERO);
    thread.execute(retained::abandon);
    applicationStreams.close();
    client.close();
    onBehalf.close();
    requests.cancelAll();
    identifiers.evictAll(ReasonCode.NOT_AUTHORIZED);
  }
}
