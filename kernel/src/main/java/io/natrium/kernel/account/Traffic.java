package io.natrium.kernel.account;

import io.natrium.kernel.interest.LinkReceiver;
import io.natrium.spi.link.LinkRole;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.ToLongFunction;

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

  /** The counts of links of a kind. Both ends of a leaf node's connection count alike. */
  public Traffic over(LinkRole role) {
    LinkRole kind = role == LinkRole.HUB ? LinkRole.LEAF : role;
    Traffic known = links.get(kind); // without the lock that computing may take
    return known != null ? known : links.computeIfAbsent(kind, first -> new Traffic());
  }

  /** One count of links of a kind. */
  public long over(LinkRole role, ToLongFunction<Traffic> count) {
    Traffic counted = links.get(role);
    return counted == null ? 0 : count.applyAsLong(counted);
  }

  /** One count of clients and links together. */
  public long total(ToLongFunction<Traffic> count) {
    return count.applyAsLong(this) + ofLinks(count);
  }

  /** One count of all links. */
  public long ofLinks(ToLongFunction<Traffic> count) {
    return links.values().stream().mapToLong(count).sum();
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

  public long messagesIn() {
    return messagesIn.sum();
  }

  public long bytesIn() {
    return bytesIn.sum();
  }

  public long messagesOut() {
    return messagesOut.sum();
  }

  public long bytesOut() {
    return bytesOut.sum();
  }

  public long stalls() {
    return stalls.sum();
  }

  public long slowConsumers() {
    return slowConsumers.sum();
  }

  public long staleConnections() {
    return staleConnections.sum();
  }
}
