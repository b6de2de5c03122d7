package io.natrium.jetstream.ingest;

import io.natrium.jetstream.config.Discard;
import io.natrium.jetstream.config.Storage;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.index.DuplicateWindow;
import io.natrium.jetstream.index.SubjectIndex;
import io.natrium.jetstream.ingest.HeapBudget.Claim;
import io.natrium.jetstream.messages.StreamMessages;
import io.natrium.spi.session.Message;

/**
 * The share of one stream in the {@link HeapBudget}, and whether a publish fits into it. Owner: the
 * shard.
 */
public final class StreamHeap {

  /** Bytes of a message in the index and in a memory log, at most, beside what the limits count. */
  private static final int OVERHEAD = 48;

  /** Bytes up to which a duplicate window is not to blame for a full heap. */
  private static final long MIN_FULL_WINDOW = 64 << 10;

  private final HeapBudget budget;
  private final StreamMessages messages;
  private final SubjectIndex subjects;
  private final InFlight inFlight;
  private final DuplicateWindow ids;

  /** Bytes of the timers and caches of the stream at the last {@link #count}. */
  private long others;

  private long counted;

  StreamHeap(HeapBudget budget, StreamMessages messages, InFlight inFlight, DuplicateWindow ids) {
    this.budget = budget;
    this.messages = messages;
    this.inFlight = inFlight;
    this.ids = ids;
    subjects = messages.subjects();
  }

  /** Brings the budget up to date. */
  public void count(long timersAndCaches) {
    others = timersAndCaches;
    counted = budget.follow(counted, bytes());
  }

  /** The stream is deleted. */
  public void release() {
    counted = budget.follow(counted, 0);
  }

  private long bytes() {
    return messages.memory() + ids.memory() + inFlight.memory() + others;
  }

  /** See {@link HeapBudget#admitsReplicated}. */
  public boolean admitsReplicated() {
    return budget.admitsReplicated(counted);
  }

  /**
   * Whether a message may be stored. One that takes the place of another always may.
   *
   * @param batch the messages before it in its atomic batch
   */
  boolean admits(StreamConfig config, Message message, PublishHeaders headers, BatchCheck batch) {
    int length = message.subjectLength();
    boolean isInMemory = config.storage() == Storage.MEMORY;
    long size = messages.size(message);
    long more = bytes() - counted + (long) OVERHEAD * (1 + inFlight.count() + batch.count());
    more += isInMemory ? size + inFlight.bytes() + batch.bytes() : 0;
    if (config.maxMsgsPerSubject() != 1) {
      more += subjects.growthByHistory(1L + inFlight.count() + batch.count());
    }
    long growth = SubjectIndex.growth(length);
    if (budget.admits(Claim.PUBLISH, config.storage(), counted, more + growth)) {
      return true;
    }
    int subject = subjects.find(message.buffer(), message.subjectOffset(), length);
    boolean isKnown = subject != SubjectIndex.NONE;
    boolean isOverwrite =
        isKnown && (config.maxMsgsPerSubject() > 0 || headers.has(PublishHeader.ROLLUP));
    boolean displaces = displaces(config, size);
    if (isKnown
        && !headers.has(PublishHeader.MSG_ID)
        && (isOverwrite
                && replaces(config, subject, headers)
                && (!isInMemory || size <= messages.queries().oldestSize(subject))
            || displaces && (!isInMemory || isAtMaxBytes(config, size)))) {
      return true;
    }
    return budget.admits(
        isOverwrite || displaces ? Claim.OVERWRITE : Claim.PUBLISH,
        config.storage(),
        counted,
        isKnown ? more : more + growth);
  }

  /**
   * Whether the duplicate window takes most of the stream's heap and may not grow. It says so a
   * little before {@link #admits} would, which leaves room for messages without an id.
   */
  boolean isFullOfIds(Storage storage) {
    long all = bytes();
    return ids.isFull()
        || ids.memory() > Math.max(all / 2, MIN_FULL_WINDOW)
            && !budget.admits(Claim.PUBLISH, storage, counted, all - counted + all / 64);
  }

  /** Whether a message removes an older one of its subject. */
  private boolean replaces(StreamConfig config, int subject, PublishHeaders headers) {
    return headers.has(PublishHeader.ROLLUP) && config.allowRollupHdrs()
        || config.maxMsgsPerSubject() > 0
            && subjects.count(subject) + subjects.flights(subject) >= config.maxMsgsPerSubject();
  }

  /** Whether a message removes the oldest one of the stream. */
  private boolean displaces(StreamConfig config, long size) {
    return config.discard() == Discard.OLD
        && (config.maxMsgs() > 0 && messages.count() >= config.maxMsgs()
            || isAtMaxBytes(config, size));
  }

  private boolean isAtMaxBytes(StreamConfig config, long size) {
    return config.maxBytes() > 0 && messages.bytes() + size > config.maxBytes();
  }
}
