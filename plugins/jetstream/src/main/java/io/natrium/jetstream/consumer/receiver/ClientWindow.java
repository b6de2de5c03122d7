package io.natrium.jetstream.consumer.receiver;

/**
 * The window of a client library, which doubles with each answer. One question is open at a time,
 * because nats.go keeps only the newest: with several, a busy subscriber would answer only once it
 * has run dry. Owned by the consumer.
 */
final class ClientWindow implements FlowWindow {

  private static final long FIRST = 2 << 20;

  private final long largest;
  private long size;
  private long unanswered;

  /** The bytes that the open question confirms, 0 if there is none. */
  private long asked;

  ClientWindow(long largest) {
    this.largest = largest;
    size = Math.min(largest, FIRST);
  }

  @Override
  public boolean isOpen() {
    return unanswered <= size;
  }

  @Override
  public boolean asksBefore(int bytes) {
    return false;
  }

  @Override
  public void sent(int bytes, long now) {
    unanswered += bytes;
  }

  @Override
  public boolean wantsQuestion() {
    return asked == 0 && unanswered > size / 2;
  }

  /** If a large message has filled the new window too, no delivery will ask. */
  @Override
  public boolean asksAfterAnswer() {
    return !isOpen();
  }

  @Override
  public void asked(long question, long now) {
    asked = unanswered;
  }

  @Override
  public void answered(long question, long now) {
    size = Math.min(largest, size * 2);
    unanswered -= asked;
    asked = 0;
  }

  @Override
  public long memory() {
    return 48;
  }
}
