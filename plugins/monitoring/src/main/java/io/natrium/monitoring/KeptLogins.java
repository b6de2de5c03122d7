package io.natrium.monitoring;

import io.netty.channel.Channel;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;

/**
 * The dashboard's logins that outlive a reload of the page, by ticket and in memory only. A ticket
 * grants nothing by itself: the authenticators judge its proof again at each use. Thread: any.
 */
final class KeptLogins {

  static final Duration LIFETIME = Duration.ofHours(12);
  static final Duration WITHOUT_PAGE = Duration.ofMinutes(5);
  static final int MAX_LOGINS = 256;

  /**
   * What a client was admitted with.
   *
   * @param nonce the challenge that its signature, if any, is of
   * @param connect its CONNECT line, one character for each byte
   */
  record Proof(String nonce, String connect) {
    @Override
    public String toString() {
      return "Proof[hidden]";
    }
  }

  private static final class Entry {
    final Proof proof;
    final long began;
    final Set<Channel> pages = new HashSet<>(); // a duplicated tab has the same ticket
    long left;

    Entry(Proof proof, long began) {
      this.proof = proof;
      this.began = began;
    }

    boolean isExpired(long now) {
      return now - began >= LIFETIME.toNanos()
          || (pages.isEmpty() && now - left >= WITHOUT_PAGE.toNanos());
    }
  }

  private final Map<String, Entry> byTicket = new HashMap<>();
  private final LongSupplier nanoTime;

  KeptLogins(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
  }

  /** Keeps the login of an admitted page, unless its ticket is taken or all room is in use. */
  synchronized void keep(String ticket, Proof proof, Channel page) {
    if (byTicket.containsKey(ticket)) {
      return;
    }
    long now = nanoTime.getAsLong();
    if (byTicket.size() == MAX_LOGINS) {
      byTicket.values().stream()
          .filter(entry -> entry.pages.isEmpty())
          .max(Comparator.comparingLong(entry -> now - entry.left))
          .ifPresent(byTicket.values()::remove);
    }
    if (byTicket.size() < MAX_LOGINS) {
      Entry entry = new Entry(proof, now);
      entry.pages.add(page);
      byTicket.put(ticket, entry);
    }
  }

  /** Adds a page to the login of a ticket; empty if there is none. */
  synchronized Optional<Proof> resume(String ticket, Channel page) {
    expire();
    Entry entry = byTicket.get(ticket);
    if (entry == null) {
      return Optional.empty();
    }
    entry.pages.add(page);
    return Optional.of(entry.proof);
  }

  /** Notes that a page has gone and may come back. */
  synchronized void leave(String ticket, Channel page) {
    Entry entry = byTicket.get(ticket);
    if (entry != null && entry.pages.remove(page)) {
      entry.left = nanoTime.getAsLong();
    }
  }

  /** Ends the login that a page has, and closes its other pages. */
  void end(String ticket, Channel page) {
    Entry entry;
    synchronized (this) {
      entry = byTicket.get(ticket);
      if (entry == null || !entry.pages.remove(page)) {
        return;
      }
      byTicket.remove(ticket);
    }
    entry.pages.forEach(Channel::close);
  }

  /** Forgets the expired logins. Their open pages stay connected, as any client does. */
  synchronized void expire() {
    long now = nanoTime.getAsLong();
    byTicket.values().removeIf(entry -> entry.isExpired(now));
  }
}
