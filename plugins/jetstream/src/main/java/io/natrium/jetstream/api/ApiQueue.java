package io.natrium.jetstream.api;

import io.natrium.jetstream.api.Endpoint.Lane;
import io.natrium.spi.Registration;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.monitor.Monitoring;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Requests that wait, and those that are being answered, of which there are only so many at a time.
 * Requests that do something come before questions. Thread: any.
 */
final class ApiQueue {

  private static final int MOST_AT_A_TIME = 256;

  private final Executor executor;
  private final Map<Lane, Deque<Supplier<CompletionStage<?>>>> waiting = new EnumMap<>(Lane.class);
  private int busy;

  /** Makes a queue whose requests begin on an executor. */
  ApiQueue(Executor executor) {
    this.executor = executor;
    for (Lane lane : Lane.values()) {
      waiting.put(lane, new ArrayDeque<>());
    }
  }

  /**
   * Adds a request.
   *
   * @param limit how many may wait in the lane. With one more all of them are dropped, as nobody
   *     waits any longer for the answers to the oldest
   * @return how many were dropped
   */
  int add(Lane lane, int limit, Supplier<CompletionStage<?>> request) {
    synchronized (waiting) {
      Deque<Supplier<CompletionStage<?>>> queue = waiting.get(lane);
      queue.add(request);
      if (queue.size() >= limit) {
        int dropped = queue.size();
        queue.clear();
        return dropped;
      }
    }
    next();
    return 0;
  }

  /** Requests that have no answer yet. */
  int inFlight() {
    synchronized (waiting) {
      return busy + waiting.values().stream().mapToInt(Deque::size).sum();
    }
  }

  /** Shows both lanes in {@code IPQUEUESZ}. */
  List<Registration> describeIn(Monitoring monitoring) {
    return List.of(
        monitoring.describe("ipqueuesz.JetStream API queue", out -> describe(Lane.REQUEST, out)),
        monitoring.describe("ipqueuesz.JetStream API info queue", out -> describe(Lane.INFO, out)));
  }

  private void describe(Lane lane, JsonOut out) {
    synchronized (waiting) {
      out.beginObject().name("pending").value(waiting.get(lane).size());
      out.optional("in_progress", lane == Lane.REQUEST ? busy : 0).endObject();
    }
  }

  private void next() {
    Supplier<CompletionStage<?>> request;
    synchronized (waiting) {
      request = busy < MOST_AT_A_TIME ? poll() : null;
      if (request == null) {
        return;
      }
      busy++;
    }
    executor.execute(() -> request.get().whenComplete((answer, failure) -> ended()));
  }

  private Supplier<CompletionStage<?>> poll() {
    Supplier<CompletionStage<?>> request = waiting.get(Lane.REQUEST).poll();
    return request == null ? waiting.get(Lane.INFO).poll() : request;
  }

  private void ended() {
    synchronized (waiting) {
      busy--;
    }
    next();
  }
}
