package io.natrium.jetstream.index;

import io.natrium.jetstream.cold.ArchiveRead;
import io.natrium.jetstream.config.ApiException;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A reader that the {@link ReadQueue} resumes once after a pending lookup. The stream may have
 * changed by then, so the reader repeats the lookup. Owner: the shard.
 */
@NullMarked
public final class Waiter {

  /** With a quarter of a second between them, about eight seconds. */
  private static final int PATIENT_RETRIES = 32;

  private enum State {
    IDLE,
    WAITING
  }

  private final long maxRetries;
  private final Runnable task;
  private @Nullable Runnable whenLoaded;
  private State state = State.IDLE;

  /** Loads that have failed in a row. */
  private long failures;

  /** The block whose load has failed, until the reader has learned of that. */
  private @Nullable PagedBlock unreadable;

  /** Null unless it waits for an archive. */
  private @Nullable ArchiveRead archiveRead;

  private Waiter(long maxRetries, Runnable task) {
    this.maxRetries = maxRetries;
    this.task = task;
  }

  /**
   * For a request: if an index cannot be read, the repeated lookup throws an {@link ApiException}.
   */
  public static Waiter failing(Runnable resume) {
    return new Waiter(0, resume);
  }

  /**
   * For a request that removes messages, and should not end halfway: it fails only if the error
   * lasts.
   */
  public static Waiter patient(Runnable resume) {
    return new Waiter(PATIENT_RETRIES, resume);
  }

  /** For background work: a lookup stays pending until its index can be read. */
  public static Waiter retrying(Runnable resume) {
    return new Waiter(Long.MAX_VALUE, resume);
  }

  /** For a caller that does without a pending answer. The load may help the next one. */
  public static Waiter detached() {
    return retrying(() -> {});
  }

  /** Whether it will be resumed. Further pending lookups then begin no load. */
  public boolean isWaiting() {
    return state == State.WAITING;
  }

  /** The callback for a load. Call {@link #suspend} if the load has taken it. */
  public Runnable whenLoaded() {
    if (whenLoaded == null) {
      whenLoaded = () -> ReadQueue.resume(this);
    }
    return whenLoaded;
  }

  /** Begins a wait. */
  public void suspend() {
    move(State.IDLE, State.WAITING);
    forgetFailure();
  }

  /** Begins a wait for an archive. */
  public void suspend(ArchiveRead read) {
    suspend();
    archiveRead = read;
  }

  /** The read that it waits for, if that has stalled. It should hold nobody else up then. */
  public @Nullable ArchiveRead stalledRead() {
    return archiveRead != null && archiveRead.isStalled() ? archiveRead : null;
  }

  /** Keeps a failed load from being reported to the next request that uses this waiter. */
  public void forgetFailure() {
    unreadable = null;
  }

  void resume() {
    move(State.WAITING, State.IDLE);
    archiveRead = null;
    task.run();
  }

  private void move(State from, State to) {
    if (state != from) {
      throw new IllegalStateException("The reader is already " + state);
    }
    state = to;
  }

  boolean retries() {
    return failures <= maxRetries;
  }

  void failedAt(PagedBlock block) {
    unreadable = block;
    failures++;
  }

  void loaded() {
    failures = 0;
  }

  /** Reports once that the load of a block has failed. */
  boolean takeFailure(PagedBlock block) {
    boolean hasFailed = state == State.IDLE && block.equals(unreadable);
    if (hasFailed) {
      forgetFailure();
    }
    return hasFailed;
  }
}
