package io.natrium.kernel.server.core;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.kernel.NatsServer;
import io.natrium.kernel.plugin.PluginResult;
import io.natrium.spi.account.Accounts;
import io.natrium.spi.link.Advertisement;
import io.natrium.spi.plugin.DrainReason;
import io.natrium.spi.plugin.PluginContext;
import io.natrium.spi.plugin.ServerPlugin;
import io.natrium.spi.session.HeaderBlock;
import io.natrium.spi.session.InternalClient;
import io.natrium.spi.session.LastingSink;
import io.natrium.spi.session.Message;
import io.natrium.spi.session.MessageSink;
import io.natrium.spi.session.Pause;
import io.natrium.spi.session.PublishResult;
import io.natrium.spi.session.Subscription;
import io.natrium.testkit.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A plugin that pauses gets each message once and in order, or its sender hears "no responders".
 */
@Timeout(60)
@Tag("slow")
class PauseTest {
  private final List<String> taken = Collections.synchronizedList(new ArrayList<>());
  private final List<String> answers = new CopyOnWriteArrayList<>();
  private volatile Runnable meanwhile = () -> {};
  private volatile Runnable afterwards = () -> {};
  private volatile boolean subscribes = true;
  private volatile PluginContext context;
  private NatsServer server;
  private InternalClient client;

  private final class Service implements ServerPlugin {
    @Override
    public void start(PluginContext given) {
      context = given;
      meanwhile.run();
      if (subscribes) {
        MessageSink sink = message -> taken.add(new String(message.payload(), UTF_8).trim());
        given
            .sessions()
            .internal("A", "service")
            .subscribe("subscribed", null, new LastingSink(sink));
        given
            .accounts()
            .offer(
                new Accounts.Offer("offered", List.of(), false).lasting(),
                account -> Optional.of(sink));
        given.links().advertise(Advertisement.jetStream("hub"));
      }
      afterwards.run();
    }

    @Override
    public void beforeDrain(DrainReason reason, Duration grace) {
      context.sessions().pause().begin();
    }
  }

  @BeforeEach
  void start() {
    server =
        NatsServer.builder()
            .configText("accounts { A {}, B {} }")
            .withoutListener()
            .memoryBudget(256 << 20)
            .plugin("service", new Service())
            .build()
            .start();
    client = server.client("A");
    client.subscribe("reply", null, answer -> answers.add(HeaderBlock.of(answer)));
  }

  @AfterEach
  void stop() {
    server.close();
  }

  private PluginResult.Outcome reload() {
    return server.reloadPlugin("service", Duration.ZERO).join().outcome();
  }

  private void ask(String subject, String body) {
    assertEquals(
        PublishResult.DELIVERED,
        client.publish(Message.of(subject, "reply", null, body.getBytes(UTF_8))));
  }

  private void askBoth() {
    ask("subscribed", "1");
    ask("offered", "2");
  }

  private static String nobody(String subject) {
    return "NATS/1.0 503\r\nNats-Subject: " + subject + "\r\n\r\n";
  }

  @Test
  void shouldPassEachMessageOnceAndInOrderUnderLoad() {
    CompletableFuture<?> reloads =
        CompletableFuture.runAsync(
            () ->
                IntStream.range(0, 30)
                    .forEach(i -> assertEquals(PluginResult.Outcome.DONE, reload())));
    List<String> sent = new ArrayList<>();
    while (!reloads.isDone()) {
      Await.until("there is room", () -> sent.size() - taken.size() < 10_000);
      String body = Integer.toString(sent.size());
      ask(sent.size() % 3 == 0 ? "offered" : "subscribed", body);
      sent.add(body);
    }
    reloads.join();

    assertIterableEquals(sent, taken);
    assertEquals(List.of(), answers);
  }

  @ParameterizedTest
  @CsvSource({"s.>, s.*", "s.*, s.>"})
  void shouldPassToAStreamWhatWaitedUnderItsFormerSubject(String former, String changed) {
    afterwards = () -> subscribeStream(former);
    reload();
    meanwhile = () -> ask("s.a", "1");
    afterwards =
        () -> {
          subscribeStream(changed);
          ask("s.a", "2");
          ask("s.a.b", "3");
        };

    assertEquals(PluginResult.Outcome.DONE, reload());

    boolean isWanted = changed.equals("s.>");
    assertEquals(isWanted ? List.of("1", "2", "3") : List.of("1", "2"), taken);
    Await.until("all are settled", () -> taken.size() + answers.size() >= 3);
    assertEquals(isWanted ? List.of() : List.of(nobody("s.a.b")), answers);
  }

  private void subscribeStream(String subject) {
    MessageSink stream =
        new MessageSink() {
          @Override
          public void onMessage(Message message) {
            taken.add(new String(message.payload(), UTF_8));
          }

          @Override
          public String stream() {
            return "S";
          }
        };
    context.sessions().internal("A", "streams").subscribe(subject, null, new LastingSink(stream));
  }

  @Test
  void shouldKeepThePauseAndTheAdvertisementUntilThePluginEndsIt() {
    Pause former = context.sessions().pause();
    meanwhile =
        () -> {
          assertEquals("hub", context.links().advertised().domain());
          askBoth();
          context.sessions().pause().begin();
        };
    assertEquals(PluginResult.Outcome.DONE, reload());
    CompletionStage<List<String>> atTheEnd =
        context.sessions().pause().whenOver().thenApply(over -> List.copyOf(taken));
    assertThrows(IllegalStateException.class, former::end);
    assertEquals(List.of(), taken);

    context.sessions().pause().end();

    assertEquals(List.of("1", "2"), atTheEnd.toCompletableFuture().getNow(null));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void shouldEndThePauseFromARunningStartOnlyIfThatSucceeds(boolean succeeds) {
    afterwards =
        () -> {
          Pause pause = context.sessions().pause();
          pause.begin();
          askBoth();
          CompletableFuture.runAsync(pause::end).join();
          afterwards = () -> assertTrue(succeeds, "the bad build again");
          assertTrue(succeeds, "a bad build");
        };

    reload();

    Await.until("both are settled", () -> taken.size() + answers.size() >= 2);
    assertEquals(succeeds ? List.of("1", "2") : List.of(), taken);
    assertEquals(succeeds ? List.of() : List.of(nobody("subscribed"), nobody("offered")), answers);
  }

  @ParameterizedTest
  @ValueSource(strings = {"fails", "subscribes no more", "is removed"})
  void shouldSayNoRespondersIfThePlugin(String outcome) {
    context.sessions().pause().begin();
    askBoth();
    subscribes = outcome.equals("fails");
    afterwards = () -> assertFalse(subscribes, "a bad build");

    if (outcome.equals("is removed")) {
      server.unloadPlugin("service", Duration.ZERO).join();
    } else {
      reload();
    }

    Await.until("both are answered", () -> answers.size() >= 2);
    assertEquals(List.of(nobody("subscribed"), nobody("offered")), answers);
    assertEquals(List.of(), taken);
    Await.until(
        "nothing is left",
        () ->
            !client.hasInterest("subscribed")
                && !client.hasInterest("offered")
                && !context.links().advertised().jetStream());
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void shouldAnswerARequestWhoseSubscriptionDrainsJustBeforeAReload(boolean arrivesInThePause) {
    InternalClient service = context.sessions().internal("A", "service");
    Subscription drained =
        service.subscribe("late", "q", new LastingSink(message -> taken.add("late")));
    // This sink runs after the match, and before the member of the queue group.
    client.subscribe(
        "late",
        null,
        request -> {
          service.drain(drained);
          if (arrivesInThePause) {
            context.sessions().pause().begin();
          } else {
            reload();
          }
        });

    ask("late", "1");
    assertEquals(PluginResult.Outcome.DONE, reload());

    assertEquals(List.of(), taken);
    assertEquals(List.of(nobody("late")), answers);
  }

  @Test
  void shouldLeaveTheAnswerToAnotherSubscriberAndSendNoneToAnApi() {
    client.subscribe("subscribed", null, request -> {});
    client.subscribe("$JS.API.>", null, request -> answers.add(request.subject()));
    subscribes = false;
    meanwhile =
        () -> {
          askBoth();
          client.publish(Message.of("offered", "$JS.API.STREAM.DELETE.S", null, new byte[0]));
        };

    reload();

    assertEquals(List.of(nobody("offered")), answers);
  }

  @Test
  void shouldRefuseRequestsThatExceedTheRoomOfAnAccountAndTheOverdraft() {
    String padding = " ".repeat(1 << 20);
    meanwhile = () -> IntStream.range(0, 90).forEach(i -> ask("subscribed", "A" + padding));

    reload();

    assertEquals(16 + 64, taken.size());
    assertEquals(Collections.nCopies(10, nobody("subscribed")), answers);
  }

  @Test
  void shouldDropWhatExceedsTheRoomOfAnAccount() {
    String padding = " ".repeat(1 << 20);
    byte[] large = ("A" + padding).getBytes(UTF_8);
    meanwhile =
        () -> {
          IntStream.range(0, 20).forEach(i -> server.client("A").publish("subscribed", large));
          server.client("B").publish("offered", ("B" + padding).getBytes(UTF_8));
        };

    reload();

    assertEquals("A".repeat(16) + "B", String.join("", taken));
  }
}
