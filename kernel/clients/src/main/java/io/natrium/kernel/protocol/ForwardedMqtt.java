package io.natrium.kernel.protocol;

import static io.natrium.kernel.subject.WellKnownSubjects.MQTT;
import static java.nio.charset.StandardCharsets.US_ASCII;

import io.natrium.spi.session.Message;
import java.util.Arrays;

/**
 * Renames the header {@code Nmqtt-Pub} to {@code Nmqtt-Fwd} when a NATS client passes a message on.
 * The header promises that the message is stored for MQTT sessions, which therefore ignore the live
 * one. Only the publisher's server can tell that the promise is false. Stateless.
 */
final class ForwardedMqtt {

  private static final byte[] PUBLISHED = "NATS/1.0\r\nNmqtt-Pub:".getBytes(US_ASCII);
  private static final byte[] FORWARDED = "NATS/1.0\r\nNmqtt-Fwd:".getBytes(US_ASCII);

  private ForwardedMqtt() {}

  /** Changes messages of one form in place; the stride is the distance from each to the next. */
  static void mark(Message first, int times, int stride) {
    if (first.headerLength() <= PUBLISHED.length) {
      return;
    }
    byte[] buffer = first.buffer();
    for (int i = 0, at = first.headerOffset(); i < times; i++, at += stride) {
      if (has(buffer, at, PUBLISHED) && !has(buffer, first.subjectOffset(), MQTT)) {
        System.arraycopy(FORWARDED, 0, buffer, at, FORWARDED.length);
      }
    }
  }

  private static boolean has(byte[] buffer, int at, byte[] part) {
    return Arrays.equals(
        buffer, at, Math.min(buffer.length, at + part.length), part, 0, part.length);
  }
}
