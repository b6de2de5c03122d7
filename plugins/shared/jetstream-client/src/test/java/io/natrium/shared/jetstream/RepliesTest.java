package io.natrium.shared.jetstream;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.kernel.NatsServer;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.session.InternalClient;
import io.natrium.spi.session.Message;
import io.natrium.spi.session.NoRespondersException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Whose reply a payload is. The samples have single quotes in place of double ones. */
class RepliesTest {
  private final StreamAcks acks = new StreamAcks("S", "hub");

  private static Message reply(String payload) {
    return Message.of("inbox", null, null, payload.replace('\'', '"').getBytes(UTF_8));
  }

  private static JsonObject json(String text) {
    return JsonObject.read(text.replace('\'', '"'));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "+OK",
        "{",
        "{}",
        "[1]",
        "{'type':1}",
        "{'type':'order'}",
        "{'error':'no'}",
        "{'error':{'code':404,'err_code':10059}}",
        "{'stream':'S'}",
        "{'stream':1,'seq':1}",
        "{'stream':'S','seq':1}",
        "{'stream':'S2','domain':'hub','seq':1}",
        "{'stream':'S','domain':'hub2','seq':1}",
        "{'error':{'err_code':10077},'stream':'T','seq':0}",
        "{'error':{'err_code':10060},'stream':'S','seq':0}"
      })
  void ignoresOtherSubscribersAndStreams(String payload) {
    Message reply = reply(payload);
    assertFalse(acks.confirms(reply));
    assertFalse(acks.refuses(reply));
    assertFalse(ApiResponse.isIn(reply));
    assertFalse(ApiResponse.isNoResponders(reply));
    assertFalse(PubAck.read(reply.payload()).filter(ack -> ack.isFrom("S", "hub")).isPresent());
  }

  @Test
  void readsTheStreamsOwnAnswers() {
    Message stored = reply("{'stream':'S', 'domain':'hub', 'seq':7,'duplicate': true}");
    PubAck ack = PubAck.read(stored.payload()).orElseThrow();
    assertEquals(7, ack.sequence());
    assertTrue(ack.isDuplicate() && ack.isFrom("S", "hub") && ack.isFrom("S", ""));
    assertFalse(ack.asOriginal().isDuplicate());
    assertTrue(acks.confirms(stored));
    assertFalse(new StreamAcks("S", "").confirms(stored));

    Message full = reply("{'error':{'code':503,'err_code':10077},'stream':'S','seq':0}");
    assertTrue(acks.refuses(full));
    assertFalse(acks.confirms(full));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{'type':'io.nats.jetstream.api.v1.stream_list_response'}",
        "{'total':0, 'type': 'io.nats.jetstream.api.v1.stream_list_response'}",
        "{'type':'','error':{'code':503,'err_code':10039}}",
        "{'error':{'code':400,'err_code':19002}}"
      })
  void recognizesResponses(String payload) {
    assertTrue(ApiResponse.isIn(reply(payload)));
  }

  @Test
  void tellsWhatMayPass() {
    assertTrue(new ApiError(503, ApiError.UNAVAILABLE, "").isTemporary());
    assertTrue(new ApiError(400, ApiError.NO_PEERS, "peer offline").isTemporary());
    assertFalse(new ApiError(400, ApiError.NO_PEERS, "tags not matched").isTemporary());
    assertFalse(new ApiError(503, 10077, "maximum messages exceeded").isTemporary());
    assertTrue(Leadership.isLeaderless(json("{'cluster':{'name':'c'}}")));
    assertFalse(Leadership.isLeaderless(json("{'cluster':{'name':'c','leader':'a'}}")));
    assertFalse(Leadership.isLeaderless(json("{}")));
  }

  @Test
  void readsAStoredMessageWithoutHeaders() {
    Stored stored = Stored.in(json("{'message':{'subject':'a','seq':3,'data':'aGk='}}"));
    assertEquals(3, stored.sequence());
    assertEquals(0, stored.headers().length);
    assertEquals("hi", new String(stored.message().payload(), UTF_8));
  }

  @Test
  void endsEachRequestWithItsResponseOrAFailure() {
    byte[] none = {};
    try (NatsServer server = NatsServer.builder().withoutListener().build().start();
        InternalClient other = server.client()) {
      List<String> inboxes = new ArrayList<>();
      other.subscribe("$JS.API.ASKED", null, request -> inboxes.add(request.reply()));
      ApiClient api = new ApiClient(server.client());
      CompletableFuture<byte[]> answered = api.request("ASKED", none);
      CompletableFuture<byte[]> unheard = api.request("ASKED", none);
      CompletableFuture<byte[]> late = api.request("ASKED", none);
      inboxes.forEach(inbox -> other.publish(inbox, none));
      byte[] response = reply("{'type':'io.nats.jetstream.api.v1.x'}").payload();
      other.publish(inboxes.get(0), response);
      other.publish(Message.of(inboxes.get(1), null, "NATS/1.0 503\r\n\r\n".getBytes(UTF_8), none));
      assertInstanceOf(NoRespondersException.class, failure(api.request("OTHER", none)));
      api.close();
      assertArrayEquals(response, answered.join());
      assertInstanceOf(NoRespondersException.class, failure(unheard));
      assertInstanceOf(TimeoutException.class, failure(late));
    }
  }

  private static Throwable failure(CompletableFuture<byte[]> response) {
    return assertThrows(CompletionException.class, () -> response.getNow(new byte[0])).getCause();
  }
}
