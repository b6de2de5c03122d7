package io.natrium.schemas;

import io.natrium.schemas.validation.Compilation;
import io.natrium.schemas.validation.SchemaCompiler;
import io.natrium.spi.intercept.SchemaValidator;
import io.natrium.spi.memory.HeapMeter;
import io.natrium.spi.plugin.PluginContext;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Validates on the caller's thread what takes under a millisecond, and the rest on workers, of
 * which an account uses one at a time. Thread: any.
 */
final class JsonSchemaValidator implements SchemaValidator {

  private static final int WORKERS = 2;
  private static final CompletableFuture<Result> VALID =
      CompletableFuture.completedFuture(Result.VALID);

  private final Map<String, SchemaCache> accounts = new ConcurrentHashMap<>();
  private final Map<Object, CompletableFuture<Result>> open = new ConcurrentHashMap<>();
  private final Function<String, SchemaCache> newCache;
  private final Violations violations;
  private volatile boolean isClosed;

  JsonSchemaValidator(PluginContext context, Violations violations) {
    this.violations = violations;
    long total = context.executors().maxHeap();
    HeapMeter heap =
        context.executors().memory().meter("schemas", HeapMeter.Kind.LASTING, total / 8);
    SchemaCompiler compiler = new SchemaCompiler(total / 8 / WORKERS);
    Executor workers = context.executors().pool("worker", WORKERS);
    ScheduledExecutorService timer = context.executors().pool("timer", 1);
    newCache =
        account ->
            new SchemaCache(
                account,
                context.sessions().withoutMappings(),
                compiler,
                context.executors().strand(workers),
                timer,
                heap);
    warmUp(compiler);
  }

  /** Loads the libraries' classes, which the first publisher should not wait for. */
  private static void warmUp(SchemaCompiler compiler) {
    ByteBuffer schema = StandardCharsets.UTF_8.encode("{\"pattern\":\"a\",\"maxLength\":0}");
    if (compiler.compile("a", Map.of("a", schema)) instanceof Compilation.Compiled(var compiled)) {
      compiled.validate(StandardCharsets.UTF_8.encode("\"a\""));
    }
  }

  @Override
  public CompletableFuture<Result> validate(
      String account, String stream, String key, ByteBuffer payload) {
    SchemaCache cache = accounts.computeIfAbsent(account, newCache);
    Optional<Result> quick =
        switch (cache.current(key)) {
          case Compilation.Compiled(var schema) -> schema.validateQuickly(payload);
          case Compilation.Failed failed -> Optional.of(unavailable(failed));
          case null, default -> Optional.empty();
        };
    if (quick.isPresent()) {
      Result result = violations.count(account, stream, key, quick.get());
      return result.status() == Status.VALID ? VALID : CompletableFuture.completedFuture(result);
    }
    ByteBuffer copy = copy(payload);
    return later(
        () ->
            cache
                .await(key)
                .thenApplyAsync(
                    outcome ->
                        outcome instanceof Compilation.Compiled(var schema)
                            ? schema.validate(copy)
                            : unavailable((Compilation.Failed) outcome),
                    cache.worker())
                .thenApply(result -> violations.count(account, stream, key, result)));
  }

  @Override
  public CompletableFuture<Result> validateSchema(String account, String key, ByteBuffer schema) {
    if (!schema.hasRemaining()) {
      return CompletableFuture.completedFuture(new Result(Status.INVALID, "it is empty"));
    }
    SchemaCache cache = accounts.computeIfAbsent(account, newCache);
    return later(
        () ->
            cache
                .compile(key, copy(schema))
                .handle(
                    (outcome, failure) ->
                        // References that cannot be read now are checked when the schema is used.
                        outcome instanceof Compilation.Failed(String why)
                            ? new Result(Status.INVALID, why)
                            : Result.VALID));
  }

  private static Result unavailable(Compilation.Failed failed) {
    return new Result(Status.UNAVAILABLE, failed.reason());
  }

  private static ByteBuffer copy(ByteBuffer borrowed) {
    return ByteBuffer.allocate(borrowed.remaining()).put(borrowed.duplicate()).flip();
  }

  /** Starts work whose result {@link #close} cancels. */
  private CompletableFuture<Result> later(Supplier<CompletableFuture<Result>> work) {
    CompletableFuture<Result> result = new CompletableFuture<>();
    Object ticket = new Object();
    open.put(ticket, result);
    if (isClosed) {
      cancel(ticket);
      return result;
    }
    var unused =
        VALID
            .thenCompose(any -> work.get())
            .whenComplete(
                (done, failure) -> {
                  if (open.remove(ticket) != null) {
                    result.complete(
                        failure == null
                            ? done
                            : new Result(Status.UNAVAILABLE, "the validator has failed"));
                  }
                });
    return result;
  }

  private void cancel(Object ticket) {
    CompletableFuture<Result> result = open.remove(ticket);
    if (result != null) {
      result.cancel(false);
    }
  }

  /** Has JetStream ask the next validator for what is open. */
  void close() {
    isClosed = true;
    open.keySet().forEach(this::cancel);
  }
}
