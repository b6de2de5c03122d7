package io.natrium.junit;

import io.natrium.cluster.ClusterPlugin;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.monitor.MonitorRequest;
import io.natrium.spi.plugin.PluginContext;
import io.natrium.spi.session.InternalClient;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Servers of this JVM that form a cluster. Each can be stopped, started and cut off from the
 * others. Owner: the thread of the test.
 *
 * <pre>{@code
 * try (ClusterUnderTest cluster = ClusterUnderTest.of(3, "").start()) {
 *   Connection client = Nats.connect(cluster.server(0).url());
 *   cluster.server(1).stop();
 *   cluster.isolate(2);
 * }
 * }</pre>
 */
public final class ClusterUnderTest implements AutoCloseable {

  private static final long PATIENCE_SECONDS = 30;
  private static final Pattern STORE = Pattern.compile("(?i)\\bstore(_?dir\\b|\\s*[:=]\\s*[\"'])");

  private final List<ServerUnderTest> servers = new ArrayList<>();
  private final RouteNetwork network;

  private final Map<ServerUnderTest, PluginContext> contexts = new ConcurrentHashMap<>();

  private ClusterUnderTest(int size, IntFunction<String> configs) {
    network = new RouteNetwork(size);
    for (int i = 0; i < size; i++) {
      String block =
          "cluster { name: test, listen: \"127.0.0.1:"
              + network.port(i)
              + "\", advertise: \"127.0.0.1:1\", connect_retries: 0, routes: ["
              + String.join(", ", network.routesOf(i))
              + "] }\n";
      String config = configs.apply(i);
      String store = STORE.matcher(config).find() ? "" : "store_dir: \"${SERVER_DIR}\"\n";
      ServerUnderTest server =
          ServerUnderTest.with("server_name: test-" + i + "\n" + block + store + config);
      server.plugin("cluster", ClusterPlugin::new);
      server.plugin("test-health", () -> context -> contexts.put(server, context));
      servers.add(server);
    }
  }

  /**
   * Describes a cluster.
   *
   * @param config what all servers have beside {@code cluster} and {@code server_name}. Without a
   *     {@code store_dir}, each server stores in its own directory
   */
  public static ClusterUnderTest of(int size, String config) {
    return of(size, number -> config);
  }

  /** Describes a cluster whose servers differ, such as in their tags. */
  public static ClusterUnderTest of(int size, IntFunction<String> configs) {
    return new ClusterUnderTest(size, configs);
  }

  /**
   * Starts all servers and waits until each is connected to every other and healthy. If that fails,
   * the cluster is closed.
   */
  public ClusterUnderTest start() {
    if (servers.stream().anyMatch(ServerUnderTest::isRunning)) {
      throw new IllegalStateException("a server of the cluster runs; stop it first");
    }
    try {
      servers.forEach(ServerUnderTest::start);
      if (names(servers).stream().distinct().count() < servers.size()) {
        throw new IllegalStateException(
            "the servers of a cluster need different names; remove server_name from their configuration");
      }
      awaitConnected();
      awaitHealthy();
    } catch (RuntimeException failure) {
      close();
      throw failure;
    }
    return this;
  }

  private static List<String> names(List<ServerUnderTest> running) {
    return running.stream().map(each -> each.server().identity().name()).toList();
  }

  /** Those that run, and are neither isolated nor frozen. */
  private List<ServerUnderTest> reachable() {
    return IntStream.range(0, servers.size())
        .filter(network::reaches)
        .mapToObj(servers::get)
        .filter(ServerUnderTest::isRunning)
        .toList();
  }

  /** One of the servers, counted from 0. */
  public ServerUnderTest server(int number) {
    return servers.get(number);
  }

  /** The URLs of all servers for clients. */
  public List<String> urls() {
    return servers.stream().map(ServerUnderTest::url).toList();
  }

  /** Cuts a server off from the others; its clients stay connected to it. */
  public void isolate(int number) {
    network.cut(number);
  }

  /**
   * Has nothing pass between a server and the others any more, though their connections stay open,
   * as if it hung.
   */
  public void freeze(int number) {
    network.freeze(number);
  }

  /** Ends {@link #isolate} and {@link #freeze}, and waits until all servers are connected. */
  public void heal() {
    network.heal();
    awaitConnected();
  }

  /** Waits until the servers that run and are not cut off know the subscriptions of each other. */
  public void awaitConnected() {
    awaitInterest(server -> server.server().client());
    // The system account has a route of its own, which a server opens after the others.
    awaitInterest(
        server -> {
          String system = contexts.get(server).accounts().system();
          return system.isEmpty() ? server.server().client() : server.server().client(system);
        });
  }

  private void awaitInterest(Function<ServerUnderTest, InternalClient> connect) {
    List<InternalClient> clients = reachable().stream().map(connect).toList();
    try {
      for (InternalClient subscriber : clients) {
        // A route that is about to close may still hold the interest of an earlier call.
        String subject = "natrium.test.connected." + UUID.randomUUID();
        subscriber.subscribe(subject, null, message -> {});
        clients.forEach(
            client ->
                await(
                    () -> client.hasInterest(subject), () -> "the servers are not all connected"));
      }
    } finally {
      clients.forEach(InternalClient::close);
    }
  }

  /**
   * Waits until each server that runs and is not cut off is healthy. With JetStream, the meta group
   * and all streams then have leaders, and the replicas have caught up. Each server has then heard
   * the others.
   */
  public void awaitHealthy() {
    for (ServerUnderTest server : reachable()) {
      await(
          () -> health(server).text("status").equals("ok"),
          () -> server.server().identity().name() + " says " + health(server).members());
    }
    // Health needs contact with the leaders only, but a request may need any server.
    for (ServerUnderTest server : reachable()) {
      await(
          () -> unheard(server).isEmpty(),
          () -> server.server().identity().name() + " has not heard " + unheard(server));
    }
  }

  /** The names of the servers that run, and that are offline for one of them. */
  private List<String> unheard(ServerUnderTest server) {
    List<String> running = names(reachable());
    return document(server, "JSZ").object("meta_cluster").objects("replicas").stream()
        .filter(peer -> peer.flag("offline"))
        .map(peer -> peer.text("name"))
        .filter(running::contains)
        .toList();
  }

  private JsonObject health(ServerUnderTest server) {
    return document(server, "HEALTHZ");
  }

  private JsonObject document(ServerUnderTest server, String name) {
    JsonOut out = new JsonOut();
    contexts.get(server).monitoring().byName(name).orElseThrow().answer(MonitorRequest.EMPTY, out);
    return JsonObject.read(out.text());
  }

  private static void await(BooleanSupplier condition, Supplier<String> otherwise) {
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(PATIENCE_SECONDS);
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() > end) {
        throw new IllegalStateException(otherwise.get() + " after " + PATIENCE_SECONDS + " s");
      }
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(5));
    }
  }

  /** Stops all servers and deletes their directories. Idempotent. */
  @Override
  public void close() {
    servers.forEach(ServerUnderTest::close);
    network.close();
  }
}
