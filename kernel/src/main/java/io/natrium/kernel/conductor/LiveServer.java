package io.natrium.kernel.conductor;

import io.natrium.kernel.ServerState;
import io.natrium.kernel.link.Advertisements;
import io.natrium.kernel.options.LimitOptions;
import io.natrium.kernel.options.ServerOptions;
import io.natrium.kernel.options.TimingOptions;
import io.natrium.kernel.options.WriteTimeout;
import io.natrium.kernel.session.SessionEnvironment;
import io.natrium.shared.system.ServerView;
import io.natrium.shared.system.TrafficSnapshot;
import io.natrium.spi.transport.PeerInfo;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** The server as the SPI shows it. Thread: any. */
record LiveServer(
    Conductor conductor,
    CurrentOptions current,
    Configuration configuration,
    Advertisements advertisements,
    SessionEnvironment environment,
    ClientListener listener)
    implements ServerView {

  private static final PeerInfo ANYBODY = new PeerInfo("tcp", "", 0, Map.of());

  @Override
  public boolean isReady() {
    return conductor.state() == ServerState.RUNNING;
  }

  @Override
  public Labels labels() {
    ServerOptions now = current.options();
    return new Labels(
        now.listener().host(),
        now.identity().tags(),
        now.identity().metadata(),
        now.features().featureFlags(),
        advertisements.current());
  }

  @Override
  public Settings settings() {
    ServerOptions now = current.options();
    LimitOptions limits = now.limits();
    TimingOptions timing = now.timing();
    WriteTimeout policy = timing.writeTimeout();
    return new Settings(
        listener.port(),
        current.info().connectUrls(),
        Optional.ofNullable(now.listener().tls()),
        now.listener().allowNonTls(),
        environment.auth().required(),
        environment.auth().timeout(ANYBODY).orElseGet(() -> current.limits().authTimeout()),
        limits.maxConnections(),
        limits.maxSubscriptions(),
        limits.maxControlLine(),
        current.limits().connectLimit(environment.auth().maxConnectLine()),
        configuration.allowedAlgorithms(),
        limits.maxPayload(),
        limits.maxPending(),
        timing.pingInterval(),
        timing.pingMax(),
        timing.writeDeadline(),
        policy == WriteTimeout.DEFAULT ? "" : policy.name().toLowerCase(Locale.ROOT),
        configuration.current().digest(),
        conductor.configured());
  }

  @Override
  public TrafficSnapshot traffic() {
    return environment.traffic().snapshot(TrafficSnapshot::new);
  }
}
