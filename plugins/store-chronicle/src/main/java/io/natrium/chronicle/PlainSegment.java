package io.natrium.chronicle;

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

  /** What one call writes at most: the JDK copies it to memory that it keeps for the thread. */
  private static final int SLICE = 256 << 10;

  private final FileChannel channel;
  private long end;

  /** Creates the file. Whoever takes the {@link #channel} closes it. */
  PlainSegment(Path file) throws IOException {
    channel = FileChannel.open(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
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
    for (int done = 0; done < length; ) {
      ByteBuffer slice = batch.slice(batch.position() + done, Math.min(SLICE, length - done));
      done += channel.write(slice, offset + done);
    }
    batch.position(batch.limit());
    end += length;
    return offset;
  }
}
