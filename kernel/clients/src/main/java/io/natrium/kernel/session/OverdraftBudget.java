package io.natrium.kernel.session;

import io.natrium.kernel.route.Pausable;
import io.natrium.spi.memory.HeapMeter;
import io.natrium.spi.memory.MemoryBudget;
import io.natrium.spi.session.Backpressure;
import io.natrium.spi.session.Overdraft;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The memory for messages that full sinks have taken while their publishers wait.
 *
 * <p>Each publisher overdraws by one read, but many may send at the same moment. So once a quarter
 * of the budget is lent, the peers of the accounts that owe it are throttled, see {@link
 * StreamWaits}. Other accounts are not. Thread: any; only full sinks take the lock.
 */
public final class OverdraftBudget {

  /** A throttled peer. */
  interface Waiter {

    /** It may be read again, and with its turn even if the throttle is back at once. Any thread. */
    void wake(boolean hasTurn);
  }

  /** Bytes of the largest read of the built-in transports. */
  private static final int READ = 64 << 10;

  /** More bytes in flight make an upload no faster, and let its chunks time out in the client. */
  private static final long MAX_UPLOADS = 16 << 20;

  /** An account with publishers that wait. */
  private static final class Debtor {
    final Set<Waiter> waiters = new LinkedHashSet<>();
    int overdrafts;
  }

  private final HeapMeter meter;
  private final Map<String, Debtor> debtors = new ConcurrentHashMap<>();

  @SuppressWarnings("ThreadLocalUsage") // two servers in one JVM share nothing
  private final ThreadLocal<Pausable> current = new ThreadLocal<>();

  private final AtomicInteger uploads = new AtomicInteger();
  private volatile boolean isShort;

  /** Bytes that stalled sinks keep. Nobody waits for them. */
  private long released;

  public OverdraftBudget(MemoryBudget memory) {
    meter = memory.meter("overdraft", HeapMeter.Kind.TRANSIENT, memory.total() / 4);
  }

  Backpressure open() {
    return new Lender();
  }

  /** See {@link Pausable#swapCurrent}. */
  Pausable swapCurrent(Pausable next) {
    Pausable former = current.get();
    current.set(next);
    return former;
  }

  /** Counts clients that begin or cease to wait for the PubAcks of an object's chunks. */
  void addUploads(int more) {
    uploads.addAndGet(more);
  }

  /** An upload's share of the bytes that a server like this one can lend to those of several. */
  long uploadShare() {
    return Math.min(MAX_UPLOADS, meter.max() / 8) / Math.max(1, uploads.get());
  }

  boolean owes(String account) {
    return !debtors.isEmpty() && debtors.containsKey(account);
  }

  boolean throttles(String account) {
    return isShort && debtors.containsKey(account);
  }

  /** Has a peer woken when its account is no longer throttled; false if it is not now. */
  synchronized boolean await(String account, Waiter waiter) {
    if (!throttles(account)) {
      return false;
    }
    debtors.get(account).waiters.add(waiter);
    return true;
  }

  synchronized void forget(String account, Waiter waiter) {
    Debtor debtor = debtors.get(account);
    if (debtor != null) {
      debtor.waiters.remove(waiter);
    }
  }

  private long threshold() {
    return (meter.limit() - released) / 4;
  }

  private void review() {
    boolean wasShort = isShort;
    isShort = meter.used() - released > Math.max(0, threshold());
    if (wasShort && !isShort) {
      debtors.values().forEach(this::wake);
    }
  }

  /** The longest waiters get a turn, or the same few peers would always be read first. */
  private void wake(Debtor debtor) {
    long turns = Math.max(1, threshold() / READ / 4);
    for (Waiter waiter : debtor.waiters) {
      waiter.wake(turns-- > 0);
    }
    debtor.waiters.clear();
  }

  private final class Lender implements Backpressure {

    private final Set<Loan> open = new HashSet<>();
    private boolean isClosed;

    @Override
    public Overdraft overdraft(String account) {
      return new Loan(this, account);
    }

    @Override
    public void dropped(String reason) {
      Pausable peer = current.get();
      if (peer != null) {
        peer.dropped(reason);
      }
    }

    @Override
    public void close() {
      synchronized (OverdraftBudget.this) {
        isClosed = true;
        List.copyOf(open).forEach(Loan::repay);
      }
    }
  }

  private final class Loan implements Overdraft {

    private final Lender lender;
    private final String account;
    private final Set<String> accounts = new HashSet<>();
    private final List<Runnable> paused = new ArrayList<>();
    private long awaited;
    private long kept;

    Loan(Lender lender, String account) {
      this.lender = lender;
      this.account = account;
    }

    @Override
    public boolean borrow(int bytes, boolean awaitsAnswer) {
      Pausable peer = current.get();
      if (peer == null && !awaitsAnswer) {
        return false;
      }
      synchronized (OverdraftBudget.this) {
        // The last message may exceed the budget, or a large one would never fit.
        if (lender.isClosed || meter.used() >= meter.max() || released >= meter.limit()) {
          return false;
        }
        lender.open.add(this);
        String owing = peer == null ? account : peer.account();
        if (accounts.add(owing)) {
          debtors.computeIfAbsent(owing, any -> new Debtor()).overdrafts++;
        }
        Runnable resume = peer == null ? null : peer.pauseFor(this);
        if (resume != null) {
          paused.add(resume);
        }
        awaited += bytes;
        meter.add(bytes);
        review();
        return true;
      }
    }

    @Override
    public void release() {
      synchronized (OverdraftBudget.this) {
        released += awaited;
        kept += awaited;
        awaited = 0;
        resumePeers();
      }
    }

    @Override
    public void repay() {
      synchronized (OverdraftBudget.this) {
        lender.open.remove(this);
        meter.add(-awaited - kept);
        released -= kept;
        awaited = 0;
        kept = 0;
        resumePeers();
      }
    }

    /** Throttled peers go first, since the others have just been read. */
    private void resumePeers() {
      review();
      for (String owing : accounts) {
        if (--debtors.get(owing).overdrafts == 0) {
          wake(debtors.remove(owing));
        }
      }
      accounts.clear();
      paused.forEach(Runnable::run);
      paused.clear();
    }
  }
}
