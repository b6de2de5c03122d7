package io.natrium.jetstream.source;

import static io.natrium.jetstream.StoreServer.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.natrium.jetstream.StoreServer;
import io.natrium.spi.json.JsonObject;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A source whose filter or transform is edited copies what it lacks, and nothing twice. */
class EditedSourcesTest {

  private StoreServer server;

  @BeforeEach
  void start(@TempDir Path directory) {
    server = new StoreServer(directory).start("");
    server.api("STREAM.CREATE.O", "{'name':'O','subjects':['o.*']}");
    server.api("STREAM.CREATE.S", "{'name':'S','subjects':['s']}");
  }

  @AfterEach
  void stop() {
    server.close();
  }

  /** The first letter of a payload is its subject. */
  private void publish(String... payloads) {
    for (String payload : payloads) {
      server.ask("o." + payload.charAt(0), payload);
    }
  }

  private void edit(String... sources) {
    String all =
        Arrays.stream(sources)
            .map(each -> "{'name':'O'," + each + "}")
            .collect(Collectors.joining(","));
    assertFalse(
        server
            .api("STREAM.UPDATE.S", "{'name':'S','subjects':['s'],'sources':[" + all + "]}")
            .has("error"));
  }

  private static String filter(String token) {
    return "'filter_subject':'o." + token + "'";
  }

  private String copies() {
    return LongStream.rangeClosed(1, server.state("S").number("last_seq"))
        .mapToObj(sequence -> server.payload("S", sequence))
        .sorted()
        .collect(Collectors.joining(" "));
  }

  /** Publishes a message, behind which nothing older can come from its source. */
  private void expectAfter(String payload, String copies) throws Exception {
    publish(payload);
    await(() -> copies().contains(payload));
    assertEquals(copies, copies());
  }

  @Test
  void narrowsAndWidensAgain() throws Exception {
    edit(filter("*"));
    publish("a1");
    expectAfter("b1", "a1 b1");
    edit(filter("a"));
    publish("b2");
    expectAfter("a2", "a1 a2 b1");
    server.start("");
    edit(filter("*"));
    server.start("");
    expectAfter("b3", "a1 a2 b1 b2 b3");
  }

  @Test
  void mergesSourcesThatWereNotEquallyFar() throws Exception {
    publish("c1");
    edit(filter("a"), filter("b"));
    expectAfter("a1", "a1");
    expectAfter("b1", "a1 b1");
    edit(filter("b"));
    publish("a2");
    expectAfter("b2", "a1 b1 b2");
    edit(filter("*"));
    expectAfter("c2", "a1 a2 b1 b2 c1 c2");
  }

  @Test
  void goesOnWithAnotherTransform() throws Exception {
    edit(filter("a"));
    expectAfter("a1", "a1");
    edit("'subject_transforms':[{'src':'o.a','dest':'moved'}]");
    expectAfter("a2", "a1 a2");
  }

  @Test
  void copiesEverythingForASourceThatIsOnlyAdded() throws Exception {
    edit(filter("a"));
    expectAfter("a1", "a1");
    edit(filter("a"), filter("*"));
    expectAfter("b1", "a1 a1 b1");
  }

  @Test
  void copiesWhatLiesBeforeTheFormerStart() throws Exception {
    publish("a1", "b1");
    edit(filter("a") + ",'opt_start_seq':3");
    expectAfter("a2", "a2");
    edit(filter("*"));
    expectAfter("b2", "a1 a2 b1 b2");
  }

  @ParameterizedTest
  @CsvSource({"a, *", "*, a", "a, a b", "a b, *", "a b, a c", "a b, a", "a b, * c"})
  void losesNothingOfAnInterestStream(String before, String after) throws Exception {
    createOrigin("interest");
    edit(filters(before));
    await(() -> server.state("O").number("consumer_count") == filters(before).length);
    expectAfter("a1", "a1");
    pauseConsumers("2200");
    publish("a2");
    edit(filters(after));
    publish("a3");
    pauseConsumers("2000");
    await(() -> copies().contains("a3"));
    assertEquals("a1 a2 a3", copies());
    await(() -> server.state("O").number("consumer_count") == filters(after).length);
    await(() -> server.state("O").number("messages") == 0);
  }

  @Test
  void leavesNoCopiedMessageInAWorkQueue() throws Exception {
    createOrigin("workqueue");
    edit(filter("a"));
    publish("b1");
    expectAfter("a1", "a1");
    await(() -> server.state("O").number("messages") == 1);
    publish("a2");
    edit(filter("*"));
    expectAfter("b2", "a1 a2 b1 b2");
    edit("'filter_subject':'o.>'");
    expectAfter("b3", "a1 a2 b1 b2 b3");
    await(() -> server.state("O").number("messages") == 0);
  }

  @Test
  void leavesWhatLiesBeforeANewStartInAWorkQueue() throws Exception {
    createOrigin("workqueue");
    edit(filter("a"));
    expectAfter("a1", "a1");
    await(() -> server.state("O").number("messages") == 0);
    publish("b1");
    edit(filter("*") + ",'opt_start_seq':3");
    expectAfter("b2", "a1 b2");
    await(() -> server.state("O").number("messages") == 1);
    assertEquals("b1", server.payload("O", 2));
  }

  /** After one edit, the messages that were copied but not acknowledged wait to be sent again. */
  @Test
  void sendsThemAgainAfterASecondEdit() {
    createOrigin("workqueue");
    publish("a1", "a2");
    assertEquals(0, askForConsumer("a", 1).object("delivered").number("stream_seq"));
    JsonObject edited = askForConsumer("*", 3);
    assertEquals(0, edited.object("delivered").number("stream_seq"));
    assertEquals(2, edited.number("num_pending"));
  }

  private JsonObject askForConsumer(String token, long start) {
    return server.api(
        "CONSUMER.CREATE.O",
        """
        {'stream_name':'O','config':{'name':'COPY','direct':true,'sourcing':true,%s,
        'deliver_subject':'nobody','ack_policy':'none','flow_control':true,
        'idle_heartbeat':1000000000,'deliver_policy':'by_start_sequence','opt_start_seq':%d}}
        """
            .formatted(filter(token), start));
  }

  private void createOrigin(String retention) {
    server.api("STREAM.DELETE.O", "");
    server.api(
        "STREAM.CREATE.O", "{'name':'O','subjects':['o.*'],'retention':'" + retention + "'}");
  }

  private static String[] filters(String tokens) {
    return Arrays.stream(tokens.split(" ")).map(EditedSourcesTest::filter).toArray(String[]::new);
  }

  private void pauseConsumers(String untilYear) {
    for (JsonObject each : server.api("CONSUMER.LIST.O", "").objects("consumers")) {
      server.api(
          "CONSUMER.PAUSE.O." + each.text("name"),
          "{'pause_until':'" + untilYear + "-01-01T00:00:00Z'}");
    }
  }

  @Test
  void passesOverNothingOfANewOrigin() throws Exception {
    edit(filter("a"));
    expectAfter("a1", "a1");
    edit(filter("*"));
    expectAfter("b1", "a1 b1");
    server.api("STREAM.DELETE.O", "");
    server.api("STREAM.CREATE.O", "{'name':'O','subjects':['o.*']}");
    server.start("");
    expectAfter("a2", "a1 a2 b1");
  }
}
