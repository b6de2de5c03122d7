package io.natrium.jetstream.consumer.receiver;

import io.natrium.shared.flow.LinkWindow;
import java.util.concurrent.TimeUnit;

/**
 * The window of a mirror or a source, which follows the link so that a backlog does not hold up
 * other traffic. Its questions are the probes. Owned by the consumer.
 */
final class CopyWindow implements FlowWindow {

  /**
   * A short link gets a fraction of it. An answer also waits for the copy's disk and processor, and
   * with less room their pauses would shrink the window. A long link gets one more round trip.
   */
  private static final long LONGEST_QUEUE = TimeUnit.MILLISECONDS.toNanos(1600);

  private final LinkWindow link;
  private final CopyAnswers answers;
  private boolean wasAnswered;

  CopyWindow(long largest, CopyAnswers answers) {
    this.answers = answers;
    link = new LinkWindow(LinkWindow.STEP, answers.firstWindow(), largest, LONGEST_QUEUE);
  }

  /** The copy has left with open questions. */
  void abandoned() {
    if (!wasAnswered) {
      answers.missed();
    }
  }

  @Override
  public boolean isOpen() {
    return link.isOpen();
  }

  /** Otherwise the time that a large message takes would pass for the length of the link. */
  @Override
  public boolean asksBefore(int bytes) {
    return bytes >= link.size();
  }

  @Override
  public void sent(int bytes, long now) {
    link.sent(bytes, now);
  }

  @Override
  public boolean wantsQuestion() {
    return link.wantsProbe();
  }

  @Override
  public boolean asksAfterAnswer() {
    return link.wantsProbe();
  }

  @Override
  public void asked(long question, long now) {
    link.probed(question, now);
  }

  @Override
  public void answered(long question, long now) {
    link.answered(question, now);
    if (!wasAnswered) {
      wasAnswered = true;
      answers.came();
    }
  }

  @Override
  public long memory() {
    return 640;
  }
}
