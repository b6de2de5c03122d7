package io.natrium.jetstream.shard;

import io.natrium.shared.log.RecordLog;
import java.util.function.LongSupplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Decides who may add to the log. Each write waits for the bytes in flight before it, so there are
 * only as many as the log has lately stored in a few milliseconds. Only streams with more than
 * their share wait for that window, or for a sealing that lags. What awaits a quorum has a limit of
 * its own, of which streams without a majority leave a part to the others. Owner: the shard.
 */
@NullMarked
final class WriteWindow {

  /** Bytes that are counted from zero in each period. */
  static final class Tally {
    private long period;
    private long bytes;

    private long in(long current) {
      return period == current ? bytes : 0;
    }

    private void add(long current, long more) {
      bytes = in(current) + more;
      period = current;
    }
  }

  /** One stream, as the window sees it. */
  static final class Writer {
    private LongSupplier inFlight = () -> 0;
    private LongSupplier proposed = () -> NO_QUORUM;
    private final Tally throttled = new Tally();

    /** Set under the lock of the {@link Inbox}, which reads it on other threads. */
    ShardShare account = new ShardShare("");

    /** Sets what tells its bytes that are not applied yet, and those that await a quorum. */
    void inFlight(LongSupplier bytes, LongSupplier proposedBytes) {
      inFlight = bytes;
      proposed = proposedBytes;
    }
  }

  /** In place of the proposed bytes of a stream that leads no group. */
  static final long NO_QUORUM = -1;

  /**
   * Once {@code maxBytes} await a quorum, a stream gets this fraction of the reserve that is left.
   */
  private static final int RESERVE_PART = 16;

  /** Bytes that one stream may write while the log is throttled, and that all of them may. */
  private static final long THROTTLED_STREAM_BYTES = 32 << 10;

  private static final long THROTTLED_BYTES = 1 << 20;

  private static final long MIN_SHARE = 2 << 10;

  /** Beside other accounts, all streams of one exceed the window by this fraction in a commit. */
  private static final int OVERDRAFT_PART = 16;

  /** Small commits cost throughput, so a stream that delays nobody gets so many windows. */
  private static final int WINDOWS_ALONE = 32;

  /**
   * The least window while a replicated stream writes. Each commit is then a round on several
   * servers, whose CPU time delays the next commit, for which the window would shrink further.
   */
  private static final long MIN_REPLICATING = 512 << 10;

  /** Two streams compete if they write within so many ns. */
  private static final long OVERLAP_NANOS = 100_000_000;

  /** For so long they are expected to do that again. */
  private static final long COMPETITION_NANOS = 10_000_000_000L;

  private static final long OPEN_NANOS = 1_000_000_000;

  private final RecordLog log;
  private final RecordLog journal;
  private final long maxBytes;
  private final Throughput throughput;
  private int writers = 2;
  private long now;
  private @Nullable Writer lastWriter;
  private long lastWrite;
  private long competitionEnd;
  private long openEnd;
  private long replicationEnd;
  private long accountCompetitionEnd;

  /** Counts the times that the bytes in flight have become fewer. */
  private long commits;

  private long lastWaiting;

  private boolean isThrottled;

  /** Counts the times that the log was throttled. */
  private long throttling;

  private long throttledBytes;

  /**
   * Begins.
   *
   * @param journal this server's part of the log. What only waits for a quorum is not in it
   */
  WriteWindow(RecordLog log, RecordLog journal, long maxBytes) {
    this.log = log;
    this.journal = journal;
    this.maxBytes = maxBytes;
    throughput = new Throughput(maxBytes);
  }

  /**
   * Takes the max size for a while. Publishers pause only briefly, so small commits can fall behind
   * them, and a delay for others is better than a refused message.
   */
  void open() {
    openEnd = now + OPEN_NANOS;
  }

  long size() {
    if (now < openEnd) {
      return maxBytes;
    }
    long window = (now < competitionEnd ? 1 : WINDOWS_ALONE) * throughput.window();
    return Math.min(maxBytes, now < replicationEnd ? Math.max(window, MIN_REPLICATING) : window);
  }

  /** Looks at the log, before and after the additions of a round. */
  void observe(long time) {
    now = time;
    lastWriter = now - lastWrite < OVERLAP_NANOS ? lastWriter : null;
    long waiting = journal.waiting();
    throughput.observe(waiting, now);
    commits += waiting < lastWaiting || waiting == 0 ? 1 : 0;
    lastWaiting = waiting;
    if (isThrottled != journal.isThrottled()) {
      isThrottled = !isThrottled;
      throttling++;
      throttledBytes = 0;
    }
  }

  /** Says that the next stream to write gets one of so many parts of the window. */
  void share(int parts) {
    writers = Math.max(2, parts);
  }

  /** Whether so much is in flight that even a stream's acknowledgements and reads have to wait. */
  boolean isExhausted(Writer writer) {
    return journal.waiting() >= overdrawnBytes()
        || log.waiting() >= overdrawnBytes()
            && writer.proposed.getAsLong() >= Math.max(MIN_SHARE, reserve() / 2);
  }

  private long overdrawnBytes() {
    return maxBytes + maxBytes / 2;
  }

  private long reserve() {
    return 2 * maxBytes - log.waiting();
  }

  /** Whether the journal has nothing for which a message could have to wait. */
  boolean isIdle() {
    return journal.waiting() == 0 && !journal.isThrottled();
  }

  /** Whether the journal takes the writes of every stream, unless it is throttled. */
  boolean hasRoom() {
    return journal.waiting() < size();
  }

  /** Whether a stream that cannot go on waits for other servers, and not for this one. */
  boolean awaitsQuorum(Writer writer) {
    return writer.proposed.getAsLong() != NO_QUORUM
        && log.waiting() > journal.waiting()
        && hasRoom()
        && !isThrottled;
  }

  private boolean mayPropose(Writer writer, long bytes) {
    if (log.waiting() < maxBytes) {
      return true;
    }
    long own = writer.proposed.getAsLong();
    boolean fits = log.waiting() < overdrawnBytes() || bytes <= reserve() / 2;
    return own == NO_QUORUM || own + bytes <= MIN_SHARE || fits && own < reserve() / RESERVE_PART;
  }

  /** Whether a stream may write a message now, which it then does. */
  boolean admit(Writer writer, long bytes) {
    if (!mayPropose(writer, bytes)) {
      return false;
    }
    if (!writer.equals(lastWriter)) {
      competitionEnd = lastWriter == null ? competitionEnd : now + COMPETITION_NANOS;
      if (lastWriter != null && !lastWriter.account.equals(writer.account)) {
        accountCompetitionEnd = competitionEnd;
      }
      lastWriter = writer;
    }
    lastWrite = now;
    if (writer.proposed.getAsLong() != NO_QUORUM) {
      replicationEnd = now + OVERLAP_NANOS;
    }
    boolean hasRoom = hasRoom();
    if (!hasRoom && !mayOverdraw(writer) || isThrottled && !admitThrottled(writer, bytes)) {
      return false;
    }
    if (!hasRoom) {
      writer.account.overdraft.add(commits, bytes);
    }
    return true;
  }

  private boolean mayOverdraw(Writer writer) {
    return writer.inFlight.getAsLong() < Math.max(MIN_SHARE, size() / writers)
        && journal.waiting() < overdrawnBytes()
        && (now >= accountCompetitionEnd
            || writer.account.overdraft.in(commits) < size() / OVERDRAFT_PART);
  }

  private boolean admitThrottled(Writer writer, long bytes) {
    long left = THROTTLED_BYTES - throttledBytes;
    if (writer.throttled.in(throttling) + bytes > Math.min(THROTTLED_STREAM_BYTES, left / 8)
        || writer.account.throttled.in(throttling) > 3 * left) {
      return false;
    }
    writer.throttled.add(throttling, bytes);
    writer.account.throttled.add(throttling, bytes);
    throttledBytes += bytes;
    return true;
  }
}
