package io.natrium.jetstream;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The directory of a server without {@code store_dir}. Test suites start several such servers at a
 * time, and a store has one owner, so each takes the first of {@code nats}, {@code nats-2} and so
 * on that is free. Thread: one at a time.
 *
 * @param root stands for {@code store_dir}
 * @param claim locked while the server uses the directory
 */
record TemporaryStore(Path root, FileChannel claim) implements AutoCloseable {

  private static final String CLAIM = "natrium.lock";
  private static final String OWNER = "natrium.owner";

  /**
   * Claims a directory: the one that this server had before, as at a reload of the plugin, or else
   * the first free one. Blocks.
   *
   * @param server id of the server
   */
  static TemporaryStore claim(Path parent, String server) throws IOException {
    for (int number = former(parent, server); ; number++) {
      Path root = Files.createDirectories(root(parent, number));
      FileChannel claim = FileChannel.open(root.resolve(CLAIM), CREATE, WRITE);
      if (locks(claim)) {
        Files.writeString(root.resolve(OWNER), server);
        return new TemporaryStore(root, claim);
      }
      claim.close();
    }
  }

  private static int former(Path parent, String server) throws IOException {
    for (int number = 1; Files.exists(root(parent, number).resolve(OWNER)); number++) {
      if (Files.readString(root(parent, number).resolve(OWNER)).equals(server)) {
        return number;
      }
    }
    return 1;
  }

  private static Path root(Path parent, int number) {
    return parent.resolve(number == 1 ? "nats" : "nats-" + number);
  }

  private static boolean locks(FileChannel claim) throws IOException {
    try {
      return claim.tryLock() != null;
    } catch (OverlappingFileLockException inThisJvm) {
      return false;
    }
  }

  @Override
  public void close() {
    try {
      claim.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
