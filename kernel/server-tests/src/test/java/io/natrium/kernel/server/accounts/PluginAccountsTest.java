package io.natrium.kernel.server.accounts;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.spi.account.AccountExport;
import io.natrium.spi.account.AccountImport;
import io.natrium.spi.account.AccountLimits;
import io.natrium.spi.account.AccountSpec;
import io.natrium.spi.account.Accounts;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.plugin.PluginContext;
import io.natrium.spi.plugin.ServerPlugin;
import io.natrium.spi.session.HeaderBlock;
import io.natrium.spi.session.InternalClient;
import io.natrium.spi.session.Message;
import io.natrium.spi.session.MessageSink;
import io.natrium.testkit.EmbeddedServer;
import io.natrium.testkit.RawClient;
import io.nats.client.Connection;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.impl.Headers;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Accounts that a plugin adds one by one, and services that it offers in all of them. */
@Timeout(120)
@Tag("slow")
class PluginAccountsTest {

  private final Tenants tenants = new Tenants();
  private final EmbeddedServer server =
      EmbeddedServer.start(
          "port: -1\naccounts { FILE {} }\n", builder -> builder.plugin("tenants", tenants));

  @AfterEach
  void stop() {
    server.close();
  }

  /** Offers {@code whoami} in every account. */
  private static final class Tenants implements ServerPlugin {

    private PluginContext context;

    @Override
    public void start(PluginContext started) {
      context = started;
      started
          .accounts()
          .offer(
              "whoami",
              name ->
                  Optional.<MessageSink>of(new Answers(started.sessions().internal(name, "w"))));
      started
          .accounts()
          .offer(
              new Accounts.Offer("api.>", List.of("api.direct.*"), true),
              name ->
                  Optional.<MessageSink>of(new Introduced(started.sessions().internal(name, "i"))));
    }

    /** Answers with what it is told of who asks. */
    private record Introduced(InternalClient client) implements MessageSink {

      @Override
      public void onMessage(Message message) {
        String told = HeaderBlock.value(HeaderBlock.of(message), "Nats-Request-Info");
        client.publish(message.reply(), told.getBytes(UTF_8));
      }
    }

    /** Answers with the account; on a thread of its own, as a sink must not publish at length. */
    private record Answers(InternalClient client) implements MessageSink {

      @Override
      public void onMessage(Message message) {
        client.publish(message.reply(), "me".getBytes(UTF_8));
      }
    }
  }

  private static AccountSpec spec(
      String name, List<AccountExport> exports, List<AccountImport> imports) {
    return new AccountSpec(
        name,
        "",
        AccountLimits.NONE,
        exports,
        imports,
        List.of(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty());
  }

  private static void await(CompletionStage<Void> stage) throws Exception {
    stage.toCompletableFuture().get(20, TimeUnit.SECONDS);
  }

  private String ask(String account, String subject) throws Exception {
    try (InternalClient client = server.server().client(account)) {
      return new String(
          client
              .request(subject, new byte[0], Duration.ofSeconds(10))
              .toCompletableFuture()
              .get()
              .payload(),
          UTF_8);
    }
  }

  @Test
  void shouldOfferServicesInAccountsOfTheFileAndOfPlugins() throws Exception {
    assertEquals("me", ask("FILE", "whoami"));
    await(tenants.context.accounts().apply(AccountSpec.named("NEW")));
    assertEquals("me", ask("NEW", "whoami"));
    await(tenants.context.accounts().retire("NEW"));
    assertThrows(IllegalArgumentException.class, () -> server.server().client("NEW"));
  }

  @Test
  void shouldBeginAnImportWhenTheExportingAccountComes() throws Exception {
    AccountImport wanted = new AccountImport.Service("SHOP", "price", "ask.price", false);
    AccountExport offered =
        new AccountExport.Service(
            "price",
            AccountExport.Access.PUBLIC,
            AccountExport.ResponseType.SINGLETON,
            Duration.ofSeconds(5),
            Optional.empty(),
            false);
    await(tenants.context.accounts().apply(spec("BUYER", List.of(), List.of(wanted))));
    await(tenants.context.accounts().apply(spec("SHOP", List.of(offered), List.of())));
    try (InternalClient shop = server.server().client("SHOP")) {
      shop.subscribe(
          "price", null, Runnable::run, message -> shop.publish(message.reply(), new byte[] {'7'}));
      assertEquals("7", ask("BUYER", "ask.price"));
    }
  }

  @Test
  void shouldTellAServiceWhoAsks() throws Exception {
    Options options = server.clientOptions().connectionName("asker").build();
    try (Connection client = Nats.connect(options)) {
      Headers forged = new Headers().add("Nats-Request-Info", "{}");
      io.nats.client.Message answer =
          client.request("api.x", forged, new byte[0], Duration.ofSeconds(10));
      JsonObject told = JsonObject.read(new String(answer.getData(), UTF_8));
      assertEquals("$G", told.text("acc"));
      assertEquals("asker", told.text("name"));
      assertEquals("127.0.0.1", told.text("host"));
    }
  }

  @Test
  void shouldDescribeAClientAnewWhenItHasChanged() throws Exception {
    try (RawClient client = server.connect()) {
      for (String name : List.of("first", "second")) {
        client.sendLines("CONNECT {\"verbose\":false,\"name\":\"" + name + "\"}");
        client.subscribe(name, name);
        for (int request = 0; request < 2; request++) {
          client.sendLines("PUB api.x " + name + " 0", "");
          assertEquals(name, JsonObject.read(client.payloadOn(name)).text("name"));
        }
      }
    }
  }

  @Test
  void shouldNotAnswerWhatAServiceExcepts() {
    try (InternalClient client = server.server().client("FILE")) {
      assertTrue(client.hasInterest("api.direct"));
      assertFalse(client.hasInterest("api.direct.x"));
      assertTrue(client.hasInterest("api.direct.x.y"));
    }
  }

  @Test
  void shouldLeaveAccountsOfTheFileAlone() {
    ExecutionException refused =
        assertThrows(
            ExecutionException.class,
            () -> await(tenants.context.accounts().apply(AccountSpec.named("FILE"))));
    assertInstanceOf(IllegalArgumentException.class, refused.getCause());
  }
}
