package io.natrium.kernel.session;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.natrium.kernel.NatsServer;
import io.natrium.spi.Registration;
import io.natrium.spi.account.Accounts;
import io.natrium.spi.plugin.PluginContext;
import io.natrium.spi.plugin.ServerPlugin;
import io.natrium.spi.session.InternalClient;
import io.natrium.spi.session.Message;
import io.natrium.spi.session.MessagePublisher;
import io.natrium.spi.session.MessageSink;
import io.natrium.spi.session.Subscription;
import java.lang.ref.WeakReference;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What becomes of the messages that have matched a subscription of a plugin when that ends. */
class ChangingSubscriptionsTest {

  private static final Message ORDER = Message.of("orders.new", null, null, new byte[1]);

  private final AtomicInteger received = new AtomicInteger();
  private PluginContext context;
  private final NatsServer server =
      NatsServer.builder()
          .configText("")
          .withoutListener()
          .plugin("store", new Store())
          .build()
          .start();
  private final InternalClient client = context.sessions().internal("$G", "store");
  private final MessagePublisher publisher = server.client("$G").publisher();

  private final class Store implements ServerPlugin {
    @Override
    public void start(PluginContext given) {
      context = given;
    }
  }

  private record Sink(String stream, AtomicInteger received) implements MessageSink {
    @Override
    public void onMessage(Message message) {
      received.incrementAndGet();
    }
  }

  @AfterEach
  void stop() {
    server.close();
  }

  @ParameterizedTest
  @CsvSource({"A, A, 1", "A, B, 2", "'', '', 2"})
  void shouldPassAMessageOnceToEachStream(String one, String other, int expected) {
    client.subscribe("orders.new", null, new Sink(one, received));
    client.subscribe("orders.*", null, new Sink(other, received));
    publisher.publish(ORDER);
    publisher.flush();
    assertEquals(expected, received.get());
  }

  @Test
  void shouldLoseAndDoubleNothingWhileSubjectsReplaceEachOther() {
    Sink sink = new Sink("A", received);
    Subscription first = client.subscribe("orders.new", null, sink);
    CompletableFuture<Void> changes =
        CompletableFuture.runAsync(
            () -> {
              Subscription former = first;
              for (int i = 0; i < 20_000; i++) {
                Subscription next =
                    client.subscribe(i % 2 == 0 ? "orders.*" : "orders.new", null, sink);
                client.drain(former);
                former = next;
              }
            });
    int sent = 0;
    for (; !changes.isDone(); sent++) {
      publisher.publish(ORDER);
    }
    changes.join();
    publisher.flush();
    assertEquals(sent, received.get());
  }

  @Test
  @Timeout(30)
  void shouldKeepNoSinkInTheLastMatchOfAnIdlePublisher() {
    List<WeakReference<Sink>> sinks = new CopyOnWriteArrayList<>();
    Supplier<MessageSink> made =
        () -> {
          Sink sink = new Sink("", received);
          sinks.add(new WeakReference<>(sink));
          return sink;
        };
    Registration offer =
        context
            .accounts()
            .offer(
                new Accounts.Offer("orders.>", List.of(), true),
                account -> Optional.of(made.get()));
    Subscription subscription = client.subscribe("orders.*", null, made.get());
    publisher.publish(ORDER);
    publisher.flush();
    assertEquals(2, received.get());

    offer.close();
    client.drain(subscription);
    client.close();
    while (!sinks.stream().allMatch(sink -> sink.refersTo(null))) {
      assertFalse(Thread.interrupted(), "a sink is still held");
      System.gc();
    }
  }
}
