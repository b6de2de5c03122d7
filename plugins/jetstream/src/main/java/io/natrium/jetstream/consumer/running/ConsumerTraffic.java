package io.natrium.jetstream.consumer.running;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.jetstream.config.ApiException;
import io.natrium.jetstream.config.Reads;
import io.natrium.jetstream.config.Versions;
import io.natrium.jetstream.consumer.protocol.Acknowledgement;
import io.natrium.jetstream.consumer.protocol.ConsumerAddress;
import io.natrium.jetstream.consumer.protocol.Outlet;
import io.natrium.jetstream.consumer.protocol.Status;
import io.natrium.jetstream.ingest.Requester;
import io.natrium.spi.account.ReadLimit;
import io.natrium.spi.session.HeaderBlock;
import io.natrium.spi.session.Message;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What clients send to the consumers of a stream: requests for messages, acknowledgements, answers
 * to flow control. Owned by the stream's thread.
 */
public final class ConsumerTraffic {

  /** With so many parked pull requests, further ones get "no responders". */
  private static final int MOST_PARKED = 4096;

  private final StreamConsumers consumers;
  private final Outlet outlet;
  private final ConsumerAddress address;

  /** The reply subjects of pull requests during a transfer of leadership, else null. */
  private @Nullable List<byte[]> parked;

  /** The address is that of the shard, since it keeps the last message that it has read. */
  public ConsumerTraffic(StreamConsumers consumers, Outlet outlet, ConsumerAddress address) {
    this.address = address;
    this.consumers = consumers;
    this.outlet = outlet;
  }

  /** Takes a message to {@code $JS.ACK}, borrowed for the call. */
  public void acknowledge(Message message, long now) {
    ScheduledConsumer to =
        address.acknowledgement(message) ? consumers.find(address.consumer()) : null;
    if (to == null || !to.consumer().expectsAcks() || !to.consumer().hasDelivered(address)) {
      nobody(message);
      return;
    }
    Acknowledgement what = Acknowledgement.of(message);
    String argument = what.argument(message);
    long sequence = address.sequence();
    boolean known =
        to.consumer()
            .acknowledge(what, argument, sequence, address.number(), address.deliveries(), now);
    if (message.replyLength() > 0) {
      if (what == Acknowledgement.NEXT) {
        pull(to, message, argument, now);
      } else if (known) {
        to.confirm(reply(message));
      } else { // such as a delivery from before a reset
        Status.send(outlet, reply(message), Status.NOT_CONFIRMED);
      }
    }
    to.onMessage(now);
  }

  /** Takes a request for messages, borrowed for the call. */
  public void request(Message message, long now) {
    ScheduledConsumer to = address.request(message) ? consumers.find(address.consumer()) : null;
    if (parked != null && parked.size() < MOST_PARKED && message.replyLength() > 0) {
      parked.add(reply(message));
    } else if (to == null) {
      nobody(message);
    } else if (message.replyLength() > 0) {
      if (!Versions.suffice(HeaderBlock.of(message))) {
        Status.send(outlet, reply(message), "412 Required Api Level");
        return;
      }
      String body =
          new String(message.buffer(), message.payloadOffset(), message.payloadLength(), UTF_8);
      pull(to, message, body, now);
      to.onMessage(now);
    }
  }

  private void pull(ScheduledConsumer from, Message request, String body, long now) {
    ReadLimit limit =
        request.headerLength() == 0 ? null : ReadLimit.in(HeaderBlock.of(request)).orElse(null);
    if (limit != null) {
      Reads reads = new Reads(limit);
      try {
        reads.require(from.config(), consumers.host().config());
      } catch (ApiException refusal) {
        Status.send(outlet, reply(request), Reads.status(refusal));
        return;
      }
      limit = reads.coversFilters(from.config()) ? null : limit;
    }
    from.consumer().pull(reply(request), Requester.of(request), limit, body, now);
  }

  /** Takes the waiting pull requests from the consumers, and keeps new ones with them. */
  public void park() {
    parked = new ArrayList<>();
    for (ScheduledConsumer each : consumers.all()) {
      if (each.consumer().requests() != null) {
        each.consumer().requests().drain(parked::add);
        consumers
            .host()
            .onChanged(each, consumers.host().latest()); // else the successor would answer them too
      }
    }
  }

  /** Ends the parked requests. */
  public void redirect() {
    List<byte[]> replies = parked == null ? List.of() : parked;
    parked = null;
    replies.forEach(reply -> Status.send(outlet, reply, Status.LEADERSHIP_CHANGE));
  }

  /** Takes an answer to flow control, borrowed for the call. */
  public void flowControl(Message message, long now) {
    ScheduledConsumer to = address.flowControl(message) ? consumers.find(address.consumer()) : null;
    if (to == null || !to.config().flowControl()) {
      nobody(message);
      return;
    }
    String headers = HeaderBlock.of(message);
    long number = number(HeaderBlock.value(headers, "Nats-Last-Consumer"));
    long sequence = number(HeaderBlock.value(headers, "Nats-Last-Stream"));
    to.consumer().flowed(message.subject(), number, sequence, now);
    to.onMessage(now);
  }

  private static long number(String text) {
    return text != null && text.matches("[0-9]{1,18}") ? Long.parseLong(text) : 0;
  }

  private static byte[] reply(Message message) {
    int from = message.replyOffset();
    return Arrays.copyOfRange(message.buffer(), from, from + message.replyLength());
  }

  /** Answers as a server does where nobody is subscribed. */
  public void nobody(Message message) {
    if (message.replyLength() > 0) {
      outlet.answerNoResponders(message);
    }
  }
}
