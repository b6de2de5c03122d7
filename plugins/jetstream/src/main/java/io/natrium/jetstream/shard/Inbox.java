package io.natrium.jetstream.shard;

import io.natrium.jetstream.ingest.MqttHeaders;
import io.natrium.jetstream.ingest.Parcel;
import io.natrium.jetstream.ingest.Receiver;
import io.natrium.jetstream.work.FairQueue;
import io.natrium.spi.memory.HeapMeter;
import io.natrium.spi.session.Message;
import io.natrium.spi.session.MessageSink;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Copies the messages for a shard on the threads of their publishers, into a mailbox for each
 * stream, and bounds their heap. A publish without room is refused if it gets an answer. Otherwise
 * its publisher waits, or it is counted as dropped. Thread: any. The lock is held for one copy.
 */
@NullMarked
final class Inbox {

  /** The messages of one stream that the shard has not taken yet. Guarded by the lock. */
  static final class Mailbox {
    /**
     * Whether its stream waits in vain for a quorum. Its publishers do not pause then, because
     * their connections and routes also carry other streams. Set by the shard without the lock.
     */
    volatile boolean isStalled;

    private final WaitingPublishers publishers = new WaitingPublishers();
    private @Nullable Parcel first;
    private @Nullable Parcel last;
    private @Nullable List<Runnable> pausedPublishers;

    /** Whether the shard has been told of it since it was last empty. */
    private boolean isAnnounced;

    /** How often messages were taken. */
    private long generation;

    private long bytes;

    /** Bytes of heap, but for the unused room of the last parcel. */
    private long heap;

    /** Bytes of heap of the messages that were taken last, until all of them are passed. */
    private long takenHeap;

    /** Bytes that it counts for its account: of the messages that wait, and of those taken. */
    private long charged;

    private long takenCharged;
    private long refused;
  }

  /** Where the messages for one receiver come in. */
  private final class Entrance implements MessageSink {
    private final StreamQueue queue;
    private final Receiver receiver;
    private final Runnable wake;
    private final int maxMessages;
    private final long maxBytes;
    private int messages;
    private long bytes;
    private long generation;

    Entrance(StreamQueue queue, Receiver receiver, Runnable wake, int maxMessages, long maxBytes) {
      this.queue = queue;
      this.receiver = receiver;
      this.wake = wake;
      this.maxMessages = maxMessages;
      this.maxBytes = maxBytes;
    }

    @Override
    public void onMessage(Message message) {
      add(this, message);
    }

    @Override
    public boolean onBatchEnd() {
      wake.run();
      return waiting < pauseBytes || !isBehind(queue.mailbox());
    }

    @Override
    public boolean awaitRoom(Runnable resume) {
      return pause(queue.mailbox(), resume);
    }

    @Override
    public String stream() {
      return receiver.stream();
    }
  }

  /** Bytes of heap that a message takes in a parcel beside its parts. */
  static final int OVERHEAD = 48;

  /** Bytes that may wait however little the memory budget has left. */
  private static final long MIN_ROOM = 1 << 20;

  /** A queue is short up to this fraction of the free room. */
  private static final int SHORT_PART = 4;

  /** Smaller changes are not told to the meter, which all shards share. */
  private static final long STEP = 64 << 10;

  private static final String MQTT_STREAMS = "$MQTT_";
  private static final String OBJECT_BUCKETS = "OBJ_";
  private static final String NOT_TAKEN = "an overloaded stream has not stored the message";
  private static final String TOO_FAST = "they came faster than it could store them";
  private static final String STUCK = "it makes no progress; check its disk and its quorum";
  private static final String TOO_LARGE = "the heap is too small for the message";
  private static final String STOPPED = "it has stopped";

  private final ShardLimits limits;
  private final HeapMeter meter;
  private final Overload overload;

  /** Bytes that may wait before the publishers of the longest queues do. */
  private final long pauseBytes;

  private final ParcelPool pool;
  private final ArrayDeque<StreamQueue> arrivals = new ArrayDeque<>();
  private volatile boolean hasArrivals;
  private volatile boolean wasHalfFull;
  private volatile long waiting;
  private volatile int busyMailboxes;
  private boolean hasEnded;
  private int filledMailboxes;
  private long metered;

  // The sums of all mailboxes.
  private long heap;
  private long takenHeap;
  private long refused;

  Inbox(ShardLimits limits, HeapMeter meter, HeapMeter spares, Overload overload) {
    this.overload = overload;
    this.meter = meter;
    this.limits = limits;
    pauseBytes = limits.pause();
    pool = new ParcelPool(spares);
    spares.onExcess(this::trim);
  }

  /**
   * Makes a sink that feeds a queue.
   *
   * @param wake called on the threads of publishers behind the messages of a read
   * @param maxMessages how many may wait
   * @param maxBytes bytes that may wait, if the inbox has the room
   */
  MessageSink entrance(
      StreamQueue queue, Receiver receiver, Runnable wake, int maxMessages, long maxBytes) {
    return new Entrance(queue, receiver, wake, maxMessages, maxBytes);
  }

  private synchronized void add(Entrance entrance, Message message) {
    Mailbox box = entrance.queue.mailbox();
    int length =
        message.subjectLength()
            + message.replyLength()
            + message.headerLength()
            + message.payloadLength();
    if (entrance.generation != box.generation) {
      entrance.generation = box.generation;
      entrance.messages = 0;
      entrance.bytes = 0;
    }
    boolean hasRoom = !hasEnded && hasRoom(entrance, length);
    if ((!hasRoom || isBehind(box)) && overdraws(entrance, message, length, hasRoom)) {
      reserve(box, length).add(entrance.receiver, message);
    } else if (hasRoom) {
      entrance.messages++;
      entrance.bytes += length;
      reserve(box, length).add(entrance.receiver, message);
      countHeap(box, length + OVERHEAD);
      box.charged += length + OVERHEAD;
      entrance.queue.account().inboxBytes += length + OVERHEAD;
      if (!wasHalfFull && !box.isStalled && isHalfFull(entrance)) {
        wasHalfFull = true;
      }
    } else if (!turnAway(entrance, message, length > limits.message())) {
      return;
    }
    if (!box.isAnnounced) {
      announce(entrance.queue);
    }
  }

  /**
   * Has the publisher wait for this message. That begins while there is still room, which keeps the
   * wait short and leaves the room to those who cannot wait. MQTT's own publishes and the chunks of
   * an object get answers, but their clients could do nothing with a refusal.
   */
  private boolean overdraws(Entrance entrance, Message message, int length, boolean hasRoom) {
    Receiver receiver = entrance.receiver;
    if (hasEnded || receiver.stream().isEmpty() || length > limits.message()) {
      return false;
    }
    boolean isAnswered = receiver.tellsRefusal(message);
    if (isAnswered && (hasRoom || canRetry(receiver.stream(), message))) {
      return false;
    }
    StreamQueue queue = entrance.queue;
    return queue
        .mailbox()
        .publishers
        .borrow(overload.backpressure(), queue, length + OVERHEAD, isAnswered);
  }

  private static boolean canRetry(String stream, Message message) {
    return !MqttHeaders.isOfDevice(message)
        && !stream.startsWith(MQTT_STREAMS)
        && !stream.startsWith(OBJECT_BUCKETS);
  }

  /** Refuses or drops a message; true if a refusal waits for the shard. */
  private boolean turnAway(Entrance entrance, Message message, boolean isTooLarge) {
    Mailbox box = entrance.queue.mailbox();
    Receiver receiver = entrance.receiver;
    if (!receiver.tellsRefusal(message) && receiver.hasStored(message)) {
      return false;
    }
    boolean isRefused =
        !hasEnded
            && receiver.tellsRefusal(message)
            && HeapMeter.isFair(box.refused, limits.refusals() - refused);
    if (isRefused) {
      box.refused += message.replyLength() + OVERHEAD;
      refused += message.replyLength() + OVERHEAD;
      reserve(box, message.replyLength())
          .refuse(receiver, message, isTooLarge && receiver.stores());
    }
    if (!receiver.stream().isEmpty()) { // a source asks again, and so does a consumer's client
      if (!(isTooLarge && isRefused)) { // or a protocol would tell the publisher to try again
        overload.backpressure().dropped(isTooLarge ? TOO_LARGE : NOT_TAKEN);
      }
      if (!isRefused) {
        String overloaded = box.publishers.isStuck(entrance.queue) ? STUCK : TOO_FAST;
        String reason = hasEnded ? STOPPED : isTooLarge ? TOO_LARGE : overloaded;
        overload.drops().add(entrance.queue.account().name, receiver.stream(), 1, reason);
      }
    }
    return isRefused;
  }

  private boolean hasRoom(Entrance entrance, int length) {
    // A publish that is larger than max_buffered_size waits alone, or no retry could succeed.
    boolean isAlone = entrance.messages == 0 && !entrance.receiver.stream().isEmpty();
    if (length > limits.message()
        || entrance.messages >= entrance.maxMessages
        || (entrance.bytes + length > entrance.maxBytes && !isAlone)) {
      return false;
    }
    if (heap == 0 && takenHeap <= limits.inbox()) {
      return true;
    }
    long left = free() - length;
    Mailbox box = entrance.queue.mailbox();
    if (box.isStalled && heap > 3 * left) {
      return false; // the last quarter is for streams that move
    }
    // Half of what an account leaves to others is also open to its own short queues.
    boolean isShort = box.charged + box.takenCharged + length <= left / SHORT_PART;
    long ofAccount = entrance.queue.account().inboxBytes;
    return HeapMeter.isFair(entrance.bytes, left)
        && ShardShare.leavesRoom(isShort ? ofAccount / 2 : ofAccount, left);
  }

  /** Says whose queue it is. Thread: the shard. */
  synchronized void assign(StreamQueue queue, ShardShare account) {
    account.inboxBytes += queue.mailbox().charged + queue.mailbox().takenCharged;
    queue.writer().account = account;
  }

  /** What the shard has taken may be as much again as what waits here. */
  private long free() {
    long free = limits.inbox() - heap - Math.max(0, takenHeap - limits.inbox());
    return Math.min(free, Math.max(meter.free(), MIN_ROOM - heap));
  }

  private boolean isHalfFull(Entrance entrance) {
    return entrance.messages > entrance.maxMessages / 2
        || entrance.bytes > entrance.maxBytes / 2
        || heap > free();
  }

  /** Whether it has come halfway to refusing messages since the last call. Thread: the shard. */
  boolean takeHalfFull() {
    if (!wasHalfFull) {
      return false;
    }
    wasHalfFull = false;
    return true;
  }

  private synchronized Parcel reserve(Mailbox box, int length) {
    Parcel last = box.last;
    if (last == null || last.room() < length) {
      Parcel added = pool.take(length, box.bytes);
      if (last == null) {
        box.first = added;
        filledMailboxes++;
      } else {
        last.next(added);
        countHeap(box, last.room());
      }
      box.last = added;
      last = added;
    }
    box.bytes += length;
    waiting += length;
    return last;
  }

  private void countHeap(Mailbox box, long more) {
    box.heap += more;
    heap += more;
    meter();
  }

  private void meter() {
    long bytes = heap + takenHeap & -STEP;
    if (bytes != metered) {
      meter.add(bytes - metered);
      metered = bytes;
    }
  }

  private synchronized void announce(StreamQueue queue) {
    busyMailboxes++;
    queue.mailbox().isAnnounced = true;
    arrivals.add(queue);
    hasArrivals = true;
  }

  private synchronized boolean isBehind(Mailbox box) {
    return !box.isStalled && waiting >= pauseBytes && 2 * box.bytes * filledMailboxes >= waiting;
  }

  private synchronized boolean pause(Mailbox box, Runnable resume) {
    if (!isBehind(box)) {
      return false;
    }
    if (box.pausedPublishers == null) {
      box.pausedPublishers = new ArrayList<>();
    }
    return box.pausedPublishers.add(resume);
  }

  /** Bytes that the shard has not taken. */
  long waiting() {
    return waiting;
  }

  /** Gives the empty queues their new messages, and appends them to those that are served. */
  void takeArrivals(FairQueue<StreamQueue> active) {
    if (hasArrivals) {
      moveArrivals(active).forEach(Runnable::run);
    }
  }

  /** Returns the publishers that may go on. */
  private synchronized List<Runnable> moveArrivals(FairQueue<StreamQueue> active) {
    List<Runnable> resumed = Collections.emptyList();
    for (StreamQueue queue = arrivals.poll(); queue != null; queue = arrivals.poll()) {
      Mailbox box = queue.mailbox();
      queue.fill(Objects.requireNonNull(box.first));
      active.add(queue.account().name, queue);
      if (box.pausedPublishers != null) {
        box.pausedPublishers.addAll(resumed);
        resumed = box.pausedPublishers;
        box.pausedPublishers = null;
      }
      empty(box);
    }
    hasArrivals = false;
    return resumed;
  }

  private synchronized void empty(Mailbox box) {
    filledMailboxes--;
    waiting -= box.bytes;
    heap -= box.heap;
    refused -= box.refused;
    // Capped, so that one large message does not shut all others out.
    box.takenHeap = Math.min(limits.inbox(), box.heap + box.refused);
    takenHeap += box.takenHeap;
    box.publishers.taken();
    box.takenCharged = box.charged;
    box.charged = 0;
    box.first = null;
    box.last = null;
    box.bytes = 0;
    box.heap = 0;
    box.refused = 0;
    box.generation++;
  }

  /** Takes a parcel back whose messages are passed. */
  void recycle(Parcel parcel) {
    parcel.clear();
    synchronized (this) {
      pool.give(parcel);
    }
  }

  /** Says that a queue has passed all that it took; true if more has come since. */
  synchronized boolean drained(StreamQueue queue) {
    Mailbox box = queue.mailbox();
    takenHeap -= box.takenHeap;
    box.takenHeap = 0;
    queue.account().inboxBytes -= box.takenCharged;
    box.takenCharged = 0;
    box.publishers.drained();
    meter();
    box.isAnnounced = false;
    busyMailboxes--;
    if (box.first != null) {
      announce(queue);
    }
    return box.isAnnounced;
  }

  /** What {@link StreamQueue#drains} is once the messages that wait now are passed. */
  synchronized long drainsBehindWaiting(StreamQueue queue) {
    Mailbox box = queue.mailbox();
    return box.first == null ? box.generation : box.generation + 1;
  }

  /** Whether no mailbox has messages, and the shard has passed all that it took. */
  boolean isIdle() {
    return busyMailboxes == 0;
  }

  /** Lets the publishers of a queue go on if it is stuck. Call it once a second. */
  synchronized void check(StreamQueue queue) {
    if (queue.mailbox().isAnnounced) {
      queue.mailbox().publishers.check(queue);
    }
  }

  /** Takes no further message, because the shard ends. */
  synchronized void end() {
    hasEnded = true;
  }

  /** Frees the spare parcels. */
  synchronized void trim() {
    pool.trim();
  }
}
