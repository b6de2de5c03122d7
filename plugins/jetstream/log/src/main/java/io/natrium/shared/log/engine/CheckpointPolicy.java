package io.natrium.shared.log.engine;

/**
 * Decides whether a checkpoint is worth its cost. It is a pure function, and does not allocate.
 *
 * @param maxRecentBatches since the last checkpoint; a start keeps an object for each
 */
record CheckpointPolicy(long segmentSize, long maxRecentBatches) {

  /** Why the question is asked. */
  enum Occasion {
    /** The log is between two commits. */
    COMMIT,
    /** Likewise, and an erasure, a task or an earlier decision waits for a checkpoint. */
    REQUEST,
    /** Likewise, and writes wait for the space that it frees. */
    URGENT,
    /** No commit is under way. */
    IDLE,
    /** Nothing was written for seconds. */
    QUIET,
    /** Likewise, and the log has enough live messages to be emptied into chunks. */
    EMPTYING,
    /** The log or the disk budget is nearly full. */
    SPACE_SHORT,
    /** It is full, and only the recent segments are left to seal. */
    SEALING_STUCK,
    DISK_FULL
  }

  /** Work that should end before a checkpoint. */
  enum Obstacle {
    NONE,
    /** The rest of a sealing's moves, or of a purge's releases, would take one long round. */
    MOVES,
    /** A start would no longer replay the erasure whose copies are being searched for. */
    SEARCH
  }

  enum Decision {
    SKIP,
    /** One is written as soon as the obstacle is gone. */
    WAIT,
    WRITE
  }

  /**
   * What a checkpoint would cost and gain. Sizes are bytes.
   *
   * @param cost the size of the last checkpoint, which becomes garbage itself
   * @param garbage of the files that it would drop
   * @param recentSegments how many a start would replay
   * @param sealable of the recent segments that could be sealed after it
   * @param sparse what sealing would free of the recent segments that are at least half dead
   * @param hasChunkChanges whether it would add or drop a chunk file
   */
  record Facts(
      long cost,
      long garbage,
      int recentSegments,
      long sealable,
      long sparse,
      boolean hasChunkChanges) {}

  /** Stands for the size of the current segment when the next batch begins a new one. */
  static final long NO_SEGMENT = -1;

  /** How many times longer than a checkpoint the log grows before the next one, space allowing. */
  private static final int AMORTIZATION = 8;

  /** Max segments to replay at a start, though each may hold little. */
  private static final int MAX_RECENT_SEGMENTS = 8;

  /**
   * Decides.
   *
   * @param bytes written since the last checkpoint
   * @param batches likewise
   * @param current the size of the current segment, or {@link #NO_SEGMENT}
   */
  Decision decide(
      Occasion occasion, Obstacle obstacle, Facts facts, long bytes, long batches, long current) {
    long gain = facts.garbage() - 2 * facts.cost();
    boolean freesMuch = gain >= segmentSize / 4;
    boolean isWanted =
        switch (occasion) {
          case COMMIT ->
              facts.garbage() >= 2 * segmentSize + AMORTIZATION * facts.cost()
                  || isAmortized(facts.cost(), bytes)
                      && isReplayLong(facts, bytes, batches, current);
          case REQUEST, URGENT -> true;
          case IDLE -> freesMuch;
          case QUIET -> freesMuch || facts.hasChunkChanges();
          case EMPTYING -> freesMuch || facts.hasChunkChanges() || facts.sealable() > 0;
          case SPACE_SHORT -> gain >= segmentSize / 8;
          case SEALING_STUCK -> gain + facts.sealable() >= segmentSize / 8;
          case DISK_FULL -> gain + facts.sparse() >= segmentSize / 32;
        };
    if (!isWanted) {
      return Decision.SKIP;
    }
    boolean waits =
        switch (obstacle) {
          case NONE -> false;
          case MOVES -> true;
          // A segment that can never be read must not let the log grow without bound.
          case SEARCH -> occasion != Occasion.URGENT && batches < maxRecentBatches;
        };
    return waits ? Decision.WAIT : Decision.WRITE;
  }

  private boolean isAmortized(long cost, long bytes) {
    return bytes >= Math.min(AMORTIZATION * cost, 2 * Math.max(segmentSize, cost));
  }

  private boolean isReplayLong(Facts facts, long bytes, long batches, long current) {
    return current >= segmentSize
        || bytes >= 2 * segmentSize
        || batches >= maxRecentBatches
        || current == NO_SEGMENT && facts.recentSegments() >= MAX_RECENT_SEGMENTS;
  }
}
