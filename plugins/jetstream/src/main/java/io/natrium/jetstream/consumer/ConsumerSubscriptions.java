package io.natrium.jetstream.consumer;

import io.natrium.jetstream.config.ApiError;
import io.natrium.jetstream.ingest.Receiver;
import io.natrium.jetstream.shard.Shard;
import io.natrium.spi.session.InternalClient;
import io.natrium.spi.session.Message;
import io.natrium.spi.session.Subscription;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * Subscribes to what clients send to the consumers of a stream, from its first consumer on. Owned
 * by the shard's thread.
 */
final class ConsumerSubscriptions {

  private final Shard shard;
  private final AccountOutlet outlet;
  private final long number;
  private final String stream;
  private final ConsumerTraffic traffic;
  private final Supplier<AckForm> form;
  private final List<Subscription> subscriptions = new ArrayList<>();
  private boolean isAllowed = true;

  /** The subscription to pull requests during a transfer of leadership, else null. */
  private Subscription parking;

  ConsumerSubscriptions(
      Shard shard,
      AccountOutlet outlet,
      long number,
      String stream,
      ConsumerTraffic traffic,
      Supplier<AckForm> form) {
    this.shard = shard;
    this.outlet = outlet;
    this.number = number;
    this.stream = stream;
    this.traffic = traffic;
    this.form = form;
  }

  /** Subscribes, unless it has. */
  void open() {
    if (isAllowed && subscriptions.isEmpty()) {
      if (parking == null) {
        subscribe("$JS.API.CONSUMER.MSG.NEXT." + stream + ".*", traffic::request);
      } else {
        subscriptions.add(parking);
        parking = null;
      }
      // Gateways know the streams of their own domain by the long form.
      subscribe("$JS.ACK." + outlet.origin() + stream + ".>", traffic::acknowledge);
      subscribe("$JS.FC." + outlet.origin() + stream + ".>", traffic::flowControl);
      subscribe("$JS.ACK." + stream + ".>", unlessAmbiguous(traffic::acknowledge));
      subscribe("$JS.FC." + stream + ".>", unlessAmbiguous(traffic::flowControl));
    }
  }

  private Receiver unlessAmbiguous(Receiver next) {
    return (message, now) -> {
      if (form.get() != AckForm.LONG_ONLY) {
        next.receive(message, now);
      }
    };
  }

  private void subscribe(String subject, Receiver receiver) {
    InternalClient client = outlet.outbox().client();
    subscriptions.add(
        client.subscribe(subject, null, shard.sink(number, new Answered(receiver, traffic))));
  }

  /** Answers what the consumers never get to see. */
  private record Answered(Receiver next, ConsumerTraffic traffic) implements Receiver {

    @Override
    public void receive(Message message, long now) {
      next.receive(message, now);
    }

    @Override
    public void refuse(Message message) {
      traffic.nobody(message);
    }

    @Override
    public void fail(Message message, ApiError error) {
      traffic.nobody(message);
    }
  }

  /** Sets whether it may subscribe; only the leader of a replicated stream does. */
  void allow(boolean newAllowed) {
    isAllowed = newAllowed;
    if (!isAllowed) {
      close();
    }
  }

  /**
   * Lets pull requests wait until {@link #redirect}, also after {@link #close}. A client that pulls
   * between two leaders would get "no responders", and pull again only after missed heartbeats.
   */
  void park() {
    if (!subscriptions.isEmpty()) {
      parking = subscriptions.remove(0); // the first one is that of the pull requests
      traffic.park();
    }
  }

  /** Ends {@link #park}, and has the clients pull again. */
  void redirect() {
    if (parking != null) {
      outlet.outbox().client().drain(parking);
      parking = null;
    }
    traffic.redirect();
  }

  void close() {
    for (int i = subscriptions.size() - 1; i >= 0; i--) { // the long forms outlast the short ones
      outlet.outbox().client().drain(subscriptions.get(i));
    }
    subscriptions.clear();
  }
}
