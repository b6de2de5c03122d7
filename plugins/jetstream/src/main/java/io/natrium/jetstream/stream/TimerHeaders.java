package io.natrium.jetstream.stream;

import io.natrium.jetstream.ingest.PublishHeader;
import io.natrium.jetstream.ingest.PublishHeaders;
import io.natrium.spi.session.Message;
import java.util.function.Predicate;

/**
 * Chooses the messages that expire or fire at a time of their own. A start needs their headers, and
 * those of no other message. Thread: any.
 */
public final class TimerHeaders implements Predicate<Message> {

  private final PublishHeaders headers = new PublishHeaders();

  @Override
  public synchronized boolean test(Message message) {
    headers.read(message);
    boolean hasTimer =
        headers.has(PublishHeader.TTL)
            || headers.has(PublishHeader.SCHEDULE)
            || (headers.has(PublishHeader.MQTT_EXPIRY)
                && message.subject().startsWith("$MQTT.msgs."));
    headers.release();
    return hasTimer;
  }
}
