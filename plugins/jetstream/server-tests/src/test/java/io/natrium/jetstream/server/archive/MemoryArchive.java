package io.natrium.jetstream.server.archive;

import io.natrium.spi.plugin.Declaration;
import io.natrium.spi.plugin.PluginContext;
import io.natrium.spi.plugin.ServerPlugin;
import io.natrium.spi.store.Archive;
import io.natrium.spi.store.ArchiveStore;
import io.natrium.spi.store.Archives;
import io.natrium.spi.store.ConditionalWrites;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.function.Supplier;

/** The archive {@code cold} on the heap, with requests that fail or hang on demand. */
final class MemoryArchive implements ArchiveStore, ConditionalWrites {
  /** What happens to a request. */
  enum Fate {
    SUCCEEDS,
    FAILS,
    /** It takes effect, and fails. */
    LOSES_ANSWER,
    /** It waits for {@link #resume}. */
    HANGS
  }

  static final int CHUNK = 64 << 10;
  private static final int PAGE = 20;

  final ConcurrentSkipListMap<String, byte[]> objects = new ConcurrentSkipListMap<>();
  final AtomicInteger gets = new AtomicInteger();
  final List<Runnable> hanging = new CopyOnWriteArrayList<>();
  volatile BiFunction<String, String, Fate> fates = (verb, name) -> Fate.SUCCEEDS;
  volatile Map<String, Long> accounts = Map.of("*", -1L);
  volatile int chunkSize = CHUNK;
  volatile Duration deleteAfter = Duration.ofMillis(50);

  ServerPlugin plugin() {
    return new ServerPlugin() {
      @Override
      public void declare(Declaration declaration) {
        declaration.provides(Archives.class);
      }

      @Override
      public void start(PluginContext context) {
        context.publish(Archives.class, MemoryArchive.this::find);
      }
    };
  }

  private Optional<Archive> find(String name) {
    return Optional.of(
            new Archive(
                this,
                accounts,
                chunkSize,
                Duration.ofMillis(20),
                Duration.ofMillis(300),
                deleteAfter))
        .filter(any -> name.equals("cold"));
  }

  void all(Fate fate) {
    fates = (verb, name) -> fate;
  }

  /** Ends the faults, and runs the requests that hang. */
  void resume() {
    all(Fate.SUCCEEDS);
    while (!hanging.isEmpty()) {
      hanging.remove(0).run();
    }
  }

  List<String> names(String kind) {
    return objects.keySet().stream().filter(name -> name.contains("/" + kind)).toList();
  }

  /** All objects but the ID of the archive. */
  List<String> ofStreams() {
    return names("");
  }

  boolean contains(String text) {
    return objects.values().stream()
        .anyMatch(content -> new String(content, StandardCharsets.ISO_8859_1).contains(text));
  }

  private <T> CompletionStage<T> request(String verb, String name, Supplier<T> effect) {
    Fate fate = fates.apply(verb, name);
    CompletableFuture<T> result = new CompletableFuture<>();
    if (fate == Fate.HANGS) {
      hanging.add(() -> result.complete(effect.get()));
    } else if (fate == Fate.SUCCEEDS) {
      result.complete(effect.get());
    } else {
      T lost = fate == Fate.LOSES_ANSWER ? effect.get() : null;
      result.completeExceptionally(
          new IOException("status 503" + (lost == null ? "" : ", too late")));
    }
    return result;
  }

  @Override
  public CompletionStage<Void> put(String name, byte[] content) {
    return request("put", name, () -> objects.put(name, content)).thenRun(() -> {});
  }

  @Override
  public CompletionStage<Optional<byte[]>> get(String name, long offset, int length) {
    gets.addAndGet(name.contains("/chunk-") ? 1 : 0);
    return request(
        "get",
        name,
        () ->
            Optional.ofNullable(objects.get(name))
                .map(
                    all ->
                        Arrays.copyOfRange(
                            all,
                            (int) Math.min(offset, all.length),
                            (int) Math.min(offset + length, all.length))));
  }

  @Override
  public CompletionStage<Page> list(String prefix, String from) {
    return request(
        "list",
        prefix,
        () -> {
          List<Item> items =
              objects.tailMap(from, false).entrySet().stream()
                  .filter(object -> object.getKey().startsWith(prefix))
                  .limit(PAGE)
                  .map(object -> new Item(object.getKey(), object.getValue().length))
                  .toList();
          return new Page(items, items.size() < PAGE ? "" : items.get(PAGE - 1).name());
        });
  }

  @Override
  public CompletionStage<Void> delete(String name) {
    return request("delete", name, () -> objects.remove(name)).thenRun(() -> {});
  }

  @Override
  public Optional<ConditionalWrites> conditionalWrites() {
    return Optional.of(this);
  }

  private Optional<Version> version(String name) {
    return Optional.ofNullable(objects.get(name))
        .map(content -> new String(content, StandardCharsets.US_ASCII))
        .map(text -> new Version(text, text));
  }

  @Override
  public CompletionStage<Optional<Version>> read(String name) {
    return request("get", name, () -> version(name));
  }

  @Override
  public CompletionStage<Boolean> replace(String name, Optional<Version> expected, String text) {
    return request("put", name, () -> compareAndSet(name, expected, text));
  }

  private synchronized boolean compareAndSet(String name, Optional<Version> expected, String text) {
    boolean fits = version(name).equals(expected);
    if (fits) {
      objects.put(name, text.getBytes(StandardCharsets.US_ASCII));
    }
    return fits;
  }
}
