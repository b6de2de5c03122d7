package io.natrium.jetstream.messages;

/**
 * Loads messages for one reader, one at a time, and wakes it when a load has ended. The reader then
 * starts over, because the stream may have changed. Owner: the shard.
 */
public final class MessageLoader {

  private final StoredMessages messages;
  private final Runnable whenLoaded;
  private boolean isWaiting;

  /** Makes a loader that runs {@code wake} after each load that it had to wait for. */
  public MessageLoader(StoredMessages messages, Runnable wake) {
    this.messages = messages;
    whenLoaded =
        () -> {
          isWaiting = false;
          wake.run();
        };
  }

  /** Returns true if the message can be read now without waiting for a disk. */
  public boolean load(long sequence) {
    isWaiting = isWaiting || !messages.load(sequence, whenLoaded);
    return !isWaiting;
  }

  /** Returns true if a search that has stopped need not wait for a disk to go on. */
  public boolean loadIndex() {
    isWaiting = isWaiting || !messages.loadIndex(whenLoaded);
    return !isWaiting;
  }

  /** Whether a load has begun and not ended. */
  public boolean isWaiting() {
    return isWaiting;
  }
}
