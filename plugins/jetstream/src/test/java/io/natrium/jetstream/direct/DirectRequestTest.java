package io.natrium.jetstream.direct;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.natrium.spi.session.Message;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DirectRequestTest {

  @ParameterizedTest
  @ValueSource(longs = {1, 90, 999_999_999_999_999_999L})
  void shouldReadASequenceWithoutAParser(long sequence) {
    assertEquals(sequence, sequenceAlone("{\"seq\":" + sequence + "}"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "{\"seq\":}",
        "{\"seq\":01}",
        "{\"seq\":-1}",
        "{\"seq\":12",
        "{\"set\":1}",
        "{\"seq\":1,\"batch\":2}",
        "{\"seq\":18446744073709551617}"
      })
  void shouldLeaveEverythingElseToTheParser(String body) {
    assertEquals(0, sequenceAlone(body));
  }

  private static long sequenceAlone(String body) {
    return DirectRequest.sequenceAlone(Message.of("a", null, null, body.getBytes(UTF_8)));
  }
}
