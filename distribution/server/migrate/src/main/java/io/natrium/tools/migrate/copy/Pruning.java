package io.natrium.tools.migrate.copy;

import io.natrium.tools.migrate.api.StoredMessage;
import io.natrium.tools.migrate.api.StreamInfo;
import io.natrium.tools.migrate.read.OriginReader;
import java.util.List;
import java.util.Map;

/**
 * Removes from a copy what its origin has removed, by the cheapest proof. Used once, by one thread.
 */
final class Pruning {
  /** Deleted sequences that one stream info may list. */
  private static final int MAX_LISTED = 500_000;

  /** Listing so many deleted sequences costs about as much as reading one message. */
  private static final int LISTED_PER_READ = 20;

  private static final int FEW_LISTED = 20_000;
  private static final int MAX_REQUEST = 16_000;

  /** Only one long list is on the heap at a time. */
  private static final Object LONG_LIST = new Object();

  private final Migration migration;
  private final StreamInfo copy;

  private final StringBuilder ranges = new StringBuilder();
  private final long maxRequest;

  /** Whether the ranges are what a read has passed over, which names no stream. */
  private boolean isInferred;

  Pruning(Migration migration, StreamInfo copy) {
    this.migration = migration;
    this.copy = copy;
    maxRequest = Math.min(MAX_REQUEST, migration.target().serverInfo().number("max_payload") / 2);
  }

  /** Prunes by a description of the origin that is newer than the copy's last message. */
  void run(StreamInfo origin) {
    removeOldest(origin);
    if (origin.gaps() <= 0 || origin.first() > copy.last()) {
      return;
    }
    StreamInfo left = migration.target().stream(copy.name());
    long lag = origin.last() - left.last();
    if (left.messages() + lag == origin.messages() && (lag > 0 || left.bytes() == origin.bytes())) {
      return;
    }
    if (!removeListed(origin)) {
      removeUnseen(origin);
    }
    flush();
  }

  /** Removes what lies before the origin's first message. */
  void removeOldest(StreamInfo origin) {
    remove(1, origin.first() - 1);
    flush();
  }

  private boolean removeListed(StreamInfo origin) {
    if (origin.gaps() <= FEW_LISTED) {
      return askForList();
    }
    synchronized (LONG_LIST) {
      return origin.gaps() <= Math.min(MAX_LISTED, LISTED_PER_READ * origin.messages())
          && askForList();
    }
  }

  /** False if the server has cut the list short. */
  private boolean askForList() {
    StreamInfo origin = migration.origin().stream(copy.name(), Map.of("deleted_details", true));
    DivergedException.requireSame(origin, copy.copyOf(), 0);
    List<?> deleted =
        (List<?>) origin.json().object("state").members().getOrDefault("deleted", List.of());
    long first = 1;
    long last = origin.first() - 1;
    for (long sequence : deleted.stream().mapToLong(Long.class::cast).sorted().toArray()) {
      if (sequence > last + 1) {
        remove(first, last);
        first = sequence;
      }
      last = Math.max(last, sequence);
    }
    remove(first, last);
    flush();
    return deleted.size() >= origin.gaps();
  }

  private void removeUnseen(StreamInfo origin) {
    isInferred = true;
    long previous = 0;
    try (OriginReader reader =
        migration.read(origin, 0, copy.last(), OriginReader.Need.SEQUENCES)) {
      for (StoredMessage next = reader.next(); next != null; next = reader.next()) {
        remove(previous + 1, next.sequence() - 1);
        previous = next.sequence();
      }
    }
    remove(previous + 1, copy.last());
  }

  private void remove(long first, long last) {
    long from = Math.max(first, copy.first());
    long to = Math.min(last, copy.last());
    if (from <= to) {
      ranges.append(ranges.isEmpty() ? "" : ",").append(from).append('-').append(to);
    }
    if (ranges.length() > maxRequest) {
      flush();
    }
  }

  private void flush() {
    if (!ranges.isEmpty()) {
      if (isInferred) {
        StreamCopy.awaitOrigin(migration, copy.name(), copy.copyOf(), copy.last());
      }
      migration
          .target()
          .request(
              "STANDBY.PRUNE." + copy.name(),
              Map.of("origin", copy.copyOf(), "ranges", ranges.toString()));
      ranges.setLength(0);
    }
  }
}
