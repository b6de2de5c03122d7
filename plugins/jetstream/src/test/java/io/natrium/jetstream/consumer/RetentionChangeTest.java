package io.natrium.jetstream.consumer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.natrium.jetstream.StoreServer;
import io.natrium.spi.session.Message;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What consumers get of a waiting schedule when the retention of its stream changes. */
class RetentionChangeTest {

  private StoreServer server;

  @BeforeEach
  void start(@TempDir Path directory) {
    server = new StoreServer(directory).start("");
  }

  @AfterEach
  void stop() {
    server.close();
  }

  private void stream(String verb, String retention) {
    String config = "{'name':'S','subjects':['s.*'],'allow_msg_schedules':true,'retention':'%s'}";
    assertFalse(server.api("STREAM." + verb + ".S", config.formatted(retention)).has("error"));
  }

  private void begin(String retention, String filter) {
    stream("CREATE", retention);
    String config =
        "{'durable_name':'C','ack_policy':'explicit','filter_subject':'" + filter + "'}";
    server.api("CONSUMER.CREATE.S.C", "{'stream_name':'S','config':" + config + "}");
    server.ask("s.later", "Nats-Schedule: @every 1h\r\nNats-Schedule-Target: s.now", new byte[1]);
  }

  private long pending() {
    return server.api("CONSUMER.INFO.S.C", "").number("num_pending");
  }

  private Message pull() {
    CompletableFuture<Message> answer = new CompletableFuture<>();
    server.client().subscribe("inbox", null, message -> answer.complete(message.copy()));
    byte[] body = "{\"no_wait\":true}".getBytes(UTF_8);
    server.client().publish(Message.of("$JS.API.CONSUMER.MSG.NEXT.S.C", "inbox", null, body));
    return answer.orTimeout(30, TimeUnit.SECONDS).join();
  }

  @ParameterizedTest
  @CsvSource({"'',false", "s.later,false", "s.later,true"})
  void hidesItAndShowsItAgain(String filter, boolean restarts) {
    begin("limits", filter);
    assertEquals(1, pending());
    stream("UPDATE", "interest");
    assertEquals(0, pending());
    assertEquals(0, pull().payloadLength());
    stream("UPDATE", "limits");
    if (restarts) {
      server.start("");
    }
    assertEquals(1, pending());
    assertEquals(1, pull().payloadLength());
  }

  @Test
  void keepsItWhenAnEarlierDeliveryIsAcknowledged() {
    begin("limits", "");
    String reply = pull().reply();
    stream("UPDATE", "interest");
    server.ask(reply, "+ACK");
    assertEquals(1, server.state("S").number("messages"));
  }
}
