package io.natrium.shared.jetstream;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What the reply subject of a delivery says.
 *
 * @param time when the message was stored, in nanoseconds since the epoch
 * @param pending the messages that the consumer has yet to deliver
 */
public record AckSubject(
    long deliveries, long streamSequence, long consumerSequence, long time, long pending) {
  /** The longer form has a domain and an account before the stream and the consumer. */
  private static final Pattern FORMS =
      Pattern.compile(
          "\\$JS\\.ACK(?:\\.[^.]+\\.[^.]+){1,2}\\.(\\d{1,18})\\.(\\d{1,18})\\.(\\d{1,18})\\.([0-8]?\\d{1,18})\\.(\\d{1,18})(?:\\..*)?$");

  /** Reads a subject, which may have a gateway's prefix; empty if it is not that of a delivery. */
  public static Optional<AckSubject> read(String reply) {
    Matcher ack = FORMS.matcher(reply);
    return ack.find()
        ? Optional.of(
            new AckSubject(
                Long.parseLong(ack.group(1)),
                Long.parseLong(ack.group(2)),
                Long.parseLong(ack.group(3)),
                Long.parseLong(ack.group(4)),
                Long.parseLong(ack.group(5))))
        : Optional.empty();
  }
}
