package io.natrium.verify.plugins;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.auth.basic.BasicAuthPlugin;
import io.natrium.kernel.NatsServer;
import io.natrium.kernel.plugin.lifecycle.SourceJar;
import io.natrium.spi.auth.AuthDecision;
import io.natrium.spi.auth.AuthRequest;
import io.natrium.spi.auth.Authenticator;
import io.natrium.spi.session.InternalClient;
import io.natrium.tcp.TcpPlugin;
import io.natrium.testkit.Await;
import io.natrium.testkit.Certificates;
import io.natrium.testkit.LogLines;
import io.natrium.testkit.RawClient;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What the server does for the protocol of a third party. Each answer tells its class loader. */
@Timeout(60)
@Tag("slow")
class ThirdPartyProtocolTest {

  private static final String LINES =
      """
      package test.lines;
      import static java.nio.charset.StandardCharsets.UTF_8;
      import io.natrium.spi.auth.*; import io.natrium.spi.config.*; import io.natrium.spi.plugin.*;
      import io.natrium.spi.protocol.*; import io.natrium.spi.session.*;
      import io.natrium.spi.transport.*; import java.util.*; import java.util.concurrent.*;
      public class Entry implements ServerPlugin, ProtocolProvider, ConfigSection<Optional<TlsOptions>> {
        ConfigHandle<Optional<TlsOptions>> tls; Sessions sessions; List<Listener> listeners = new ArrayList<>();
        public void declare(Declaration declaration) { tls = declaration.section(this); }
        public Set<String> keys() { return Set.of("plugins.lines"); }
        public Optional<TlsOptions> defaults() { return Optional.empty(); }
        public Optional<TlsOptions> read(ConfigFields fields, Problems problems) {
          return fields.entry("tls").map(block -> TlsOptions.read(block, problems, true));
        }
        public ReloadPlan plan(Optional<TlsOptions> from, Optional<TlsOptions> to) { return ReloadPlan.unchanged(); }
        public void start(PluginContext context) throws Exception {
          sessions = context.sessions();
          context.protocols().register(this);
          ListenSpec secure = new ListenSpec("127.0.0.1", 0, tls.get());
          listen(context, "plain", new ListenSpec("127.0.0.1", 0, Optional.empty()), this);
          listen(context, "secure", secure, this);
          listen(context, "optional", secure.withOptionalTls(), this);
          listen(context, "borrowed", secure, context.protocols().byName("nats").orElseThrow());
        }
        void listen(PluginContext context, String kind, ListenSpec spec, ProtocolProvider protocol)
            throws Exception {
          Listener made = context.transports().byScheme("tcp").orElseThrow().listen(spec, protocol::accept);
          listeners.add(made);
          context.transports().announce(kind, "nats:/" + made.boundAddress());
        }
        public void stop() { listeners.forEach(each -> each.stopAccepting().toCompletableFuture().join()); }
        public String name() { return "lines"; }
        public StreamHandler accept(PeerInfo peer) {
          return new StreamHandler() {
            ClientSession session; StreamChannel channel;
            public void onOpen(StreamChannel opened) {
              channel = opened;
              session = sessions.open(new SessionSpec("lines", opened));
            }
            public Outbound outbound() { return session.outbound(); }
            public void onLeaving() { send("LEAVING"); }
            public void onClosed(CloseCause cause) { throw new IllegalStateException("forgets its session"); }
            public void onBytes(byte[] bytes, int offset, int length) {
              String[] words = new String(bytes, offset, length, UTF_8).strip().split(" ");
              switch (words[0]) {
                case "tls" -> { send("GO"); channel.startTls(tls.get().orElseThrow(), false, new byte[0]); }
                case "in" -> session.authenticate(new Credentials(words[1], "x", "", "", "", ""),
                    ClientDescription.UNKNOWN).thenAccept(outcome -> send(outcome.name()));
                case "sub" -> {
                  session.subscribe(words[1].getBytes(UTF_8), null, message -> send("" + 8 / message.payloadLength()));
                  send("OK");
                }
                case "echo" -> {
                  Subscription own = session.subscribe("echo".getBytes(UTF_8), null, message -> send("ECHO"));
                  session.publish(Message.of("echo", null, null, new byte[1]));
                  if (words[1].equals("close")) { session.close(CloseReason.CLIENT_CLOSED); }
                  else { session.unsubscribe(own, 0); }
                }
                case "soon" -> channel.loop().execute(() -> send("SOON"));
                case "later" -> channel.loop().schedule(() -> send("LATER"), 1, TimeUnit.MILLISECONDS);
                default -> throw new IllegalStateException("a bug");
              }
              session.flushTouched();
            }
            void send(String text) {
              boolean own = Thread.currentThread().getContextClassLoader() == getClass().getClassLoader();
              byte[] line = (text + (own ? "" : " with another class loader") + "\\r\\n").getBytes(UTF_8);
              session.wire().write(line, 0, line.length);
              session.wire().flush();
            }
          };
        }
      }
      """;

  @TempDir Path jars;
  @TempDir Path folder;
  private NatsServer server;
  private LogLines log;
  private int loginSeconds = 30;

  /** Never gives a verdict on one user. */
  private static final class Undecided implements Authenticator {
    @Override
    public boolean required() {
      return true;
    }

    @Override
    public CompletionStage<AuthDecision> decide(AuthRequest request) {
      return request.credentials().user().equals("undecided")
          ? new CompletableFuture<>()
          : CompletableFuture.completedStage(new AuthDecision.Abstain());
    }
  }

  @BeforeEach
  void prepare() throws IOException {
    Certificates.install("ec", folder);
    log = new LogLines(folder);
  }

  @AfterEach
  void stop() throws IOException {
    server.close();
    log.close();
  }

  private void start(String requires) throws IOException {
    SourceJar.of("lines")
        .manifest("Plugin-Requires", requires)
        .manifest("Plugin-Dependencies", "tcp")
        .source("test.lines.Entry", LINES)
        .write(jars, "lines.jar");
    String config =
        """
        listen: "127.0.0.1:-1"
        plugins { lines { tls { cert_file: '%s', key_file: '%s', timeout: 30 } } }
        authorization { timeout: %d }
        accounts {
          A { users: [{ user: boss, password: x },
                      { user: guest, password: x, permissions: { subscribe: "public.>" } }] }
          B { users: [{ user: other, password: x }] }
        }
        """
            .formatted(folder.resolve("cert.pem"), folder.resolve("key.pem"), loginSeconds);
    server =
        NatsServer.builder()
            .configText(config)
            .plugin("tcp", new TcpPlugin())
            .plugin("auth-basic", new BasicAuthPlugin())
            .authenticator(new Undecided())
            .pluginsDirectory(jars)
            .build();
    server.start();
  }

  private RawClient connect(String listener) throws IOException {
    return RawClient.connect(server.ports().of(listener).get(0));
  }

  private static String say(RawClient peer, String line) throws IOException {
    peer.send(line);
    return peer.line();
  }

  private RawClient boss() throws IOException {
    RawClient peer = connect("plain");
    assertEquals("ADMITTED", say(peer, "in boss"));
    return peer;
  }

  private void publish(String subject, int size) {
    try (InternalClient client = server.client("A")) {
      client.publish(subject, new byte[size]);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "secure, 1.4.0, REFUSED, Login in plain text refused",
    "secure, >=1.3.0 & <2.0.0, REFUSED, Login in plain text refused",
    "secure, , REFUSED, Login in plain text refused",
    "optional, 1.4.0, ADMITTED, "
  })
  void shouldJudgeAPlainLoginOnAListenerWithTls(
      String listener, String requires, String outcome, String logged) throws Exception {
    start(requires);
    try (RawClient encrypted = connect(listener);
        RawClient plain = connect(listener)) {
      assertEquals("GO", say(encrypted, "tls"));
      encrypted.encrypt();
      assertEquals("ADMITTED", say(encrypted, "in boss"));
      assertEquals(outcome, say(plain, "in boss"));
    }
    if (logged != null) {
      log.await(logged);
    }
    assertEquals(
        logged == null ? 0 : 1,
        log.lines().stream().filter(line -> line.contains("listener of plugin lines")).count());
  }

  @Test
  void shouldRefuseAPlainNatsClientOnSuchAListener() throws IOException {
    start("1.4.0");
    try (RawClient client = connect("borrowed")) {
      assertTrue(client.line().startsWith("INFO "));
      assertEquals(
          "-ERR 'Authorization Violation'",
          say(client, "CONNECT {\"user\":\"boss\",\"pass\":\"x\"}\r\nPING\r\n"));
    }
  }

  @ParameterizedTest
  @CsvSource({"guest, 4", "other, SOON"})
  void shouldEndWhatTheFirstLoginAllowed(String user, String next) throws IOException {
    start(null);
    try (RawClient peer = boss()) {
      assertEquals("OK", say(peer, "sub secret"));
      assertEquals("OK", say(peer, "sub public.news"));
      assertEquals("ADMITTED", say(peer, "in " + user));
      publish("secret", 1);
      publish("public.news", 2);
      assertEquals(next, say(peer, "soon"));
    }
  }

  @Test
  void shouldTimeOutASecondLoginButNoHandshake() throws Exception {
    loginSeconds = 3;
    start(null);
    try (RawClient slow = connect("secure");
        RawClient peer = boss()) {
      assertEquals("GO", say(slow, "tls"));
      assertEquals("TIMED_OUT", say(peer, "in undecided"));
      assertNull(peer.line());
      slow.encrypt(); // it has been connected for longer than the timeout
      assertEquals("ADMITTED", say(slow, "in boss"));
    }
  }

  @Test
  void shouldGiveEachCallbackTheClassLoaderOfThePluginAndTakeItBack() throws IOException {
    start(null);
    ClassLoader own = Thread.currentThread().getContextClassLoader();
    try (RawClient peer = boss()) {
      assertEquals("SOON", say(peer, "soon"));
      assertEquals("LATER", say(peer, "later"));
      assertEquals("OK", say(peer, "sub a"));
      publish("a", 1);
      assertEquals("8", peer.line());
    }
    assertEquals(own, Thread.currentThread().getContextClassLoader());
  }

  @ParameterizedTest
  @ValueSource(strings = {"unsubscribe", "close"})
  void shouldDeliverAnOwnMessageBefore(String step) throws IOException {
    start(null);
    try (RawClient peer = boss()) {
      assertEquals("ECHO", say(peer, "echo " + step));
    }
  }

  @Test
  void shouldLogADeniedSubscription() throws IOException {
    start(null);
    try (RawClient peer = connect("plain")) {
      assertEquals("ADMITTED", say(peer, "in guest"));
      peer.send("sub secret");
      log.await("Subscription Violation - Plugin lines, User \"guest\", Subject \"secret\"");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"handler", "sink"})
  void shouldBlameThePluginForAnException(String thrower) throws IOException {
    start(null);
    try (RawClient peer = boss()) {
      assertEquals("OK", say(peer, "sub a"));
      if (thrower.equals("sink")) {
        publish("a", 0);
      } else {
        peer.send("nonsense");
      }
      assertNull(peer.line());
    }
    log.await(thrower.equals("sink") ? "by zero" : "a bug");
    assertTrue(log.contain("Plugin lines failed to serve 127.0.0.1"), log.lines().toString());
    Await.noClients(server);
    try (InternalClient system = server.client("$SYS")) {
      byte[] options = "{\"state\":1}".getBytes(StandardCharsets.UTF_8);
      byte[] closed =
          system
              .request("$SYS.REQ.SERVER.PING.CONNZ", options, Duration.ofSeconds(30))
              .toCompletableFuture()
              .join()
              .payload();
      String text = new String(closed, StandardCharsets.UTF_8);
      assertTrue(text.contains("\"Plugin Failure: lines\""), text);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"lame duck", "reload"})
  void shouldWarnPeersOnce(String cause) throws IOException {
    start(null);
    try (RawClient peer = boss()) {
      if (cause.equals("lame duck")) {
        server.lameDuck();
        assertEquals("LEAVING", peer.line());
        server.close();
      } else {
        server.reloadPlugin("lines", Duration.ofMinutes(10)).join();
        assertEquals(0, server.connections(), "the former build has no classes to serve a peer");
        assertEquals("LEAVING", peer.line());
      }
      assertNull(peer.line());
    }
  }
}
