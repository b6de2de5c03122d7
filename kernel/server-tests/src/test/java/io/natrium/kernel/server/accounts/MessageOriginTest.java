package io.natrium.kernel.server.accounts;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.natrium.spi.intercept.Interception;
import io.natrium.spi.intercept.InterceptorSpec;
import io.natrium.spi.plugin.PluginContext;
import io.natrium.spi.plugin.ServerPlugin;
import io.natrium.spi.session.InternalClient;
import io.natrium.testkit.EmbeddedServer;
import io.natrium.testkit.RawClient;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The messages of plugins and responders on their ways to the API of another account. */
@Tag("slow")
class MessageOriginTest {

  private static final String CONFIG =
      """
      port: -1
      accounts {
        SHOP {
          users: [
            {user: shop, password: shop}
            {user: pricer, password: pricer, permissions: {
              publish: "*.API.permitted", allow_responses: true}}
          ]
          mappings: {"mapped.>": "service.>"}
          exports: [{stream: "stream.>"}]
          imports: [{service: {account: DEPOT, subject: "$JS.>"}, to: "service.>"}]
        }
        DEPOT {
          users: [{user: depot, password: depot}]
          exports: [{service: "$JS.>"}]
          imports: [{stream: {account: SHOP, subject: "stream.>"}, to: "$JS.>"}]
        }
      }
      """;

  private static EmbeddedServer server;
  private static volatile PluginContext context;

  private static final class Intercepting implements ServerPlugin {
    @Override
    public void start(PluginContext started) {
      context = started;
      started
          .interceptors()
          .register(
              new InterceptorSpec("SHOP", "*.*.held", 0, Duration.ofSeconds(30), false, false),
              message ->
                  CompletableFuture.completedStage(new Interception.Replace(message.copy())));
    }

    @Override
    public void stop() {
      context = null;
    }
  }

  @BeforeAll
  static void start() {
    server = EmbeddedServer.start(CONFIG, builder -> builder.plugin("holding", new Intercepting()));
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  private static RawClient subscribed(String user, String subject) throws IOException {
    RawClient client = RawClient.user(server.server(), user);
    client.subscribe(subject, "1");
    client.flush();
    return client;
  }

  @ParameterizedTest
  @ValueSource(strings = {"service", "stream", "mapped"})
  void shouldPassOnlyThePluginsOwnRequests(String path) throws IOException {
    try (RawClient depot = subscribed("depot", "$JS.>");
        InternalClient onBehalf = context.sessions().onBehalf("SHOP", "replies");
        InternalClient own = context.sessions().internal("SHOP", "requests")) {
      onBehalf.publish(path + ".API.reply", new byte[0]);
      onBehalf.publish(path + ".open", new byte[0]);
      own.publish(path + ".API.request", new byte[0]);

      assertEquals("$JS.open", depot.message().subject());
      assertEquals("$JS.API.request", depot.message().subject());
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"service", "stream"})
  void shouldPassOnlyThePermittedRequestsOfAResponder(String path) throws IOException {
    try (RawClient depot = subscribed("depot", "$JS.>");
        RawClient pricer = subscribed("pricer", "price");
        RawClient shop = RawClient.user(server.server(), "shop")) {
      for (String reply : List.of(".API.reply", ".API.permitted", ".API.held", ".open.held")) {
        shop.sendLines("PUB price " + path + reply + " 0", "");
        pricer.publish(pricer.message().reply(), "");
      }

      assertEquals("$JS.API.permitted", depot.message().subject());
      assertEquals("$JS.open.held", depot.message().subject());
    }
  }
}
