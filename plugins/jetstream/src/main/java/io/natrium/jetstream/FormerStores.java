package io.natrium.jetstream;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardCopyOption.COPY_ATTRIBUTES;
import static java.nio.file.StandardOpenOption.WRITE;

import io.natrium.shared.log.FailureText;
import io.natrium.shared.log.files.StoreOwner;
import io.natrium.shared.log.files.StoreShards;
import io.natrium.shared.log.tool.StoreBackup;
import io.natrium.spi.store.PrivateFiles;
import io.natrium.spi.store.SegmentFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.AtomicMoveNotSupportedException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.UserPrincipal;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes over the store that a release up to 0.7.0 has left in {@code nats}, {@code nats-2} and so
 * on in the temporary directory. A server does that only at its first start, which ends when its
 * directory has the folder {@code jetstream}. After an interruption, the next start goes on.
 * Blocks. Thread: one at a time.
 */
@NullMarked
final class FormerStores {

  private static final Logger LOG = LoggerFactory.getLogger(FormerStores.class);

  /**
   * Marks a directory that a server got without {@code store_dir}. It has the ID of that server, or
   * {@link #MOVING} and the directory to which the store is on its way.
   */
  private static final String MARK = "natrium.owner";

  private static final String MOVING = "moving to ";

  private final Path root;
  private final Path target;

  /** Becomes {@link #target}. A store in it is whole. */
  private final Path staging;

  private final List<StoreClaim> claims = new ArrayList<>();

  /** The caller has claimed the directory that is to get the store. */
  FormerStores(Path root) {
    this.root = root;
    target = root.resolve("jetstream");
    staging = root.resolve("takeover");
  }

  /** The directories that may have such a store, whoever owns them. */
  static List<Path> in(Path temporary) throws IOException {
    List<Path> all = new ArrayList<>();
    if (Files.isDirectory(temporary) && Files.isReadable(temporary)) {
      try (DirectoryStream<Path> found = Files.newDirectoryStream(temporary, "nats{,-[0-9]*}")) {
        found.forEach(all::add);
      }
    }
    all.sort(null);
    return all;
  }

  /** Keeps other servers from taking over a directory that one has as its {@code store_dir}. */
  static void reserve(Path storeDir) {
    try {
      if (Files.exists(storeDir.resolve(MARK))) {
        Files.delete(storeDir.resolve(MARK));
      }
    } catch (IOException e) {
      LOG.warn("A server without store_dir may take over {}: {}", storeDir, FailureText.of(e));
    }
  }

  /**
   * Moves the store here, if this is the first start and there is one.
   *
   * @throws IOException also if it may be another server's
   */
  void takeOver(Path temporary, boolean isClustered) throws IOException {
    if (Files.exists(target)) {
      return;
    }
    try {
      if (Files.exists(staging.resolve("natrium"))) {
        publish();
        return;
      }
      List<Path> idle = idle(temporary);
      List<Path> stores = idle.stream().filter(DefaultStore::hasStore).toList();
      if (stores.isEmpty()) {
        PrivateFiles.createDirectory(target);
      } else if (idle.size() > 1 || !isClustered && isOfCluster(stores.get(0))) {
        throw new IOException(
            ("An earlier release has left streams in %s, and they may be another server's. Run"
                    + " \"mkdir %s\". If a store is this server's, move its folder"
                    + " jetstream/natrium into that directory. Or set store_dir")
                .formatted(stores, target));
      } else {
        move(stores.get(0));
      }
    } finally {
      claims.forEach(StoreClaim::close);
      claims.clear();
    }
  }

  private static boolean isOfCluster(Path former) {
    return Files.exists(StoreShards.meta(DefaultStore.storeIn(former)));
  }

  /**
   * Claims the directories of this user's stopped servers. One without a store counts too: its
   * server may be this one.
   */
  private List<Path> idle(Path temporary) throws IOException {
    List<Path> idle = new ArrayList<>();
    for (Path former : in(temporary)) {
      if (!Files.isRegularFile(former.resolve(MARK), NOFOLLOW_LINKS)
          || !isOwn(former)
          || !claim(former)
          || !claim(former.resolve("jetstream"))
          || StoreOwner.isTaken(DefaultStore.storeIn(former))) {
        continue;
      }
      String mark = Files.readString(former.resolve(MARK));
      if (mark.equals(MOVING + root)) {
        return List.of(former);
      } else if (!mark.startsWith(MOVING)) {
        idle.add(former);
      }
    }
    return idle;
  }

  private boolean claim(Path directory) throws IOException {
    Optional<StoreClaim> claim = StoreClaim.take(directory);
    claim.ifPresent(claims::add);
    return claim.isPresent();
  }

  private boolean isOwn(Path former) throws IOException {
    Path probe = Files.createTempFile(root, "user", "");
    UserPrincipal user = Files.getOwner(probe);
    Files.delete(probe);
    Path store = DefaultStore.storeIn(former);
    for (Path path : List.of(former, former.resolve(MARK), former.resolve("jetstream"), store)) {
      if (Files.exists(path, NOFOLLOW_LINKS)
          && !Files.getOwner(path, NOFOLLOW_LINKS).equals(user)) {
        return false;
      }
    }
    return true;
  }

  /** The streams of nats-server lie beside the store, and stay there. */
  private void move(Path former) throws IOException {
    Path from = DefaultStore.storeIn(former);
    Path to = PrivateFiles.createDirectories(staging).resolve("natrium");
    LOG.info("Taking over the store that an earlier release has left in {}", former);
    force(Files.writeString(former.resolve(MARK), MOVING + root));
    try {
      Files.move(from, to, ATOMIC_MOVE);
      publish();
    } catch (AtomicMoveNotSupportedException otherFileSystem) {
      Files.move(copy(from), to, ATOMIC_MOVE);
      publish();
      // An earlier release must not find half a store.
      Path copied = Files.createTempDirectory(former, "moved");
      Files.move(from, copied.resolve("natrium"), ATOMIC_MOVE);
      StoreBackup.clear(copied);
    }
    Files.delete(former.resolve(MARK));
  }

  private Path copy(Path store) throws IOException {
    Path copy = root.resolve("takeover-copy");
    discard(copy);
    try (Stream<Path> all = Files.walk(store)) {
      List<Path> copied = new ArrayList<>();
      for (Path each : all.toList()) {
        copied.add(
            Files.copy(
                each, copy.resolve(store.relativize(each)), COPY_ATTRIBUTES, NOFOLLOW_LINKS));
      }
      for (Path each : copied) {
        force(each);
      }
      return copy;
    } catch (IOException e) {
      discard(copy);
      throw new IOException(
          "The store %s cannot be copied to %s: %s; fix that and start again, or set store_dir"
              .formatted(store, root, FailureText.of(e)),
          e);
    }
  }

  private static void discard(Path copy) throws IOException {
    if (Files.exists(copy, NOFOLLOW_LINKS)) {
      StoreBackup.clear(copy);
    }
  }

  private static void force(Path path) throws IOException {
    if (Files.isDirectory(path, NOFOLLOW_LINKS)) {
      SegmentFiles.forceDirectory(path);
    } else if (Files.isRegularFile(path, NOFOLLOW_LINKS)) {
      try (FileChannel file = FileChannel.open(path, WRITE)) {
        file.force(true);
      }
    }
  }

  private void publish() throws IOException {
    force(staging);
    Files.move(staging, target, ATOMIC_MOVE);
    force(root);
  }
}
