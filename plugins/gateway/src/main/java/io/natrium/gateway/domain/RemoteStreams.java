package io.natrium.gateway.domain;

import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The streams for which another cluster takes short acknowledgements. Names are remembered, because
 * the interest ends in each election and disconnection.
 *
 * <p>Thread: any. Queries do not allocate or lock.
 */
final class RemoteStreams {
  static final int MAX_PER_ACCOUNT = 10_000;

  private static final int MAX_BYTES = 4 << 20;
  private static final int ENTRY_BYTES = 100;

  private final Map<String, Set<String>> remembered = new ConcurrentHashMap<>();
  private final AtomicLong bytes = new AtomicLong();

  /** Null unless the outbound connection is up and has brought its initial interest. */
  private volatile @Nullable StreamInterest current;

  synchronized void remember(String account, String stream) {
    if (!mayHaveHad(account, stream)) {
      Set<String> names = remembered.computeIfAbsent(account, any -> ConcurrentHashMap.newKeySet());
      if (names.isEmpty()) {
        bytes.addAndGet(2L * ENTRY_BYTES + account.length());
      }
      names.add(stream);
      bytes.addAndGet((long) ENTRY_BYTES + stream.length());
    }
  }

  /** Beyond a limit, this is true of every name. */
  boolean mayHaveHad(String account, String stream) {
    Set<String> names = remembered.get(account);
    return bytes.get() > MAX_BYTES
        || (names != null && (names.contains(stream) || names.size() > MAX_PER_ACCOUNT));
  }

  /** While the cluster's interest is unknown, this is true of every name. */
  boolean mayHave(String account, ByteBuffer stream) {
    StreamInterest interest = current;
    return interest == null || interest.contains(account, stream);
  }

  synchronized void connected(StreamInterest interest) {
    current = interest;
  }

  synchronized void disconnected(StreamInterest interest) {
    if (interest.equals(current)) {
      current = null;
    }
  }
}
