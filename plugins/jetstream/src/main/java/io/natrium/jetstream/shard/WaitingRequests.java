package io.natrium.jetstream.shard;

import io.natrium.jetstream.index.ReadQueue;
import io.natrium.jetstream.stream.Stream;
import io.natrium.jetstream.stream.StreamLifecycle;
import io.natrium.jetstream.work.FairQueue;
import io.natrium.jetstream.work.WorkMeter;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * API requests that wait until what came before them is in effect: who publishes, flushes and asks
 * for the stream finds the messages there. A request follows the earlier publishes through the
 * inbox and the parking, and then waits in a queue of its stream alone. Owner: the shard.
 */
final class WaitingRequests {

  /** A request that waits until the messages before it have left its stream's queue. */
  private record Arrival(BooleanSupplier isFirst, Runnable request) {}

  /** A request that waits for the last sequence that was given out before it. */
  private record Queued(long sequence, Runnable request) {}

  /** What a request costs at least, in the steps of a {@link WorkMeter}. */
  private static final long REQUEST_STEPS = 16 << 10;

  private final Parking parking;
  private final WorkMeter meter;

  /** The streams whose first requests are due. */
  private final Set<Stream> due = new HashSet<>();

  private final FairQueue<Stream> turns = new FairQueue<>();
  private final Map<Stream, ArrayDeque<Arrival>> arrivals = new LinkedHashMap<>();
  private final Map<Stream, ArrayDeque<Queued>> queues = new LinkedHashMap<>();

  WaitingRequests(Parking parking, WorkMeter meter) {
    this.meter = meter;

    this.parking = parking;
  }

  boolean isEmpty() {
    return arrivals.isEmpty() && queues.isEmpty();
  }

  /** Runs a request in its turn. It must throw no exception. */
  void add(Stream stream, BooleanSupplier isFirst, Runnable request) {
    arrivals.computeIfAbsent(stream, any -> new ArrayDeque<>(2)).add(new Arrival(isFirst, request));
    if (admit(stream, arrivals.get(stream))) {
      arrivals.remove(stream);
    }
  }

  /** Runs the next step of a request that publishes may be waiting for, so ahead of those. */
  void resume(Stream stream, Runnable step) {
    enqueue(stream, step);
  }

  /** Runs those whose turn it is; gives whether there were any. */
  boolean run() {
    admit();
    if (queues.isEmpty()) {
      return false;
    }
    queues.keySet().forEach(this::awaitTurn);
    boolean isAny = !turns.isEmpty();
    turns.runRound(meter, 0, this::serve);
    return isAny;
  }

  private void awaitTurn(Stream stream) {
    if (isDue(stream) && due.add(stream)) {
      turns.add(stream.account(), stream);
    }
  }

  private void admit() {
    if (!arrivals.isEmpty()) {
      arrivals.entrySet().removeIf(each -> admit(each.getKey(), each.getValue()));
    }
  }

  /** True if none is left. */
  private boolean admit(Stream stream, ArrayDeque<Arrival> waiting) {
    while (!waiting.isEmpty() && waiting.element().isFirst().getAsBoolean()) {
      Runnable request = waiting.remove().request();
      Runnable enqueue = () -> enqueue(stream, request);
      if (!parking.follow(stream, enqueue)) {
        enqueue.run();
      }
    }
    return waiting.isEmpty();
  }

  private void enqueue(Stream stream, Runnable request) {
    queues
        .computeIfAbsent(stream, any -> new ArrayDeque<>(2))
        .add(new Queued(stream.lastGiven(), request));
  }

  private void serve(Stream stream) {
    due.remove(stream);
    long maxSteps = meter.steps() + ReadQueue.SLICE_STEPS;
    while (meter.steps() < maxSteps && isDue(stream)) {
      ArrayDeque<Queued> queue = queues.get(stream);
      Queued next = queue.remove();
      if (queue.isEmpty()) {
        queues.remove(stream);
      }
      meter.spend(REQUEST_STEPS);
      next.request().run();
    }
  }

  private boolean isDue(Stream stream) {
    ArrayDeque<Queued> queue = queues.get(stream);
    return queue != null && isDue(stream, queue.element().sequence());
  }

  private static boolean isDue(Stream stream, long sequence) {
    if (stream.lifecycle().state() == StreamLifecycle.State.DELETED) {
      return true;
    }
    boolean wasRejected = sequence > stream.lastGiven() || !stream.isBusy();
    return (stream.hasApplied(sequence) || wasRejected) && !stream.holdsRequests();
  }

  /** Reports the oldest request of each stream that needs no quorum. */
  void report(List<Wait> waits) {
    queues.forEach(
        (stream, queue) -> {
          if (stream.replica() == null) {
            Queued first = queue.element();
            String awaited =
                stream.holdsRequests() ? "a change in flight" : "message " + first.sequence();
            waits.add(Wait.of("a request", stream, awaited, first));
          }
        });
  }
}
