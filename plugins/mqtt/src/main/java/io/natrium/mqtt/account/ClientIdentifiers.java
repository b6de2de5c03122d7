package io.natrium.mqtt.account;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.natrium.mqtt.codec.ReasonCode;
import io.natrium.mqtt.stream.Requests;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.session.InternalClient;
import io.natrium.spi.session.Message;
import io.natrium.spi.wire.Quoted;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.LongAdder;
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

  /** A server that takes longer loses the session without its consent. */
  private static final Duration HANDOVER = Duration.ofSeconds(2);

  /** After so many takeovers in a row, each connection with the identifier waits. */
  private static final int FLAPPING = 3;

  private static final Duration PENALTY = Duration.ofSeconds(1);

  private final InternalClient client;
  private final Requests requests;
  private final Wills wills;
  private final Executor thread;
  private final String server;
  private final Map<String, Occupant> occupants = new ConcurrentHashMap<>();
  private final Cache<String, Integer> recent =
      Caffeine.newBuilder()
          .expireAfterWrite(PENALTY.multipliedBy(3))
          .executor(Runnable::run)
          .build();
  private final LongAdder takeovers = new LongAdder();
  private final ConnectOrder order = new ConnectOrder();
  private volatile String prefix;

  ClientIdentifiers(
      InternalClient client, Requests requests, Wills wills, String server, Executor thread) {

    this.client = client;
    this.requests = requests;
    this.wills = wills;
    this.server = server;
    this.thread = thread;
  }

  /** Joins the servers that use the same JetStream, once its domain is known. */
  void listen() {
    if (prefix != null) {
      return;
    }
    prefix = "$MQTT.takeover." + requests.domain().token();
    client.subscribe(prefix + server, null, thread, this::onHandover);
    client.subscribe(prefix + ALL_SERVERS, null, thread, this::onAnnounced);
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
   * Gives an identifier to a connection of this server.
   *
   * @return completes when the former connection is gone; fails with a SecurityException if that is
   *     one of another user, and still connected
   */
  public CompletionStage<Void> occupy(String clientId, Occupant newcomer) {
    while (true) {
      Occupant former = occupants.putIfAbsent(clientId, newcomer);
      if (former == null) {
        return CompletableFuture.completedStage(null);
      }
      if (!yields(former, newcomer.user())) {
        return CompletableFuture.failedStage(
            new SecurityException("the client identifier is in use by another user"));
      }
      if (occupants.replace(clientId, former, newcomer)) {
        return former.evict(ReasonCode.SESSION_TAKEN_OVER);
      }
    }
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
    return !holder.isEmpty()
        && !holder.equals(server)
        && client.hasLiteralInterest(prefix + holder);
  }

  /** Counts a connection that was closed for another one. */
  public void onTakenOver(String clientId) {
    takeovers.increment();
    if (recent.asMap().merge(clientId, 1, Integer::sum) == FLAPPING) {
      LOG.warn("Several MQTT clients use the identifier {}", Quoted.of(clientId));
    }
  }

  /** Asks another server for a session; completes when it has let go, or does not answer. */
  public CompletionStage<?> takeFrom(String holder, String clientId, Occupant newcomer) {
    return requests
        .send(prefix + holder, null, claim(clientId, newcomer, false), HANDOVER)
        .exceptionally(
            failure -> {
              LOG.debug("The former server of an MQTT session is gone: {}", failure.getMessage());
              return null;
            });
  }

  /** Tells all servers that a client is in, with a new session or with its former one. */
  public void announce(String clientId, Occupant newcomer, boolean anew) {
    wills.onReturn(clientId, anew);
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
          .thenRun(() -> client.publish(reply, new byte[0]));
    }
  }

  private void onAnnounced(Message message) {
    JsonObject claim = read(message);
    String id = claim.text("id");
    Occupant own = occupants.get(id);
    order.heard(claim.number("since"));
    boolean late = own != null && own.ticket().follows(claim.number("since"));
    if (!late && !claim.text("server").equals(server)) {
      evict(own, claim).thenRun(() -> wills.onReturn(id, claim.flag("anew")));
    }
  }

  private static JsonObject read(Message message) {
    return JsonObject.read(new String(message.payload(), UTF_8));
  }

  private static CompletionStage<Void> evict(Occupant own, JsonObject claim) {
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
