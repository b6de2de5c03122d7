package io.natrium.shared.raft;

import io.natrium.shared.log.Packed;
import io.natrium.shared.raft.PeerMessage.Append;
import io.natrium.shared.raft.PeerMessage.Fetch;
import io.natrium.shared.raft.PeerMessage.Piece;
import io.natrium.shared.raft.PeerMessage.Receipt;
import io.natrium.shared.raft.PeerMessage.Slice;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Carries messages that are too large for a route, or that would block a thin link: one to each
 * peer at a time, within the window of the {@link Link}. Such a message arrives late or not at all,
 * like any other. Owner: the shard.
 */
@NullMarked
final class Slices {
  /** Max bytes of a whole message. */
  static final int MAX_BYTES = 1 << 30;

  private static final int MIN_SLICE = 1 << 10;
  private static final int MAX_PEERS = 1024;

  /** Heartbeats of silence after which a transfer is dropped. */
  private static final int MAX_SILENCE = 16;

  /** Equal for a message and its repetitions. */
  private record Key(Class<?> kind, int term, long id) {}

  private final class Outgoing {
    final Key key;
    final long id;
    final Packed bytes = new Packed();
    long heardAt = host.now();
    int offset;

    /** For the stamp of each slice without a receipt, the offset that the receipt should have. */
    final NavigableMap<Long, Integer> expected = new TreeMap<>();

    Outgoing(Key key, long id) {
      this.key = key;
      this.id = id;
    }
  }

  private static final class Incoming {
    final long id;
    final Packed bytes = new Packed();
    long heardAt;

    Incoming(long id) {
      this.id = id;
    }
  }

  private final Group group;
  private final GroupHost host;
  private final int sliceBytes;

  private final Map<String, Outgoing> outgoing = new HashMap<>();
  private final Map<String, Incoming> incoming = new HashMap<>();

  Slices(Group group) {
    this.group = group;
    host = group.host();
    // An ordinary piece needs no slices, and those of all fetches of a shard fit into a route.
    sliceBytes =
        (int) Math.max(MIN_SLICE, Math.min(4L * host.limits().piece(), host.limits().entry() / 6));
  }

  boolean isNeeded(String peer, Entry entry) {
    return isLarge(peer, entry.body.length, host.limits().entry());
  }

  private boolean isLarge(String peer, long bytes, long max) {
    return bytes > max || host.link(peer).isBlockedBy(bytes);
  }

  boolean isSendingTo(String peer) {
    return outgoing.containsKey(peer);
  }

  /** Begins to send a message in slices; false if it has to be sent whole. */
  boolean send(String peer, PeerMessage message, @Nullable Annex annex) {
    Key key = keyIfLarge(peer, message);
    if (key == null) {
      return false;
    }
    if (!isSending(peer, key)) {
      Outgoing transfer = new Outgoing(key, host.link(peer).stamp());
      Packed written = new Packed();
      if (annex != null) {
        annex.write(written);
      }
      transfer.bytes.put(written.toArray());
      WireFormat.write(message, transfer.bytes);
      outgoing.put(peer, transfer);
      sendMore(peer, transfer);
    }
    return true;
  }

  private @Nullable Key keyIfLarge(String peer, PeerMessage message) {
    if (message instanceof Piece piece && isLarge(peer, piece.content().body.length, sliceBytes)) {
      return new Key(Piece.class, piece.term(), piece.id());
    } else if (message instanceof Fetch fetch && isLarge(peer, fetch.wish().length, sliceBytes)) {
      return new Key(Fetch.class, fetch.term(), fetch.id());
    } else if (message instanceof Append append
        && append.entries().size() == 1
        && isNeeded(peer, append.entries().get(0))) {
      return new Key(Append.class, append.term(), append.previous().index());
    }
    return null;
  }

  private boolean isSending(String peer, Key key) {
    Outgoing transfer = outgoing.get(peer);
    return transfer != null && transfer.key.equals(key);
  }

  /** Sends the slices for which there is room. */
  void run() {
    if (!outgoing.isEmpty()) {
      outgoing.forEach(this::sendMore);
    }
  }

  private void sendMore(String peer, Outgoing transfer) {
    Link link = host.link(peer);
    while (transfer.offset < transfer.bytes.position() && link.admits(group)) {
      sendSlice(
          peer,
          transfer,
          Math.min(link.part(sliceBytes), transfer.bytes.position() - transfer.offset));
    }
  }

  private void sendSlice(String peer, Outgoing transfer, int length) {
    Link link = host.link(peer);
    long stamp = link.stamp();
    int from = transfer.offset;
    transfer.offset += length;
    transfer.expected.put(stamp, transfer.offset);
    byte[] bytes = Arrays.copyOfRange(transfer.bytes.bytes(), from, transfer.offset);
    group.send(
        peer,
        new Slice(transfer.key.term(), transfer.id, stamp, transfer.bytes.position(), from, bytes));
    link.probed(stamp);
  }

  /** Sees each message of a peer first; true if nothing is left to do with it. */
  boolean take(String sender, PeerMessage message) {
    if (message instanceof Slice slice) {
      collect(sender, slice);
      return true;
    } else if (message instanceof Receipt receipt) {
      proceed(sender, receipt);
      return true;
    }
    return message instanceof Fetch fetch
        && isSending(sender, new Key(Piece.class, fetch.term(), fetch.id()));
  }

  private void proceed(String peer, Receipt receipt) {
    host.answered(peer, receipt.stamp());
    Outgoing transfer = outgoing.get(peer);
    Integer expected = transfer == null ? null : transfer.expected.get(receipt.stamp());
    if (transfer == null || expected == null) {
      return;
    }
    transfer.heardAt = host.now();
    transfer.expected.headMap(receipt.stamp(), true).clear();
    if (receipt.next() >= transfer.bytes.position()) {
      outgoing.remove(peer);
    } else if (receipt.next() < expected) { // a slice is lost, and the peer drops all behind it
      transfer.expected.clear();
      transfer.offset = receipt.next();
    }
  }

  private void collect(String sender, Slice slice) {
    Incoming transfer = incoming.get(sender);
    if (transfer == null || transfer.id != slice.id()) {
      if (slice.offset() > 0 || incoming.size() >= MAX_PEERS) {
        confirm(sender, slice, slice.total()); // it has ended, or began before a restart
        return;
      }
      transfer = new Incoming(slice.id());
      incoming.put(sender, transfer);
    }
    transfer.heardAt = host.now();
    Packed bytes = transfer.bytes;
    if (slice.offset() == bytes.position()) {
      bytes.putRaw(slice.bytes(), 0, slice.bytes().length);
    }
    confirm(sender, slice, bytes.position());
    if (bytes.position() >= slice.total()) {
      incoming.remove(sender);
      deliver(sender, new Packed(bytes.bytes(), 0, bytes.position()));
    }
  }

  private void confirm(String sender, Slice slice, int next) {
    group.send(sender, new Receipt(slice.term(), slice.id(), slice.stamp(), next));
  }

  private void deliver(String sender, Packed whole) {
    byte[] annex = whole.getBlock();
    PeerMessage message = WireFormat.read(whole);
    if (message instanceof Slice) {
      throw new IllegalArgumentException("Slices of " + sender + " are nested");
    }
    group.receive(
        sender, message, annex.length == 0 ? null : Annex.read(new Packed(annex, 0, annex.length)));
  }

  /** Asks silent peers how far they are. Repeating the bytes would clog a slow link. */
  void heartbeat() {
    long oldest = host.now() - MAX_SILENCE * host.heartbeat();
    incoming.values().removeIf(transfer -> transfer.heardAt < oldest);
    outgoing.values().removeIf(transfer -> transfer.heardAt < oldest);
    outgoing.forEach(
        (peer, transfer) -> {
          if (host.now() - transfer.heardAt > host.heartbeat() / 2) {
            sendSlice(peer, transfer, 0);
          }
        });
  }
}
