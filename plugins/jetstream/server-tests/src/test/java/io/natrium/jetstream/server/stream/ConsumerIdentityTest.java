package io.natrium.jetstream.server.stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.JetStreamPlugin;
import io.natrium.spi.json.JsonObject;
import io.natrium.testkit.EmbeddedServer;
import io.natrium.testkit.Frame;
import io.natrium.testkit.RawClient;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** An acknowledgement counts only at the consumer that has delivered the message. */
@Timeout(60)
@Tag("slow")
class ConsumerIdentityTest {

  private static final String CONSUMER =
      "{'stream_name':'S','config':{'durable_name':'C','ack_policy':'explicit'}}";

  @TempDir private Path directory;

  private EmbeddedServer start() {
    return EmbeddedServer.start(
        "port: -1, jetstream { store_dir: '%s' }".formatted(directory),
        builder -> builder.plugin("jetstream", new JetStreamPlugin()));
  }

  private static Frame ask(RawClient client, String subject, String body) throws IOException {
    client.sendLines(
        "SUB inbox 1", "PUB " + subject + " inbox " + body.length(), body.replace('\'', '"'));
    return client.message();
  }

  private static String deliver(RawClient client) throws IOException {
    ask(client, "$JS.API.STREAM.CREATE.S", "{'name':'S'}");
    ask(client, "$JS.API.CONSUMER.CREATE.S.C", CONSUMER);
    ask(client, "S", "job");
    return ask(client, "$JS.API.CONSUMER.MSG.NEXT.S.C", "1").reply();
  }

  /** Whether the acknowledgement is confirmed, and has settled the only pending message. */
  private static boolean settles(RawClient client, String ack) throws IOException {
    boolean isConfirmed = ask(client, ack, "+ACK").text().isEmpty();
    JsonObject info = JsonObject.read(ask(client, "$JS.API.CONSUMER.INFO.S.C", "").text());
    assertEquals(isConfirmed ? 0 : 1, info.number("num_ack_pending"));
    return isConfirmed;
  }

  @Test
  void shouldRefuseTheAcknowledgementsOfADeletedStreamsConsumer() throws IOException {
    try (EmbeddedServer server = start();
        RawClient client = server.connect()) {
      String former = deliver(client);
      ask(client, "$JS.API.STREAM.DELETE.S", "");
      String present = deliver(client);
      assertFalse(settles(client, former));
      assertTrue(settles(client, present));
    }
  }

  @Test
  void shouldRefuseTheRightMarkWithAnotherTime() throws IOException {
    try (EmbeddedServer server = start();
        RawClient client = server.connect()) {
      String ack = deliver(client);
      assertFalse(settles(client, ack.replaceFirst("1(\\d{18}\\.)", "2$1")));
      assertTrue(settles(client, ack));
    }
  }

  @Test
  void shouldTakeOnlyItsOwnAfterARestart() throws IOException {
    String ack;
    try (EmbeddedServer server = start();
        RawClient client = server.connect()) {
      ack = deliver(client);
    }
    try (EmbeddedServer server = start();
        RawClient client = server.connect()) {
      assertFalse(settles(client, ack.replaceAll("\\.0+(?=\\d)", ".")));
      assertFalse(settles(client, ack.replace(".C.0", ".C.00")));
      assertTrue(settles(client, ack));
    }
  }

  @Test
  void shouldTakeAHandWrittenSubjectWithoutATime() throws IOException {
    try (EmbeddedServer server = start();
        RawClient client = server.connect()) {
      deliver(client);
      assertFalse(settles(client, "$JS.ACK.S.C.1.1.1.1.0"));
      assertTrue(settles(client, "$JS.ACK.S.C.1.1.1.0.0"));
      ask(client, "S", "next");
      assertEquals("next", ask(client, "$JS.ACK.S.C.1.99.99.1.0", "+NXT").text());
    }
  }
}
