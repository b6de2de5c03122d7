package io.natrium.mqtt.account;

import io.natrium.mqtt.options.MqttOptions;
import io.natrium.mqtt.stream.MqttStreams;
import io.natrium.mqtt.time.MessageAges;
import io.natrium.spi.account.Accounts;
import io.natrium.spi.account.UserDirectory;
import io.natrium.spi.account.UserSpec;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.memory.HeapMeter;
import io.natrium.spi.memory.MemoryBudget;
import io.natrium.spi.plugin.PluginContext;
import io.natrium.spi.plugin.PluginReloads;
import io.natrium.spi.session.Sessions;
import io.natrium.spi.session.StreamCounts;
import io.natrium.spi.subject.AccountHash;
import io.natrium.spi.transport.IoLoop;
import io.natrium.spi.transport.TlsPolicy;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What the MQTT clients of the server share. Thread: any. */
public final class MqttAccounts {

  /** The greatest number of a topic alias. */
  public static final int MOST_ALIASES = 64;

  private static final Logger LOG = LoggerFactory.getLogger(MqttAccounts.class);
  private static final long TICK_MILLIS = 500;

  /** An account with its feeds, requests and subscriptions, beside its streams. */
  private static final int ACCOUNT_BYTES = 32 << 10;

  private final Sessions sessions;
  private final Accounts known;
  private final String server;
  private final ScheduledExecutorService thread;
  private final Supplier<MqttOptions> options;
  private final ConfiguredUserIndex configured = new ConfiguredUserIndex();
  private final Encoders encoders = new Encoders();
  private final WaitingPackets waiting;
  private final AccountHeap shares;
  private final long heap;
  private final HeapMeter clients;
  private final HeapMeter accountHeap;
  private final AccountDiscovery discovery;
  private volatile boolean draining;
  private final Map<IoLoop, LoopMemory> memories = new ConcurrentHashMap<>();
  private final Map<String, MqttAccount> byName = new ConcurrentHashMap<>();
  private volatile Optional<UserDirectory> directory = Optional.empty();
  private volatile boolean allowsNonTls;
  private volatile Optional<StreamCounts> counts = Optional.empty();
  private volatile Optional<PluginReloads> reloads = Optional.empty();

  /** The users at the last tick, null before the first. Owned by the plugin's thread. */
  private List<UserSpec> users;

  /** Makes it, without an account, and starts the plugin's thread. */
  public MqttAccounts(PluginContext context, Supplier<MqttOptions> options) {
    this.options = options;
    MemoryBudget memory = context.executors().memory();
    heap = memory.total();
    waiting = new WaitingPackets(memory.meter("mqtt_packets", HeapMeter.Kind.LASTING, heap / 8));
    clients = memory.meter("mqtt_clients", HeapMeter.Kind.LASTING, heap / 4);
    accountHeap = memory.meter("mqtt_accounts", HeapMeter.Kind.LASTING, heap / 8);
    shares = AccountHeap.of(memory);
    String name = context.server().name();
    server =
        (name.equals(context.server().id()) ? ClientIdentifiers.UNNAMED : "")
            + AccountHash.of(name);
    sessions = context.sessions();
    known = context.accounts();
    thread = context.executors().pool("sessions", 1);
    discovery = new AccountDiscovery(known, this::of, thread);
    context.whenAvailable(
        UserDirectory.class,
        found -> {
          directory = found;
          thread.execute(this::tick);
        });
    context.whenAvailable(
        TlsPolicy.class, found -> allowsNonTls = found.filter(TlsPolicy::allowsNonTls).isPresent());
    context.whenAvailable(StreamCounts.class, found -> counts = found);
    context.whenAvailable(PluginReloads.class, found -> reloads = found);
    thread.scheduleWithFixedDelay(this::tick, 0, TICK_MILLIS, TimeUnit.MILLISECONDS);
  }

  /** Makes what prepares for the first client. */
  public Rehearsal newRehearsal() {
    return new Rehearsal(
        thread, () -> byName.values().stream().anyMatch(MqttAccount::hasHadClient));
  }

  /** The heap for packets that wait for clients. */
  public WaitingPackets waiting() {
    return waiting;
  }

  /** Bytes of the largest payload whose copies fit. One that a stream takes has more of them. */
  public long largestPublish(boolean isStored) {
    return isStored ? MemoryBudget.largestStoredMessage(heap) : heap / 4;
  }

  /** See {@link Sessions#hasRoomToSend}. */
  public boolean hasRoomToSend(long bytes) {
    return sessions.hasRoomToSend(bytes);
  }

  private OptionalLong retainedCount(String account, Instant created) {
    return counts
        .map(local -> local.messages(account, MqttStreams.RETAINED, created))
        .orElse(OptionalLong.empty());
  }

  /** Counts what connected clients have left with the server: wills and topic aliases. */
  public HeapMeter clientHeap() {
    return clients;
  }

  /**
   * The greatest topic alias that a new client may use. Half of the share is left to those who have
   * been promised aliases already.
   */
  public int offeredAliases() {
    return clients.used() < clients.limit() / 2 ? MOST_ALIASES : 0;
  }

  /** Whether no request may time out, because jetstream reloads or answers what has waited. */
  private boolean isPatient() {
    return reloads
        .filter(all -> all.isReloading("jetstream", options().sessions().apiTimeout()))
        .isPresent();
  }

  private synchronized void tick() {
    try {
      if (draining) {
        byName.values().forEach(MqttAccount::expireRequests);
        return;
      }
      MessageAges.SYSTEM.check();
      encoders.trim();
      forgetRemoved();
      byName.values().forEach(MqttAccount::onTime);
      directory.map(UserDirectory::users).ifPresent(this::follow);
      discovery.onTime();
    } catch (RuntimeException failure) { // a timer that throws never runs again
      LOG.error("A timer of MQTT failed", failure);
    }
  }

  /** Forgets the accounts that are gone; one that comes back has other subscriptions. */
  public void forgetRemoved() {
    byName.forEach(
        (name, account) -> {
          if (known.spec(name).isEmpty() && byName.remove(name, account)) {
            accountHeap.add(-ACCOUNT_BYTES);
            account.abandon();
          }
        });
  }

  private void follow(List<UserSpec> now) {
    if (users != null && !users.equals(now)) {
      RevokedPublishers revoked = new RevokedPublishers(users, now);
      byName.values().forEach(account -> account.retained().removeIf(revoked::contains));
    }
    users = now;
  }

  /** Whether the configuration has a user in an account. */
  public boolean isConfigured(String account, String user) {
    return configured.contains(
        directory.map(UserDirectory::users).orElse(List.of()), account, user);
  }

  /** The ways into the router. */
  public Sessions sessions() {
    return sessions;
  }

  /** The options in force. */
  public MqttOptions options() {
    return options.get();
  }

  /** Memory in which packets are written. */
  public Encoders encoders() {
    return encoders;
  }

  /** Memory for what comes in on a loop. Thread: that loop. */
  public LoopMemory memory(IoLoop loop) {
    return memories.computeIfAbsent(loop, first -> new LoopMemory());
  }

  /** The hash of the name of this server. */
  public String server() {
    return server;
  }

  /** Whether a client of a listener with TLS may do without it (MQTT-19). */
  public boolean allowsNonTls() {
    return allowsNonTls;
  }

  /** Writes the counters of {@code VARZ} as fields of an object. */
  public void describe(JsonOut out) {
    out.name("clients").value(sum(account -> account.identifiers().size()));
    out.name("takeovers").value(sum(account -> account.identifiers().takeovers()));
    out.name("retained_messages").value(sum(account -> account.retained().size()));
    out.name("dropped_messages").value(sum(account -> account.queues().dropped()));
    out.name("rejected_messages").value(sum(account -> account.rejects().count()));
    out.name("delayed_wills").value(sum(account -> account.orphans().delayedWills()));
  }

  private long sum(ToLongFunction<MqttAccount> counter) {
    return byName.values().stream().mapToLong(counter).sum();
  }

  /** Ends the connections whose certificates have none of these keys. */
  public void requirePinned(Set<String> keys) {
    byName.values().forEach(account -> account.identifiers().requirePinned(keys));
  }

  /**
   * Waits for a tick that is under way, and lets later ones only expire requests. Without a grace,
   * the kernel closes the plugin's clients as soon as the call of its drain returns.
   */
  public synchronized void beginDrain() {
    draining = true;
  }

  /** Whether the plugin is stopping, so that its requests may be cancelled or refused. */
  public boolean isDraining() {
    return draining;
  }

  /** Tells all clients that the server goes away; completes when they are gone. */
  public CompletionStage<Void> close() {
    return CompletableFuture.allOf(
        byName.values().stream()
            .map(MqttAccount::close)
            .map(CompletionStage::toCompletableFuture)
            .toArray(CompletableFuture<?>[]::new));
  }

  /** Tells of an account of the server, which may have sessions from before. */
  public void onAccount(String name) {
    discovery.onAccount(name);
  }

  /** The accounts that it was told of. */
  public Set<String> names() {
    return discovery.names();
  }

  /** The accounts that have streams of MQTT, also before their first client. */
  public List<MqttAccount> watched() {
    return byName.values().stream().filter(MqttAccount::isWatched).toList();
  }

  /** An account by its name. */
  public MqttAccount of(String name) {
    return byName.computeIfAbsent(name, this::open);
  }

  /** Never refuses, since the account may have stored sessions. */
  private MqttAccount open(String name) {
    MqttAccount account =
        new MqttAccount(
            name,
            server,
            new MqttAccount.Clients(
                sessions.internal(name, "mqtt"),
                sessions.onBehalf(name, "mqtt"),
                (subject, listener) -> known.watch(name, subject, null, Runnable::run, listener),
                created -> retainedCount(name, created),
                false),
            options,
            this::isPatient,
            shares,
            thread);
    accountHeap.add(ACCOUNT_BYTES);
    return account;
  }
}
