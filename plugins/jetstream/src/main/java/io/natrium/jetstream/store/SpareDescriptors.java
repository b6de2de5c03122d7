package io.natrium.jetstream.store;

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
  private static final int RESERVED = 16;

  /** How many are freed for one more try. To begin a segment takes several at once. */
  private static final int FREED = 8;

  /** Opening this takes a descriptor and no disk. Windows has no limit that connections share. */
  private static final Path NULL_DEVICE = Path.of("/dev/null");

  private interface Call {
    long run() throws IOException;
  }

  // guarded by this
  private final ArrayDeque<FileChannel> spare = new ArrayDeque<>();
  private boolean isClosed;

  private SpareDescriptors(Journal journal) {
    super(journal);
    refill();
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
    refill();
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

  /** Repeats a failed call if the process is out of descriptors; else throws the failure. */
  private long repeat(IOException failure, Call call) throws IOException {
    if (!free()) {
      throw failure;
    }
    try {
      return call.run();
    } finally {
      refill();
    }
  }

  /** The text of the error depends on the locale, so another open has to tell the cause. */
  private synchronized boolean free() throws IOException {
    if (spare.isEmpty() || take()) {
      trim(RESERVED);
      return false;
    }
    trim(Math.max(0, spare.size() - FREED));
    return true;
  }

  private void trim(int size) throws IOException {
    while (spare.size() > size) {
      spare.pop().close();
    }
  }

  private synchronized void refill() {
    boolean isAvailable = !isClosed;
    while (isAvailable && spare.size() < RESERVED) {
      isAvailable = take();
    }
  }

  private boolean take() {
    try {
      spare.push(FileChannel.open(NULL_DEVICE));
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
