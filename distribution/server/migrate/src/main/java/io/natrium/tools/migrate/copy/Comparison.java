package io.natrium.tools.migrate.copy;

import io.natrium.spi.json.JsonObject;
import io.natrium.tools.migrate.api.StoredMessage;
import io.natrium.tools.migrate.api.StreamInfo;
import io.natrium.tools.migrate.read.OriginReader;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;

/**
 * Compares the checksum and time of each message of an origin with its copy's, as far as the copy
 * reaches. Used once, by one thread.
 */
public final class Comparison {
  /** A time may have been raised behind messages of the same time that are gone by now. */
  private static final long MAX_UNEXPLAINED_NANOS = 1_000_000;

  private final Migration migration;
  private final String stream;
  private final String copy;
  private ByteBuffer page = ByteBuffer.allocate(0);

  // The copy's message at the cursor.
  private long sequence;
  private long time;
  private long previousTime;
  private int checksum;

  private long equal;
  private long raised;
  private String difference = "";
  private boolean isForked;

  private Comparison(Migration migration, String stream, String copy) {
    this.copy = copy;
    this.migration = migration;
    this.stream = stream;
  }

  /** Compares up to the first difference. */
  public static Comparison of(
      Migration migration, StreamInfo origin, StreamInfo copy, OriginReader.Need need) {
    return of(migration, origin, copy.name(), 0, copy.last(), need);
  }

  /** Likewise behind one sequence, up to another. */
  static Comparison of(
      Migration migration,
      StreamInfo origin,
      String copy,
      long after,
      long last,
      OriginReader.Need need) {
    Comparison result = new Comparison(migration, origin.name(), copy);
    try (OriginReader reader = migration.read(origin, after, last, need)) {
      for (StoredMessage next = reader.next();
          next != null && result.isEqual();
          next = reader.next()) {
        result.compare(next);
      }
    }
    return result;
  }

  private void compare(StoredMessage message) {
    advanceTo(message.sequence());
    if (matches(message)) {
      equal++;
      raised += time > message.time() ? 1 : 0;
      return;
    }
    // A follower may have answered with a message that the leader has removed.
    Optional<StoredMessage> ofLeader =
        migration.origin().get(stream, Map.of("seq", message.sequence()));
    if (ofLeader.isPresent() && !matches(ofLeader.get())) {
      // The times of a copy never fall, so a later message of it also tells.
      isForked =
          (sequence == message.sequence() && checksum != message.checksum())
              || (sequence != Long.MAX_VALUE && time < ofLeader.get().time());
      difference =
          "message "
              + message.sequence()
              + (sequence == message.sequence() ? " differs" : " is missing")
              + " in the copy";
    }
  }

  /** The target raises a time that is not later than the one before it. */
  private boolean matches(StoredMessage message) {
    return sequence == message.sequence()
        && checksum == message.checksum()
        && time >= message.time()
        && time - Math.max(previousTime, message.time()) <= MAX_UNEXPLAINED_NANOS;
  }

  private void advanceTo(long wanted) {
    while (sequence < wanted) {
      if (!page.hasRemaining()) {
        JsonObject answer =
            migration.target().request("STANDBY.CHECKSUMS." + copy, Map.of("seq", wanted));
        page = ByteBuffer.wrap(Base64.getDecoder().decode(answer.text("entries")));
      }
      if (page.hasRemaining()) {
        sequence = page.getLong();
        previousTime = time;
        time = page.getLong();
        checksum = page.getInt();
      } else {
        sequence = Long.MAX_VALUE;
      }
    }
  }

  /** How many messages both sides have. */
  public long equal() {
    return equal;
  }

  /** Whether the origin has used a sequence for another message than the one that was copied. */
  boolean isForked() {
    return isForked;
  }

  public boolean isEqual() {
    return difference.isEmpty();
  }

  /** The difference, or what was verified. */
  public String summary() {
    return isEqual()
        ? "verified "
            + Report.count(equal, "message")
            + (raised == 0 ? "" : "; " + Report.count(raised, "timestamp") + " had to be raised")
        : difference;
  }
}
