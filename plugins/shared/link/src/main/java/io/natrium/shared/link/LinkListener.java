package io.natrium.shared.link;

import io.natrium.spi.config.HostPort;
import io.natrium.spi.config.ReloadPlan;
import io.natrium.spi.config.TlsOptions;
import io.natrium.spi.transport.ListenSpec;
import io.natrium.spi.transport.Listener;
import io.natrium.spi.transport.StreamHandler;
import io.natrium.spi.transport.TransportProvider;
import io.natrium.spi.transport.Transports;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The port at which other servers open routes or gateways. Thread: any; opening and preparing
 * block.
 */
public final class LinkListener {

  private static final Logger LOG = LoggerFactory.getLogger(LinkListener.class);

  private final String block;
  private final Listener listener;
  private final HostPort address;

  /**
   * Opens the port, and warns if anybody outside this machine may come in.
   *
   * @param block the name of the block in the configuration
   * @param wanted with port -1 for any
   * @throws IOException if the port cannot be bound, or a certificate cannot be read
   */
  public LinkListener(
      Transports transports,
      String block,
      HostPort wanted,
      LinkLogin.Terms terms,
      Supplier<StreamHandler> handlers)
      throws IOException {
    TransportProvider tcp =
        transports
            .byScheme("tcp")
            .orElseThrow(() -> new IOException(block + " needs the plugin tcp"));
    this.block = block;
    this.listener =
        tcp.listen(
            new ListenSpec(wanted.host(), Math.max(0, wanted.port()), terms.tls()),
            peer -> handlers.get());
    InetSocketAddress bound = (InetSocketAddress) listener.boundAddress();
    this.address = new HostPort(wanted.host(), bound.getPort());
    transports.announce(block, "nats://" + address);
    if (terms.tls().isEmpty()
        && terms.access().user().isEmpty()
        && !bound.getAddress().isLoopbackAddress()) {
      LOG.warn(
          "Any server that reaches port {} may join: set authorization or tls of {}",
          address.port(),
          block);
    }
  }

  /** The host of the configuration with the port that is bound. */
  public HostPort address() {
    return address;
  }

  /** Plans a reload, which is rejected if one of its certificates cannot be used. */
  public ReloadPlan plan(List<TlsOptions> blocks, Runnable commit) {
    try {
      for (TlsOptions tls : blocks) {
        listener.prepare(tls);
      }
      return ReloadPlan.apply(commit);
    } catch (IOException wrong) {
      return ReloadPlan.reject(block + ": " + wrong.getMessage());
    }
  }

  /** Closes the port, and leaves the connections open. */
  public CompletionStage<Void> stopAccepting() {
    return listener.stopAccepting();
  }
}
