package io.natrium.shared.raft;

import io.natrium.shared.log.Packed;
import io.natrium.spi.Registration;
import io.natrium.spi.session.InternalClient;
import io.natrium.spi.session.Message;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries the frames of all groups of a server over one subject of the system account, or of the
 * account of a stream if that asks for it (ACC-23). Frames may get lost or arrive out of order.
 * Thread: any.
 */
public final class PeerExchange {

  private static final Logger LOG = LoggerFactory.getLogger(PeerExchange.class);

  private static final long WARNING_INTERVAL = TimeUnit.MINUTES.toNanos(1);

  private static final int MAX_WAYS = 4096;

  /** The frames of a peer in an account, which is empty for the system account. */
  private record Way(String carrier, String peer) {}

  private final LocalPeer local;
  private final LongSupplier uptime;
  private final long started;
  private final Map<Way, PeerDelay> delays = new ConcurrentHashMap<>();
  private final Map<String, Group> groups = new ConcurrentHashMap<>();
  private final Map<String, InternalClient> owners = new ConcurrentHashMap<>();
  private volatile long warned = System.nanoTime() - WARNING_INTERVAL;
  private volatile boolean isStoreOld;
  private volatile String pausedPeer = "";

  /**
   * Subscribes. The subscription ends with the peer's client.
   *
   * @param uptime ns since the server began to replicate
   */
  public PeerExchange(LocalPeer local, LongSupplier uptime, Random random) {
    this.local = local;
    this.uptime = uptime;
    // A late answer to the former process must not pass for one to this process.
    started = random.nextLong(1L << 50, 1L << 55);
    local.system().subscribe(subject(local.id()), null, frame -> receive(Optional.empty(), frame));
  }

  /**
   * Lets the groups of an account use that account.
   *
   * @param client of the account
   * @return closes the client, and returns the groups to the system account
   */
  public Registration carryIn(String account, InternalClient client) {
    client.subscribe(subject(local.id()), null, frame -> receive(Optional.of(account), frame));
    owners.put(account, client);
    return () -> {
      owners.remove(account);
      delays.keySet().removeIf(way -> way.carrier().equals(account));
      client.close();
    };
  }

  /** The account in which the groups of an account send; empty for the system account. */
  String carrier(String account) {
    return owners.containsKey(account) ? account : "";
  }

  /** Sends a frame. A peer that does not listen in the carrier gets it in the system account. */
  void send(String carrier, String subject, Message frame) {
    InternalClient owner = owners.get(carrier);
    (owner != null && owner.hasLiteralInterest(subject) ? owner : local.system()).publish(frame);
  }

  /**
   * A peer has proof that this server has started on an old store, which concerns all its groups.
   */
  void storeIsOld() {
    isStoreOld = true;
  }

  boolean isStoreOld() {
    return isStoreOld;
  }

  /**
   * Names the server that holds its clients' messages while it reloads, empty for none. It keeps
   * the groups that it leads, or those messages would reach nobody, and later ones two leaders.
   */
  public void pausedPeer(String peer) {
    pausedPeer = peer;
  }

  boolean isPaused(String peer) {
    return !peer.isEmpty() && pausedPeer.equals(peer);
  }

  /** The time of all groups of the server. */
  long now() {
    return started + uptime.getAsLong();
  }

  long started() {
    return started;
  }

  /** The delay of what a peer sends for the groups of an account. */
  PeerDelay delay(String account, String peer) {
    Way way = new Way(carrier(account), peer);
    return delays.size() < MAX_WAYS || delays.containsKey(way)
        ? delays.computeIfAbsent(way, any -> new PeerDelay())
        : new PeerDelay();
  }

  LocalPeer local() {
    return local;
  }

  String subject(String peer) {
    return local.prefix() + '.' + peer;
  }

  void add(Group group) {
    groups.put(group.name(), group);
  }

  void remove(Group group) {
    groups.remove(group.name(), group);
  }

  private void receive(Optional<String> owner, Message frame) {
    if (frame.headerLength() > 0 || frame.replyLength() > 0) {
      warn("a stream or a consumer has sent it");
      return;
    }
    Packed from = new Packed(frame.buffer(), frame.payloadOffset(), frame.payloadLength());
    try {
      long version = from.get();
      String sender = from.getText();
      if (version != WireFormat.VERSION) {
        warn("the peer uses version " + version + ", this server " + WireFormat.VERSION);
        return;
      }
      // A frame may come ahead of the heartbeat that has its sender refused.
      if (!from.getText().equals(WireFormat.CLOCK)
          || !(WireFormat.read(from) instanceof PeerMessage.Appended clock)) {
        warn("its sender runs a Natrium release before 0.7.0");
        return;
      }
      delay(owner.orElse(""), sender).arrived(clock.stamp(), now());
      while (from.hasMore()) {
        int annexStart = from.position();
        String name = from.getText();
        Annex annex = null;
        if (name.equals(WireFormat.ANNEX)) {
          annex = WireFormat.readAnnex(from);
          name = from.getText();
        }
        Group group = groups.get(name);
        int start = from.position();
        PeerMessage message =
            WireFormat.read(from, group == null ? byte[]::new : group.host().arrays()::take);
        if (group != null
            && (owner.isEmpty() || owner.get().equals(group.account()))
            && group.host().hasRoomFor(from.position() - start)) {
          group.host().deliver(group, sender, message, annex, from.position() - annexStart);
        }
      }
    } catch (RuntimeException e) {
      warn(e.toString());
    }
  }

  private void warn(String problem) {
    long now = System.nanoTime();
    if (now - warned >= WARNING_INTERVAL) {
      warned = now;
      LOG.warn("JetStream drops a replication message: {}", problem);
    }
  }
}
