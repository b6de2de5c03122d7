package io.natrium.mqtt.stream;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.shared.jetstream.StreamAcks;
import io.natrium.spi.session.Message;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;

/**
 * The domain of the JetStream that keeps the state of an account. A hub and its leaf nodes may each
 * have one, and then the streams of all of them answer a publish. Immutable.
 */
public final class Domain {
  private static final byte[] FIELD = "\"domain\":\"".getBytes(UTF_8);

  private final String name;
  private final byte[] value;
  private final Map<String, StreamAcks> acks = new HashMap<>();

  /** Makes the domain of a name, which is empty for none. */
  Domain(String name) {
    this.name = name;
    this.value = (name + '"').getBytes(UTF_8);
    MqttStreams.ALL.forEach(stream -> acks.put(stream, new StreamAcks(stream, name)));
    acks.put(RejectedPublishes.STREAM, new StreamAcks(RejectedPublishes.STREAM, name));
  }

  /** Empty for none. */
  String name() {
    return name;
  }

  /** The name and a dot, to stand in a subject; empty without a name. */
  public String token() {
    return name.isEmpty() ? "" : name + '.';
  }

  /** The PubAcks of one of MQTT's streams in this domain. */
  StreamAcks acksOf(String stream) {
    return acks.get(stream);
  }

  /** Whether an advisory comes from this domain. */
  public boolean isSenderOf(Message json) {
    int end = json.payloadOffset() + json.payloadLength();
    byte[] bytes = json.buffer();
    for (int at = json.payloadOffset(); at < end; at++) {
      if (bytes[at] == '"' && has(FIELD, bytes, at, end)) {
        return has(value, bytes, at + FIELD.length, end);
      }
    }
    return name.isEmpty();
  }

  private static boolean has(byte[] part, byte[] bytes, int at, int end) {
    return Arrays.equals(bytes, at, Math.min(end, at + part.length), part, 0, part.length);
  }
}
