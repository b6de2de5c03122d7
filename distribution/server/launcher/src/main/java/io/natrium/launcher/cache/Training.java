package io.natrium.launcher.cache;

import io.natrium.kernel.NatsServer;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;

/**
 * What the process that makes the class cache does. The cache holds the classes that this process
 * loads, so it does once what most servers do first. It also holds profiles, with which a server
 * compiles the paths of connections and messages at once. A second training, with {@code
 * natrium.train.core}, makes the cache for servers without JetStream and TLS. Thread: the main
 * thread.
 */
public final class Training {

  private static final int ATTEMPTS = 3;

  /** Repetition only serves the profiles. Classes are loaded the first time. */
  private static final int CLIENTS = 1_000;

  private static final int BATCHES = 200;
  private static final int REQUESTS = 400;
  private static final int HANDSHAKES = 4;
  private static final int SUBSCRIPTIONS = 20_000;
  private static final long JOINED_WITHIN_NANOS = TimeUnit.SECONDS.toNanos(10);
  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
  private static final String CLUSTER =
      """
      accounts { APP { users: [{user: app, password: secret}], limits { max_connections: 9 } } }
      cluster { name: C, listen: '127.0.0.1:-1', routes: [%s], authorization { timeout: 60 } }
      """;
  private static final String REPLICA =
      """
      server_name: %s
      jetstream { store_dir: '%s', file_shards: 8, max_file_store: 1GB }
      cluster { name: R, listen: '127.0.0.1:%s', routes: ['nats://127.0.0.1:%s'] }
      """;

  private static final String TLS =
      """
      tls { cert_file: '%s', key_file: '%s', ca_file: '%s', verify: %s, timeout: 60 }
      authorization { user: app, password: secret, timeout: 60 }
      """;

  private final Function<Path, NatsServer> servers;
  private final Path folder;

  private Training(Function<Path, NatsServer> servers, Path folder) {
    this.servers = servers;
    this.folder = folder;
  }

  /** Whether this process makes the cache. */
  public static boolean wanted() {
    return System.getProperty("natrium.train") != null;
  }

  /** What the first server is told: reachable from this machine only, on a free port. */
  public static Map<String, Object> overlay() {
    // Whether a refused jar matters is for the configuration of the real server to say.
    return Map.of("host", "127.0.0.1", "port", -1L, "optional_plugins", List.of("*"));
  }

  /**
   * Uses servers as clients do. Blocks.
   *
   * @param first a started server without a configuration, which this method closes
   * @param servers makes a server from a configuration file
   */
  public static void run(NatsServer first, Function<Path, NatsServer> servers) throws IOException {
    boolean isCore = Boolean.getBoolean("natrium.train.core");
    boolean hasJetStream = !isCore && first.pluginHost().plugin("jetstream").isPresent();
    boolean hasCluster = first.pluginHost().plugin("cluster").isPresent();
    boolean hasMonitoring = first.pluginHost().plugin("monitoring").isPresent();
    boolean hasLeafNodes = first.pluginHost().plugin("leafnode").isPresent();
    boolean hasMqtt = first.pluginHost().plugin("mqtt").isPresent();
    attemptOnce(() -> gatherProfiles(first));
    Training training = new Training(servers, Files.createTempDirectory("natrium-training-"));
    try {
      attempt(() -> exchangeMessages(training.start(sampleConfiguration())));
      if (hasCluster) {
        attempt(() -> training.joinCluster(hasMonitoring ? "http: '127.0.0.1:-1'\n" : ""));
      }
      if (hasJetStream) {
        attempt(() -> training.useStore(hasMqtt));
        attempt(training::sealSegments);
      }
      if (hasJetStream && hasCluster) {
        attempt(training::replicate);
      }
      if (hasLeafNodes) {
        attempt(training::joinHub);
      }
      if (!isCore) {
        attempt(training::useTls);
      }
    } finally {
      training.deleteFolder();
    }
  }

  /** A part of the training. */
  interface Step {
    void run() throws IOException;
  }

  /**
   * The training has the lowest priority, so on a busy machine any step may time out. The cache is
   * kept until the installation changes, so the step is repeated, and the others run in any case.
   */
  static void attempt(Step step) {
    int left = ATTEMPTS;
    while (left > 0 && !attemptOnce(step)) {
      left--;
    }
  }

  private static boolean attemptOnce(Step step) {
    try {
      step.run();
      return true;
    } catch (IOException | RuntimeException e) { // a plugin's too
      LoggerFactory.getLogger(Training.class)
          .warn("A step of the training fails: {}", e.toString());
      return false;
    }
  }

  private static String sampleConfiguration() throws IOException {
    try (InputStream in = Training.class.getResourceAsStream("sample.conf")) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  private static void gatherProfiles(NatsServer server) throws IOException {
    try (server) {
      for (int i = 1; i <= CLIENTS; i++) {
        try (TrainingClient client = connect(server)) {
          client.exchangeMessages(i == CLIENTS ? BATCHES : 0);
        }
      }
    }
  }

  private static void exchangeMessages(NatsServer server) throws IOException {
    try (server;
        TrainingClient client = connect(server)) {
      client.exchangeMessages(0);
      client.request("training.nobody", "");
    }
  }

  /** A second server joins a first one that has subscriptions, and gets a client. */
  private void joinCluster(String monitoring) throws IOException {
    String cluster = monitoring + CLUSTER;
    try (NatsServer seed = start(cluster.formatted(""));
        TrainingClient subscriber = connect(seed)) {
      subscriber.exchangeMessages(0);
      subscriber.subscribe(SUBSCRIPTIONS);
      String route = "'" + seed.ports().of("cluster").get(0) + "'";
      try (NatsServer member = start(cluster.formatted(route));
          TrainingClient client = connect(member)) {
        long end = System.nanoTime() + JOINED_WITHIN_NANOS;
        while (member.statistics().subscriptions() < SUBSCRIPTIONS && System.nanoTime() - end < 0) {
          LockSupport.parkNanos(PAUSE_NANOS);
        }
        client.exchangeMessages(10);
      }
    }
  }

  /** Uses a new store, and once more after a restart. */
  private void useStore(boolean hasMqtt) throws IOException {
    String configuration =
        "jetstream { store_dir: '%s' }\n".formatted(folder)
            + (hasMqtt ? "mqtt { listen: '127.0.0.1:-1' }" : "");
    for (int requests : new int[] {REQUESTS, 1}) {
      try (NatsServer server = start(configuration);
          TrainingClient client = connect(server)) {
        client.exchangeMessages(0);
        TrainingStreams streams = new TrainingStreams(client);
        streams.create();
        if (requests > 1 && server.pluginHost().plugin("store-chronicle").isPresent()) {
          streams.awaitChronicle(folder);
        }
        streams.use(requests);
        if (hasMqtt) {
          TrainingDevice.visit(server.ports().of("mqtt").get(0));
        }
      }
    }
  }

  /**
   * Seals segments, and restarts with their chunks. Many shards of a small store have small
   * segments, so little has to be written.
   */
  private void sealSegments() throws IOException {
    String configuration =
        "jetstream { store_dir: '%s', file_shards: 8, max_file_store: 1GB }"
            .formatted(folder.resolve("sealed"));
    try (NatsServer server = start(configuration);
        TrainingClient client = connect(server)) {
      client.exchangeMessages(0);
      new TrainingStreams(client).sealSegments();
    }
    try (NatsServer server = start(configuration);
        TrainingClient client = connect(server)) {
      client.exchangeMessages(0);
      client.request("$JS.API.STREAM.DELETE.L", "");
    }
  }

  /** Two servers run the code of a leader and of a follower. */
  private void replicate() throws IOException {
    Path stores = Files.createTempDirectory(folder, "replicas");
    int first = freePort();
    int second = freePort();
    try (NatsServer one = start(REPLICA.formatted("a", stores.resolve("a"), first, second));
        NatsServer other = start(REPLICA.formatted("b", stores.resolve("b"), second, first));
        TrainingClient near = connect(one);
        TrainingClient far = connect(other)) {
      for (TrainingClient client : List.of(near, far)) {
        client.exchangeMessages(0);
        new TrainingStreams(client).replicate();
      }
    }
  }

  /** A JetStream cluster needs its routes in advance. If the port gets taken, the step repeats. */
  private static int freePort() throws IOException {
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return socket.getLocalPort();
    }
  }

  /** A listener that asks for certificates has another TLS engine than one that does not. */
  private void useTls() throws IOException {
    TrainingCertificate rsa = TrainingCertificate.rsa();
    TrainingCertificate curve = TrainingCertificate.curve();
    Path trusted = Files.writeString(folder.resolve("ca.pem"), rsa.pem() + curve.pem());
    for (boolean verify : new boolean[] {false, true}) {
      TrainingCertificate own = verify ? rsa : curve;
      Path pair = Files.writeString(folder.resolve("server.pem"), own.pem() + own.keyPem());
      try (NatsServer server = start(TLS.formatted(pair, pair, trusted, verify))) {
        for (int i = 0; i < HANDSHAKES; i++) {
          try (TrainingClient client = connect(server)) {
            client.startTls((i % 2 == 0 ? rsa : curve).trusting(own));
            client.exchangeMessages(0);
          }
        }
      }
    }
  }

  private void joinHub() throws IOException {
    try (NatsServer hub =
            start(
                "leafnodes { listen: '127.0.0.1:-1', isolate: true, authorization { timeout: 60 } }");
        TrainingClient subscriber = connect(hub)) {
      String url = hub.ports().of("leafnodes").get(0);
      subscriber.exchangeMessages(0);
      try (NatsServer leaf = start("leafnodes { remotes: [{ url: '%s' }] }".formatted(url));
          TrainingClient publisher = connect(leaf)) {
        publisher.exchangeMessages(0);
        publisher.reach(subscriber);
      }
    }
  }

  private NatsServer start(String configuration) throws IOException {
    return servers.apply(Files.writeString(folder.resolve("server.conf"), configuration)).start();
  }

  private static TrainingClient connect(NatsServer server) throws IOException {
    return new TrainingClient(server.ports().nats().get(0));
  }

  private void deleteFolder() throws IOException {
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }
}
