package io.natrium.mqtt.stream;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.kernel.NatsServer;
import io.natrium.mqtt.time.Monotonic;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.session.InternalClient;
import io.natrium.spi.session.Message;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A subscription leaves a message to its consumer if it believes that a stream stores it. That
 * stream must then become a source, in whatever order requests, answers and advisories arrive.
 */
class ApplicationStreamsTest {
  private static final int SEEDS = 1500;
  private static final String NOT_FOUND = "'error':{'code':404,'err_code':10059}";
  private static final String COMMANDS =
      "{'config':{'name':'COMMANDS','retention':'limits','subjects':['command']},"
          + "'created':'2027-01-01T00:00:00Z'}";

  private final NatsServer server = NatsServer.builder().withoutListener().build().start();

  /** One server's view of the streams, with one subscription. */
  private static final class Member {
    private final ApplicationStreams streams;
    private int seenVersion;

    Member(InternalClient client, String inbox) {
      Requests requests = new Requests(client, inbox, Runnable::run);
      streams =
          new ApplicationStreams(
              new StreamApi(requests, "", () -> Duration.ofMinutes(1)),
              (subject, listener) -> () -> {},
              Runnable::run,
              deleted -> {});
    }

    void reachNextCheck() {
      streams.onTime(Monotonic.nanos() + Duration.ofSeconds(11).toNanos());
    }

    List<StreamSubject> stored() {
      return streams.sources().select(any -> true);
    }
  }

  /** JetStream behind a network that reorders. Owner: the test's thread. */
  private final class Cluster implements AutoCloseable {
    private final InternalClient jetStream = server.client();
    private final InternalClient plugin = server.client();
    private final List<Member> members = List.of(new Member(plugin, "a"), new Member(plugin, "b"));
    private final List<Runnable> inFlight = new ArrayList<>();
    private final Random random;
    private String messagesConfig = "{'name':'$MQTT_msgs'}";
    private boolean exists = true;
    private boolean isOwed;

    Cluster(long seed) {
      random = new Random(seed);
      jetStream.subscribe("$JS.API.STREAM.>", null, request -> serve(request.copy()));
      members.forEach(each -> each.streams.load());
      settle();
    }

    private void serve(Message request) {
      inFlight.add(
          () -> {
            String typed =
                "{'type':'io.nats.jetstream.api.v1.test'," + answer(request).substring(1);
            byte[] body = typed.replace('\'', '"').getBytes(UTF_8);
            inFlight.add(() -> jetStream.publish(Message.of(request.reply(), null, null, body)));
          });
    }

    private String answer(Message request) {
      String operation = request.subject().substring("$JS.API.STREAM.".length());
      if (operation.startsWith("UPDATE.")) {
        messagesConfig = new String(request.payload(), UTF_8);
        advise(MqttStreams.MESSAGES);
      }
      String failing = exists || !isSource() ? "" : "{'name':'COMMANDS'," + NOT_FOUND + '}';
      String messages = "{'config':" + messagesConfig + ",'sources':[" + failing + "]}";
      return switch (operation) {
        case "LIST" -> "{'streams':[" + messages + (exists ? ',' + COMMANDS : "") + "]}";
        case "INFO.COMMANDS" -> exists ? COMMANDS : '{' + NOT_FOUND + '}';
        default -> messages;
      };
    }

    private void advise(String stream) {
      members.forEach(each -> inFlight.add(() -> each.streams.onChanged(stream)));
    }

    void deleteOrCreate() {
      exists = !exists;
      isOwed = false;
      advise("COMMANDS");
    }

    /** What a live subscription does with a message. */
    void publish(Member member) {
      List<StreamSubject> stored = member.stored();
      isOwed |= exists && !stored.isEmpty();
      if (member.seenVersion != member.streams.sources().version()) {
        member.seenVersion = member.streams.sources().version();
        inFlight.add(() -> member.streams.sources().source(stored, 1, false));
      }
    }

    void deliver(int max) {
      for (int i = 0; i < max && !inFlight.isEmpty(); i++) {
        inFlight.remove(random.nextInt(inFlight.size())).run();
      }
    }

    void settle() {
      deliver(10_000);
      assertEquals(0, inFlight.size(), "the servers come to rest");
    }

    boolean isSource() {
      return !JsonObject.read(messagesConfig.replace('\'', '"')).objects("sources").isEmpty();
    }

    @Override
    public void close() {
      jetStream.close();
      plugin.close();
    }
  }

  @AfterEach
  void stop() {
    server.close();
  }

  @Test
  void shouldCopyEachMessageThatASubscriptionHasLeftToItsConsumer() {
    for (int seed = 0; seed < SEEDS; seed++) {
      try (Cluster cluster = new Cluster(seed)) {
        for (int step = 0; step < 20; step++) {
          Member member = cluster.members.get(cluster.random.nextInt(2));
          switch (cluster.random.nextInt(7)) {
            case 0, 1 -> cluster.deleteOrCreate();
            case 2, 3 -> cluster.publish(member);
            case 4 -> member.streams.load();
            default -> cluster.deliver(cluster.random.nextInt(30));
          }
        }
        cluster.settle();
        assertTrue(cluster.isSource() || !cluster.isOwed, "no source with seed " + seed);
        for (Member member : cluster.members) {
          assertEquals(cluster.exists ? 1 : 0, member.stored().size(), "seed " + seed);
        }
      }
    }
  }

  @Test
  void shouldRestoreASourceWhoseRemovalItHasMissed() {
    try (Cluster cluster = new Cluster(1)) {
      String withoutSources = cluster.messagesConfig;
      Member member = cluster.members.get(0);
      cluster.publish(member);
      cluster.settle();
      cluster.messagesConfig = withoutSources;
      member.reachNextCheck();
      cluster.settle();
      assertTrue(cluster.isSource());
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldForgetAStreamWhoseDeletionItHasMissed(boolean isLoaded) {
    try (Cluster cluster = new Cluster(1)) {
      Member member = cluster.members.get(0);
      cluster.publish(member);
      cluster.settle();
      assertTrue(cluster.isSource());
      cluster.exists = false;
      if (isLoaded) {
        member.streams.load();
      } else {
        member.reachNextCheck();
      }
      cluster.settle();
      assertEquals(List.of(), member.stored());
      assertFalse(cluster.isSource());
    }
  }
}
