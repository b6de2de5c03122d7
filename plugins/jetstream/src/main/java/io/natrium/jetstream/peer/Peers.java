package io.natrium.jetstream.peer;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.spi.json.JsonException;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.session.InternalClient;
import io.natrium.spi.session.LastingSink;
import io.natrium.spi.session.Message;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The servers with JetStream that this server hears, itself included. Each sends heartbeats in the
 * system account. A server of a release that is too old is refused, and never counts as online.
 * Owner: the control thread; any thread may ask.
 */
public final class Peers {

  /** What an operator does about a {@link #refusal}. */
  public static final String UPGRADE_REMEDY =
      "upgrade all servers to 0.7.0 first, or stop them all and then start them with this release";

  private static final Logger LOG = LoggerFactory.getLogger(Peers.class);
  private static final long LONGEST_SILENCE = TimeUnit.SECONDS.toNanos(5);
  private static final int MOST_PEERS = 4_096;

  private record Heard(Peer peer, long at) {}

  private final InternalClient system;
  private final String prefix;
  private final String self;
  private final Environment environment;
  private final Map<String, Heard> heard = new ConcurrentHashMap<>();
  private final Set<String> online = ConcurrentHashMap.newKeySet();
  private final Map<String, Heard> refused = new ConcurrentHashMap<>();
  private Supplier<Peer> own;
  private long lastCheck;
  private long awakeSince;

  /**
   * Makes the directory.
   *
   * @param system a client of the system account
   * @param prefix first tokens of the subjects that the servers of this domain use
   * @param name the {@code server_name} of this server
   */
  public Peers(InternalClient system, String prefix, String name, Environment environment) {
    this.environment = environment;
    this.system = system;
    this.prefix = prefix;
    this.self = Peer.idOf(name);
    lastCheck = environment.now();
    awakeSince = lastCheck;
  }

  /**
   * Begins to listen, and sends the first heartbeat.
   *
   * @param description describes this server at each moment
   */
  public void start(Supplier<Peer> description, Executor control) {
    own = description;
    system.subscribe(prefix + ".BEAT", null, control, this::hear);
    beat();
  }

  /** Tells the others about this server. */
  public void beat() {
    Peer now = own.get();
    note(self, now);
    system.publish(prefix + ".BEAT", now.heartbeat());
  }

  private boolean note(String id, Peer peer) {
    heard.put(id, new Heard(peer, environment.now()));
    return online.add(id);
  }

  private void hear(Message message) {
    Peer peer;
    try {
      peer = Peer.read(JsonObject.read(new String(message.payload(), UTF_8)));
    } catch (JsonException invalid) {
      LOG.debug("JetStream ignores an invalid heartbeat: {}", invalid.getMessage());
      return;
    }
    String id = peer.id();
    if (id.equals(self)) {
      if (!peer.serverId().equals(own().serverId())) {
        LOG.error(
            "Another server with JetStream has the name {}: change one server_name", peer.name());
      }
    } else if (peer.name().isEmpty()) {
      LOG.debug("JetStream ignores a heartbeat without a name");
    } else if (peer.isTooOld()) {
      refuse(id, peer);
    } else {
      refused.remove(id);
      if ((heard.size() < MOST_PEERS || heard.containsKey(id)) && note(id, peer)) {
        beat(); // so that a server that has just come need not wait
      }
    }
  }

  private void refuse(String id, Peer peer) {
    online.remove(id);
    if ((refused.size() < MOST_PEERS || refused.containsKey(id))
        && refused.put(id, new Heard(peer, environment.now())) == null) {
      LOG.error("JetStream {}: {}", refusal(peer), UPGRADE_REMEDY);
    }
  }

  private static String refusal(Peer peer) {
    return "refuses server " + peer.name() + ", which runs a Natrium release before 0.7.0";
  }

  /** Whether a server is running a release that is too old. */
  public boolean isRefused(String id) {
    return refused.containsKey(id);
  }

  /** Names a server that {@link #isRefused}, and the reason. */
  public Optional<String> refusal() {
    return refused.values().stream().map(last -> refusal(last.peer())).sorted().findFirst();
  }

  /** Marks the servers offline that are silent, or whose route is closed. */
  public void expire() {
    long now = environment.now();
    if (now - lastCheck > LONGEST_SILENCE / 2) {
      awakeSince = now; // this server has stood still, so the others need not have been silent
    }
    lastCheck = now;
    online.removeIf(id -> !id.equals(self) && isGone(id, heard.get(id), now));
    refused.values().removeIf(last -> isSilent(last, now));
  }

  private boolean isSilent(Heard last, long now) {
    return Math.min(now - last.at(), now - awakeSince) > LONGEST_SILENCE;
  }

  private boolean isGone(String id, Heard last, long now) {
    return isSilent(last, now)
        || (last.peer().cluster().equals(own().cluster()) && !system.hasInterest(subjectOf(id)));
  }

  /** Whether a server takes calls, even if none of its heartbeats has come yet. */
  public boolean listens(String id) {
    return system.hasLiteralInterest(subjectOf(id));
  }

  /**
   * Shows the others that this server reloads. The sign is a subscription, which the kernel keeps
   * for as long as the pause, so it also goes if the plugin fails or the server dies.
   */
  public void showReload() {
    system.subscribe(prefix + ".RELOAD." + self, null, new LastingSink(message -> {}));
  }

  public boolean isReloading(String id) {
    return system.hasLiteralInterest(prefix + ".RELOAD." + id);
  }

  /** The subject on which a server takes calls and their results. */
  String subjectOf(String id) {
    return prefix + ".CALL." + id;
  }

  public Environment environment() {
    return environment;
  }

  /** The id of this server. */
  public String self() {
    return self;
  }

  /** This server at its last heartbeat. */
  public Peer own() {
    return heard.get(self).peer();
  }

  public boolean isOnline(String id) {
    return online.contains(id);
  }

  /** A server at its last heartbeat; empty if none has come since this server started. */
  public Optional<Peer> get(String id) {
    return Optional.ofNullable(heard.get(id)).map(Heard::peer);
  }

  /** The servers that are online, by id. */
  public List<Peer> online() {
    return online.stream().sorted().map(id -> heard.get(id).peer()).toList();
  }
}
