package io.natrium.jetstream.messages;

/**
 * A count of the chosen messages from a sequence on, which may take several rounds. It starts from
 * the messages that were there when it began. Owner: the shard.
 */
public interface MessageCount {

  /**
   * Counts for about so many steps; true once {@link #value} is known. It may stop early for {@link
   * StoredMessages#loadIndex}.
   */
  boolean advance(long maxSteps);

  /** Tells an unfinished count of any chosen message that is removed. */
  void removed(long sequence);

  /** The messages at the beginning, less those removed since. Messages stored since do not add. */
  long value();

  /** A count that is finished. */
  static MessageCount of(long value) {
    return new MessageCount() {
      @Override
      public boolean advance(long maxSteps) {
        return true;
      }

      @Override
      public void removed(long sequence) {
        throw new IllegalStateException("The count is finished");
      }

      @Override
      public long value() {
        return value;
      }
    };
  }
}
