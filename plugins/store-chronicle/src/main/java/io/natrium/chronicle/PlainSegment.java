package io.natrium.chronicle;

import io.natrium.spi.store.PrivateFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * A segment that holds nothing but batches, as those of the journal {@code file} do. It takes the
 * first writes of a process, which would otherwise wait up to a second for the library. Owner: that
 * of the journal.
 */
final class PlainSegment {

  private final FileChannel channel;
  private final BatchWrites writes;
  private long end;

  /** Creates the file. Whoever takes the {@link #channel} closes it. */
  PlainSegment(Path file) throws IOException {
    channel = PrivateFiles.open(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
    writes = new BatchWrites(channel::write);
  }

  FileChannel channel() {
    return channel;
  }

  /** Where the last batch ends. */
  long end() {
    return end;
  }

  /** Appends a batch and returns its offset. The next batch overwrites one that has failed. */
  long append(ByteBuffer batch) throws IOException {
    long offset = end;
    int length = batch.remaining();
    writes.write(batch, offset);
    end += length;
    return offset;
  }
}
