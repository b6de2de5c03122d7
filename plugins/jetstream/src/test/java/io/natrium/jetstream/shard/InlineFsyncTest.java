package io.natrium.jetstream.shard;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.stream.Stream;
import io.natrium.jetstream.stream.StreamState;
import io.natrium.shared.log.RecordLog;
import io.natrium.shared.log.engine.JournalLog;
import io.natrium.shared.log.journal.FileJournals;
import io.natrium.spi.session.Message;
import io.natrium.spi.session.MessageSink;
import io.natrium.spi.store.Journal;
import io.natrium.spi.store.JournalProvider;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A shard runs the fsync of a lone publisher itself, and goes on working if that stalls. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class InlineFsyncTest {

  /** An fsync that ends when the test says how. */
  private record HeldFsync(Thread thread, CompletableFuture<Boolean> succeeds) {}

  @TempDir private Path directory;

  private final ScheduledExecutorService workers = Executors.newScheduledThreadPool(2);
  private final BlockingQueue<HeldFsync> fsyncs = new LinkedBlockingQueue<>();
  private final Set<Thread> writers = ConcurrentHashMap.newKeySet();
  private volatile boolean holdsFsyncs;
  private volatile Stream stream;
  private Thread own;
  private Shard shard;
  private MessageSink entrance;

  @BeforeEach
  void createStream() throws IOException {
    open();
    StreamConfig config = StreamConfig.builder().name("S").subjects(List.of("s")).build();
    CompletableFuture<Long> created = new CompletableFuture<>();
    shard.execute(
        () -> shard.table().create(StreamState.of("A", shard.now(), config), created, shard.now()));
    created.join();
    entrance = onShard(() -> shard.entrance(stream, Integer.MAX_VALUE, Long.MAX_VALUE));
    writers.clear();
    holdsFsyncs = true;
  }

  private void open() throws IOException {
    shard = new Shard(new Setting(), false, Thread::new);
    CompletableFuture<Thread> first = CompletableFuture.supplyAsync(Thread::currentThread, shard);
    shard.open();
    own = first.join();
  }

  @AfterEach
  void close() {
    holdsFsyncs = false;
    fsyncs.forEach(each -> each.succeeds().complete(true));
    shard.close().toCompletableFuture().join();
    workers.shutdownNow();
  }

  private <T> T onShard(Supplier<T> question) {
    return CompletableFuture.supplyAsync(question, shard).join();
  }

  private long stored() {
    return onShard(() -> stream.messages().lastSequence());
  }

  private void awaitStored(long count) {
    while (stored() < count) {
      HeldFsync other = fsyncs.poll(); // such as that of a checkpoint
      if (other != null) {
        other.succeeds().complete(true);
      }
    }
  }

  private void publish(int count) {
    for (int i = 0; i < count; i++) {
      entrance.onMessage(Message.of("s", "r", null, new byte[10]));
    }
    entrance.onBatchEnd();
  }

  /** A timer of the log may be due at the wrong moment; then the next message is tried. */
  private HeldFsync stallOnOwnThread() throws InterruptedException {
    while (true) {
      long before = stored();
      publish(1);
      HeldFsync fsync = fsyncs.take();
      if (fsync.thread() == own) {
        return fsync;
      }
      fsync.succeeds().complete(true);
      awaitStored(before + 1);
    }
  }

  @Test
  void shouldServeOthersWhileItsFsyncStalls() throws InterruptedException {
    HeldFsync stalled = stallOnOwnThread();
    assertNotSame(own, onShard(Thread::currentThread));
    long before = stored();
    publish(1);
    assertEquals(before, stored(), "nothing takes effect before its fsync");

    stalled.succeeds().complete(true);

    HeldFsync next = fsyncs.take();
    assertNotSame(own, next.thread(), "the own thread applies the first commit meanwhile");
    assertEquals(before + 1, stored());
    assertSame(own, onShard(Thread::currentThread));
    next.succeeds().complete(true);
    awaitStored(before + 2);
    assertEquals(Set.of(own), writers);
  }

  @Test
  void shouldLeaveTheFsyncOfManyMessagesToAWorker() throws InterruptedException {
    shard.execute(() -> publish(129));
    HeldFsync fsync = fsyncs.take();
    fsync.succeeds().complete(true);
    assertNotSame(own, fsync.thread());
    awaitStored(129);
  }

  @Test
  void shouldCloseOnItsOwnThreadBehindAStalledFsync() throws Exception {
    HeldFsync stalled = stallOnOwnThread();
    long before = stored();
    publish(1);
    CompletableFuture<Void> closed = shard.close().toCompletableFuture();
    assertEquals(before, stored());
    assertFalse(closed.isDone());

    holdsFsyncs = false;
    stalled.succeeds().complete(true);
    closed.join();

    assertEquals(Set.of(own), writers);
    open();
    assertEquals(before + 2, stored());
  }

  @Test
  void shouldStoreNothingIfItsFsyncFails() throws InterruptedException {
    HeldFsync stalled = stallOnOwnThread();
    long before = stored();
    stalled.succeeds().complete(false);
    while (onShard(() -> shard.log().waiting()) > 0) {
      Thread.onSpinWait();
    }
    assertEquals(before, stored());
    assertTrue(fsyncs.isEmpty());
  }

  private final class Disk implements JournalProvider {
    @Override
    public String kind() {
      return "held";
    }

    @Override
    public Journal open(Path folder, long segmentSize) throws IOException {
      Journal files = new FileJournals().open(folder, segmentSize);
      return (Journal)
          Proxy.newProxyInstance(
              Journal.class.getClassLoader(),
              new Class<?>[] {Journal.class},
              (proxy, method, arguments) -> {
                before(method.getName());
                return method.invoke(files, arguments);
              });
    }

    private void before(String call) throws IOException {
      if (Set.of("append", "roll", "close").contains(call)) {
        writers.add(Thread.currentThread());
      } else if (call.equals("force") && holdsFsyncs) {
        HeldFsync fsync = new HeldFsync(Thread.currentThread(), new CompletableFuture<>());
        fsyncs.add(fsync);
        if (!fsync.succeeds().join()) {
          throw new IOException("as the test wants");
        }
      }
    }
  }

  private final class Setting extends BareSetting {
    @Override
    public RecordLog open(Executor owner) throws IOException {
      return new JournalLog(directory, new Disk(), JournalLog.Settings.durable(), owner, workers);
    }

    @Override
    void found(Shard in, Stream changed) {
      stream = changed;
    }

    @Override
    public void removed(Stream removed) {
      stream = null;
    }
  }
}
