package io.natrium.jetstream.host;

import io.natrium.jetstream.config.ApiException;
import io.natrium.jetstream.config.ErrorCode;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.ingest.PendingChanges;
import io.natrium.jetstream.shard.Shard;
import io.natrium.jetstream.stream.Replica;
import io.natrium.jetstream.stream.Stream;
import io.natrium.jetstream.stream.StreamLifecycle.Access;
import io.natrium.spi.session.MessageSink;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/**
 * A stream as other threads know it, and the way of their requests to its shard. A request stays
 * with this stream, also if another one has its name by then. Thread: any.
 *
 * @param publishes takes publishes, whatever their subject
 * @param gets takes direct gets
 */
record StreamPlace(
    Shard shard, Stream stream, StreamConfig config, MessageSink publishes, MessageSink gets) {

  /** Adds the record of a change, whose result has the ticket. */
  @FunctionalInterface
  interface Change {
    void write(Stream stream, long ticket, long now);
  }

  /** Why the stream only keeps what it has, empty if it runs. */
  String offline() {
    return shard.failure().isEmpty() ? stream.lifecycle().offlineReason() : shard.failure();
  }

  /** Runs a request behind the publishes and changes that came before it. */
  <T> CompletionStage<T> ask(Supplier<CompletionStage<T>> body) {
    return run(request -> shard.follow(stream, request), body);
  }

  /**
   * As {@link #ask}, but stops waiting for the publishes when a timer fires. On a thin link they
   * can take longer than a client waits.
   */
  <T> CompletionStage<T> askUnlessLate(Executor timer, Supplier<CompletionStage<T>> body) {
    return run(
        request -> {
          AtomicReference<Runnable> waiting = new AtomicReference<>(request);
          Runnable once = () -> waiting.getAndSet(() -> {}).run();
          shard.follow(stream, once);
          timer.execute(() -> shard.execute(once));
        },
        body);
  }

  /** Runs the next step of a request, ahead of the publishes that wait for it. */
  <T> CompletionStage<T> resume(Supplier<CompletionStage<T>> body) {
    return run(step -> shard.resume(stream, step), body);
  }

  /** Runs a request without waiting for anything. */
  <T> CompletionStage<T> peek(Supplier<CompletionStage<T>> body) {
    return run(shard, body);
  }

  /** Runs a step of a request at once. On the shard. */
  <T> CompletionStage<T> now(Supplier<CompletionStage<T>> body) {
    return run(Runnable::run, body);
  }

  private <T> CompletionStage<T> run(Executor order, Supplier<CompletionStage<T>> body) {
    return call(
        shard,
        order,
        () -> {
          ErrorCode.STREAM_NOT_FOUND.when(!stream.lifecycle().existsFor(Access.SERVER));
          return body.get();
        });
  }

  /**
   * Runs a task on a shard. An exception fails the result; an error stops the shard, which does.
   */
  static <T> CompletionStage<T> call(
      Shard shard, Executor order, Supplier<CompletionStage<T>> body) {
    CompletableFuture<T> result = shard.newResult();
    order.execute(
        () -> {
          try {
            body.get()
                .whenComplete(
                    (value, failure) -> {
                      if (failure == null) {
                        result.complete(value);
                      } else {
                        result.completeExceptionally(failure);
                      }
                    });
          } catch (RuntimeException e) {
            result.completeExceptionally(e);
          }
        });
    return result;
  }

  /**
   * Runs a part of a request that changes nothing, so that even an error fails only the request.
   */
  static <T> CompletionStage<T> reading(Supplier<CompletionStage<T>> read) {
    try {
      return read.get();
    } catch (Error e) {
      return CompletableFuture.failedStage(e);
    }
  }

  /** Adds a record that later decisions do not depend on. On the shard. */
  CompletionStage<Long> write(Change change) {
    if (!stream.lifecycle().takesRecords()) {
      throw new ApiException(stream.lifecycle().refusal());
    }
    CompletableFuture<Long> result = new CompletableFuture<>();
    Replica replica = stream.replica();
    long ticket = replica == null ? shard.table().ticket(result) : replica.ticket(result);
    try {
      change.write(stream, ticket, shard.now());
    } catch (RuntimeException e) {
      stream.changes().mark(ticket, shard.now()); // every ticket needs its record
      throw e;
    }
    return result;
  }

  /** Adds a record that later decisions wait for. On the shard. */
  CompletionStage<Long> write(PendingChanges.Kind kind, Change change) {
    CompletionStage<Long> result = write(change);
    stream.changes().pending().add(kind, result);
    return result;
  }
}
