package io.natrium.kernel.session;

import java.time.Duration;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The memory for one client's unfinished input. Owned by its loop, except the budget's side. */
public final class InputShare {

  /** Fewer bytes than this are not counted. */
  public static final int FREE = 1 << 12;

  private static final Logger LOG = LoggerFactory.getLogger(InputShare.class);
  private static final Duration LOOK_EVERY = Duration.ofMillis(50);

  /** A message with fewer bytes than this in {@code PATIENCE} makes no progress. */
  private static final long LEAST_PROGRESS = 1 << 13;

  private static final long PATIENCE = TimeUnit.MILLISECONDS.toNanos(500);

  /** The longest time for which a message may keep others waiting. */
  private static final long MOST_PATIENCE = TimeUnit.SECONDS.toNanos(5);

  private final InputBudget budget;
  private final Session session;
  private Runnable onGivenUp = () -> {};
  private final AtomicLong received = new AtomicLong();
  private final AtomicLong wanted = new AtomicLong();
  private long carried;
  private long heldBack;
  private long judged;
  private int missing;
  private int frame;
  private boolean isBetweenFrames;
  private boolean entered;
  private boolean ended;
  private volatile long used;
  private volatile long promised;
  private volatile long since;
  private volatile boolean granted;
  private volatile boolean givenUp;

  // Of whoever looks for the budget.
  private long seen;
  private long seenAt = System.nanoTime();

  InputShare(InputBudget budget, Session session) {
    this.budget = budget;
    this.session = session;
  }

  // ---- the loop's side

  /** Sets the callback that closes the client when others need its memory. */
  public void onGivenUp(Runnable closing) {
    onGivenUp = closing;
  }

  /**
   * Reserves the memory of a large message; false if there is no room now. If {@code waits} is set,
   * the client's reads pause until there is.
   */
  public boolean reserve(long size, boolean waits) {
    long more = size - promised;
    if (more <= 0) {
      return true;
    }
    if (givenUp || granted || wanted.get() > 0) {
      return false;
    }
    if (!budget.fits(size)) {
      LOG.error("{} - there is no memory for a message of {} bytes", session.label(), size);
      giveUp();
      return false;
    }
    enter();
    if (budget.take(more)) {
      promise(more);
      return true;
    }
    if (!waits) {
      return false;
    }
    budget.waits(1);
    wanted.set(more);
    session.pause();
    lookLater();
    return false;
  }

  @SuppressWarnings("NonAtomicVolatileUpdate") // one writer, the loop
  private void promise(long more) {
    if (promised == 0) {
      budget.useSmall(-used);
    }
    since = System.nanoTime();
    promised += more;
  }

  private void lookLater() {
    session.schedule(LOOK_EVERY, this::look);
  }

  private void look() {
    if (wanted.get() > 0) {
      budget.look();
      lookLater();
    }
  }

  /** Sets the size of the memory that holds the beginning of a message, 0 for none. */
  public void carries(int size) {
    carried = size > FREE ? size : 0;
    use();
  }

  /**
   * Sets what a plugin's protocol keeps of a frame, 0 for nothing, and the length that the frame
   * will have. The peer's reads pause while there is no room for a large one.
   */
  public void hold(int held, int whole) {
    received((int) Math.max(0, held - carried));
    isBetweenFrames = held == 0;
    unfinished(held, whole);
    carries(held);
    if (held > 0 && whole > InputBudget.SMALL) {
      reserve(whole, true);
    }
    freeIfIdle();
  }

  /** Sets the bytes that have come of a frame, 0 for none, and its length, 0 while unknown. */
  public void unfinished(int come, int whole) {
    missing = come == 0 ? 0 : Math.max(0, whole - come);
    frame = whole;
  }

  /** Reserves the unfinished frame like a large one; false if the client's reads pause for that. */
  boolean reserveFrame() {
    return missing <= FREE || reserve(frame, true);
  }

  int missing() {
    return missing;
  }

  boolean isCrowded() {
    return budget.isCrowded();
  }

  /** True if the client may have to wait with what it holds, so that it should take no spare. */
  public boolean isSparing() {
    return session.pausable().isSparing();
  }

  /** A frame can end before its first bytes were many enough to count, or before its turn. */
  private void freeIfIdle() {
    if (isBetweenFrames && used == 0 && promised > 0) {
      long free = promised;
      promised = 0;
      budget.free(free);
    }
  }

  /** Adds the bytes of messages that wait for a verdict; negative to remove them. */
  public void judges(long more) {
    judged += more;
    use();
  }

  /** Sets the number of bytes that the transport holds back. */
  public void holdsBack(long size) {
    heldBack = size > FREE ? size : 0;
    use();
    if (heldBack > InputBudget.SMALL) {
      reserve(carried + heldBack, true);
    }
  }

  private void use() {
    long now = carried + heldBack + judged;
    long more = now - used;
    if (more == 0) {
      return;
    }
    if (used == 0) {
      since = System.nanoTime();
      enter();
    }
    used = now;
    if (promised == 0) {
      budget.useSmall(more);
      if (more > 0 && budget.isOver()) {
        giveUp();
      }
    } else if (now == 0) {
      long free = promised;
      promised = 0;
      budget.free(free);
    }
  }

  private void enter() {
    if (!entered && !ended) {
      entered = true;
      budget.enter(this);
    }
  }

  public void received(int count) {
    received.setOpaque(received.getPlain() + count);
  }

  /** The client has waited for a stream, which does not count against its message. */
  void excuse() {
    since = System.nanoTime();
  }

  /** The connection is closed. Messages that wait for a verdict count until they have it. */
  void end() {
    ended = true;
    carried = 0;
    heldBack = 0;
    isBetweenFrames = true;
    use();
    freeIfIdle();
    if (wanted.getAndSet(0) > 0) {
      budget.waits(-1);
    }
    budget.leave(this);
  }

  // ---- the budget's side

  /** Bytes in use or promised. */
  long bytes() {
    return Math.max(used, promised);
  }

  /** True if it has room for a large message. */
  boolean isLarge() {
    return promised > 0 || granted;
  }

  /** The bytes that it waits for. */
  long wanted() {
    return wanted.get();
  }

  boolean isGivenUp() {
    return givenUp;
  }

  long since() {
    return since;
  }

  /** True if the message has made no progress, or too little, since {@code from}. */
  boolean stands(long now, long from) {
    if (granted || session.pausable().isWaiting()) {
      return false;
    }
    long come = received.getOpaque();
    if (seenAt - since < 0 || come - seen >= LEAST_PROGRESS) {
      seen = come;
      seenAt = now;
    }
    return Math.min(now - seenAt, now - from) > PATIENCE || now - since > MOST_PATIENCE;
  }

  /** Lets the message continue, with the room that it waits for. */
  void grant() {
    long more = wanted.getAndSet(0);
    if (more == 0) {
      return;
    }
    budget.waits(-1);
    budget.force(more);
    seenAt = System.nanoTime();
    granted = true;
    inLoop(() -> granted(more), () -> budget.free(more));
  }

  private void granted(long more) {
    granted = false;
    if (ended) {
      budget.free(more);
    } else {
      promise(more);
      freeIfIdle();
      session.resume();
    }
  }

  /** Closes the connection soon. */
  void giveUp() {
    if (!givenUp) {
      givenUp = true;
      inLoop(() -> onGivenUp.run(), () -> {});
    }
  }

  /** Runs later even on the loop: the caller may be in the middle of keeping bytes. */
  private void inLoop(Runnable task, Runnable otherwise) {
    try {
      session.channel().loop().execute(task);
    } catch (RejectedExecutionException gone) {
      LOG.trace("The loop of a peer ended", gone);
      otherwise.run();
    }
  }
}
