package io.natrium.kernel.interest;

import io.natrium.spi.memory.HeapMeter;
import io.natrium.spi.memory.MemoryBudget;
import io.natrium.spi.subject.Subjects;

/**
 * The heap that the subscriptions of all clients and links take. The largest holders are stopped
 * first. Thread: any.
 */
public final class SubscriptionBudget {

  /** Bytes that each connection may have in any case, such as for its inboxes. */
  private static final int GUARANTEED = 4 << 10;

  /** Bytes of a subscription beside its texts. */
  private static final int ENTRY = 220;

  /** Bytes of the node that each token of a subject with wildcards may take in the index. */
  private static final int TOKEN = 220;

  private final HeapMeter meter;

  public SubscriptionBudget(MemoryBudget memory) {
    meter = memory.meter("subscriptions", HeapMeter.Kind.LASTING, memory.total() / 4);
  }

  /** The part of one connection. Owner: its loop. */
  public final class Share {

    private long bytes;
    private boolean isClosed;

    /** Whether there is room for one more subscription; the queue group is null for none. */
    public boolean admits(byte[] subject, byte[] queue) {
      long more = weight(subject, queue, null);
      return bytes + more <= GUARANTEED || HeapMeter.isFair(bytes + more, meter.free() - more);
    }

    /** Counts a subscription, if there is one. */
    public void add(SubscriptionEntry entry) {
      change(weight(entry));
    }

    /** Counts a subscription no more, if there is one. */
    public void remove(SubscriptionEntry entry) {
      change(-weight(entry));
    }

    /** Counts none any more. */
    public void clear() {
      change(-bytes);
    }

    /** Counts none any more, whatever is added or removed later. */
    public void close() {
      clear();
      isClosed = true;
    }

    private void change(long more) {
      if (more != 0 && !isClosed) {
        bytes += more;
        meter.add(more);
      }
    }
  }

  /** An empty part. */
  public Share share() {
    return new Share();
  }

  private static long weight(SubscriptionEntry entry) {
    return entry == null ? 0 : weight(entry.subjectBytes(), entry.queueBytes(), entry.sid());
  }

  /** The texts count twice, because a cluster also keeps them as the interest that it tells. */
  private static long weight(byte[] subject, byte[] queue, byte[] sid) {
    long texts =
        subject.length + (queue == null ? 0L : queue.length) + (sid == null ? 0 : sid.length);
    boolean isInTree = Subjects.hasWildcard(subject, 0, subject.length);
    return ENTRY
        + 2 * texts
        + (isInTree ? (long) TOKEN * Subjects.tokens(subject, 0, subject.length) : 0);
  }
}
