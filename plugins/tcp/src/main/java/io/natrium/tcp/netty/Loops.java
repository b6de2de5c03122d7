package io.natrium.tcp.netty;

import io.natrium.spi.memory.HeapMeter;
import io.natrium.spi.memory.MemoryBudget;
import io.netty.channel.ServerChannel;
import io.netty.channel.socket.SocketChannel;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The loops of a transport, and one more that accepts connections and runs no code of others: a
 * loop that a plugin holds keeps nobody out. Where all are held there will be others in their
 * place, as many again at most. Thread: any.
 */
public final class Loops {

  private static final Logger LOG = LoggerFactory.getLogger(Loops.class);

  /** A loop that is silent for longer is held, and not only busy. */
  private static final long PATIENCE = TimeUnit.SECONDS.toNanos(1);

  private static final long LOOK_MILLIS = 50;

  /** Bytes of heap of a busy loop, with what the kernel and the protocols keep for it. */
  private static final int LOOP_BYTES = 256 << 10;

  private final Sockets sockets;
  private final HeapMeter heap;
  private final HeapMeter pipelines;
  private final ThreadFactory threads;
  private final TcpLoop accepting;
  private final PooledHeap pooled;
  private final int most;
  private final AtomicInteger turn = new AtomicInteger();
  private final List<ServerChannel> servers = new CopyOnWriteArrayList<>();
  private volatile List<TcpLoop> loops;
  private boolean closed; // guarded by this

  private Loops(LoopOptions options, Function<String, ThreadFactory> threads, MemoryBudget memory) {
    this.sockets = Sockets.of(options);
    this.threads = threads.apply("loop");
    this.heap = memory.meter("loops", HeapMeter.Kind.LASTING, memory.total());
    this.pipelines = memory.meter("transport_output", HeapMeter.Kind.TRANSIENT, memory.total() / 8);
    this.accepting = new TcpLoop(threads.apply("accept"), sockets, pipelines);
    this.pooled =
        new PooledHeap(
            memory.meter("transport_pool", HeapMeter.Kind.LASTING, memory.total()), accepting);
    int count = options.count(Runtime.getRuntime().availableProcessors(), memory.total());
    if (count > LoopOptions.fitting(memory.total())) {
      LOG.warn(
          "A heap of {} MiB has room for {} event loops, not for {}; it may run out under load",
          memory.total() >> 20,
          LoopOptions.fitting(memory.total()),
          count);
    }
    this.most = 2 * count;
    List<TcpLoop> made = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      made.add(newLoop());
    }
    this.loops = List.copyOf(made);
    LOG.debug("{} loops on {}", made.size(), sockets);
  }

  /** Makes the loops; their threads start with the first channel. */
  public static Loops open(
      LoopOptions options, Function<String, ThreadFactory> threads, MemoryBudget memory) {
    return new Loops(options, threads, memory);
  }

  private TcpLoop newLoop() {
    heap.add(LOOP_BYTES);
    return new TcpLoop(threads, sockets, pipelines);
  }

  /** The loop of the listening sockets. */
  TcpLoop accepting() {
    return accepting;
  }

  /**
   * The loop with the fewest channels of those that answer; loops with equally few take turns. If
   * none answers, the one that is silent for the shortest time, or a new one.
   */
  public TcpLoop next() {
    pooled.start();
    List<TcpLoop> among = loops;
    int first = Math.floorMod(turn.getAndIncrement(), among.size());
    TcpLoop best = null;
    long silence = 0;
    int fewest = 0;
    for (int i = 0; i < among.size(); i++) {
      TcpLoop loop = among.get((first + i) % among.size());
      long silent = loop.silence();
      int connections = loop.connections();
      if (best == null || silent < silence || (silent == silence && connections < fewest)) {
        best = loop;
        silence = silent;
        fewest = connections;
      }
    }
    return silence > PATIENCE ? another(among, best) : best;
  }

  private synchronized TcpLoop another(List<TcpLoop> silent, TcpLoop otherwise) {
    if (closed || loops != silent || silent.size() >= most) {
      return otherwise;
    }
    LOG.warn("None of {} loops answers; connections go to another one", silent.size());
    TcpLoop made = newLoop();
    List<TcpLoop> more = new ArrayList<>(silent);
    more.add(made);
    loops = List.copyOf(more);
    return made;
  }

  /** The loops that serve connections, at this moment. */
  public List<TcpLoop> all() {
    return loops;
  }

  /** Channels on all loops, listening sockets included. */
  public int connections() {
    int sum = accepting.connections();
    for (TcpLoop loop : loops) {
      sum += loop.connections();
    }
    return sum;
  }

  private static boolean isHeld(TcpLoop loop) {
    return loop.silence() > PATIENCE;
  }

  /** Whether a channel is left on a loop that is not held. */
  public boolean serves() {
    boolean some = accepting.connections() > 0;
    for (TcpLoop loop : loops) {
      if (loop.connections() > 0 && !isHeld(loop)) {
        loop.ask(() -> {});
        some = true;
      }
    }
    return some;
  }

  /** Runs something small after a delay, whatever holds the loops of connections. */
  public void later(Runnable task, long delay, TimeUnit unit) {
    accepting.schedule(task, delay, unit);
  }

  /** Whether the caller runs on one of the loops. */
  public boolean inLoop() {
    for (TcpLoop loop : loops) {
      if (loop.inLoop()) {
        return true;
      }
    }
    return accepting.inLoop();
  }

  /** A listening socket for {@link TcpLoop#adopt}. Thread: loop. */
  ServerChannel newServer() {
    ServerChannel server = sockets.newServer();
    servers.add(server);
    server.closeFuture().addListener(closed -> servers.remove(server));
    return server;
  }

  /** Where the listening sockets are bound. Thread: any. */
  public List<SocketAddress> boundAddresses() {
    return servers.stream().map(ServerChannel::localAddress).filter(Objects::nonNull).toList();
  }

  /** Sets the options of an accepted socket that it did not inherit. Thread: loop. */
  void accepted(SocketChannel channel) {
    sockets.accepted(channel);
  }

  /** A socket to connect, for {@link TcpLoop#adopt}. Thread: loop. */
  SocketChannel newClient() {
    return sockets.newClient();
  }

  /** Drops the channels that are still open after a delay, with what they have not sent. */
  public void cutOffAfter(Duration delay) {
    for (TcpLoop loop : loops) {
      loop.cutOffAfter(delay);
    }
  }

  /**
   * Closes every channel, each after a last flush, ends the threads and waits for them, but not for
   * those that something holds. Blocks; never called on a loop.
   *
   * @return whether all of it ended within the limit
   */
  public boolean close(Duration limit) throws InterruptedException {
    long deadline = System.nanoTime() + limit.toNanos();
    List<TcpLoop> ending = end();
    List<CompletableFuture<Void>> emptied = new ArrayList<>();
    for (TcpLoop loop : ending) {
      emptied.add(loop.closeChannels().toCompletableFuture());
    }
    long cutOff = deadline - limit.toNanos() / 2;
    boolean inTime = true;
    for (int i = 0; i < emptied.size(); i++) {
      inTime &= await(emptied.get(i), ending.get(i), cutOff);
    }
    if (!inTime) {
      LOG.warn("Channels did not close in time and are cut off");
    }
    for (TcpLoop loop : ending) {
      loop.events().shutdownGracefully(0, remaining(deadline), TimeUnit.NANOSECONDS);
    }
    boolean ended = true;
    for (TcpLoop loop : ending) {
      if (loop.awaitEnd(isHeld(loop) ? 1 : remaining(deadline))) {
        loop.free();
      } else {
        ended = false;
      }
    }
    return ended;
  }

  /** Waits for the last channel of a loop as long as the loop answers. */
  private static boolean await(CompletableFuture<Void> emptied, TcpLoop loop, long deadline)
      throws InterruptedException {
    while (!emptied.isDone() && !isHeld(loop) && System.nanoTime() - deadline < 0) {
      try {
        emptied.get(LOOK_MILLIS, TimeUnit.MILLISECONDS);
      } catch (TimeoutException e) {
        LOG.trace("Channels are still closing");
      } catch (ExecutionException e) {
        throw new IllegalStateException("closing the channels of a loop failed", e.getCause());
      }
    }
    return emptied.isDone();
  }

  /** Makes no more loops; returns all there are, the accepting one first. */
  private synchronized List<TcpLoop> end() {
    closed = true;
    List<TcpLoop> all = new ArrayList<>(loops.size() + 1);
    all.add(accepting);
    all.addAll(loops);
    return all;
  }

  private static long remaining(long deadline) {
    return Math.max(1, deadline - System.nanoTime());
  }
}
