package io.natrium.jetstream.archive;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.natrium.jetstream.cold.Catalog;
import io.natrium.jetstream.cold.LedgerChange;
import io.natrium.jetstream.cold.LedgerEntry;
import io.natrium.jetstream.cold.Lineage;
import io.natrium.jetstream.cold.Location;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Follows a stream whose metadata names another archive than that of its objects, or none. Owner:
 * the shard.
 */
final class Moves {
  private final Archiver archiver;
  private final Catalog catalog;

  Moves(Archiver archiver) {
    this.archiver = archiver;
    catalog = archiver.catalog;
  }

  /** Whether the stream has no more use for its present archive. */
  boolean mayLeave() {
    return !catalog.archive().isEmpty()
        && !catalog.archive().equals(archiver.named())
        && catalog.chunks().isEmpty()
        && archiver.uploads().isIdle();
  }

  /**
   * Gives up all objects as a deleted stream does. The new prefix only ends the former one; later
   * objects get theirs from {@link Archiver#folder}.
   */
  CompletableFuture<Void> leave() {
    Manifest last = Manifest.of(archiver.stream, List.of());
    // No later erasure would reach an abandoned upload of messages that are still local.
    List<LedgerEntry> entries =
        last.unused().entries().stream()
            .map(
                entry ->
                    entry.overlaps(catalog.through() + 1, Long.MAX_VALUE) ? entry.erased() : entry)
            .toList();
    Disposals disposals = archiver.server.disposals();
    Optional<Manifest> duty = disposals.duty(last, last, entries);
    String prefix = Lineage.newPrefix(last.account(), archiver.server.random());
    return archiver
        .onShard(duty.map(disposals::note).orElse(completedFuture(true)))
        .thenCompose(noted -> beginAt(prefix))
        .thenRun(() -> duty.ifPresent(it -> disposals.begin(it, 0)));
  }

  /**
   * Gives a stream that has left an archive the prefix of its next folder. A mark does that only
   * for a stream that has never had a prefix.
   */
  CompletableFuture<Void> enter(Folder folder) {
    Lineage lineage = catalog.lineage();
    return lineage.exists() && archiver.isUnplaced() && !lineage.prefix().equals(folder.prefix())
        ? beginAt(folder.prefix())
        : completedFuture(null);
  }

  private CompletableFuture<Void> beginAt(String prefix) {
    return archiver.commit(new Lineage(prefix, List.of(), 0, List.of()));
  }

  /** Takes the name in the metadata if that is another name for the place of the objects. */
  CompletableFuture<Void> rename() {
    String name = archiver.named();
    Optional<Folder> other =
        archiver
            .folder(name)
            .filter(it -> it.terms().maxBytes(archiver.stream.account()).isPresent());
    if (other.isEmpty()
        || catalog.chunks().isEmpty()
        || name.equals(catalog.archive())
        || !catalog.ledger().isStored()
        || !archiver.uploads().isIdle()) {
      return completedFuture(null);
    }
    Claim claim = Claim.of(catalog);
    CompletableFuture<Optional<Listing>> found =
        other
            .get()
            .ids()
            .thenCompose(
                ids ->
                    claim.fits(ids)
                        ? other.get().listAll().thenApply(Optional::of)
                        : completedFuture(Optional.empty()));
    Location renamed = new Location(name, claim.location().id(), claim.location().manifest());
    return archiver
        .onShard(found)
        .thenCompose(
            listing ->
                listing.filter(all -> isComplete(claim, all)).isPresent()
                    ? archiver.commit(List.of(LedgerChange.locate(renamed)))
                    : completedFuture(null));
  }

  /** A copy of the bucket has the same ID, and may lack objects. */
  private boolean isComplete(Claim claim, Listing all) {
    return claim.covers(all.newest())
        ? archiver.uploads().isIdle()
            && catalog.chunks().stream()
                .allMatch(chunk -> all.has(chunk.object().name()) || catalog.isDamaged(chunk))
        : all.newest().compareTo(claim.location().manifest()) > 0;
  }
}
