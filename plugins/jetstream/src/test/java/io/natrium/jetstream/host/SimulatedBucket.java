package io.natrium.jetstream.host;

import static io.natrium.jetstream.host.SimulatedWorld.MILLISECOND;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.archive.Folder;
import io.natrium.jetstream.archive.Listing;
import io.natrium.jetstream.archive.Manifest;
import io.natrium.jetstream.cold.ChunkObject;
import io.natrium.jetstream.cold.Lineage;
import io.natrium.jetstream.host.Coverage.Event;
import io.natrium.shared.log.encryption.Encryption;
import io.natrium.spi.store.Archive;
import io.natrium.spi.store.ArchiveStore;
import io.natrium.spi.store.Archives;
import io.natrium.spi.store.ConditionalWrites;
import io.natrium.spi.store.ConditionalWrites.Version;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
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

  static final Duration DELETE_AFTER = Duration.ofSeconds(6);

  /** What the S3 server makes of conditional writes. */
  enum Conditions {
    CHECKED,
    IGNORED,
    ABSENT
  }

  /** Learns of a request before it takes effect. */
  interface Witness {
    void changes(SimulatedServer by, Event event, String name);
  }

  private static final int CHUNK = 32 << 10;
  private static final int PAGE = 4;

  /** Of 100 requests so many fail, half of them after they have taken effect. */
  int unreliability;

  /** The max ns of the way there, and of the way back. */
  long latency = 20 * MILLISECOND;

  /** Number of listings so far. */
  int listings;

  Conditions conditions = Conditions.CHECKED;
  Witness witness =
      (by, event, name) ->
          assertTrue(
              event != Event.OBJECT_DELETED || !isInManifest(name), () -> name + " is needed");

  private final SimulatedWorld world;
  private final NavigableMap<String, byte[]> objects = new TreeMap<>();

  SimulatedBucket(SimulatedWorld world) {
    this.world = world;
  }

  /** The archives as a process is configured with them. */
  Archives archives(SimulatedServer process) {
    Map<String, Archive> byPrefix = new HashMap<>();
    return name ->
        Optional.ofNullable(process.store.archives.get(name))
            .map(
                prefix ->
                    byPrefix.computeIfAbsent(
                        prefix,
                        any ->
                            new Archive(
                                new Connection(process, prefix),
                                Map.of("*", -1L),
                                CHUNK,
                                Duration.ofSeconds(2),
                                Duration.ofSeconds(8),
                                DELETE_AFTER)));
  }

  byte[] content(String name) {
    return Objects.requireNonNull(objects.get(name), name);
  }

  /** The objects by the prefixes of their streams. */
  Map<String, Listing> folders() {
    Map<String, Long> sizes = new TreeMap<>();
    objects.forEach((name, content) -> sizes.put(name, (long) content.length));
    return Folder.byStream(sizes);
  }

  /** The newest manifest of a stream. */
  Optional<Manifest> manifest(String prefix) {
    List<String> all = names(prefix + Lineage.MANIFEST);
    try {
      return all.isEmpty()
          ? Optional.empty()
          : Optional.of(Manifest.read(content(all.get(all.size() - 1)), Encryption.NONE));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static String prefixOf(String name) {
    return name.substring(0, name.lastIndexOf('/') + 1);
  }

  /** Whether the newest manifest of a stream that is not deleted has a chunk. */
  boolean isInManifest(String name) {
    return manifest(prefixOf(name)).filter(it -> !it.isDeleted()).stream()
        .flatMap(it -> it.chunks().stream())
        .anyMatch(chunk -> name.endsWith(chunk.object().name()));
  }

  /** The names that begin with a prefix, in order. */
  List<String> names(String prefix) {
    return objects.keySet().stream().filter(name -> name.startsWith(prefix)).toList();
  }

  boolean contains(String text) {
    return objects.values().stream()
        .anyMatch(content -> new String(content, ISO_8859_1).contains(text));
  }

  private final class Connection implements ArchiveStore, ConditionalWrites {
    private final SimulatedServer process;
    private final String root;

    Connection(SimulatedServer process, String root) {
      this.process = process;
      this.root = root;
    }

    @Override
    public Optional<ConditionalWrites> conditionalWrites() {
      return conditions == Conditions.ABSENT ? Optional.empty() : Optional.of(this);
    }

    private Optional<Version> version(String name) {
      return Optional.ofNullable(objects.get(root + name))
          .map(content -> new String(content, ISO_8859_1))
          .map(text -> new Version(text, text));
    }

    @Override
    public CompletionStage<Optional<Version>> read(String name) {
      return request(() -> version(name));
    }

    @Override
    public CompletionStage<Boolean> replace(String name, Optional<Version> expected, String text) {
      return request(
          () -> {
            boolean fits = conditions == Conditions.IGNORED || version(name).equals(expected);
            if (fits) {
              witness.changes(process, Event.OBJECT_UPLOADED, root + name);
              objects.put(root + name, text.getBytes(ISO_8859_1));
            }
            return fits;
          });
    }

    private <T> CompletionStage<T> request(Supplier<T> effect) {
      if (process.store.probe.isRecovering()) { // it blocks on a lost footer, so no time can pass
        return CompletableFuture.completedStage(effect.get());
      }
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
            witness.changes(process, event, root + name);
            effect.run();

            // The name of a chunk ends in the salt of its checksums, which no seed chooses.
            world.note(
                process.name() + " " + event + " " + name.substring(0, name.lastIndexOf('-')));
            if (name.contains(ChunkObject.NAME_START)) {
              world.coverage.add(event);
            }
            return null;
          });
    }

    @Override
    public CompletionStage<Void> put(String name, byte[] content) {
      return change(Event.OBJECT_UPLOADED, name, () -> objects.put(root + name, content.clone()));
    }

    @Override
    public CompletionStage<Void> delete(String name) {
      return change(Event.OBJECT_DELETED, name, () -> objects.remove(root + name));
    }

    @Override
    public CompletionStage<Optional<byte[]>> get(String name, long offset, int length) {
      if (name.contains(ChunkObject.NAME_START)) {
        world.coverage.add(Event.OBJECT_READ);
      }
      return request(
          () ->
              Optional.ofNullable(objects.get(root + name))
                  .map(
                      all ->
                          Arrays.copyOfRange(
                              all,
                              (int) Math.min(offset, all.length),
                              (int) Math.min(offset + length, all.length))));
    }

    @Override
    public CompletionStage<Page> list(String prefix, String from) {
      listings += from.isEmpty() ? 1 : 0;
      return request(
          () -> {
            List<Item> items =
                names(root + prefix).stream()
                    .map(name -> name.substring(root.length()))
                    .filter(name -> name.compareTo(from) > 0)
                    .limit(PAGE)
                    .map(name -> new Item(name, content(root + name).length))
                    .toList();
            return new Page(items, items.size() < PAGE ? "" : items.get(PAGE - 1).name());
          });
    }
  }
}
