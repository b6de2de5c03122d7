package io.natrium.tools.migrate.copy;

import io.natrium.tools.migrate.api.StoredMessage;
import io.natrium.tools.migrate.api.StreamInfo;
import io.natrium.tools.migrate.read.OriginReader;
import java.util.Map;
import java.util.Optional;

/**
 * Compares the checksum and time of each message of an origin with its copy's, as far as the copy
 * reaches. Used once, by one thread.
 */
public final class Comparison {
  private final Migration migration;
  private final String stream;
  private final CopyCursor cursor;
  private long equal;
  private long raised;
  private String difference = "";
  private boolean isForked;

  private Comparison(Migration migration, String stream, String copy) {
    cursor = new CopyCursor(migration.target(), copy);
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
    long sequence = cursor.advanceTo(message.sequence());
    if (cursor.matches(message)) {
      equal++;
      raised += cursor.time() > message.time() ? 1 : 0;
      return;
    }
    // A follower may have answered with a message that the leader has removed.
    Optional<StoredMessage> ofLeader =
        migration.origin().get(stream, Map.of("seq", message.sequence()));
    if (ofLeader.isPresent() && !cursor.matches(ofLeader.get())) {
      // The times of a copy never fall, so a later message of it also tells.
      isForked =
          (sequence == message.sequence() && !cursor.hasContentsOf(message))
              || (sequence != CopyCursor.END && cursor.time() < ofLeader.get().time());
      difference =
          "message "
              + message.sequence()
              + (sequence == message.sequence() ? " differs" : " is missing")
              + " in the copy";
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
