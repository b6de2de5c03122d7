package io.natrium.spi.auth;

import io.natrium.spi.Stable;
import io.natrium.spi.time.TokenBucket;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;

/**
 * Tells which addresses fail more often than a rate allows. Each may fail ten seconds' worth at
 * once. An IPv6 network of 64 bits counts as one address. Thread: any.
 */
@Stable
public final class FailureRate {

  private static final long SECOND = 1_000_000_000;
  private static final long BURST = 10 * SECOND;
  private static final int MAX_ADDRESSES = 8192;
  private static final int IPV6_NETWORK_BYTES = 8;

  private final IntSupplier perSecond;
  private final LongSupplier nanoTime;

  /** By address; the least recently used first. */
  private final Map<String, TokenBucket> buckets = new LinkedHashMap<>(16, 0.75f, true);

  /**
   * Makes one.
   *
   * @param perSecond the failures that one address may have, 0 for any number
   */
  public FailureRate(IntSupplier perSecond, LongSupplier nanoTime) {
    this.perSecond = perSecond;
    this.nanoTime = nanoTime;
  }

  /** Whether an address has failed too often lately. */
  public synchronized boolean isExceeded(String address) {
    TokenBucket bucket = buckets.isEmpty() ? null : buckets.get(network(address));
    return bucket != null && bucket.debt(nanoTime.getAsLong()) > BURST && perSecond.getAsInt() > 0;
  }

  /** Counts a failure. */
  public synchronized void add(String address) {
    int rate = perSecond.getAsInt();
    if (rate <= 0) {
      return;
    }
    long now = nanoTime.getAsLong();
    // Failures beyond the burst count too, or parallel attempts would pass whenever one may.
    buckets
        .computeIfAbsent(network(address), _ -> new TokenBucket(now))
        .take(TokenBucket.cost(1, rate), BURST + 2 * SECOND, now);
    if (buckets.size() > MAX_ADDRESSES) {
      buckets.remove(buckets.keySet().iterator().next());
    }
  }

  static String network(String address) {
    if (address.indexOf(':') < 0) {
      return address;
    }
    try {
      byte[] bytes = InetAddress.getByName('[' + address + ']').getAddress(); // no DNS lookup
      return HexFormat.of().formatHex(bytes, 0, Math.min(bytes.length, IPV6_NETWORK_BYTES));
    } catch (UnknownHostException noAddress) {
      return address;
    }
  }
}
