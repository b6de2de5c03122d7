package io.natrium.jetstream.server.meta;

import static io.natrium.jetstream.server.meta.ClusterApi.ok;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.JetStreamPlugin;
import io.natrium.kernel.NatsServer;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.session.InternalClient;
import io.natrium.testkit.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Damage takes the configuration of a stream, and the server creates the stream again. */
@Timeout(120)
@Tag("slow")
class LostStreamTest {
  private static final String MARK = "doomed";
  private static final int LAST = 5;

  @TempDir private Path folder;

  private NatsServer start(String declarations) {
    return NatsServer.builder()
        .configText("jetstream { store_dir: '%s'\n%s\n}".formatted(folder, declarations))
        .withoutListener()
        .plugin("jetstream", new JetStreamPlugin())
        .build()
        .start();
  }

  private static JsonObject ask(NatsServer server, String subject, String body) {
    try (InternalClient client = server.client("$G")) {
      byte[] request = body.replace('\'', '"').getBytes(UTF_8);
      byte[] answer =
          client
              .request(subject, request, Duration.ofSeconds(30))
              .toCompletableFuture()
              .join()
              .payload();
      return ok(JsonObject.read(new String(answer, UTF_8)));
    }
  }

  private static void create(NatsServer server, String name, String more) {
    ask(server, "$JS.API.STREAM.CREATE." + name, "{'name':'%s'%s}".formatted(name, more));
  }

  private static long publish(NatsServer server, String subject) {
    return ask(server, subject, "x").number("seq");
  }

  private static void fill(NatsServer server, String subject) {
    for (int sequence = 1; sequence <= LAST; sequence++) {
      assertEquals(sequence, publish(server, subject));
    }
  }

  private static List<Path> files(Path store) throws IOException {
    try (Stream<Path> all = Files.walk(store)) {
      return all.filter(Files::isRegularFile).toList();
    }
  }

  /** Spoils each record of a stream's shard that has the mark. */
  private static void damage(Path store) throws IOException {
    int spoiled = 0;
    for (Path file : files(store)) {
      String content = Files.readString(file, ISO_8859_1);
      if (content.contains(MARK) && !store.relativize(file).toString().contains("meta")) {
        Files.writeString(file, content.replace(MARK, "?".repeat(MARK.length())), ISO_8859_1);
        spoiled++;
      }
    }
    assertTrue(spoiled > 0);
  }

  @ParameterizedTest
  @ValueSource(strings = {"limits", "interest", "workqueue"})
  void shouldGoOnBehindALostDeclaredStream(String retention) throws IOException {
    String orders =
        "{name: ORDERS, description: %s, retention: %s, deny_purge: true, consumers: [{name: c}]}"
            .formatted(MARK, retention);
    try (NatsServer server = start("streams: [" + orders + "]")) {
      fill(server, "ORDERS");
    }
    damage(folder);
    start("").close();
    String both = "streams: [" + orders + ", {name: OTHER}]";
    try (NatsServer server = start(both)) {
      assertEquals(1, publish(server, "OTHER"));
      String more = ",'description':'%s','retention':'%s','deny_purge':true";
      create(server, "ORDERS", more.formatted(MARK, retention));
    }
    try (NatsServer server = start(both)) {
      assertEquals(LAST + 1, publish(server, "ORDERS"));
      assertEquals(1, ask(server, "$JS.API.CONSUMER.INFO.ORDERS.c", "").number("num_pending"));
    }
  }

  @Test
  void shouldKeepAHigherFirstSequence() throws IOException {
    try (NatsServer server = start("streams: [{name: ORDERS, description: " + MARK + "}]")) {
      fill(server, "ORDERS");
    }
    damage(folder);
    try (NatsServer server = start("streams: [{name: ORDERS, first_seq: 100}]")) {
      assertEquals(100, publish(server, "ORDERS"));
    }
  }

  /** An encrypted store has no names either. */
  @Test
  void shouldGoOnBehindALostStreamWhoseNameIsNotKnown() throws IOException {
    String declared = "streams: [{name: ORDERS, description: " + MARK + "}]";
    try (NatsServer server = start(declared)) {
      fill(server, "ORDERS");
    }
    damage(folder);
    for (Path file : files(folder)) {
      if (file.endsWith("NAMES")) {
        Files.delete(file);
      }
    }
    try (NatsServer server = start(declared)) {
      assertEquals(LAST + 1, publish(server, "ORDERS"));
    }
  }

  @Test
  void shouldGoOnBehindAStreamOfMqttButLeaveAClientItsChoice() throws IOException {
    String described = ",'description':'" + MARK + "'";
    List<String> names = List.of("$MQTT_rmsgs", "OWN");
    try (NatsServer server = start("")) {
      names.forEach(name -> create(server, name, described));
      names.forEach(name -> fill(server, name));
    }
    damage(folder);
    try (NatsServer server = start("")) {
      names.forEach(name -> create(server, name, described));
      names.forEach(name -> create(server, name, described));
      assertEquals(LAST + 1, publish(server, "$MQTT_rmsgs"));
      assertEquals(1, publish(server, "OWN"));
    }
  }

  @Test
  void shouldGoOnBehindAStreamThatAClusterBeginsAnew() throws IOException {
    String config = "server_tags: [n%d]\njetstream { %s, store_dir: '%s' }";
    try (ClusterApi api =
        ClusterApi.start(
            3, at -> config.formatted(at, ClusterApi.SHORT_TIMERS, folder.resolve("s" + at)))) {
      ok(api.create(0, "ORDERS", "'description':'" + MARK + "','placement':{'tags':['n2']}"));
      ok(api.durable("ORDERS", "c", ""));
      for (int sequence = 1; sequence <= LAST; sequence++) {
        assertEquals(sequence, api.publish(0, "ORDERS"));
      }
      api.cluster().server(2).stop();
      damage(folder.resolve("s2"));
      api.cluster().server(2).start();
      api.acceptLoss("ORDERS");
      assertEquals(LAST + 1, api.publish(0, "ORDERS"));
      Await.until(
          "the consumer has it",
          () -> api.ask(0, "CONSUMER.INFO.ORDERS.c", "").number("num_pending") == 1);
      assertFalse(api.info(0, "ORDERS").object("config").has("first_seq"));
    }
  }
}
