package io.natrium.shared.raft;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.shared.log.Packed;
import io.natrium.spi.session.Message;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;

/** Gathers what the groups of a shard send to each peer. Owner: the shard. */
final class Frames {

  /**
   * Bytes at which a frame is sent without waiting for the end of the round. With one more message
   * it stays below the 128 KiB that a route reads without a new buffer.
   */
  private static final int FULL = 32 << 10;

  /** A larger buffer is freed after use. */
  private final long keptBytes;

  private record Destination(String carrier, String peer) {}

  /** A frame behind its subject, since the parts of a message lie in one array. */
  private final class Frame {
    private final String carrier;
    private final String address;
    private final byte[] subject;
    private Packed packed = new Packed();
    private int payload;

    Frame(Destination to) {
      carrier = to.carrier();
      address = exchange.subject(to.peer());
      subject = address.getBytes(UTF_8);
    }

    void add(String group, PeerMessage next, Annex annex) {
      if (packed.position() == 0) {
        packed.put(subject);
        payload = packed.position();
        packed.put(WireFormat.VERSION);
        packed.putText(exchange.local().id());
        WireFormat.writeClock(exchange.now(), packed);
        begun.add(this);
      }
      if (annex != null) {
        WireFormat.write(annex, scratch, packed);
      }
      packed.putText(group);
      WireFormat.write(next, packed);
      if (packed.position() >= FULL) {
        send();
      }
    }

    void send() {
      if (packed.position() > 0) {
        message.wrap(packed.bytes()).subject(payload - subject.length, subject.length);
        exchange.send(carrier, address, message.payload(payload, packed.position() - payload));
        packed = packed.bytes().length > keptBytes ? new Packed() : packed;
        packed.clear();
        message.wrap(packed.bytes()); // or it would keep a buffer that was given up
      }
    }
  }

  private final PeerExchange exchange;
  private final Map<Destination, Frame> byDestination = new HashMap<>();
  private final ArrayDeque<Frame> begun = new ArrayDeque<>();
  private final Message message = new Message();
  private final Packed scratch = new Packed();

  Frames(PeerExchange exchange, long keptBytes) {
    this.keptBytes = keptBytes;
    this.exchange = exchange;
  }

  void add(String account, String peer, String group, PeerMessage next, Annex annex) {
    if (!exchange.local().isRefused().test(peer)) {
      byDestination
          .computeIfAbsent(new Destination(exchange.carrier(account), peer), Frame::new)
          .add(group, next, annex);
    }
  }

  void flush() {
    while (!begun.isEmpty()) {
      begun.poll().send();
    }
  }
}
