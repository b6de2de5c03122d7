package io.natrium.kernel.account;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.natrium.kernel.interest.ByteKey;
import io.natrium.kernel.interest.SubscriptionEntry;
import io.natrium.kernel.interest.SubscriptionIndex;
import io.natrium.spi.account.AccountExport.ResponseType;
import java.util.Iterator;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/**
 * The replies that services of one account owe to requesters in others, by the reply subject that
 * the service was given. One wildcard subscription covers all of them. Bounded in number and time.
 * Thread: any.
 */
public final class PendingReplies {

  private static final int MOST = 1 << 20;
  private static final int RANDOM = 12;
  private static final char[] DIGITS =
      "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz".toCharArray();

  /**
   * A reply that is awaited.
   *
   * @param subject the reply subject in the account of the requester
   * @param threshold nanoseconds
   * @param timing measures the service, null for nothing
   */
  public record Route(
      Account requester,
      byte[] subject,
      ResponseType response,
      long threshold,
      Object timing,
      long[] touched) {

    /** Extends the time for further replies. */
    public void touch() {
      touched[0] = System.nanoTime();
    }
  }

  private final SubscriptionIndex index;
  private final String prefix = "_R_." + random(6) + '.';
  private final ConcurrentMap<ByteKey, Route> byReply = new ConcurrentHashMap<>();
  private volatile boolean subscribed;

  PendingReplies(SubscriptionIndex index) {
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
    if (byReply.size() >= MOST) {
      return null;
    }
    byte[] reply = (prefix + random(RANDOM)).getBytes(US_ASCII);
    Route route =
        new Route(requester, subject, response, threshold, timing, new long[] {System.nanoTime()});
    byReply.put(ByteKey.of(reply, 0, reply.length), route);
    return reply;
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
    return byReply.get(ByteKey.of(bytes, offset, length));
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
    return byReply.remove(ByteKey.of(reply, 0, reply.length));
  }

  /**
   * Removes replies that are late, and measured ones without a requester; {@code lost} is called
   * for each, with true if the requester is gone.
   */
  public void expire(long now, Predicate<Route> abandoned, BiConsumer<Route, Boolean> lost) {
    if (byReply.isEmpty()) {
      return;
    }
    for (Iterator<Route> routes = byReply.values().iterator(); routes.hasNext(); ) {
      Route route = routes.next();
      if (now - route.touched()[0] > route.threshold()) {
        routes.remove();
        lost.accept(route, false);
      } else if (route.timing() != null && abandoned.test(route)) {
        routes.remove();
        lost.accept(route, true);
      }
    }
  }
}
