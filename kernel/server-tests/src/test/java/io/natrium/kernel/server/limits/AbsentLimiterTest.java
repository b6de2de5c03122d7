package io.natrium.kernel.server.limits;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.natrium.spi.intercept.LimiterSpec;
import io.natrium.spi.intercept.PublishLimiter;
import io.natrium.spi.plugin.PluginContext;
import io.natrium.spi.plugin.ServerPlugin;
import io.natrium.spi.session.Message;
import io.natrium.testkit.Await;
import io.natrium.testkit.EmbeddedServer;
import io.natrium.testkit.Frame;
import io.natrium.testkit.RawClient;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What becomes of publishes while the plugin of a limiter is out of service. */
@Tag("slow")
class AbsentLimiterTest {
  private static final Duration LONG = Duration.ofSeconds(60);
  private static final String ERROR = "-ERR 'Permissions Violation for Publish to \"%s\": %s'";
  private static final List<String> UNCHECKED =
      List.of(ERROR.formatted("bad", "its limits cannot be checked"));

  private final Semaphore starts = new Semaphore(1);
  private final Limiter counter = new Limiter("", new CopyOnWriteArrayList<>());
  private final Limiter guard = new Limiter("bad", new CopyOnWriteArrayList<>());
  private volatile Consumer<PluginContext> onStart;
  private EmbeddedServer server;

  private record Limiter(String refused, List<String> seen) implements PublishLimiter {
    @Override
    public boolean limits(Client client) {
      return !client.user().equals("free");
    }

    @Override
    public Verdict admit(Client client, Message message) {
      seen.add(message.subject());
      return message.subject().equals(refused) ? Verdict.refuse("no") : Verdict.PASS;
    }
  }

  private record Starting(Consumer<PluginContext> action) implements ServerPlugin {
    @Override
    public void start(PluginContext context) {
      action.accept(context);
    }
  }

  private Consumer<PluginContext> failingClosed(Duration deadline) {
    return context ->
        context.interceptors().limit(new LimiterSpec(Set.of("A", "SYS"), deadline), guard);
  }

  private void start(Consumer<PluginContext> registration) {
    onStart = registration;
    ServerPlugin gated =
        new Starting(
            context -> {
              starts.acquireUninterruptibly();
              onStart.accept(context);
            });
    server =
        EmbeddedServer.start(
            """
        plugin_restarts: 0, system_account: SYS
        accounts {
          A { users: [{user: ann, password: x}, {user: free, password: x}] }
          B { users: [{user: bob, password: x}] }
          SYS { users: [{user: sys, password: x}] }
        }
        """,
            builder ->
                builder
                    .plugin(
                        "counter", new Starting(context -> context.interceptors().limit(counter)))
                    .plugin("guard", gated));
  }

  @AfterEach
  void stop() {
    starts.release();
    server.close();
  }

  private CompletableFuture<?> beginReload() {
    CompletableFuture<?> reload = server.server().reloadPlugin("guard", LONG);
    Await.until("the plugin starts again", starts::hasQueuedThreads);
    return reload;
  }

  private RawClient connect(String user) throws IOException {
    RawClient client = server.open();
    client.handshake("{\"verbose\":false,\"user\":\"" + user + "\",\"pass\":\"x\"}");
    return client;
  }

  private static List<String> lines(RawClient client) throws IOException {
    return client.flush().stream().map(Frame::line).toList();
  }

  private List<String> publishAs(String user) throws IOException {
    try (RawClient client = connect(user)) {
      client.publish("bad", "");
      return lines(client);
    }
  }

  /** Publishes during a reload, which ends once the first message waits. */
  private List<String> throughReload(String... subjects) throws IOException {
    CompletableFuture<?> reload = beginReload();
    try (RawClient ann = connect("ann")) {
      ann.subscribe("*", "1");
      for (String subject : subjects) {
        ann.publish(subject, "");
      }
      Await.until("a message waits", () -> !counter.seen().isEmpty());
      starts.release();
      reload.join();
      return lines(ann);
    }
  }

  @Test
  void shouldJudgeWhatWaitedInOrderAndAskEachLimiterOnce() throws IOException {
    start(failingClosed(LONG));
    assertEquals(
        List.of("MSG a 1 0", ERROR.formatted("bad", "no"), "MSG b 1 0"),
        throughReload("a", "bad", "b"));
    assertEquals(List.of("a", "bad", "b"), counter.seen());
    assertEquals(counter.seen(), guard.seen());
  }

  @Test
  void shouldRefuseAfterTheDeadlineOnlyThoseItMightLimit() throws IOException {
    start(failingClosed(Duration.ofMillis(50)));
    try (RawClient free = connect("free")) {
      free.publish("bad", "");
      free.flush();
      CompletableFuture<?> reload = beginReload();
      assertEquals(UNCHECKED, publishAs("ann"));
      assertEquals(List.of(), publishAs("bob"));
      assertEquals(List.of(), publishAs("sys"));
      free.publish("bad", "");
      assertEquals(List.of(), lines(free));
      starts.release();
      reload.join();
      assertEquals(1, server.server().pluginHost().refusedMessages());
    }
  }

  @Test
  void shouldRefuseAfterAFailedStartUntilThePluginIsRemoved() throws IOException {
    start(failingClosed(LONG));
    onStart =
        context -> {
          throw new IllegalStateException("broken");
        };
    assertEquals(UNCHECKED, throughReload("bad"));
    server.server().unloadPlugin("guard", LONG).join();
    assertEquals(List.of(), publishAs("ann"));
  }

  @Test
  void shouldPassWhenThePluginReturnsWithoutALimiter() throws IOException {
    start(failingClosed(LONG));
    onStart = context -> {};
    assertEquals(List.of("MSG bad 1 0"), throughReload("bad"));
  }

  @Test
  void shouldSkipALimiterWithoutTerms() throws IOException {
    start(context -> context.interceptors().limit(guard));
    CompletableFuture<?> reload = beginReload();
    assertEquals(List.of(), publishAs("ann"));
    starts.release();
    reload.join();
    assertEquals(List.of(ERROR.formatted("bad", "no")), publishAs("ann"));
  }
}
