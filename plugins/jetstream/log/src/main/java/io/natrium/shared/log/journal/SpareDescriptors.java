package io.natrium.shared.log.journal;

import io.natrium.spi.store.Journal;
import io.natrium.spi.store.JournalProvider;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A journal that holds some file descriptors in reserve. When connections have taken all others, it
 * frees these and repeats the call that has failed. Threads: as {@link Journal} says.
 */
final class SpareDescriptors extends ForwardingJournal {

  private static final Logger LOG = LoggerFactory.getLogger("natrium.jetstream");
  private static final int RESERVED = 32;

  /** How many are freed for one more try. To begin a segment takes several at once. */
  private static final int FREED = 8;

  /** Opening this takes a descriptor and no disk. Windows has no limit that connections share. */
  private static final Path NULL_DEVICE = Path.of("/dev/null");

  private interface Call {
    long run() throws IOException;
  }

  // guarded by this
  private final ArrayDeque<FileChannel> spare = new ArrayDeque<>();
  private boolean isReserving;
  private boolean isClosed;

  private SpareDescriptors(Journal journal) throws IOException {
    super(journal);
    reserve();
  }

  /** Opens a journal, with a reserve where the system needs one. */
  static Journal open(JournalProvider journals, Path directory, long segmentSize)
      throws IOException {
    Journal journal = journals.open(directory, segmentSize);
    return Files.exists(NULL_DEVICE) ? new SpareDescriptors(journal) : journal;
  }

  @Override
  public long append(ByteBuffer batch) throws IOException {
    int position = batch.position();
    int limit = batch.limit();
    try {
      return super.append(batch);
    } catch (IOException e) {
      return repeat(e, () -> super.append(batch.limit(limit).position(position)));
    }
  }

  @Override
  public void roll() throws IOException {
    try {
      super.roll();
    } catch (IOException e) {
      repeat(
          e,
          () -> {
            super.roll();
            return 0;
          });
    }
    reserve();
  }

  @Override
  public int read(long position, ByteBuffer into) throws IOException {
    int start = into.position();
    try {
      return super.read(position, into);
    } catch (IOException e) {
      return (int) repeat(e, () -> super.read(position, into.position(start)));
    }
  }

  @Override
  public void overwrite(long position, ByteBuffer with) throws IOException {
    int start = with.position();
    try {
      super.overwrite(position, with);
    } catch (IOException e) {
      repeat(
          e,
          () -> {
            super.overwrite(position, with.position(start));
            return 0;
          });
    }
  }

  /**
   * Repeats a failed call while the process is out of descriptors and the reserve lasts; else
   * throws the failure. A listener may accept connections with those that were just freed.
   */
  private long repeat(IOException failure, Call call) throws IOException {
    IOException last = failure;
    try {
      for (int tries = 0; tries < RESERVED / FREED && free(); tries++) {
        try {
          return call.run();
        } catch (IOException e) {
          last = e;
        }
      }
      throw last;
    } finally {
      refill();
    }
  }

  /**
   * Frees descriptors if they are scarce. The text of the error depends on the locale, so other
   * opens have to tell the cause.
   */
  private synchronized boolean free() throws IOException {
    int held = spare.size();
    boolean isScarce = !fillTo(held + FREED);
    trim(isScarce ? Math.max(0, held - FREED) : held);
    return isScarce && held > 0;
  }

  private void trim(int size) throws IOException {
    while (spare.size() > size) {
      spare.pop().close();
    }
  }

  /** A journal that opens during a shortage goes without a reserve, or it would take the rest. */
  private synchronized void reserve() throws IOException {
    if (!isReserving && !isClosed) {
      isReserving = fillTo(2 * RESERVED);
      trim(isReserving ? RESERVED : 0);
    }
    refill();
  }

  private synchronized void refill() {
    if (isReserving && !isClosed) {
      fillTo(RESERVED);
    }
  }

  private boolean fillTo(int size) {
    try {
      while (spare.size() < size) {
        spare.push(FileChannel.open(NULL_DEVICE));
      }
      return true;
    } catch (IOException e) {
      LOG.debug("No spare file descriptor: {}", e.toString());
      return false;
    }
  }

  @Override
  public void close() throws IOException {
    try {
      super.close();
    } finally {
      synchronized (this) {
        isClosed = true;
        trim(0);
      }
    }
  }
}
