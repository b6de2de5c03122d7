package io.natrium.tcp.netty;

import io.natrium.spi.transport.DialSpec;
import io.natrium.spi.transport.PeerInfo;
import io.natrium.spi.transport.StreamChannel;
import io.natrium.spi.transport.StreamHandler;
import io.netty.channel.ChannelOption;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.SocketChannelConfig;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/** Connects to peers. Thread: any; never blocks. */
public final class Dialer {

  private final Loops loops;
  private final TlsContexts contexts;
  private final Executor resolver;
  private final String scheme;

  public Dialer(Loops loops, TlsContexts contexts, Executor resolver, String scheme) {
    this.loops = loops;
    this.contexts = contexts;
    this.resolver = resolver;
    this.scheme = scheme;
  }

  /**
   * Connects a straight stream to any address of the name that answers.
   *
   * @return completes on the channel's loop after the handler was opened
   */
  public CompletionStage<StreamChannel> dial(DialSpec spec, StreamHandler handler) {
    CompletableFuture<StreamChannel> connected = new CompletableFuture<>();
    long deadline = System.nanoTime() + spec.timeout().toNanos();
    try {
      resolver.execute(
          () -> {
            try {
              InetAddress[] addresses = shuffled(InetAddress.getAllByName(spec.host()));
              TcpLoop loop = loops.next();
              Attempt attempt = new Attempt(spec, handler, addresses, deadline, loop, connected);
              loop.offer(() -> attempt.next(0));
            } catch (UnknownHostException e) {
              connected.completeExceptionally(
                  new IOException("cannot connect: the host " + spec.host() + " is unknown", e));
            } catch (RejectedExecutionException e) {
              connected.completeExceptionally(ended(e));
            }
          });
    } catch (RejectedExecutionException e) {
      connected.completeExceptionally(ended(e));
    }
    return connected;
  }

  /** Spreads connections over the servers of one name. The preferred version of IP stays first. */
  private static InetAddress[] shuffled(InetAddress[] addresses) {
    Class<?> preferred = addresses[0].getClass();
    Collections.shuffle(Arrays.asList(addresses));
    Arrays.sort(addresses, Comparator.comparing(address -> !preferred.isInstance(address)));
    return addresses;
  }

  private static IOException ended(RejectedExecutionException cause) {
    return new IOException("cannot connect: the transport was stopped", cause);
  }

  /** One dial over all its addresses. Thread: loop. */
  private final class Attempt {

    private final DialSpec spec;
    private final StreamHandler handler;
    private final InetAddress[] addresses;
    private final long deadline;
    private final TcpLoop loop;
    private final CompletableFuture<StreamChannel> connected;

    Attempt(
        DialSpec spec,
        StreamHandler handler,
        InetAddress[] addresses,
        long deadline,
        TcpLoop loop,
        CompletableFuture<StreamChannel> connected) {
      this.spec = spec;
      this.handler = handler;
      this.addresses = addresses;
      this.deadline = deadline;
      this.loop = loop;
      this.connected = connected;
    }

    void next(int index) {
      InetSocketAddress address = new InetSocketAddress(addresses[index], spec.port());
      try {
        connect(index, address);
      } catch (RuntimeException e) {
        connected.completeExceptionally(new IOException("cannot connect to " + address, e));
      }
    }

    private void connect(int index, InetSocketAddress address) {
      SocketChannel channel = loops.newClient();
      SocketChannelConfig config = channel.config();
      config.setTcpNoDelay(true).setKeepAlive(true).setAllowHalfClosure(true);
      config.setOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, remainingMillis());
      // The name and not the address: a TLS client checks it against the peer's certificate.
      Map<String, String> attributes =
          Map.of(
              PeerInfo.CERTIFICATE_NAME,
              spec.certificateName().isEmpty() ? spec.host() : spec.certificateName(),
              PeerInfo.ADDRESS,
              address.getAddress().getHostAddress());
      PeerInfo peer = new PeerInfo(scheme, spec.host(), spec.port(), attributes);
      NettyStream stream = NettyStream.straight(loop, peer, contexts, ignored -> handler);
      channel.pipeline().addLast(stream);
      loop.adopt(channel);
      channel
          .connect(address)
          .addListener(
              done -> {
                if (done.isSuccess()) {
                  // Netty completes the promise before it tells the pipeline.
                  stream.channelActive(stream.context());
                  connected.complete(stream);
                } else if (index + 1 < addresses.length && remainingMillis() > 1) {
                  channel.close();
                  next(index + 1);
                } else {
                  channel.close();
                  connected.completeExceptionally(
                      new IOException(
                          "cannot connect to " + address + ": " + done.cause().getMessage(),
                          done.cause()));
                }
              });
    }

    private int remainingMillis() {
      long left = TimeUnit.NANOSECONDS.toMillis(deadline - System.nanoTime());
      return (int) Math.max(1, Math.min(Integer.MAX_VALUE, left));
    }
  }
}
