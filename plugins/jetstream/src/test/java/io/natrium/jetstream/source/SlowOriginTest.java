package io.natrium.jetstream.source;

import static io.natrium.jetstream.StoreServer.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.jetstream.StoreServer;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.session.Message;
import java.nio.file.Path;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The test is the link between a source and its origin, and holds requests up. */
@Timeout(60)
@Tag("slow")
class SlowOriginTest {

  private final BlockingQueue<Message> requests = new LinkedBlockingQueue<>();
  private StoreServer server;

  @BeforeEach
  void start(@TempDir Path directory) {
    server = new StoreServer(directory).start("");
    server.client().subscribe("far.>", null, request -> requests.add(request.copy()));
    server.api("STREAM.CREATE.O", "{'name':'O','retention':'workqueue'}");
    server.ask("O", "job");
  }

  @AfterEach
  void stop() {
    server.close();
  }

  private void source(String more) {
    server.api(
        "STREAM.CREATE.S",
        "{'name':'S','sources':[{'name':'O','external':{'api':'far'}," + more + "}]}");
  }

  private JsonObject pass(Message request) {
    String subject = "$JS.API" + request.subject().substring("far".length());
    byte[] answer = server.request(subject, "", request.payload()).payload();
    server.client().publish(request.reply(), answer);
    return JsonObject.read(new String(answer, UTF_8));
  }

  private void assertTakesALateAnswer() throws Exception {
    Message first = requests.take();
    Message probe = requests.take();
    assertEquals(first.subject(), probe.subject(), "it needs no other permission");
    await(() -> server.api("STREAM.INFO.S", "").objects("sources").get(0).has("error"));
    pass(first);
    await(() -> server.state("S").number("messages") == 1);
    assertTrue(pass(probe).has("error"), "a probe changes nothing");
  }

  @Test
  void takesTheLateAnswerToACreation() throws Exception {
    source("'filter_subject':'O'");
    assertTakesALateAnswer();
  }

  @Test
  void takesTheLateAnswerToAReset() throws Exception {
    server.api(
        "CONSUMER.CREATE.O.C",
        "{'stream_name':'O','config':{'durable_name':'C','deliver_subject':'to','ack_policy':'flow_control'}}");
    source("'consumer':{'name':'C','deliver_subject':'to'}");
    assertTakesALateAnswer();
  }

  @Test
  void keepsWaitingWhileAServerOnTheWayTakesTheOriginForOffline() throws Exception {
    source("'filter_subject':'O'");
    Message first = requests.take();
    byte[] offline = "{\"error\":{\"code\":500,\"err_code\":10118}}".getBytes(UTF_8);
    for (int i = 0; i < 3; i++) {
      server.client().publish(requests.take().reply(), offline);
    }
    JsonObject info = server.api("STREAM.INFO.S", "").objects("sources").get(0);
    assertEquals(10118, info.object("error").number("err_code"));
    pass(first);
    await(() -> server.state("S").number("messages") == 1);
  }

  @Test
  void asksAgainIfOnlyItsProbesAreAnswered() throws Exception {
    source("'filter_subject':'O'");
    requests.take();
    while (pass(requests.take()).has("error")) {
      assertEquals(0, server.state("S").number("messages"));
    }
    await(() -> server.state("S").number("messages") == 1);
  }
}
