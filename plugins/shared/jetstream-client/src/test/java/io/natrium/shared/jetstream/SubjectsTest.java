package io.natrium.shared.jetstream;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.natrium.spi.json.JsonObject;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SubjectsTest {

  @Test
  void shouldKeepTheMarkInAnotherAcknowledgement() {
    byte[] reply = "$JS.ACK.S.C.002.10.07.0001700.00".getBytes(UTF_8);
    StoredPlace place = new StoredPlace();
    assertTrue(place.read(reply, 0, reply.length));
    assertEquals("001.9.06.0000.00", place.ackSuffix(9, 6));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "$JS.ACK.S.C.%s",
        "$JS.ACK.7.8.%s",
        "$JS.ACK._.hash.7.8.%s",
        "$JS.ACK.hub.hash.S.C.%s.more",
        "_GR_.a.b.$JS.ACK.S.C.%s"
      })
  void readsEachFormOfAnAckSubject(String form) {
    assertEquals(
        Optional.of(new AckSubject(1, 2, 3, Long.MAX_VALUE, 5)),
        AckSubject.read(form.formatted("1.2.3." + Long.MAX_VALUE + ".5")));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "$JS.ACK.",
        "$JS.FC.S.C.1.2.3.4.5",
        "$JS.ACK.S.C.1.2.3.4",
        "$JS.ACK.S.C.1.x.3.4.5",
        "$JS.ACK.S.C.1.2.3.9223372036854775808.5"
      })
  void refusesOtherReplySubjects(String subject) {
    assertEquals(Optional.empty(), AckSubject.read(subject));
  }

  @Test
  void findsTheApiOfADomainOrOrigin() {
    ApiPrefix hub = ApiPrefix.ofDomain("hub");
    assertEquals("$JS.API.INFO", ApiPrefix.ofDomain("").subject("INFO"));
    assertEquals("$KV.B.k", ApiPrefix.of("").forKey("$KV.B.k"));
    assertEquals("$JS.hub.API.$KV.B.k", hub.forKey("$KV.B.k"));
    assertEquals(hub, hub.ofOrigin(new JsonObject(Map.of())));
    assertEquals(
        hub,
        ApiPrefix.LOCAL.ofOrigin(
            new JsonObject(Map.of("external", Map.of("api", "$JS.hub.API.")))));
  }
}
