package io.natrium.jetstream.consumer.receiver;

/**
 * Numbers the requests of flow control, and recognizes the answers to those that are open. The
 * subject of an answer ends with the last digits of its number. Owned by the consumer.
 */
final class FlowQuestions {

  private static final String DIGITS =
      "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";
  private static final int LENGTH = 4;
  private static final long NUMBERS = (long) Math.pow(DIGITS.length(), LENGTH);

  private long asked;
  private long closed;
  private String newest = "";

  /** Opens one more question, and gives its number. */
  long open(String prefix) {
    StringBuilder subject = new StringBuilder(prefix);
    long rest = ++asked;
    for (int i = 0; i < LENGTH; i++, rest /= DIGITS.length()) {
      subject.append(DIGITS.charAt((int) (rest % DIGITS.length())));
    }
    newest = subject.toString();
    return asked;
  }

  boolean isAnyOpen() {
    return closed < asked;
  }

  /** Where the newest question is to be answered; empty if none is open. */
  String newest() {
    return newest;
  }

  /**
   * Closes the question of an answer, and those before it.
   *
   * @return its number, or 0 if it is not open
   */
  long close(String answer) {
    int prefix = newest.length() - LENGTH;
    if (!isAnyOpen()
        || answer.length() != newest.length()
        || !answer.regionMatches(0, newest, 0, prefix)) {
      return 0;
    }
    long digits = 0;
    for (int at = answer.length() - 1; at >= prefix; at--) {
      int digit = DIGITS.indexOf(answer.charAt(at));
      if (digit < 0) {
        return 0;
      }
      digits = digits * DIGITS.length() + digit;
    }
    long number = asked - Math.floorMod(asked - digits, NUMBERS);
    if (number <= closed) {
      return 0;
    }
    closed = number;
    newest = isAnyOpen() ? newest : "";
    return number;
  }

  void closeAll() {
    closed = asked;
    newest = "";
  }
}
