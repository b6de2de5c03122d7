package io.natrium.jetstream.consumer.delivery;

import static io.natrium.jetstream.consumer.delivery.KeyQueues.NONE;

import io.natrium.jetstream.config.OrderBy;
import io.natrium.jetstream.consumer.info.Blocker;
import io.natrium.jetstream.consumer.info.ConsumerInfo;
import io.natrium.jetstream.consumer.state.Commits;
import io.natrium.jetstream.consumer.state.ConsumerState;
import io.natrium.jetstream.consumer.state.PendingMessages;
import io.natrium.jetstream.consumer.state.Progress.Step;
import io.natrium.jetstream.index.Lookup;
import io.natrium.jetstream.index.Waiter;
import io.natrium.jetstream.messages.ReadResult;
import io.natrium.jetstream.messages.SequenceQueue;
import io.natrium.jetstream.messages.StoredMessages;
import io.natrium.shared.log.Record;
import io.natrium.spi.session.Message;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Lets a consumer deliver only the first unsettled message of each key. The consumer passes over
 * the others, which are {@linkplain PendingMessages#HELD held} in its state. Keys are not stored:
 * they are read from the pending messages whenever the consumer starts or changes. Owned by the
 * consumer.
 */
public final class KeyOrder {

  /** In place of the sequence of a node that waits in {@link #unstored}. */
  private static final long SETTLED = 0;

  private static final int INDEXED_IN_A_TURN = 1024;
  private static final int BLOCKED_KEYS_SHOWN = 10;

  private final ConsumerParts parts;
  private final StoredMessages messages;
  private final Record record;
  private final ConsumerState state;
  private final PendingMessages pending;
  private final KeyQueues queues = new KeyQueues();

  /** Held messages that are the first of their keys. Some may have gone since. */
  private final SequenceQueue ready = new SequenceQueue();

  /** Loads the message whose key an info names. */
  private final Waiter nameWaiter = Waiter.detached();

  /** Null once the order is switched off: what is still held then waits for nothing. */
  private final @Nullable MessageKey key;

  private final @Nullable UnstoredAcks unstored;
  private int lookAhead;

  /** The pending messages from this sequence on have no node yet; 0 once all have. */
  private long unindexed = 1;

  /** The key of the message that {@link #admit} has seen last. */
  private long lastKey;

  /** That message, if the look-ahead had no room for it; else 0. */
  private long stalled;

  /**
   * Begins with the pending messages of a consumer.
   *
   * @param log that has to store a settlement before the key is free; null if a crash ends the
   *     consumer, or deliveries wait for their commit anyway
   */
  KeyOrder(ConsumerParts parts, @Nullable OrderBy by, @Nullable Commits log) {
    this.parts = parts;
    messages = parts.context().messages();
    record = parts.context().record();
    state = parts.state();
    pending = state.pending();

    key = by == null ? null : new MessageKey(by);
    lookAhead = by == null ? 0 : by.lookAhead();
    unstored =
        by == null || log == null ? null : new UnstoredAcks(log, this::free, parts.reader()::wake);
  }

  public void lookAhead(int changed) {
    lookAhead = changed;
  }

  /** Whether the order is switched off and nothing is held any more. */
  public boolean isOver() {
    return key == null && pending.held() == 0;
  }

  /** Bytes of heap that it takes. */
  long memory() {
    long queued = 2L * Long.BYTES * ready.size() + (unstored == null ? 0 : unstored.memory());
    return queues.memory() + queued;
  }

  /** Bytes by which the next message makes it grow. */
  long growth() {
    return queues.growth();
  }

  /**
   * Finds the keys of some pending messages, and drops held ones that the filter no longer matches.
   *
   * @return null once the consumer may deliver
   */
  @Nullable TurnResult prepare(long now) {
    for (int left = INDEXED_IN_A_TURN; unindexed != 0; left--) {
      int slot = pending.slotFrom(unindexed);
      if (slot < 0) {
        unindexed = 0;
      } else if (left == 0) {
        return TurnResult.MORE;
      } else if (!index(slot, now)) {
        return TurnResult.BLOCKED;
      }
    }
    if (unstored != null && !unstored.hasBegun()) {
      return TurnResult.BLOCKED;
    }
    return null;
  }

  private boolean index(int slot, long now) {
    long sequence = pending.sequence(slot);
    ReadResult read = isDescribed(sequence) ? ReadResult.FOUND : parts.reader().read(sequence, now);
    if (read == ReadResult.PENDING || read == ReadResult.FAILED) {
      return false;
    }
    boolean isHeld = pending.isHeld(slot);
    if (read != ReadResult.FOUND || isHeld && !parts.upcoming().group().filter().matches(record)) {
      parts.gone().onRemoved(sequence, now);
    } else {
      int node = queues.add(key == null ? sequence : key.hash(record.message()), sequence);
      pending.node(slot, node);
      if (isHeld && queues.isFirst(node)) {
        ready.add(sequence);
      }
    }
    unindexed = sequence + 1;
    return true;
  }

  /** Puts a message's subject into the record, if that has the key and needs no disk. */
  private boolean isDescribed(long sequence) {
    return (key == null || key.isInSubject())
        && messages.describe(sequence, record) == Lookup.FOUND;
  }

  /** The held message whose turn it is, 0 for none. */
  long ready() {
    while (!ready.isEmpty()) {
      if (pending.holds(ready.first())) {
        return ready.first();
      }
      ready.removeFirst();
    }
    return 0;
  }

  /** Whether the look-ahead still has no room for the next message of the stream. */
  boolean isStalledAt(long sequence) {
    return sequence == stalled && pending.held() >= lookAhead && isBlocked(lastKey);
  }

  /** Whether the consumer has stopped before a message, so that its removal lets others pass. */
  public boolean hasStoppedAt(long sequence) {
    return sequence == stalled;
  }

  private boolean isBlocked(long hash) {
    int last = queues.last(hash);
    if (last != NONE && unstored != null && queues.sequence(last) == SETTLED) {
      unstored.await();
    }
    return last != NONE;
  }

  /**
   * Decides on the next message of the stream, and holds it if its key is blocked.
   *
   * @return null if it may be delivered; call {@link #onAdded} once it is
   */
  @Nullable DeliveryResult admit(long sequence, Message message) {
    lastKey = key == null ? sequence : key.hash(message);
    stalled = 0;
    if (!isBlocked(lastKey)) {
      return null;
    }
    if (pending.held() >= lookAhead) {
      stalled = sequence;
      return DeliveryResult.NO_MESSAGE;
    }
    state.take(Step.DELIVERED, sequence, PendingMessages.HELD);
    parts.upcoming().onDelivered();
    onAdded(sequence);
    return DeliveryResult.PASSED;
  }

  /** The message that was admitted last is pending now. */
  void onAdded(long sequence) {
    pending.node(pending.slots() - 1, queues.add(lastKey, sequence));
  }

  /**
   * Holds a message that is due again while an earlier one of its key is unsettled. Such messages
   * were delivered before the order began.
   */
  boolean holdsAgain(int slot, long sequence) {
    int node = pending.node(slot);
    if (queues.isFirst(node)) {
      return false;
    }
    state.take(Step.EXTENDED, sequence, PendingMessages.HELD);
    return true;
  }

  /** A message is about to stop being pending. */
  void onSettling(long sequence) {
    int slot = unindexed != 0 && sequence >= unindexed ? -1 : pending.find(sequence);
    if (slot < 0) {
      return;
    }
    int node = pending.node(slot);
    if (unstored == null || pending.isHeld(slot)) {
      free(node);
      return;
    }
    queues.sequence(node, SETTLED);
    unstored.add(node);
    if (queues.later(node) != NONE) {
      unstored.await();
    }
  }

  private void free(int node) {
    int first = queues.remove(node);
    if (first != NONE && pending.holds(queues.sequence(first))) {
      ready.add(queues.sequence(first));
    }
  }

  /** Nothing can be delivered now. Returns whether that ends once the log has stored an ack. */
  boolean awaitLog() {
    return unstored != null && unstored.hurry();
  }

  /** The consumer has had its turn. */
  public void endTurn(long now) {
    // Not before: it has to cover the messages that are settled while they have no node.
    if (unstored != null && unindexed == 0) {
      unstored.ask(now);
    }
  }

  /** When it needs a turn. */
  public long due() {
    return unstored == null || unindexed != 0 ? Long.MAX_VALUE : unstored.due();
  }

  /** What keeps the consumer from delivering to anybody; empty if nothing does. */
  public String obstacle() {
    if (unindexed != 0) {
      return "the keys of its unacknowledged messages, which are being read";
    }
    if (unstored != null && unstored.isFailing()) {
      return "the disk, acknowledgements cannot be stored";
    }
    return isFull() && ready() == 0
        ? "acknowledgements, " + OrderBy.LOOK_AHEAD + " is full" + blocker()
        : "";
  }

  private boolean isFull() {
    return key != null && pending.held() >= lookAhead;
  }

  /** What the held messages wait for; empty if one of them is ready. */
  String waitsFor() {
    return ready() == 0 ? "acknowledgements, all keys are blocked" + blocker() : "";
  }

  /** The keys with the most held messages behind their first one. */
  public List<ConsumerInfo.BlockedKey> blocked() {
    if (key == null || pending.held() == 0) {
      return List.of();
    }
    List<ConsumerInfo.BlockedKey> blocked = new ArrayList<>();
    for (int first : queues.firstOfLongest(BLOCKED_KEYS_SHOWN)) {
      int node = unsettled(first);
      int held = 0;
      for (int next = node; next != NONE; next = queues.later(next)) {
        held += next != node && pending.holds(queues.sequence(next)) ? 1 : 0;
      }
      if (held > 0) {
        long sequence = queues.sequence(node);
        boolean isKnown = messages.describe(sequence, record) == Lookup.FOUND;
        String text = isKnown && key.isInSubject() ? key.text(record.message()) : "";
        String subject = isKnown ? record.message().subject() : "";
        blocked.add(new ConsumerInfo.BlockedKey(text, sequence, subject, held));
      }
    }
    return blocked;
  }

  private int unsettled(int from) {
    int node = from;
    while (node != NONE && queues.sequence(node) == SETTLED) {
      node = queues.later(node);
    }
    return node;
  }

  /** Names the key that holds the most messages. */
  private String blocker() {
    int node = unsettled(queues.firstOfLongest());
    if (node == NONE || key == null) {
      return "";
    }
    long sequence = queues.sequence(node);
    boolean isRead =
        isDescribed(sequence) || messages.read(sequence, record, nameWaiter) == ReadResult.FOUND;
    if (!isRead) {
      return Blocker.unnamed(sequence);
    }
    String text = key.text(record.message());
    return Blocker.named(text, sequence);
  }
}
