package io.natrium.jetstream.ingest;

import io.natrium.spi.session.Message;
import java.util.ArrayList;
import java.util.List;

/** The messages of an atomic batch that wait for its end. Owner: the shard. */
final class AtomicBatch {

  private static final int SMALLEST = 1 << 12;
  private static final int LARGEST = 1 << 20;

  private final String id;
  private final List<Parcel> parcels = new ArrayList<>(1);
  private int count;
  private long bytes;
  private long active;

  AtomicBatch(String id) {
    this.id = id;
  }

  String id() {
    return id;
  }

  /** How many messages it has. */
  int count() {
    return count;
  }

  /** Bytes that its messages take. */
  long bytes() {
    return bytes;
  }

  /** When its last message came. */
  long active() {
    return active;
  }

  void active(long now) {
    active = now;
  }

  /** Bytes that a message takes here. */
  static long size(Message message) {
    return (long) message.subjectLength() + message.headerLength() + message.payloadLength();
  }

  /** Copies a message without its reply. */
  void add(Message message) {
    int size = (int) size(message);
    Parcel last = parcels.isEmpty() ? null : parcels.get(parcels.size() - 1);
    if (last == null || last.room() < size) {
      int room = last == null ? SMALLEST : Math.min(LARGEST, last.size() * 4);
      last = new Parcel(Math.max(room, size));
      parcels.add(last);
    }
    last.add(message);
    count++;
    bytes += size;
  }

  /** The messages in order, which lie in here. */
  List<Message> messages() {
    List<Message> messages = new ArrayList<>(count + 1);
    for (Parcel parcel : parcels) {
      for (int i = 0; i < parcel.count(); i++) {
        Message message = new Message();
        parcel.get(i, message);
        messages.add(message);
      }
    }
    return messages;
  }
}
