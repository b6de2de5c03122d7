package io.natrium.mqtt.account;

import io.natrium.mqtt.codec.ReasonCode;
import io.natrium.mqtt.message.Sender;
import io.natrium.mqtt.options.MqttOptions;
import io.natrium.mqtt.retained.RetainedMessages;
import io.natrium.mqtt.stream.ApplicationStreams;
import io.natrium.mqtt.stream.LoopPublisher;
import io.natrium.mqtt.stream.MqttStreams;
import io.natrium.mqtt.stream.Requests;
import io.natrium.mqtt.stream.StreamApi;
import io.natrium.spi.memory.HeapMeter;
import io.natrium.spi.session.InternalClient;
import io.natrium.spi.session.Sessions;
import io.natrium.spi.subject.AccountHash;
import io.natrium.spi.transport.IoLoop;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/** What the MQTT clients of one account share. Thread: any. */
public final class MqttAccount {
  private static final String ADVISORY = "$JS.EVENT.ADVISORY.STREAM.";

  private final String name;
  private final InternalClient client;
  private final InternalClient onBehalf;
  private final Supplier<MqttOptions> options;
  private final Executor thread;
  private final Requests requests;
  private final StreamApi api;
  private final RetainedMessages retained;
  private final ApplicationStreams applicationStreams;
  private final Wills wills;
  private final SharedGroups groups;
  private final ClientIdentifiers identifiers;
  private final OrphanedSessions orphans;
  private final Map<IoLoop, LoopPublisher> publishers = new ConcurrentHashMap<>();
  private final AtomicReference<CompletableFuture<String>> ready = new AtomicReference<>();

  /**
   * Makes it; the first client opens its streams.
   *
   * @param server what tells this server from others in subjects
   */
  MqttAccount(
      String name,
      String server,
      Sessions sessions,
      Supplier<MqttOptions> options,
      HeapMeter willsHeap,
      ScheduledExecutorService thread) {
    this.name = name;
    client = sessions.internal(name, "mqtt");
    onBehalf = sessions.onBehalf(name, "mqtt");
    this.options = options;
    this.thread = thread;
    String domain = options.get().sessions().domain();
    requests = new Requests(client, newInbox(), thread);
    api = new StreamApi(requests, domain, this::timeout);
    retained = new RetainedMessages(onBehalf, api, server, thread);
    applicationStreams = new ApplicationStreams(api);
    groups = new SharedGroups(api, options);
    wills = new Wills(client, onBehalf, api, retained, willsHeap, thread);
    identifiers = new ClientIdentifiers(onBehalf, requests, wills, server, thread);
    orphans = new OrphanedSessions(this, options, thread);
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
    return "$MQTT.JSA." + AccountHash.of(UUID.randomUUID().toString());
  }

  private Duration timeout() {
    return options.get().sessions().apiTimeout();
  }

  private void onStreamEvent(String event, String stream) {
    if (event.equals("DELETED.") && MqttStreams.isOwn(stream)) {
      checkStreamsAgain();
      retained.close();
      identifiers.evictAll(ReasonCode.UNSPECIFIED_ERROR);
    } else {
      applicationStreams.onChanged(stream);
    }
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

  /** The wills of its clients. */
  public Wills wills() {
    return wills;
  }

  /** The retained messages. */
  public RetainedMessages retained() {
    return retained;
  }

  /** The streams that store messages of NATS publishers. */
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

  private CompletionStage<String> open() {
    MqttOptions.Sessions now = options.get().sessions();
    return new MqttStreams(api, now.replicas())
        .open()
        .thenComposeAsync(
            messages ->
                retained
                    .open()
                    .thenCombine(
                        applicationStreams.load(),
                        (indexed, listed) -> Sender.home(name, messages.text("created"))),
            thread)
        .thenApplyAsync(
            home -> {
              identifiers.listen();
              orphans.search();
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
        first -> new LoopPublisher(client, newInbox(), loop, this::timeout, requests::domain));
  }

  /** Does what is due. Thread: the plugin's. */
  void onTime() {
    requests.expire();
    retained.onTime();
    orphans.onTime();
    if (identifiers.size() > 0) {
      applicationStreams.retry();
    }
  }

  /** Ends all connections and publishes all wills. */
  CompletionStage<Void> close() {
    requests.listen();
    return identifiers
        .evictAll(ReasonCode.SERVER_SHUTTING_DOWN)
        .thenCompose(gone -> wills.publishDelayed());
  }

  /** The account is gone. */
  void abandon() {
    client.close();
    onBehalf.close();
    identifiers.evictAll(ReasonCode.NOT_AUTHORIZED);
  }
}
