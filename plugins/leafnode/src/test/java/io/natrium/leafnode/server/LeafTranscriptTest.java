package io.natrium.leafnode.server;

import static io.natrium.leafnode.server.Servers.LISTEN;
import static io.natrium.leafnode.server.Servers.port;
import static io.natrium.leafnode.server.Servers.remote;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.natrium.spi.json.JsonObject;
import io.natrium.spi.json.JsonOut;
import io.natrium.testkit.EmbeddedServer;
import io.natrium.testkit.RawClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * What a server says as a hub and as a leaf node, as recorded from nats-server 2.15.4. In a
 * transcript, {@code >} marks what the test sends, {@code <} what it gets, and {@code ~} a line
 * end. With {@code -Dnatrium.reference=PROGRAM} the test records the answers of that server anew.
 */
@Timeout(60)
@Tag("slow")
class LeafTranscriptTest {

  private static final Path RECORDED = Path.of("src/test/resources/golden/leafnodes");
  private static final String REFERENCE = System.getProperty("natrium.reference", "");
  private static final String CONFIG =
      """
      server_name: own, no_system_account: true, no_auth_user: a, authorization { timeout: 30 }
      accounts { A { mappings { old: new }, users: [
        { user: a, password: a }
        { user: l, password: l, permissions: { publish: { deny: "in.no" }, subscribe: { deny: "x.no" } } }
      ] } }
      """;

  /** Fields whose values differ from run to run, and those about the build of a server. */
  private static final Set<String> VARYING =
      Set.of("server_id", "client_id", "nonce", "port", "ip", "leafnode_urls", "go");

  private static final Set<String> IGNORED = Set.of("git_commit", "api_lvl");

  @RegisterExtension final Servers servers = new Servers();
  @TempDir Path folder;

  @ParameterizedTest
  @ValueSource(strings = {"as-hub", "as-leaf"})
  void shouldSayWhatNatsServerSays(String role) throws IOException {
    InetAddress loopback = InetAddress.getLoopbackAddress();
    ServerSocket hub = servers.keep(new ServerSocket(0, 1, loopback));
    boolean isHub = role.equals("as-hub");
    int[] ports =
        start(
            LISTEN
                + (isHub
                    ? ""
                    : remote(
                        "nats://l:l@127.0.0.1:" + hub.getLocalPort(),
                        "account: A, deny_imports: in.no, deny_exports: x.no")));
    RawClient link =
        servers.keep(isHub ? RawClient.open(loopback, ports[1], 0) : RawClient.accept(hub));
    RawClient client = servers.keep(RawClient.open(loopback, ports[0], 0));
    client.handshake("{\"verbose\":false,\"headers\":true}");
    Path file = RECORDED.resolve(role + ".txt");
    List<String> recorded = Files.readAllLines(file);
    List<String> said = converse(recorded, link, client);
    if (REFERENCE.isEmpty()) {
      assertEquals(String.join("\n", recorded), String.join("\n", said));
    } else {
      Files.write(file, said);
    }
  }

  private static List<String> converse(List<String> recorded, RawClient link, RawClient client)
      throws IOException {
    List<String> said = new ArrayList<>();
    for (String line : recorded) {
      String who = line.substring(0, line.indexOf(' '));
      if (who.equals("greeting<")) {
        said.add("greeting< " + greeting(link.frame().line()));
      } else if (who.endsWith(">")) {
        said.add(line);
        (who.equals("client>") ? client : link)
            .send(line.substring(who.length() + 1).replace("~", "\r\n") + "\r\n");
      }
      if (who.equals("client>")) {
        note("client< ", client, said);
        note("link< ", link, said);
      } else if (who.equals("link>")) {
        note("link< ", link, said);
        note("client< ", client, said);
      }
    }
    return said;
  }

  private static void note(String who, RawClient peer, List<String> said) throws IOException {
    peer.flush().stream()
        .map(
            frame ->
                frame.line().replaceAll("LDS\\.\\w{22}$", "LDS.*")
                    + (frame.body().length == 0 ? "" : '~' + new String(frame.body(), UTF_8)))
        .sorted()
        .forEach(text -> said.add(who + text.replace("\r\n", "~")));
  }

  private static String greeting(String line) {
    int start = line.indexOf('{');
    Map<String, Object> fields = new TreeMap<>(JsonObject.read(line.substring(start)).members());
    fields.keySet().removeAll(IGNORED);
    fields.replaceAll((name, value) -> VARYING.contains(name) ? "*" : value);
    return line.substring(0, start) + new JsonOut().tree(fields).text();
  }

  /** Starts the server; returns its ports for clients and for leaf nodes. */
  private int[] start(String leafnodes) throws IOException {
    if (REFERENCE.isEmpty()) {
      EmbeddedServer server = servers.start(CONFIG, leafnodes);
      return new int[] {server.port(), port(server, "leafnodes")};
    }
    Path config =
        Files.writeString(folder.resolve("server.conf"), Servers.config(CONFIG, leafnodes));
    Process process = new ProcessBuilder(REFERENCE, "-c", config.toString()).start();
    servers.<AutoCloseable>keep(process::destroy);
    int[] ports = new int[2];
    process
        .errorReader()
        .lines()
        .filter(line -> line.contains("Listening for"))
        .limit(2)
        .forEach(
            line ->
                ports[line.contains("leafnode") ? 1 : 0] =
                    Integer.parseInt(line.substring(line.lastIndexOf(':') + 1)));
    return ports;
  }
}
