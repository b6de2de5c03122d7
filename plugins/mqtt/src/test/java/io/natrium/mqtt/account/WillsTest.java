package io.natrium.mqtt.account;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.mqtt.session.AllowedWill;
import io.natrium.spi.memory.HeapShare;
import io.natrium.spi.memory.MemoryBudget;
import io.natrium.spi.session.InternalClient;
import io.natrium.spi.session.Message;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

class WillsTest {

  private static final int WILLS = 2400;

  /** Clients choose the delay, and may come and go under any number of names. */
  @Test
  void shouldBoundTheBytesOfWillsThatWait() {
    AtomicInteger published = new AtomicInteger();
    InternalClient client =
        answering(
            InternalClient.class,
            method -> {
              published.incrementAndGet();
              return null;
            });
    ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    try {
      Wills wills =
          new Wills(
              client,
              null,
              null,
              null,
              MemoryBudget.of(MemoryBudget.ofJvm().total()).meter(HeapShare.MQTT_WILLS),
              timer);
      byte[] payload = new byte[65_535];
      AllowedWill will =
          new AllowedWill(Message.of("gone", null, null, payload), "gone", "", 3600, false);
      wills.publish("first", will, 3600);
      assertEquals(0, published.get());
      for (int i = 0; i < WILLS; i++) {
        wills.publish("client" + i, will, 3600);
      }
      int early = published.get();
      assertTrue(early > 0 && early < WILLS / 2, early + " were published at once");
      wills.onReturn("first", false);
      wills.publish("first", will, 3600);
      assertEquals(early, published.get());
    } finally {
      timer.shutdownNow();
    }
  }

  /** A republish can write the record of a session, with a will to any subject. */
  @Test
  void shouldPublishRecoveredWillsWithoutTheRightsOfTheServer() {
    List<String> used = new ArrayList<>();
    Function<String, InternalClient> named =
        name ->
            answering(
                InternalClient.class,
                method -> {
                  used.add(name);
                  return null;
                });
    Wills wills = new Wills(named.apply("own"), named.apply("on behalf"), null, null, null, null);
    Message will = Message.of("gone", null, null, new byte[0]);

    wills.publish("checked", new AllowedWill(will, "gone", "", 0, false), 0);
    wills.publish("recovered", new AllowedWill(will, "gone", "", 0, true), 0);

    assertEquals(List.of("own", "on behalf"), used);
  }

  private static <T> T answering(Class<T> type, Function<String, Object> answer) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (proxy, method, arguments) -> answer.apply(method.getName())));
  }
}
