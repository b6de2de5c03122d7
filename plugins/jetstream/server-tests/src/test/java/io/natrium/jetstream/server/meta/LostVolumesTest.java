package io.natrium.jetstream.server.meta;

import static io.natrium.jetstream.server.meta.ClusterApi.code;
import static io.natrium.jetstream.server.meta.ClusterApi.ok;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.spi.json.JsonObject;
import io.natrium.spi.session.InternalClient;
import io.natrium.spi.session.Message;
import io.natrium.testkit.Await;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Two of three servers start with empty stores. */
@Tag("slow")
class LostVolumesTest {
  private static final List<String> LOST = List.of("test-1", "test-2");
  private static final int BAD_REQUEST = 10003;

  private static List<String> waiting(JsonObject answer) {
    return answer.objects("waiting").stream().map(each -> each.text("stream")).toList();
  }

  private static void assertWaits(ClusterApi api, int server) {
    Await.until(
        "it announces the wait",
        () -> api.document(server, "VARZ").object("replication").number("blocked") > 0);
    JsonObject replication = api.document(server, "VARZ").object("replication");
    assertEquals(LOST, replication.objects("waiting").get(0).texts("servers"));
    assertEquals("ok", api.document(server, "HEALTHZ").text("status"));
    for (String asked : List.of("{'account':'$G'}", "{'account':'$G','stream':'SOLE'}")) {
      String error = api.document(server, "HEALTHZ", asked).text("error");
      assertTrue(error.contains("waits for the servers " + LOST), error);
    }
  }

  @Test
  void shouldTakeNoConsentFromOneOfSeveralAccounts() {
    String config = "accounts { APP { jetstream: on } }\njetstream { %s }";
    try (ClusterApi api = ClusterApi.start(3, any -> config.formatted(ClusterApi.SHORT_TIMERS))) {
      ok(api.system(0, "LOSS.ACCEPT", "{'all':true}"));
      for (String account : List.of("APP", "$G")) {
        try (InternalClient client = api.cluster().server(0).server().client(account)) {
          CompletableFuture<Message> answer =
              client
                  .request(
                      "$JS.API.LOSS.ACCEPT",
                      "{\"all\":true}".getBytes(UTF_8),
                      Duration.ofSeconds(1))
                  .toCompletableFuture();
          assertThrows(CompletionException.class, answer::join, account);
        }
      }
    }
  }

  @Test
  void shouldTakeTheConsentOfTheOnlyAccount() {
    try (ClusterApi api = ClusterApi.start(3)) {
      ok(api.create(0, "S", "'num_replicas':3"));
      assertEquals(1, api.publish(0, "S"));
      Await.until("it has the message", () -> api.document(0, "JSZ").number("messages") == 1);
      List.of(1, 2).forEach(server -> api.cluster().server(server).close());
      List.of(1, 2).forEach(server -> api.cluster().server(server).start());
      List.of(0, 1, 2).forEach(server -> assertWaits(api, server));

      assertEquals(List.of("", "S"), waiting(ok(api.ask(1, "LOSS.LIST", ""))));
      ok(api.ask(1, "LOSS.ACCEPT", "{'all':true}"));
      assertEquals(2, api.publish(0, "S"));
    }
  }

  @Test
  void shouldWaitUntilTheSystemAccountAcceptsEachLoss() {
    try (ClusterApi api = ClusterApi.start(3)) {
      ok(api.create(0, "SOLE", "'placement':{'tags':['n1']}"));
      assertEquals(1, api.publish(0, "SOLE"));
      for (String stream : List.of("FIRST", "SECOND")) {
        ok(api.create(0, stream, "'num_replicas':3"));
        assertEquals(1, api.publish(0, stream));
      }
      Await.until("it has both", () -> api.document(0, "JSZ").number("messages") == 2);
      api.cluster().server(1).close(); // deletes its directory
      api.cluster().server(2).close();
      api.cluster().server(1).start();
      api.cluster().server(2).start();
      List.of(0, 1, 2).forEach(server -> assertWaits(api, server));

      for (String unclear : List.of("{}", "{'stream':'FIRST'}", "{'all':true,'account':'$G'}")) {
        assertEquals(BAD_REQUEST, code(api.system(1, "LOSS.ACCEPT", unclear)), unclear);
      }
      assertEquals(List.of("", "FIRST", "SECOND"), waiting(ok(api.system(1, "LOSS.LIST", ""))));

      JsonObject accepted = ok(api.system(1, "LOSS.ACCEPT", "{'account':'$G','stream':'FIRST'}"));
      assertEquals(List.of("FIRST"), waiting(accepted));
      assertEquals(2, api.publish(0, "FIRST"));
      Await.until(
          "only the others wait",
          () -> waiting(api.system(1, "LOSS.LIST", "")).equals(List.of("", "SECOND")));

      ok(api.system(2, "LOSS.ACCEPT", "{'all':true}"));
      assertEquals(2, api.publish(0, "SECOND"));
      assertEquals(1, api.publish(0, "SOLE"));
      api.cluster().awaitHealthy();
      assertEquals(List.of(), waiting(ok(api.system(1, "LOSS.LIST", ""))));
    }
  }
}
