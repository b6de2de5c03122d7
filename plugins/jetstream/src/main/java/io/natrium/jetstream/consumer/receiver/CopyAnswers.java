package io.natrium.jetstream.consumer.receiver;

/**
 * Whether the copies of a stream answer flow control. One that lacks the import or the permission
 * for that gets on only by asking for one consumer after another, and would crawl if each began
 * with a small window. Owner: the stream's thread.
 */
public final class CopyAnswers {

  private static final long FIRST_WINDOW = 32 << 10;
  private static final long FIRST_WINDOW_WITHOUT_ANSWERS = 2 << 20;

  private long firstWindow = FIRST_WINDOW;

  long firstWindow() {
    return firstWindow;
  }

  /** A copy has given its first answer. */
  void came() {
    firstWindow = FIRST_WINDOW;
  }

  /** A copy has left with open questions, and has never answered one. */
  void missed() {
    firstWindow = FIRST_WINDOW_WITHOUT_ANSWERS;
  }
}
