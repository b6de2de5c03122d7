package io.natrium.verify.routing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.auth.basic.BasicAuthPlugin;
import io.natrium.auth.jwt.JwtAuthPlugin;
import io.natrium.cluster.ClusterPlugin;
import io.natrium.gateway.GatewayPlugin;
import io.natrium.kernel.NatsServer;
import io.natrium.kernel.ReloadException;
import io.natrium.leafnode.LeafNodePlugin;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.monitor.MonitorRequest;
import io.natrium.spi.monitor.Monitoring;
import io.natrium.spi.session.InternalClient;
import io.natrium.tcp.TcpPlugin;
import io.natrium.testkit.Await;
import io.natrium.testkit.RawClient;
import io.natrium.verify.routing.Topology.Server;
import io.natrium.verify.routing.Topology.Source;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** The running servers of a topology. Owner: the test's thread. */
final class Network implements AutoCloseable {

  private final Topology topology;
  private final Operator operator;
  private final Configurations configurations;
  private final Map<Server, NatsServer> running = new HashMap<>();
  private final Map<Server, Monitoring> monitors = new ConcurrentHashMap<>();

  Network(Topology topology, Path directory) throws IOException, GeneralSecurityException {
    this.topology = topology;
    operator = new Operator(topology);
    configurations = new Configurations(topology, operator, directory);
  }

  void start(Server server) throws IOException {
    running.put(
        server,
        NatsServer.builder()
            .configFile(configurations.write(server))
            .plugin("tcp", new TcpPlugin())
            .plugin("auth-basic", new BasicAuthPlugin())
            .plugin("auth-jwt", new JwtAuthPlugin())
            .plugin("cluster", new ClusterPlugin())
            .plugin("gateway", new GatewayPlugin())
            .plugin("leafnode", new LeafNodePlugin())
            .plugin("probe", context -> monitors.put(server, context.monitoring()))
            .build()
            .start());
  }

  void stop(Server server) {
    Objects.requireNonNull(running.remove(server)).close();
  }

  void reload() throws IOException, ReloadException {
    for (Server server : topology.supercluster()) {
      configurations.write(server);
      Objects.requireNonNull(running.get(server)).reload();
    }
  }

  /** Brings a new or changed account to the servers, in the way of its source. */
  void update(int account) throws IOException, GeneralSecurityException, ReloadException {
    String token = operator.issue(account);
    if (topology.source == Source.CONFIG || topology.source == Source.MEMORY) {
      reload();
      return;
    }
    try (RawClient admin = connect(topology.pick(topology.supercluster()), Operator.SYSTEM)) {
      admin.subscribe("pushed", "1");
      admin.sendLines(
          "PUB $SYS.REQ.ACCOUNT.%s.CLAIMS.UPDATE pushed %d"
              .formatted(operator.id(account), token.length()),
          token);
      for (int left = topology.supercluster().size(); left > 0; left--) {
        String answer = admin.message().text();
        assertTrue(answer.contains("\"code\":200"), answer);
      }
    }
  }

  RawClient connect(Server server, int account) throws IOException {
    String login =
        topology.source == Source.CONFIG
            ? "\"user\":\"user" + account + "\",\"pass\":\"secret\""
            : "\"jwt\":\"" + operator.userToken(account) + '"';
    RawClient client = RawClient.greeted(Objects.requireNonNull(running.get(server)));
    client.sendLines("CONNECT {\"verbose\":false" + (server.isLeaf() ? "" : "," + login) + "}");
    assertEquals("", client.settle(), () -> "login of account " + account + " at " + server);
    return client;
  }

  /** Waits for all links, also for those that only a duplicate would take. */
  void awaitLinks() {
    for (Server server : topology.servers) {
      Await.until(server + " has all its links", () -> isLinked(server));
    }
    List<InternalClient> probes = topology.supercluster().stream().map(this::systemClient).toList();
    // A new link tells the existing interest in any order. The second subject comes after all of
    // it.
    for (int round = 0; round < 2; round++) {
      for (InternalClient probe : probes) {
        String subject = UUID.randomUUID().toString();
        probe.subscribe(subject, null, message -> {});
        Await.until(
            "the system account is linked",
            () -> probes.stream().allMatch(other -> other.hasInterest(subject)));
      }
    }
    probes.forEach(InternalClient::close);
  }

  private InternalClient systemClient(Server server) {
    return Objects.requireNonNull(running.get(server))
        .client(topology.source == Source.CONFIG ? "SYS" : operator.id(Operator.SYSTEM));
  }

  private boolean isLinked(Server server) {
    LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(10)); // documents take CPU time
    long leaves = topology.servers.stream().filter(leaf -> server.equals(leaf.hub())).count();
    int peers = topology.cluster(server.cluster()).size() - 1;
    int routesPerPeer = server.pool() < 0 ? 1 : server.pool() + 1;
    return document(server, "LEAFZ").number("leafnodes") == leaves + (server.isLeaf() ? 1 : 0)
        && document(server, "ROUTEZ").number("num_routes") == (long) peers * routesPerPeer;
  }

  private JsonObject document(Server server, String name) {
    JsonOut out = new JsonOut();
    Objects.requireNonNull(monitors.get(server))
        .byName(name)
        .orElseThrow()
        .answer(MonitorRequest.EMPTY, out);
    return JsonObject.read(out.text());
  }

  @Override
  public void close() {
    running.values().forEach(NatsServer::close);
    operator.close();
  }
}
