package io.natrium.jetstream.ingest;

import io.natrium.shared.log.Packed;

/** How far a fast batch has come. Owner: the shard. */
final class FastBatch {

  /** Messages after which an acknowledgement comes at the latest, for all batches together. */
  private static final int MOST = 500;

  private final String id;
  private final boolean allowsGaps;
  private final int mostFlow;
  private int flow;

  /** The last message that came, by its place in the batch. */
  private long last;

  /** The one that was acknowledged last. */
  private long acknowledged;

  /** Sequence in the stream of the last one that was stored. */
  private long stored;

  private long active;

  /**
   * Makes a batch.
   *
   * @param others how many batches the stream has already
   */
  FastBatch(FastReply first, int others) {
    id = first.id();
    allowsGaps = first.allowsGaps();
    mostFlow = first.flow();
    flow = others == 0 ? Math.min(MOST, mostFlow) : 1;
  }

  /** Reads what {@link #write} gave. */
  FastBatch(Packed from) {
    id = from.getText();
    allowsGaps = from.getFlag();
    mostFlow = from.getCount(Integer.MAX_VALUE);
    flow = Math.max(1, from.getCount(MOST));
    last = from.get();
    acknowledged = from.get();
    stored = from.get();
  }

  void write(Packed to) {
    to.putText(id);
    to.putFlag(allowsGaps);
    to.put(mostFlow);
    to.put(flow);
    to.put(last);
    to.put(acknowledged);
    to.put(stored);
  }

  String id() {
    return id;
  }

  boolean allowsGaps() {
    return allowsGaps;
  }

  /** After how many messages the next acknowledgement comes. */
  int flow() {
    return flow;
  }

  long last() {
    return last;
  }

  void last(long sequence) {
    last = sequence;
  }

  long acknowledged() {
    return acknowledged;
  }

  long stored() {
    return stored;
  }

  void stored(long sequence) {
    stored = sequence;
  }

  /** When its last message came. */
  long active() {
    return active;
  }

  void active(long now) {
    active = now;
  }

  /**
   * Whether it is time for an acknowledgement. The more batches share the stream, the more often
   * each is acknowledged, so that none has much in flight.
   */
  boolean isDue(int batches) {
    if (last < acknowledged + flow) {
      return false;
    }
    acknowledged += (last - acknowledged) / flow * flow;
    int most = Math.max(1, Math.min(mostFlow, MOST / batches));
    flow = flow < most ? Math.min(most, flow * 2) : Math.max(most, flow / 2);
    return true;
  }
}
