package io.natrium.tools.migrate.read;

import io.natrium.tools.migrate.api.StoredMessage;
import java.time.Duration;
import java.util.List;

/** One way to read a stream. Owner: one thread. */
interface Pages {
  Duration ANSWER_TIME = Duration.ofSeconds(5);
  int MAX_MESSAGES = 8192;

  /**
   * Messages in order, with none left out.
   *
   * @param isLast whether the server had no message behind them when it answered
   */
  record Page(List<StoredMessage> messages, boolean isLast) {}

  /** The next messages behind a sequence. The page is empty if this way finds no more. */
  Page after(long sequence, int maxMessages, int maxBytes);

  /** Frees what it has at the origin. It may read again afterwards. */
  default void release() {}
}
