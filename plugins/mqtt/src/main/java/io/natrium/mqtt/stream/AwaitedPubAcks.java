package io.natrium.mqtt.stream;

import io.natrium.spi.session.Message;
import io.natrium.spi.transport.IoLoop;
import java.time.Duration;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.ObjIntConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The publishes of one loop that wait for a PubAck. Each reply subject ends in the number of its
 * publish, because a cluster can lose a publish or its acknowledgement. Owned by the loop.
 *
 * @param <T> who waits
 */
@NullMarked
final class AwaitedPubAcks<T> {

  private static final Logger LOG = LoggerFactory.getLogger(AwaitedPubAcks.class);

  /** A number is written as so many letters, four bits in each. */
  private static final int LETTERS = 8;

  /** Stands for the number at the end of a reply subject. */
  static final String NUMBER = "a".repeat(LETTERS);

  private final IoLoop loop;
  private final Supplier<Duration> timeout;
  private final BooleanSupplier isPatient;
  private final Consumer<T> onTimeout;

  /** From number {@link #oldest} to before {@link #next}, in a ring. */
  private @Nullable Object[] waiters = new Object[64];

  private int[] tickets = new int[64];
  private int oldest;
  private int next;
  private boolean watching;

  /** Makes an empty one; {@code isPatient} says whether publishes may wait beyond the timeout. */
  AwaitedPubAcks(
      IoLoop loop, Supplier<Duration> timeout, BooleanSupplier isPatient, Consumer<T> onTimeout) {
    this.loop = loop;
    this.timeout = timeout;
    this.isPatient = isPatient;
    this.onTimeout = onTimeout;
  }

  /** Ends a reply subject in the number that {@link #add} gives next. */
  void number(byte[] reply) {
    for (int i = 0; i < LETTERS; i++) {
      reply[reply.length - 1 - i] = (byte) ('a' + (next >>> 4 * i & 15));
    }
  }

  /** The number in the subject of a reply. Thread: any. */
  static int numberOf(Message reply) {
    int end = reply.subjectOffset() + reply.subjectLength();
    int number = 0;
    for (int i = end - LETTERS; i < end; i++) {
      number = number << 4 | (reply.buffer()[i] - 'a');
    }
    return number;
  }

  void add(T waiter, int ticket) {
    if (next - oldest == waiters.length) {
      grow();
    }
    int slot = next++ & waiters.length - 1;
    waiters[slot] = waiter;
    tickets[slot] = ticket;
    watch();
  }

  private void grow() {
    @Nullable Object[] moreWaiters = new Object[waiters.length * 2];
    int[] moreTickets = new int[moreWaiters.length];
    for (int number = oldest; number != next; number++) {
      moreWaiters[number & moreWaiters.length - 1] = waiters[number & waiters.length - 1];
      moreTickets[number & moreTickets.length - 1] = tickets[number & tickets.length - 1];
    }
    waiters = moreWaiters;
    tickets = moreTickets;
  }

  /** Who waits for a number, null if nobody does any more. */
  @SuppressWarnings("unchecked")
  @Nullable T get(int number) {
    return number - oldest < 0 || number - next >= 0
        ? null
        : (T) waiters[number & waiters.length - 1];
  }

  /** Visits all who wait, with their numbers. */
  void forEach(ObjIntConsumer<T> visitor) {
    for (int number = oldest, end = next; number != end; number++) {
      T waiter = get(number);
      if (waiter != null) {
        visitor.accept(waiter, number);
      }
    }
  }

  /** Ends the wait of one that {@link #get} has found, and gives its ticket. */
  int remove(int number) {
    int slot = number & waiters.length - 1;
    waiters[slot] = null;
    while (oldest != next && waiters[oldest & waiters.length - 1] == null) {
      oldest++;
    }
    return tickets[slot];
  }

  private void watch() {
    if (!watching && oldest != next) {
      watching = true;
      int end = next;
      loop.schedule(() -> expire(end), timeout.get().toNanos(), TimeUnit.NANOSECONDS);
    }
  }

  private void expire(int end) {
    T waiter = get(oldest);
    while (waiter != null && oldest - end < 0 && !isPatient.getAsBoolean()) {
      remove(oldest);
      onTimeout.accept(waiter);
      waiter = get(oldest);
    }
    watching = false;
    watch();
  }

  /** Runs a task on the loop, unless that has ended. Thread: any. */
  void onLoop(Runnable task) {
    try {
      loop.execute(task);
    } catch (RejectedExecutionException ended) {
      LOG.debug("A loop has ended with its connections", ended);
    }
  }
}
