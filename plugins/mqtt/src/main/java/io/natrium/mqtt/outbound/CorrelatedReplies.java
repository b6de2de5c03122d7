package io.natrium.mqtt.outbound;

import io.natrium.mqtt.account.Encoders;
import io.natrium.mqtt.client.MqttClient;
import io.natrium.mqtt.message.MessageOrigin;
import io.natrium.mqtt.session.Matched;
import io.natrium.mqtt.session.SessionFilters;
import io.natrium.spi.session.HeaderBlock;
import io.natrium.spi.session.Message;
import io.natrium.spi.session.MessageSink;
import io.natrium.spi.session.Subscription;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.UUID;

/**
 * Lets NATS services answer requests that have correlation data. A service knows only the reply
 * subject, so the reply subject is an inbox that ends with the data. The client gets the answer on
 * its response topic. Owned by the loop; answers come on any thread.
 */
final class CorrelatedReplies {
  /** Response topics with an inbox; the one that was used longest ago gives way. */
  private static final int MOST_TOPICS = 64;

  private static final int LONGEST_DATA = 1024;

  private final MqttClient client;
  private final Deliveries deliveries;
  private final SessionFilters filters;
  private final Matched matched = new Matched();
  private final Map<String, Inbox> byResponse = new LinkedHashMap<>(2, 1, true);

  private record Inbox(String prefix, Subscription subscription) {}

  CorrelatedReplies(MqttClient client, Deliveries deliveries, SessionFilters filters) {
    this.client = client;
    this.deliveries = deliveries;
    this.filters = filters;
  }

  /** Gives a request an inbox, if the client itself is subscribed to the response topic. */
  Message correlate(Message request) {
    String data = HeaderBlock.value(HeaderBlock.of(request), MessageOrigin.CORRELATION);
    if (data.isEmpty()
        || data.length() > LONGEST_DATA
        || !receives(request.buffer(), request.replyOffset(), request.replyLength(), matched)) {
      return request;
    }
    Inbox inbox = byResponse.computeIfAbsent(request.reply(), this::open);
    if (byResponse.size() > MOST_TOPICS) {
      close(byResponse.remove(byResponse.keySet().iterator().next()));
    }
    return Message.of(
        request.subject(), inbox.prefix() + data, request.headers(), request.payload());
  }

  private boolean receives(byte[] bytes, int offset, int length, Matched into) {
    filters.match(bytes, offset, length, false, Long.MAX_VALUE, into);
    return into.strongest() != null && client.rights().mayReceive(bytes, offset, length);
  }

  private Inbox open(String response) {
    String prefix = "_INBOX." + UUID.randomUUID() + '.';
    MessageSink sink =
        answer -> send(response, answer.subject().substring(prefix.length()), answer);
    return new Inbox(prefix, client.account().client().subscribe(prefix + '*', null, sink));
  }

  private void send(String response, String data, Message answer) {
    byte[] headers = HeaderBlock.with(HeaderBlock.of(answer), MessageOrigin.CORRELATION, data);
    Message shown = answer.copyAs(response, answer.reply(), headers);
    Encoders.Encoder encoder = client.accounts().encoders().mine();
    synchronized (encoder) {
      if (receives(shown.buffer(), shown.subjectOffset(), shown.subjectLength(), encoder.matched())
          && encoder.write(shown, 0, client.version(), 0, 0)) {
        deliveries.send(encoder.packets());
        encoder.release();
      }
    }
    client.wire().flush();
  }

  private void close(Inbox inbox) {
    client.account().client().unsubscribe(inbox.subscription());
  }

  void end() {
    byResponse.values().forEach(this::close);
  }
}
