package io.natrium.kernel.inproc;

import io.natrium.spi.protocol.ProtocolProvider;
import io.natrium.spi.transport.PeerInfo;
import io.natrium.spi.transport.StreamHandler;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Connects clients of the same JVM without a socket, on a loop of its own. Thread: any. */
public final class InProcessTransport implements AutoCloseable {

  private static final PeerInfo PEER = new PeerInfo("inproc", "pipe", 0, Map.of());

  /** Loops that plugins may hold before connections wait for the last one. */
  private static final int MOST_HELD = 8;

  private final ProtocolProvider protocol;
  private final List<InProcessLoop> held = new ArrayList<>();
  private final Set<InProcessChannel> channels = ConcurrentHashMap.newKeySet();
  private InProcessLoop loop;
  private boolean closed;

  public InProcessTransport(ProtocolProvider protocol) {
    this.protocol = protocol;
  }

  /**
   * Connects a client; waits for the loop up to a second.
   *
   * @throws IllegalStateException if the server is closed
   */
  public InProcessConnection connect() {
    while (true) {
      InProcessChannel channel = newChannel();
      InProcessLoop serving = channel.loop();
      if (serving.begins(() -> open(channel)) || !replace(serving)) {
        return channel;
      }
      channels.remove(channel);
    }
  }

  private void open(InProcessChannel channel) {
    StreamHandler handler = protocol.accept(PEER);
    if (handler == null) {
      channel.close(false);
    } else {
      channel.open(handler);
    }
  }

  private synchronized InProcessChannel newChannel() {
    if (closed) {
      throw new IllegalStateException("the server is closed");
    }
    if (loop == null) {
      loop = new InProcessLoop();
    }
    InProcessChannel channel = new InProcessChannel(PEER, loop, channels::remove);
    channels.add(channel);
    return channel;
  }

  /** Has the next connection use another loop; false if there may be no more. */
  private synchronized boolean replace(InProcessLoop silent) {
    if (loop == silent && held.size() < MOST_HELD) {
      held.add(silent);
      loop = null;
    }
    return loop != silent;
  }

  @Override
  public synchronized void close() {
    closed = true;
    channels.forEach(channel -> channel.close(true)); // such as one that had no session yet
    held.forEach(InProcessLoop::end);
    if (loop != null) {
      loop.end();
      loop.awaitEnd();
    }
    channels.forEach(InProcessChannel::endInput); // a loop that has ended takes no close
  }
}
