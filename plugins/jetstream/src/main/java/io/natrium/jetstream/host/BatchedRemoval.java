package io.natrium.jetstream.host;

import io.natrium.jetstream.index.Waiter;
import io.natrium.jetstream.ingest.PendingChanges;
import io.natrium.jetstream.stream.RemovalPlan;
import io.natrium.jetstream.work.WorkMeter;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.LongStream;

/**
 * Writes the batches of a plan, each in a later round, and then a last record. Owner: the shard.
 */
final class BatchedRemoval {

  private final StreamPlace place;
  private final RemovalPlan plan;
  private final Supplier<CompletionStage<Long>> last;
  private final CompletableFuture<Long> result = new CompletableFuture<>();

  /** Complete unless a lookup of the plan is pending. */
  private CompletableFuture<Void> resumed = CompletableFuture.completedFuture(null);

  private final Waiter waiter = Waiter.patient(() -> resumed.complete(null));
  private long batches;
  private long removed;

  private BatchedRemoval(
      StreamPlace place, RemovalPlan plan, Supplier<CompletionStage<Long>> last) {
    this.place = place;
    this.plan = plan;
    this.last = last;
  }

  /** Begins; the result is the sum of the results of all records. */
  static CompletionStage<Long> run(
      StreamPlace place, RemovalPlan plan, Supplier<CompletionStage<Long>> last) {
    BatchedRemoval removal = new BatchedRemoval(place, plan, last);
    place.stream().changes().pending().add(PendingChanges.Kind.LONG_REMOVAL, removal.result);
    removal.proceed();
    return removal.result;
  }

  private void proceed() {
    place
        .resume(this::step)
        .whenComplete(
            (done, failure) -> {
              if (failure != null) {
                result.completeExceptionally(failure);
              } else if (!result.isDone()) {
                proceed();
              }
            });
  }

  private CompletionStage<Void> step() {
    LongStream.Builder batch = LongStream.builder();
    if (!plan.next(batch, waiter)) {
      return last.get().thenAccept(count -> result.complete(removed + count));
    }
    long[] sequences = batch.build().toArray();
    // Charged in advance, because a commit applies the records of all accounts.
    place.stream()
        .messages()
        .queries()
        .readers()
        .meter()
        .spend((long) WorkMeter.REMOVAL * sequences.length);
    if (waiter.isWaiting()) {
      resumed = new CompletableFuture<>();
    }
    // The first batch is always written: its result says that earlier records are applied.
    if (batches++ > 0 && sequences.length == 0 && waiter.isWaiting()) {
      return resumed;
    }
    return place
        .write(
            PendingChanges.Kind.REMOVAL,
            (stream, ticket, now) -> stream.changes().remove(sequences, ticket, now))
        .thenAccept(count -> removed += count)
        .thenCompose(written -> resumed);
  }
}
