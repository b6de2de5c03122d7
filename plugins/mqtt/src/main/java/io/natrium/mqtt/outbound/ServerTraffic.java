package io.natrium.mqtt.outbound;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.natrium.spi.session.Message;
import java.util.Arrays;

/** Recognizes the messages that a filter such as {@code #} matches only by accident. Stateless. */
final class ServerTraffic {

  private static final byte[] ACK = "$JS.ACK.".getBytes(US_ASCII);
  private static final byte[] INBOX = "_INBOX.natrium.".getBytes(US_ASCII);

  private ServerTraffic() {}

  /**
   * Whether it is an answer to the server, or a delivery of a consumer. The latter shows the
   * subject on which subscribers have had it before.
   */
  static boolean includes(Message message) {
    return startsWith(message.buffer(), message.replyOffset(), message.replyLength(), ACK)
        || startsWith(message.buffer(), message.subjectOffset(), message.subjectLength(), INBOX);
  }

  private static boolean startsWith(byte[] bytes, int offset, int length, byte[] prefix) {
    return length > prefix.length
        && Arrays.equals(bytes, offset, offset + prefix.length, prefix, 0, prefix.length);
  }
}
