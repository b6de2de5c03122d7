package io.natrium.jetstream.server.stream;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.JetStreamPlugin;
import io.natrium.kernel.NatsServer;
import io.natrium.spi.account.ReadLimit;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.session.InternalClient;
import io.natrium.spi.session.Message;
import io.natrium.testkit.Await;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The requests of a migration, and what other clients may do to its copy. */
@Timeout(60)
@Tag("slow")
class StandbyTest {
  private static final String CONFIG =
      "{'name':'S','subjects':['s'],'max_age':100000000,'metadata':{%s}}";
  private static final String STANDBY = CONFIG.formatted("'natrium.standby':'o'");

  @TempDir private Path folder;
  private NatsServer server;
  private InternalClient client;

  @BeforeEach
  void start() {
    server =
        NatsServer.builder()
            .configText("jetstream { store_dir: '" + folder + "' }")
            .withoutListener()
            .plugin("jetstream", new JetStreamPlugin())
            .build()
            .start();
    client = server.client("$G");
    assertEquals("", error("STREAM.CREATE.S", STANDBY));
  }

  @AfterEach
  void stop() {
    client.close();
    server.close();
  }

  private JsonObject ask(String subject, byte[] headers, byte[] body) {
    Message answer =
        client
            .request(Message.of("$JS.API." + subject, null, headers, body), Duration.ofSeconds(30))
            .toCompletableFuture()
            .join();
    return JsonObject.read(new String(answer.payload(), UTF_8));
  }

  private String error(String subject, String body) {
    return ask(subject, null, body.replace('\'', '"').getBytes(UTF_8))
        .object("error")
        .text("description");
  }

  private String append(byte[] frame) {
    return ask("STANDBY.APPEND.S", null, frame).object("error").text("description");
  }

  private long messages() {
    return ask("STREAM.INFO.S", null, new byte[0]).object("state").number("messages");
  }

  /** Messages from 1970, with a subject of one character. */
  private static byte[] batch(char origin, char subject, long after, long... sequences) {
    ByteBuffer out = ByteBuffer.allocate(18 + 29 * sequences.length);
    out.put((byte) 1).put((byte) origin).putLong(after).putLong(sequences[sequences.length - 1]);
    for (long sequence : sequences) {
      out.putLong(sequence).putLong(sequence).putInt(1).putInt(0).putInt(0).put((byte) subject);
    }
    return out.array();
  }

  private static byte[] frame(byte[] batch) {
    CRC32C crc = new CRC32C();
    crc.update(batch);
    return ByteBuffer.allocate(5 + batch.length)
        .put((byte) 0)
        .putInt((int) crc.getValue())
        .put(batch)
        .array();
  }

  @Test
  void batchesMayBeRepeatedButLeaveNoGap() {
    assertEquals("", append(frame(batch('o', 's', 0, 1, 3))));
    assertEquals("", append(frame(batch('o', 's', 0, 1, 3, 7))));
    assertEquals("wrong last sequence: 7", append(frame(batch('o', 's', 8, 9))));
    assertEquals(3, messages());
    assertEquals("", error("STREAM.UPDATE.S", CONFIG.formatted("'natrium.standby':'open'")));
    Await.until("max_age takes effect", () -> messages() == 0);
    assertTrue(client.hasInterest("s"));
    assertTrue(error("STREAM.UPDATE.S", STANDBY).contains("can not go on standby"));
    assertTrue(
        error("STANDBY.PRUNE.S", "{'origin':'o','ranges':'1-9'}").contains("not on standby"));
    assertTrue(error("STANDBY.CONSUMERS.S", "{'origin':'o'}").contains("not on standby"));
    assertTrue(error("STANDBY.SOURCES.S", "{'origin':'o'}").contains("not on standby"));
  }

  @Test
  void nothingOfAnInvalidBatchIsStored() {
    byte[] valid = batch('o', 's', 0, 1, 2);
    for (int length = valid.length - 28; length < valid.length; length++) {
      assertEquals("invalid batch: it is cut off", append(frame(Arrays.copyOf(valid, length))));
    }
    for (int at = 1; at < valid.length; at++) {
      byte[] damaged = frame(valid);
      damaged[at] ^= 1;
      assertEquals("invalid batch: its checksum is wrong", append(damaged));
    }
    assertTrue(append(new byte[0]).contains("cut off"));
    assertTrue(append(frame(batch('o', 's', 0, 1, 3, 2))).contains("out of order"));
    assertTrue(append(frame(batch('o', ' ', 0, 1))).contains("subject"));
    assertTrue(append(frame(batch('x', 's', 0, 1))).contains("for this origin"));
    assertTrue(
        ask("STANDBY.APPEND.S", ReadLimit.NOTHING.addTo("").getBytes(UTF_8), frame(valid))
            .has("error"));
    for (String ranges : List.of("", "1", "0-1", "3-2", "1-x", "1-1,".repeat(5000) + "1-1")) {
      assertEquals(
          "bad request", error("STANDBY.PRUNE.S", "{'origin':'o','ranges':'" + ranges + "'}"));
    }
    assertEquals(0, messages());
  }

  @Test
  void anApplicationThatComesTooEarlyChangesNothing() {
    assertFalse(client.hasInterest("s"));
    Map.of(
            "STREAM.UPDATE.S",
            CONFIG.formatted(""),
            "STREAM.PURGE.S",
            "",
            "STREAM.MSG.DELETE.S",
            "{'seq':1}",
            "CONSUMER.CREATE.S.c",
            "{'stream_name':'S','config':{'durable_name':'c'}}")
        .forEach(
            (subject, body) ->
                assertTrue(error(subject, body).contains("on standby until"), subject));
  }
}
