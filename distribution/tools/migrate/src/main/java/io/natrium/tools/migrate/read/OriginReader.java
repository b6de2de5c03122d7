package io.natrium.tools.migrate.read;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.tools.migrate.api.JetStream;
import io.natrium.tools.migrate.api.Retry;
import io.natrium.tools.migrate.api.StoredMessage;
import io.natrium.tools.migrate.api.StreamInfo;
import io.natrium.tools.migrate.client.MigrationException;
import io.natrium.tools.migrate.client.RejectedException;
import io.natrium.tools.migrate.client.UnavailableException;
import io.natrium.tools.migrate.read.Pages.Page;
import java.time.Duration;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Reads a range of a stream in order. A fast way may end early at a replica that lags, so gets take
 * over wherever it stops. Owner: one thread.
 */
public final class OriginReader implements AutoCloseable {
  /** What the caller needs. */
  public enum Need {
    /** The messages, to store them at the target. */
    COPIES,
    /**
     * Likewise, and those behind the range until the origin has no more. See {@link
     * OriginReader#hasMetEnd}.
     */
    END,
    /** The messages, to look at them. */
    MESSAGES,
    /** Only which messages there are. */
    SEQUENCES,
    /** The messages as the leader has them. */
    LEADER,
    /** Likewise, but a subject that is not UTF-8 need not be exact. */
    HEADERS
  }

  /** Below both, a range is not worth a consumer. */
  private static final int FEW_MESSAGES = 256;

  private static final int FEW_BYTES = 512 << 10;

  /**
   * So much is copied alone, because the target then adopts its segments and writes it only once.
   */
  private static final int BULK_BYTES = 48 << 20;

  /** Pages that gets read before a fast way is tried again. */
  private static final int DETOUR = 4;

  /** Pages behind the range after which the search for the end is given up. */
  private static final int MAX_PAGES_TO_END = 32;

  private static final int BATCH_ATTEMPTS = 5;
  private static final int REPLACEMENT = 0xfffd;

  private final Throttle throttle;
  private final PageSize pageSize;
  private final Pages gets;
  private final long averageSize;

  /** Its share of the long reads that may run at once. */
  private final int places;

  private final Need need;
  private final JetStream origin;
  private final StreamInfo stream;
  private @Nullable Pages fast;
  private int detour;
  private long cursor;
  private long last;

  /** How far an atomic batch may extend the range. */
  private long limit;

  private boolean isInBatch;
  private int pagesToEnd;
  private boolean hasMetEnd;
  private Iterator<StoredMessage> page = Collections.emptyIterator();

  /** Reads the messages behind one sequence, up to another. Waits for its turn if they are many. */
  public OriginReader(
      JetStream origin, Throttle throttle, StreamInfo stream, long after, long last, Need need) {
    this.throttle = throttle;
    this.last = last;
    this.origin = origin;
    this.need = need;
    this.stream = stream;
    cursor = Math.max(after, stream.first() - 1);
    averageSize = stream.averageSize();
    gets = new GetPages(origin, stream.name());
    long count = Math.min(last - cursor, stream.messages());
    boolean isLong = count > FEW_MESSAGES || count * averageSize > FEW_BYTES;
    pagesToEnd = need == Need.END ? MAX_PAGES_TO_END : 0;
    // Gets do not overtake a key that is written more often than they are answered.
    fast =
        need == Need.END || (isLong && need != Need.LEADER && need != Need.HEADERS)
            ? fastWay(origin, stream, need)
            : null;
    boolean isAlone = need == Need.COPIES && fast != null && count * averageSize > BULK_BYTES;
    places = isAlone ? Throttle.MAX_LONG_READS : isLong || need == Need.END ? 1 : 0;
    if (places > 0) {
      throttle.enter(places);
    }
    pageSize = new PageSize(System.nanoTime());
  }

  private static @Nullable Pages fastWay(JetStream origin, StreamInfo stream, Need need) {
    // A reader must not take the last place from an application.
    if (stream.hasRetention("limits") && stream.config().number("max_consumers") <= 0) {
      return new ConsumerPages(origin, stream.name(), need == Need.SEQUENCES);
    }
    return stream.config().flag("allow_direct") ? new DirectPages(origin, stream.name()) : null;
  }

  /** Null at the end of the range. */
  public @Nullable StoredMessage next() {
    if (isInBatch && cursor == last && hasSequenceBehindRange()) {
      last++;
    }
    if ((cursor < last || pagesToEnd > 0) && !page.hasNext()) {
      Page found = readPage();
      List<StoredMessage> messages = found.messages();
      if (pagesToEnd > 0) {
        extendRange(found);
      }
      long bytes = messages.stream().mapToLong(StoredMessage::size).sum();
      pageSize.onPage(bytes, System.nanoTime());
      Retry.sleep(throttle.pay(bytes));
      page = messages.iterator();
    }
    StoredMessage message = cursor < last && page.hasNext() ? page.next() : null;
    if (message == null || message.sequence() > last) {
      cursor = last;
      isInBatch = false;
      return null;
    }
    if (message.sequence() <= cursor) {
      throw new UnavailableException(
          "the origin has sent message " + message.sequence() + " out of order");
    }
    cursor = message.sequence();
    isInBatch =
        (need == Need.COPIES || need == Need.END) && cursor == last && message.continuesBatch();
    return message;
  }

  /** A description may show a batch that is half stored. A copied one may have lost its end. */
  private boolean hasSequenceBehindRange() {
    for (int attempt = 0; limit <= last && attempt < BATCH_ATTEMPTS; attempt++) {
      Retry.sleep(Duration.ofMillis(20L * attempt));
      limit = origin.stream(stream.name()).last();
    }
    return limit > last;
  }

  /** The end of the range, which {@link Need#END} moves, and so does an atomic batch. */
  public long last() {
    return last;
  }

  /**
   * Whether it has read all that the origin had at one moment. A fixed range does not give that: it
   * misses a key that is written again, behind the range, before its turn comes.
   */
  public boolean hasMetEnd() {
    return hasMetEnd;
  }

  private void extendRange(Page found) {
    List<StoredMessage> messages = found.messages();
    long reached = messages.isEmpty() ? last : messages.get(messages.size() - 1).sequence();
    if (reached >= last) { // an earlier end may be that of a replica that lags
      last = reached;
      hasMetEnd = found.isLast();
      pagesToEnd = hasMetEnd ? 0 : pagesToEnd - 1;
    }
  }

  private Page readPage() {
    int bytes = Math.min(pageSize.bytes(), throttle.pageBytes());
    long wanted = pagesToEnd > 0 ? Long.MAX_VALUE : Math.max(last, limit) - cursor;
    int messages = (int) Math.min(Math.min(Pages.MAX_MESSAGES, wanted), 1 + bytes / averageSize);
    Pages way = fast;
    if (way != null && detour-- <= 0) {
      Page found = attempt(way, messages, bytes);
      if (!found.messages().isEmpty()) {
        return found;
      }
      way.release();
      detour = DETOUR;
    }
    Page got = gets.after(cursor, messages, bytes);
    return new Page(
        got.messages().stream().flatMap(each -> exact(each).stream()).toList(), got.isLast());
  }

  /**
   * JSON replaces the bytes of a subject that are not UTF-8. Empty if the message is gone by now.
   */
  private Optional<StoredMessage> exact(StoredMessage got) {
    String subject = new String(got.subject(), UTF_8);
    Predicate<StoredMessage> isSame = other -> other.sequence() == got.sequence();
    if (subject.indexOf(REPLACEMENT) < 0
        || need == Need.HEADERS
        || origin
            .get(stream.name(), Map.of("seq", got.sequence(), "next_by_subj", subject))
            .filter(isSame)
            .isPresent()) {
      return Optional.of(got);
    }
    Pages raw = fastWay(origin, stream, Need.MESSAGES);
    if (raw == null) {
      throw new MigrationException(
          stream.name()
              + ": the subject of message "
              + got.sequence()
              + " is not UTF-8; it can be read only with allow_direct");
    }
    try {
      Optional<StoredMessage> found =
          raw.after(got.sequence() - 1, 1, 1).messages().stream().filter(isSame).findFirst();
      if (found.isEmpty()
          && origin.next(stream.name(), got.sequence() - 1).filter(isSame).isPresent()) {
        throw new UnavailableException(
            "the origin cannot read message " + got.sequence() + " of " + stream.name());
      }
      return found;
    } finally {
      raw.release();
    }
  }

  /** Whatever stops the fast way for good stops the gets too, which then report it. */
  private Page attempt(Pages way, int messages, int bytes) {
    try {
      return way.after(cursor, messages, bytes);
    } catch (UnavailableException | RejectedException e) {
      fast = e instanceof RejectedException ? null : way;
      return new Page(List.of(), false);
    }
  }

  @Override
  public void close() {
    throttle.leave(places);
    if (fast != null) {
      fast.release();
    }
  }
}
