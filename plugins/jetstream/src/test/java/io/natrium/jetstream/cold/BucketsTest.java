package io.natrium.jetstream.cold;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.spi.store.Archive;
import io.natrium.spi.store.ArchiveStore;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Reads from an archive whose plugin comes and goes. */
@Timeout(60)
class BucketsTest {
  private static final byte[] CONTENT = {1, 2, 3};

  private record ReadOnlyStore(CompletableFuture<Optional<byte[]>> answer) implements ArchiveStore {
    @Override
    public CompletionStage<Optional<byte[]>> get(String name, long offset, int length) {
      return answer;
    }

    @Override
    public CompletionStage<Void> put(String name, byte[] content) {
      throw new AssertionError("put");
    }

    @Override
    public CompletionStage<Page> list(String prefix, String from) {
      throw new AssertionError("list");
    }

    @Override
    public CompletionStage<Void> delete(String name) {
      throw new AssertionError("delete");
    }
  }

  private final ScheduledExecutorService workers = Executors.newSingleThreadScheduledExecutor();
  private final AtomicReference<Optional<Archive>> offered =
      new AtomicReference<>(Optional.empty());
  private final Buckets buckets = new Buckets(name -> offered.get(), workers);

  @AfterEach
  void stopWorkers() {
    workers.shutdownNow();
  }

  private void offer(CompletableFuture<Optional<byte[]>> answer) {
    Duration second = Duration.ofSeconds(1);
    ArchiveStore store = new ReadOnlyStore(answer);
    offered.set(Optional.of(new Archive(store, Map.of(), 1 << 20, second, second)));
  }

  private CompletableFuture<byte[]> read() {
    return buckets.get("cold", "object", 0, CONTENT.length);
  }

  private void assertSucceedsOnceOffered(CompletableFuture<byte[]> read) {
    assertFalse(read.isDone());
    offer(CompletableFuture.completedFuture(Optional.of(CONTENT)));
    assertArrayEquals(CONTENT, read.join());
    assertEquals(Optional.empty(), buckets.failure());
  }

  @Test
  void waitsForAPluginThatIsReloading() {
    assertSucceedsOnceOffered(read());
  }

  @Test
  void repeatsAReadThatThePluginHasEndedAsItStopped() {
    CompletableFuture<Optional<byte[]>> inFlight = new CompletableFuture<>();
    offer(inFlight);
    CompletableFuture<byte[]> read = read();
    offered.set(Optional.empty());
    inFlight.completeExceptionally(new IOException("the plugin stops"));
    assertSucceedsOnceOffered(read);
  }

  @Test
  void reportsTheFailureOfARunningPluginAtOnce() {
    offer(CompletableFuture.failedFuture(new IOException("access denied")));
    assertTrue(read().isCompletedExceptionally());
    assertEquals(
        Optional.of("a get request to archive cold fails: access denied"), buckets.failure());
  }

  @Test
  void waitsOnlyOnceForAPluginThatStaysAway() {
    assertThrows(CompletionException.class, read()::join);
    assertEquals(
        Optional.of("a get request to archive cold fails: no plugin offers it"), buckets.failure());
    assertTrue(read().isCompletedExceptionally());
  }
}
