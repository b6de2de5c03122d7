package io.natrium.jetstream.consumer;

import io.natrium.jetstream.config.ApiError;
import io.natrium.jetstream.consumer.running.ConsumerTraffic;
import io.natrium.jetstream.ingest.Receiver;
import io.natrium.jetstream.shard.Junction;
import io.natrium.jetstream.shard.Shard;
import io.natrium.spi.session.LastingSink;
import io.natrium.spi.session.Message;
import io.natrium.spi.session.MessageSink;
import io.natrium.spi.session.Subscription;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * Subscribes to what clients send to the consumers of a stream, from its first consumer on. Owned
 * by the shard's thread.
 */
final class ConsumerSubscriptions {

  private enum Role {
    SERVING,
    FOLLOWING,
    /** It has lost the lead without a transfer, so its successor may have the same acks. */
    DEPOSED
  }

  private final Shard shard;
  private final AccountOutlet outlet;
  private final long number;
  private final String stream;
  private final ConsumerTraffic traffic;
  private final List<Subscription> subscriptions = new ArrayList<>();
  private Role role = Role.SERVING;

  /** The subscriptions that outlast the leadership, for the sake of the {@link #relay}. */
  private final List<Subscription> relayed = new ArrayList<>();

  /** Takes acknowledgements to the next leader; null unless this one has handed over. */
  private Predicate<Message> relay;

  /** The subscription to pull requests during a transfer of leadership, else null. */
  private Subscription parking;

  ConsumerSubscriptions(
      Shard shard, AccountOutlet outlet, long number, String stream, ConsumerTraffic traffic) {
    this.shard = shard;
    this.outlet = outlet;
    this.number = number;
    this.stream = stream;
    this.traffic = traffic;
  }

  /** Subscribes, unless it has. */
  void open() {
    if (role == Role.SERVING && subscriptions.isEmpty()) {
      if (parking == null) {
        subscribe("$JS.API.CONSUMER.MSG.NEXT." + stream + ".*", sink(traffic::request));
      } else {
        subscriptions.add(parking);
        parking = null;
      }
      MessageSink acks =
          shard.queues().junction(number).connect(Junction.Kind.ACK, sink(this::acknowledge));
      MessageSink flowControl = sink(traffic::flowControl);
      subscribe("$JS.ACK." + outlet.origin() + stream + ".>", acks);
      subscribe("$JS.FC." + outlet.origin() + stream + ".>", flowControl);
      subscribe("$JS.ACK." + stream + ".>", acks);
      subscribe("$JS.FC." + stream + ".>", flowControl);
    }
  }

  private void subscribe(String subject, MessageSink sink) {
    subscriptions.add(outlet.outbox().client().subscribe(subject, null, new LastingSink(sink)));
  }

  private MessageSink sink(Receiver receiver) {
    return shard.sink(number, new Answered(receiver, traffic));
  }

  private void acknowledge(Message ack, long now) {
    if (role != Role.DEPOSED && (relay == null || !relay.test(ack))) {
      traffic.acknowledge(ack, now);
    }
  }

  /** Keeps all subscriptions but that of the pull requests until {@link #endRelay}. */
  void relay(Predicate<Message> toSuccessor) {
    relay = toSuccessor;
    while (subscriptions.size() > 1) {
      relayed.add(subscriptions.remove(1));
    }
  }

  void endRelay() {
    drain(relayed);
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
  void allow(boolean isAllowed) {
    role = isAllowed ? Role.SERVING : Role.FOLLOWING;
    if (isAllowed) {
      relay = null;
    } else {
      close();
    }
  }

  /** Leaves the acks that still arrive unanswered, until the next {@link #allow}. */
  void deposed() {
    role = Role.DEPOSED;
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
    drain(subscriptions);
  }

  private void drain(List<Subscription> all) {
    for (int i = all.size() - 1; i >= 0; i--) { // the long forms outlast the short ones
      outlet.outbox().client().drain(all.get(i));
    }
    all.clear();
  }
}
