package io.natrium.shared.transport;

import io.natrium.spi.transport.DialSpec;
import io.natrium.spi.transport.ListenSpec;
import io.natrium.spi.transport.Listener;
import io.natrium.spi.transport.PeerInfo;
import io.natrium.spi.transport.StreamChannel;
import io.natrium.spi.transport.StreamHandler;
import io.natrium.spi.transport.TransportProvider;
import java.io.IOException;
import java.net.SocketAddress;
import java.net.SocketTimeoutException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * A transport on socket channels, without TLS. A subclass says how sockets are made. This class has
 * the loop, reads, partial writes, back-pressure, timers and the close. One thread serves all
 * channels. Thread: any.
 */
public abstract class SocketTransport implements TransportProvider, AutoCloseable {

  private static final long LOOK_EVERY_MILLIS = 10;

  private final SelectorLoop loop;

  /** Starts the loop on a thread of {@code context.executors().threads(name)}. */
  protected SocketTransport(ThreadFactory threads) throws IOException {
    loop = new SelectorLoop(threads, this::peer);
  }

  /** The Internet or Unix domain address for a listener or a dial. Must not block. */
  protected abstract SocketAddress address(String host, int port);

  /** Describes the peer of a connected socket, and may set its options. Thread: the loop. */
  protected abstract PeerInfo peer(SocketChannel socket);

  /** Binds a listening socket; a subclass may prepare the address or set options first. */
  protected void bind(ServerSocketChannel socket, SocketAddress address) throws IOException {
    socket.bind(address);
  }

  /** Cleans up after a listener has stopped accepting. Does nothing by default. */
  protected void unbound(SocketAddress address) throws IOException {}

  @Override
  public final Listener listen(ListenSpec spec, Function<PeerInfo, StreamHandler> accept)
      throws IOException {
    if (spec.tls().isPresent()) {
      throw new IOException("transport " + scheme() + " has no TLS");
    }
    SocketAddress address = address(spec.host(), spec.port());
    ServerSocketChannel socket =
        address instanceof UnixDomainSocketAddress
            ? ServerSocketChannel.open(StandardProtocolFamily.UNIX)
            : ServerSocketChannel.open();
    try {
      bind(socket, address);
      socket.configureBlocking(false);
      loop.accept(socket, accept);
      return new SocketListener(this, socket, socket.getLocalAddress());
    } catch (IOException | RuntimeException failure) {
      socket.close();
      throw failure;
    }
  }

  @Override
  public final CompletionStage<StreamChannel> dial(DialSpec spec, StreamHandler handler) {
    CompletableFuture<StreamChannel> dialled = new CompletableFuture<>();
    try {
      SocketAddress address = address(spec.host(), spec.port());
      SocketChannel socket =
          address instanceof UnixDomainSocketAddress
              ? SocketChannel.open(StandardProtocolFamily.UNIX)
              : SocketChannel.open();
      dialled.exceptionally(
          failure -> {
            SelectorLoop.closeQuietly(socket);
            return null;
          });
      socket.configureBlocking(false);
      socket.connect(address);
      loop.execute(() -> loop.finishConnect(socket, handler, dialled));
      loop.schedule(
          () ->
              dialled.completeExceptionally(
                  new SocketTimeoutException(address + " does not answer")),
          spec.timeout().toNanos(),
          TimeUnit.NANOSECONDS);
    } catch (IOException failure) {
      dialled.completeExceptionally(failure);
    } catch (RuntimeException failure) {
      dialled.completeExceptionally(new IOException(spec.host() + " is no address", failure));
    }
    return dialled;
  }

  /**
   * Completes when no channel is left. The server tells the clients of a transport that goes, and
   * closes them within the grace; those that are there after it are closed here.
   */
  public final CompletionStage<Void> whenEmpty(Duration grace) {
    CompletableFuture<Void> empty = new CompletableFuture<>();
    long end = System.nanoTime() + grace.toNanos();
    loop.execute(() -> look(empty, end));
    return empty;
  }

  private void look(CompletableFuture<Void> empty, long end) {
    if (loop.hasChannels() && System.nanoTime() - end < 0) {
      loop.schedule(() -> look(empty, end), LOOK_EVERY_MILLIS, TimeUnit.MILLISECONDS);
    } else {
      loop.closeAll();
      empty.complete(null);
    }
  }

  /** Closes listeners and channels and ends the loop. Idempotent. */
  @Override
  public final void close() {
    loop.close();
  }

  private record SocketListener(
      SocketTransport owner, ServerSocketChannel socket, SocketAddress boundAddress)
      implements Listener {

    @Override
    public CompletionStage<Void> stopAccepting() {
      try {
        socket.close();
        owner.unbound(boundAddress);
        return owner.loop.releaseClosed();
      } catch (IOException failure) {
        return CompletableFuture.failedStage(failure);
      }
    }
  }
}
