package io.natrium.jetstream.ingest;

import java.util.concurrent.CompletionStage;

/**
 * The changes of a stream that were accepted and are not in effect yet. A decision that depends on
 * one waits for it, so that it is made against the state that its record will meet. Owner: the
 * shard.
 */
public final class PendingChanges {

  /** What a change can alter. */
  public enum Kind {
    /** The configuration, on which every decision depends. */
    UPDATE,
    /** Which messages there are, by one record. */
    REMOVAL,
    /** Which messages there are, by a series of records that may wait for reads. */
    LONG_REMOVAL
  }

  private final int[] counts = new int[Kind.values().length];
  private Runnable onEnded = () -> {};

  /** Whether a publish has had to wait since the last long removal ended. */
  private boolean isAwaited;

  /** Sets who is told when a change is in effect or has failed. */
  public void onEnded(Runnable listener) {
    onEnded = listener;
  }

  /** Counts a change until its result comes, which has to be on the shard. */
  public void add(Kind kind, CompletionStage<?> result) {
    counts[kind.ordinal()]++;
    result.whenComplete(
        (value, failure) -> {
          counts[kind.ordinal()]--;
          isAwaited &= has(Kind.LONG_REMOVAL);
          onEnded.run();
        });
  }

  public boolean has(Kind kind) {
    return counts[kind.ordinal()] > 0;
  }

  /** Whether a publish that depends on which messages there are has to wait. */
  boolean awaitRemovals() {
    isAwaited = has(Kind.LONG_REMOVAL);
    return isAwaited || has(Kind.REMOVAL);
  }

  /** Whether a publish waits for a long removal, and so for more than one commit. */
  boolean holdsForLong() {
    return isAwaited;
  }
}
