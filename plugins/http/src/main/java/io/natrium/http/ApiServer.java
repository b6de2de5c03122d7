package io.natrium.http;

import io.natrium.http.jetstream.ChunkSweeper;
import io.natrium.http.jetstream.JetStreams;
import io.natrium.http.login.Logins;
import io.natrium.http.route.Router;
import io.natrium.http.wire.BufferBudget;
import io.natrium.http.wire.Connection;
import io.natrium.http.wire.Exchange;
import io.natrium.http.wire.Problem;
import io.natrium.http.wire.Stages;
import io.natrium.spi.Registration;
import io.natrium.spi.config.HostPort;
import io.natrium.spi.config.TlsOptions;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.memory.HeapMeter;
import io.natrium.spi.memory.MemoryBudget;
import io.natrium.spi.plugin.PluginContext;
import io.natrium.spi.plugin.PluginReloads;
import io.natrium.spi.plugin.ServerProfile;
import io.natrium.spi.store.StateDirectory;
import io.natrium.spi.transport.IoLoop;
import io.natrium.spi.transport.Listener;
import io.natrium.spi.transport.PeerInfo;
import io.natrium.tcp.api.NettyHost;
import io.netty.channel.ChannelPipeline;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The listener and its connections, for one start of the plugin. The loops accept and serve; its
 * lock orders reloads and the end.
 */
final class ApiServer implements Connection.Service {
  private static final Logger LOG = LoggerFactory.getLogger(ApiServer.class);
  private static final String NAME = "http_api";
  private static final Problem STOPPING = new Problem(503, "the server or its plugin http stops");
  private static final Problem RECONFIGURED = new Problem(503, "the listener was reconfigured");
  private static final Duration STOP_LIMIT = Duration.ofSeconds(1);

  /** So many connections beyond the max are told 503; further ones are only closed. */
  private static final int MAX_SURPLUS = 128;

  /** What an idle connection takes, with its channel, codecs and TLS. */
  private static final int CONNECTION_BYTES = 8 << 10;

  private static final Problem TOO_MANY =
      new Problem(503, "too many connections (max_connections)");
  private static final Problem NO_MEMORY =
      new Problem(503, "too many connections for the server's memory budget");

  private enum State {
    SERVING,
    /**
     * Answers 503. A closed port would make a proxy say 502, at which browsers end their event
     * streams.
     */
    DRAINING,
    STOPPED
  }

  private record Settings(HttpOptions options, @Nullable ListenerTls tls) {
    boolean keepsConnectionsOf(HttpOptions former) {
      return former.listen().equals(options.listen()) && former.tls().equals(options.tls());
    }
  }

  private final PluginContext context;
  private final NettyHost tcp;
  private final BufferBudget budget;
  private final HeapMeter connectionHeap;
  private final Logins logins;
  private final ChunkSweeper sweeper;
  private final Router router;
  private final Set<Connection> connections = ConcurrentHashMap.newKeySet();

  /** The connections that only get a refusal. */
  private final Map<Connection, Problem> surplus = new ConcurrentHashMap<>();

  private final LongAdder requests = new LongAdder();
  private volatile Settings settings = new Settings(HttpOptions.NONE, null);
  private volatile State state = State.SERVING;
  private volatile Optional<ServerProfile> profile = Optional.empty();
  private volatile Optional<PluginReloads> reloads = Optional.empty();
  private @Nullable Listener listener;
  private @Nullable Listener prepared;
  private Registration announcement = () -> {};

  ApiServer(PluginContext context, Path uploadsFolder) throws IOException {
    this.context = context;
    tcp = NettyHost.of(context);
    MemoryBudget memory = context.executors().memory();
    budget = new BufferBudget(memory, () -> settings.options.maxPending());
    connectionHeap = memory.meter("http_connections", HeapMeter.Kind.LASTING, memory.total() / 4);
    logins =
        new Logins(
            context.sessions(),
            () -> settings.options.maxRequestsPerUser(),
            this::clientsNeedCertificates,
            timeout -> reloads.filter(all -> all.isReloading("jetstream", timeout)).isPresent());
    ScheduledExecutorService pool = context.executors().pool("sweeper", 1);
    JetStreams jetStreams = new JetStreams(context, pool, () -> settings.options.server().place());
    sweeper = new ChunkSweeper(jetStreams, pool, uploadsFolder);
    router = new Router(() -> settings.options.rules(), logins, jetStreams, sweeper);
    context.whenAvailable(ServerProfile.class, found -> profile = found);
    context.whenAvailable(PluginReloads.class, found -> reloads = found);
    context.whenAvailable(
        StateDirectory.class,
        found ->
            found.ifPresent(state -> sweeper.recordIn(state.path().resolve(HttpOptions.UPLOADS))));
    context.monitoring().describe(NAME, this::describe);
  }

  private boolean clientsNeedCertificates() {
    return profile.map(server -> server.tls().filter(ApiServer::verifies).isPresent()).orElse(true);
  }

  private static boolean verifies(TlsOptions tls) {
    return tls.verify() || tls.verifyAndMap();
  }

  /**
   * Reads the certificates and binds the port of a configuration. The result puts it into effect.
   */
  synchronized Runnable prepare(HttpOptions to) throws IOException {
    Settings next =
        new Settings(to, to.tls().isPresent() ? ListenerTls.load(tcp, to.tls().get()) : null);
    if (state == State.SERVING
        && to.listen().isPresent()
        && !to.listen().equals(settings.options.listen())) {
      HostPort at = to.listen().get();
      prepared =
          tcp.listen(
              "http",
              at.host(),
              Math.max(0, at.port()),
              (pipeline, loop, peer) -> accept(at, pipeline, loop, peer));
    }
    return () -> commit(next);
  }

  synchronized void abandon() {
    if (prepared != null) {
      await(prepared.stopAccepting(), STOP_LIMIT);
      prepared = null;
    }
  }

  private synchronized void commit(Settings next) {
    HttpOptions former = settings.options;
    settings = next;
    logins.retire();
    if (!former.listen().equals(next.options.listen())) {
      stopAccepting();
      listener = prepared;
      prepared = null;
    }
    if (!next.keepsConnectionsOf(former)) {
      each(
          connection ->
              connection.abort(RECONFIGURED)); // their certificates passed the former rules
      announce();
    } else if (!next.options
        .rules()
        .origins()
        .allowed()
        .containsAll(former.rules().origins().allowed())) {
      endEventStreams(RECONFIGURED);
    }
  }

  private void announce() {
    announcement.close();
    if (listener == null) {
      return;
    }
    InetSocketAddress bound = (InetSocketAddress) listener.boundAddress();
    String scheme = settings.tls == null ? "http://" : "https://";
    String host = settings.options.listen().orElseThrow().host();
    announcement =
        context
            .transports()
            .announce(
                NAME,
                scheme
                    + new HostPort(
                        bound.getAddress().isAnyLocalAddress() ? "127.0.0.1" : host,
                        bound.getPort()));
    LOG.info("Listening for HTTP API clients on {}{}", scheme, new HostPort(host, bound.getPort()));
    if (settings.tls == null && !bound.getAddress().isLoopbackAddress()) {
      LOG.warn("http_api has no tls block, so credentials and messages cross the network in clear");
    }
    if (clientsNeedCertificates() && settings.options.tls().filter(ApiServer::verifies).isEmpty()) {
      LOG.warn(
          "NATS clients need a certificate, but for http_api a password or token is enough; set verify in its tls block");
    }
  }

  private void accept(HostPort at, ChannelPipeline pipeline, IoLoop loop, PeerInfo peer) {
    Settings now = settings;
    if (state == State.STOPPED || !now.options.listen().equals(Optional.of(at))) {
      throw new RejectedExecutionException("the listener is not in use");
    }
    boolean isTooMany = connections.size() - surplus.size() >= now.options.maxConnections();
    boolean isSurplus = isTooMany || connectionHeap.free() < CONNECTION_BYTES;
    if ((isSurplus && surplus.size() >= MAX_SURPLUS)
        || (now.tls != null && !now.tls.rate().admits())) {
      throw new RejectedExecutionException("too many connections");
    }
    Connection connection = new Connection(pipeline.channel(), loop, peer, this);
    connections.add(connection);
    connectionHeap.add(CONNECTION_BYTES);
    if (isSurplus) {
      surplus.put(connection, isTooMany ? TOO_MANY : NO_MEMORY);
    }
    connection
        .ended()
        .thenRun(
            () -> {
              connectionHeap.add(-CONNECTION_BYTES);
              connections.remove(connection);
              surplus.remove(connection);
            });
    if (now.tls == null) {
      connection.open(null);
    } else {
      now.tls.secure(pipeline, connection);
    }
    if (state == State.STOPPED || !settings.keepsConnectionsOf(now.options)) {
      loop.execute(connection::cut); // the stop or reload may have missed it
    }
  }

  @Override
  public CompletableFuture<Void> serve(Exchange exchange) {
    requests.increment();
    Problem refusal = state != State.SERVING ? STOPPING : surplus.get(exchange.connection());
    if (!exchange
        .connection()
        .encryption()
        .map(Connection.Encryption::options)
        .equals(settings.options.tls())) {
      // The loop has read this request before it ran the reload's task that closes the connection.
      refusal = RECONFIGURED;
      exchange.connection().cut();
    }
    if (refusal != null) {
      exchange.abort(refusal);
    }
    return router.serve(exchange, refusal);
  }

  @Override
  public Duration idleTimeout() {
    return settings.options.idleTimeout();
  }

  @Override
  public BufferBudget budget() {
    return budget;
  }

  private void describe(JsonOut out) {
    out.beginObject()
        .name("connections")
        .value(connections.size())
        .name("logins")
        .value(logins.count())
        .name("event_streams")
        .value(router.eventStreams())
        .name("requests")
        .value(requests.sum())
        .name("pending_bytes")
        .value(budget.used())
        .name("max_pending")
        .value(budget.max())
        .endObject();
  }

  /** Runs an action for each connection on its loop; completes when all have. */
  private CompletableFuture<Void> each(Function<Connection, CompletableFuture<Void>> action) {
    return CompletableFuture.allOf(
        connections.stream()
            .map(
                connection ->
                    CompletableFuture.completedFuture(connection)
                        .thenComposeAsync(action, connection.loop()))
            .toArray(CompletableFuture<?>[]::new));
  }

  /** Lets requests finish within half of the grace, and cleans up after the others. Blocks. */
  void finishRequests(Duration grace) {
    await(
        each(Connection::whenAnswered),
        grace.dividedBy(2)); // a long upload does not keep others from being served
    state = State.DRAINING;
    await(each(Connection::whenAnswered), grace.dividedBy(8));
    await(
        each(connection -> connection.isEndless() ? Stages.done() : connection.abort(STOPPING)),
        grace.dividedBy(8));
    await(sweeper.whenSwept(), grace.dividedBy(8));
    // Event streams end last, so that a reloaded plugin listens again before their clients return.
    await(each(connection -> connection.abort(STOPPING)), grace.dividedBy(16));
  }

  private synchronized void stopAccepting() {
    announcement.close();
    if (listener != null) {
      await(listener.stopAccepting(), STOP_LIMIT);
      listener = null;
    }
  }

  /** Sends clients to other servers, and lets their requests finish. */
  void leave() {
    state = State.DRAINING;
    stopAccepting();
    endEventStreams(STOPPING);
  }

  private void endEventStreams(Problem why) {
    each(connection -> connection.isEndless() ? connection.abort(why) : Stages.done());
  }

  void stop() {
    state = State.STOPPED;
    stopAccepting();
    abandon();
    CompletableFuture<Void> closed = CompletableFuture.allOf(each(Connection::cut), logins.close());
    if (!await(closed, STOP_LIMIT)) {
      LOG.warn("{} HTTP connections have not closed yet", connections.size());
    }
    sweeper.close();
  }

  private static boolean await(CompletionStage<Void> stage, Duration limit) {
    try {
      stage.toCompletableFuture().get(limit.toNanos(), TimeUnit.NANOSECONDS);
      return true;
    } catch (TimeoutException | ExecutionException unfinished) {
      LOG.debug("A wait of http_api has ended with {}", unfinished.toString());
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
    return false;
  }
}
