package io.natrium.shared.log.loss;

import io.natrium.shared.log.chunk.Bytes;
import io.natrium.spi.store.PrivateFiles;
import io.natrium.spi.store.SegmentFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.zip.CRC32C;

/**
 * A small file that is replaced as a whole: a length, a CRC32C and the content. Blocks. Thread: one
 * at a time.
 */
record CheckedFile(Path path) {

  private static final int HEADER = 8;

  static byte[] seal(Bytes content) {
    int length = content.position();
    return ByteBuffer.allocate(HEADER + length)
        .putInt(length)
        .putInt(checksum(content.array(), 0, length))
        .put(content.array(), 0, length)
        .array();
  }

  /** The content, or empty if it is damaged. Bytes behind it are ignored. */
  static Optional<Bytes> open(byte[] sealed) {
    ByteBuffer from = ByteBuffer.wrap(sealed);
    int length = sealed.length < HEADER ? 0 : from.getInt();
    boolean isIntact =
        length > 0
            && length <= sealed.length - HEADER
            && from.getInt() == checksum(sealed, HEADER, length);
    return isIntact ? Optional.of(new Bytes(sealed, HEADER)) : Optional.empty();
  }

  private static int checksum(byte[] bytes, int at, int length) {
    CRC32C crc = new CRC32C();
    crc.update(bytes, at, length);
    return (int) crc.getValue();
  }

  boolean isAbsent() {
    return Files.notExists(path);
  }

  /** The content, or empty if the file is absent or damaged. */
  Optional<Bytes> read() throws IOException {
    return isAbsent() ? Optional.empty() : open(Files.readAllBytes(path));
  }

  void write(Bytes content) throws IOException {
    Path draft = path.resolveSibling(path.getFileName() + ".new");
    Files.deleteIfExists(draft);
    PrivateFiles.write(
        draft, seal(content), StandardOpenOption.CREATE_NEW, StandardOpenOption.SYNC);
    Files.move(draft, path, StandardCopyOption.ATOMIC_MOVE);
    SegmentFiles.forceDirectory(path.resolveSibling("."));
  }

  static void putNumbers(Bytes to, Map<Long, Long> byStream) {
    to.put(byStream.size());
    for (Map.Entry<Long, Long> each : byStream.entrySet()) {
      to.put(each.getKey()).put(each.getValue());
    }
  }

  static Map<Long, Long> getNumbers(Bytes from) {
    Map<Long, Long> byStream = new TreeMap<>();
    for (int left = from.getInt(); left > 0; left--) {
      byStream.put(from.get(), from.get());
    }
    return byStream;
  }

  static void putSequences(Bytes to, Map<Long, Sequences> byStream) {
    to.put(byStream.size());
    byStream.forEach(
        (stream, sequences) -> {
          to.put(stream).put(sequences.rangeCount());
          sequences.forEach((first, last) -> to.put(first).put(last));
        });
  }

  static Map<Long, Sequences> getSequences(Bytes from) {
    Map<Long, Sequences> byStream = new TreeMap<>();
    for (int left = from.getInt(); left > 0; left--) {
      Sequences sequences = new Sequences();
      byStream.put(from.get(), sequences);
      getNumbers(from).forEach(sequences::add);
    }
    return byStream;
  }
}
