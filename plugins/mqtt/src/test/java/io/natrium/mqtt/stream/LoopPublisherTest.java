package io.natrium.mqtt.stream;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.fail;

import io.natrium.kernel.NatsServer;
import io.natrium.spi.Registration;
import io.natrium.spi.session.InternalClient;
import io.natrium.spi.session.Message;
import io.natrium.spi.transport.IoLoop;
import io.natrium.testkit.Bystander;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** The reasons that the log gives for a publish that is not stored. */
class LoopPublisherTest {

  /** A connection with its loop, on which no time passes. */
  private static final class Connection implements IoLoop, LoopPublisher.Listener {
    private final List<Runnable> tasks = new ArrayList<>();
    private final List<String> outcomes = new ArrayList<>();

    @Override
    public boolean inLoop() {
      return true;
    }

    @Override
    public void execute(Runnable task) {
      tasks.add(task);
    }

    @Override
    public Registration schedule(Runnable task, long delay, TimeUnit unit) {
      return () -> {};
    }

    @Override
    public void stored(int ticket) {
      outcomes.add("stored");
    }

    @Override
    public void notStored(String why) {
      outcomes.add(why);
    }
  }

  @Test
  void shouldSayTheSameWhicheverServerFindsNoStream() {
    byte[] status = "NATS/1.0 503\r\n\r\n".getBytes(UTF_8);
    Connection device = new Connection();
    try (NatsServer server = NatsServer.builder().withoutListener().build().start();
        InternalClient other = server.client()) {
      other.subscribe(
          "there",
          null,
          request -> other.publish(Message.of(request.reply(), null, status, new byte[0])));
      LoopPublisher publisher =
          new LoopPublisher(
              server.client(),
              "acks",
              device,
              () -> Duration.ZERO,
              () -> false,
              () -> fail("no PubAck comes"));
      publisher.store(Message.of("here", null, null, new byte[0]), device, 1);
      publisher.store(Message.of("there", null, null, new byte[0]), device, 2);
      publisher.flush();
      device.tasks.forEach(Runnable::run);
    }
    String reason = "no stream takes the message";
    assertEquals(List.of(reason, reason), device.outcomes);
  }

  @Test
  void shouldLetOnlyItsOwnStreamDecide() {
    String full = "{\"error\":{\"err_code\":10077},\"stream\":\"$MQTT_msgs\",\"seq\":0}";
    Connection device = new Connection();
    List<String> inboxes = new ArrayList<>();
    try (NatsServer server = NatsServer.builder().withoutListener().build().start();
        InternalClient other = server.client()) {
      Bystander.answer(other, "there");
      other.subscribe("there", null, request -> inboxes.add(request.reply()));
      LoopPublisher publisher =
          new LoopPublisher(
              server.client(),
              "acks",
              device,
              () -> Duration.ZERO,
              () -> false,
              () -> new Domain(""));
      for (int ticket = 0; ticket < 3; ticket++) {
        publisher.store(Message.of("there", null, null, new byte[0]), device, ticket);
      }
      publisher.flush();
      other.publish(inboxes.get(0), full.getBytes(UTF_8));
      other.publish(inboxes.get(1), "{\"stream\":\"$MQTT_msgs\",\"seq\":1}".getBytes(UTF_8));
      device.tasks.forEach(Runnable::run);
    }
    assertEquals(List.of(full, "stored"), device.outcomes);
  }
}
