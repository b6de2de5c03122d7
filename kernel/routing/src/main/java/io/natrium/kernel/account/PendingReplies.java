package io.natrium.kernel.account;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.natrium.kernel.interest.ByteKey;
import io.natrium.kernel.interest.SubscriptionEntry;
import io.natrium.kernel.interest.SubscriptionIndex;
import io.natrium.spi.account.AccountExport.ResponseType;
import io.natrium.spi.memory.HeapMeter;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/**
 * The replies that services of one account owe to requesters in others, by the reply subject that
 * the service was given. One wildcard subscription covers all of them. Bounded in number and time.
 * Thread: any.
 */
public final class PendingReplies {

  private static final int MOST = 1 << 20;

  /** Smaller changes are not told to the meter, which all accounts share. */
  private static final long STEP = 4 << 10;

  /** Bytes of heap that a route takes beside the reply subject of the requester. */
  private static final int OVERHEAD = 240;

  private static final int RANDOM = 12;
  private static final char[] DIGITS =
      "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz".toCharArray();

  /**
   * A reply that is awaited.
   *
   * @param subject the reply subject in the account of the requester
   * @param threshold nanoseconds
   * @param timing measures the service, null for nothing
   * @param shared whether the service may add tokens to the subject
   */
  public record Route(
      Account requester,
      byte[] subject,
      ResponseType response,
      long threshold,
      Object timing,
      boolean shared,
      long[] touched) {

    /** Extends the time for further replies. */
    public void touch() {
      touched[0] = System.nanoTime();
    }
  }

  private record Inbox(Account requester, ByteKey subject) {}

  private final SubscriptionIndex index;
  private final String prefix = "_R_." + random(6) + '.';
  private final ConcurrentMap<ByteKey, Route> byReply = new ConcurrentHashMap<>();

  /** The reply subject for the service, by the inbox whose subjects share it. */
  private final ConcurrentMap<Inbox, byte[]> byInbox = new ConcurrentHashMap<>();

  private final AtomicLong held = new AtomicLong();
  private final HeapMeter meter;
  private final long maxBytes;
  private volatile boolean subscribed;

  PendingReplies(SubscriptionIndex index, HeapMeter meter) {
    this.meter = meter;
    maxBytes = meter.max();
    this.index = index;
  }

  private static String random(int length) {
    StringBuilder text = new StringBuilder(length);
    for (int i = 0; i < length; i++) {
      text.append(DIGITS[ThreadLocalRandom.current().nextInt(DIGITS.length)]);
    }
    return text.toString();
  }

  /** The subject of the subscription for all replies. */
  public byte[] pattern() {
    return (prefix + '>').getBytes(US_ASCII);
  }

  /** Adds the subscription for all replies, unless there is one. */
  public synchronized boolean subscribe(SubscriptionEntry entry) {
    if (subscribed) {
      return false;
    }
    subscribed = true;
    index.add(entry);
    return true;
  }

  public boolean isSubscribed() {
    return subscribed;
  }

  /** Awaits a reply; gives its subject for the service, or null if too many are awaited. */
  public byte[] await(
      Account requester, byte[] subject, ResponseType response, long threshold, Object timing) {
    return await(requester, subject, response, threshold, timing, false);
  }

  private byte[] await(
      Account requester,
      byte[] subject,
      ResponseType response,
      long threshold,
      Object timing,
      boolean shared) {
    if (byReply.size() >= MOST
        || held.get() > maxBytes
        || !HeapMeter.isFair(held.get() & -STEP, Math.max(0, meter.free()))) {
      return null;
    }
    byte[] reply = (prefix + random(RANDOM)).getBytes(US_ASCII);
    Route route =
        new Route(
            requester,
            subject,
            response,
            threshold,
            timing,
            shared,
            new long[] {System.nanoTime()});
    count(OVERHEAD + subject.length);
    byReply.put(ByteKey.of(reply, 0, reply.length), route);
    return reply;
  }

  /**
   * Awaits replies like {@link #await}, with one route for all subjects that begin alike. The rest
   * of the subject stays at the end of the service's. A fast batch has a reply subject for each
   * message and gets few answers, so a route for each would soon be too many.
   *
   * @param inbox length of the beginning, without the dot behind it
   */
  public byte[] awaitShared(Account requester, byte[] subject, int inbox, long threshold) {
    byte[] start = Arrays.copyOf(subject, inbox);
    Inbox key = new Inbox(requester, ByteKey.of(start, 0, inbox));
    byte[] shared = byInbox.get(key);
    Route route = shared == null ? null : find(shared, 0, shared.length);
    if (route == null) {
      shared = await(requester, start, ResponseType.STREAM, threshold, null, true);
      if (shared == null) {
        return null;
      }
      byInbox.put(key, shared);
    } else {
      route.touch();
    }
    return join(shared, subject, inbox, subject.length);
  }

  private static byte[] join(byte[] start, byte[] rest, int from, int to) {
    byte[] joined = Arrays.copyOf(start, start.length + to - from);
    System.arraycopy(rest, from, joined, start.length, to - from);
    return joined;
  }

  /** True if a subject is one that {@link #await} makes, awaited still or not. */
  public boolean hasMade(byte[] subject) {
    boolean same = subscribed && subject.length > prefix.length();
    for (int i = 0; same && i < prefix.length(); i++) {
      same = subject[i] == prefix.charAt(i);
    }
    return same;
  }

  /** The route of a reply subject, or null. */
  public Route find(byte[] bytes, int offset, int length) {
    int own = Math.min(length, prefix.length() + RANDOM);
    Route route = byReply.get(ByteKey.of(bytes, offset, own));
    if (route == null || own == length) {
      return route;
    }
    if (!route.shared() || bytes[offset + own] != '.') {
      return null;
    }
    byte[] subject = join(route.subject(), bytes, offset + own, offset + length);
    return new Route(
        route.requester(),
        subject,
        route.response(),
        route.threshold(),
        null,
        true,
        route.touched());
  }

  /** Some of the awaited replies, by the subject that the service was given. */
  public Map<String, Route> some(int most) {
    Map<String, Route> some = new TreeMap<>();
    byReply.entrySet().stream()
        .limit(most)
        .forEach(each -> some.put(each.getKey().toString(), each.getValue()));
    return some;
  }

  public boolean isEmpty() {
    return byReply.isEmpty();
  }

  public Route forget(byte[] reply) {
    return forget(ByteKey.of(reply, 0, reply.length));
  }

  private Route forget(ByteKey reply) {
    Route route = byReply.remove(reply);
    if (route != null) {
      count(-OVERHEAD - route.subject().length);
    }
    return route;
  }

  /**
   * Removes replies that are late, and measured ones without a requester; {@code lost} is called
   * for each, with true if the requester is gone.
   */
  public void expire(long now, Predicate<Route> abandoned, BiConsumer<Route, Boolean> lost) {
    if (byReply.isEmpty()) {
      return;
    }
    byReply.forEach(
        (reply, route) -> {
          boolean isLate = now - route.touched()[0] > route.threshold();
          if ((isLate || route.timing() != null && abandoned.test(route))
              && forget(reply) != null) {
            lost.accept(route, !isLate);
          }
        });
    byInbox.values().removeIf(reply -> find(reply, 0, reply.length) == null);
  }

  private void count(long more) {
    long now = held.addAndGet(more);
    long steps = (now & -STEP) - (now - more & -STEP);
    if (steps != 0) {
      meter.add(steps);
    }
  }

  /** Forgets all, since nothing expires in an account that is removed. */
  void clear() {
    byReply.keySet().forEach(this::forget);
    byInbox.clear();
  }
}
