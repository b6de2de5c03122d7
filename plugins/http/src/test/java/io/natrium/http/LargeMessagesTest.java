package io.natrium.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.spi.json.JsonObject;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** More readers of a message than {@code max_pending} has room for. */
@Tag("slow")
class LargeMessagesTest extends HttpFixture {
  private static final int READERS = 10;

  private final byte[] binary = new byte[700_001];

  @BeforeEach
  void startWithSmallBuffers() throws Exception {
    start("max_pending: 4MB", JETSTREAM);
    new Random(1).nextBytes(binary);
  }

  private static void assertEachGets(String wanted, Callable<String> reader) throws Exception {
    try (ExecutorService threads = Executors.newFixedThreadPool(READERS)) {
      List<Future<String>> reads = new ArrayList<>();
      for (int i = 0; i < READERS; i++) {
        reads.add(threads.submit(reader));
      }
      for (Future<String> read : reads) {
        assertTrue(wanted.equals(read.get()));
      }
    }
  }

  @Test
  void shouldSendEventsInSlicesThatSplitNoCharacter() throws Exception {
    api("STREAM.CREATE.S", "{'name':'S','subjects':['s.*']}");
    String text = "\0\"€😀é".repeat(60_000);
    call("POST streams/S/s.text", new String(text.getBytes(UTF_8), ISO_8859_1)).is(200);
    call("POST streams/S/s.binary", new String(binary, ISO_8859_1)).is(200);
    call("POST streams/S/s.small", "end").is(200);
    assertEachGets(
        text + Base64.getEncoder().encodeToString(binary) + "end",
        () -> {
          HttpPeer reader = events("streams/S");
          return reader.data().text("data")
              + reader.data().text("data_base64")
              + reader.data().text("data");
        });
  }

  @Test
  void shouldRefuseForItsSizeWhatCanNeverFitAndCloseNobodyElse() throws Exception {
    bucket("direct", "");
    api("STREAM.CREATE.KV_api", "{'name':'KV_api','subjects':['$KV.api.>']}");
    reload("max_pending: 4MB", JETSTREAM + "max_payload: 8MB");
    HttpPeer bystander = events("subscribe/news");
    for (String bucket : List.of("direct", "api")) {
      HttpPeer live = events("subscribe/$KV." + bucket + ".key");
      nats().jetStream().publish("$KV." + bucket + ".key", new byte[5 << 20]);
      for (JsonObject problem :
          List.of(
              live.data(),
              call("GET kv/" + bucket + "/key", "").json(),
              events("streams/KV_" + bucket).data())) {
        assertEquals(502, problem.number("status"), problem::toString);
        assertTrue(problem.text("detail").contains("too large"), problem::toString);
      }
    }
    call("POST publish/news", "still here").is(204);
    assertEquals("still here", bystander.data().text("data"));
  }

  @Test
  void shouldGiveEachReaderTheValueByEitherKindOfGet() throws Exception {
    bucket("direct", "");
    api("STREAM.CREATE.KV_api", "{'name':'KV_api','subjects':['$KV.api.>']}");
    String value = new String(binary, ISO_8859_1);
    for (String bucket : List.of("direct", "api")) {
      call("PUT kv/" + bucket + "/key", value, "Content-Type: image/png").is(200);
      assertEachGets(
          value,
          () -> {
            HttpPeer.Answer answer = call("GET kv/" + bucket + "/key", "").is(200);
            assertEquals("image/png", answer.headers().get("Content-Type"));
            return answer.body();
          });
    }
  }
}
