package io.natrium.tools.migrate.copy;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * How far a followed copy is known to have the removals of its origin. A search for them is costly
 * in a stream with many gaps, so that has one only when the counts of both sides differ, and not
 * too often. Until then, the copy grows old. Owner: one thread at a time.
 */
final class RemovalLag {

  /** A search may cost so much in each second; see {@link Removals#searchCost}. */
  private static final long COST_PER_SECOND = 20_000;

  private static final Duration MAX_PAUSE = Duration.ofSeconds(30);

  /** What the current pass has shown. */
  private enum Evidence {
    NONE,
    /** Equal counts, in which a message that was replaced before it was read may hide a removal. */
    LIKELY,
    PROOF
  }

  private Evidence evidence = Evidence.PROOF;

  /** The time of the last pass, if that had any evidence. */
  private @Nullable Instant former;

  private boolean expectsSurplus;
  private long searchedAt;
  private long sequence;

  /** Begins at a {@code System.nanoTime()}. */
  RemovalLag(long now) {
    searchedAt = now - MAX_PAUSE.toNanos();
  }

  /**
   * Begins a pass, and says whether to search.
   *
   * @param isLevel whether both sides have the same last sequence, so that a cost means a surplus
   */
  boolean wantsSearch(long cost, boolean isLevel, long now) {
    evidence = Evidence.NONE;
    long pause = Math.min(MAX_PAUSE.toSeconds(), cost / COST_PER_SECOND);
    return cost <= COST_PER_SECOND
        || ((expectsSurplus || isLevel) && Duration.ofNanos(now - searchedAt).toSeconds() >= pause);
  }

  /** Notes a search by a description with some last sequence. */
  void onSearch(long cost, long last, long now) {
    evidence = Evidence.PROOF;
    sequence = last;
    searchedAt = cost > COST_PER_SECOND ? now : searchedAt;
  }

  /** A stream that had a surplus, as by its rollups, is likely to have one again. */
  void onRemoved(long count) {
    expectsSurplus = count > 0;
  }

  boolean needsCount() {
    return evidence == Evidence.NONE;
  }

  /**
   * Notes the counts of both sides at the same last sequence.
   *
   * @param isExact false if the copy may have lacked messages that the origin has counted
   */
  void onCount(boolean isEqual, boolean isExact, long last) {
    expectsSurplus = !isEqual;
    if (isEqual) {
      evidence = isExact ? Evidence.PROOF : Evidence.LIKELY;
      sequence = last;
    }
  }

  /**
   * Ends a complete pass. Counts are unlikely to be equal by chance twice in a row.
   *
   * @return a time before which no removal is outstanding; empty if the pass has shown none
   */
  Optional<Instant> endPass(Instant time) {
    Instant known =
        switch (evidence) {
          case PROOF -> time;
          case LIKELY -> former;
          case NONE -> null;
        };
    former = evidence == Evidence.NONE ? null : time;
    return Optional.ofNullable(known);
  }

  /** The rollups up to this sequence have had their effect on the copy. */
  long sequence() {
    return sequence;
  }
}
