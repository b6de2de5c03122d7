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
 * short requests go on. Owned by the peer's loop.
 */
public final class StreamWaits implements Pausable, ReadThrottle {

  private static final Logger LOG = LoggerFactory.getLogger(StreamWaits.class);

  /** After so long the peer is read once more. Write deadlines are 10 s by default. */
  private static final Duration LONGEST_WAIT = Duration.ofSeconds(2);

  private static final int THROTTLED_READ = 1 << 10;

  private final Session session;
  private final OverdraftBudget budget;
  private final List<Wait> waits = new ArrayList<>(0);
  private volatile boolean isWaiting;
  private boolean hasTurn;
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
      session.pause();
      timer = session.schedule(LONGEST_WAIT, this::expire);
    }

    /** A leaf node must get rid of enough bytes for its write deadline to start anew. */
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
        hasTurn |= withTurn;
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
    boolean isFree = hasTurn || !budget.throttles(account());
    hasTurn = false;
    return isFree ? Integer.MAX_VALUE : THROTTLED_READ;
  }

  @Override
  public void reached() {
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
      reached();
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
