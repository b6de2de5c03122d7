package io.natrium.mqtt;

import io.natrium.mqtt.account.MqttAccounts;
import io.natrium.mqtt.connection.MqttConnection;
import io.natrium.mqtt.options.MqttOptions;
import io.natrium.spi.config.HostPort;
import io.natrium.spi.config.ReloadPlan;
import io.natrium.spi.config.TlsOptions;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.transport.Endpoint;
import io.natrium.spi.transport.ListenSpec;
import io.natrium.spi.transport.Listener;
import io.natrium.spi.transport.TransportProvider;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** The open listener. Thread: any. */
final class MqttListener {

  private static final double NANOS = 1e9;

  private final MqttAccounts accounts;
  private final MqttOptions options;
  private volatile Optional<TlsOptions> tls;
  private volatile Endpoint endpoint;
  private Listener listener;

  private MqttListener(MqttAccounts accounts, MqttOptions options) {
    this.accounts = accounts;
    this.options = options;
    this.tls = options.tls();
    this.endpoint = endpoint(Math.max(0, options.port()));
  }

  static MqttListener open(TransportProvider tcp, MqttOptions options, MqttAccounts accounts)
      throws IOException {
    MqttListener opened = new MqttListener(accounts, options);
    int port = Math.max(0, options.port());
    opened.listener =
        tcp.listen(
            new ListenSpec(options.host(), port, options.tls()),
            peer -> new MqttConnection(accounts, opened.endpoint, opened.tls));
    opened.endpoint = opened.endpoint(opened.port());
    return opened;
  }

  private Endpoint endpoint(int port) {
    return new Endpoint(
        options.host(), port, false, List.of(), Optional.empty(), Optional.of(options.access()));
  }

  Endpoint endpoint() {
    return endpoint;
  }

  public int port() {
    return ((InetSocketAddress) listener.boundAddress()).getPort();
  }

  String url() {
    return (tls.isPresent() ? "tls" : "mqtt") + "://" + new HostPort(options.host(), port());
  }

  /** The URL for a client on this machine. */
  String localUrl() {
    String host = options.host();
    boolean everywhere = host.equals("0.0.0.0") || host.equals("::");
    return "mqtt://" + new HostPort(everywhere ? "127.0.0.1" : host, port());
  }

  /** Prepares what may change while it is open. */
  ReloadPlan plan(MqttOptions to) {
    if (to.tls().isPresent() && !to.tls().equals(tls)) {
      try {
        listener.prepare(to.tls().get());
      } catch (IOException wrong) {
        return ReloadPlan.reject("mqtt: " + wrong.getMessage());
      }
    }
    return ReloadPlan.apply(
        () -> {
          tls = to.tls();
          tls.map(TlsOptions::pinnedCerts)
              .filter(keys -> !keys.isEmpty())
              .ifPresent(accounts::requirePinned);
        });
  }

  /** Writes what {@code VARZ} tells. */
  void describe(JsonOut out, TransportProvider tcp) {
    MqttOptions now = accounts.options();
    out.beginObject();
    out.name("host").value(options.host());
    out.name("port").value(port());
    out.optional("no_auth_user", options.access().noAuthUser());
    options
        .access()
        .timeout()
        .ifPresent(timeout -> out.name("auth_timeout").value(timeout.toNanos() / NANOS));
    tls.ifPresent(
        used -> {
          out.optional("tls_map", used.verifyAndMap());
          out.name("tls_timeout").value(used.timeout().toNanos() / NANOS);
          out.optional("tls_pinned_certs", used.pinnedCerts());
          out.optional("tls_ocsp_peer_verify", used.ocspPeer().verify());
        });
    out.optional("js_domain", now.sessions().domain());
    out.optional("ack_wait", now.sessions().ackWait().toNanos());
    out.optional("max_ack_pending", now.sessions().maxAckPending());
    tls.flatMap(tcp::certificateExpiry)
        .ifPresent(end -> out.name("tls_cert_not_after").value(end.toString()));
    accounts.describe(out);
    out.endObject();
  }

  CompletionStage<Void> stopAccepting() {
    return listener.stopAccepting();
  }
}
