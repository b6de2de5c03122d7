package io.natrium.jetstream.migration;

import io.natrium.jetstream.archive.Manifest;
import io.natrium.jetstream.cold.Buckets;
import io.natrium.jetstream.cold.ChunkObject;
import io.natrium.jetstream.cold.ChunkState;
import io.natrium.jetstream.cold.DamagedObjectException;
import io.natrium.jetstream.cold.Lineage;
import io.natrium.jetstream.config.StoredConfig;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.stream.NewStream;
import io.natrium.shared.log.chunk.ChunkDescriptor;
import io.natrium.shared.log.encryption.Encryption;
import io.natrium.shared.log.tool.NewStore;
import io.natrium.spi.store.Archive;
import io.natrium.spi.store.ArchiveStore;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ScheduledExecutorService;
import org.jspecify.annotations.NullMarked;

/**
 * Rebuilds streams from an archive alone. It reads manifests and footers; the messages stay where
 * they are. Changes nothing in the archive. Blocks; belongs to one thread.
 */
@NullMarked
final class ArchiveRestore {
  /** The command knows one archive, whatever the servers call it. */
  private static final String ARCHIVE = "archive";

  private static final int FOOTERS_AT_ONCE = 16;

  private record Found(Manifest manifest, StreamConfig config) {
    String id() {
      return manifest.lineage().prefix().split("/", -1)[1];
    }

    String title() {
      return manifest.account() + " > " + config.name();
    }
  }

  private final Buckets buckets;
  private final Encryption encryption;
  private final PrintStream out;
  private final List<String> unreadable = new ArrayList<>();
  private boolean isWhole = true;

  ArchiveRestore(
      ArchiveStore store,
      ScheduledExecutorService workers,
      Encryption encryption,
      PrintStream out) {
    Archive archive = new Archive(store, Map.of(), 0, Duration.ZERO, Duration.ZERO);
    buckets = new Buckets(name -> Optional.of(archive), workers);
    this.encryption = encryption;
    this.out = out;
  }

  /** Prints the streams; false if a manifest cannot be read. */
  boolean list() {
    List<Found> all = find();
    out.println(
        "id                                       messages        bytes       last  stream");
    for (Found stream : all) {
      List<ChunkState> chunks = stream.manifest().chunks();
      out.printf(
          "%s %12d %12d %10d  %s%n",
          stream.id(),
          chunks.stream().mapToLong(ChunkState::live).sum(),
          chunks.stream().mapToLong(chunk -> chunk.object().descriptor().length()).sum(),
          chunks.stream().mapToLong(chunk -> chunk.object().descriptor().last()).max().orElse(0),
          stream.title());
    }
    unreadable.forEach(problem -> out.println("UNREADABLE " + problem));
    return unreadable.isEmpty();
  }

  /** The newest manifest of each stream. An older one may name chunks that are deleted. */
  private List<Found> find() {
    Map<String, Long> sizes = new TreeMap<>(buckets.list(ARCHIVE, "").join());
    Map<String, String> newest = new TreeMap<>();
    for (String name : sizes.keySet()) {
      String[] parts = name.split("/", -1);
      if (parts.length == 3 && Lineage.isManifest(parts[2])) {
        newest.put(parts[0] + "/" + parts[1], name);
      }
    }
    List<Found> all = new ArrayList<>();
    for (String name : newest.values()) {
      int size = (int) Math.min(sizes.getOrDefault(name, 0L), Integer.MAX_VALUE);
      try {
        byte[] content = size == 0 ? new byte[0] : buckets.get(ARCHIVE, name, 0, size).join();
        Manifest manifest = Manifest.read(content, encryption);
        StoredConfig<StreamConfig> config = StoredConfig.ofStream(manifest.config());
        if (!config.reason().isEmpty()) {
          throw new IOException(config.reason());
        }
        all.add(new Found(manifest, config.known()));
      } catch (IOException e) {
        unreadable.add(name + ": " + e.getMessage());
      }
    }
    all.sort(Comparator.comparing(Found::title));
    return all;
  }

  /**
   * Writes a new store.
   *
   * @param wanted names or ids of streams, none for all
   * @return false if chunks are missing or damaged, and are left out
   */
  boolean run(Path storeDir, List<String> wanted) throws IOException {
    List<Found> chosen = choose(find(), wanted);
    Path target = storeDir.resolve("jetstream").resolve("natrium");
    try (NewStore store = new NewStore(target, encryption)) {
      long number = 0;
      for (Found stream : chosen) {
        out.println(stream.title() + ": " + restore(stream, store, ++number) + " messages");
      }
      store.finish();
    }
    out.println("restored " + chosen.size() + " streams into " + target);
    return isWhole;
  }

  private List<Found> choose(List<Found> all, List<String> wanted) throws IOException {
    List<Found> chosen = wanted.isEmpty() ? all : new ArrayList<>();
    String reason = unreadable.isEmpty() ? "" : "; cannot read " + unreadable.get(0);
    for (String name : wanted) {
      List<Found> meant =
          all.stream()
              .filter(it -> it.id().equals(name) || it.config().name().equals(name))
              .toList();
      if (meant.isEmpty()) {
        throw new IOException("the archive has no stream " + name + reason);
      }
      meant.stream().filter(it -> !chosen.contains(it)).forEach(chosen::add);
    }
    if (wanted.isEmpty() && (all.isEmpty() || !unreadable.isEmpty())) {
      throw new IOException(
          (all.isEmpty() ? "found no stream" : "name the streams to restore") + reason);
    }
    Set<String> titles = new HashSet<>();
    for (Found stream : chosen) {
      if (!titles.add(stream.title())) {
        throw new IOException(
            "several streams were called " + stream.title() + "; choose one by its id");
      }
    }
    return chosen;
  }

  private long restore(Found found, NewStore store, long number) throws IOException {
    Manifest manifest = found.manifest();
    StreamConfig config = found.config().toBuilder().numReplicas(1).build();
    // The first start would take a stream without subjects for half a restore, and delete it.
    if (config.isRestoring()) {
      config = config.toBuilder().subjects(List.of(config.name())).build();
    }
    NewStream stream = new NewStream(store, number, manifest.account(), manifest.created(), config);
    stream.lineage(manifest.lineage());
    List<ChunkState> chunks = manifest.chunks();
    ArrayDeque<CompletableFuture<byte[]>> footers = new ArrayDeque<>();
    for (int at = 0; at < chunks.size(); at++) {
      while (footers.size() < FOOTERS_AT_ONCE && at + footers.size() < chunks.size()) {
        ChunkObject next = chunks.get(at + footers.size()).object();
        footers.add(next.fetchFooter(buckets, manifest.lineage().prefix()));
      }
      try {
        stream.chunk(manifest.lineage().prefix(), chunks.get(at), footers.remove().join());
      } catch (CompletionException e) {
        if (!(e.getCause() instanceof DamagedObjectException)) {
          throw e;
        }
        isWhole = false;
        ChunkDescriptor lost = chunks.get(at).object().descriptor();
        out.printf(
            "LOST stream %s: sequences %d to %d: %s%n",
            found.title(), lost.first(), lost.last(), Buckets.describe(e));
      }
    }
    if (config.mirror().isEmpty()) { // a mirror copies the rest from its origin again
      stream.skipTo(manifest.lastSequence());
    }
    return stream.count();
  }
}
