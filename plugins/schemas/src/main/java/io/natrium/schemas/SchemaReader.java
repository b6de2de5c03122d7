package io.natrium.schemas;

import io.natrium.schemas.validation.Compilation;
import io.natrium.schemas.validation.SchemaCompiler;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;

/** Reads a schema with the keys that it refers to, and compiles it on the worker. Thread: any. */
record SchemaReader(
    Function<String, CompletableFuture<ByteBuffer>> bucket,
    SchemaCompiler compiler,
    Executor worker) {

  /**
   * A schema as the bucket had it.
   *
   * @param values by key, all that decide on the outcome
   * @param outcome never {@link Compilation.Incomplete}
   */
  record Revision(Map<String, ByteBuffer> values, Compilation outcome) {}

  /** Compiles the schema of a key, and reads the keys that are not among the values. */
  CompletableFuture<Revision> compile(String key, Map<String, ByteBuffer> values) {
    return CompletableFuture.supplyAsync(() -> compiler.compile(key, values), worker)
        .thenCompose(
            outcome ->
                outcome instanceof Compilation.Incomplete(String missing)
                    ? add(missing, values).thenCompose(more -> compile(key, more))
                    : CompletableFuture.completedFuture(new Revision(values, outcome)));
  }

  /** Reads a schema again. Gives the same revision if nothing has changed. */
  CompletableFuture<Revision> refresh(String key, Revision former) {
    return readAll(former.values().keySet())
        .thenCompose(
            values ->
                values.equals(former.values())
                    ? CompletableFuture.completedFuture(former)
                    : compile(key, Map.of())); // it may refer to fewer keys now
  }

  private CompletableFuture<Map<String, ByteBuffer>> readAll(Set<String> keys) {
    CompletableFuture<Map<String, ByteBuffer>> all = CompletableFuture.supplyAsync(Map::of, worker);
    for (String key : keys) {
      all = all.thenCompose(values -> add(key, values));
    }
    return all;
  }

  private CompletableFuture<Map<String, ByteBuffer>> add(
      String key, Map<String, ByteBuffer> values) {
    return bucket
        .apply(key)
        .thenApply(
            value -> {
              Map<String, ByteBuffer> more = new HashMap<>(values);
              // Enough of an oversized value to be refused.
              more.put(
                  key,
                  value.remaining() > SchemaCompiler.MAX_BYTES
                      ? ByteBuffer.allocate(SchemaCompiler.MAX_BYTES + 1)
                      : value);
              return more;
            });
  }
}
