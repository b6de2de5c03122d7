package io.natrium.tcp.proxy;

import io.natrium.spi.Registration;
import io.natrium.spi.config.TlsOptions;
import io.natrium.spi.transport.CloseCause;
import io.natrium.spi.transport.CloseNotice;
import io.natrium.spi.transport.IoLoop;
import io.natrium.spi.transport.Outbound;
import io.natrium.spi.transport.PeerInfo;
import io.natrium.spi.transport.ReadTarget;
import io.natrium.spi.transport.ReadThrottle;
import io.natrium.spi.transport.StreamChannel;
import io.natrium.spi.transport.StreamHandler;
import io.natrium.spi.transport.TlsInfo;
import java.net.ProtocolException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stands between a channel and its handler where proxies forward clients: waits for the header,
 * then lets the handler see the client's address and everything else unchanged. A peer that does
 * not begin with a header is taken as it is, at the latest after a second. Thread: loop, except
 * where {@link StreamChannel} says otherwise.
 */
public final class ForwardedPeer implements StreamHandler, StreamChannel {

  private static final Logger LOG = LoggerFactory.getLogger(ForwardedPeer.class);

  /** For the first byte: a client without a proxy says nothing until it is spoken to. */
  private static final long SILENCE_MILLIS = 1_000;

  /** For the rest of a header that has begun. */
  private static final long HEADER_MILLIS = 5_000;

  private static final int BEGINNING = 256;

  private final Function<PeerInfo, StreamHandler> accept;
  private StreamChannel channel;
  private volatile PeerInfo peer;
  private StreamHandler handler;
  private byte[] received = new byte[BEGINNING];
  private int length;
  private Registration timer = () -> {};

  /** Makes one for a new peer; {@code accept} is asked when the client is known. */
  public ForwardedPeer(PeerInfo proxy, Function<PeerInfo, StreamHandler> accept) {
    this.peer = proxy;
    this.accept = accept;
  }

  // ---- the channel's side

  @Override
  public void onOpen(StreamChannel opened) {
    channel = opened;
    timer = loop().schedule(() -> begin(0), SILENCE_MILLIS, TimeUnit.MILLISECONDS);
  }

  @Override
  public void onBytes(byte[] buffer, int offset, int count) {
    if (handler != null) {
      handler.onBytes(buffer, offset, count);
      return;
    }
    if (length == 0) {
      timer.close();
      timer = loop().schedule(this::expire, HEADER_MILLIS, TimeUnit.MILLISECONDS);
    }
    int taken = Math.min(count, ProxyHeader.MOST_BYTES - length);
    if (received.length < length + taken) {
      received = Arrays.copyOf(received, Math.max(2 * received.length, length + taken));
    }
    System.arraycopy(buffer, offset, received, length, taken);
    length += taken;
    try {
      Optional<ProxyHeader> header = ProxyHeader.read(received, length);
      if (header.isPresent()) {
        know(header.get());
        if (taken < count && handler != null) {
          handler.onBytes(buffer, offset + taken, count - taken);
        }
      }
    } catch (ProtocolException malformed) {
      LOG.warn("{}:{} - PROXY protocol: {}", peer.host(), peer.port(), malformed.getMessage());
      close(false);
    }
  }

  private void expire() {
    LOG.warn("{}:{} - PROXY protocol: the header does not end", peer.host(), peer.port());
    close(false);
  }

  private void know(ProxyHeader header) {
    if (!header.host().isEmpty()) {
      peer =
          new PeerInfo(
              peer.scheme(), header.host(), header.port(), peer.attributes(), peer.endpoint());
    }
    begin(header.length());
  }

  /** Hands over to the handler, with what came after the header. */
  private void begin(int headerLength) {
    timer.close();
    handler = accept.apply(peer);
    if (handler == null) {
      close(false);
      return;
    }
    byte[] rest = received;
    received = null;
    handler.onOpen(this);
    if (length > headerLength) {
      handler.onBytes(rest, headerLength, length - headerLength);
    }
  }

  @Override
  public ReadTarget readTarget() {
    return handler == null ? null : handler.readTarget();
  }

  @Override
  public boolean holdsMessages() {
    return handler != null && handler.holdsMessages();
  }

  @Override
  public void onHeldBack(long bytes) {
    if (handler != null) {
      handler.onHeldBack(bytes);
    }
  }

  @Override
  public Outbound outbound() {
    return handler == null ? Nothing.TO_SEND : handler.outbound();
  }

  @Override
  public Optional<CloseNotice> closeNotice() {
    return handler == null ? Optional.empty() : handler.closeNotice();
  }

  @Override
  public void onLeaving() {
    if (handler != null) {
      handler.onLeaving();
    }
  }

  @Override
  public void onClosed(CloseCause cause) {
    timer.close();
    if (handler != null) {
      handler.onClosed(cause);
    }
  }

  /** What a peer is sent before it has a handler. */
  private enum Nothing implements Outbound {
    TO_SEND;

    @Override
    public int gather(ByteBuffer[] into) {
      return 0;
    }

    @Override
    public void written(long bytes) {}

    @Override
    public long pending() {
      return 0;
    }
  }

  // ---- the handler's side

  @Override
  public PeerInfo peer() {
    return peer;
  }

  @Override
  public IoLoop loop() {
    return channel.loop();
  }

  @Override
  public void requestFlush() {
    channel.requestFlush();
  }

  @Override
  public void pauseReads() {
    channel.pauseReads();
  }

  @Override
  public void resumeReads() {
    channel.resumeReads();
  }

  @Override
  public void throttle(ReadThrottle throttle) {
    channel.throttle(throttle);
  }

  @Override
  public CompletionStage<TlsInfo> startTls(TlsOptions tls, boolean asClient, byte[] begun) {
    return channel.startTls(tls, asClient, begun);
  }

  @Override
  public Optional<TlsInfo> tls() {
    return channel.tls();
  }

  @Override
  public void close(boolean flushFirst) {
    channel.close(flushFirst);
  }
}
