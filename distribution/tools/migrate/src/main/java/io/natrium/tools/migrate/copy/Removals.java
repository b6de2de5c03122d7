package io.natrium.tools.migrate.copy;

import io.natrium.tools.migrate.api.StoredMessage;
import io.natrium.tools.migrate.api.StreamInfo;
import io.natrium.tools.migrate.client.UnavailableException;
import io.natrium.tools.migrate.read.OriginReader;
import io.natrium.tools.migrate.state.Ledger;
import java.time.Instant;
import java.util.Optional;

/**
 * What an origin has removed and its copy may still have. It is found by the cheapest proof, and
 * applied later, without the origin. Owner: one thread at a time.
 */
final class Removals {

  /** Deleted sequences that a search lists at most. Beyond that, it reads the others. */
  private static final int MAX_LISTED = 500_000;

  /** Listing so many deleted sequences costs about as much as reading one message. */
  private static final int LISTED_PER_READ = 20;

  private static final int FEW_LISTED = 20_000;

  private final Migration migration;
  private final StreamInfo copy;
  private final LostMessages lost;
  private Ranges ranges = new Ranges();

  /** The latest description of the origin. */
  private StreamInfo origin;

  /** Whether it has {@code state.lost}, which nats-server gives only with the deleted sequences. */
  private boolean hasReport;

  private Removals(Migration migration, StreamInfo copy, StreamInfo origin) {
    this.migration = migration;
    this.copy = copy;
    this.origin = origin;
    lost = new LostMessages(migration, copy.name());
    hasReport = migration.origin().isNatrium();
  }

  /** Finds them by a description of the origin that is newer than the copy's last message. */
  static Removals find(Migration migration, StreamInfo copy, StreamInfo origin) {
    Removals removals = new Removals(migration, copy, origin);
    if (searchCost(copy, origin) == 0) {
      removals.ranges = removals.range(1, origin.first() - 1);
    } else if (!isWorthListing(origin) || !removals.list()) {
      removals.findUnseen();
    }
    removals.spareLost();
    return removals;
  }

  /** Removes what has exceeded {@code max_age}. That needs no search, and nothing replaces it. */
  static long removeExpired(Migration migration, StreamInfo copy, StreamInfo origin) {
    long maxAge = origin.config().number("max_age");
    if (maxAge <= 0 || origin.first() <= copy.first()) {
      return 0;
    }
    Instant limit = origin.now().minusNanos(maxAge);
    long end =
        migration
            .target()
            .firstAfter(copy.name(), limit)
            .map(StoredMessage::sequence)
            .orElse(copy.lastTime().isAfter(limit) ? 0 : copy.last() + 1);
    return migration.prune(copy, new Ranges().add(copy.first(), Math.min(end, origin.first()) - 1));
  }

  /** About what a search takes, counted in listed sequences; 0 if none is needed. */
  static long searchCost(StreamInfo copy, StreamInfo origin) {
    long lag = origin.last() - copy.last();
    boolean hasNoSurplus =
        copy.messages() + lag == origin.messages() && (lag > 0 || copy.bytes() == origin.bytes());
    if (origin.gaps() <= 0 || origin.first() > copy.last() || hasNoSurplus) {
      return 0;
    }
    return isWorthListing(origin) ? origin.gaps() : readCost(origin);
  }

  private static long readCost(StreamInfo origin) {
    return Math.max(FEW_LISTED, LISTED_PER_READ * origin.messages());
  }

  private static boolean isWorthListing(StreamInfo origin) {
    return origin.gaps() <= Math.min(MAX_LISTED, readCost(origin));
  }

  /** Takes the origin's list of deleted sequences. False if there is no whole one. */
  private boolean list() {
    Optional<StreamInfo> detailed = migration.origin().withDeleted(origin);
    if (detailed.isEmpty()) {
      return false;
    }
    origin = detailed.get();
    hasReport = true;
    DivergedException.requireSame(origin, copy.copyOf(), 0);
    long[] deleted = origin.deleted();
    Ranges present = new Ranges().add(origin.first(), copy.last()).minus(Ranges.of(deleted));
    ranges = range(1, copy.last()).minus(present);
    return deleted.length >= origin.gaps();
  }

  private void findUnseen() {
    Ranges unseen = new Ranges();
    long previous = 0;
    long seen = 0;
    try (OriginReader reader =
        migration.read(origin, 0, copy.last(), OriginReader.Need.SEQUENCES)) {
      for (StoredMessage next = reader.next(); next != null; next = reader.next()) {
        unseen.add(previous + 1, next.sequence() - 1);
        previous = next.sequence();
        seen++;
      }
    }
    ranges = unseen.add(previous + 1, copy.last()).minus(new Ranges().add(1, copy.first() - 1));
    // What a read has passed over names no stream, so it may be of a new one.
    origin = StreamCopy.awaitOrigin(migration, copy.name(), copy.copyOf(), copy.last());
    hasReport = migration.origin().isNatrium();
    if (seen + origin.last() - copy.last() < origin.messages()) {
      throw new UnavailableException(
          "the origin counts messages of " + copy.name() + " that it cannot read");
    }
  }

  /** A new copy also looks, so that it takes no former report for a new one. */
  private void spareLost() {
    ranges = lost.withoutKept(ranges);
    Ledger ledger = migration.ledger();
    boolean isNew = ledger.completeAt(ledger.get(copy.name())).isEmpty();
    if (ranges.isEmpty() && !isNew) {
      return;
    }
    if (!hasReport && !list() && hasReport) {
      throw new UnavailableException("the origin lists too few gaps of " + copy.name());
    }
    if (hasReport) {
      ranges = lost.withoutReported(lost.withoutKept(ranges), origin);
    }
  }

  private Ranges range(long first, long last) {
    return new Ranges().add(Math.max(first, copy.first()), Math.min(last, copy.last()));
  }

  boolean isEmpty() {
    return ranges.isEmpty();
  }

  /** Removes them, and returns how many the copy had. */
  long apply() {
    return migration.prune(copy, ranges);
  }
}
