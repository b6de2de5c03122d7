package io.natrium.jetstream.archive;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.natrium.jetstream.cold.LedgerEntry;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes the objects of one deleted stream, unless another copy owns them by then. Each replica
 * runs one, so the work outlives a lost disk. Owner: one step at a time, on any thread.
 */
final class Disposal {
  static final long RETRY_MILLIS = 5_000;

  private static final Logger LOG = LoggerFactory.getLogger(Disposal.class);

  /** It only moves down this list. */
  private enum Phase {
    /** The last manifest is written, and objects with erased messages are deleted. */
    ANNOUNCING,
    /** A restore can bring the stream back until {@code delete_after} has passed. */
    WAITING,
    /** One more look follows, for requests that were in flight when the stream was deleted. */
    LINGERING,
    DONE
  }

  private final Archiving server;
  private final long lagMillis;
  private final Claim claim;
  private Manifest duty;
  private long deletedAt;
  private Phase phase = Phase.ANNOUNCING;

  /** Whether this server has found the stream to be the owner, and has deleted its objects. */
  private boolean hasDeleted;

  Disposal(Archiving server, Manifest duty, long lagMillis) {
    this.server = server;
    this.duty = duty;
    deletedAt = server.timeOfPast(duty.unused().deleted());
    this.lagMillis = lagMillis;
    claim = new Claim(duty.lineage(), duty.location());
  }

  void start() {
    later(lagMillis);
  }

  private void later(long millis) {
    server.buckets().later(millis, this::step);
  }

  private void step() {
    Optional<Folder> found =
        Folder.open(server.buckets(), server.nameOf(duty.location()), duty.lineage().prefix());
    if (found.isEmpty()) {
      later(RETRY_MILLIS);
      return;
    }
    Folder folder = found.get();
    long left =
        TimeUnit.NANOSECONDS.toMillis(deletedAt - server.now())
            + folder.terms().deleteAfter().toMillis()
            + lagMillis;
    if (phase == Phase.WAITING && left > 0) {
      later(Math.min(left, RETRY_MILLIS)); // a reload may change the delay
      return;
    }
    long interval = folder.terms().sweepInterval().toMillis();
    folder
        .listAll()
        .thenCompose(all -> work(folder, all))
        .whenComplete(
            (next, failure) -> {
              if (failure == null) {
                enter(next, interval);
              } else {
                LOG.debug("The objects {} have to wait", duty.lineage().prefix(), failure);
                later(RETRY_MILLIS);
              }
            });
  }

  private void enter(Phase next, long interval) {
    assert next.compareTo(phase) >= 0 : phase + " to " + next;
    long pause = next == phase ? RETRY_MILLIS : next == Phase.LINGERING ? interval : 0;
    phase = next;
    if (next == Phase.DONE) {
      server.disposals().forget(duty);
    } else {
      later(pause);
    }
  }

  private boolean isOwn(String manifest) {
    return claim.covers(manifest) || duty.lineage().hasMarkOf(manifest);
  }

  private CompletableFuture<Phase> work(Folder folder, Listing all) {
    Phase next = phase == Phase.LINGERING ? Phase.DONE : Phase.LINGERING;
    if (all.newest().isEmpty()) {
      List<String> late =
          hasDeleted
              ? objects(all, entry -> entry.state() == LedgerEntry.State.UPLOADING)
              : List.of();
      return folder
          .ids()
          .thenCompose(
              ids ->
                  claim.fits(ids)
                      ? folder.deleteWhile(String::isEmpty, late).thenApply(done -> next)
                      : completedFuture(phase));
    }
    if (!isOwn(all.newest())) {
      LOG.info(
          "The objects {} in archive {} stay, because another copy of the deleted stream owns them",
          folder.prefix(),
          folder.archive());
      return completedFuture(Phase.DONE);
    }
    if (phase == Phase.ANNOUNCING) {
      return announce(folder, all)
          .thenCompose(
              isOwner ->
                  isOwner
                      ? folder.deleteWhile(this::isOwn, objects(all, LedgerEntry::hasErased))
                      : completedFuture(false))
          .thenApply(isOwner -> isOwner ? Phase.WAITING : phase);
    }
    // While it lingers, only late arrivals go. Chunks that a restore could use may not have had
    // their wait.
    if (phase == Phase.LINGERING
        && !objects(all, entry -> entry.state() != LedgerEntry.State.UPLOADING).isEmpty()) {
      return completedFuture(Phase.DONE);
    }
    return folder
        .deleteWhile(this::isOwn, objects(all, entry -> true))
        .thenCompose(
            isOwner ->
                isOwner
                    ? folder.deleteWhile(this::isOwn, all.bookkeeping())
                    : completedFuture(false))
        .thenApply(
            isOwner -> {
              hasDeleted |= isOwner;
              return isOwner ? next : phase;
            });
  }

  /**
   * The wait counts from now, because until now no other copy could have learned of the deletion.
   */
  private CompletableFuture<Boolean> announce(Folder folder, Listing all) {
    if (all.has(duty.lineage().manifest())) {
      return announcedAt(folder, all)
          .thenApply(
              time -> {
                deletedAt = Math.max(deletedAt, time);
                return true;
              });
    }
    deletedAt = server.now();
    duty = duty.deletedAt(server.date(), folder.terms().deleteAfter());
    return server
        .disposals()
        .note(duty)
        .thenCompose(noted -> folder.publish(duty, all, server.encryption()));
  }

  /** Another replica may have written the last manifest just now, at the end of a long outage. */
  private CompletableFuture<Long> announcedAt(Folder folder, Listing all) {
    return folder
        .read(all, server.encryption())
        .thenApply(last -> server.timeOfPast(last.unused().deleted()))
        .exceptionally(
            failure -> {
              LOG.debug("The wait of the objects {} begins again", folder.prefix(), failure);
              return server.now();
            });
  }

  private List<String> objects(Listing all, Predicate<LedgerEntry> test) {
    return duty.owned().stream()
        .filter(test)
        .map(LedgerEntry::name)
        .filter(all::has)
        .distinct()
        .toList();
  }
}
