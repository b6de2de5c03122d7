package io.natrium.mqtt.outbound;

import io.natrium.mqtt.account.WaitingPackets;
import io.natrium.mqtt.client.ClientConnection;
import io.natrium.mqtt.client.MqttClient;
import io.natrium.mqtt.codec.AckPacket;
import io.natrium.mqtt.codec.ConnectProperties;
import io.natrium.mqtt.codec.PacketType;
import io.natrium.mqtt.codec.PacketWriter;
import io.natrium.mqtt.codec.ReasonCode;
import io.natrium.mqtt.message.PublishEncoder;
import io.natrium.spi.session.CloseReason;
import io.natrium.spi.session.WireSink;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;

/**
 * Sends publishes to a client within its window, and takes its acknowledgements (MQTT-03). Thread:
 * any; a lock covers the order of identifiers and packets.
 */
final class Deliveries {
  /** Bytes in flight and waiting from which on publishers and consumers have to wait. */
  private static final long FULL = 8 << 20;

  /** Bytes of waiting messages at which the client is closed as a slow consumer. */
  private static final long MOST_WAITING = 64 << 20;

  private static final int BYTES_PER_WAITING = 64;
  private static final int DUPLICATE = 8;

  private final MqttClient client;
  private final WireSink wire;
  private final WaitingPackets heap;
  private final int window;
  private final long maxPacket;
  private final InFlight flights = new InFlight();
  private ArrayDeque<Waiting> waiting = new ArrayDeque<>(0);

  /** What came while retained messages are sent, and follows them. */
  private ArrayDeque<Waiting> held = new ArrayDeque<>(0);

  private final List<Runnable> awaitingRoom = new ArrayList<>(0);
  private final byte[] release = new byte[AckPacket.LONGEST];
  private long waitingBytes;
  private long heldBytes;
  private int holds;
  private int sharedInFlight;

  /** Whether a retained message waits for the window, where one with QoS 0 would overtake it. */
  private boolean retainedWaits;

  private volatile boolean holding;
  private long sentBefore;
  private long receivedBefore;
  private boolean ended;

  /** Whether the queues have had a packet since they were made. */
  private boolean hasQueued;

  /** A packet that waits for the window; null for a message that only has to be settled. */
  private record Waiting(byte[] packet, int idAt, long sequence) {
    static Waiting of(PublishEncoder encoded, long sequence) {
      PacketWriter packet = encoded.packet();
      return new Waiting(packet.copy(), encoded.idAt() - packet.offset(), sequence);
    }

    int length() {
      return packet == null ? 0 : packet.length;
    }
  }

  Deliveries(MqttClient client) {
    ConnectProperties limits = client.connect().properties();
    this.client = client;
    this.wire = client.wire();
    heap = client.accounts().waiting();
    this.window =
        Math.min(client.accounts().options().sessions().maxAckPending(), limits.receiveMaximum());
    this.maxPacket = limits.maximumPacket();
  }

  /** Says up to which sequences former connections were sent messages, and sent PUBREC. */
  synchronized void resume(long sent, long received) {
    sentBefore = sent;
    receivedBefore = received;
  }

  /** Whether the client takes a packet of this size. */
  boolean fits(PublishEncoder encoded) {
    return encoded.packet().length() <= maxPacket;
  }

  /** Sends a message that no consumer keeps. One that is too large for the client is dropped. */
  void send(PublishEncoder encoded) {
    PacketWriter packet = encoded.packet();
    if (!fits(encoded)) {
      return;
    }
    if (qosOf(packet.bytes()[packet.offset()]) == 0 && !holding) {
      wire.write(packet.bytes(), packet.offset(), packet.length());
    } else {
      send(encoded, 0);
    }
  }

  /** Sends a retained message, ahead of those that are held. */
  synchronized void sendRetained(PublishEncoder encoded) {
    if (!ended && fits(encoded)) {
      retainedWaits |= !writeOrKeep(encoded, 0);
    }
  }

  /** Holds all messages but the retained ones, until {@link #endHold} is called as often. */
  synchronized void hold() {
    holds++;
    holding = true;
  }

  synchronized void endHold() {
    holds--;
    sendHeld();
  }

  private void sendHeld() {
    retainedWaits &= !waiting.isEmpty();
    if (!holding || holds > 0 || retainedWaits) {
      return;
    }
    for (Waiting next = held.poll(); next != null; next = held.poll()) {
      boolean unacknowledged = next.packet() != null && qosOf(next.packet()[0]) == 0;
      if (unacknowledged || (waiting.isEmpty() && hasRoom(next.sequence()))) {
        writeWaiting(next);
      } else {
        waiting.add(next);
      }
    }
    heldBytes = 0;
    holding = false;
  }

  /**
   * Sends a message, or keeps it while messages are held or the window has no room.
   *
   * @param sequence of a message of the session's consumer, 0 for others
   */
  synchronized void send(PublishEncoder encoded, long sequence) {
    if (ended) {
      return;
    }
    if (holding) {
      keepHeld(Waiting.of(encoded, sequence));
    } else {
      writeOrKeep(encoded, sequence);
    }
  }

  /**
   * Sends a message of a group; false if there is no room. It never waits for this client, because
   * another member may have room first.
   *
   * @param share where the group's consumer takes the acknowledgement
   */
  synchronized boolean sendShared(PublishEncoder encoded, String share) {
    if (room() == 0) {
      return false;
    }
    PacketWriter packet = encoded.packet();
    write(packet.bytes(), packet.offset(), packet.length(), encoded.idAt(), 0);
    if (qosOf(packet.bytes()[packet.offset()]) > 0) {
      flights.get(flights.size() - 1).share = share;
      sharedInFlight++;
    }
    return true;
  }

  /** How many messages could be sent at once. */
  synchronized int room() {
    return ended || holding || !waiting.isEmpty() || !hasRoom(0) ? 0 : window - flights.open();
  }

  synchronized int sharedInFlight() {
    return sharedInFlight;
  }

  /** False if the message has to wait for the window. */
  private boolean writeOrKeep(PublishEncoder encoded, long sequence) {
    PacketWriter packet = encoded.packet();
    if (qosOf(packet.bytes()[packet.offset()]) != 0 && !(waiting.isEmpty() && hasRoom(sequence))) {
      keep(waiting, Waiting.of(encoded, sequence));
      return false;
    }
    write(packet.bytes(), packet.offset(), packet.length(), encoded.idAt(), sequence);
    return true;
  }

  private void writeWaiting(Waiting next) {
    countWaiting(-BYTES_PER_WAITING - next.length());
    if (next.packet() == null) {
      flights.settle(flights.add(next.sequence(), 0, InFlight.Awaits.NOTHING));
    } else {
      write(next.packet(), 0, next.length(), next.idAt(), next.sequence());
    }
  }

  private boolean hasRoom(long sequence) {
    return flights.hasRoom(sequence, window) && flights.bytes() < FULL;
  }

  private void countWaiting(long bytes) {
    waitingBytes += bytes;
    heap.add(bytes);
  }

  private void keep(ArrayDeque<Waiting> queue, Waiting next) {
    queue.add(next);
    hasQueued = true;
    countWaiting(BYTES_PER_WAITING + next.length());
    if (waitingBytes > MOST_WAITING || heap.isOver(waitingBytes)) {
      ended = true;
      ClientConnection connection = client.connection();
      connection.later(() -> connection.session().close(CloseReason.SLOW_CONSUMER_PENDING_BYTES));
    }
  }

  private void keepHeld(Waiting next) {
    heldBytes += BYTES_PER_WAITING + next.length();
    keep(held, next);
  }

  /** Settles a message of the session's consumer that the client does not get. */
  synchronized void skip(long sequence) {
    if (ended) {
      return;
    }
    if (holding) {
      keepHeld(new Waiting(null, 0, sequence));
    } else if (waiting.isEmpty()) {
      flights.settle(flights.add(sequence, 0, InFlight.Awaits.NOTHING));
    } else {
      keep(waiting, new Waiting(null, 0, sequence));
    }
  }

  /** Sends a message again whose acknowledgement is overdue, or its PUBREL. */
  synchronized void repeat(PublishEncoder encoded, long sequence) {
    InFlight.Flight flight = flights.find(InFlight.idOf(sequence));
    if (flight == null || flight.sequence != sequence || flight.awaits == InFlight.Awaits.STORE) {
      return;
    }
    if (flight.awaits == InFlight.Awaits.PUBCOMP) {
      release(flight);
    } else {
      PacketWriter packet = encoded.packet();
      packet.bytes()[packet.offset()] |= DUPLICATE;
      putId(packet.bytes(), encoded.idAt(), flight.id);
      wire.write(packet.bytes(), packet.offset(), packet.length());
    }
  }

  private void write(byte[] bytes, int offset, int length, int idAt, long sequence) {
    if (qosOf(bytes[offset]) == 0) {
      wire.write(bytes, offset, length);
      return;
    }
    boolean exactlyOnce = qosOf(bytes[offset]) == 2;
    InFlight.Flight flight =
        flights.add(
            sequence, length, exactlyOnce ? InFlight.Awaits.PUBREC : InFlight.Awaits.PUBACK);
    if (exactlyOnce && sequence != 0 && sequence <= receivedBefore) {
      release(flight);
      return;
    }
    if (sequence != 0 && sequence <= sentBefore) {
      bytes[offset] |= DUPLICATE;
    }
    putId(bytes, idAt, flight.id);
    wire.write(bytes, offset, length);
  }

  private static int qosOf(byte first) {
    return first >> 1 & 3;
  }

  private static void putId(byte[] bytes, int at, int id) {
    bytes[at] = (byte) (id >> 8);
    bytes[at + 1] = (byte) id;
  }

  /**
   * Takes the last packet of an exchange; gives the reply subject of a group's message, or null.
   */
  synchronized String settle(int id, InFlight.Awaits packet) {
    InFlight.Flight flight = flights.find(id);
    if (flight == null || flight.awaits != packet) {
      return null;
    }
    String share = flight.share;
    sharedInFlight -= share == null ? 0 : 1;
    flights.settle(flight);
    while (!waiting.isEmpty() && hasRoom(waiting.peek().sequence())) {
      writeWaiting(waiting.remove());
    }
    sendHeld();
    return share;
  }

  /** Takes a PUBREC. For a message of the session's consumer {@link #releaseUpTo} answers it. */
  synchronized void received(int id) {
    InFlight.Flight flight = flights.find(id);
    if (flight == null || flight.awaits == InFlight.Awaits.PUBACK) {
      release(id, client.version() == 5 ? ReasonCode.PACKET_ID_NOT_FOUND : ReasonCode.SUCCESS);
    } else if (flight.sequence == 0 || flight.awaits == InFlight.Awaits.PUBCOMP) {
      release(flight);
    } else {
      flight.awaits = InFlight.Awaits.STORE;
    }
  }

  /** The highest sequence that waits for the store with no PUBREC missing before it, or 0. */
  synchronized long receivedUpTo() {
    long received = 0;
    for (int i = 0; i < flights.size(); i++) {
      InFlight.Flight each = flights.get(i);
      if (each.awaits == InFlight.Awaits.STORE) {
        received = each.sequence;
      } else if (each.awaits == InFlight.Awaits.PUBREC && each.sequence != 0) {
        break;
      }
    }
    return received;
  }

  /** Sends PUBREL for the messages whose PUBREC is stored. */
  synchronized void releaseUpTo(long sequence) {
    for (int i = 0; i < flights.size() && flights.get(i).sequence <= sequence; i++) {
      if (flights.get(i).awaits == InFlight.Awaits.STORE) {
        release(flights.get(i));
      }
    }
  }

  private void release(InFlight.Flight flight) {
    flight.awaits = InFlight.Awaits.PUBCOMP;
    release(flight.id, ReasonCode.SUCCESS);
  }

  private void release(int id, int reason) {
    wire.write(release, 0, AckPacket.write(release, PacketType.PUBREL, id, reason));
  }

  /** The sequence up to which the session's consumer may forget, 0 for none. */
  synchronized long settled() {
    return flights.settled();
  }

  /** The reply subjects of the messages of groups that the client has not acknowledged. */
  synchronized List<String> shares() {
    return IntStream.range(0, flights.size())
        .mapToObj(i -> flights.get(i).share)
        .filter(Objects::nonNull)
        .toList();
  }

  /** Whether those who can wait should. */
  synchronized boolean isFull() {
    return waitingBytes + flights.bytes() > FULL || heap.isTight(waitingBytes);
  }

  /** Whether retained messages should wait. Held ones do not count: they wait for those. */
  synchronized boolean isFullForRetained() {
    long ahead = waitingBytes - heldBytes;
    return ahead + flights.bytes() > FULL || heap.isTight(ahead);
  }

  /** Asks for a call when half of the room is free; false if there is room now. */
  synchronized boolean awaitRoom(Runnable resume) {
    return isFull() && awaitingRoom.add(resume);
  }

  /** Tells those who wait if there is room. Thread: the loop. */
  void offerRoom() {
    List<Runnable> resumed;
    synchronized (this) {
      if (awaitingRoom.isEmpty() || waitingBytes + flights.bytes() > FULL / 2) {
        return;
      }
      resumed = List.copyOf(awaitingRoom);
      awaitingRoom.clear();
    }
    resumed.forEach(Runnable::run);
  }

  /** Whether a burst has left memory that {@link #trim} could free. */
  synchronized boolean hasGrown() {
    return flights.hasGrown() || (hasQueued && waitingBytes == 0);
  }

  /** Frees what a burst has left, unless it is in use. */
  synchronized void trim() {
    flights.trim();
    if (hasQueued && waitingBytes == 0) {
      hasQueued = false;
      waiting = new ArrayDeque<>(0);
      held = new ArrayDeque<>(0);
    }
  }

  /** Takes no more messages. */
  synchronized void end() {
    ended = true;
    waiting.clear();
    held.clear();
    heldBytes = 0;
    countWaiting(-waitingBytes);
  }
}
