package io.natrium.verify.plugins;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.kernel.NatsServer;
import io.natrium.spi.account.AccountSpec;
import io.natrium.spi.auth.AuthDecision;
import io.natrium.spi.auth.AuthRequest;
import io.natrium.spi.auth.Authenticator;
import io.natrium.spi.auth.Grant;
import io.natrium.spi.auth.UserLimits;
import io.natrium.spi.intercept.Interception;
import io.natrium.spi.link.LinkAccount;
import io.natrium.spi.link.LinkPort;
import io.natrium.spi.link.LinkRole;
import io.natrium.spi.link.LinkSpec;
import io.natrium.spi.link.WriteRule;
import io.natrium.spi.plugin.PluginContext;
import io.natrium.spi.session.InternalClient;
import io.natrium.spi.session.Message;
import io.natrium.spi.session.MessageSink;
import io.natrium.spi.session.PublishResult;
import io.natrium.spi.transport.CloseCause;
import io.natrium.spi.transport.DialSpec;
import io.natrium.spi.transport.Outbound;
import io.natrium.spi.transport.StreamChannel;
import io.natrium.spi.transport.StreamHandler;
import io.natrium.tcp.TcpPlugin;
import io.natrium.testkit.EmbeddedServer;
import io.natrium.testkit.RawClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The mistake of one plugin harms neither clients nor other plugins. */
@Timeout(60)
@Tag("slow")
class PluginMistakesTest {

  private static final Duration PATIENCE = Duration.ofSeconds(30);
  private static final byte[] EMPTY = new byte[0];

  private volatile PluginContext context;
  private final EmbeddedServer server =
      EmbeddedServer.start(
          "port: -1", builder -> builder.plugin("clumsy", given -> context = given));

  @AfterEach
  void stop() {
    server.close();
  }

  private static <T> T missLibrary() {
    throw new NoClassDefFoundError("a library");
  }

  private String ask(String account, String subject) {
    try (InternalClient client = context.sessions().internal(account, "test")) {
      return new String(
          client.request(subject, EMPTY, PATIENCE).toCompletableFuture().join().payload(), UTF_8);
    }
  }

  private void assertDocumentHas(String name, String part) {
    String document = ask(context.accounts().system(), "$SYS.REQ.SERVER.PING." + name);
    assertTrue(document.contains(part), document);
  }

  @Test
  void keepsSubscribersAndOtherLinksWhenAnInterestListenerThrows() throws IOException {
    List<String> told = new CopyOnWriteArrayList<>();
    context
        .links()
        .observe(LinkRole.ROUTE, account -> missLibrary(), (account, subject, queue, weight) -> {});
    context
        .links()
        .observe(
            LinkRole.ROUTE, account -> true, (account, subject, queue, weight) -> missLibrary());
    context
        .links()
        .observe(
            LinkRole.ROUTE,
            account -> true,
            (account, subject, queue, weight) -> told.add(new String(subject, UTF_8)));
    try (RawClient client = server.connect()) {
      client.subscribe("a", "1");
      client.publish("a", "x");
      assertEquals("x", client.message().text());
      assertTrue(told.contains("a"));
    }
  }

  /** Opens a link, and leaves closing it to the server. */
  private final class CarelessLink implements StreamHandler {
    final CompletableFuture<Void> closed = new CompletableFuture<>();
    private final LinkRole role;
    private LinkPort port;
    private LinkAccount account;

    CarelessLink(LinkRole role) {
      this.role = role;
    }

    @Override
    public void onOpen(StreamChannel channel) {
      LinkSpec spec = new LinkSpec(role, (name, headers) -> "M ".getBytes(UTF_8), WriteRule.SERVER);
      port =
          role == LinkRole.LEAF
              ? context.links().openLeaf(spec, channel).link()
              : context.links().open(spec, channel);
      account = port.account(Grant.GLOBAL_ACCOUNT);
    }

    @Override
    public void onBytes(byte[] buffer, int offset, int length) {}

    @Override
    public Outbound outbound() {
      return port.outbound();
    }

    @Override
    public void onClosed(CloseCause cause) {
      port.ended();
      account.interest("late".getBytes(UTF_8), null, 1);
      closed.complete(null);
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"ROUTE", "LEAF"})
  void closesTheLinkOfAPluginThatStopsAndTakesNoInterestAfterItsEnd(LinkRole role)
      throws Exception {
    try (NatsServer own =
            NatsServer.builder()
                .withoutListener()
                .plugin("tcp", new TcpPlugin())
                .plugin("careless", given -> context = given)
                .build()
                .start();
        ServerSocket silent = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
      CarelessLink link = new CarelessLink(role);
      context
          .transports()
          .byScheme("tcp")
          .orElseThrow()
          .dial(new DialSpec("127.0.0.1", silent.getLocalPort(), PATIENCE), link)
          .toCompletableFuture()
          .get();
      own.unloadPlugin("careless", Duration.ZERO).join();
      link.closed.get();
      assertFalse(own.client().hasInterest("late"));
    }
  }

  @Test
  void showsConnectedClientsToANewAuthenticatorAtTheNextReload(@TempDir Path folder)
      throws Exception {
    Path config = Files.writeString(folder.resolve("server.conf"), "");
    try (NatsServer own =
            NatsServer.builder()
                .configFile(config)
                .withoutListener()
                .plugin("late", given -> context = given)
                .build()
                .start();
        var connection = own.connect()) {
      RawClient client = new RawClient(connection);
      client.handshake("{\"verbose\":false}");
      context
          .auth()
          .register(
              new Authenticator() {
                @Override
                public boolean required() {
                  return true;
                }

                @Override
                public CompletionStage<AuthDecision> decide(AuthRequest request) {
                  return CompletableFuture.completedStage(new AuthDecision.Deny("nobody"));
                }
              });
      own.reload();
      assertTrue(client.untilEnd().toString().contains("Authorization Violation"));
    }
  }

  @Test
  void sendsNoSubjectThatBreaksAControlLine() {
    InternalClient client = context.sessions().internal(Grant.GLOBAL_ACCOUNT, "test");
    for (String bad : List.of("a b", "a\tb", "a\r\n")) {
      for (Message message :
          List.of(Message.of(bad, null, null, EMPTY), Message.of("a", bad, null, EMPTY))) {
        assertEquals(PublishResult.OVER_LIMIT, client.publish(message));
        assertThrows(IllegalArgumentException.class, () -> new Interception.Replace(message));
      }
    }
  }

  @Test
  void addsAnAccountWithOtherServicesWhenAnOfferThrows() {
    List<String> offered = new CopyOnWriteArrayList<>();
    context.accounts().offer("a", account -> missLibrary());
    context.accounts().lendSystemService("b", account -> missLibrary());
    context
        .accounts()
        .offer(
            "c",
            account -> {
              offered.add(account);
              return Optional.empty();
            });
    context.accounts().apply(AccountSpec.named("NEW")).toCompletableFuture().join();
    assertTrue(offered.contains("NEW"));
  }

  @Test
  void refusesAnAccountWhoseNameFitsNoSubject() {
    for (String name : List.of("", "a b", "*")) {
      var added = context.accounts().apply(AccountSpec.named(name)).toCompletableFuture();
      assertThrows(CompletionException.class, added::join);
    }
  }

  @Test
  void keepsThePublisherWhenASinkThatIsBehindThrows() throws IOException {
    MessageSink sink =
        new MessageSink() {
          @Override
          public void onMessage(Message message) {}

          @Override
          public boolean onBatchEnd() {
            return false;
          }

          @Override
          public boolean awaitRoom(Runnable resume) {
            return missLibrary();
          }
        };
    context.sessions().internal(Grant.GLOBAL_ACCOUNT, "test").subscribe("a", null, sink);
    try (RawClient client = server.connect()) {
      for (int i = 0; i < 2; i++) {
        client.publish("a", "x");
        assertEquals(List.of(), client.flush());
      }
    }
  }

  @Test
  void admitsAUserWhoExpiresAtTheEndOfTime() throws IOException {
    Grant grant =
        new Grant(
            Grant.GLOBAL_ACCOUNT,
            "ann",
            Optional.empty(),
            UserLimits.NONE,
            Optional.of(Instant.MAX));
    context
        .auth()
        .register(new ScriptedAuthenticator(0, true, request -> new AuthDecision.Admit(grant)));
    try (RawClient client = server.connect()) {
      client.send("SUB me 1\r\nPUB $SYS.REQ.USER.INFO me 0\r\n\r\n");
      assertTrue(client.message().text().contains("\"expires\":" + Long.MAX_VALUE));
    }
  }

  @Test
  void answersMonitoringRequestsWhenPartsFail() {
    context.monitoring().describe("clumsy", out -> missLibrary());
    context.monitoring().health("clumsy", request -> missLibrary());
    context
        .monitoring()
        .register(new ScriptedEndpoint("HALFZ", (request, out) -> out.beginObject()));
    assertDocumentHas("VARZ", "max_payload");
    assertDocumentHas("HEALTHZ", "clumsy: the check failed");
    assertDocumentHas("HALFZ", "could not be written");
  }
}
