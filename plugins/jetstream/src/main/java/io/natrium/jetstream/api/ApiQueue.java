package io.natrium.jetstream.api;

import io.natrium.jetstream.api.Endpoint.Lane;
import io.natrium.jetstream.heap.CountedHeap;
import io.natrium.jetstream.work.FairQueue;
import io.natrium.spi.Registration;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.memory.HeapMeter;
import io.natrium.spi.memory.MemoryBudget;
import io.natrium.spi.monitor.Monitoring;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Deque;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Requests that wait, and those that are being answered, of which there are only so many at a time.
 * A free place goes to the account with the fewest, and an account with few needs no free one.
 * Within an account, requests that do something come before questions. One stream gets at most half
 * of the places that the others leave, so requests that wait for it hold up no other stream. Gets
 * that wait for a stalled archive or for heap do so in a side queue, which has places of its own.
 * Thread: any.
 *
 * @param <T> what answers a request
 */
final class ApiQueue<T extends Supplier<CompletionStage<?>>> {

  /** Bytes of heap that a waiting request takes beside its text. */
  private static final int OVERHEAD = 256;

  /** An account may always have this fraction of the places, and leaves others as much heap. */
  private static final int RESERVE = 16;

  /** The requests of one account that have no answer yet. */
  private static final class Account<T> {
    final String name;
    final Map<Lane, Deque<Request<T>>> waiting = new EnumMap<>(Lane.class);
    final Map<Object, Share> shares = new HashMap<>();
    long bytes;
    int busy;

    Account(String name) {
      this.name = name;
      for (Lane lane : Lane.values()) {
        waiting.put(lane, new ArrayDeque<>(0));
      }
    }
  }

  private record Request<T>(long bytes, Account<T> account, Lane lane, Share share, T answer) {}

  /** The requests about one stream that have no answer yet, and those of them in progress. */
  private static final class Share {
    final Object key;
    int open;
    int busy;

    Share(Object key) {
      this.key = key;
    }
  }

  /** The gets that wait for one archive, or those of one account that wait for heap. */
  private static final class Stalled {
    final Deque<StalledGet> waiting = new ArrayDeque<>();
    long bytes;
    int busy;
    double busyFraction;
  }

  private record StalledGet(long bytes, double fraction, Supplier<CompletionStage<?>> answer) {}

  private final Executor executor;
  private final long maxAtATime;

  /** Its lock guards all fields. */
  private final Map<String, Account<T>> accounts = new LinkedHashMap<>();

  /** The requests that wait in each lane. */
  private final int[] queued = new int[Lane.values().length];

  /** Those that have a place, and wait for the executor. */
  private final FairQueue<Request<T>> placed = new FairQueue<>();

  private final Map<String, Stalled> stalled = new HashMap<>();
  private CompletableFuture<Void> idle = CompletableFuture.completedFuture(null);
  private int busy;

  /** Bytes of the requests that have no answer yet. */
  private final HeapMeter heap;

  /** Makes a queue whose requests begin on an executor. */
  ApiQueue(Executor executor, MemoryBudget memory) {
    maxAtATime = Math.max(16, Math.min(256, memory.total() >> 22)); // each may hold a long answer
    heap = CountedHeap.API_REQUESTS.meter(memory);
    this.executor = executor;
  }

  /**
   * Adds a request.
   *
   * @param stream equal for the requests about one stream
   * @param limit how many may wait in the lane. With one more those of the account with the most
   *     are dropped, as nobody waits any longer for the answers to the oldest
   * @param length characters of the request. It is dropped alone if the heap has no room for it;
   *     long ones are dropped earlier than short ones
   * @return those that were dropped, which the caller refuses
   */
  List<T> add(String name, Object stream, Lane lane, int limit, int length, T answer) {
    long size = 2L * length + OVERHEAD;
    List<T> dropped = List.of();
    synchronized (accounts) {
      Account<T> known = accounts.get(name);
      if (heap.used() > 0 && 2 * size + (known == null ? 0 : known.bytes / RESERVE) > heap.free()) {
        return List.of(answer);
      }
      Account<T> account = accounts.computeIfAbsent(name, Account::new);
      Share share = account.shares.computeIfAbsent(stream, Share::new);
      Request<T> request = new Request<>(size, account, lane, share, answer);
      share.open++;
      account.bytes += size;
      heap.add(size);
      Deque<Request<T>> queue = account.waiting.get(lane);
      queue.add(request);
      if (++queued[lane.ordinal()] >= limit) {
        dropped = dropLongest(lane);
      }
      // No earlier request can begin, or it would have when a place became free.
      if (queue.isEmpty() || !hasPlace(account, share.busy)) {
        return dropped;
      }
      place(queue.removeLast());
    }
    executor.execute(this::begin);
    return dropped;
  }

  private List<T> dropLongest(Lane lane) {
    Deque<Request<T>> longest =
        accounts.values().stream()
            .map(account -> account.waiting.get(lane))
            .max(Comparator.comparingInt(Deque::size))
            .orElseThrow();
    List<T> dropped = longest.stream().map(Request::answer).toList();
    longest.forEach(this::forget);
    longest.clear();
    queued[lane.ordinal()] -= dropped.size();
    return dropped;
  }

  /**
   * Adds a get to a side queue; false if too many wait there.
   *
   * @param fraction what it takes of the heap for large answers. One queue has half of that, or a
   *     single get, so that those of the others need not wait for all of its gets
   */
  boolean addStalled(
      String name, int length, double fraction, Supplier<CompletionStage<?>> answer) {
    long size = 2L * length + OVERHEAD;
    synchronized (accounts) {
      Stalled known = stalled.get(name);
      if ((known == null ? 0 : known.bytes) + size > heap.free() / 2) {
        return false;
      }
      Stalled gets = stalled.computeIfAbsent(name, any -> new Stalled());
      gets.bytes += size;
      heap.add(size);
      gets.waiting.add(new StalledGet(size, fraction, answer));
    }
    beginStalled(name);
    return true;
  }

  private void beginStalled(String name) {
    while (true) {
      StalledGet get;
      synchronized (accounts) {
        Stalled gets = stalled.get(name);
        get = gets == null ? null : gets.waiting.peek();
        if (get == null
            || gets.busy >= maxAtATime / 2
            || (gets.busy > 0 && gets.busyFraction + get.fraction() > 0.5)) {
          return;
        }
        gets.waiting.remove();
        gets.busy++;
        gets.busyFraction += get.fraction();
      }
      executor.execute(
          () -> get.answer().get().whenComplete((sent, failure) -> endedStalled(name, get)));
    }
  }

  private void endedStalled(String name, StalledGet get) {
    CompletableFuture<Void> reached;
    synchronized (accounts) {
      Stalled gets = stalled.get(name);
      gets.busy--;
      gets.busyFraction -= get.fraction();
      gets.bytes -= get.bytes();
      if (gets.bytes == 0) {
        stalled.remove(name);
      }
      reached = heap.add(-get.bytes()) == 0 ? idle : null;
    }
    if (reached == null) {
      beginStalled(name);
    } else {
      reached.complete(null);
    }
  }

  /** Requests that have not begun. */
  int queued(Lane lane) {
    synchronized (accounts) {
      return queued[lane.ordinal()];
    }
  }

  /** Requests that have no answer yet. */
  int inFlight() {
    synchronized (accounts) {
      return busy
          + Arrays.stream(queued).sum()
          + stalled.values().stream().mapToInt(gets -> gets.busy + gets.waiting.size()).sum();
    }
  }

  /** Completes when all requests have their answers. Call it when no more are added. */
  CompletableFuture<Void> whenIdle() {
    synchronized (accounts) {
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
    synchronized (accounts) {
      out.beginObject().name("pending").value(queued[lane.ordinal()]);
      out.optional("in_progress", lane == Lane.REQUEST ? busy : 0).endObject();
    }
  }

  private boolean hasPlace(Account<T> account, int busyOfStream) {
    return busyOfStream < maxAtATime - busy
        || (account.busy < maxAtATime / RESERVE && busy < 2 * maxAtATime);
  }

  private void place(Request<T> request) {
    queued[request.lane().ordinal()]--;
    busy++;
    request.account().busy++;
    request.share().busy++;
    placed.add(request.account().name, request);
  }

  private void begin() {
    Request<T> request;
    synchronized (accounts) {
      request = placed.next();
      placed.charge(request.bytes());
    }
    request.answer().get().whenComplete((answer, failure) -> ended(request));
  }

  /** Gives the next request a place; false if none can begin. */
  private boolean placeNext() {
    Request<T> next = null;
    for (Account<T> account : accounts.values()) {
      if (hasPlace(account, 0) && (next == null || account.busy < next.account().busy)) {
        Request<T> first = first(account, Lane.REQUEST);
        first = first == null ? first(account, Lane.INFO) : first;
        next = first == null ? next : first;
      }
    }
    if (next != null) {
      next.account().waiting.get(next.lane()).remove(next);
      place(next);
    }
    return next != null;
  }

  private Request<T> first(Account<T> account, Lane lane) {
    for (Request<T> request : account.waiting.get(lane)) {
      if (hasPlace(account, request.share().busy)) {
        return request;
      }
    }
    return null;
  }

  private void forget(Request<T> request) {
    Account<T> account = request.account();
    heap.add(-request.bytes());
    account.bytes -= request.bytes();
    if (--request.share().open == 0) {
      account.shares.remove(request.share().key);
    }
    if (account.shares.isEmpty()) {
      accounts.remove(account.name);
    }
  }

  private void ended(Request<T> request) {
    CompletableFuture<Void> reached;
    int count = 0;
    synchronized (accounts) {
      busy--;
      request.account().busy--;
      request.share().busy--;
      forget(request);
      while (placeNext()) {
        count++;
      }
      reached = heap.used() == 0 ? idle : null;
    }
    for (; count > 0; count--) {
      executor.execute(this::begin);
    }
    if (reached != null) {
      reached.complete(null);
    }
  }
}
