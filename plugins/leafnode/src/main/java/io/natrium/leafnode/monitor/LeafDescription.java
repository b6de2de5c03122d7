package io.natrium.leafnode.monitor;

import io.natrium.leafnode.config.LeafOptions;
import io.natrium.leafnode.config.ListenerOptions;
import io.natrium.leafnode.config.RemoteOptions;
import io.natrium.leafnode.link.LocalServer;
import io.natrium.leafnode.solicit.Remotes;
import io.natrium.spi.config.TlsOptions;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.link.WriteRule;
import io.natrium.spi.monitor.HealthCheck;
import io.natrium.spi.monitor.MonitorRequest;
import io.natrium.spi.monitor.Monitoring;
import java.time.Duration;
import java.util.Optional;

/**
 * The leaf nodes in {@code VARZ} and {@code HEALTHZ}. Thread: any but a loop.
 *
 * @param port of the listener, 0 for none
 */
public record LeafDescription(LocalServer server, Remotes remotes, int port) {

  /** Adds all documents and their parts. */
  public void register() {
    Monitoring monitoring = server.context().monitoring();
    monitoring.register(new LeafzDocument(server));
    monitoring.describe("leaf", this::options);
    monitoring.describe("leafnodes", out -> out.value(server.table().established().size()));
    monitoring.describe(
        "natrium.own_cluster",
        out -> {
          if (!server.cluster().equals(server.profile().cluster())) {
            out.value(true);
          }
        });
    monitoring.health("leafnodes", this::problem);
  }

  /** A server works without its hub, so a remote counts only for who asks (MON-15). */
  private Optional<HealthCheck.Problem> problem(MonitorRequest request) {
    if (!request.flag("leaf-remotes-connected")) {
      return Optional.empty();
    }
    return remotes.disconnected().stream()
        .findFirst()
        .map(
            name ->
                new HealthCheck.Problem("leafnode remote " + name + " is not connected")
                    .remedy("check the hub and the network; the log has the reason"));
  }

  private void options(JsonOut out) {
    LeafOptions options = server.options();
    out.beginObject();
    if (port > 0) {
      listener(options.listener(), out);
    }
    if (!options.remotes().isEmpty()) {
      out.name("remotes").beginArray();
      options.remotes().forEach(remote -> remote(remote, out));
      out.endArray();
    }
    WriteRule writes = options.timing().writes();
    writes.deadline().ifPresent(time -> out.name("write_deadline").value(time.toNanos()));
    writes
        .closes()
        .ifPresent(closes -> out.name("write_timeout").value(closes ? "close" : "retry"));
    out.endObject();
  }

  private void listener(ListenerOptions listener, JsonOut out) {
    Optional<TlsOptions> tls = listener.tls();
    out.name("host").value(listener.listen().host()).name("port").value(port);
    out.name("auth_timeout").value(seconds(listener.access().timeout()));
    tls.ifPresentOrElse(block -> tls(block, out), () -> out.name("tls_timeout").value(2));
    out.optional("tls_required", tls.isPresent())
        .optional("tls_verify", tls.filter(TlsOptions::verify).isPresent());
    server
        .context()
        .transports()
        .byScheme("tcp")
        .flatMap(tcp -> tls.flatMap(tcp::certificateExpiry))
        .ifPresent(end -> out.name("tls_cert_not_after").value(end.toString()));
  }

  private static void remote(RemoteOptions remote, JsonOut out) {
    RemoteOptions.Traffic traffic = remote.traffic();
    out.beginObject().name("local_account").value(remote.name().account());
    remote.tls().ifPresent(block -> tls(block, out));
    out.optional(
        "urls", remote.name().urls().stream().map(url -> url.address().toString()).toList());
    if (!traffic.denyExports().isEmpty() || !traffic.denyImports().isEmpty()) {
      out.name("deny").beginObject().optional("exports", traffic.denyExports());
      out.optional("imports", traffic.denyImports()).endObject();
    }
    out.endObject();
  }

  private static void tls(TlsOptions tls, JsonOut out) {
    out.name("tls_timeout")
        .value(seconds(tls.timeout()))
        .optional("tls_ocsp_peer_verify", tls.ocspPeer().verify());
  }

  private static double seconds(Duration time) {
    return time.toMillis() / 1000.0;
  }
}
