package io.natrium.tools.migrate.state;

/** How far the migration of a stream is. */
public enum Phase {
  /** The origin serves clients, and the target has a copy on standby or none yet. */
  COPYING,
  /** The origin may be fenced, and its configuration is recorded. */
  FENCED,
  /** The switch is decided. The copy may be open, so the fence must stay. */
  OPENING,
  /** The target serves clients. */
  SWITCHED,
  /** The origin is being restored, and the copy removed. */
  ABORTING,
  /** After a finished switch, the target is being fenced and the origin restored. */
  REVERTING,
  /** The origin no longer has the stream. Its copy stays closed, and no switch includes it. */
  ASIDE;

  /** Returns the next phase, or throws if that cannot follow. */
  Phase to(Phase next) {
    boolean isAllowed =
        switch (this) {
          case COPYING, FENCED -> next != SWITCHED && next != REVERTING;
          case ASIDE -> next == COPYING || next == OPENING || next == ABORTING;
          case OPENING -> next == SWITCHED;
          case SWITCHED -> next == REVERTING;
          case ABORTING -> next == ASIDE || next == OPENING;
          case REVERTING -> false;
        };
    if (!isAllowed && next != this) {
      throw new IllegalStateException("A stream that is " + this + " cannot become " + next);
    }
    return next;
  }

  /** Whether the stream belongs to the target. */
  public boolean isDecided() {
    return this == OPENING || this == SWITCHED || this == REVERTING;
  }
}
