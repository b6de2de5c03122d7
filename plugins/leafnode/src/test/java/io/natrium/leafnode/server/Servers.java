package io.natrium.leafnode.server;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.natrium.cluster.ClusterPlugin;
import io.natrium.jetstream.JetStreamPlugin;
import io.natrium.kernel.NatsServer;
import io.natrium.leafnode.LeafNodePlugin;
import io.natrium.testkit.Await;
import io.natrium.testkit.EmbeddedServer;
import io.natrium.testkit.Frame;
import io.natrium.testkit.RawClient;
import io.natrium.websocket.WebsocketPlugin;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** The servers and connections of one test, which end with it. Owner: the test. */
final class Servers implements AfterEachCallback {

  /** The fields of a listener that a busy machine does not make impatient. */
  static final String LISTEN = "listen: \"127.0.0.1:-1\", authorization { timeout: 30 }\n";

  private final Deque<AutoCloseable> open = new ArrayDeque<>();
  private final Map<EmbeddedServer, Path> files = new HashMap<>();
  private int marks;

  /** Starts a server; {@code leafnodes} has the fields of that block. */
  EmbeddedServer start(String config, String leafnodes) throws IOException {
    return start(config, leafnodes, builder -> builder);
  }

  EmbeddedServer start(String config, String leafnodes, UnaryOperator<NatsServer.Builder> more)
      throws IOException {
    Path file = Files.writeString(Files.createTempFile("leaf", ".conf"), config(config, leafnodes));
    open.push(() -> Files.delete(file));
    EmbeddedServer server =
        keep(
            EmbeddedServer.start(
                "",
                builder ->
                    more.apply(builder)
                        .configFile(file)
                        .plugin("leafnode", new LeafNodePlugin())
                        .pluginWhenConfigured("cluster", new ClusterPlugin())
                        .pluginWhenConfigured("websocket", new WebsocketPlugin())
                        .pluginWhenConfigured("jetstream", new JetStreamPlugin())));
    files.put(server, file);
    return server;
  }

  void reload(EmbeddedServer server, String config, String leafnodes) throws IOException {
    Files.writeString(files.get(server), config(config, leafnodes));
    assertDoesNotThrow(server.server()::reload);
  }

  static String config(String config, String leafnodes) {
    return "host: 127.0.0.1, port: -1\n%s\nleafnodes {\nreconnect: \"20ms\"\n%s\n}\n"
        .formatted(config, leafnodes);
  }

  static String remote(String url, String fields) {
    return "remotes: [{ url: \"%s\", first_info_timeout: \"30s\"\n%s\n}]\n".formatted(url, fields);
  }

  static String remote(EmbeddedServer hub, String fields) {
    return remote("127.0.0.1:" + port(hub, "leafnodes"), fields);
  }

  static int port(EmbeddedServer server, String kind) {
    return URI.create(server.server().ports().of(kind).get(0)).getPort();
  }

  <T extends AutoCloseable> T keep(T resource) {
    open.push(resource);
    return resource;
  }

  RawClient client(EmbeddedServer server) throws IOException {
    return keep(server.connect());
  }

  /** A connection to the port for leaf nodes that has read the INFO. */
  RawClient rawLeaf(EmbeddedServer hub) throws IOException {
    RawClient leaf =
        keep(RawClient.open(InetAddress.getLoopbackAddress(), port(hub, "leafnodes"), 0));
    leaf.frame();
    return leaf;
  }

  /** A connection that the hub has admitted with the fields of a CONNECT. */
  RawClient rawLeaf(EmbeddedServer hub, String fields) throws IOException {
    RawClient leaf = rawLeaf(hub);
    leaf.send("CONNECT {" + fields.replace('\'', '"') + "}\r\n");
    leaf.flush();
    return leaf;
  }

  /**
   * Waits until the publisher's server has the subscriber's interest, and the subscriber all that
   * was published. Returns those messages.
   */
  List<Frame> settle(RawClient publisher, RawClient subscriber) throws IOException {
    // A new link tells the existing interest in any order. The second mark comes after all of it.
    List<Frame> frames = untilMark(publisher, subscriber);
    frames.addAll(untilMark(publisher, subscriber));
    return frames;
  }

  private List<Frame> untilMark(RawClient publisher, RawClient subscriber) throws IOException {
    String mark = "mark." + ++marks;
    List<Frame> frames = new ArrayList<>();
    subscriber.send("SUB %s %s\r\nUNSUB %s 1\r\n".formatted(mark, mark, mark));
    Await.until(
        "a message crosses",
        () -> {
          try {
            publisher.publish(mark, "");
            frames.addAll(subscriber.flush());
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
          return frames.removeIf(frame -> frame.subject().equals(mark));
        });
    return frames;
  }

  @Override
  public void afterEach(ExtensionContext context) throws Exception {
    while (!open.isEmpty()) {
      open.pop().close();
    }
  }
}
