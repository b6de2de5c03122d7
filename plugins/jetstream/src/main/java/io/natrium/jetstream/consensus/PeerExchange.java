package io.natrium.jetstream.consensus;

import io.natrium.jetstream.store.Packed;
import io.natrium.spi.session.Message;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries the frames of all groups of a server over one subject of the system account. Frames may
 * get lost or arrive out of order. Thread: any.
 */
public final class PeerExchange {

  private static final Logger LOG = LoggerFactory.getLogger(PeerExchange.class);

  private static final long WARNING_INTERVAL = TimeUnit.MINUTES.toNanos(1);

  private final LocalPeer local;
  private final Map<String, Group> groups = new ConcurrentHashMap<>();
  private volatile long warned = System.nanoTime() - WARNING_INTERVAL;

  /** Subscribes. The subscription ends with the peer's client. */
  public PeerExchange(LocalPeer local) {
    this.local = local;
    local.system().subscribe(subject(local.id()), null, this::receive);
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

  private void receive(Message frame) {
    Packed from = new Packed(frame.buffer(), frame.payloadOffset(), frame.payloadLength());
    try {
      long version = from.get();
      String sender = from.getText();
      if (version != WireFormat.VERSION) {
        warn("the peer uses version " + version + ", this server " + WireFormat.VERSION);
        return;
      }
      while (from.hasMore()) {
        Group group = groups.get(from.getText());
        PeerMessage message = WireFormat.read(from);
        if (group != null) {
          group.host().deliver(group, sender, message);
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
