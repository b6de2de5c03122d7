package io.natrium.kernel.plugin.execution;

import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Predicate;

/**
 * The calls into one registration of a plugin that are under way on threads of others, such as IO
 * loops. Two threads may share a slot, in which case the later one hides the earlier: that costs a
 * detection, never a wrong one.
 *
 * <p>Thread: any may enter and leave, which costs two writes each; {@link LoopWatch} looks.
 */
public final class InlineCalls {

  private static final int SLOTS = 32;

  private final String pluginId;
  private final String what;
  private final PluginMeter meter;
  private final LoopWatch watch;
  private final Predicate<Thread> own;
  private final AtomicReferenceArray<Thread> callers = new AtomicReferenceArray<>(SLOTS);
  private final AtomicLongArray since = new AtomicLongArray(SLOTS);
  private final AtomicLongArray steps = new AtomicLongArray(SLOTS);
  private final Stall[] stalls = new Stall[SLOTS];
  private final long[] ownIds = new long[SLOTS];
  private volatile boolean hasLateCall;
  private volatile boolean revoked;
  private volatile boolean isWatched;

  /**
   * Makes the record of a registration.
   *
   * @param own whether a thread is the plugin's, which may do there what it likes
   */
  public InlineCalls(
      String pluginId, String what, PluginMeter meter, LoopWatch watch, Predicate<Thread> own) {
    this.pluginId = pluginId;
    this.what = what;
    this.meter = meter;
    this.watch = watch;
    this.own = own;
  }

  String pluginId() {
    return pluginId;
  }

  public String what() {
    return what;
  }

  PluginMeter meter() {
    return meter;
  }

  /** A call begins. */
  public void enter(long began) {
    int slot = slot(Thread.currentThread());
    since.setOpaque(slot, began);
    callers.setRelease(slot, Thread.currentThread());
    if (!watch.isAlert() && !isOwn(slot)) {
      watch.wake();
    }
  }

  /** Remembers the answer, because the question takes a lock. */
  private boolean isOwn(int slot) {
    Thread caller = Thread.currentThread();
    if (ownIds[slot] != caller.threadId() && own.test(caller)) {
      ownIds[slot] = caller.threadId();
    }
    return ownIds[slot] == caller.threadId();
  }

  /** A call goes on to its next message. Costs one read unless a call is late. */
  public void step() {
    if (hasLateCall) {
      steps.incrementAndGet(slot(Thread.currentThread()));
    }
  }

  /** How many threads of others are inside. */
  int underWay() {
    int count = 0;
    for (int i = 0; i < SLOTS; i++) {
      Thread thread = callers.get(i);
      count += thread != null && !own.test(thread) ? 1 : 0;
    }
    return count;
  }

  /** The call that began then is over. */
  public void leave(long began) {
    callers.setOpaque(slot(Thread.currentThread()), null);
    long took = meter.called(began);
    if (took > LoopWatch.LIMIT_NANOS && !own.test(Thread.currentThread())) {
      watch.returned(this, began, took);
    }
  }

  /** Whether the call that a thread began then is still under way. */
  boolean isUnderWay(Thread caller, long began) {
    int slot = slot(caller);
    return callers.get(slot) == caller && since.get(slot) == began;
  }

  private static int slot(Thread caller) {
    return System.identityHashCode(caller) & (SLOTS - 1);
  }

  boolean isWatched() {
    return isWatched;
  }

  void watched() {
    isWatched = true;
  }

  /** Whether nothing may be called any more, because a call held a loop. */
  public boolean isRevoked() {
    return revoked;
  }

  void revoke() {
    revoked = true;
  }

  /** What {@link #look} does with a call that takes too long. */
  interface Finding {

    /** Told of a thread that is still inside. */
    void held(InlineCalls calls, Thread thread, long began, Stall stall, boolean first);
  }

  /**
   * Looks for calls that are under way for longer than the limit; true if any call is under way.
   * Thread: the watch's.
   */
  boolean look(long now, Finding finding) {
    boolean any = false;
    boolean anyLate = false;
    for (int i = 0; i < SLOTS; i++) {
      Thread thread = callers.getAcquire(i);
      long began = since.getOpaque(i);
      long held = now - began;
      any |= thread != null;
      if (thread != null && held > LoopWatch.LIMIT_NANOS && !own.test(thread)) {
        anyLate = true;
        boolean first = stalls[i] == null || !stalls[i].isOfCall(began);
        if (first || !stalls[i].isAtStep(steps.get(i))) {
          stalls[i] = new Stall(began, steps.get(i), RunningTime.cpuTime(thread));
        }
        finding.held(this, thread, began, stalls[i], first);
      }
    }
    hasLateCall = anyLate;
    return any;
  }
}
