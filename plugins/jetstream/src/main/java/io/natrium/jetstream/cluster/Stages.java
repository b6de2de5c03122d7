package io.natrium.jetstream.cluster;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Waits for several stages. Thread: any. */
public final class Stages {

  private Stages() {}

  /** The results of the stages that succeed, in order, once all have ended. */
  public static <T> CompletionStage<List<T>> successes(List<? extends CompletionStage<T>> stages) {
    List<CompletableFuture<T>> all =
        stages.stream().map(CompletionStage::toCompletableFuture).toList();
    return CompletableFuture.allOf(all.toArray(CompletableFuture[]::new))
        .handle(
            (ended, failure) ->
                all.stream()
                    .filter(each -> !each.isCompletedExceptionally())
                    .map(CompletableFuture::join)
                    .toList());
  }
}
