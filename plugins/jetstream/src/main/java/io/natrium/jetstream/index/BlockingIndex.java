package io.natrium.jetstream.index;

import io.natrium.shared.log.ApplyError;
import io.natrium.shared.log.SealedChunk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongConsumer;
import java.util.function.LongPredicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The view of an index for apply and recovery, which cannot be put off. It reads paged-out entries
 * on the calling thread, so all streams of the shard wait. An architecture rule keeps other code
 * from reaching it. Owner: the shard.
 */
@NullMarked
public final class BlockingIndex {

  private static final Logger LOG = LoggerFactory.getLogger(BlockingIndex.class);

  /** A record cannot be applied without the entries, so the shard stops after 30 s of retries. */
  private static final int MAX_RETRIES = 600;

  private static final long RETRY_DELAY = TimeUnit.MILLISECONDS.toNanos(50);

  private final IndexPages pages;
  private final MessageIndex index;
  private final BlockList blocks;
  private final Cursor cursor = new Cursor();

  public BlockingIndex(IndexPages pages) {
    this.pages = pages;
    index = pages.index();
    blocks = index.blocks();
  }

  /** Makes the entries around a sequence resident, or throws an {@link ApplyError}. */
  public void pageIn(long sequence) {
    PagedBlock paged = pages.paged(sequence);
    for (int retries = 0; paged != null; retries++) {
      try {
        pages.pageInBlocking(paged);
        return;
      } catch (IOException e) {
        if (retries == MAX_RETRIES) {
          throw new ApplyError(paged.toString(), new UncheckedIOException(e));
        }
        LockSupport.parkNanos(RETRY_DELAY); // the journal logs the cause, and fails health
      }
    }
  }

  private boolean tryPageIn(PagedBlock paged) {
    try {
      pages.pageInBlocking(paged);
      return true;
    } catch (IOException e) {
      LOG.debug("Cannot read {}", paged, e); // the log has reported the cause
      return false;
    }
  }

  /** Looks a message up; false if it is not there. */
  public boolean get(long sequence, MessageIndex.Entry into) {
    pageIn(sequence);
    return index.get(sequence, into) == Lookup.FOUND;
  }

  /** Whether a message is there. */
  public boolean contains(long sequence) {
    return sequence > 0 && nextSequence(sequence) == sequence;
  }

  /** Looks for the first message from a sequence on; false if there is none. */
  public boolean next(long from, MessageIndex.Entry into) {
    Lookup result = index.next(from, into);
    while (result == Lookup.PENDING) {
      pageIn(into.sequence);
      result = index.next(into.sequence, into);
    }
    return result == Lookup.FOUND;
  }

  /** The first message from a sequence on, 0 if there is none. */
  public long nextSequence(long from) {
    Lookup result = index.nextSequence(from, cursor);
    while (result == Lookup.PENDING) {
      pageIn(cursor.sequence);
      result = index.nextSequence(cursor.sequence, cursor);
    }
    return result == Lookup.FOUND ? cursor.sequence : 0;
  }

  /** Gives a message another position, if it is there. */
  public void move(long sequence, long position) {
    pageIn(sequence);
    index.move(sequence, position);
  }

  /** Brings what was restored into order. */
  public void order() {
    index.order(this::pageIn);
  }

  /** Passes the sequences of the messages at chosen positions, ascending. */
  public void sequencesAt(LongPredicate positions, LongConsumer each) {
    for (int number = blocks.start(); number <= blocks.end(); number++) {
      if (blocks.get(number) instanceof PagedBlock paged) {
        SealedChunk chunk = paged.chunk;
        if (IntStream.range(0, chunk.descriptor().count())
                .noneMatch(ordinal -> positions.test(chunk.position(ordinal, 0)))
            || !tryPageIn(paged)) {
          continue;
        }
        number = blocks.find(paged.first());
      }
      Block block = blocks.get(number);
      for (int at = 0; at < block.count(); at++) {
        if (block.isLive(at) && positions.test(block.value(Block.POSITION, at))) {
          each.accept(block.sequence(at));
        }
      }
    }
  }
}
