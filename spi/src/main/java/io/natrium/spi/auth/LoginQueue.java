package io.natrium.spi.auth;

import java.util.HashMap;
import java.util.Map;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;

/**
 * Counts one kind of failed logins, and the logins that wait because of them. Those that find the
 * queue full are checked at once, until too many of these have failed too. Thread: any.
 */
final class LoginQueue {

  private static final int MAX_WAITING_PER_NETWORK = 128;

  /** When a login is checked. */
  enum Turn {
    NOW,
    /** After the delay; the caller then calls {@link #endWait}. */
    LATER,
    /** At once, because the queue is full. */
    OVERFLOW,
    NEVER
  }

  private final int maxWaiting;
  private final FailureRate failures;
  private final FailureRate overflowsByUser;

  /** Twice the rate for a user, so that guesses at one user do not shut out the others. */
  private final FailureRate overflowsByNetwork;

  // guarded by this
  private final Map<String, Integer> waitingByNetwork = new HashMap<>();
  private int waiting;

  LoginQueue(int maxWaiting, IntSupplier perSecond, LongSupplier nanoTime) {
    this.maxWaiting = maxWaiting;
    failures = new FailureRate(perSecond, nanoTime);
    overflowsByUser = new FailureRate(perSecond, nanoTime);
    overflowsByNetwork = new FailureRate(() -> 2 * perSecond.getAsInt(), nanoTime);
  }

  /** The turn of a login, whose user is a digest of its network and its name. */
  synchronized Turn turn(String network, String user) {
    if (!failures.isExceeded(network)) {
      return Turn.NOW;
    }
    if (waiting >= maxWaiting
        || waitingByNetwork.getOrDefault(network, 0) >= MAX_WAITING_PER_NETWORK) {
      return overflowsByUser.isExceeded(user) || overflowsByNetwork.isExceeded(network)
          ? Turn.NEVER
          : Turn.OVERFLOW;
    }
    waiting++;
    waitingByNetwork.merge(network, 1, Integer::sum);
    return Turn.LATER;
  }

  synchronized void endWait(String network) {
    waiting--;
    waitingByNetwork.computeIfPresent(network, (any, count) -> count == 1 ? null : count - 1);
  }

  void failed(String network, String user, Turn turn) {
    failures.add(network);
    if (turn == Turn.OVERFLOW) {
      overflowsByUser.add(user);
      overflowsByNetwork.add(network);
    }
  }
}
