package io.natrium.jetstream.archive;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.natrium.jetstream.archive.Claim.Chunks;
import io.natrium.jetstream.archive.Claim.Verdict;
import io.natrium.jetstream.cold.ArchivedChunk;
import io.natrium.jetstream.cold.Buckets;
import io.natrium.jetstream.cold.Catalog;
import io.natrium.jetstream.cold.LedgerChange;
import io.natrium.jetstream.cold.LedgerEntry;
import io.natrium.jetstream.cold.Location;
import io.natrium.jetstream.cold.Standing;
import io.natrium.jetstream.stream.Stream;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;

/**
 * One look at the objects of a stream, and the manifest that follows if the stream owns them.
 * Owner: the shard.
 */
final class Sweep {

  /** How far a sweep goes. */
  enum Depth {
    /**
     * It expects the stream to be the owner, or to be a copy, and lists all only if the manifests
     * are gone.
     */
    OWNER,
    /** It lists all objects. */
    ALL,
    /** It lists all objects, and makes the stream their owner. */
    TAKEOVER
  }

  private final Archiver archiver;
  private final Catalog catalog;
  private final Folder folder;
  private final Manifests manifests;
  private final BiConsumer<Standing, String> report;
  private final Claim claim;

  /**
   * Makes it.
   *
   * @param report takes the stream's standing, and what an operator has to know of it
   */
  Sweep(Archiver archiver, Folder folder, BiConsumer<Standing, String> report) {
    this.archiver = archiver;
    this.folder = folder;
    this.report = report;
    catalog = archiver.catalog;
    manifests = archiver.manifests();
    claim = Claim.of(catalog);
  }

  /** Says that a stream is a copy, and what can be done about it. */
  static String copy(Stream stream) {
    return "another copy of the stream owns its objects, so this one only reads the archive; $JS.API.STREAM.ARCHIVE.TAKEOVER."
        + stream.name()
        + " makes it the owner";
  }

  CompletableFuture<Void> run(Depth depth) {
    if (depth != Depth.OWNER) {
      return listAll(depth);
    }
    return archiver
        .onShard(folder.findOwner(claim::covers))
        .thenCompose(
            found -> {
              if (found.newest().equals(claim.location().manifest())
                  && claim.covers(found.newest())) {
                return own(found, Depth.OWNER);
              }
              return claim.judge(found.newest(), List.of(), Chunks.NONE_FOUND) == Verdict.COPY
                  ? becomeCopy()
                  : listAll(Depth.ALL);
            });
  }

  private CompletableFuture<Void> listAll(Depth depth) {
    List<ArchivedChunk> expected = List.copyOf(catalog.chunks());
    List<LedgerEntry> ledger = catalog.ledger().entries();
    return archiver
        .onShard(folder.listAll())
        .thenCompose(
            all -> {
              String id = claim.location().id();
              // Its own manifest shows the place to be the right one.
              CompletableFuture<List<String>> ids =
                  claim.covers(all.newest()) && !id.isEmpty()
                      ? completedFuture(List.of(id))
                      : folder.ids();
              return archiver
                  .onShard(ids)
                  .thenCompose(found -> judge(depth, new Findings(all, found, expected, ledger)));
            });
  }

  /** What the archive has, and the chunks and the ledger that the stream had before. */
  private record Findings(
      Listing all, List<String> ids, List<ArchivedChunk> expected, List<LedgerEntry> ledger) {
    Chunks chunks() {
      if (expected.isEmpty()) {
        return Chunks.NONE_NEEDED;
      }
      return expected.stream().anyMatch(chunk -> all.has(chunk.object().name()))
          ? Chunks.SOME_FOUND
          : Chunks.NONE_FOUND;
    }
  }

  private CompletableFuture<Void> judge(Depth depth, Findings found) {
    String newest = found.all().newest();
    Verdict verdict = claim.judge(newest, found.ids(), found.chunks());
    if (verdict == Verdict.OWNER
        && newest.isEmpty()
        && found.chunks() == Chunks.NONE_NEEDED
        && archiver.server.expectsAnotherPlace(folder.archive(), found.ids())) {
      verdict = Verdict.OTHER_PLACE;
    }
    if (verdict != Verdict.OTHER_PLACE
        && (!newest.isEmpty() || found.chunks() == Chunks.SOME_FOUND)) {
      noteMissing(found);
    }
    if (depth == Depth.TAKEOVER
        && verdict != Verdict.OWNER
        && (!newest.isEmpty() || found.chunks() != Chunks.NONE_FOUND)) {
      return takeOver(found);
    }
    return switch (verdict) {
      case OWNER -> settle(found, newest);
      case COPY -> becomeCopy();
      case VACANT -> startAgain();
      case OTHER_PLACE -> misplaced("leads to another place than before");
      case NO_MANIFEST ->
          misplaced(
              "lacks its manifest in " + folder.prefix() + ", which another copy may have deleted");
    };
  }

  private void noteMissing(Findings found) {
    for (ArchivedChunk chunk : found.expected()) {
      String name = chunk.object().name();
      long size = found.all().sizes().getOrDefault(name, 0L);
      if (size >= chunk.descriptor().length()) {
        catalog.mended(chunk, Buckets.missing(folder.prefix() + name));
      } else {
        catalog.cutOff(chunk, folder.prefix() + name, size);
      }
    }
  }

  private CompletableFuture<Void> becomeCopy() {
    report.accept(Standing.COPY, copy(archiver.stream));
    return completedFuture(null);
  }

  private CompletableFuture<Void> misplaced(String finding) {
    report.accept(
        Standing.MISPLACED,
        "archive "
            + folder.archive()
            + " of stream "
            + archiver.stream.name()
            + " "
            + finding
            + "; check its bucket, prefix or directory");
    return completedFuture(null);
  }

  private CompletableFuture<Void> startAgain() {
    report.accept(Standing.UNKNOWN, "");
    return catalog.chunks().isEmpty() && archiver.uploads().isIdle()
        ? archiver.moves().leave()
        : completedFuture(null);
  }

  /**
   * Until its manifest is written, the new lineage is that of a copy. So a takeover that fails
   * changes no owner.
   */
  private CompletableFuture<Void> takeOver(Findings found) {
    report.accept(Standing.UNKNOWN, "");
    if (archiver.isUnplaced()) {
      return settle(found, "");
    }
    long mark = archiver.server.random().nextLong();
    return archiver
        .commit(claim.lineage().takingOver(found.all().newest(), mark))
        .thenCompose(
            done ->
                settle(new Findings(found.all(), found.ids(), found.expected(), List.of()), ""));
  }

  /** Records the place, and the manifest that it has of this stream, however many marks follow. */
  private CompletableFuture<Void> settle(Findings found, String manifest) {
    manifests.listed(folder, found.all(), found.ledger());
    String known = claim.location().id();
    CompletableFuture<String> id =
        found.ids().contains(known)
            ? completedFuture(known)
            : folder.identify(found.ids(), archiver.server.random());
    return archiver
        .onShard(id)
        .thenCompose(it -> archiver.moves().enter(folder).thenApply(entered -> it))
        .thenApply(it -> new Location(folder.archive(), it, manifest))
        .thenCompose(
            location ->
                archiver.commit(
                    location.equals(catalog.ledger().location())
                        ? List.of()
                        : List.of(LedgerChange.locate(location))))
        .thenCompose(located -> own(found.all(), Depth.ALL));
  }

  private CompletableFuture<Void> own(Listing found, Depth depth) {
    CompletableFuture<Boolean> written =
        manifests.isDue(folder.terms()) ? manifests.write(folder, found) : completedFuture(true);
    return written.thenCompose(
        isNewest -> {
          report.accept(isNewest ? Standing.OWNER : Standing.UNKNOWN, "");
          if (!isNewest) {
            return CompletableFuture.failedFuture(
                new IOException("another server has written a manifest at the same time"));
          }
          CompletableFuture<Void> retired =
              depth == Depth.OWNER ? completedFuture(null) : manifests.retire(found);
          return retired.thenCompose(done -> manifests.deleteFormer(folder));
        });
  }
}
