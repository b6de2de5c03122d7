package io.natrium.mqtt.account;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.kernel.NatsServer;
import io.natrium.mqtt.stream.MqttStreams;
import io.natrium.mqtt.stream.Requests;
import io.natrium.mqtt.stream.StreamApi;
import io.natrium.mqtt.stream.StreamException;
import io.natrium.spi.session.InternalClient;
import io.natrium.testkit.Bystander;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Which answers of other servers an account believes. All of them arrive within the call. */
class AnswersTest {
  @AutoClose
  private final NatsServer server = NatsServer.builder().withoutListener().build().start();

  private final InternalClient other = server.client();
  private final Requests requests = new Requests(server.client(), "inbox", Runnable::run);
  private final StreamApi api = new StreamApi(requests, "hub", () -> Duration.ofMinutes(1));

  private ClientIdentifiers join(String name, Executor thread) {
    ClientIdentifiers joined = new ClientIdentifiers(server.client(), requests, api, name, thread);
    joined.listen();
    return joined;
  }

  @Test
  void shouldTakeNoSubscriberForAServer() {
    Bystander.answer(other, "$MQTT.>");
    ClientIdentifiers own = join("own", Runnable::run);
    join("running", Runnable::run);
    join("frozen", never -> {});
    assertTrue(own.ping("running").toCompletableFuture().getNow(false));
    assertFalse(own.ping("frozen").toCompletableFuture().getNow(false));
    assertFalse(own.ping("dead").toCompletableFuture().getNow(false));
  }

  @Test
  void shouldCreateNoStreamWhileTheHubIsAwayOrSessionsHaveNoLeader() {
    assertUndecided();
    byte[] info =
        """
        {"type":"io.nats.jetstream.api.v1.stream_info_response","cluster":{"name":"c"},
         "config":{"name":"$MQTT_sess","subjects":["$MQTT.sess.>"]},"state":{"messages":0}}
        """
            .getBytes(UTF_8);
    List<String> asked = new ArrayList<>();
    other.subscribe(
        "$JS.hub.API.>",
        null,
        request -> {
          asked.add(request.subject());
          other.publish(request.reply(), info);
        });
    assertUndecided();
    assertEquals(List.of("$JS.hub.API.INFO", "$JS.hub.API.STREAM.INFO.$MQTT_sess"), asked);
  }

  private void assertUndecided() {
    var opened = new MqttStreams(api, 1, null, false).open(false).toCompletableFuture();
    assertFalse(
        StreamException.isRefusal(
            assertThrows(CompletionException.class, () -> opened.getNow(null))));
  }
}
