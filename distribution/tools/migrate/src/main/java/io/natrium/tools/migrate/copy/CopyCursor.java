package io.natrium.tools.migrate.copy;

import io.natrium.spi.json.JsonObject;
import io.natrium.tools.migrate.api.JetStream;
import io.natrium.tools.migrate.api.StoredMessage;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.Map;

/** A cursor over the sequences, times and checksums of a copy. Owner: one thread. */
final class CopyCursor {

  /** The position behind the last message. */
  static final long END = Long.MAX_VALUE;

  /** A time may have been raised behind messages of the same time that are gone by now. */
  private static final long MAX_UNEXPLAINED_NANOS = 1_000_000;

  private final JetStream target;
  private final String copy;
  private ByteBuffer page = ByteBuffer.allocate(0);
  private long sequence;
  private long time;
  private long previousTime;
  private int checksum;

  CopyCursor(JetStream target, String copy) {
    this.target = target;
    this.copy = copy;
  }

  /** Moves on to the first message at or behind a sequence, and returns its sequence. */
  long advanceTo(long wanted) {
    while (sequence < wanted) {
      if (!page.hasRemaining()) {
        JsonObject answer = target.request("STANDBY.CHECKSUMS." + copy, Map.of("seq", wanted));
        page = ByteBuffer.wrap(Base64.getDecoder().decode(answer.text("entries")));
      }
      if (page.hasRemaining()) {
        sequence = page.getLong();
        previousTime = time;
        time = page.getLong();
        checksum = page.getInt();
      } else {
        sequence = END;
      }
    }
    return sequence;
  }

  long time() {
    return time;
  }

  /** Whether the cursor is at a message with the same sequence and contents. */
  boolean hasContentsOf(StoredMessage message) {
    return sequence == message.sequence() && checksum == message.checksum();
  }

  /** Likewise, with its time. The target raises one that is not later than the one before it. */
  boolean matches(StoredMessage message) {
    return hasContentsOf(message)
        && time >= message.time()
        && time - Math.max(previousTime, message.time()) <= MAX_UNEXPLAINED_NANOS;
  }
}
