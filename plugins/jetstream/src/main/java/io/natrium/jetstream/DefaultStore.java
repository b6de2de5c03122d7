package io.natrium.jetstream;

import io.natrium.jetstream.time.Monotonic;
import io.natrium.shared.log.FailureText;
import io.natrium.shared.log.files.StoreShards;
import io.natrium.shared.log.tool.StoreBackup;
import io.natrium.spi.store.PrivateFiles;
import io.natrium.spi.store.SegmentFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The directory of a server without {@code store_dir}, which no other server may use meanwhile.
 * Blocks. Thread: one at a time.
 *
 * @param root stands for {@code store_dir}
 * @param isTemporary whether it ends with its server
 */
@NullMarked
record DefaultStore(Path root, StoreClaim claim, boolean isTemporary) {

  private static final Logger LOG = LoggerFactory.getLogger(DefaultStore.class);
  private static final String TEMPORARY = "natrium-store-";

  /** Exists only during a claim, so a temporary store that has it and no claim is abandoned. */
  private static final String IN_USE = "in-use";

  private static final int MAX_NAMED = 20;
  private static final long POLL_NANOS = 20_000_000;

  /** The store within a {@code store_dir}. */
  static Path storeIn(Path root) {
    return root.resolve("jetstream").resolve("natrium");
  }

  /** Whether a server has ever stored something under a {@code store_dir}. */
  static boolean hasStore(Path root) {
    try {
      Path store = storeIn(root);
      return Files.isDirectory(store)
          && (!StoreShards.existing(store).isEmpty() || StoreShards.written(store).size() > 1);
    } catch (IOException e) {
      LOG.debug("The store in {} cannot be read: {}", root, e.toString());
      return true;
    }
  }

  /** Makes an empty one, and deletes those of killed servers. */
  static DefaultStore temporary(Path parent) throws IOException {
    Path root = Files.createTempDirectory(Files.createDirectories(parent), TEMPORARY);
    SandboxFolder.deleteAbandoned(root, TEMPORARY, IN_USE, DefaultStore::storeIn);
    return claim(root, true, Duration.ZERO);
  }

  /**
   * Claims a directory, which is made if it is missing.
   *
   * @param patience for a predecessor, which gives up its port before its store
   */
  static DefaultStore claim(Path root, boolean isTemporary, Duration patience) throws IOException {
    Optional<StoreClaim> claim;
    try {
      createPrivate(root);
      long end = Monotonic.nanos() + patience.toNanos();
      for (claim = StoreClaim.take(root);
          claim.isEmpty() && Monotonic.nanos() - end < 0;
          claim = StoreClaim.take(root)) {
        LockSupport.parkNanos(POLL_NANOS);
      }
    } catch (IOException e) {
      throw new IOException(
          "JetStream cannot keep its store in %s: %s; set store_dir (-sd) to a writable directory"
              .formatted(root, FailureText.of(e)),
          e);
    }
    if (claim.isEmpty()) {
      throw new IOException(
          "The store %s is in use by another server; give each its own server_name or store_dir"
              .formatted(root));
    }
    DefaultStore store = new DefaultStore(root, claim.get(), isTemporary);
    try {
      if (isTemporary) {
        PrivateFiles.createDirectories(root.resolve(IN_USE));
      }
    } catch (IOException e) {
      store.release();
      throw e;
    }
    return store;
  }

  private static void createPrivate(Path directory) throws IOException {
    Path parent = directory.getParent();
    if (parent == null || Files.isDirectory(directory)) {
      return;
    }
    createPrivate(parent);
    PrivateFiles.createDirectories(directory);
    if (Files.isReadable(parent)) {
      SegmentFiles.forceDirectory(parent);
    }
  }

  /** A server that has got another name or port must not look as if it had lost its streams. */
  void nameNeighboursIfEmpty(Path temporary) {
    if (hasStore(root)) {
      return;
    }
    try (Stream<Path> beside = Files.list(root.resolve("..").normalize())) {
      List<Path> all = new ArrayList<>(beside.sorted().toList());
      all.addAll(FormerStores.in(temporary));
      List<Path> stores = all.stream().filter(DefaultStore::hasStore).toList();
      if (!stores.isEmpty()) {
        LOG.warn(
            "The store {} is empty. If one of the other stores is this server's, set store_dir to it: {}{}",
            root,
            stores.subList(0, Math.min(stores.size(), MAX_NAMED)),
            stores.size() > MAX_NAMED ? " and " + (stores.size() - MAX_NAMED) + " more" : "");
      }
    } catch (IOException e) {
      LOG.warn("The store {} is empty, and others cannot be listed: {}", root, FailureText.of(e));
    }
  }

  /** Leaves the directory for the next start. */
  void release() {
    try {
      if (isTemporary) {
        Files.deleteIfExists(root.resolve(IN_USE));
      }
    } catch (IOException e) {
      LOG.warn("Another server may delete the temporary store {}: {}", root, FailureText.of(e));
    }
    claim.close();
  }

  /** Gives the directory up at the end of its server. */
  void end() {
    claim.close();
    try {
      if (isTemporary) {
        StoreBackup.clear(root);
      }
    } catch (IOException e) {
      LOG.debug("The temporary store {} is left to the next server: {}", root, e.toString());
    }
  }
}
