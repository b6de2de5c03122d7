package io.natrium.jetstream.index;

/**
 * Ends a lookup that would have to wait for the disk, where {@link IndexPages#mayWait} forbids
 * that. Only lookups that change nothing may end so.
 */
public final class PagedOut extends RuntimeException {

  private static final long serialVersionUID = 1;

  private final long first;

  PagedOut(long first) {
    super(null, null, false, false);
    this.first = first;
  }

  /** The first sequence of the entries that are missing. */
  public long first() {
    return first;
  }
}
