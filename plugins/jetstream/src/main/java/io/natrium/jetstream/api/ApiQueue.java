package io.natrium.jetstream.api;

import io.natrium.jetstream.api.Endpoint.Lane;
import io.natrium.spi.Registration;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.memory.HeapMeter;
import io.natrium.spi.memory.HeapShare;
import io.natrium.spi.memory.MemoryBudget;
import io.natrium.spi.monitor.Monitoring;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Requests that wait, and those that are being answered, of which there are only so many at a time.
 * Requests that do something come before questions. One stream gets at most half of the places that
 * the others leave, so requests that wait for it hold up no other stream. Gets that have met a
 * stalled archive wait in a queue of that archive, which has places of its own. Thread: any.
 */
final class ApiQueue {

  /** Bytes of heap that a waiting request takes beside its text. */
  private static final int OVERHEAD = 256;

  private record Request(long bytes, Share share, Supplier<CompletionStage<?>> answer) {}

  /** The requests about one stream that have no answer yet, and those of them in progress. */
  private static final class Share {
    final Object key;
    int open;
    int busy;

    Share(Object key) {
      this.key = key;
    }
  }

  /** The gets that wait for one archive. */
  private static final class Stalled {
    final Deque<Runnable> waiting = new ArrayDeque<>();
    long bytes;
    int busy;
  }

  private final Executor executor;
  private final long maxAtATime;

  private final Map<Lane, Deque<Request>> waiting = new EnumMap<>(Lane.class);
  private final Map<Object, Share> shares = new HashMap<>();
  private final Map<String, Stalled> stalled = new HashMap<>();
  private CompletableFuture<Void> idle = CompletableFuture.completedFuture(null);
  private int busy;

  /** Bytes of the requests that have no answer yet. */
  private final HeapMeter heap;

  /** Makes a queue whose requests begin on an executor. */
  ApiQueue(Executor executor, MemoryBudget memory) {
    maxAtATime = Math.max(16, Math.min(256, memory.total() >> 22)); // each may hold a long answer
    heap = memory.meter(HeapShare.API_REQUESTS);
    this.executor = executor;
    for (Lane lane : Lane.values()) {
      waiting.put(lane, new ArrayDeque<>());
    }
  }

  /** Adds a request that names no stream. */
  int add(Lane lane, int limit, int length, Supplier<CompletionStage<?>> answer) {
    return add(new Object(), lane, limit, length, answer);
  }

  /**
   * Adds a request.
   *
   * @param stream equal for the requests about one stream
   * @param limit how many may wait in the lane. With one more all of them are dropped, as nobody
   *     waits any longer for the answers to the oldest
   * @param length characters of the request. It is dropped alone if the heap has no room for it;
   *     long ones are dropped earlier than short ones
   * @return how many were dropped
   */
  int add(Object stream, Lane lane, int limit, int length, Supplier<CompletionStage<?>> answer) {
    long size = 2L * length + OVERHEAD;
    synchronized (waiting) {
      if (heap.used() > 0 && 2 * size > heap.free()) {
        return 1;
      }
      Deque<Request> queue = waiting.get(lane);
      Share share = shares.computeIfAbsent(stream, Share::new);
      share.open++;
      queue.add(new Request(size, share, answer));
      heap.add(size);
      if (queue.size() >= limit) {
        int dropped = queue.size();
        queue.forEach(this::forget);
        queue.clear();
        return dropped;
      }
    }
    next();
    return 0;
  }

  /** Adds a get that has met a stalled archive; false if too many wait for that. */
  boolean addStalled(String archive, int length, Supplier<CompletionStage<?>> answer) {
    long size = 2L * length + OVERHEAD;
    Stalled gets;
    synchronized (waiting) {
      gets = stalled.computeIfAbsent(archive, any -> new Stalled());
      if (gets.bytes + size > heap.free() / 2) {
        return false;
      }
      gets.bytes += size;
      heap.add(size);
      gets.waiting.add(
          () -> answer.get().whenComplete((sent, failure) -> endedStalled(gets, size)));
    }
    nextStalled(gets);
    return true;
  }

  private void nextStalled(Stalled gets) {
    Runnable get;
    synchronized (waiting) {
      if (gets.waiting.isEmpty() || gets.busy >= maxAtATime / 2) {
        return;
      }
      gets.busy++;
      get = gets.waiting.remove();
    }
    executor.execute(get);
  }

  private void endedStalled(Stalled gets, long size) {
    CompletableFuture<Void> reached;
    synchronized (waiting) {
      gets.busy--;
      gets.bytes -= size;
      reached = heap.add(-size) == 0 ? idle : null;
    }
    if (reached == null) {
      nextStalled(gets);
    } else {
      reached.complete(null);
    }
  }

  /** Requests that have not begun. */
  int queued(Lane lane) {
    synchronized (waiting) {
      return waiting.get(lane).size();
    }
  }

  /** Requests that have no answer yet. */
  int inFlight() {
    synchronized (waiting) {
      return busy
          + waiting.values().stream().mapToInt(Deque::size).sum()
          + stalled.values().stream().mapToInt(gets -> gets.busy + gets.waiting.size()).sum();
    }
  }

  /** Completes when all requests have their answers. Call it once, when no more are added. */
  CompletableFuture<Void> whenIdle() {
    synchronized (waiting) {
      if (heap.used() > 0) {
        idle = new CompletableFuture<>();
      }
      return idle;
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
    Request request;
    synchronized (waiting) {
      request = busy < maxAtATime ? poll() : null;
      if (request == null) {
        return;
      }
      busy++;
      request.share().busy++;
    }
    executor.execute(
        () -> request.answer().get().whenComplete((answer, failure) -> ended(request)));
  }

  private Request poll() {
    Request request = poll(Lane.REQUEST);
    return request == null ? poll(Lane.INFO) : request;
  }

  private Request poll(Lane lane) {
    for (Iterator<Request> all = waiting.get(lane).iterator(); all.hasNext(); ) {
      Request request = all.next();
      if (request.share().busy < maxAtATime - busy) {
        all.remove();
        return request;
      }
    }
    return null;
  }

  private void forget(Request request) {
    heap.add(-request.bytes());
    if (--request.share().open == 0) {
      shares.remove(request.share().key);
    }
  }

  private void ended(Request request) {
    CompletableFuture<Void> reached;
    synchronized (waiting) {
      busy--;
      request.share().busy--;
      forget(request);
      reached = heap.used() == 0 ? idle : null;
    }
    if (reached == null) {
      next();
    } else {
      reached.complete(null);
    }
  }
}
