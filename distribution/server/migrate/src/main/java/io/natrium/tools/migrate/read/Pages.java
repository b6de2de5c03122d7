package io.natrium.tools.migrate.read;

import io.natrium.tools.migrate.api.StoredMessage;
import java.time.Duration;
import java.util.List;

/** One way to read a stream. Owner: one thread. */
interface Pages {
  Duration ANSWER_TIME = Duration.ofSeconds(5);
  int MAX_MESSAGES = 8192;

  /** The next messages behind a sequence, with none left out. Empty if this way finds no more. */
  List<StoredMessage> after(long sequence, int maxMessages, int maxBytes);

  /** Frees what it has at the origin. It may read again afterwards. */
  default void release() {}
}
