package io.natrium.tcp.netty;

import io.natrium.spi.time.Backoff;
import io.natrium.spi.transport.PeerInfo;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.unix.UnixChannel;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Hands accepted connections to the loops, and to another one if a loop does not come to it in
 * time. Thread: the accepting loop.
 */
final class Acceptor extends ChannelInboundHandlerAdapter {

  private static final Logger LOG = LoggerFactory.getLogger(Acceptor.class);
  private static final Duration SHORTAGE_OVER = Duration.ofSeconds(10);
  private static final String NO_DESCRIPTORS = "too many open files, the last ones are reserved";

  private final Loops loops;
  private final TcpLoop home;
  private final String scheme;
  private final ChannelSetup setup;
  private final Deque<Arrival> arrivals = new ArrayDeque<>();
  private final DescriptorLimit descriptors;
  private final Backoff backoff = new Backoff(Duration.ofMillis(10), Duration.ofSeconds(1));
  private boolean looking;
  private boolean paused;

  Acceptor(Loops loops, TcpLoop home, String scheme, ChannelSetup setup) {
    this.loops = loops;
    this.home = home;
    this.scheme = scheme;
    this.setup = setup;
    descriptors = new DescriptorLimit(scheme);
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    SocketChannel accepted = (SocketChannel) message;
    if (accepted instanceof UnixChannel unix && descriptors.isReachedAfter(unix.fd().intValue())) {
      backOff(context.channel(), NO_DESCRIPTORS);
    }
    InetSocketAddress remote = accepted.remoteAddress();
    if (remote == null) {
      // It went away before it was looked at.
      accepted.unsafe().closeForcibly();
      return;
    }
    try {
      loops.accepted(accepted);
      accepted.config().setAllowHalfClosure(true);
      Arrival arrival = new Arrival(accepted, peer(scheme, remote), setup);
      arrival.offer(loops.next());
      forgetTaken();
      arrivals.add(arrival);
      lookLater();
    } catch (RejectedExecutionException e) {
      LOG.debug("A connection of {} came while the loops end", remote);
      accepted.unsafe().closeForcibly();
    }
  }

  /** A closed connection that stays in the queue would survive the next young collection. */
  private void forgetTaken() {
    while (!arrivals.isEmpty() && arrivals.peek().isTaken()) {
      arrivals.remove();
    }
  }

  private void lookLater() {
    if (!looking) {
      looking = true;
      home.schedule(this::look, Arrival.PATIENCE_MILLIS, TimeUnit.MILLISECONDS);
    }
  }

  private void look() {
    looking = false;
    arrivals.removeIf(arrival -> arrival.isSettled(loops));
    if (!arrivals.isEmpty()) {
      lookLater();
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext context) {
    arrivals.forEach(Arrival::giveUpIfLate);
    context.fireChannelInactive();
  }

  /** Accepts or lets peers wait, until told otherwise. */
  void accepting(Channel channel, boolean wanted) {
    paused = !wanted;
    if (channel.isOpen()) {
      channel.config().setAutoRead(wanted);
    }
  }

  private void resume(Channel channel) {
    if (!channel.isOpen() || paused) {
      return;
    }
    if (channel instanceof UnixChannel && descriptors.isReached()) {
      backOff(channel, NO_DESCRIPTORS);
    } else {
      channel.config().setAutoRead(true);
    }
  }

  static PeerInfo peer(String scheme, InetSocketAddress remote) {
    String host = NetUtil.toAddressString(remote.getAddress());
    return new PeerInfo(scheme, host, remote.getPort(), Map.of());
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable thrown) {
    if (!(thrown instanceof IOException)) {
      LOG.error("Accepting connections failed", thrown);
      return;
    }
    backOff(context.channel(), String.valueOf(thrown.getMessage()));
  }

  private void backOff(Channel channel, String reason) {
    // One success does not end the shortage: the store may have freed that descriptor for itself.
    long now = System.nanoTime();
    backoff.resetAfter(SHORTAGE_OVER, now);
    long backOffMillis = TimeUnit.NANOSECONDS.toMillis(backoff.fail(now));
    LOG.error("Accepting connections failed, trying again in {} ms: {}", backOffMillis, reason);
    channel.config().setAutoRead(false);
    home.schedule(() -> resume(channel), backOffMillis, TimeUnit.MILLISECONDS);
  }
}
