package io.natrium.jetstream.archive;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.natrium.jetstream.cold.Catalog;
import io.natrium.jetstream.cold.Ledger;
import io.natrium.jetstream.cold.LedgerChange;
import io.natrium.jetstream.cold.LedgerChange.Kind;
import io.natrium.jetstream.cold.LedgerEntry;
import io.natrium.jetstream.cold.LedgerEntry.State;
import io.natrium.jetstream.stream.ArchiveRecord;
import io.natrium.spi.store.Archive;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Writes the manifests of a stream that owns its objects, and starts the wait of the objects that
 * they no longer name. Owner: the shard.
 */
final class Manifests {

  /** The ns by which each object delays the next manifest, since that lists them all. */
  private static final long DELAY_PER_OBJECT = 1_000_000;

  /** An abandoned upload that has not arrived after so long is forgotten. */
  private static final long MAX_UPLOAD_NANOS = TimeUnit.HOURS.toNanos(6);

  private static final int MAX_STRAYS = 10_000;

  private final Archiver archiver;
  private final Catalog catalog;
  private final Ledger ledger;
  private final Trickle trickle = new Trickle();

  /** Manifests and usage markers of its own, which go as soon as there is a later manifest. */
  private final Set<String> own = new TreeSet<>();

  private List<String> current = List.of();
  private List<String> strays = List.of();
  private long requested = 1;
  private long served;
  private long writtenChanges;
  private long notBefore;

  Manifests(Archiver archiver) {
    this.archiver = archiver;
    catalog = archiver.catalog;
    ledger = catalog.ledger();
  }

  /** Has the next manifest written after {@code upload_delay} at the latest. */
  void request() {
    requested++;
  }

  /** The next manifest is the first of an owner, and is due at once. */
  void reset() {
    own.clear();
    current = List.of();
    strays = List.of();
    notBefore = 0;
    request();
  }

  boolean isDue(Archive terms) {
    long now = archiver.shard.now();
    boolean hasMarker = current.size() > 1;
    return now >= notBefore
        && (requested != served
            || hasMarker != isLimited(terms)
            || writtenChanges != catalog.changes() && trickle.allows(terms, now));
  }

  private boolean isLimited(Archive terms) {
    return terms.maxBytes(archiver.stream.account()).orElse(-1) >= 0;
  }

  /**
   * Takes a listing of all objects.
   *
   * @param before the ledger when the listing began
   */
  void listed(Folder folder, Listing all, List<LedgerEntry> before) {
    Set<String> known = before.stream().map(LedgerEntry::name).collect(Collectors.toSet());
    List<String> unknown =
        all.chunks().stream()
            .filter(name -> !known.contains(name) && isUnknown(name))
            .limit(MAX_STRAYS)
            .toList();
    if (!unknown.equals(strays)
        || !current.stream().allMatch(all::has)
        || folder.keepsRecord() && !current.contains(all.recorded())) {
      request();
    }
    strays = unknown;
    for (String name : all.bookkeeping()) {
      if (catalog.lineage().hasMarkOf(name) || UsageMarker.parse(name).isPresent()) {
        own.add(name);
      }
    }
  }

  private boolean isUnknown(String name) {
    return !catalog.has(name) && ledger.find(name).isEmpty();
  }

  /**
   * Commits a mark, which proves that this server still leads, and writes its manifest; false if
   * another one has come first.
   */
  CompletableFuture<Boolean> write(Folder folder, Listing before) {
    long mark = archiver.server.random().nextLong();
    long number = archiver.stream.number();
    return archiver
        .commit(
            ticket -> ArchiveRecord.mark(number, ticket, folder.prefix(), folder.archive(), mark),
            true)
        .thenCompose(marked -> publish(folder, before));
  }

  private CompletableFuture<Boolean> publish(Folder folder, Listing before) {
    long request = requested;
    long changes = catalog.changes();
    Manifest manifest =
        Manifest.of(archiver.stream, strays.stream().filter(this::isUnknown).toList());
    String name = manifest.lineage().manifest();
    UsageMarker marker = UsageMarker.of(manifest);
    boolean isLimited = isLimited(folder.terms());
    List<String> names = isLimited ? List.of(name, marker.name()) : List.of(name);
    own.addAll(names);
    List<LedgerEntry> dropped = ledger.entries(State.DROPPED);
    CompletableFuture<Boolean> published =
        folder
            .publish(manifest, before, archiver.server.encryption())
            .thenCompose(
                isNewest ->
                    isNewest && isLimited
                        ? folder.put(marker).thenApply(done -> true)
                        : completedFuture(isNewest));
    return archiver
        .onShard(published)
        .thenCompose(
            isNewest -> {
              if (!isNewest) {
                return completedFuture(false);
              }
              current = names;
              served = request;
              writtenChanges = changes;
              trickle.take(folder.terms(), archiver.shard.now());
              notBefore =
                  archiver.shard.now()
                      + folder.terms().uploadDelay().toNanos()
                      + DELAY_PER_OBJECT
                          * (manifest.chunks().size() + manifest.unused().entries().size() / 2);
              List<LedgerChange> record = LedgerChange.of(Kind.WAIT, waiting(dropped));
              record.add(LedgerChange.locate(ledger.location().with(name)));
              return archiver.commit(record).thenApply(done -> true);
            });
  }

  private List<LedgerEntry> waiting(List<LedgerEntry> entries) {
    long date = archiver.server.date();
    return entries.stream().map(entry -> entry.in(State.WAITING, date)).toList();
  }

  /**
   * Has abandoned uploads and the manifests of former owners wait for their deletion. It follows a
   * mark of this leader, so no former leader can commit them any more.
   */
  CompletableFuture<Void> retire(Listing all) {
    long date = archiver.server.date();
    List<String> inFlight = archiver.uploads().names();
    List<LedgerEntry> arrived = new ArrayList<>();
    List<LedgerEntry> lost = new ArrayList<>();
    for (LedgerEntry upload : ledger.entries(State.UPLOADING)) {
      if (inFlight.contains(upload.name())) {
        continue;
      }
      if (all.has(upload.name())) {
        arrived.add(upload);
      } else if (archiver.server.now() - archiver.server.timeOfPast(upload.since())
          > MAX_UPLOAD_NANOS) {
        lost.add(upload);
      }
    }
    List<LedgerEntry> superseded =
        all.manifests().stream()
            .filter(name -> !own.contains(name) && isUnknown(name))
            .map(
                name ->
                    new LedgerEntry(
                        name, all.sizes().getOrDefault(name, 0L), State.WAITING, date, false))
            .toList();
    List<LedgerChange> changes = LedgerChange.of(Kind.WAIT, waiting(arrived));
    changes.addAll(LedgerChange.of(Kind.REMOVE, lost));
    changes.addAll(LedgerChange.of(Kind.ADD, superseded));
    return archiver.commit(changes);
  }

  /**
   * Deletes its former manifests, unless an attempt that seemed to fail has written a later one.
   */
  CompletableFuture<Void> deleteFormer(Folder folder) {
    List<String> former =
        current.contains(catalog.lineage().manifest())
            ? own.stream().filter(name -> !current.contains(name)).toList()
            : List.of();
    return archiver.onShard(folder.delete(former)).thenRun(() -> former.forEach(own::remove));
  }
}
