package io.natrium.mqtt.outbound;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.mqtt.client.MqttClient;
import io.natrium.mqtt.codec.PacketException;
import io.natrium.mqtt.codec.PacketType;
import io.natrium.mqtt.codec.PacketWriter;
import io.natrium.mqtt.codec.ReasonCode;
import io.natrium.mqtt.codec.SubscribePacket;
import io.natrium.mqtt.group.SharedGroups;
import io.natrium.mqtt.retained.RetainedMessages;
import io.natrium.mqtt.session.LastingSession;
import io.natrium.mqtt.session.SessionConsumer;
import io.natrium.mqtt.session.SessionFilters;
import io.natrium.mqtt.session.StoredSession;
import io.natrium.mqtt.session.TopicSubscription;
import io.natrium.mqtt.stream.StreamApi;
import io.natrium.mqtt.stream.StreamException;
import io.natrium.mqtt.time.WallClock;
import io.natrium.mqtt.topic.Topics;
import io.natrium.spi.session.Message;
import io.natrium.spi.wire.Quoted;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What a client is subscribed to, and its answers to the messages. Owned by the loop. */
public final class ClientSubscriptions {
  private static final Logger LOG = LoggerFactory.getLogger(ClientSubscriptions.class);

  private final MqttClient client;
  private final Deliveries deliveries;
  private final SessionFilters filters = new SessionFilters();
  private final Map<String, LiveSubscription> byFilter = new LinkedHashMap<>();

  // Each of these is null for a client that does not need it.
  private final SessionFeed feed;
  private RetainedReplay retained;
  private SharedMessages shares;
  private CorrelatedReplies replies;

  private boolean sawPubrec;

  /** Makes them, without a subscription. */
  public ClientSubscriptions(MqttClient client) {
    this.client = client;
    deliveries = new Deliveries(client);
    feed = client.isLasting() ? new SessionFeed(client, deliveries, filters) : null;
  }

  /** Resumes the subscriptions of a stored session, except those that are not allowed any more. */
  public CompletionStage<?> restore(SessionConsumer.Position position) {
    List<LiveSubscription> opened =
        client.lasting().state().subscriptions().stream()
            .map(this::open)
            .filter(Objects::nonNull)
            .toList();
    return activate(opened, false)
        .thenCombine(
            forGroups(all(), each -> groups().prepare(each, false)), (active, kept) -> null)
        .thenCombine(feed.open(position), (active, fed) -> null);
  }

  /** Takes a SUBSCRIBE. The SUBACK follows when the consumers keep messages for the client. */
  public void subscribe(SubscribePacket packet) throws PacketException {
    List<TopicSubscription> asked = new ArrayList<>();
    for (SubscribePacket.Request request : packet.requests()) {
      asked.add(read(request, packet.subscription()));
    }
    CompletionStage<Long> end = CompletableFuture.completedStage(0L);
    if (feed != null && asked.stream().anyMatch(this::widensConsumer)) {
      client.streams().flush(); // its own publishes come before the subscription
      end = client.lasting().consumer().end();
    }
    // A new member must not inherit the messages of a group whose last session has just ended.
    end = end.thenCombine(forGroups(asked, groups()::endIfEmpty), (last, ended) -> last);
    client.connection().holdUntil(end, last -> subscribe(packet, asked, last));
  }

  private void subscribe(SubscribePacket packet, List<TopicSubscription> asked, long end) {
    byte[] reasons = new byte[packet.requests().size()];
    Map<Integer, LiveSubscription> granted = new LinkedHashMap<>();
    List<TopicSubscription> replayed = new ArrayList<>();
    List<TopicSubscription> added = new ArrayList<>();
    deliveries.hold(); // the router delivers from now on, and retained messages come first
    for (int i = 0; i < reasons.length; i++) {
      TopicSubscription wanted = asked.get(i) == null ? null : begin(asked.get(i), end);
      LiveSubscription opened = wanted == null ? null : open(wanted);
      if (opened == null) {
        reasons[i] =
            refusal(wanted == null ? ReasonCode.TOPIC_FILTER_INVALID : ReasonCode.NOT_AUTHORIZED);
        continue;
      }
      granted.put(i, opened);
      reasons[i] = (byte) wanted.qos();
      if (!byFilter.containsKey(wanted.filter())) {
        added.add(wanted);
      }
      if (wanted.wantsRetained(!byFilter.containsKey(wanted.filter()))) {
        replayed.add(wanted);
      }
    }
    CompletionStage<Boolean> stored =
        activate(granted.values(), true)
            .thenCombine(
                save().thenCompose(saved -> forGroups(added, each -> groups().prepare(each, true))),
                (active, saved) -> true)
            .thenCombine(verifyRetained(replayed), (ready, verified) -> ready);
    client
        .connection()
        .holdUntil(
            StreamApi.unless(StreamException.TOO_MANY_CONSUMERS, stored),
            result -> {
              if (result.isEmpty()) {
                refuseConsumers(granted, reasons);
              }
              answer(PacketType.SUBACK, packet.id(), reasons);
              replayed.forEach(this::replay);
              deliveries.endHold();
            });
  }

  private SharedGroups groups() {
    return client.account().groups();
  }

  /** Does a step for the shared ones among subscriptions, of which invalid ones are null. */
  private static CompletionStage<Void> forGroups(
      List<TopicSubscription> subscriptions,
      Function<TopicSubscription, CompletionStage<Void>> step) {
    return CompletableFuture.allOf(
        subscriptions.stream()
            .filter(each -> each != null && each.isShared())
            .map(each -> step.apply(each).toCompletableFuture())
            .toArray(CompletableFuture<?>[]::new));
  }

  private boolean widensConsumer(TopicSubscription wanted) {
    return wanted != null && wanted.qos() > 0 && !wanted.isShared() && !isKept(wanted);
  }

  private boolean isKept(TopicSubscription wanted) {
    LiveSubscription former = byFilter.get(wanted.filter());
    return former != null && former.hasConsumer();
  }

  /** A subscription that replaces another keeps the messages that wait for it. */
  private TopicSubscription begin(TopicSubscription wanted, long end) {
    if (!isKept(wanted)) {
      return wanted.behind(end);
    }
    TopicSubscription former = byFilter.get(wanted.filter()).subscription();
    return wanted.begun(former.since(), former.after());
  }

  private CompletionStage<?> verifyRetained(List<TopicSubscription> replayed) {
    RetainedMessages messages = client.account().retained();
    return replayed.stream()
            .anyMatch(each -> messages.next(RetainedReplay.filterOf(each), "") != null)
        ? messages.verify()
        : CompletableFuture.completedStage(null);
  }

  /** The subscription that a request asks for, null if its filter is invalid. */
  private TopicSubscription read(SubscribePacket.Request request, int identifier)
      throws PacketException {
    int options =
        request.options()
            | (client.connect().properties().bridge() ? TopicSubscription.OF_BRIDGE : 0);
    TopicSubscription wanted;
    try {
      wanted = TopicSubscription.of(request.filter(), options, identifier, WallClock.millis());
    } catch (PacketException invalid) {
      if (invalid.reason() != ReasonCode.TOPIC_FILTER_INVALID) {
        throw invalid;
      }
      LOG.error(
          "{} - unable to subscribe to {}: {}",
          client.connection().name(),
          Topics.shown(request.filter(), 0, request.filter().length),
          invalid.getMessage());
      return null;
    }

    boolean lowered = wanted.isShared() || client.accounts().options().downgradeQos2();
    return wanted.qos() == 2 && lowered ? wanted.withQos(1) : wanted;
  }

  private byte refusal(int reason) {
    return (byte) (client.version() == 5 ? reason : ReasonCode.UNSPECIFIED_ERROR);
  }

  /** Subscribes in the router, which delivers nothing yet; null if the client may not. */
  private LiveSubscription open(TopicSubscription wanted) {
    LiveSubscription former = byFilter.get(wanted.filter());
    LiveSubscription opened =
        former != null ? former : new LiveSubscription(client, deliveries, filters, wanted);
    try {
      opened.open(wanted);
      return opened;
    } catch (SecurityException denied) {
      opened.close();
      leaveGroup(wanted.filter());
      LOG.error(
          "{} - Subscription Violation - {}",
          client.connection().name(),
          Quoted.of(wanted.filter()));
      return null;
    }
  }

  /** Has subscriptions deliver; completes when their sources are there. */
  private CompletionStage<?> activate(Collection<LiveSubscription> opened, boolean areNew) {
    for (LiveSubscription each : opened) {
      LiveSubscription former = byFilter.put(each.subscription().filter(), each);
      if (former != null && former != each) {
        former.close(); // the packet has the filter twice
      }
    }
    updateFilters();
    List<CompletableFuture<?>> steps = new ArrayList<>();
    for (LiveSubscription each : opened) {
      if (each.hasConsumer() && byFilter.get(each.subscription().filter()) == each) {
        steps.add(each.sourceStreams(areNew).toCompletableFuture());
        if (each.subscription().isShared()) {
          shares = shares == null ? new SharedMessages(client, deliveries) : shares;
          shares.join(each);
        }
      }
    }
    return CompletableFuture.allOf(steps.toArray(CompletableFuture<?>[]::new));
  }

  private void updateFilters() {
    List<TopicSubscription> all = all();
    boolean independent = SessionFilters.areIndependent(all);
    byFilter.values().forEach(each -> each.independent(independent));
    filters.set(all);
  }

  private List<TopicSubscription> all() {
    return byFilter.values().stream().map(LiveSubscription::subscription).toList();
  }

  private CompletionStage<?> save() {
    LastingSession session = client.lasting();
    return session == null
        ? CompletableFuture.completedStage(null)
        : session.save(session.state().with(all()));
  }

  private void refuseConsumers(Map<Integer, LiveSubscription> granted, byte[] reasons) {
    LOG.error(
        "{} - unable to subscribe: maximum consumers limit reached", client.connection().name());
    granted.forEach(
        (index, each) -> {
          if (each.hasConsumer()) {
            remove(each.subscription().filter());
            reasons[index] = refusal(ReasonCode.QUOTA_EXCEEDED);
          }
        });
    updateFilters();
    client.connection().holdUntil(save(), saved -> {});
  }

  private void replay(TopicSubscription subscription) {
    if (byFilter.containsKey(subscription.filter())) {
      retained = retained == null ? new RetainedReplay(client, deliveries) : retained;
      retained.add(subscription);
    }
  }

  /** Takes an UNSUBSCRIBE. */
  public void unsubscribe(SubscribePacket packet) {
    byte[] reasons = new byte[packet.requests().size()];
    List<TopicSubscription> ended = new ArrayList<>();
    for (int i = 0; i < reasons.length; i++) {
      LiveSubscription removed = remove(new String(packet.requests().get(i).filter(), UTF_8));
      if (removed != null) {
        ended.add(removed.subscription());
      } else {
        reasons[i] = ReasonCode.NO_SUBSCRIPTION_EXISTED;
      }
    }
    updateFilters();
    byte[] told = client.version() == 5 ? reasons : new byte[0];
    client
        .connection()
        .holdUntil(
            save().thenCompose(saved -> forGroups(ended, groups()::endIfEmpty)),
            saved -> answer(PacketType.UNSUBACK, packet.id(), told));
  }

  private void leaveGroup(String filter) {
    if (shares != null) {
      shares.leave(filter);
    }
  }

  private LiveSubscription remove(String filter) {
    LiveSubscription removed = byFilter.remove(filter);
    if (removed != null) {
      removed.close();
      leaveGroup(filter);
    }
    if (retained != null) {
      retained.remove(filter);
    }
    return removed;
  }

  private void answer(int type, int id, byte[] reasons) {
    PacketWriter packet = new PacketWriter(8 + reasons.length).writeShort(id);
    if (client.version() == 5) {
      packet.writeByte(0);
    }
    packet.write(reasons, 0, reasons.length).end(type);
    client.wire().write(packet.bytes(), packet.offset(), packet.length());
  }

  /** Whether a subscription leaves out the client's own messages. */
  public boolean hasNoLocal() {
    return filters.hasNoLocal();
  }

  /** Gives a publish with correlation data a reply subject that brings the data back. */
  public Message correlate(Message request) {
    if (request.replyLength() == 0) {
      return request;
    }
    replies = replies == null ? new CorrelatedReplies(client, deliveries, filters) : replies;
    return replies.correlate(request);
  }

  /** Takes a PUBACK, a PUBREC or a PUBCOMP. */
  public void acknowledge(int type, int id, int reason) {
    if (type == PacketType.PUBREC) {
      sawPubrec = true;
      if (reason < ReasonCode.UNSPECIFIED_ERROR) {
        deliveries.received(id);
      } else {
        deliveries.settle(id, InFlight.Awaits.PUBREC);
      }
      return;
    }
    String share =
        deliveries.settle(
            id, type == PacketType.PUBACK ? InFlight.Awaits.PUBACK : InFlight.Awaits.PUBCOMP);
    if (share != null) {
      shares.settle(share);
    }
  }

  /** Acts once on all acknowledgements of a read. */
  public void endBatch() {
    if (feed != null) {
      feed.acknowledge();
      if (sawPubrec) {
        sawPubrec = false;
        feed.storeReceived();
      }
    }
    deliveries.offerRoom();
    if (shares != null) {
      shares.offerRoom();
    }
  }

  /** Whether a burst has left memory that {@link #trim} could free. */
  public boolean hasGrown() {
    return deliveries.hasGrown();
  }

  /** Frees what a burst has left, unless it is in use. */
  public void trim() {
    deliveries.trim();
  }

  /** The connection ends: the client gets no more messages. */
  public void stop() {
    deliveries.end();
    byFilter.values().forEach(LiveSubscription::leaveSources);
    if (retained != null) {
      retained.release();
    }
    if (shares != null) {
      shares.end();
    }
    if (replies != null) {
      replies.end();
    }
    if (feed != null) {
      feed.stop();
      feed.acknowledge();
      client.streams().flush();
    }
  }

  /** The stored session with what the client has acknowledged, after {@link #stop}. */
  public StoredSession lastState() {
    return feed.withProgress(deliveries.receivedUpTo());
  }
}
