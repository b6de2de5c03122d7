package io.natrium.jetstream.host;

import static io.natrium.jetstream.host.SimulatedWorld.MILLISECOND;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.natrium.jetstream.cold.Lineage;
import io.natrium.jetstream.host.Coverage.Event;
import io.natrium.spi.store.Archive;
import io.natrium.spi.store.ArchiveStore;
import io.natrium.spi.store.Archives;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/**
 * The bucket that all servers archive to. A request takes effect even if its server has crashed
 * meanwhile. Owner: the thread of the test.
 */
@NullMarked
final class SimulatedBucket {

  static final String ARCHIVE = "cold";

  private static final int CHUNK = 32 << 10;
  private static final int PAGE = 4;

  /** Of 100 requests so many fail, half of them after they have taken effect. */
  int unreliability;

  /** The max ns of the way there, and of the way back. */
  long latency = 20 * MILLISECOND;

  private final SimulatedWorld world;
  private final NavigableMap<String, byte[]> objects = new TreeMap<>();

  SimulatedBucket(SimulatedWorld world) {
    this.world = world;
  }

  /** The archives as a process is configured with them. */
  Archives archives(SimulatedWorld.Node process) {
    Archive archive =
        new Archive(
            new Connection(process),
            Map.of("*", -1L),
            CHUNK,
            Duration.ofSeconds(2),
            Duration.ofSeconds(8));
    return name -> name.equals(ARCHIVE) ? Optional.of(archive) : Optional.empty();
  }

  /** The names that begin with a prefix, in order. */
  List<String> names(String prefix) {
    return objects.keySet().stream().filter(name -> name.startsWith(prefix)).toList();
  }

  boolean contains(String text) {
    return objects.values().stream()
        .anyMatch(content -> new String(content, ISO_8859_1).contains(text));
  }

  private final class Connection implements ArchiveStore {
    private final SimulatedWorld.Node process;

    Connection(SimulatedWorld.Node process) {
      this.process = process;
    }

    private <T> CompletionStage<T> request(Supplier<T> effect) {
      CompletableFuture<T> answer = new CompletableFuture<>();
      // The real timeout of an open request would keep the whole run on the heap for minutes.
      world.onClose(() -> answer.cancel(false));
      boolean fails = world.random.nextInt(100) < unreliability;
      boolean arrives = process.isUp() && (!fails || world.random.nextBoolean());
      world.after(
          world.random.nextLong(latency),
          () -> {
            T result = arrives ? effect.get() : null;
            Runnable reply =
                fails
                    ? () -> answer.completeExceptionally(new IOException("status 503"))
                    : () -> answer.complete(result);
            world.after(world.random.nextLong(latency), () -> process.run(reply));
          });
      return answer;
    }

    private CompletionStage<Void> change(Event event, String name, Runnable effect) {
      return request(
          () -> {
            effect.run();

            // The name of a chunk ends in the salt of its checksums, which no seed chooses.
            world.note(
                process.name() + " " + event + " " + name.substring(0, name.lastIndexOf('-')));
            if (!name.contains(Lineage.MANIFEST)) {
              world.coverage.add(event);
            }
            return null;
          });
    }

    @Override
    public CompletionStage<Void> put(String name, byte[] content) {
      return change(Event.OBJECT_UPLOADED, name, () -> objects.put(name, content.clone()));
    }

    @Override
    public CompletionStage<Void> delete(String name) {
      return change(Event.OBJECT_DELETED, name, () -> objects.remove(name));
    }

    @Override
    public CompletionStage<Optional<byte[]>> get(String name, long offset, int length) {
      world.coverage.add(Event.OBJECT_READ);
      return request(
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
          () -> {
            List<Item> items =
                names(prefix).stream()
                    .filter(name -> name.compareTo(from) > 0)
                    .limit(PAGE)
                    .map(name -> new Item(name, objects.get(name).length))
                    .toList();
            return new Page(items, items.size() < PAGE ? "" : items.get(PAGE - 1).name());
          });
    }
  }
}
