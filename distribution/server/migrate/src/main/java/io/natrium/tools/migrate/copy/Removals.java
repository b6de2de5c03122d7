package io.natrium.tools.migrate.copy;

import io.natrium.tools.migrate.api.StoredMessage;
import io.natrium.tools.migrate.api.StreamInfo;
import io.natrium.tools.migrate.read.OriginReader;
import java.util.List;
import java.util.Map;

/**
 * What an origin has removed and its copy may still have. It is found by the cheapest proof, and
 * applied later, without the origin. Owner: one thread at a time.
 */
final class Removals {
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
  private Ranges ranges = new Ranges();

  private Removals(Migration migration, StreamInfo copy) {
    this.migration = migration;
    this.copy = copy;
  }

  /** Finds them by a description of the origin that is newer than the copy's last message. */
  static Removals find(Migration migration, StreamInfo copy, StreamInfo origin) {
    if (searchCost(copy, origin) == 0) {
      return beforeFirst(migration, copy, origin);
    }
    Removals removals = new Removals(migration, copy);
    if (!removals.addListed(origin)) {
      removals.findUnseen(origin);
    }
    return removals;
  }

  /** Only those before the origin's first message, which takes no request. */
  static Removals beforeFirst(Migration migration, StreamInfo copy, StreamInfo origin) {
    Removals removals = new Removals(migration, copy);
    removals.add(1, origin.first() - 1);
    return removals;
  }

  /** About what it takes to find the others, counted in listed sequences; 0 if there are none. */
  static long searchCost(StreamInfo copy, StreamInfo origin) {
    long lag = origin.last() - copy.last();
    boolean hasNoSurplus =
        copy.messages() + lag == origin.messages() && (lag > 0 || copy.bytes() == origin.bytes());
    if (origin.gaps() <= 0 || origin.first() > copy.last() || hasNoSurplus) {
      return 0;
    }
    long read = Math.max(FEW_LISTED, LISTED_PER_READ * origin.messages());
    return origin.gaps() <= Math.min(MAX_LISTED, read) ? origin.gaps() : read;
  }

  private boolean addListed(StreamInfo origin) {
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
        add(first, last);
        first = sequence;
      }
      last = Math.max(last, sequence);
    }
    add(first, last);
    return deleted.size() >= origin.gaps();
  }

  private void findUnseen(StreamInfo origin) {
    ranges = new Ranges();
    long previous = 0;
    try (OriginReader reader =
        migration.read(origin, 0, copy.last(), OriginReader.Need.SEQUENCES)) {
      for (StoredMessage next = reader.next(); next != null; next = reader.next()) {
        add(previous + 1, next.sequence() - 1);
        previous = next.sequence();
      }
    }
    add(previous + 1, copy.last());
    // What a read has passed over names no stream, so it may be of a new one.
    StreamCopy.awaitOrigin(migration, copy.name(), copy.copyOf(), copy.last());
  }

  private void add(long first, long last) {
    long from = Math.max(first, copy.first());
    long to = Math.min(last, copy.last());
    if (from <= to) {
      ranges.add(from, to);
    }
  }

  boolean isEmpty() {
    return ranges.isEmpty();
  }

  /** Removes them, and returns how many the copy had. The oldest go first, so none resurfaces. */
  long apply() {
    long maxRequest =
        Math.min(MAX_REQUEST, migration.target().serverInfo().number("max_payload") / 2);
    long removed = 0;
    for (String part = ranges.take(maxRequest); !part.isEmpty(); part = ranges.take(maxRequest)) {
      removed +=
          migration
              .target()
              .request(
                  "STANDBY.PRUNE." + copy.name(), Map.of("origin", copy.copyOf(), "ranges", part))
              .number("removed");
    }
    return removed;
  }
}
