package io.natrium.junit.contract;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.kernel.NatsServer;
import io.natrium.kernel.plugin.PluginResult;
import io.natrium.spi.session.InternalClient;
import io.natrium.spi.session.Message;
import io.natrium.spi.session.Subscription;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * What every link between two servers does in the global account. A test class extends it, and says
 * how the servers are built.
 */
@Timeout(120)
public abstract class LinkContract {
  private static final Duration PATIENCE = Duration.ofSeconds(30);
  private static final byte[] EMPTY = {};

  private final List<NatsServer> servers = new ArrayList<>();

  /** The id of the plugin, which the contract reloads and unloads. */
  protected abstract String pluginId();

  /** A server that waits for the other one on a free port. */
  protected abstract NatsServer.Builder listening() throws Exception;

  /** A server that connects to the first, and does so again when its plugin starts again. */
  protected abstract NatsServer.Builder dialing(NatsServer first) throws Exception;

  private NatsServer start(NatsServer.Builder builder) {
    NatsServer server = builder.build();
    servers.add(server);
    return server.start();
  }

  @AfterEach
  void stopServers() {
    servers.forEach(NatsServer::close);
  }

  @Test
  void carriesMessagesAndInterestBothWays() throws Exception {
    NatsServer first = start(listening());
    InternalClient one = first.client();
    InternalClient other = start(dialing(first)).client();
    awaitInterestOf(one, other);
    awaitInterestOf(other, one);
    checkTraffic(one, other, "there");
    checkTraffic(other, one, "back");
  }

  @Test
  void hasInterestExactlyWhileItsPluginRuns() throws Exception {
    NatsServer first = start(listening());
    InternalClient one = first.client();
    BlockingQueue<Message> early = subscribe(one, "early", null);
    NatsServer second = start(dialing(first));
    InternalClient other = second.client();
    await("interest that is older than the link", () -> other.hasInterest("early"));

    assertEquals(
        PluginResult.Outcome.DONE, second.reloadPlugin(pluginId(), Duration.ZERO).join().outcome());
    awaitInterestOf(one, other);
    await("the same interest after a reload", () -> other.hasInterest("early"));
    other.publish("early", EMPTY);
    flush(other, one);
    assertEquals(1, early.size(), "copies of a message after a reload");

    subscribe(other, "late", null);
    await("interest after a reload", () -> one.hasInterest("late"));
    assertEquals(
        PluginResult.Outcome.DONE, second.unloadPlugin(pluginId(), Duration.ZERO).join().outcome());
    await(
        "the end of all interest after an unload",
        () -> !one.hasInterest("late") && !other.hasInterest("early"));
  }

  private static void checkTraffic(InternalClient from, InternalClient to, String prefix)
      throws Exception {
    checkContent(from, to, prefix + ".café");
    checkCopies(from, to, prefix + ".copies");
    checkQueueGroups(from, to, prefix + ".jobs");
    checkRequest(from, to, prefix + ".service");
  }

  private static void checkContent(InternalClient from, InternalClient to, String subject)
      throws InterruptedException {
    BlockingQueue<Message> received = subscribe(to, subject, null);
    awaitInterestOf(to, from);
    Random random = new Random(1);
    List<Message> sent = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      byte[] payload = new byte[i == 50 ? 1_000_000 : i * i];
      random.nextBytes(payload);
      byte[] headers =
          i % 3 == 1 ? ("NATS/1.0\r\nNumber: " + i + "\r\n\r\n").getBytes(UTF_8) : null;
      sent.add(Message.of(subject, i % 2 == 1 ? "reply." + i : null, headers, payload));
    }
    sent.forEach(from::publish);
    for (Message expected : sent) {
      Message actual = next(received);
      assertEquals(subject, actual.subject());
      assertEquals(expected.reply(), actual.reply());
      assertArrayEquals(expected.headers(), actual.headers(), "headers");
      assertArrayEquals(expected.payload(), actual.payload(), "payloads, in their order");
    }
  }

  private static void checkCopies(InternalClient from, InternalClient to, String prefix)
      throws InterruptedException {
    List<BlockingQueue<Message>> all =
        List.of(
            subscribe(to, prefix + ".a", null),
            subscribe(to, prefix + ".a", null),
            subscribe(to, prefix + ".>", null),
            subscribe(from, prefix + ".*", null));
    awaitInterestOf(to, from);
    awaitInterestOf(from, to);
    from.publish(prefix + ".a", EMPTY);
    flush(from, to);
    flush(to, from);
    all.forEach(each -> assertEquals(1, each.size(), "copies for one subscription"));
  }

  private static void checkQueueGroups(InternalClient from, InternalClient to, String subject)
      throws InterruptedException {
    BlockingQueue<Message> near = subscribe(from, subject, "both");
    BlockingQueue<Message> far = subscribe(to, subject, "both");
    BlockingQueue<Message> onlyFar = subscribe(to, subject, "far");
    BlockingQueue<Message> plain = subscribe(to, subject, null);
    awaitInterestOf(to, from);
    for (int i = 0; i < 100; i++) {
      from.publish(Message.of(subject, i % 2 == 0 ? "reply" : null, null, EMPTY));
    }
    flush(from, to);
    assertEquals(
        List.of(100, 100, 100),
        List.of(near.size() + far.size(), onlyFar.size(), plain.size()),
        "messages for two groups and a plain subscription");
  }

  private static void checkRequest(InternalClient from, InternalClient to, String subject)
      throws Exception {
    BlockingQueue<Message> requests = new LinkedBlockingQueue<>();
    Subscription service = to.subscribe(subject, null, request -> requests.add(request.copy()));
    awaitInterestOf(to, from);
    CompletionStage<Message> answer = from.request(subject, EMPTY, PATIENCE);
    to.publish(next(requests).reply(), new byte[] {42});
    assertArrayEquals(new byte[] {42}, answer.toCompletableFuture().get().payload());
    to.unsubscribe(service);
    await("the end of a subscription", () -> !from.hasInterest(subject));
  }

  private static BlockingQueue<Message> subscribe(
      InternalClient client, String subject, String queue) {
    BlockingQueue<Message> received = new LinkedBlockingQueue<>();
    client.subscribe(subject, queue, message -> received.add(message.copy()));
    return received;
  }

  /** Interest keeps its order, so the last subscription stands for all. */
  private static void awaitInterestOf(InternalClient subscriber, InternalClient publisher)
      throws InterruptedException {
    flush(publisher, subscriber);
  }

  /** Waits until a new subscription has crossed one way, and a message for it the other way. */
  private static void flush(InternalClient from, InternalClient to) throws InterruptedException {
    String subject = "flush." + UUID.randomUUID();
    BlockingQueue<Message> received = subscribe(to, subject, null);
    await(
        "a message to cross",
        () -> {
          from.publish(subject, EMPTY);
          return !received.isEmpty();
        });
  }

  private static Message next(BlockingQueue<Message> received) throws InterruptedException {
    Message message = received.poll(PATIENCE.toSeconds(), TimeUnit.SECONDS);
    assertNotNull(message, "a message has not crossed");
    return message;
  }

  private static void await(String what, BooleanSupplier condition) throws InterruptedException {
    for (long end = System.nanoTime() + PATIENCE.toNanos();
        !condition.getAsBoolean();
        Thread.sleep(5)) {
      assertTrue(System.nanoTime() - end < 0, "waited in vain for " + what);
    }
  }
}
