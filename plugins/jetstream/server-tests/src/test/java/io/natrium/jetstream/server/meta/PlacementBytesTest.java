package io.natrium.jetstream.server.meta;

import static io.natrium.jetstream.server.meta.ClusterApi.code;
import static io.natrium.jetstream.server.meta.ClusterApi.ok;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.spi.json.JsonObject;
import io.natrium.testkit.Await;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Replicas go only where their messages fit. Server 2 has room for ten messages, server 0 is large,
 * and server 1 takes no streams.
 */
@Tag("slow")
class PlacementBytesTest {
  private static final int NO_PEERS = 10005;
  private static final String MESSAGE = "x".repeat(100_000);
  private static ClusterApi api;
  private String account = "APP";

  @BeforeAll
  static void start() {
    api =
        ClusterApi.start(
            3,
            number ->
                """
      server_tags: ["%s"]
      jetstream { %s, max_file_store: %s, max_memory_store: %<s }
      accounts { APP { jetstream: enabled }, LIMITED { jetstream { max_file: 950000 } } }
      """
                    .formatted(
                        number == 1 ? "!jetstream" : "n" + number,
                        ClusterApi.SHORT_TIMERS,
                        number == 2 ? "1MB" : "20MB"));
  }

  @AfterAll
  static void stop() {
    api.close();
  }

  @AfterEach
  void deleteStreams() {
    ask("STREAM.NAMES", "").texts("streams").forEach(name -> ok(ask("STREAM.DELETE." + name, "")));
  }

  private JsonObject ask(String subject, String body) {
    return api.request(0, account, "$JS.API." + subject, "", body);
  }

  private JsonObject configure(String action, String stream, String fields) {
    return ask("STREAM." + action + '.' + stream, "{'name':'" + stream + "'," + fields + "}");
  }

  private JsonObject publish(String stream, String message) {
    return api.request(0, account, stream, "", message);
  }

  private static String on(int server) {
    return "'placement':{'tags':['n" + server + "']}";
  }

  /** Creates a stream on the large server, which has by far the most free space. */
  private void fill(String stream, String storage, int messages) {
    assertEquals(
        "test-0", ok(configure("CREATE", stream, storage)).object("cluster").text("leader"));
    for (int i = 0; i < messages; i++) {
      ok(publish(stream, MESSAGE));
    }
  }

  private boolean isOn(int server, String stream) {
    JsonObject group = ask("STREAM.INFO." + stream, "").object("cluster");
    return group.text("leader").equals("test-" + server) && !group.has("desired");
  }

  @ParameterizedTest
  @ValueSource(strings = {"'storage':'file'", "'storage':'memory'"})
  void shouldRefuseEveryWayToAServerThatIsTooSmall(String storage) {
    fill("BIG", storage, 11);
    assertEquals(NO_PEERS, code(configure("UPDATE", "BIG", storage + ',' + on(2))));
    assertEquals(NO_PEERS, code(configure("UPDATE", "BIG", storage + ",'num_replicas':2")));
    assertEquals(NO_PEERS, code(ask("STREAM.PEER.REMOVE.BIG", "{'peer':'test-0'}")));
    assertEquals(
        NO_PEERS, code(api.system(0, "ACCOUNT.STREAM.MOVE.APP.BIG", "{'server':'test-0'}")));
    assertEquals(NO_PEERS, code(api.system(0, "SERVER.EVACUATE", "{'peer':'test-0'}")));
    assertEquals(NO_PEERS, code(api.system(0, "SERVER.REMOVE", "{'peer':'test-0'}")));
    assertTrue(isOn(0, "BIG"));

    ok(ask("STREAM.PURGE.BIG", "{'keep':10}"));
    ok(configure("UPDATE", "BIG", storage + ",'num_replicas':2"));
  }

  @Test
  void shouldRefuseStreamsThatFitOnlySingly() {
    fill("A", "'storage':'file'", 6);
    fill("B", "'storage':'file'", 6);
    assertEquals(NO_PEERS, code(api.system(0, "SERVER.EVACUATE", "{'peer':'test-0'}")));
    assertTrue(isOn(0, "A") && isOn(0, "B"));

    ok(configure("UPDATE", "A", on(2)));
    assertEquals(NO_PEERS, code(configure("UPDATE", "B", on(2))));
    assertEquals(NO_PEERS, code(configure("CREATE", "C", "'max_bytes':600000," + on(2))));
  }

  @Test
  void shouldBillAMovingStreamOnce() {
    account = "LIMITED";
    fill("MOVED", "'storage':'file'", 7);
    ok(configure("CREATE", "SOURCE", "'max_msgs':1," + on(0)));
    ok(api.request(2, account, "$JS.API.INFO", "", "")); // so that the target has counted it
    ok(configure("CREATE", "TARGET", "'max_msgs':1," + on(2)));
    ok(configure("UPDATE", "MOVED", on(2)));
    Await.until(
        "the stream has moved",
        () -> {
          boolean hasMoved = isOn(2, "MOVED");
          assertEquals(7, ask("INFO", "").number("storage") / MESSAGE.length());
          ok(publish("SOURCE", "x"));
          ok(publish("TARGET", "x"));
          return hasMoved;
        });
    assertEquals(10002, code(publish("TARGET", MESSAGE.repeat(3))));
  }
}
