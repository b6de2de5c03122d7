package io.natrium.jetstream.archive;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.natrium.jetstream.archive.Sweep.Depth;
import io.natrium.jetstream.cold.Buckets;
import io.natrium.jetstream.cold.Catalog;
import io.natrium.jetstream.cold.LedgerChange;
import io.natrium.jetstream.cold.Lineage;
import io.natrium.jetstream.cold.Location;
import io.natrium.jetstream.cold.Standing;
import io.natrium.spi.store.Archive;
import io.natrium.spi.time.Backoff;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Runs one {@link Sweep} of a stream after the other, and keeps the standing that the last one has
 * found. Owner: the shard.
 */
final class Sweeps {

  /** The min ns between two sweeps that no manifest calls for. */
  private static final long MIN_PAUSE = 200_000_000;

  /** The min ns between two checks of a stream that has nothing to write. */
  private static final long MIN_CHECK_INTERVAL = 5_000_000_000L;

  private final Archiver archiver;
  private final Catalog catalog;
  private final Backoff backoff = new Backoff(Archiver.FIRST_RETRY, Archiver.MAX_RETRY);
  private String lastFailure = "";
  private CompletableFuture<Void> running = completedFuture(null);

  /** The answer to the requests for a takeover; done while there are none. */
  private CompletableFuture<Void> takeover = completedFuture(null);

  private Standing standing = Standing.UNKNOWN;
  private String problem = "";
  private long notBefore;
  private long nextCheck;
  private long nextListing;

  /** Tells a reloaded store from the former one, without keeping the classes of its plugin. */
  private int storeIdentity;

  Sweeps(Archiver archiver) {
    this.archiver = archiver;
    catalog = archiver.catalog;
  }

  Standing standing() {
    return standing;
  }

  /** What an operator has to mend; empty for nothing. */
  String problem() {
    return problem;
  }

  String failure() {
    return lastFailure;
  }

  /** Whether a sweep of an owner runs or is about to. */
  boolean isLooking() {
    return standing == Standing.OWNER && (!running.isDone() || nextListing == 0);
  }

  /** Has all objects listed soon. */
  void requestListing() {
    nextListing = 0;
  }

  /**
   * Whether the stream may write, after a check that began with a claim. If not, a sweep finds out
   * why.
   */
  boolean confirms(Claim before, Listing found) {
    if (standing == Standing.OWNER && !before.updated(catalog).covers(found.newest())) {
      standing = Standing.UNKNOWN;
    }
    return standing == Standing.OWNER;
  }

  /** Makes the stream the owner with the next sweep. */
  CompletableFuture<Void> takeOver() {
    if (takeover.isDone()) {
      takeover = new CompletableFuture<>();
    }
    return takeover;
  }

  /** Answers a takeover that is not done. */
  void refuseTakeover(String reason) {
    takeover.completeExceptionally(Archiving.noTakeover(reason));
  }

  private void report(Standing found, String text) {
    if (found == Standing.OWNER
        && !Claim.of(catalog).covers(catalog.ledger().location().manifest())) {
      throw new IllegalStateException("An owner has a manifest");
    }
    if (found != Standing.OWNER) {
      archiver.manifests().reset();
    }
    standing = found;
    problem = text;
  }

  /** Begins what is due. */
  void proceed() {
    long now = archiver.shard.now();
    if (!running.isDone() || takeover.isDone() && !backoff.isDue(now)) {
      return;
    }
    if (catalog.lineage().isDisowned() && standing == Standing.UNKNOWN) {
      report(Standing.COPY, Sweep.copy(archiver.stream));
    }
    if (archiver.server.backup().holds(catalog.lineage())) {
      run(disown());
    } else if (archiver.moves().mayLeave()) {
      report(Standing.UNKNOWN, "");
      run(archiver.moves().leave());
    } else if (archive().isEmpty()) {
      report(Standing.UNKNOWN, "");
      lastFailure = "";
      backoff.reset();
      refuseTakeover(Archiving.NO_ARCHIVE);
    } else if (!catalog.ledger().isStored() && catalog.lineage().exists()) {
      run(storeLedger());
    } else {
      due(now).ifPresent(this::sweep);
    }
  }

  private String archive() {
    return catalog.archive().isEmpty() ? archiver.named() : catalog.archive();
  }

  private CompletableFuture<Void> disown() {
    Lineage copy = catalog.lineage().disowned();
    return archiver
        .commit(copy)
        .thenCompose(done -> archiver.onShard(archiver.server.backup().release(copy)));
  }

  private CompletableFuture<Void> storeLedger() {
    Location known = catalog.ledger().location();
    // An upload whose commit is in flight would get its entry back.
    List<String> inFlight = archiver.uploads().names();
    List<LedgerChange> changes =
        LedgerChange.of(
            LedgerChange.Kind.ADD,
            catalog.ledger().entries().stream()
                .filter(entry -> !inFlight.contains(entry.name()))
                .toList());
    changes.add(LedgerChange.locate(new Location(catalog.archive(), known.id(), known.manifest())));
    return archiver.commit(changes);
  }

  private Optional<Depth> due(long now) {
    if (!takeover.isDone()) {
      return Optional.of(Depth.TAKEOVER);
    }
    Optional<Archive> terms = archiver.server.buckets().find(archive());
    boolean hasManifest =
        standing == Standing.OWNER && terms.filter(archiver.manifests()::isDue).isPresent();
    if (now < notBefore && !hasManifest) {
      return Optional.empty();
    }
    boolean isCheckDue =
        hasManifest || now >= nextCheck || !failure().isEmpty() || identity(terms) != storeIdentity;
    if (now >= nextListing || standing == Standing.UNKNOWN || isCheckDue && standing.isCutOff()) {
      return Optional.of(Depth.ALL);
    }
    return isCheckDue ? Optional.of(Depth.OWNER) : Optional.empty();
  }

  private static int identity(Optional<Archive> terms) {
    return terms.map(Archive::store).map(System::identityHashCode).orElse(0);
  }

  private void sweep(Depth depth) {
    // The archive that has the objects is looked after even if the named one is down.
    CompletableFuture<Void> renamed = archiver.moves().rename();
    CompletableFuture<Void> swept =
        renamed.exceptionally(reportedBelow -> null).thenCompose(done -> look(depth));
    run(swept.whenComplete((done, failure) -> swept(depth, failure)).thenCompose(done -> renamed));
  }

  private CompletableFuture<Void> look(Depth depth) {
    Optional<Folder> folder = archiver.folder(archive());
    long now = archiver.shard.now();
    notBefore = now + MIN_PAUSE;
    storeIdentity = identity(folder.map(Folder::terms));
    long listingInterval =
        folder.map(it -> it.terms().sweepInterval().toNanos()).orElse(MIN_CHECK_INTERVAL);
    nextCheck =
        now
            + Math.max(
                MIN_CHECK_INTERVAL,
                Trickle.DELAYS * folder.map(it -> it.terms().uploadDelay().toNanos()).orElse(0L));
    nextListing = depth == Depth.OWNER ? nextListing : now + listingInterval;
    if (folder.isEmpty()) {
      report(Standing.UNCONFIGURED, Archiving.unknown(archive()));
      return completedFuture(null);
    }
    // A stream that has lost its permission still tidies up.
    String refusal =
        catalog.archive().isEmpty() ? archiver.server.refusal(archiver.stream, archive()) : "";
    if (!refusal.isEmpty() || standing == Standing.UNCONFIGURED || standing == Standing.UNKNOWN) {
      report(Standing.UNKNOWN, refusal);
    }
    return refusal.isEmpty()
        ? new Sweep(archiver, folder.get(), this::report).run(depth)
        : completedFuture(null);
  }

  private void swept(Depth depth, @Nullable Throwable failure) {
    if (failure != null && depth != Depth.OWNER) {
      requestListing();
    }
    if (depth == Depth.TAKEOVER && failure == null && standing == Standing.OWNER) {
      takeover.complete(null);
    } else if (depth == Depth.TAKEOVER) {
      refuseTakeover(failure == null ? problem : Buckets.describe(failure));
    }
  }

  private void run(CompletableFuture<Void> work) {
    running =
        work.whenComplete(
            (done, failure) -> {
              if (failure == null) {
                lastFailure = "";
                backoff.reset();
              } else {
                lastFailure = Buckets.describe(failure);
                backoff.fail(archiver.shard.now());
              }
            });
  }
}
