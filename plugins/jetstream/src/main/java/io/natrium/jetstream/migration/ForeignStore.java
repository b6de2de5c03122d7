package io.natrium.jetstream.migration;

import io.natrium.jetstream.meta.StreamId;
import io.natrium.jetstream.options.ForeignStorePolicy;
import io.natrium.jetstream.options.JetStreamOptions;
import io.natrium.shared.log.encryption.Encryption;
import io.natrium.shared.log.tool.StoreBackup;
import io.natrium.spi.store.PrivateFiles;
import io.natrium.spi.store.SegmentFiles;
import io.natrium.spi.wire.Quoted;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The streams that nats-server has left in a server's {@code store_dir}. A server that started
 * empty beside them would look healthy, and its clients would begin a second history of each.
 * Immutable; its methods block.
 */
public final class ForeignStore {

  private static final Logger LOG = LoggerFactory.getLogger(ForeignStore.class);
  private static final int MAX_NAMES = 20;
  private static final String IGNORE =
      "To start without them, set jetstream { nats_server_store: ignore }";

  private final Path store;
  private final Path root;
  private final List<StreamFolder> streams;

  private ForeignStore(Path root, Path store, List<StreamFolder> streams) {
    this.store = store;
    this.streams = streams;
    this.root = root;
  }

  /**
   * Applies {@code nats_server_store}, before the server opens its own store.
   *
   * @param root the folder {@code jetstream} of nats-server. One that is not the store's is its
   *     default, which refuses no start, because test suites leave streams there
   * @param store Natrium's, which need not exist
   * @param isLocked whether this server has the directory to itself
   * @return empty if nats-server has left no streams
   * @throws IOException if JetStream must not start
   */
  public static Optional<ForeignStore> admit(
      Path root, Path store, JetStreamOptions options, boolean isLocked) throws IOException {
    ForeignStorePolicy policy = options.foreignStore();
    boolean mayStart =
        policy == ForeignStorePolicy.IGNORE
            || (policy == ForeignStorePolicy.REFUSE && !root.equals(store.getParent()))
            || hasFiles(store);
    List<StreamFolder> streams;
    try {
      streams = Files.isDirectory(root) ? StreamFolder.all(root) : List.of();
    } catch (IOException e) {
      String doubt = root + " may have streams of nats-server: " + StoreImport.reason(e);
      if (!mayStart) {
        throw new IOException(doubt + ". Let this user read them. " + IGNORE, e);
      }
      LOG.warn("{}", doubt);
      return Optional.empty();
    }
    if (streams.isEmpty()) {
      return Optional.empty();
    }
    ForeignStore found = new ForeignStore(root.toAbsolutePath(), store.toAbsolutePath(), streams);
    if (!mayStart) {
      found.requireImportable(options, isLocked);
      found.importStreams();
    }
    return Optional.of(found);
  }

  private static boolean hasFiles(Path store) throws IOException {
    if (!Files.isDirectory(store)) {
      return false;
    }
    try (Stream<Path> files = Files.list(store)) {
      return files.findAny().isPresent();
    }
  }

  private void requireImportable(JetStreamOptions options, boolean isLocked) throws IOException {
    String migrate = ", so start nats-server again and move them with \"natrium migrate\"";
    if (options.cluster().isClustered() || StreamFolder.isOfCluster(root)) {
      throw refusal("A member of a cluster cannot import them" + migrate);
    } else if (options.encryption().isOn()
        || streams.stream().anyMatch(StreamFolder::isEncrypted)) {
      throw refusal("A server with encryption cannot import them" + migrate);
    } else if (options.foreignStore() != ForeignStorePolicy.IMPORT) {
      throw refusal(
          "To copy them, set jetstream { nats_server_store: import }, or run \"natrium import-store %s\""
              .formatted(root.getParent()));
    } else if (!isLocked) {
      throw refusal(
          "An import needs max_file_store above 0, and a writable directory that no other server uses");
    }
  }

  private IOException refusal(String remedy) {
    return new IOException(
        "%s has streams of nats-server (%s). %s. %s"
            .formatted(root, names(streams), remedy, IGNORE));
  }

  private void importStreams() throws IOException {
    // Only the holder of the lock writes here, so anything in it is from an interrupted start.
    Path staging = store.resolveSibling(".natrium-import");
    if (Files.exists(staging)) {
      StoreBackup.clear(staging);
    }
    LOG.info("Importing the streams of nats-server in {}", root);
    Path copy = PrivateFiles.createDirectory(staging).resolve("natrium");
    try {
      new StoreImport(root, false, ForeignStore::logImported).copyTo(copy, Encryption.NONE);
      Files.move(copy, store, StandardCopyOption.ATOMIC_MOVE);
      SegmentFiles.forceDirectory(store.getParent());
    } finally {
      StoreBackup.clear(staging);
    }
  }

  private static void logImported(String line) {
    if (line.contains(StreamImport.WARNING)) {
      LOG.warn("Imported {}", line);
    } else {
      LOG.info("Imported {}", line);
    }
  }

  /**
   * Warns of the streams that the server does not continue. An import keeps the creation time.
   *
   * @param created when the server's stream was created; empty if it has none of that name
   */
  public void compare(Function<StreamId, Optional<Instant>> created) {
    List<StreamFolder> missing = new ArrayList<>();
    List<StreamFolder> recreated = new ArrayList<>();
    List<StreamFolder> changed = new ArrayList<>();
    for (StreamFolder folder : streams) {
      Optional<Instant> ours = created.apply(new StreamId(folder.account(), folder.name()));
      if (ours.isEmpty()) {
        missing.add(folder);
      } else if (!wasCreatedAt(folder, ours.get())) {
        recreated.add(folder);
      } else if (hasNewerBlocks(folder)) {
        changed.add(folder);
      }
    }
    warn("are not served", missing);
    warn("were created again, so their messages may be missing", recreated);
    warn("were written to after the import, so their newest messages may be missing", changed);
  }

  /**
   * As after a rollback to nats-server. The import writes the file {@code STORE}, which rarely
   * changes.
   */
  private boolean hasNewerBlocks(StreamFolder folder) {
    try {
      FileTime imported = Files.getLastModifiedTime(store.resolve("STORE"));
      for (Path file : folder.files().values()) {
        if (file.toString().endsWith(".blk")
            && Files.getLastModifiedTime(file).compareTo(imported) > 0) {
          return true;
        }
      }
    } catch (IOException e) {
      LOG.warn(
          "The files of {} cannot be compared with their import: {}",
          Quoted.of(folder.toString()),
          e.toString());
    }
    return false;
  }

  private static boolean wasCreatedAt(StreamFolder folder, Instant time) {
    try {
      return folder.created().equals(time);
    } catch (IOException e) {
      LOG.debug("{} cannot have been imported: {}", folder, e.toString());
      return false;
    }
  }

  private void warn(String fate, List<StreamFolder> affected) {
    if (!affected.isEmpty()) {
      LOG.warn(
          "Streams of nats-server in {} {}: {}. Recover them with \"natrium migrate\", or with"
              + " \"natrium import-store\" into a new store_dir; or delete their folders",
          root,
          fate,
          names(affected));
    }
  }

  private static String names(List<StreamFolder> folders) {
    String rest =
        folders.size() > MAX_NAMES ? " and " + (folders.size() - MAX_NAMES) + " more" : "";
    return folders.stream()
        .limit(MAX_NAMES)
        .map(folder -> Quoted.of(folder.toString()))
        .collect(Collectors.joining(", ", "", rest));
  }
}
