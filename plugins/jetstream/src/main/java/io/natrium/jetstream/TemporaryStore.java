package io.natrium.jetstream;

import io.natrium.shared.log.files.StoreOwner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The directory of a server without {@code store_dir}. Test suites start several such servers at a
 * time, and a store has one owner, so each takes the first of {@code nats}, {@code nats-2} and so
 * on that is free. Thread: one at a time.
 *
 * @param root stands for {@code store_dir}
 * @param claim locked while the server uses the directory
 */
record TemporaryStore(Path root, StoreClaim claim) implements AutoCloseable {

  private static final String OWNER = "natrium.owner";

  /**
   * Claims a directory: the one that this server had before, as at a reload of the plugin, or else
   * the first free one. Blocks.
   *
   * @param server id of the server
   */
  static TemporaryStore claim(Path parent, String server) throws IOException {
    for (int number = former(parent, server); ; number++) {
      Path root = root(parent, number);
      Optional<StoreClaim> claim = StoreClaim.take(root);
      if (claim.isEmpty()) {
        continue;
      }
      try {
        if (!isNamedByAnother(root)) {
          Files.writeString(root.resolve(OWNER), server);
          return new TemporaryStore(root, claim.get());
        }
      } catch (IOException e) {
        claim.get().close();
        throw e;
      }
      claim.get().close();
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

  /** Whether a running server has the directory as its {@code store_dir}, or has lost its claim. */
  private static boolean isNamedByAnother(Path root) throws IOException {
    Optional<StoreClaim> probe = StoreClaim.take(root.resolve("jetstream"));
    probe.ifPresent(StoreClaim::close);
    return probe.isEmpty() || StoreOwner.isTaken(root.resolve("jetstream").resolve("natrium"));
  }

  @Override
  public void close() {
    claim.close();
  }
}
