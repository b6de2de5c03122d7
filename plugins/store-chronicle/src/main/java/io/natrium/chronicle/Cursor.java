package io.natrium.chronicle;

import org.jspecify.annotations.NullMarked;

/**
 * How far a queue has copied its stream.
 *
 * @param created when the stream was created, in ns since 1970; 0 before it was first seen
 * @param sequence the last one that is copied or marked as dropped
 * @param lastMessage the sequence of the last message that is copied, 0 for none
 * @param lastTime of that message, by which the stream is recognized after a restore
 */
@NullMarked
record Cursor(long created, long sequence, long lastMessage, long lastTime) {
  static final Cursor START = new Cursor(0, 0, 0, 0);
}
