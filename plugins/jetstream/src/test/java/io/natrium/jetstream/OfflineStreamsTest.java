package io.natrium.jetstream;

import static io.natrium.jetstream.StoreServer.await;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.shared.log.Packed;
import io.natrium.shared.log.Record;
import io.natrium.shared.log.RecordType;
import io.natrium.shared.log.encryption.Encryption;
import io.natrium.shared.log.tool.NewStore;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.monitor.MonitorRequest;
import io.natrium.spi.monitor.Monitoring;
import io.natrium.spi.session.Message;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A store in which a newer release has left streams and a consumer (VER-03). */
class OfflineStreamsTest {

  private static final String LEVEL = "unsupported - required API level: 99, current API level: 5";
  private static final String NEWER = "'metadata':{'_nats.req.level':'99'}";

  /** Characters in the description of a consumer. */
  private static final int DESCRIPTION = 4000;

  private StoreServer server;
  private Monitoring monitoring;

  @BeforeEach
  void write(@TempDir Path directory) throws IOException {
    server =
        new StoreServer(directory).with("observer", context -> monitoring = context.monitoring());
    try (NewStore store = new NewStore(server.store(), Encryption.NONE)) {
      stream(store, 1, "LEVEL", "'max_age':100000000,'novelty':1," + NEWER);
      stream(store, 2, "WORD", "'retention':'eternal'");
      stream(store, 3, "HELD", "'retention':'interest'");
      String described = "'description':'" + "d".repeat(DESCRIPTION) + "'";
      consumer(store, 1, "OLD", "'ack_policy':'explicit'," + described);
      consumer(store, 2, "NEW", "'ack_policy':'telepathy'," + described + "," + NEWER);
      store.finish();
    }
    server.start("");
  }

  @AfterEach
  void stop() {
    server.close();
  }

  private static void stream(NewStore store, int number, String name, String fields)
      throws IOException {
    Packed state = new Packed();
    state.putText("$G");
    state.put(1);
    state.putText(
        "{'name':'%s','subjects':['%s'],'num_replicas':1,%s}"
            .formatted(name, name, fields)
            .replace('\'', '"'));
    store.add(state.asPayload(new Record().set(RecordType.STREAM, number, 0, 1)));
    Message message = Message.of(name, null, null, "kept".getBytes(UTF_8));
    store.add(new Record().set(RecordType.MESSAGE, number, 1, 1).with(message));
  }

  private static void consumer(NewStore store, int number, String name, String fields)
      throws IOException {
    Packed state = new Packed();
    state.put(1);
    state.put(1);
    state.putText("{'durable_name':'%s',%s}".formatted(name, fields).replace('\'', '"'));
    Message message = Message.of(name, null, null, state.toArray());
    store.add(new Record().set(RecordType.CONSUMER, 3, number, 1).with(message));
  }

  private String error(String subject) {
    return server.api(subject, "").object("error").text("description");
  }

  private String journal() throws IOException {
    StringBuilder all = new StringBuilder();
    try (Stream<Path> files = Files.list(server.store().resolve("journal"))) {
      for (Path file : files.sorted().skip(1).toList()) { // without what the newer release wrote
        all.append(Files.readString(file, ISO_8859_1));
      }
    }
    return all.toString();
  }

  @Test
  void tellsWhyEachIsOfflineAndLetsItBeDeleted() {
    assertEquals("stream is offline: " + LEVEL, error("STREAM.INFO.LEVEL"));
    assertEquals("stream is offline: " + LEVEL, error("STREAM.PURGE.LEVEL"));
    assertEquals("consumer is offline: " + LEVEL, error("CONSUMER.INFO.HELD.NEW"));
    assertFalse(server.client().hasInterest("LEVEL"));
    JsonObject list = server.api("STREAM.LIST", "");
    assertEquals(List.of("HELD", "LEVEL", "WORD"), list.texts("missing"));
    assertEquals("stopped - unsupported consumer \"NEW\"", list.object("offline").text("HELD"));
    assertTrue(list.object("offline").text("WORD").contains("eternal"));
    assertEquals(LEVEL, server.api("CONSUMER.LIST.HELD", "").object("offline").text("NEW"));
    assertTrue(server.api("STREAM.DELETE.WORD", "").flag("success"));
    assertEquals(
        List.of("HELD", "LEVEL"), server.start("").api("STREAM.NAMES", "").texts("streams"));
  }

  private long counted() {
    JsonOut varz = new JsonOut();
    monitoring.byName("VARZ").orElseThrow().answer(MonitorRequest.EMPTY, varz);
    return JsonObject.read(new String(varz.bytes(), UTF_8)).object("jetstream_heap").number("used");
  }

  @Test
  void countsTheirConsumersInTheHeapBudgetUntilTheyAreDeleted() throws Exception {
    long withBoth = counted();
    assertTrue(server.api("CONSUMER.DELETE.HELD.NEW", "").flag("success"));
    await(() -> counted() < withBoth - DESCRIPTION);

    for (String stream : List.of("HELD", "LEVEL", "WORD")) {
      assertTrue(server.api("STREAM.DELETE." + stream, "").flag("success"));
    }
    await(() -> counted() == 0);
  }

  @Test
  void keepsThemOverACheckpointWhileOtherStreamsWork() throws Exception {
    assertEquals(
        "", server.api("STREAM.CREATE.S", "{'name':'S'}").object("error").text("description"));
    server.ask("S", "stays, and so does its segment");
    server.ask("S", "erased with a checkpoint");
    long used = 39 + 38 + 38; // the message of each offline stream
    server.api("STREAM.MSG.DELETE.S", "{'seq':2}");
    await(() -> journal().contains("telepathy") && journal().contains("novelty"));
    server.start("").api("STREAM.DELETE.S", "");
    assertEquals(used, server.api("INFO", "").number("storage"));
    assertEquals(List.of("NEW", "OLD"), server.api("CONSUMER.NAMES.HELD", "").texts("consumers"));

    assertTrue(server.api("CONSUMER.DELETE.HELD.NEW", "").flag("success"));
    assertEquals("kept", server.start("").payload("HELD", 1));
    assertEquals(1, server.api("CONSUMER.INFO.HELD.OLD", "").number("num_pending"));
  }
}
