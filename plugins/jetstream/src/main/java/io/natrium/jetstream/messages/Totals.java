package io.natrium.jetstream.messages;

import org.jspecify.annotations.NullMarked;

/** What a stream has. {@link StreamMessages} writes it, and searches read it. Owner: the shard. */
@NullMarked
final class Totals {
  long count;

  /** As the limits count them. */
  long bytes;

  /** One more than the last sequence if there is no message. */
  long first = 1;

  long last;

  /** How many sequences between the first and the last have no message. */
  long gaps() {
    return count == 0 ? 0 : last - first + 1 - count;
  }
}
