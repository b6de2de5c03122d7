package io.natrium.kernel.account;

import io.natrium.kernel.interest.LinkReceiver;
import io.natrium.spi.link.LinkRole;
import java.util.Collections;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;

/**
 * Counts the messages of clients, for the server or for the former connections of an account. Links
 * have {@linkplain #over counts of their own}. Thread: any.
 */
public final class Traffic implements LinkReceiver.Meter {
  private final Map<LinkRole, Traffic> links = new ConcurrentHashMap<>();

  private final LongAdder messagesIn = new LongAdder();
  private final LongAdder bytesIn = new LongAdder();
  private final LongAdder messagesOut = new LongAdder();
  private final LongAdder bytesOut = new LongAdder();
  private final LongAdder stalls = new LongAdder();
  private final LongAdder slowConsumers = new LongAdder();
  private final LongAdder staleConnections = new LongAdder();
  private final AtomicLong nextWarning = new AtomicLong(System.nanoTime());

  /** The counts of links of a kind. Both ends of a leaf node's connection count alike. */
  public Traffic over(LinkRole role) {
    LinkRole kind = role == LinkRole.HUB ? LinkRole.LEAF : role;
    Traffic known = links.get(kind); // without the lock that computing may take
    return known != null ? known : links.computeIfAbsent(kind, first -> new Traffic());
  }

  /** Makes a snapshot of the counts. */
  public interface Snapshots<T> {
    T of(
        long messagesIn,
        long bytesIn,
        long messagesOut,
        long bytesOut,
        long stalls,
        long slowConsumers,
        long staleConnections,
        Map<LinkRole, T> links);
  }

  public <T> T snapshot(Snapshots<T> snapshots) {
    Map<LinkRole, T> ofLinks = new EnumMap<>(LinkRole.class);
    links.forEach((role, counts) -> ofLinks.put(role, counts.snapshot(snapshots)));
    return snapshots.of(
        messagesIn.sum(),
        bytesIn.sum(),
        messagesOut.sum(),
        bytesOut.sum(),
        stalls.sum(),
        slowConsumers.sum(),
        staleConnections.sum(),
        Collections.unmodifiableMap(ofLinks));
  }

  /** True once in ten seconds at most, so that dropped messages cannot flood the log. */
  public boolean mayWarnOfDrop() {
    long now = System.nanoTime();
    long next = nextWarning.get();
    return now - next >= 0 && nextWarning.compareAndSet(next, now + TimeUnit.SECONDS.toNanos(10));
  }

  public void received(long messages, long bytes) {
    messagesIn.add(messages);
    bytesIn.add(bytes);
  }

  @Override
  public void sent(long messages, long bytes) {
    messagesOut.add(messages);
    bytesOut.add(bytes);
  }

  public void stalled() {
    stalls.increment();
  }

  public void slow() {
    slowConsumers.increment();
  }

  public void stale() {
    staleConnections.increment();
  }
}
