package io.natrium.tcp.netty;

import io.natrium.spi.transport.PeerInfo;
import io.netty.channel.socket.SocketChannel;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An accepted connection on its way to a loop. It may be offered to several; the first that comes
 * to it takes it. Owned by the accepting loop, except what the takers do.
 */
final class Arrival {

  /** How long a loop has to take it before others are asked as well. */
  static final long PATIENCE_MILLIS = 250;

  private static final Logger LOG = LoggerFactory.getLogger(Arrival.class);
  private static final long PATIENCE = TimeUnit.MILLISECONDS.toNanos(PATIENCE_MILLIS);

  /** When no loop has taken it by then, the peer may try another server. */
  private static final long LIMIT = TimeUnit.SECONDS.toNanos(10);

  private final SocketChannel channel;
  private final PeerInfo peer;
  private final ChannelSetup setup;
  private final AtomicBoolean taken = new AtomicBoolean();
  private final long began = System.nanoTime();
  private long offeredAt;

  Arrival(SocketChannel channel, PeerInfo peer, ChannelSetup setup) {
    this.channel = channel;
    this.peer = peer;
    this.setup = setup;
  }

  void offer(TcpLoop loop) {
    offeredAt = System.nanoTime();
    loop.offer(() -> take(loop));
  }

  private void take(TcpLoop loop) {
    if (!taken.compareAndSet(false, true)) {
      return;
    }
    try {
      setup.configure(channel.pipeline(), loop, peer);
      loop.adopt(channel);
    } catch (RejectedExecutionException e) {
      LOG.debug("A connection of {}:{} is refused: {}", peer.host(), peer.port(), e.getMessage());
      channel.unsafe().closeForcibly();
    } catch (RuntimeException e) {
      LOG.error("A connection of {}:{} could not be set up", peer.host(), peer.port(), e);
      channel.unsafe().closeForcibly();
    }
  }

  boolean isTaken() {
    return taken.get();
  }

  /** Whether nothing is left to do for it; if it waits for too long, another loop is asked. */
  boolean isSettled(Loops loops) {
    long now = System.nanoTime();
    if (taken.get() || now - offeredAt < PATIENCE) {
      return taken.get();
    }
    if (now - began > LIMIT) {
      LOG.error("A connection of {}:{} is given up: no loop answers", peer.host(), peer.port());
      giveUpIfLate();
      return true;
    }
    try {
      offer(loops.next());
      return false;
    } catch (RejectedExecutionException e) {
      LOG.debug("A connection of {}:{} came while the loops end", peer.host(), peer.port());
      giveUpIfLate();
      return true;
    }
  }

  /** Closes it, unless a loop has it or may come to it any moment. */
  void giveUpIfLate() {
    if (System.nanoTime() - began >= PATIENCE && taken.compareAndSet(false, true)) {
      channel.unsafe().closeForcibly();
    }
  }
}
