package io.natrium.verify.plugins;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.spi.account.AccountSpec;
import io.natrium.spi.auth.AuthDecision;
import io.natrium.spi.auth.Grant;
import io.natrium.spi.auth.UserLimits;
import io.natrium.spi.intercept.Interception;
import io.natrium.spi.link.LinkRole;
import io.natrium.spi.plugin.PluginContext;
import io.natrium.spi.session.InternalClient;
import io.natrium.spi.session.Message;
import io.natrium.spi.session.MessageSink;
import io.natrium.spi.session.PublishResult;
import io.natrium.testkit.EmbeddedServer;
import io.natrium.testkit.RawClient;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The mistake of one plugin harms neither clients nor other plugins. */
@Timeout(60)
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
