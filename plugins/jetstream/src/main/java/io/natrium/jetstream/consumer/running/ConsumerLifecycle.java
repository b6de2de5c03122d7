package io.natrium.jetstream.consumer.running;

/**
 * The state of a consumer on this server. There is none for a deletion in flight: a deletion takes
 * effect at once, and its record is written again until it is stored.
 */
public enum ConsumerLifecycle {
  /**
   * Its stream is being restored or on standby. It neither delivers nor expires, and clients do not
   * find it.
   */
  RESTORING,
  /** It serves clients. */
  OPEN,
  /** The leadership is being transferred. It takes acknowledgements, and delivers nothing. */
  HANDING_OVER,
  /** It does not run here any more. Another leader, or the next start, goes on from its records. */
  OFFLINE,
  /** It is gone, alone or with its stream. */
  DELETED;

  /** Returns the next state, or throws if that cannot follow. */
  ConsumerLifecycle to(ConsumerLifecycle next) {
    boolean isAllowed =
        switch (this) {
          case RESTORING -> next != RESTORING;
          case OPEN -> next == HANDING_OVER || next.hasEnded();
          case HANDING_OVER -> next.hasEnded();
          case OFFLINE, DELETED -> false;
        };
    if (!isAllowed) {
      throw new IllegalStateException("A consumer that is " + this + " cannot become " + next);
    }
    return next;
  }

  /** Whether pulls, acknowledgements and flow control reach it. */
  boolean takesTraffic() {
    return this == OPEN || this == HANDING_OVER;
  }

  public boolean hasEnded() {
    return this == OFFLINE || this == DELETED;
  }
}
