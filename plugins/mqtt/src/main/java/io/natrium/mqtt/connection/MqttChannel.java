package io.natrium.mqtt.connection;

import io.natrium.spi.config.TlsOptions;
import io.natrium.spi.transport.Endpoint;
import io.natrium.spi.transport.IoLoop;
import io.natrium.spi.transport.PeerInfo;
import io.natrium.spi.transport.ReadThrottle;
import io.natrium.spi.transport.StreamChannel;
import io.natrium.spi.transport.TlsInfo;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * A channel whose peer is judged by the rules of the block {@code mqtt}, whichever listener took
 * it.
 *
 * @param channel the transport's
 * @param peer what is known of the peer, with those rules
 */
record MqttChannel(StreamChannel channel, PeerInfo peer) implements StreamChannel {

  /** Makes it; {@code tls} says whether a handshake comes before the first packet. */
  static MqttChannel of(StreamChannel channel, Endpoint plain, boolean tls) {
    Endpoint endpoint =
        tls
            ? new Endpoint(
                plain.host(),
                plain.port(),
                true,
                plain.connectUrls(),
                plain.pingInterval(),
                plain.access())
            : plain;
    PeerInfo known = channel.peer();
    return new MqttChannel(
        channel,
        new PeerInfo(
            known.scheme(), known.host(), known.port(), known.attributes(), Optional.of(endpoint)));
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
  public CompletionStage<TlsInfo> startTls(TlsOptions tls, boolean asClient, byte[] received) {
    return channel.startTls(tls, asClient, received);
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
