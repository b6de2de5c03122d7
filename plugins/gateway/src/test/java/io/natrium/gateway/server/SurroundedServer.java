package io.natrium.gateway.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.cluster.ClusterPlugin;
import io.natrium.gateway.GatewayPlugin;
import io.natrium.kernel.NatsServer;
import io.natrium.leafnode.LeafNodePlugin;
import io.natrium.spi.json.JsonObject;
import io.natrium.testkit.EmbeddedServer;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Scanner;
import java.util.function.UnaryOperator;

/**
 * A server of the cluster HOME whose peers of all kinds are played by the test. With {@code
 * -Dnatrium.record=PATH} it is that nats-server, and what it says becomes the golden file. Owned by
 * the thread of the test.
 */
final class SurroundedServer implements Closeable {

  private static final String REFERENCE = System.getProperty("natrium.record", "");
  private static final Path GOLDEN = Path.of("src/test/resources/golden/links");
  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();
  private static final String CONFIG =
      """
    server_name: home, listen: "127.0.0.1:-1", system_account: SYS, no_auth_user: a
    accounts { A { users: [{user: a, password: a}] }, SYS {} }
    cluster { name: HOME, listen: "127.0.0.1:-1", authorization { timeout: 30 } }
    gateway { name: HOME, listen: "127.0.0.1:-1", authorization { timeout: 30 }, gateways: [
      {name: EAST, url: "nats://%s"}, {name: WEST, url: "nats://%s"}] }
    leafnodes { listen: "127.0.0.1:-1", compression: off, authorization { timeout: 30 }, remotes: [
      {account: A, compression: off, first_info_timeout: "30s", url: "nats://%s"},
      {account: A, compression: off, first_info_timeout: "30s", url: "nats://%s"}] }
    """;

  private final Deque<Closeable> open = new ArrayDeque<>();
  private final Map<String, ServerSocket> listeners = new HashMap<>();
  private final Map<String, Integer> ports = new HashMap<>();
  private String id;

  SurroundedServer() throws IOException {
    this(builder -> builder);
  }

  SurroundedServer(UnaryOperator<NatsServer.Builder> more) throws IOException {
    String config =
        CONFIG.formatted(listen("EAST"), listen("WEST"), listen("HUB1"), listen("HUB2"));
    if (REFERENCE.isEmpty()) {
      startNatrium(config, more);
    } else {
      startReference(config);
    }
  }

  private String listen(String name) throws IOException {
    ServerSocket listener = new ServerSocket(0, 8, LOOPBACK);
    listener.setSoTimeout(ScriptedPeer.PATIENCE_MILLIS);
    open.push(listener);
    listeners.put(name, listener);
    return "127.0.0.1:" + listener.getLocalPort();
  }

  private void startNatrium(String config, UnaryOperator<NatsServer.Builder> more) {
    EmbeddedServer server =
        EmbeddedServer.start(
            config,
            builder ->
                more.apply(builder)
                    .plugin("cluster", new ClusterPlugin())
                    .plugin("gateway", new GatewayPlugin())
                    .plugin("leafnode", new LeafNodePlugin()));
    open.push(server::close);
    ports.put("client", server.port());
    Map.of("route", "cluster", "gateways", "gateway", "leafnode", "leafnodes")
        .forEach(
            (kind, listed) ->
                ports.put(kind, URI.create(server.server().ports().of(listed).get(0)).getPort()));
  }

  private void startReference(String config) throws IOException {
    Path file = Files.writeString(Files.createTempFile("links", ".conf"), config);
    Process process = new ProcessBuilder(REFERENCE, "-c", file.toString()).start();
    open.push(process::destroyForcibly);
    new Scanner(process.getErrorStream(), UTF_8)
        .findAll("Listening for (\\w+) connections on [\\d.]+:(\\d+)\n")
        .limit(4)
        .forEach(line -> ports.put(line.group(1), Integer.valueOf(line.group(2))));
    Files.delete(file);
  }

  /** The id of the server, once a peer has connected. */
  String id() {
    return id;
  }

  /**
   * Connects to the port for {@code client}, {@code route}, {@code gateways} or {@code leafnode},
   * and reads INFO.
   */
  ScriptedPeer connect(String kind) throws IOException {
    ScriptedPeer peer = dial(kind);
    id = JsonObject.read(peer.frame().substring("INFO ".length())).text("server_id");
    return peer;
  }

  ScriptedPeer dial(String kind) throws IOException {
    return keep(new Socket(LOOPBACK, ports.get(kind)));
  }

  /** Takes the server's connection to {@code EAST}, {@code WEST}, {@code HUB1} or {@code HUB2}. */
  ScriptedPeer accept(String name) throws IOException {
    return keep(listeners.get(name).accept());
  }

  private ScriptedPeer keep(Socket socket) throws IOException {
    open.push(socket);
    return new ScriptedPeer(socket);
  }

  ScriptedPeer client() throws IOException {
    return connect("client").send("CONNECT {'verbose':false,'headers':true}");
  }

  ScriptedPeer route(String name) throws IOException {
    return connect("route")
        .send("CONNECT {'verbose':false,'name':'" + name + "','cluster':'HOME','lnoc':true}")
        .send(
            info(
                name,
                "'cluster':'HOME','lnoc':true,'lnocu':true,'ln':true,'host':'127.0.0.1','port':1"));
  }

  /** The gateway that brings messages of a cluster. */
  ScriptedPeer from(String cluster) throws IOException {
    return connect("gateways")
        .send("CONNECT {'verbose':false,'gateway':'" + cluster + "'}")
        .send(gatewayInfo(cluster));
  }

  /**
   * The gateway that takes messages to a cluster, with the account A switched to interest-only
   * mode.
   */
  ScriptedPeer to(String cluster) throws IOException {
    String command =
        "INFO {'gateway':'" + cluster + "','gateway_cmd_payload':'QQ==','gateway_cmd':";
    return accept(cluster).send(gatewayInfo(cluster)).send(command + "2}").send(command + "3}");
  }

  ScriptedPeer leaf(String name, String cluster) throws IOException {
    return connect("leafnode")
        .send(
            "CONNECT {'verbose':false,'user':'a','pass':'a','headers':true,'server_id':'%s','name':'%s','cluster':'%s','remote_account':'A'}"
                .formatted(name, name, cluster));
  }

  ScriptedPeer hub(String name) throws IOException {
    ScriptedPeer hub =
        accept(name)
            .send(
                info(
                    name,
                    "'cluster':'"
                        + name
                        + "','client_id':1,'info_on_connect':true,'nonce':'n','leafnode_urls':['127.0.0.1:1'],'max_payload':1048576"));
    assertTrue(hub.frame().startsWith("CONNECT "));
    return hub.send(
        info(name, "'connect_info':true,'remote_account':'A','cluster':'" + name + "'"));
  }

  private static String gatewayInfo(String cluster) {
    return info(cluster, "'gateway':'" + cluster + "','gateway_nrp':true,'gateway_iom':true");
  }

  private static String info(String name, String more) {
    return "INFO {'server_id':'%s','server_name':'%s','headers':true,'proto':3,%s}"
        .formatted(name, name, more);
  }

  static boolean isReference() {
    return !REFERENCE.isEmpty();
  }

  static List<String> golden(String name) throws IOException {
    return Files.readAllLines(GOLDEN.resolve(name));
  }

  /** Compares lines with a golden file, or records them. */
  static void compare(String name, List<String> lines) throws IOException {
    if (!REFERENCE.isEmpty()) {
      Files.write(GOLDEN.resolve(name), lines);
    }
    assertEquals(String.join("\n", golden(name)), String.join("\n", lines));
  }

  @Override
  public void close() throws IOException {
    for (Closeable each : open) {
      each.close();
    }
  }
}
