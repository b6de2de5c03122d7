package io.natrium.kernel.session;

import io.natrium.kernel.account.Account;
import io.natrium.kernel.route.Pausable;
import io.natrium.spi.Registration;
import io.natrium.spi.transport.ReadThrottle;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Pauses a peer for the sinks that it has overdrawn. While the {@link OverdraftBudget} throttles
 * its account, it is also read in small pieces, and paused if it has more to send. So pings and
 * short requests go on. Reads then end with a frame where they can, because the sum of what waiting
 * peers have sent in part would fill the {@link InputBudget}. Owned by the peer's loop.
 */
public final class StreamWaits implements Pausable, ReadThrottle {

  private static final Logger LOG = LoggerFactory.getLogger(StreamWaits.class);

  /** After so long the peer is read once more. Write deadlines are 10 s by default. */
  private static final Duration LONGEST_WAIT = Duration.ofSeconds(2);

  private static final int THROTTLED_READ = 1 << 10;

  /** Whether the peer may be read in spite of the throttle. */
  private enum Turn {
    NONE,
    GRANTED,
    /** It lasts until the end of the current frame, if that is near. */
    FINISHING
  }

  private final Session session;
  private final OverdraftBudget budget;
  private final List<Wait> waits = new ArrayList<>(0);
  private volatile boolean isWaiting;
  private Turn turn = Turn.NONE;
  private boolean isThrottled;

  /** Whether it has waited, or its account has, and the crowd has not been read since. */
  private boolean isAmongWaiters;

  private String dropped = "";

  StreamWaits(Session session, OverdraftBudget budget) {
    this.session = session;
    this.budget = budget;
  }

  /** One pause, from its construction until it is run or has lasted too long. */
  private final class Wait implements Runnable, OverdraftBudget.Waiter {

    private final Object cause;
    private final String account = account();
    private Registration timer = () -> {};

    Wait(Object cause) {
      this.cause = cause;
    }

    void begin() {
      waits.add(this);
      isWaiting = true;
      isAmongWaiters = true;
      session.pause();
      timer = session.schedule(LONGEST_WAIT, this::expire);
    }

    /** A leaf node must get rid of enough bytes for its write deadline to start again. */
    private void expire() {
      budget.forget(account, this);
      end(session.isLeafNode());
    }

    @Override
    public void run() {
      wake(false);
    }

    /** Later even on the loop, because the caller holds locks. */
    @Override
    public void wake(boolean withTurn) {
      try {
        session.channel().loop().execute(() -> end(withTurn));
      } catch (RejectedExecutionException gone) {
        LOG.trace("The loop of a peer ended", gone);
      }
    }

    private void end(boolean withTurn) {
      if (waits.remove(this)) {
        timer.close();
        turn = withTurn ? Turn.GRANTED : turn;
        session.input().excuse();
        session.keepalive().excuse();
        isWaiting = !waits.isEmpty();
        session.resume();
      }
    }
  }

  @Override
  public String account() {
    Account account = session.account();
    return account == null ? "" : account.name();
  }

  @Override
  public Runnable pauseFor(Object cause) {
    for (int i = 0; i < waits.size(); i++) {
      if (waits.get(i).cause == cause) {
        return null;
      }
    }
    Wait wait = new Wait(cause);
    wait.begin();
    return wait;
  }

  @Override
  public Pausable swapCurrent(Pausable next) {
    return budget.swapCurrent(next);
  }

  @Override
  public int limit() {
    int missing = session.input().missing();
    boolean hasTurn = turn == Turn.GRANTED || (turn == Turn.FINISHING && missing > 0);
    turn = hasTurn && missing > 0 && missing <= InputBudget.SMALL ? Turn.FINISHING : Turn.NONE;
    isThrottled = isWaiting || (!hasTurn && budget.throttles(account()));
    if (isThrottled) { // a transport cannot read nothing
      return missing > THROTTLED_READ ? 1 : THROTTLED_READ;
    }
    boolean isCrowded = session.input().isCrowded();
    isAmongWaiters = budget.owes(account()) || (isAmongWaiters && isCrowded);
    if (!isAmongWaiters || !isCrowded || session.isLeafNode()) {
      return Integer.MAX_VALUE;
    }
    if (missing == 0) {
      return THROTTLED_READ;
    }
    return session.input().reserveFrame() ? missing : 1;
  }

  /** See {@link InputShare#isSparing}. */
  boolean isSparing() {
    return turn != Turn.FINISHING && (budget.owes(account()) || session.input().isCrowded());
  }

  @Override
  public void reached() {
    if (isThrottled) {
      awaitTurn();
    }
  }

  private void awaitTurn() {
    if (waits.isEmpty()) {
      Wait wait = new Wait(budget);
      if (budget.await(wait.account, wait)) {
        wait.begin();
      }
    }
  }

  /** Throttles a peer after its read, for transports that cannot shrink one. */
  public void published(long bytes) {
    if (bytes > THROTTLED_READ && budget.throttles(account())) {
      awaitTurn();
    }
  }

  /** Thread: any. */
  boolean isWaiting() {
    return isWaiting;
  }

  @Override
  public void dropped(String reason) {
    dropped = reason;
  }

  /** Why a sink has not taken a message since the last call; empty if all were taken. */
  String takeDropped() {
    String reason = dropped;
    if (!reason.isEmpty()) {
      dropped = "";
    }
    return reason;
  }
}
