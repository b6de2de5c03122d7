package io.natrium.testkit;

import io.natrium.spi.Registration;
import io.natrium.spi.config.TlsOptions;
import io.natrium.spi.transport.IoLoop;
import io.natrium.spi.transport.PeerInfo;
import io.natrium.spi.transport.StreamChannel;
import io.natrium.spi.transport.TlsInfo;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;

/** A channel without a socket or a clock. Owner: the thread of the test, which is its loop. */
public final class ManualChannel implements StreamChannel, IoLoop {
  private final Thread owner = Thread.currentThread();
  private final Queue<Runnable> scheduled = new ConcurrentLinkedQueue<>();
  private final Queue<Runnable> immediate = new ConcurrentLinkedQueue<>();
  private volatile boolean isClosed;

  /** Runs the tasks without a delay that wait now. */
  public void runImmediate() {
    for (int left = immediate.size(); left > 0; left--) {
      immediate.remove().run();
    }
  }

  /** Runs the tasks that wait now, whatever their delay. */
  public void runScheduled() {
    runImmediate();
    for (Runnable task : List.copyOf(scheduled)) {
      if (scheduled.remove(task)) { // unless an earlier one has cancelled it
        task.run();
      }
    }
  }

  public boolean isClosed() {
    return isClosed;
  }

  @Override
  public void execute(Runnable task) {
    immediate.add(task);
  }

  @Override
  public Registration schedule(Runnable task, long delay, TimeUnit unit) {
    scheduled.add(task);
    return () -> scheduled.remove(task);
  }

  @Override
  public boolean inLoop() {
    return Thread.currentThread() == owner;
  }

  @Override
  public PeerInfo peer() {
    return new PeerInfo("tcp", "127.0.0.1", 1, Map.of());
  }

  @Override
  public IoLoop loop() {
    return this;
  }

  @Override
  public void requestFlush() {}

  @Override
  public void pauseReads() {}

  @Override
  public void resumeReads() {}

  @Override
  public CompletionStage<TlsInfo> startTls(TlsOptions tls, boolean asClient, byte[] received) {
    throw new UnsupportedOperationException();
  }

  @Override
  public Optional<TlsInfo> tls() {
    return Optional.empty();
  }

  @Override
  public void close(boolean flushFirst) {
    isClosed = true;
  }
}
