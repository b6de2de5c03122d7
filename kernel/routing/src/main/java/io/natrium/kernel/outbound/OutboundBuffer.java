package io.natrium.kernel.outbound;

import io.natrium.spi.transport.Outbound;
import io.natrium.spi.transport.StreamChannel;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * The bytes that wait to be sent to one connection, as a queue of blocks.
 *
 * <p>Any loop appends, the owning loop gathers and releases. One lock covers the blocks, the count
 * of pending bytes, the closed mark, and the gates of the subscriptions that deliver here; it is
 * held for copies only, never in a system call, never in a call to a plugin, and never two at once.
 *
 * <p>Flush protocol: the append that finds {@code flushRequested} unset sets it and tells its
 * caller to request the flush once its batch ends; {@link #gather} clears the mark before it looks,
 * so that whatever is appended later is flushed again. The block sizes follow the traffic: a
 * connection that fills its block before it is drained gets a larger one next, one that sends
 * little falls back, and an idle one owns none.
 */
public final class OutboundBuffer implements Outbound, Backlog {

  /** Result bit: the caller has to request a flush when its batch ends. */
  public static final int FLUSH = 1;

  /** Result bit: the receiver is behind and the publisher should pause. */
  public static final int STALLED = 2;

  /** Result bit: the receiver went over its limit with this append and has to be closed. */
  public static final int OVERFLOW = 4;

  /** Result bit: the subscription reached its last message. */
  public static final int EXHAUSTED = 8;

  /** Result bit: the receiver takes bytes too slowly; the publisher should wait for it. */
  public static final int PRESSED = 16;

  /** Result shift: the number of messages delivered sits above the bits. */
  public static final int COUNT_SHIFT = 5;

  private static final long ALIVE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  // Monitoring reads these of every connection, and shall not take the locks from publishers.
  private static final VarHandle MESSAGES = counter("messages");
  private static final VarHandle BODY_BYTES = counter("bodyBytes");
  private static final VarHandle PENDING = counter("pending");

  private final BlockPool pool;
  private final long maxPending;
  private final long stallAt;

  private Block first;
  private Block last;
  private long pending;
  private boolean flushRequested;
  private boolean closed;
  private int sizeClass;

  @SuppressWarnings("UnusedVariable") // read by its handle
  private long messages;

  @SuppressWarnings("UnusedVariable") // read by its handle
  private long bodyBytes;

  private long appended;
  private final List<Runnable> waiters = new ArrayList<>(0);

  private volatile StreamChannel channel;
  private volatile Runnable sending = () -> {};
  private volatile long progressAt;
  private volatile boolean headers;

  /** Makes an empty buffer; over {@code maxPending} bytes the connection is a slow consumer. */
  public OutboundBuffer(BlockPool pool, long maxPending) {
    this.pool = pool;
    this.maxPending = maxPending;
    this.stallAt = maxPending / 4 * 3;
  }

  /** Sets the channel before the first append; {@code onSending} runs on its loop at each send. */
  public void attach(StreamChannel streamChannel, Runnable onSending) {
    channel = streamChannel;
    sending = onSending;
  }

  /** Thread: any. */
  public boolean headers() {
    return headers;
  }

  /** Sets whether the connection takes headers. Thread: the owning loop. */
  public void headers(boolean supported) {
    headers = supported;
  }

  /** Asks the transport to send. Thread: any; once per batch. */
  public void requestFlush() {
    StreamChannel target = channel;
    if (target != null) {
      target.requestFlush();
    }
  }

  /** Appends one frame that is no message; gives result bits with a count of 1 if it was taken. */
  public synchronized int append(byte[] bytes, int offset, int length) {
    if (closed) {
      return 0;
    }
    put(bytes, offset, length);
    return finish(length, 1);
  }

  /** Appends the last frame, after which the buffer takes nothing more. */
  public synchronized int appendLast(byte[] bytes, int offset, int length) {
    int bits = append(bytes, offset, length);
    closed = true;
    return bits;
  }

  /** Appends a message; gives result bits with the count of messages taken. */
  public synchronized int append(DeliveryGate gate, Frame frame) {
    if (closed || gate.admit(1) == 0) {
      return 0;
    }
    put(frame.head, frame.headOffset, frame.headLength);
    put(frame.tail, frame.tailOffset, frame.tailLength);
    messages++;
    bodyBytes += frame.body;
    return exhausted(gate, finish(frame.headLength + frame.tailLength, 1));
  }

  /**
   * Counts messages that a sink takes in place of the buffer; gives result bits with their number.
   * The sink of a network peer writes to this buffer, so its publishers wait as for any other.
   */
  public synchronized int admit(DeliveryGate gate, int offered, long body) {
    int admitted = closed ? 0 : gate.admit(offered);
    if (admitted == 0) {
      return 0;
    }
    messages += admitted;
    bodyBytes += body;
    return exhausted(gate, admitted << COUNT_SHIFT | pressure());
  }

  /** True for the buffer of a network peer. */
  public boolean hasChannel() {
    return channel != null;
  }

  /** True if publishers should pause. Thread: any. */
  @Override
  public synchronized boolean stalled() {
    return pending > stallAt;
  }

  /**
   * Appends the frames of an encoded run. Gives 0 also if the gate has a limit, which only the
   * append message by message can keep.
   */
  public int appendEncoded(DeliveryGate gate, MessageRun run) {
    int count = run.count();
    return appendEncoded(gate, run.encoded(), run.encodedLength(), count, run.bodyBytes(count));
  }

  /**
   * Appends frames from the beginning of an array.
   *
   * @param count how many there are
   * @param body bytes of their headers and payloads
   * @return as for the frames of a run
   */
  public synchronized int appendEncoded(
      DeliveryGate gate, byte[] frames, int length, int count, int body) {
    if (closed || !gate.admitAll(count)) {
      return 0;
    }
    put(frames, 0, length);
    messages += count;
    bodyBytes += body;
    return finish(length, count);
  }

  /**
   * Appends the messages of a run, each behind the same head; gives result bits with their number.
   */
  public synchronized int append(DeliveryGate gate, byte[] head, int headOffset, MessageRun run) {
    if (closed) {
      return 0;
    }
    int admitted = gate.admit(run.count());
    if (admitted == 0) {
      return 0;
    }
    int headLength = head.length - headOffset;
    byte[] source = run.source();
    int bytes = 0;
    for (int i = 0; i < admitted; i++) {
      int length = run.length(i);
      int frame = headLength + length;
      Block block = last;
      if (block == null || block.room() < frame) {
        put(head, headOffset, headLength);
        put(source, run.offset(i), length);
      } else {
        block.data.put(block.filled, head, headOffset, headLength);
        block.data.put(block.filled + headLength, source, run.offset(i), length);
        block.filled += frame;
      }
      bytes += frame;
    }
    messages += admitted;
    bodyBytes += run.bodyBytes(admitted);
    return exhausted(gate, finish(bytes, admitted));
  }

  private int finish(int bytes, int count) {
    if (pending == 0) {
      progressAt = System.nanoTime();
    }
    pending += bytes;
    appended += bytes;
    int result = count << COUNT_SHIFT;
    if (!flushRequested) {
      flushRequested = true;
      result |= FLUSH;
    }
    if (closed) {
      // The pool refused: what was put last is cut short, and nothing may follow it.
      pending = stored(Long.MAX_VALUE);
      result |= OVERFLOW;
    } else if (pending > maxPending) {
      closed = true;
      result |= OVERFLOW;
    } else {
      result |= pressure();
    }
    return result;
  }

  private int pressure() {
    if (pending > stallAt) {
      return STALLED;
    }
    return pending > pool.patience() && isAlive() ? PRESSED : 0;
  }

  /**
   * True if the receiver takes bytes: waiting for it saves memory, while one that takes none would
   * only slow its publishers down until it is closed.
   */
  private boolean isAlive() {
    return System.nanoTime() - progressAt < ALIVE_NANOS;
  }

  @Override
  public synchronized boolean await(Runnable resume) {
    if (pending <= caughtUpLevel()) {
      return false;
    }
    waiters.add(resume);
    return true;
  }

  @Override
  public synchronized void forget(Runnable resume) {
    waiters.remove(resume);
  }

  private long caughtUpLevel() {
    return pool.patience() / 2;
  }

  /** The bytes in blocks; it stops counting above {@code enough}. */
  private long stored(long enough) {
    long bytes = 0;
    for (Block block = first; block != null && bytes <= enough; block = block.next) {
      bytes += block.filled - block.released;
    }
    return bytes;
  }

  private static int exhausted(DeliveryGate gate, int result) {
    return gate.exhausted() ? result | EXHAUSTED : result;
  }

  private void put(byte[] bytes, int offset, int length) {
    int from = offset;
    int left = length;
    while (left > 0 && !closed) {
      Block block = last;
      if (block == null || block.room() == 0) {
        block = grow(left);
        if (block == null) {
          closed = true;
          return;
        }
      }
      int part = Math.min(left, block.room());
      block.data.put(block.filled, bytes, from, part);
      block.filled += part;
      from += part;
      left -= part;
    }
  }

  private Block grow(int length) {
    if (last != null && sizeClass < BlockPool.LARGEST) {
      sizeClass++;
    }
    Block block = pool.take(sizeClass, Math.min(length, 1 << 16), stored(BlockPool.SMALL));
    if (block == null) {
      return null;
    }
    if (last == null) {
      first = block;
    } else {
      last.next = block;
    }
    last = block;
    return block;
  }

  @Override
  public int gather(ByteBuffer[] into) {
    int count = collect(into);
    if (count > 0) {
      sending.run();
    }
    return count;
  }

  private synchronized int collect(ByteBuffer[] into) {
    flushRequested = false;
    int count = 0;
    int most = Math.min(into.length, MAX_BUFFERS);
    for (Block block = first; block != null && count < most; block = block.next) {
      if (block.filled > block.released) {
        block.view.limit(block.filled).position(block.released);
        into[count++] = block.view;
      }
    }
    if (count < into.length) {
      into[count] = null;
    }
    return count;
  }

  @Override
  public void written(long bytes) {
    if (bytes > 0) {
      List<Runnable> caughtUp = take(bytes);
      for (int i = 0; i < caughtUp.size(); i++) {
        caughtUp.get(i).run();
      }
    }
  }

  private synchronized List<Runnable> take(long bytes) {
    progressAt = System.nanoTime();
    long left = Math.min(bytes, pending);
    pending -= left;
    while (left > 0) {
      Block block = first;
      int part = (int) Math.min(left, block.filled - block.released);
      block.released += part;
      left -= part;
      if (block.released == block.filled) {
        dropFirst();
      }
    }
    if (waiters.isEmpty() || pending > caughtUpLevel()) {
      return List.of();
    }
    List<Runnable> caughtUp = List.copyOf(waiters);
    waiters.clear();
    return caughtUp;
  }

  private void dropFirst() {
    Block block = first;
    if (block.next == null && block.filled < block.data.capacity() / 8 && sizeClass > 0) {
      sizeClass--;
    }
    first = block.next;
    if (first == null) {
      last = null;
    }
    pool.give(block);
  }

  @Override
  public synchronized long pending() {
    return pending;
  }

  /** Whether more than an eighth of its limit is pending. Thread: any. */
  public boolean hasBacklog() {
    return pendingLately() > maxPending / 8;
  }

  /** The number of blocks with pending bytes. Thread: any. */
  public synchronized int chunks() {
    int count = 0;
    for (Block block = first; block != null; block = block.next) {
      count++;
    }
    return count;
  }

  /** Bytes that the transport has taken. Thread: any. */
  public synchronized long taken() {
    return appended - pending;
  }

  /** Thread: any. */
  public long messages() {
    return (long) MESSAGES.getOpaque(this);
  }

  /** Bytes of headers and payloads appended so far. Thread: any. */
  public long bytes() {
    return (long) BODY_BYTES.getOpaque(this);
  }

  /** About what {@link #pending} gives, without the lock. Thread: any. */
  public long pendingLately() {
    return (long) PENDING.getOpaque(this);
  }

  private static VarHandle counter(String field) {
    try {
      return MethodHandles.lookup().findVarHandle(OutboundBuffer.class, field, long.class);
    } catch (ReflectiveOperationException missing) {
      throw new LinkageError(field, missing);
    }
  }

  /** Refuses more bytes; those pending are still sent. Thread: any. */
  public synchronized void close() {
    closed = true;
  }

  /**
   * Refuses more and frees what is pending. Thread: the owning loop, after the channel has closed.
   */
  public synchronized void release() {
    letGo(pool::give);
  }

  /**
   * As {@link #release}, but keeps the memory from others while a thread of the transport may still
   * read it. Thread: any.
   */
  public synchronized void abandon() {
    letGo(pool::lose);
  }

  private void letGo(Consumer<Block> freeing) {
    closed = true;
    channel = null; // cached matches keep the buffer and must not keep the transport's classes
    sending = () -> {};
    waiters.clear(); // each goes on by itself after a moment
    pending = 0;
    while (first != null) {
      Block block = first;
      first = block.next;
      freeing.accept(block);
    }
    last = null;
  }

  /** Shuts a gate, after which it delivers nothing. Thread: any. */
  public synchronized void shut(DeliveryGate gate) {
    gate.shut();
  }

  /** Limits a gate to a number of messages in all; false if that is reached. */
  public synchronized boolean limit(DeliveryGate gate, long max) {
    return gate.limit(max);
  }

  public synchronized boolean isLimited(DeliveryGate gate) {
    return gate.limited();
  }

  public synchronized boolean isExhausted(DeliveryGate gate) {
    return gate.exhausted();
  }

  public synchronized boolean isShut(DeliveryGate gate) {
    return gate.closedGate();
  }

  public synchronized long delivered(DeliveryGate gate) {
    return gate.deliveredCount();
  }

  public synchronized long most(DeliveryGate gate) {
    return gate.most();
  }
}
