package io.natrium.verify.plugins;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.auth.basic.BasicAuthPlugin;
import io.natrium.jetstream.JetStreamPlugin;
import io.natrium.kernel.NatsServer;
import io.natrium.kernel.ServerStartException;
import io.natrium.kernel.plugin.lifecycle.SourceJar;
import io.natrium.monitoring.MonitoringPlugin;
import io.natrium.spi.intercept.PublishLimiter;
import io.natrium.spi.intercept.TraceObserver;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.monitor.Metric;
import io.natrium.spi.monitor.MonitorEndpoint;
import io.natrium.spi.monitor.MonitorRequest;
import io.natrium.spi.plugin.PluginContext;
import io.natrium.spi.plugin.ServerPlugin;
import io.natrium.spi.session.InternalClient;
import io.natrium.spi.session.Message;
import io.natrium.tcp.TcpPlugin;
import io.natrium.testkit.Await;
import io.natrium.testkit.RawClient;
import java.io.IOException;
import java.io.InputStream;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.channels.DatagramChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.h2.Driver;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The plugins of the guide work as jars, also beside others of their kind. */
@Timeout(120)
@Tag("slow")
class GuidePluginsTest {

  private static final Path GUIDE = Path.of("../../docs/guides/plugin-examples.md");
  private static final Pattern IMPORTS = Pattern.compile("(?s)```text\n(.*?)```");
  private static final Pattern PLUGIN =
      Pattern.compile("(?s)```java\n(public final class (\\w+).*?)```");
  private static final Path TRANSPORT =
      Path.of("../../authoring/transport/src/main/java/io/natrium/shared/transport");

  @TempDir private Path plugins;
  @TempDir private Path home;
  private final NatsServer.Builder builder = NatsServer.builder().plugin("tcp", new TcpPlugin());
  private NatsServer server;

  @AfterEach
  void stop() {
    if (server != null) {
      server.close();
    }
  }

  /** Each jar has all classes, so that they are compiled once. */
  private static SourceJar jar(String name) throws IOException {
    String guide = Files.readString(GUIDE).replaceAll("700\\d", "0");
    String head = "package guide;" + IMPORTS.matcher(guide).results().toList().get(0).group(1);
    SourceJar jar = SourceJar.of(name.toLowerCase(Locale.ROOT));
    PLUGIN
        .matcher(guide)
        .results()
        .forEach(one -> jar.source("guide." + one.group(2), head + one.group(1)));
    for (String type : List.of("SelectorLoop", "SocketStream", "SocketTransport")) {
      jar.source(
          "io.natrium.shared.transport." + type,
          Files.readString(TRANSPORT.resolve(type + ".java")));
    }
    return jar.manifest("Plugin-Class", "guide." + name);
  }

  private Path configure(String text) throws IOException {
    return Files.writeString(
        home.resolve("nats.conf"), "host: 127.0.0.1, port: -1, store_dir: '" + home + "'\n" + text);
  }

  private void start(String config, String... names) throws IOException {
    for (String name : names) {
      SourceJar jar = jar(name);
      if (List.of("Lines", "Bridge", "Framed").contains(name)) { // only their sections ask for it
        jar.manifest("Plugin-Dependencies", "tcp");
      }
      jar.write(plugins, name + ".jar");
    }
    server = builder.configFile(configure(config)).pluginsDirectory(plugins).build();
    server.start();
  }

  private static RawClient open(List<String> urls) throws IOException {
    return RawClient.open(InetAddress.getLoopbackAddress(), URI.create(urls.get(0)).getPort(), 0);
  }

  private RawClient subscriber(String subject) throws IOException {
    RawClient client = open(server.ports().nats());
    client.handshake("{\"verbose\":false,\"headers\":true,\"user\":\"visitor\"}");
    client.subscribe(subject, "1");
    client.flush();
    return client;
  }

  private String ask(String subject, String body) {
    try (InternalClient client = server.client()) {
      var answer = client.request(subject, body.getBytes(UTF_8), Duration.ofSeconds(30));
      return new String(answer.toCompletableFuture().join().payload(), UTF_8);
    }
  }

  private static void assertHas(String part, String text) {
    assertTrue(text.contains(part), text);
  }

  private static String withHeader(String start, String header) {
    String block = "NATS/1.0\r\n" + header + "\r\n\r\n";
    return start + ' ' + block.length() + ' ' + block.length() + "\r\n" + block + "\r\n";
  }

  /** The one plugin of the guide that a test installs. */
  @Retention(RetentionPolicy.RUNTIME)
  private @interface Alone {
    String value();
  }

  @Test
  void triesEachPluginOfTheGuideAlone() throws IOException {
    String guide = Files.readString(GUIDE);
    List<String> tried =
        Stream.of(getClass().getDeclaredMethods())
            .flatMap(test -> Stream.ofNullable(test.getAnnotation(Alone.class)))
            .map(Alone::value)
            .sorted()
            .toList();
    assertEquals(PLUGIN.matcher(guide).results().map(one -> one.group(2)).sorted().toList(), tried);
    assertEquals(guide.lines().filter("```java"::equals).count(), tried.size());
  }

  @Test
  @Alone("Greeter")
  void greetsAsConfigured() throws Exception {
    start("plugins { greeter { text: Hi } }", "Greeter");
    assertEquals("Hi", ask("greet", ""));
    configure("");
    server.reload();
    assertEquals("Hello", ask("greet", ""));
  }

  @Test
  @Alone("Notes")
  void keepsNotesWithinItsShareOfTheHeap() throws Exception {
    CompletableFuture<PluginContext> context = new CompletableFuture<>();
    builder.memoryBudget(64 << 20).plugin("observer", context::complete);
    start("", "Notes");
    Supplier<String> varz =
        () -> {
          JsonOut out = new JsonOut();
          context
              .join()
              .monitoring()
              .byName("VARZ")
              .orElseThrow()
              .answer(MonitorRequest.EMPTY, out);
          return out.text();
        };
    try (InternalClient client = server.client()) {
      client.publish("notes", new byte[600_000]);
      client.publish("notes", new byte[500_000]);
    }
    String share = "\"notes_kept\":{\"used\":500032,\"limit\":1048576}";
    Await.until("the older note is dropped", () -> varz.get().contains(share));
    server.unloadPlugin("notes", Duration.ZERO).join();
    assertFalse(varz.get().contains("notes_kept"));
  }

  @Test
  @Alone("Relay")
  void relays() throws IOException {
    start("", "Relay");
    try (RawClient client = subscriber("relay.out")) {
      client.publish("relay.in", "one");
      assertEquals("one", client.message().text());
    }
  }

  @Test
  @Alone("Stamper")
  void intercepts() throws IOException {
    start("", "Stamper");
    try (RawClient client = subscriber("orders.new")) {
      client.publish("orders.new", "");
      assertHas("Seen: yes", client.message().text());
    }
  }

  @Test
  @Alone("Shout")
  void addsACommand() throws Exception {
    jar("Shout").manifest("Natrium-Command", "shout guide.Shout").write(plugins, "shout.jar");
    start("");
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    Process natrium =
        new ProcessBuilder(
                java,
                "-cp",
                System.getProperty("java.class.path"),
                "-Dnatrium.program=natrium",
                "-Dnatrium.plugins=" + plugins,
                "io.natrium.launcher.Main",
                "shout",
                "hello")
            .redirectErrorStream(true)
            .start();
    assertHas("HELLO", new String(natrium.getInputStream().readAllBytes(), UTF_8));
    assertEquals(0, natrium.waitFor());
  }

  private String login(String user, String password) throws IOException {
    try (RawClient client = open(server.ports().nats())) {
      assertHas("\"auth_required\":true", client.frame().line());
      client.sendLines(
          "CONNECT {\"verbose\":false,\"user\":\"" + user + "\",\"pass\":\"" + password + "\"}",
          "PING");
      return client.frame().line();
    }
  }

  @Test
  @Alone("Guests")
  void admitsAGuestAndConfiguredUsers() throws Exception {
    builder.plugin("auth-basic", new BasicAuthPlugin());
    start("authorization { timeout: 30 }", "Guests");
    assertEquals("PONG", login("guest", "welcome"));
    assertHas("Authorization Violation", login("guest", "other"));
    assertHas("Authorization Violation", login("admin", "secret"));
    configure("authorization { timeout: 30, user: admin, password: secret }");
    server.reload();
    assertEquals("PONG", login("admin", "secret"));
    assertEquals("PONG", login("guest", "welcome"));
  }

  @Test
  @Alone("Directory")
  void checksUsersInADatabaseAlsoAfterAReload() throws Exception {
    Path driver = Path.of(Driver.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    try (var zip = new ZipOutputStream(Files.newOutputStream(plugins.resolve("directory.zip")))) {
      zip.putNextEntry(new ZipEntry("plugin.properties"));
      zip.write(
          "plugin.id=directory\nplugin.version=1.0.0\nplugin.class=guide.Directory"
              .getBytes(UTF_8));
      zip.putNextEntry(new ZipEntry("lib/directory.jar"));
      zip.write(jar("Directory").bytes());
      zip.putNextEntry(new ZipEntry("lib/h2.jar"));
      Files.copy(driver, zip);
    }
    String url = "jdbc:h2:" + home.resolve("users");
    builder.plugin("auth-basic", new BasicAuthPlugin());
    start("authorization { timeout: 30 }, plugins { directory { url: '" + url + "' } }");
    try (RawClient early = open(server.ports().nats())) {
      early.frame();
      early.sendLines("CONNECT {\"verbose\":false,\"user\":\"ann\"}", "PING");
      assertEquals(List.of(), early.untilEnd(), "without the table, no login can be checked");
    }
    try (var database = new Driver().connect(url, new Properties());
        var statement = database.createStatement()) {
      statement.execute("create table users (name varchar primary key, secret binary(32))");
      statement.execute("insert into users values ('ann', hash('SHA-256', 'Zq8vT1xK'))");
    }
    assertEquals("PONG", login("ann", "Zq8vT1xK"));
    assertHas("Authorization Violation", login("ann", "other"));
    assertHas("Authorization Violation", login("bob", "Zq8vT1xK"));
    server.reloadPlugin("directory", Duration.ZERO).join();
    assertEquals("PONG", login("ann", "Zq8vT1xK"));
  }

  @Test
  @Alone("Lobby")
  void admitsAVisitor() throws IOException {
    start("", "Lobby");
    assertEquals("PONG", login("visitor", ""));
    assertHas("Authorization Violation", login("other", ""));
  }

  @Test
  @Alone("WhoAmI")
  void namesTheAccount() throws IOException {
    start("", "WhoAmI");
    assertEquals("$G", ask("whoami", ""));
  }

  @Test
  @Alone("Local")
  void carriesAClient() throws IOException {
    start("", "Local");
    try (RawClient client = subscriber("news");
        RawClient local = open(server.ports().of("local"))) {
      local.handshake("{\"verbose\":false}");
      local.publish("news", "one");
      assertEquals("one", client.message().text());
    }
  }

  @Test
  @Alone("Datagrams")
  void publishesDatagramsAlsoAfterAReload() throws Exception {
    start("", "Datagrams");
    try (RawClient client = subscriber("syslog");
        DatagramChannel sender = DatagramChannel.open()) {
      for (String text : List.of("disk is full", "ok")) {
        int port = URI.create(server.ports().of("datagrams").get(0)).getPort();
        sender.send(UTF_8.encode(text), new InetSocketAddress("127.0.0.1", port));
        assertEquals(text, client.message().text());
        var loader = Loaders.of("datagrams");
        server.reloadPlugin("datagrams", Duration.ZERO).join();
        Loaders.assertCollected(loader);
      }
    }
  }

  @Test
  @Alone("Framed")
  void carriesAClientThroughNettyCodecs() throws IOException {
    start("", "Framed");
    try (RawClient client = subscriber("news");
        RawClient framed = open(server.ports().of("framed"))) {
      String commands = "CONNECT {}\r\nPUB news 3\r\none\r\n";
      framed.send("\0\0\0" + (char) commands.length() + commands);
      assertEquals("one", client.message().text());
      server.unloadPlugin("framed", Duration.ZERO).join();
      assertHas("INFO {", framed.untilEnd().toString());
    }
  }

  @Test
  @Alone("Lines")
  void speaksItsOwnProtocol() throws IOException {
    start("", "Lines");
    try (RawClient client = subscriber("news");
        RawClient lines = open(server.ports().of("lines"))) {
      lines.send("in a b\n");
      assertEquals("ADMITTED", lines.frame().line());
      lines.send("pub news one\n");
      assertEquals("one", client.message().text());
    }
  }

  @Test
  void waitsForAnAccountWhileTheServerStarts() throws IOException {
    start("", "Lobby", "Guests", "WhoAmI");
    try (RawClient client = subscriber("answer")) {
      client.send("PUB whoami answer 0\r\n\r\n");
      assertEquals("LOBBY", client.message().text());
    }
    var loader = Loaders.of("lobby");
    server.unloadPlugin("lobby", Duration.ZERO).join();
    Loaders.assertCollected(loader);
  }

  /** Refuses the subject {@code no}, samples nothing, and has an invalid metric. */
  private static final class Neighbour
      implements ServerPlugin, PublishLimiter, TraceObserver, MonitorEndpoint {

    private final AtomicInteger traces = new AtomicInteger();

    @Override
    public void start(PluginContext context) {
      context.interceptors().limit(this);
      context.interceptors().observe(this);
      context.monitoring().register(this);
    }

    @Override
    public boolean limits(Client client) {
      return true;
    }

    @Override
    public Verdict admit(Client client, Message message) {
      return message.subject().equals("no")
          ? Verdict.refuse("never")
          : Verdict.after(Duration.ofMillis(1));
    }

    @Override
    public boolean samples(String account, String traceparent) {
      return false;
    }

    @Override
    public void onTrace(byte[] document) {
      traces.incrementAndGet();
    }

    @Override
    public String name() {
      return "NEIGHBOURZ";
    }

    @Override
    public void answer(MonitorRequest request, JsonOut out) {}

    @Override
    public List<Metric> metrics() {
      return List.of(new Metric("no name", Map.of(), 1));
    }
  }

  @Test
  @Alone("Brake")
  void asksEachLimiterUntilItLeaves() throws IOException {
    builder.plugin("neighbour", new Neighbour());
    start("", "Brake");
    try (RawClient client = subscriber("*")) {
      client.publish("no", "");
      assertHas("never", client.frame().line());
      client.publish("yes", "x".repeat(2001));
      assertHas("too large", client.frame().line());
      server.unloadPlugin("brake", Duration.ZERO).join();
      client.publish("yes", "x".repeat(2001));
      assertEquals("yes", client.message().subject());
      client.publish("no", "");
      assertHas("never", client.frame().line());
    }
  }

  @Test
  @Alone("Tracer")
  void givesASampledTraceOnlyToItsObserver() throws IOException {
    Neighbour neighbour = new Neighbour();
    builder.plugin("neighbour", neighbour);
    start("", "Tracer");
    try (RawClient client = subscriber("traces")) {
      client.send(
          withHeader(
              "HPUB sampled", "traceparent: 00-" + "a".repeat(32) + '-' + "b".repeat(16) + "-01"));
      assertHas("sampled", client.message().text());
      client.send(withHeader("HPUB asked", "Nats-Trace-Dest: elsewhere"));
      assertHas("asked", client.message().text());
      client.flush(); // the loop has told each observer by now
      assertEquals(1, neighbour.traces.get());
    }
  }

  @Test
  @Alone("Alarm")
  void givesAChangeToAnAuditObserver() throws IOException {
    start("", "Alarm");
    try (RawClient client = subscriber("alarms")) {
      server.unloadPlugin("absent", Duration.ZERO).join();
      assertHas("plugin.unload REFUSED", client.message().text());
    }
  }

  @Test
  @Alone("Rooms")
  void showsLabelledMetricsBesideAPluginWhoseMetricsFail() throws IOException {
    builder.plugin("neighbour", new Neighbour()).plugin("monitoring", new MonitoringPlugin());
    start("http: \"127.0.0.1:-1\"", "Rooms");
    URI page = URI.create(server.ports().of("monitoring").get(0) + "/metrics");
    try (InputStream text = page.resolve("roomz").toURL().openStream()) {
      assertEquals(3, JsonObject.read(new String(text.readAllBytes(), UTF_8)).number("hall"));
    }
    try (InputStream text = page.toURL().openStream()) {
      assertHas(
          "\nnatrium_room_guests{room=\"hall\",server_id=\"N",
          new String(text.readAllBytes(), UTF_8));
    }
  }

  @Test
  void joinsAProtocolAndATransport() throws IOException {
    start("", "Lines", "Local");
    try (RawClient lines = open(server.ports().of("lines"));
        RawClient local = open(server.ports().of("local"))) {
      lines.send("in a b\n");
      assertEquals("ADMITTED", lines.frame().line());
      lines.send("sub news\npub news first\n");
      assertEquals("first", lines.frame().line());
      local.handshake("{\"verbose\":false}");
      local.publish("news", "second");
      assertEquals("second", lines.frame().line());
      server.unloadPlugin("lines", Duration.ZERO).join();
      assertEquals(List.of(), lines.untilEnd());
    }
  }

  @Test
  void refusesATransportThatTheManifestDoesNotName() throws IOException {
    start("", "Local");
    Path lines = jar("Lines").write(plugins, "lines.jar");
    assertHas("add tcp to Plugin-Dependencies", server.loadPlugin(lines).join().reason());
  }

  @Test
  @Alone("Bridge")
  void carriesInterestAndMessagesOverALink() throws IOException {
    start("", "Bridge");
    try (RawClient client = subscriber("here group");
        RawClient link = open(server.ports().of("bridge"))) {
      String line = link.frame().line();
      while (!line.equals("WANT here group 1")) {
        line = link.frame().line();
      }
      link.send("WANT there workers 1\r\n" + withHeader("HMSG here + back group", "A: b"));
      assertEquals("HMSG here 1 back 18 18", client.message().line());
      client.send(withHeader("HPUB there back", "A: b"));
      assertEquals("HMSG there + back workers 18 18", link.message().line());
    }
  }

  @Test
  @Alone("Plain")
  void writesWithTheJournalThatTheOptionsName() throws Exception {
    builder.plugin("jetstream", new JetStreamPlugin());
    start("jetstream { journal: plain }", "Plain");
    ask("$JS.API.STREAM.CREATE.S", "{\"name\":\"S\",\"allow_direct\":true}");
    ask("S", "first");
    assertTrue(writes(".plain"));

    configure("jetstream { journal: file }");
    server.reload();
    Await.until("plain files", () -> writes(".seg"));
    configure("jetstream { journal: plain }");
    server.reload();
    Await.until("the journal of the plugin", () -> writes(".plain"));
    server.unloadPlugin("plain", Duration.ZERO).join();
    Await.until("plain files again", () -> writes(".seg"));
    assertEquals("first", ask("$JS.API.DIRECT.GET.S", "{\"seq\":1}"));
  }

  /** Whether the next message goes into a segment with this extension. */
  private boolean writes(String extension) {
    assertHas("\"seq\"", ask("S", "more"));
    String[] segments = home.resolve("jetstream/natrium/journal").toFile().list();
    return Collections.max(List.of(segments)).endsWith(extension);
  }

  @Test
  void namesTheJournalsThatItHasInPlaceOfAMissingOne() {
    builder.plugin("jetstream", new JetStreamPlugin());
    var refused =
        assertThrows(
            ServerStartException.class, () -> start("jetstream { journal: tape }", "Plain"));
    assertHas("one of [file, plain]", refused.getMessage());
  }
}
