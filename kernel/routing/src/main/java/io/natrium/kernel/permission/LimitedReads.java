package io.natrium.kernel.permission;

import static io.natrium.kernel.subject.WellKnownSubjects.JS;
import static io.natrium.kernel.subject.WellKnownSubjects.JS_ACK;
import static io.natrium.kernel.subject.WellKnownSubjects.JS_API_OF_ANY_DOMAIN;
import static io.natrium.kernel.subject.WellKnownSubjects.JS_MIRROR;
import static io.natrium.kernel.subject.WellKnownSubjects.JS_SOURCE;
import static io.natrium.kernel.subject.WellKnownSubjects.MQTT;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.spi.account.ReadLimit;
import io.natrium.spi.session.HeaderBlock;
import io.natrium.spi.session.Message;
import java.util.Arrays;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Applies a {@link ReadLimit} to a message where it enters an account. The kernel does this, not
 * JetStream, because the stream may be at another server while this one has no such plugin.
 * Allocates only for requests to JetStream. Thread: any.
 */
public final class LimitedReads {

  private static final byte[] GATEWAY_REPLY = "_GR_.".getBytes(US_ASCII);
  private static final byte[] NEXT = "+NXT".getBytes(US_ASCII);
  private static final byte[] INCREMENT = "Nats-Incr".getBytes(US_ASCII);
  private static final byte[] BATCH = "Nats-Batch-Id".getBytes(US_ASCII);
  private static final byte[] SCHEDULE_SOURCE = "Nats-Schedule-Source".getBytes(US_ASCII);

  private static final byte[] API = ".API.".getBytes(US_ASCII);

  /** The requests that may read. An import's prefix for a bucket may lie within the API too. */
  private static final Pattern READING = Pattern.compile("\\.(STREAM|CONSUMER|DIRECT|STANDBY)\\.");

  private static final Pattern SOURCE_HEADER =
      Pattern.compile("Nats-Schedule-Source[ \t]*:[ \t]*(.*?)(\r\n|\\z)", Pattern.DOTALL);

  private static final Pattern BLANK = Pattern.compile("[\\p{Cntrl} ]");

  private LimitedReads() {}

  /**
   * The message to route in place of one that a limited publisher has sent: itself if it reads
   * nothing, null if it must not be routed.
   */
  public static Message apply(ReadLimit limit, Message message, int maxPayload) {
    byte[] bytes = message.buffer();
    int subject = message.subjectOffset();
    int length = message.subjectLength();
    // The server would make these requests itself: the answer to a message, and an MQTT will.
    if (!limit.isDenyOnly()
        && (isApi(bytes, message.replyOffset(), message.replyLength())
            || names(bytes, subject, length, MQTT))) {
      return null;
    }
    if ((isApi(bytes, subject, length)
            && (!limit.isDenyOnly() || READING.matcher(message.subject()).find()))
        || (names(bytes, subject, length, JS_ACK)
            && begins(bytes, message.payloadOffset(), message.payloadLength(), NEXT))) {
      return with(message, limit.addTo(HeaderBlock.of(message)).getBytes(ISO_8859_1), maxPayload);
    }
    boolean isCopy =
        begins(bytes, subject, length, JS_SOURCE) || begins(bytes, subject, length, JS_MIRROR);
    String unreadable = message.headerLength() == 0 || isCopy ? null : unreadable(limit, message);
    if (unreadable == null) {
      return message;
    }
    if (message.replyLength() == 0 || isDelivery(message)) {
      return null; // nobody would hear the error
    }
    String name = ReadLimit.REFUSED + unreadable.replaceAll("\\p{Cntrl}", "?");
    return with(message, HeaderBlock.with("", "Nats-Expected-Stream", name), maxPayload);
  }

  /** Whether a subject is that of a request to JetStream, in any domain. */
  private static boolean isApi(byte[] bytes, int offset, int length) {
    return names(bytes, offset, length, JS)
        && !begins(bytes, offset, length, JS_ACK)
        && contains(bytes, offset, length, API)
        && JS_API_OF_ANY_DOMAIN.matcher(new String(bytes, offset, length, ISO_8859_1)).find();
  }

  private static boolean isDelivery(Message message) {
    return names(message.buffer(), message.replyOffset(), message.replyLength(), JS_ACK);
  }

  /** Whether a delivery has a denied subject behind an {@code @} of its reply subject. */
  private static boolean showsDenied(ReadLimit limit, Message delivery) {
    byte[] bytes = delivery.buffer();
    int end = delivery.replyOffset() + delivery.replyLength();
    for (int at = delivery.replyOffset(); at < end - 1; at++) {
      if (bytes[at] == '@' && !limit.allows(bytes, at + 1, end - at - 1)) {
        return true;
      }
    }
    return false;
  }

  /** A subject beyond the limit that the headers of a publish would read, or null. */
  private static String unreadable(ReadLimit limit, Message message) {
    byte[] bytes = message.buffer();
    int headers = message.headerOffset();
    // The PubAck of a counter, or of its batch, has its value. A delivery is stored under the
    // subject that it shows.
    if (contains(bytes, headers, message.headerLength(), INCREMENT)
        && (message.replyLength() > 0 || contains(bytes, headers, message.headerLength(), BATCH))
        && ((isDelivery(message) && (!limit.isDenyOnly() || showsDenied(limit, message)))
            || !limit.allows(bytes, message.subjectOffset(), message.subjectLength()))) {
      return message.subject();
    }
    if (contains(bytes, headers, message.headerLength(), SCHEDULE_SOURCE)) {
      Matcher sources =
          SOURCE_HEADER.matcher(new String(bytes, headers, message.headerLength(), UTF_8));
      while (sources.find()) {
        // Readers of headers differ in the blanks that they take off.
        String source = sources.group(1);
        if (!source.isEmpty() && (BLANK.matcher(source).find() || !limit.covers(source))) {
          return source;
        }
      }
    }
    return null;
  }

  /** Null if the message has become too long: another server would close its link at it. */
  private static Message with(Message message, byte[] headers, int maxPayload) {
    return (long) headers.length + message.payloadLength() > maxPayload
        ? null
        : Message.of(message.subject(), message.reply(), headers, message.payload());
  }

  /** Whether a subject has a prefix, also behind those of gateways, which servers take off. */
  private static boolean names(byte[] bytes, int offset, int length, byte[] prefix) {
    return begins(bytes, offset, length, prefix)
        || (begins(bytes, offset, length, GATEWAY_REPLY)
            && contains(bytes, offset, length, prefix));
  }

  private static boolean contains(byte[] bytes, int offset, int length, byte[] part) {
    for (int at = 0; at < length; at++) {
      if (begins(bytes, offset + at, length - at, part)) {
        return true;
      }
    }
    return false;
  }

  private static boolean begins(byte[] bytes, int offset, int length, byte[] start) {
    return length >= start.length
        && bytes[offset] == start[0]
        && Arrays.equals(bytes, offset, offset + start.length, start, 0, start.length);
  }
}
