package io.natrium.monitoring;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.HashMap;
import java.util.Map;

/**
 * What a request is answered with.
 *
 * @param status HTTP status
 * @param headers beside those that every answer has
 * @param body what follows them
 */
record Answer(int status, Map<String, String> headers, byte[] body) {

  private static final String TYPE = "Content-Type";

  /** The connection becomes one of a client. */
  static final Answer UPGRADE = new Answer(101, Map.of(), new byte[0]);

  static Answer text(int status, String text) {
    return of(status, "text/plain; charset=utf-8", text.getBytes(UTF_8));
  }

  static Answer of(int status, String type, byte[] body) {
    return new Answer(status, Map.of(TYPE, type), body);
  }

  static Answer document(int status, String json) {
    return of(status, "application/json", json.getBytes(UTF_8));
  }

  Answer with(String header, String value) {
    Map<String, String> more = new HashMap<>(headers);
    more.put(header, value);
    return new Answer(status, more, body);
  }
}
