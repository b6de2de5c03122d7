package io.natrium.jetstream.archive;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.natrium.jetstream.cold.Buckets;
import io.natrium.jetstream.cold.Catalog;
import io.natrium.jetstream.cold.Ledger;
import io.natrium.jetstream.cold.LedgerChange;
import io.natrium.jetstream.cold.LedgerEntry;
import io.natrium.jetstream.cold.LedgerEntry.State;
import io.natrium.spi.store.Archive;
import io.natrium.spi.time.Backoff;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Deletes the objects in the ledger of a stream whose wait is over. Owner: the shard. */
final class Deletions {

  /** The ns by which each waiting object delays the next search for due ones. */
  private static final long DELAY_PER_ENTRY = 50_000;

  /** An object waits this part of {@code delete_after} longer, so that several go together. */
  private static final int SLACK = 16;

  private final Archiver archiver;
  private final Catalog catalog;
  private final Ledger ledger;
  private final Backoff backoff = new Backoff(Archiver.FIRST_RETRY, Archiver.MAX_RETRY);
  private String lastFailure = "";
  private CompletableFuture<Void> running = completedFuture(null);
  private long searchedChanges = -1;
  private long nextSearch;

  /** The times at which the waits began, by their dates. */
  private final Map<Long, Long> began = new HashMap<>();

  /** When the longest wait began, and the longest of an object with an erased message. */
  private long oldest = Long.MAX_VALUE;

  private long oldestErased = Long.MAX_VALUE;

  Deletions(Archiver archiver) {
    this.archiver = archiver;
    catalog = archiver.catalog;
    ledger = catalog.ledger();
  }

  String failure() {
    return lastFailure;
  }

  /** Begins to delete what is due. */
  void proceed(Archive terms) {
    if (!running.isDone() || !backoff.isDue(archiver.shard.now())) {
      return;
    }
    search();
    long now = archiver.server.now();
    long delay = terms.deleteAfter().toNanos();
    if (oldestErased > now
        && oldest > now - delay - Math.min(delay / SLACK, terms.sweepInterval().toNanos())) {
      return;
    }
    List<LedgerEntry> due =
        ledger.entries(State.WAITING).stream()
            .filter(entry -> began(entry) <= now - (entry.hasErased() ? 0 : delay))
            .toList();
    // A recovery from the former checkpoint fetches their footers if the local ones are damaged.
    CompletableFuture<Void> checkpointed = new CompletableFuture<>();
    archiver.shard.log().whenCheckpointed(() -> checkpointed.complete(null));
    running =
        archiver
            .onShard(checkpointed)
            .thenCompose(done -> delete(due))
            .whenComplete((done, failure) -> ended(failure));
  }

  private long began(LedgerEntry entry) {
    return began.computeIfAbsent(entry.since(), archiver.server::timeOfPast);
  }

  private void search() {
    if (searchedChanges != ledger.changes() && archiver.shard.now() >= nextSearch) {
      searchedChanges = ledger.changes();
      List<LedgerEntry> waiting = ledger.entries(State.WAITING);
      nextSearch = archiver.shard.now() + DELAY_PER_ENTRY * waiting.size();
      began
          .keySet()
          .retainAll(waiting.stream().map(LedgerEntry::since).collect(Collectors.toSet()));
      oldest = waiting.stream().mapToLong(this::began).min().orElse(Long.MAX_VALUE);
      oldestErased =
          waiting.stream()
              .filter(LedgerEntry::hasErased)
              .mapToLong(this::began)
              .min()
              .orElse(Long.MAX_VALUE);
    }
  }

  private CompletableFuture<Void> delete(List<LedgerEntry> due) {
    Optional<Folder> folder = archiver.folder(catalog.archive());
    if (due.isEmpty() || folder.isEmpty()) {
      return completedFuture(null);
    }
    int count = Math.min(due.size(), Folder.DELETIONS_PER_CHECK);
    Claim claim = Claim.of(catalog);
    return archiver
        .onShard(folder.get().listManifests())
        .thenCompose(
            found ->
                archiver.sweeps().confirms(claim, found)
                    ? delete(folder.get(), due.subList(0, count))
                        .thenCompose(done -> delete(due.subList(count, due.size())))
                    : completedFuture(null));
  }

  private CompletableFuture<Void> delete(Folder folder, List<LedgerEntry> due) {
    List<LedgerEntry> unchanged =
        due.stream().filter(entry -> ledger.find(entry.name()).equals(Optional.of(entry))).toList();
    List<String> names =
        unchanged.stream().map(LedgerEntry::name).filter(name -> !catalog.has(name)).toList();
    return archiver
        .onShard(folder.delete(names))
        .thenCompose(gone -> archiver.commit(LedgerChange.of(LedgerChange.Kind.REMOVE, unchanged)));
  }

  private void ended(@Nullable Throwable failure) {
    nextSearch = 0;
    if (failure == null) {
      lastFailure = "";
      backoff.reset();
    } else {
      lastFailure = Buckets.describe(failure);
      backoff.fail(archiver.shard.now());
    }
  }
}
