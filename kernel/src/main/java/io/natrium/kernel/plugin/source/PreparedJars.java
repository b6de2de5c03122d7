package io.natrium.kernel.plugin.source;

import java.io.IOException;
import java.net.URL;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.zip.CRC32;

/**
 * Copies of plugin jars that are on the class path as well. The JVM keeps classes of the class path
 * ready to run from one start to the next, and those of other class loaders not; so a plugin whose
 * jar still holds the same is taken from there. Nobody writes to the copies. Thread: any.
 */
public final class PreparedJars {

  /** System property with the folder of the copies, set by the start script. */
  private static final String FOLDER = "natrium.plugins.prepared";

  /** Size of the record at the end of a jar without a comment, and what it begins with. */
  private static final int END = 22;

  private static final int END_SIGNATURE = 0x06054b50;

  /** Where that record has the size of the jar's directory, which stands before it. */
  private static final int DIRECTORY_SIZE = 12;

  private PreparedJars() {}

  /** The copy of a jar, if there is one that holds the same. */
  public static Optional<Path> copyOf(Path jar) {
    String folder = System.getProperty(FOLDER);
    if (folder == null || folder.isEmpty()) {
      return Optional.empty();
    }
    Path copy = Path.of(folder).resolve(jar.getFileName());
    try {
      return Files.isRegularFile(copy)
              && Files.size(copy) == Files.size(jar)
              && checksum(directory(copy)) == checksum(directory(jar))
          ? Optional.of(copy)
          : Optional.empty();
    } catch (IOException unreadable) {
      return Optional.empty(); // who reads the jar itself will say what is wrong with it
    }
  }

  /** Whether something on the class path is in a copy. */
  public static boolean hold(URL resource) {
    String folder = System.getProperty(FOLDER);
    return folder != null
        && !folder.isEmpty()
        && resource.getPath().contains("/" + Path.of(folder).getFileName() + "/");
  }

  /** An interpreting JVM computes this many times faster than it compares the bytes. */
  private static long checksum(ByteBuffer bytes) {
    CRC32 checksum = new CRC32();
    checksum.update(bytes);
    return checksum.getValue();
  }

  /** Names, sizes and checksums of all that a jar holds; a hundredth of the jar itself. */
  private static ByteBuffer directory(Path jar) throws IOException {
    try (FileChannel file = FileChannel.open(jar)) {
      ByteBuffer end = last(file, END);
      int size = end.getInt(DIRECTORY_SIZE);
      if (end.getInt(0) != END_SIGNATURE || size < 0) {
        throw new IOException(jar + " has a comment, or is no jar");
      }
      return last(file, size + END);
    }
  }

  private static ByteBuffer last(FileChannel file, int size) throws IOException {
    ByteBuffer read = ByteBuffer.allocate(size).order(ByteOrder.LITTLE_ENDIAN);
    long begin = file.size() - size;
    if (begin < 0) {
      throw new IOException("it is too short");
    }
    while (read.hasRemaining() && file.read(read, begin + read.position()) >= 0) {
      // a read may bring less than there is
      continue;
    }
    return read.flip();
  }
}
