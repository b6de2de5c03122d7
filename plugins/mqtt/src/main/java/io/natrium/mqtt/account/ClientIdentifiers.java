package io.natrium.mqtt.account;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.natrium.mqtt.codec.ReasonCode;
import io.natrium.mqtt.session.ServerProbe;
import io.natrium.mqtt.session.SessionRecord;
import io.natrium.mqtt.session.StoredSession;
import io.natrium.mqtt.stream.Requests;
import io.natrium.mqtt.stream.StreamApi;
import io.natrium.mqtt.stream.StreamException;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.session.InternalClient;
import io.natrium.spi.session.Message;
import io.natrium.spi.wire.Quoted;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives each client identifier of an account to one connection, also across servers (MQTT-05). A
 * server tells all others of each client that it lets in. Before it resumes a session that is in
 * use elsewhere, it asks that server to hand the session over. Thread: any.
 */
public final class ClientIdentifiers {
  /** Stands before the hash of a server without a name, which has another one after each start. */
  static final String UNNAMED = "_";

  private static final Logger LOG = LoggerFactory.getLogger(ClientIdentifiers.class);
  private static final String ALL_SERVERS = "all";

  /**
   * Without a subscription to this behind its subject, 0.7.0 takes an empty answer for a server's.
   */
  private static final String SIGNS = ".signs";

  /** A server that is silent for longer loses the session without its consent. */
  private static final Duration HANDOVER = Duration.ofSeconds(2);

  /** The time for a server that answers, but has to wait for a stream to store the end. */
  private static final Duration SLOW_HANDOVER = Duration.ofSeconds(10);

  /** Connections that may wait for one identifier. */
  private static final int MAX_WAITING = 64;

  /** After so many takeovers in a row, each connection with the identifier waits. */
  private static final int FLAPPING = 3;

  private static final Duration PENALTY = Duration.ofSeconds(1);

  private final InternalClient client;
  private final Requests requests;
  private final StreamApi api;
  private final Executor thread;
  private final String server;
  private final Map<String, Occupant> occupants = new ConcurrentHashMap<>();
  private final Cache<String, Integer> recent =
      Caffeine.newBuilder()
          .expireAfterWrite(PENALTY.multipliedBy(3))
          .executor(Runnable::run)
          .build();
  private final Map<String, Integer> waiting = new ConcurrentHashMap<>();
  private final LongAdder takeovers = new LongAdder();
  private final ConnectOrder order = new ConnectOrder();
  private volatile String prefix;

  ClientIdentifiers(
      InternalClient client, Requests requests, StreamApi api, String server, Executor thread) {

    this.client = client;
    this.requests = requests;
    this.api = api;
    this.server = server;
    this.thread = thread;
  }

  /** Joins the servers that use the same JetStream, once its domain is known. */
  void listen() {
    if (prefix != null) {
      return;
    }
    prefix = "$MQTT.takeover." + requests.domain().token();
    listenForHandovers();
    client.subscribe(prefix + ALL_SERVERS, null, thread, this::onAnnounced);
  }

  /**
   * Goes on handing over sessions, although the kernel has ended the subscriptions for the drain.
   */
  void listenWhileDraining() {
    if (prefix != null) {
      listenForHandovers();
    }
  }

  private void listenForHandovers() {
    client.subscribe(prefix + server + SIGNS, null, nothing -> {});
    client.subscribe(prefix + server, null, thread, this::onHandover);
  }

  /** The place of a new connection among those of all servers. */
  public ConnectOrder.Ticket nextTicket() {
    return order.next();
  }

  /** How long a new connection waits, so that two clients with one identifier swap slowly. */
  public Duration penalty(String clientId) {
    Integer count = recent.getIfPresent(clientId);
    return count != null && count >= FLAPPING ? PENALTY : Duration.ZERO;
  }

  /**
   * Gives an identifier to a connection of this server. It waits for the outcome of another user's
   * login.
   *
   * @return completes when the former connection is gone; fails with a SecurityException if that is
   *     one of another user, and admitted
   */
  public CompletionStage<Void> occupy(String clientId, Occupant newcomer) {
    return occupy(clientId, newcomer, ReasonCode.SESSION_TAKEN_OVER);
  }

  CompletionStage<Void> occupy(String clientId, Occupant newcomer, int reason) {
    while (true) {
      Occupant former = occupants.putIfAbsent(clientId, newcomer);
      if (former == null) {
        return CompletableFuture.completedStage(null);
      }
      if (reason == ReasonCode.SESSION_TAKEN_OVER && !yields(former, newcomer.user())) {
        return former.isAdmitted()
            ? CompletableFuture.failedStage(
                new SecurityException("the client identifier is in use by another user"))
            : former.whenDecided().thenCompose(decided -> occupyIfConnected(clientId, newcomer));
      }
      if (waiting.getOrDefault(clientId, 0) >= MAX_WAITING) {
        return CompletableFuture.failedStage(
            new TimeoutException("the former connection has not stored its end"));
      }
      if (occupants.replace(clientId, former, newcomer)) {
        waiting.merge(clientId, 1, Integer::sum);
        return former
            .evict(reason)
            .thenRun(() -> waiting.compute(clientId, (id, count) -> count == 1 ? null : count - 1));
      }
    }
  }

  /** An attempt that its device has given up must not evict the next one. */
  private CompletionStage<Void> occupyIfConnected(String clientId, Occupant newcomer) {
    return newcomer.isConnected()
        ? occupy(clientId, newcomer)
        : CompletableFuture.failedStage(new CancellationException("the connection has ended"));
  }

  /** Who has an identifier at this server, null for nobody. */
  public Occupant occupant(String clientId) {
    return occupants.get(clientId);
  }

  Collection<Occupant> occupants() {
    return occupants.values();
  }

  boolean occupyIfFree(String clientId, Occupant newcomer) {
    return occupants.putIfAbsent(clientId, newcomer) == null;
  }

  /** Whether a record names this server, as it runs now or ran before. */
  boolean isOwn(String holder) {
    return holder.equals(server)
        || (server.startsWith(UNNAMED) && holder.startsWith(UNNAMED) && !isOtherRunning(holder));
  }

  /** Whether a record names another server that this one can reach. */
  public boolean isOtherRunning(String holder) {
    return isOther(holder) && client.hasLiteralInterest(prefix + holder);
  }

  /** Counts a connection that was closed for another one. */
  public void onTakenOver(String clientId) {
    takeovers.increment();
    if (recent.asMap().merge(clientId, 1, Integer::sum) == FLAPPING) {
      LOG.warn("Several MQTT clients use the identifier {}", Quoted.of(clientId));
    }
  }

  /** Whether another server answers in time. It hands over the identifier that no client has. */
  CompletionStage<Boolean> ping(String holder) {
    return ask(holder, "{}".getBytes(UTF_8), HANDOVER);
  }

  /** Asks another server for a session; completes when it has let go, or does not answer. */
  public CompletionStage<?> takeFrom(String holder, String clientId, Occupant newcomer) {
    return takeFrom(holder, claim(clientId, newcomer, false));
  }

  private CompletionStage<?> takeFrom(String holder, byte[] claim) {
    CompletionStage<Boolean> running = ping(holder);
    return ask(holder, claim, HANDOVER)
        .thenCombine(running, (free, runs) -> !free && runs)
        .thenCompose(
            slow ->
                slow ? ask(holder, claim, SLOW_HANDOVER) : CompletableFuture.completedStage(false));
  }

  /**
   * Has other servers close a client for an operator, and waits for the one that holds its session.
   */
  CompletionStage<?> expel(String clientId, Optional<StoredSession> session) {
    JsonOut out =
        new JsonOut().beginObject().name("id").value(clientId).name("server").value(server);
    out.optional("user", session.map(it -> it.owner().user()).orElse(""))
        .name("since")
        .value(order.next().number());
    byte[] claim = out.optional("anew", true).optional("expel", true).endObject().bytes();
    String holder = session.map(StoredSession::server).orElse("");
    if (isOther(holder)) {
      return takeFrom(holder, claim);
    }
    client.publish(prefix + ALL_SERVERS, claim);
    return CompletableFuture.completedStage(null);
  }

  /** Whether a record names another server. */
  public boolean isOther(String holder) {
    return !holder.isEmpty() && !holder.equals(server);
  }

  /** Leaves word for a server that has not let go of a session; see {@link ServerProbe}. */
  public CompletionStage<?> warnHolder(SessionRecord record, StoredSession session) {
    if (!isOther(session.server()) || isOwn(session.server()) || session.presence().claim() == 0) {
      return CompletableFuture.completedStage(null);
    }
    return new ServerProbe(api, session.server())
        .ask(record.sequence())
        .exceptionallyCompose(
            failure -> {
              LOG.debug("Unable to probe the former server of an MQTT session", failure);
              // A full account has no room for a probe, and needs its sessions to come back.
              return StreamException.isRefusal(failure)
                  ? CompletableFuture.completedStage(0L)
                  : CompletableFuture.failedStage(failure);
            });
  }

  private CompletionStage<Boolean> ask(String holder, byte[] claim, Duration timeout) {
    // A subscriber of ">" may answer too.
    Predicate<Message> isOfHolder = reply -> holder.equals(new String(reply.payload(), UTF_8));
    return requests
        .send(prefix + holder, null, claim, timeout, isOfHolder)
        .handle(
            (answer, failure) -> {
              if (failure != null) {
                LOG.debug("A server with MQTT sessions does not answer: {}", failure.getMessage());
              }
              return failure == null;
            });
  }

  /** Tells all servers that a client is in, with a new session or with its former one. */
  public void announce(String clientId, Occupant newcomer, boolean anew) {

    client.publish(prefix + ALL_SERVERS, claim(clientId, newcomer, anew));
  }

  private byte[] claim(String clientId, Occupant newcomer, boolean anew) {
    JsonOut out =
        new JsonOut().beginObject().name("id").value(clientId).name("server").value(server);
    return out.optional("user", newcomer.user())
        .name("since")
        .value(newcomer.ticket().number())
        .optional("anew", anew)
        .endObject()
        .bytes();
  }

  private void onHandover(Message message) {
    String reply = message.reply();
    if (reply != null) {
      JsonObject claim = read(message);
      evict(occupants.get(claim.text("id")), claim)
          .thenRun(() -> client.publish(reply, server.getBytes(UTF_8)));
    }
  }

  private void onAnnounced(Message message) {
    JsonObject claim = read(message);
    String id = claim.text("id");
    Occupant own = occupants.get(id);
    order.heard(claim.number("since"));
    boolean late = own != null && own.ticket().follows(claim.number("since"));
    if (!late && !claim.text("server").equals(server)) {
      evict(own, claim);
    }
  }

  private static JsonObject read(Message message) {
    return JsonObject.read(new String(message.payload(), UTF_8));
  }

  private static CompletionStage<Void> evict(Occupant own, JsonObject claim) {
    if (own != null && claim.flag("expel")) {
      return own.evict(ReasonCode.ADMINISTRATIVE_ACTION);
    }
    return own != null && yields(own, claim.text("user"))
        ? own.evict(ReasonCode.SESSION_TAKEN_OVER)
        : CompletableFuture.completedStage(null);
  }

  private static boolean yields(Occupant occupant, String user) {
    return !occupant.isConnected() || occupant.user().equals(user);
  }

  /** Frees an identifier, if the connection still has it. */
  public void leave(String clientId, Occupant gone) {
    occupants.remove(clientId, gone);
  }

  /** Ends all connections; completes when they are gone. */
  CompletionStage<Void> evictAll(int reason) {
    return CompletableFuture.allOf(
        occupants.values().stream()
            .map(each -> each.evict(reason).toCompletableFuture())
            .toArray(CompletableFuture<?>[]::new));
  }

  void requirePinned(Set<String> keys) {
    occupants.values().forEach(each -> each.requirePinned(keys));
  }

  int size() {
    return occupants.size();
  }

  long takeovers() {
    return takeovers.sum();
  }
}
