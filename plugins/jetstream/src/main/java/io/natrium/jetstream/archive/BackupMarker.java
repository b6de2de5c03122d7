package io.natrium.jetstream.archive;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.jetstream.cold.Buckets;
import io.natrium.jetstream.cold.Lineage;
import io.natrium.shared.log.tool.StoreBackup;
import io.natrium.spi.store.SegmentFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The streams that have come with a store backup, until their logs say that they are copies. The
 * backup has an empty file, and the first start writes their prefixes into it. Thread: any.
 */
final class BackupMarker {
  private final Path file;
  private final Buckets buckets;
  private final Set<String> prefixes = ConcurrentHashMap.newKeySet();

  BackupMarker(Path store, Buckets buckets) {
    file = store.resolve(StoreBackup.MARKER);
    this.buckets = buckets;
  }

  /** Reads the file. If that fails, all streams that were found count as copies. Blocks. */
  synchronized void open(Set<String> found) throws IOException {
    if (!Files.notExists(file)) {
      prefixes.addAll(found);
      Set<String> listed = Set.copyOf(Files.readAllLines(file));
      prefixes.removeIf(prefix -> !listed.isEmpty() && !listed.contains(prefix));
      save(prefixes);
    }
  }

  boolean holds(Lineage lineage) {
    return prefixes.contains(lineage.prefix());
  }

  /** The log of a stream now says whether it is a copy. */
  CompletableFuture<Void> release(Lineage lineage) {
    return buckets.work(() -> remove(lineage.prefix())).thenRun(() -> {});
  }

  private synchronized boolean remove(String prefix) throws IOException {
    save(prefixes.stream().filter(other -> !other.equals(prefix)).toList());
    return prefixes.remove(prefix);
  }

  private void save(Collection<String> left) throws IOException {
    if (left.isEmpty()) {
      Files.deleteIfExists(file);
    } else {
      Disposals.replace(file, String.join("\n", left).getBytes(UTF_8));
    }
    SegmentFiles.forceDirectory(file.resolveSibling("."));
  }
}
