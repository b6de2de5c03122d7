package io.natrium.jetstream.archive;

import io.natrium.jetstream.cold.ArchivedChunk;
import io.natrium.jetstream.cold.Buckets;
import io.natrium.jetstream.cold.Catalog;
import io.natrium.jetstream.cold.ChunkObject;
import io.natrium.jetstream.cold.Lineage;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.stream.ArchiveRecord;
import io.natrium.spi.store.Archive;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Writes the manifests of one stream, and deletes the objects that it does not need. A sweep
 *
 * <ol>
 *   <li>lists the objects, and stops if a copy of the stream has written a manifest;
 *   <li>commits a mark. That proves that this server has led since before the listing, so a listed
 *       chunk is committed by now, is one of its own uploads, or will never count;
 *   <li>waits until the log is on stable storage, and writes the manifest;
 *   <li>waits for a checkpoint if chunks are to go, because a recovery from the former one fetches
 *       their footers if the local ones are damaged;
 *   <li>deletes the former manifests, and then the chunks that the new one does not have.
 * </ol>
 *
 * <p>Owner: the shard.
 */
final class Sweeps {
  private static final long SECOND = 1_000_000_000;
  private static final long MAX_BACKOFF = 15 * SECOND;

  /** The ns by which each chunk delays the next manifest, since that lists them all. */
  private static final long DELAY_PER_CHUNK = 1_000_000;

  /** The objects of the stream in one archive. */
  private static final class Shelf {
    final String archive;

    /** Names of chunks that are known to be of no use. */
    final Set<String> dropped = new HashSet<>();

    /** The changes of the catalog at the last manifest; -1 if another one is due anyway. */
    long written = -1;

    long notBefore;
    long nextFull;
    long backoff;
    boolean isMarked;
    String failure = "";
    String contest = "";

    Shelf(String archive) {
      this.archive = archive;
    }
  }

  private final Archiver archiver;
  private final Buckets buckets;
  private final Catalog catalog;
  private final Map<String, Shelf> shelves = new LinkedHashMap<>();
  private boolean isSweeping;

  Sweeps(Archiver archiver) {
    this.archiver = archiver;
    buckets = archiver.server.buckets();
    catalog = archiver.catalog;
    catalog.lineage().archives().forEach(this::shelf);
  }

  private Shelf shelf(String archive) {
    return shelves.computeIfAbsent(archive, Shelf::new);
  }

  /** The stream has another configuration, which manifests have. */
  void configured() {
    shelves.values().forEach(shelf -> shelf.written = -1);
  }

  void dropped(ChunkObject object) {
    shelf(object.archive()).dropped.add(object.name());
  }

  /** Whether a sweep has found the objects in an archive to be the stream's own. */
  boolean allowsUploads(String archive) {
    return shelf(archive).isMarked && contest().isEmpty();
  }

  /** Says that a copy of the stream uses the same objects; empty if none does. */
  String contest() {
    return first(shelf -> shelf.contest);
  }

  String failure() {
    return first(shelf -> shelf.failure);
  }

  private String first(Function<Shelf, String> text) {
    return shelves.values().stream().map(text).filter(it -> !it.isEmpty()).findFirst().orElse("");
  }

  private boolean isNamed(String archive) {
    return archiver.policy().filter(policy -> policy.archive().equals(archive)).isPresent();
  }

  /** Begins a sweep if one is due. */
  void proceed() {
    archiver.policy().ifPresent(policy -> shelf(policy.archive()));
    long now = archiver.shard.now();
    for (Shelf shelf : shelves.values()) {
      boolean isFull = now >= shelf.nextFull;
      if (isSweeping
          || now < shelf.notBefore
          || !isFull && shelf.written == catalog.changes() && shelf.dropped.isEmpty()) {
        continue;
      }
      Optional<Archive> terms = buckets.find(shelf.archive);
      if (terms.isPresent() && mayUse(shelf.archive)) {
        isSweeping = true;
        new Sweep(shelf, terms.get(), isFull).list();
      } else {
        shelf.notBefore = now + SECOND;
        boolean isNeeded = terms.isEmpty() && !chunksIn(shelf.archive).isEmpty();
        shelf.failure = isNeeded ? Archiving.unknown(shelf.archive) : "";
      }
    }
  }

  /** A stream that has lost its permission still tidies up. */
  private boolean mayUse(String archive) {
    return catalog.lineage().archives().contains(archive)
        || isNamed(archive) && archiver.server.refusal(archiver.stream, archive).isEmpty();
  }

  private List<ArchivedChunk> chunksIn(String archive) {
    return catalog.chunks().stream().filter(it -> it.object().archive().equals(archive)).toList();
  }

  private final class Sweep {
    private final Shelf shelf;
    private final Archive terms;

    /** Whether it lists the chunks too. */
    private final boolean isFull;

    private final String prefix;
    private final List<String> manifests = new ArrayList<>();
    private final Set<String> chunks = new TreeSet<>();

    Sweep(Shelf shelf, Archive terms, boolean isFull) {
      this.shelf = shelf;
      this.terms = terms;
      this.isFull = isFull;
      Lineage lineage = catalog.lineage();
      prefix =
          lineage.exists()
              ? lineage.prefix()
              : Lineage.newPrefix(archiver.stream.account(), archiver.server.random());
    }

    void list() {
      List<ArchivedChunk> expected = isFull ? chunksIn(shelf.archive) : List.of();
      archiver.after(
          buckets.list(shelf.archive, isFull ? prefix : prefix + Lineage.MANIFEST),
          found -> listed(found, expected),
          this::failed);
    }

    private void listed(Map<String, Long> found, List<ArchivedChunk> expected) {
      for (String whole : found.keySet()) {
        String name = whole.substring(prefix.length());
        if (Lineage.isManifest(name)) {
          manifests.add(name);
        } else if (name.startsWith(ChunkObject.NAME_START)) {
          chunks.add(name);
        }
      }
      for (ArchivedChunk chunk : expected) {
        String name = chunk.object().name();
        if (chunks.remove(name) && chunk.live() == 0) {
          chunks.add(name);
        } else if (found.getOrDefault(prefix + name, 0L) >= chunk.descriptor().length()) {
          catalog.mended(chunk, Buckets.missing(prefix + name));
        } else {
          catalog.cutOff(chunk, prefix + name, found.getOrDefault(prefix + name, 0L));
        }
      }
      shelf.contest =
          manifests.stream()
              .filter(catalog.lineage()::isForeign)
              .findFirst()
              .map(name -> "another copy of the stream has written " + prefix + name)
              .orElse("");
      boolean hasWork = shelf.written != catalog.changes() || !shelf.dropped.isEmpty();
      boolean isWanted = isNamed(shelf.archive) || !expected.isEmpty();
      if (!shelf.contest.isEmpty()) {
        shelf.nextFull = 0;
        end(MAX_BACKOFF / 3);
      } else if (hasWork || !chunks.isEmpty() || manifests.size() != (isWanted ? 1 : 0)) {
        long mark = archiver.server.random().nextLong();
        long number = archiver.stream.number();
        archiver.commit(
            ticket -> ArchiveRecord.mark(number, ticket, prefix, shelf.archive, mark),
            true,
            this::marked);
      } else {
        succeeded();
      }
    }

    private void marked() {
      shelf.isMarked = true;
      long changes = catalog.changes();
      StreamConfig config = archiver.stream.config();
      Manifest manifest = Manifest.of(archiver.stream, shelf.archive);
      boolean isWanted = isNamed(shelf.archive) || !manifest.chunks().isEmpty();
      Set<String> dropped = Set.copyOf(shelf.dropped);
      chunks.addAll(dropped);
      archiver.uploads().names().forEach(chunks::remove);
      manifest.chunks().forEach(chunk -> chunks.remove(chunk.object().name()));
      CompletableFuture<Void> checkpointed = new CompletableFuture<>();
      if (chunks.isEmpty()) {
        checkpointed.complete(null);
      } else {
        archiver.shard.log().whenCheckpointed(archiver.guarded(() -> checkpointed.complete(null)));
      }
      CompletableFuture<Void> durable = new CompletableFuture<>();
      archiver.shard.log().whenDurable(archiver.guarded(() -> durable.complete(null)));
      // The other replicas may not have synced yet.
      long pause = archiver.stream.replica() == null ? 0 : archiver.server.syncMillis();
      archiver.after(
          durable
              .thenCompose(synced -> isWanted ? write(manifest) : durable)
              .thenCompose(written -> after(pause))
              .thenCompose(waited -> checkpointed)
              .thenCompose(unused -> delete()),
          done -> {
            shelf.dropped.removeAll(dropped);
            shelf.written = config.equals(archiver.stream.config()) ? changes : -1;
            succeeded();
          },
          this::failed);
    }

    /** Thread: any. */
    private CompletableFuture<Void> write(Manifest manifest) {
      String name = manifest.lineage().prefix() + manifest.lineage().manifest();
      return buckets
          .work(() -> manifest.write(archiver.server.encryption()))
          .thenCompose(content -> buckets.put(shelf.archive, name, content));
    }

    private CompletableFuture<Void> after(long millis) {
      CompletableFuture<Void> over = new CompletableFuture<>();
      buckets.later(millis, () -> over.complete(null));
      return over;
    }

    /** Thread: any. A chunk that was of no use at the mark never is again. */
    private CompletableFuture<Void> delete() {

      return buckets
          .deleteAll(shelf.archive, manifests.stream().map(prefix::concat).toList())
          .thenCompose(
              gone ->
                  buckets.deleteAll(shelf.archive, chunks.stream().map(prefix::concat).toList()));
    }

    private void succeeded() {
      shelf.failure = "";
      shelf.backoff = 0;
      if (isFull) {
        shelf.nextFull = archiver.shard.now() + terms.sweepInterval().toNanos();
      }
      end(terms.uploadDelay().toNanos() + DELAY_PER_CHUNK * catalog.byId().size());
    }

    private void failed(Throwable cause) {
      shelf.failure = Buckets.describe(cause);
      shelf.backoff = Math.min(MAX_BACKOFF, Math.max(SECOND / 4, 2 * shelf.backoff));
      end(shelf.backoff);
    }

    private void end(long pause) {
      isSweeping = false;
      shelf.notBefore = archiver.shard.now() + pause;
    }
  }
}
