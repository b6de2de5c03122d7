package io.natrium.jetstream.consumer.receiver;

/**
 * Decides how many bytes the subscribers of a push consumer get before they have to answer flow
 * control, and when they are asked. Questions are numbered from 1. Owned by the consumer.
 */
sealed interface FlowWindow permits ClientWindow, CopyWindow {

  long LARGEST = 32 << 20;

  /** Whether one more message may be sent. */
  boolean isOpen();

  /** Whether a question should go ahead of a message of this size, if none is open. */
  boolean asksBefore(int bytes);

  void sent(int bytes, long now);

  /** Whether a question is due after a message. */
  boolean wantsQuestion();

  /** Whether a question is due after an answer. */
  boolean asksAfterAnswer();

  void asked(long question, long now);

  /** Takes the answer to an open question, which confirms the earlier ones too. */
  void answered(long question, long now);

  /** Bytes of heap, roughly. */
  long memory();
}
