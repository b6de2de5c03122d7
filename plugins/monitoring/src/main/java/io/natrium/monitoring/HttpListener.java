package io.natrium.monitoring;

import io.natrium.spi.config.HostPort;
import io.natrium.spi.config.TlsOptions;
import io.natrium.spi.protocol.Protocols;
import io.natrium.spi.transport.IoLoop;
import io.natrium.spi.transport.Listener;
import io.natrium.spi.transport.PeerInfo;
import io.natrium.tcp.api.NettyHost;
import io.natrium.tcp.api.ServerTls;
import io.netty.channel.Channel;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.flow.FlowControlHandler;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The open listener with its connections, of which there are few at a time. Thread: any. */
final class HttpListener {

  private static final Logger LOG = LoggerFactory.getLogger(HttpListener.class);

  private static final int MAX_LINE = 8 * 1024;
  private static final int MAX_HEADERS = 64 * 1024;
  private static final int MAX_BODY = 64 * 1024;
  private static final long CLOSE_SECONDS = 3;

  private final NettyHost tcp;
  private final String host;
  private final Certificates certificates;
  private final Service service;
  private final Set<Channel> connections = ConcurrentHashMap.newKeySet();
  private final CompletableFuture<Void> emptied = new CompletableFuture<>();
  private volatile boolean closing;
  private TlsOptions shown;
  private volatile CompletableFuture<ServerTls> encryption;
  private Listener listener;

  private HttpListener(NettyHost tcp, String host, Certificates certificates, Service service) {
    this.tcp = tcp;
    this.host = host;
    this.certificates = certificates;
    this.service = service;
  }

  /**
   * How a listener is encrypted.
   *
   * @param own gives the certificates in force, the same object as long as they are; empty for a
   *     listener in clear
   * @param ofPeers whether peers are asked for theirs, as the options say
   */
  record Certificates(Supplier<Optional<TlsOptions>> own, boolean ofPeers) {

    TlsOptions wanted(TlsOptions options) {
      return ofPeers ? options : options.withoutClientCertificates();
    }
  }

  /**
   * What peers reach.
   *
   * @param site what is served
   * @param protocols what a dashboard speaks as a client
   * @param peers the connections that speak HTTP
   * @param logins those that a dashboard can resume
   */
  record Service(Site site, Protocols protocols, HttpPeers peers, KeptLogins logins) {}

  /**
   * Opens a listener. Blocks while the system binds.
   *
   * @throws IOException if the address cannot be bound or the certificates cannot be read
   */
  static HttpListener open(
      NettyHost tcp, String host, int port, Certificates certificates, Service service)
      throws IOException {
    HttpListener opened = new HttpListener(tcp, host, certificates, service);
    Optional<TlsOptions> material = certificates.own().get();
    if (material.isPresent()) {
      opened.shown = material.get();
      opened.encryption =
          CompletableFuture.completedFuture(tcp.loadTls(certificates.wanted(material.get())));
    }
    opened.listener = tcp.listen(opened.scheme(), host, port, opened::configure);
    return opened;
  }

  String scheme() {
    return encryption == null ? "http" : "https";
  }

  int port() {
    return ((InetSocketAddress) listener.boundAddress()).getPort();
  }

  /** Where it listens, with the port really bound. */
  String address() {
    return new HostPort(host, port()).toString();
  }

  InetAddress boundTo() {
    return ((InetSocketAddress) listener.boundAddress()).getAddress();
  }

  /** The URL for a client on this machine. */
  String localUrl() {
    boolean everywhere = host.isEmpty() || host.equals("0.0.0.0") || host.equals("::");
    return scheme() + "://" + new HostPort(everywhere ? "127.0.0.1" : host, port());
  }

  /** Fills the pipeline of a new connection. Thread: the accepting loop. */
  private void configure(ChannelPipeline pipeline, IoLoop loop, PeerInfo peer) {
    Channel channel = pipeline.channel();
    if (encryption != null) {
      pipeline.addLast(
          AwaitedTls.handler(renewed(), context -> context.newHandler(channel, loop, peer)));
    }
    pipeline.addLast(
        new HttpServerCodec(
            new HttpDecoderConfig()
                .setMaxInitialLineLength(MAX_LINE)
                .setMaxHeaderSize(MAX_HEADERS)),
        new HttpObjectAggregator(MAX_BODY),
        new FlowControlHandler(), // keeps requests that came together until reads go on
        new HttpConnection(
            loop,
            peer,
            service,
            new ClientUpgrade(
                service.protocols(),
                tcp,
                encryption != null,
                service.site().clients(),
                service.logins())));
    connections.add(channel);
    channel.closeFuture().addListener(closed -> forget(channel));
    if (closing) {
      forget(channel);
      throw new RejectedExecutionException("the listener is closed");
    }
  }

  /** The certificates of the last reload, or the former ones if those cannot be read. */
  private synchronized CompletableFuture<ServerTls> renewed() {
    TlsOptions current = certificates.own().get().orElse(shown);
    if (current != shown) {
      shown = current;
      CompletableFuture<ServerTls> former = encryption;
      encryption =
          tcp.loadTlsAsync(certificates.wanted(current))
              .exceptionallyCompose(
                  failure -> {
                    LOG.error("The certificates of monitoring are not renewed", failure);
                    return former;
                  })
              .toCompletableFuture();
    }
    return encryption;
  }

  private void forget(Channel channel) {
    connections.remove(channel);
    if (closing && connections.isEmpty()) {
      emptied.complete(null);
    }
  }

  /** Closes the listening socket, then the connections: an idle one would delay the shutdown. */
  CompletionStage<Void> drain() {
    closing = true;
    return listener.stopAccepting().thenRun(() -> connections.forEach(Channel::close));
  }

  /** Closes everything. Blocks for some seconds at most. */
  void close() {
    try {
      drain().toCompletableFuture().get(CLOSE_SECONDS, TimeUnit.SECONDS);
      if (connections.isEmpty()) {
        emptied.complete(null);
      }
      emptied.get(CLOSE_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (ExecutionException | TimeoutException e) {
      LOG.warn("Connections of monitoring did not close: {}", e.toString());
    }
  }
}
