package io.natrium.jetstream.shard;

import io.natrium.jetstream.ingest.Parcel;
import io.natrium.jetstream.ingest.Receiver;
import io.natrium.spi.session.Message;
import io.natrium.spi.session.MessageSink;
import java.lang.ref.WeakReference;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/**
 * Messages that wait for the shard, copied on the threads of their publishers. The lock is held for
 * one copy.
 */
final class Inbox {

  /** Where the messages for one receiver come in. Thread: any. */
  final class Entrance implements MessageSink {

    private final Receiver receiver;
    private final Runnable wake;
    private final int mostMessages;
    private final long mostBytes;
    private int messages;
    private long bytes;
    private long since;

    private Entrance(Receiver receiver, Runnable wake, int mostMessages, long mostBytes) {
      this.receiver = receiver;
      this.wake = wake;
      this.mostMessages = mostMessages;
      this.mostBytes = mostBytes;
    }

    @Override
    public void onMessage(Message message) {
      add(this, message);
    }

    @Override
    public boolean onBatchEnd() {
      wake.run();
      return waiting < patience;
    }

    @Override
    public boolean awaitRoom(Runnable resume) {
      return await(resume);
    }

    @Override
    public String stream() {
      return receiver.stream();
    }
  }

  private static final int SMALLEST = 1 << 12;
  private static final int LARGEST = 1 << 20;

  /** Bytes of heap that a message takes in a parcel beside its parts. */
  private static final int OVERHEAD = 48;

  /** One receiver may have so many times the room that is left, so the others always have some. */
  private static final int SHARE = 7;

  /** A single message may be larger than the room of an inbox. */
  private static final long MAX_MESSAGE = Runtime.getRuntime().maxMemory() / 8;

  /** Bytes of reply subjects of those who are told that too much waits. */
  private static final long MOST_REFUSED = Math.min(4 << 20, Runtime.getRuntime().maxMemory() / 64);

  /** Bytes that may wait for all receivers, since publishers wait for a few milliseconds only. */
  private final long room;

  /** Bytes that may wait before publishers do. */
  private final long patience;

  private final long maxRefused;
  private final List<Runnable> publishers = new ArrayList<>();
  private Parcel first;
  private Parcel last;
  private Parcel spare;

  /**
   * More large parcels. They live long enough to be promoted, so as garbage they would grow the
   * heap. The references are weak, so that a full collection frees those of an idle shard.
   */
  private final Deque<WeakReference<Parcel>> surplus = new ArrayDeque<>();

  private long taken;
  private long refused;
  private volatile long waiting;

  /** Bytes of heap that the waiting parcels take, but for the unused room of the last one. */
  private long held;

  /** Makes the inbox of one of several shards that share a sixteenth of the heap. */
  Inbox(int shards, int fileShards) {
    maxRefused = MOST_REFUSED / fileShards;
    room = Math.max(2 * LARGEST, Runtime.getRuntime().maxMemory() / 16 / shards);
    patience = Math.min(8 << 20, room / 4);
  }

  /**
   * Makes an entrance.
   *
   * @param wake called on the threads of publishers behind the messages of a read
   * @param mostMessages how many may wait at most
   * @param mostBytes bytes that may wait at most, if the inbox has the room
   */
  Entrance entrance(Receiver receiver, Runnable wake, int mostMessages, long mostBytes) {
    return new Entrance(receiver, wake, mostMessages, mostBytes);
  }

  private synchronized void add(Entrance entrance, Message message) {
    int length =
        message.subjectLength()
            + message.replyLength()
            + message.headerLength()
            + message.payloadLength();
    if (entrance.since != taken) {
      entrance.since = taken;
      entrance.messages = 0;
      entrance.bytes = 0;
    }
    boolean isOver =
        entrance.messages >= entrance.mostMessages
            || entrance.bytes + length > entrance.mostBytes
            || (held == 0 ? length > MAX_MESSAGE : entrance.bytes > SHARE * (room - held - length));
    if (isOver) {
      length = message.replyLength();
      refused += length + OVERHEAD;
      if (length == 0 || refused > maxRefused) {
        return;
      }
    } else {
      entrance.messages++;
      entrance.bytes += length;
    }
    Parcel parcel = last;
    if (parcel == null || parcel.room() < length) {
      held += parcel == null ? 0 : parcel.room();
      parcel = grow(length);
    }
    if (isOver) {
      parcel.refuse(entrance.receiver, message);
    } else {
      parcel.add(entrance.receiver, message);
    }
    waiting += length;
    held += isOver ? 0 : length + OVERHEAD;
  }

  private Parcel grow(int length) {
    Parcel parcel = spare;
    spare = null;
    while ((parcel == null || parcel.size() < length) && !surplus.isEmpty()) {
      parcel = surplus.pop().get();
    }
    if (parcel == null || parcel.size() < length) {
      int size = last == null ? SMALLEST : Math.min(LARGEST, last.size() * 4);
      // Rounded up, so that the next message fits too if its subject is a little longer.
      parcel = new Parcel(Math.max(size, length + SMALLEST - 1 & -SMALLEST));
    }
    if (last == null) {
      first = parcel;
    } else {
      last.next(parcel);
    }
    last = parcel;
    return parcel;
  }

  /** Bytes that wait. */
  long waiting() {
    return waiting;
  }

  /** Takes all messages that wait, null if there are none. */
  Parcel take() {
    List<Runnable> resumed;
    Parcel parcels;
    synchronized (this) {
      parcels = first;
      first = null;
      last = null;
      taken++;
      waiting = 0;
      held = 0;
      refused = 0;
      resumed = publishers.isEmpty() ? List.of() : List.copyOf(publishers);
      publishers.clear();
    }
    resumed.forEach(Runnable::run);
    return parcels;
  }

  private synchronized boolean await(Runnable resume) {
    return waiting >= patience && publishers.add(resume);
  }

  /** Gives a parcel back that has been dealt with, and returns the next one. */
  Parcel recycle(Parcel parcel) {
    Parcel next = parcel.next();
    parcel.clear();
    synchronized (this) {
      if (parcel.size() <= LARGEST && (spare == null || spare.size() < parcel.size())) {
        spare = parcel;
      } else if (parcel.size() >= LARGEST && surplus.size() < room / parcel.size()) {
        surplus.push(new WeakReference<>(parcel));
      }
    }
    return next;
  }
}
