package io.natrium.shared.jetstream;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.spi.json.JsonOut;
import io.natrium.spi.session.Message;
import java.util.Arrays;

/** Picks the PubAcks of one stream from the replies to publishes. Immutable. */
public final class StreamAcks {
  private static final byte[] ERROR = "{\"error\":{".getBytes(UTF_8);

  private final String stream;
  private final byte[] start;

  /** An empty domain means a JetStream that has none. */
  public StreamAcks(String stream, String domain) {
    this.stream = stream;
    byte[] whole =
        new JsonOut()
            .beginObject()
            .name("stream")
            .value(stream)
            .optional("domain", domain)
            .name("seq")
            .value(0)
            .endObject()
            .bytes();
    start = Arrays.copyOf(whole, whole.length - "0}".length());
  }

  /** Whether the stream says that it has the message. Allocates nothing. */
  public boolean confirms(Message reply) {
    return startsWith(reply, start);
  }

  /** Whether a stream of this name refuses the message. Errors do not name their domain. */
  public boolean refuses(Message reply) {
    return startsWith(reply, ERROR)
        && PubAck.read(reply.payload()).filter(ack -> ack.isFrom(stream, "")).isPresent();
  }

  /** Some versions of nats-server write a space between the fields. */
  private static boolean startsWith(Message reply, byte[] wanted) {
    byte[] bytes = reply.buffer();
    int end = reply.payloadOffset() + reply.payloadLength();
    int matched = 0;
    for (int at = reply.payloadOffset(); at < end && matched < wanted.length; at++) {
      if (bytes[at] == wanted[matched]) {
        matched++;
      } else if (bytes[at] != ' ') {
        return false;
      }
    }
    return matched == wanted.length;
  }
}
