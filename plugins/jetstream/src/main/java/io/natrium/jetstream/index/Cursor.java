package io.natrium.jetstream.index;

import org.jspecify.annotations.NullMarked;

/** The position of a search, which outlasts loads and changes of the stream. Owner: the shard. */
@NullMarked
public class Cursor {

  /** What a lookup has found, or from where a pending one goes on. */
  public long sequence;

  /** Moves the cursor, and returns it. */
  public final Cursor at(long position) {
    sequence = position;
    return this;
  }
}
