package io.natrium.jetstream.migration;

import io.natrium.jetstream.archive.Archiving;
import io.natrium.jetstream.archive.Folder;
import io.natrium.jetstream.archive.Leftovers;
import io.natrium.jetstream.archive.Listing;
import io.natrium.jetstream.archive.Manifest;
import io.natrium.jetstream.cold.Buckets;
import io.natrium.jetstream.cold.ChunkState;
import io.natrium.jetstream.cold.DamagedObjectException;
import io.natrium.jetstream.cold.Lineage;
import io.natrium.jetstream.config.StoredConfig;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.time.WallClock;
import io.natrium.shared.log.encryption.Encryption;
import io.natrium.spi.store.Archive;
import io.natrium.spi.store.ArchiveStore;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/**
 * The streams in an archive, and the objects that none of them needs. Blocks; belongs to one
 * thread.
 */
@NullMarked
final class ArchiveContents {

  /** The command knows one archive, whatever the servers call it. */
  static final String ARCHIVE = "archive";

  /** A running server replaces its manifest between a listing and a read. */
  private static final int ATTEMPTS = 4;

  /** A stream as its newest manifest describes it. */
  record Found(Manifest manifest, StreamConfig config, Listing objects) {
    String prefix() {
      return manifest.lineage().prefix();
    }

    String id() {
      return prefix().split("/", -1)[1];
    }

    String title() {
      return manifest.account() + " > " + config.name();
    }
  }

  final Buckets buckets;
  final Encryption encryption;
  private final List<Found> streams = new ArrayList<>();
  private final List<String> unreadable = new ArrayList<>();
  private final List<Leftovers> leftovers = new ArrayList<>();

  ArchiveContents(ArchiveStore store, ScheduledExecutorService workers, Encryption encryption) {
    Archive archive = new Archive(store, Map.of(), 0, Duration.ZERO, Duration.ZERO);
    buckets = new Buckets(name -> Optional.of(archive), workers);
    this.encryption = encryption;
    Folder.byStream(buckets.list(ARCHIVE, "").join()).forEach(this::add);
    streams.sort(Comparator.comparing(Found::title));
  }

  Folder folder(String prefix) {
    return Folder.open(buckets, ARCHIVE, prefix).orElseThrow();
  }

  private void add(String prefix, Listing first) {
    Listing objects = first.manifests().isEmpty() ? folder(prefix).listAll().join() : first;
    for (int attempt = 1; !objects.manifests().isEmpty(); attempt++) {
      try {
        add(folder(prefix).read(objects, encryption).join(), prefix, objects);
        return;
      } catch (CompletionException | IOException e) {
        if (attempt == ATTEMPTS || !(e.getCause() instanceof DamagedObjectException)) {
          unreadable.add(prefix + objects.newest() + ": " + Buckets.describe(e));
          return;
        }
        objects = folder(prefix).listAll().join();
      }
    }
    leftovers.add(Leftovers.withoutManifest(prefix, objects));
  }

  private void add(Manifest manifest, String prefix, Listing objects) throws IOException {
    StoredConfig<StreamConfig> config = StoredConfig.ofStream(manifest.config());
    if (!config.reason().isEmpty()) {
      throw new IOException(config.reason());
    }
    if (!manifest.lineage().prefix().equals(prefix)) {
      throw new IOException("it belongs in " + manifest.lineage().prefix());
    }
    streams.add(new Found(manifest, config.known(), objects));
    leftovers.add(Leftovers.of(manifest, objects, WallClock.nanos()));
  }

  boolean isEmpty() {
    return leftovers.isEmpty() && unreadable.isEmpty();
  }

  /** Those that exist, or those that are deleted. */
  List<Found> streams(boolean isDeleted) {
    return streams.stream().filter(stream -> stream.manifest().isDeleted() == isDeleted).toList();
  }

  Optional<Found> withId(String id) {
    return streams.stream().filter(stream -> stream.id().equals(id)).findAny();
  }

  List<String> unreadable() {
    return unreadable;
  }

  List<Leftovers> leftovers() {
    return leftovers;
  }

  /** The manifest with which this command would become the owner of a stream. */
  Manifest takingOver(Found stream) {
    Manifest last = stream.manifest();
    return last.restoredAs(
        last.lineage()
            .takingOver(
                folder(stream.prefix()).listManifests().join().newest(),
                Archiving.SECURE_RANDOM.nextLong()));
  }

  /** Writes a manifest of {@link #takingOver}; false if another takeover has come first. */
  boolean publish(Manifest manifest) {
    Folder folder = folder(manifest.lineage().prefix());
    Listing before = folder.listManifests().join();
    return Lineage.epochOf(before.newest()) < Lineage.epochOf(manifest.lineage().manifest())
        && folder.publish(manifest, before, encryption).join();
  }

  static Instant time(long nanos) {
    return Instant.ofEpochSecond(TimeUnit.NANOSECONDS.toSeconds(nanos));
  }

  /** Prints all; false if a manifest cannot be read. */
  boolean print(PrintStream out) {
    out.println(
        "id                                       messages        bytes       last  stream");
    for (Found stream : streams(false)) {
      List<ChunkState> chunks = stream.manifest().chunks();
      out.printf(
          Locale.ROOT,
          "%s %12d %12d %10d  %s%n",
          stream.id(),
          messages(stream),
          chunks.stream().mapToLong(chunk -> chunk.object().descriptor().length()).sum(),
          chunks.stream().mapToLong(chunk -> chunk.object().descriptor().last()).max().orElse(0),
          stream.title());
    }
    for (Found stream : streams(true)) {
      out.println(
          "DELETED "
              + stream.id()
              + ": "
              + messages(stream)
              + " messages of "
              + stream.title()
              + " are kept until "
              + time(stream.manifest().unused().due()));
    }
    for (Leftovers some : leftovers) {
      some.unowned().forEach(name -> out.println("UNOWNED " + some.describe(name)));
      some.unconfirmed().forEach(name -> out.println("UNCONFIRMED " + some.describe(name)));
    }
    unreadable.forEach(problem -> out.println("UNREADABLE " + problem));
    return unreadable.isEmpty();
  }

  private static long messages(Found stream) {
    return stream.manifest().chunks().stream().mapToLong(ChunkState::live).sum();
  }
}
