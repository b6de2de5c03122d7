package io.natrium.chronicle;

import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import net.openhft.chronicle.wire.Wires;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Reads a file of a stream's queue without mapping it, so that a failed read is an error. Belongs
 * to one thread.
 */
@NullMarked
final class DocumentScan implements Closeable {
  /** Below what a tailer with the library's default block size can read. */
  static final int MAX_DOCUMENT = 15 << 20;

  /** What follows the last intact document. */
  enum Ending {
    /** Nothing yet. */
    OPEN,
    /** The mark at which tailers go on to the next file. */
    ROLLED,
    /** Damage, or a document of another program. */
    UNKNOWN
  }

  private final InputStream in;
  private long end;
  private long documents;
  private Ending ending = Ending.OPEN;

  DocumentScan(Path file) throws IOException {
    in = new BufferedInputStream(Files.newInputStream(file), 64 << 10);
  }

  /** The next document; null at the {@link #ending}. */
  @Nullable Document next() throws IOException {
    while (true) {
      int header =
          ByteBuffer.wrap(Arrays.copyOf(in.readNBytes(Integer.BYTES), Integer.BYTES))
              .order(ByteOrder.LITTLE_ENDIAN)
              .getInt();
      if (header == Wires.END_OF_DATA) {
        return stop(Ending.ROLLED);
      } else if (header == Wires.NOT_INITIALIZED || end == 0 && header == Wires.NOT_COMPLETE) {
        return stop(Ending.OPEN);
      }
      int length = Wires.lengthOf(header);
      if (!Wires.isReady(header) || length > MAX_DOCUMENT) {
        return stop(Ending.UNKNOWN);
      }
      Document document = Document.decode(in.readNBytes(length));
      // The library's header and indexes come first.
      if (document == null && (documents > 0 || Wires.isData(header))) {
        return stop(Ending.UNKNOWN);
      }
      end += Integer.BYTES + length + in.readNBytes(-length & 3).length;
      if (document != null) {
        documents++;
        return document;
      }
    }
  }

  private @Nullable Document stop(Ending found) {
    ending = found;
    return null;
  }

  /** Where the last intact document ends; 0 if the file lacks even the library's header. */
  long end() {
    return end;
  }

  Ending ending() {
    return ending;
  }

  @Override
  public void close() throws IOException {
    in.close();
  }
}
