package io.natrium.kernel.session;

import io.natrium.kernel.account.Account;
import io.natrium.kernel.interest.SubscriptionBudget;
import io.natrium.kernel.memory.Shortage;
import io.natrium.kernel.permission.PermitBudget;
import io.natrium.spi.memory.HeapMeter;
import io.natrium.spi.memory.MemoryBudget;
import io.natrium.spi.session.CloseReason;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;

/** Every network session of the server by its id. Thread: any. */
public final class Connections {

  private static final long WORTH_SHEDDING = 1 << 16;

  /** What a connection takes beside its subscriptions, roughly. */
  private static final long HEAP_PER_CONNECTION = 6 << 10;

  private final ConcurrentMap<Long, Session> byId = new ConcurrentHashMap<>();
  private final ConcurrentMap<Account, Set<Session>> byAccount = new ConcurrentHashMap<>();
  private final ConcurrentMap<Long, Session> leafNodes = new ConcurrentHashMap<>();
  private final AtomicLong ids = new AtomicLong();
  private final AtomicInteger open = new AtomicInteger();
  private final LongAdder total = new LongAdder();
  private final LongAdder slowConsumers = new LongAdder();
  private final LongAdder staleConnections = new LongAdder();
  private final AtomicBoolean shedding = new AtomicBoolean();
  private final HeapMeter heap;
  private final Shortage shortage;
  private final HeapMeter logins;
  private final PermitBudget permits;
  private final ClosedConnections closed;
  private final SubscriptionBudget subscriptions;

  public Connections(MemoryBudget memory) {
    heap = memory.meter("connections", HeapMeter.Kind.LASTING, memory.total() / 8 * 3);
    closed = new ClosedConnections(memory);
    shortage = new Shortage("connections", heap);
    logins = memory.meter("logins", HeapMeter.Kind.LASTING, memory.total());
    permits = new PermitBudget(memory);
    subscriptions = new SubscriptionBudget(memory);
  }

  /** The heap for the subscriptions of all connections and links. */
  public SubscriptionBudget subscriptions() {
    return subscriptions;
  }

  /**
   * Counts credentials, permissions and TLS sessions. They refuse nobody themselves, but leave less
   * room for further connections.
   */
  HeapMeter logins() {
    return logins;
  }

  public PermitBudget permits() {
    return permits;
  }

  /** The next number of a connection, of clients and other servers alike. */
  public long nextId() {
    return ids.incrementAndGet();
  }

  /** Adds a session; false if the server is full. */
  boolean enter(Session session, int most) {
    total.increment();
    if (most < 0 || open.incrementAndGet() > most || !takeHeap()) {
      if (most >= 0) {
        open.decrementAndGet();
      }
      return false;
    }
    byId.put(session.id(), session);
    return true;
  }

  private boolean takeHeap() {
    boolean taken = heap.tryAdd(HEAP_PER_CONNECTION);
    if (!taken) {
      shortage.warn("new clients are refused");
    }
    return taken;
  }

  void enterLeafNode(Session session) {
    leafNodes.put(session.id(), session);
  }

  void leave(Session session, CloseReason reason) {
    if (session.isLeafNode()) {
      leafNodes.remove(session.id());
      return;
    }
    if (byId.remove(session.id(), session)) {
      open.decrementAndGet();
      heap.add(-HEAP_PER_CONNECTION);
    }
    switch (reason) {
      case SLOW_CONSUMER_PENDING_BYTES, SLOW_CONSUMER_WRITE_DEADLINE -> slowConsumers.increment();
      case STALE_CONNECTION -> staleConnections.increment();
      default -> {}
    }
  }

  public int count() {
    return open.get();
  }

  /** All connections since the start, also those that were refused. */
  public long total() {
    return total.sum();
  }

  public long slowConsumers() {
    return slowConsumers.sum();
  }

  /** Counts a slow client whose connection stays open. */
  void slowButKept() {
    slowConsumers.increment();
  }

  public long staleConnections() {
    return staleConnections.sum();
  }

  public ClosedConnections closed() {
    return closed;
  }

  public Collection<Session> all() {
    return byId.values();
  }

  /** The clients and leaf nodes that have authenticated into an account. */
  public Collection<Session> of(Account account) {
    return byAccount.getOrDefault(account, Set.of());
  }

  void joined(Session session, Account account) {
    byAccount.compute(
        account,
        (key, known) -> {
          Set<Session> members = known == null ? ConcurrentHashMap.newKeySet() : known;
          members.add(session);
          return members;
        });
  }

  void left(Session session, Account account) {
    byAccount.computeIfPresent(
        account, (key, members) -> members.remove(session) && members.isEmpty() ? null : members);
  }

  /** The leaf node connections of both sides that have authenticated; a snapshot. */
  public List<Session> leafNodes() {
    return leafNodes.values().stream().filter(session -> session.account() != null).toList();
  }

  /** The clients, and the leaf node connections of both sides; a snapshot. */
  public List<Session> withLeafNodes() {
    List<Session> all = new ArrayList<>(byId.values());
    all.addAll(leafNodes.values());
    return all;
  }

  public Optional<Session> byId(long id) {
    return Optional.ofNullable(byId.getOrDefault(id, leafNodes.get(id)));
  }

  /**
   * Closes the session with most pending bytes while all together hold too much memory. One caller
   * at a time does so. A session that is closing counts until its memory is free, and one with
   * little pending is never closed for others.
   */
  void shedLargest(BooleanSupplier over) {
    if (shedding.compareAndSet(false, true)) {
      try {
        withLeafNodes().stream()
            .max(Comparator.comparingLong(session -> session.outbound().pending()))
            .filter(session -> session.outbound().pending() >= WORTH_SHEDDING)
            .filter(session -> over.getAsBoolean())
            .ifPresent(session -> session.onOverflow(session.outbound()));
      } finally {
        shedding.set(false);
      }
    }
  }

  /** Has every connection follow changes of the log's level; completes when all have. */
  public CompletableFuture<Void> lookAgain() {
    return CompletableFuture.allOf(
        all().stream()
            .map(session -> session.binding().lookAgain())
            .toArray(CompletableFuture<?>[]::new));
  }
}
