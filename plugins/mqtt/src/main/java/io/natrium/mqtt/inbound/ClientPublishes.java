package io.natrium.mqtt.inbound;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.mqtt.account.LoopMemory;
import io.natrium.mqtt.client.MqttClient;
import io.natrium.mqtt.codec.PacketException;
import io.natrium.mqtt.codec.PacketReader;
import io.natrium.mqtt.codec.PacketType;
import io.natrium.mqtt.codec.PublishProperties;
import io.natrium.mqtt.codec.ReasonCode;
import io.natrium.mqtt.inbound.StreamPublishes.Reach;
import io.natrium.mqtt.message.MessageOrigin;
import io.natrium.mqtt.message.PublishedMessage;
import io.natrium.mqtt.message.Sender;
import io.natrium.mqtt.message.Sparkplug;
import io.natrium.mqtt.outbound.ClientSubscriptions;
import io.natrium.mqtt.retained.RetainedMessages;
import io.natrium.mqtt.stream.LoopPublisher;
import io.natrium.mqtt.stream.MqttStreams;
import io.natrium.mqtt.topic.Topics;
import io.natrium.mqtt.will.DeviceStatus;
import io.natrium.spi.session.ClientSession;
import io.natrium.spi.session.HeaderBlock;
import io.natrium.spi.session.Message;
import io.natrium.spi.session.PublishResult;
import io.natrium.spi.session.RoutingGate;
import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes the publishes of a client (MQTT-02). Subscribers get them at once, and streams keep them
 * for sessions and as retained messages. The client gets its answer when the streams have them.
 * Owned by the loop.
 */
public final class ClientPublishes implements LoopPublisher.Listener {
  /** Publishes with QoS 1 and 2 that a client may have in flight. */
  public static final int MOST_IN_FLIGHT = 1024;

  private static final Logger LOG = LoggerFactory.getLogger(ClientPublishes.class);
  private static final int DUPLICATE = 8;

  /** Identifiers up to this one take too little memory to be freed. */
  private static final int KEPT_IDS = 1024;

  private static final String NO_ROOM =
      "the server's memory budget has no room for more retained topics";

  private final MqttClient client;
  private final ClientSession session;
  private final ClientSubscriptions subscriptions;
  private final Optional<DeviceStatus> status;
  private final LoopMemory memory;
  private final LoopPublisher streams;
  private final PublishAnswers answers;
  private final TopicAliases aliases;

  /** What follows the verdict on each publish that interceptors hold. */
  private final ArrayDeque<Held> held = new ArrayDeque<>(0);

  private final Runnable flushed = () -> flushing = false;
  private BitSet unreleased = new BitSet(0);
  private IncomingMessages incoming;
  private int unreleasedCount;
  private boolean flushing;
  private boolean hasWarned;

  /** The QoS of the publish that the server checks now, unless one is held. */
  private int checkedQos;

  /** Null until a publish has to wait for a stream. */
  private StreamPublishes waiting;

  /** What the gate has just taken over, and what it was told of that. */
  private Message deferred;

  private Reach reach;

  private record Held(int qos, Consumer<PublishResult> next) {}

  /** Makes them for a client that has just connected. */
  public ClientPublishes(
      MqttClient client, ClientSubscriptions subscriptions, Optional<DeviceStatus> status) {
    this.status = status;
    this.client = client;
    this.subscriptions = subscriptions;
    session = client.connection().session();
    memory = client.accounts().memory(client.connection().loop());
    streams = client.streams();
    aliases = new TopicAliases(client.accounts().clientHeap());
    answers = new PublishAnswers(client.wire());
    session.onJudged(
        result -> {
          held.remove().next().accept(result);
          flushLater();
        });
    session.input().gate(this::defers);
  }

  private boolean defers(Message message, RoutingGate.Receivers receivers) {
    int qos = held.isEmpty() ? checkedQos : held.element().qos();
    reach = qos == 0 ? Reach.NONE : Reach.of(receivers);
    boolean takes =
        isWaitingForStream()
            || reach == Reach.IMPORT
            || (qos > 0
                && client.account().applicationStreams().mayListen(message, reach == Reach.STREAM));
    if (takes) {
      deferred = message.copy();
    }
    return takes;
  }

  private boolean isWaitingForStream() {
    return waiting != null && !waiting.isEmpty();
  }

  private void awaitStream(int qos, String messageId, StreamPublishes.Outcome outcome) {
    Message message = deferred;
    deferred = null;
    waiting = waiting == null ? new StreamPublishes(client) : waiting;
    waiting.add(message, qos, reach, messageId, outcome);
  }

  /** Takes a PUBLISH with this first byte. */
  public void publish(int first, PacketReader in) throws PacketException {
    int qos = qosOf(first);
    int topic = in.readText();
    int topicLength = in.textLength();
    int id = qos > 0 ? in.readId() : 0;
    PublishProperties properties = memory.properties().clear();
    if (client.version() == 5) {
      properties.read(in);
    }
    byte[] name = in.bytes();
    if (properties.alias() != 0 && topicLength > 0) {
      aliases.put(properties.alias(), name, topic, topicLength);
    } else if (properties.alias() != 0) {
      name = aliases.get(properties.alias());
      topic = 0;
      topicLength = name.length;
    }
    if (in.left() > client.accounts().largestPublish(qos > 0 || (first & 1) == 1)) {
      throw new PacketException(
          ReasonCode.PACKET_TOO_LARGE, "the heap is too small for the message");
    }
    PublishedMessage message = memory.message();
    Sender sender = qos > 0 || subscriptions.hasNoLocal() ? client.sender() : null;
    message.compose(first, name, topic, topicLength, properties, sender, in);
    Message live = message.live();
    if (sizeOf(live) > client.rights().maxPayload()) {
      throw new PacketException(ReasonCode.PACKET_TOO_LARGE, "maximum payload exceeded");
    }
    if (qos == 2 && !markUnreleased(id)) {
      answers.done(answers.add(PacketType.PUBREC, id, 0));
    } else if (Topics.isReserved(name, topic, topicLength)) {
      refuse(ticket(qos, id, live), id, ReasonCode.NOT_AUTHORIZED, "");
    } else if ((first & 1) == 1 && !hasRoomToRetain(live)) {
      refuseRetained(qos, id, live);
    } else {
      Message request = properties.correlation().isThere() ? subscriptions.correlate(live) : live;
      if (qos == 2 && client.isLasting() && mayPublish(live)) {
        incoming().store(id, client.rights().verified(request));
      } else {
        route(request, qos, id, (first & 1) == 1);
      }
    }
  }

  /** A topic that has a retained message can always be overwritten or cleared. */
  private boolean hasRoomToRetain(Message live) {
    RetainedMessages retained = client.account().retained();
    return retained.hasRoom()
        || live.payloadLength() == 0
        || retained.has(client.rights().mapped(live.subject()));
  }

  /** Only an acknowledgement of MQTT 5 can refuse one message. */
  private void refuseRetained(int qos, int id, Message live) throws PacketException {
    if (qos == 0 || client.version() != 5) {
      throw new PacketException(ReasonCode.QUOTA_EXCEEDED, NO_ROOM);
    }
    if (!hasWarned) {
      hasWarned = true;
      LOG.warn("{} - {}", client.connection().name(), NO_ROOM);
    }
    refuse(ticket(qos, id, live), id, ReasonCode.QUOTA_EXCEEDED, NO_ROOM);
  }

  private int qosOf(int first) throws PacketException {
    int qos = first >> 1 & 3;
    if (qos == 3) {
      throw PacketException.malformed("publish QoS=3 is invalid");
    }
    if (qos == 0 && (first & DUPLICATE) != 0) {
      throw PacketException.malformed("a publish with QoS 0 cannot be a duplicate");
    }
    if (qos == 2 && client.accounts().options().rejectQos2()) {
      throw new PacketException(ReasonCode.QOS_NOT_SUPPORTED, "QoS=2 is disabled for PUBLISH");
    }
    return qos;
  }

  private static int sizeOf(Message message) {
    return message.headerLength() + message.payloadLength();
  }

  /** Notes the identifier of a publish with QoS 2; false if the publish is a duplicate. */
  private boolean markUnreleased(int id) throws PacketException {
    if (unreleased.get(id)) {
      return false;
    }
    if (++unreleasedCount > MOST_IN_FLIGHT && client.version() == 5) {
      throw new PacketException(
          ReasonCode.RECEIVE_MAXIMUM_EXCEEDED, "more publishes than agreed are in flight");
    }
    unreleased.set(id);
    return true;
  }

  private boolean clearUnreleased(int id) {
    boolean known = unreleased.get(id);
    if (known) {
      unreleased.clear(id);
      unreleasedCount--;
    }
    return known;
  }

  private boolean mayPublish(Message live) {
    byte[] subject = client.rights().mapped(live.subject()).getBytes(UTF_8);
    return client.rights().mayPublish(subject, 0, subject.length);
  }

  private int ticket(int qos, int id, Message live) {
    int type = qos == 1 ? PacketType.PUBACK : PacketType.PUBREC;
    return answers.add(qos == 0 ? PublishAnswers.SILENT : type, id, sizeOf(live));
  }

  private void route(Message live, int qos, int id, boolean retain) throws PacketException {
    checkedQos = qos;
    PublishResult result = session.publish(live);
    if (endsConnection(result, qos)) {
      throw overQuota();
    }
    if (result == PublishResult.HELD) {
      int ticket = ticket(qos, id, live);
      Message copy = live.copy();
      held.add(
          new Held(
              qos,
              verdict -> {
                if (endsConnection(verdict, qos)) {
                  client.connection().refuse(overQuota());
                } else {
                  finish(ticket, id, copy, verdict);
                }
              }));
    } else if (qos > 0 || retain || result == PublishResult.DEFERRED || Sparkplug.isBirth(live)) {
      finish(ticket(qos, id, live), id, live, result);
    }
  }

  /** MQTT 3.1.1 cannot refuse one message, and an acknowledgement would lose it. */
  private boolean endsConnection(PublishResult result, int qos) {
    return result == PublishResult.OVER_QUOTA && qos > 0 && client.version() != 5;
  }

  private PacketException overQuota() {
    String reason = session.input().refusal();
    return new PacketException(
        ReasonCode.QUOTA_EXCEEDED, reason.isEmpty() ? "quota exceeded" : reason);
  }

  private void finish(int ticket, int id, Message published, PublishResult result) {
    int qos = MessageOrigin.qos(published);
    boolean isRetained = MessageOrigin.isRetained(published);
    if (result == PublishResult.DEFERRED) {
      awaitStream(
          qos,
          "",
          new StreamPublishes.Outcome() {
            @Override
            public void routed(Message message) {
              store(ticket, qos, isRetained, message);
            }

            @Override
            public void refused(StreamPublishes.Refusal refusal) {
              onRefused(ticket, id, refusal);
            }
          });
    } else if (isRouted(result)) {
      store(ticket, qos, isRetained, session.input().routed());
    } else if (result == PublishResult.DROPPED) {
      answers.done(ticket);
    } else if (result == PublishResult.OVER_QUOTA) {
      refuse(ticket, id, ReasonCode.QUOTA_EXCEEDED, session.input().refusal());
    } else {
      String text = session.input().refusal();
      int reason =
          text.isEmpty() ? ReasonCode.NOT_AUTHORIZED : ReasonCode.IMPLEMENTATION_SPECIFIC_ERROR;
      refuse(ticket, id, reason, text);
    }
  }

  /** Stores a publish as its subscribers got it: after mappings and interceptors. */
  private void store(int ticket, int qos, boolean isRetained, Message routed) {
    if (qos > 0) {
      answers.addStep(ticket);
      streams.store(memory.message().stored(routed), this, ticket);
    }
    CompletionStage<?> retained = retain(qos, isRetained, routed);
    if (retained != null) {
      answers.addStep(ticket);
      client.connection().after(retained, stored -> answers.done(ticket));
    }
    answers.done(ticket);
  }

  /** Before a client is closed, its other publishes get their answers, or it would repeat them. */
  private void onRefused(int ticket, int id, StreamPublishes.Refusal refusal) {
    if (client.version() == 5 && refusal.isCertain()) {
      int reason =
          refusal.isPermanent()
              ? ReasonCode.IMPLEMENTATION_SPECIFIC_ERROR
              : ReasonCode.QUOTA_EXCEEDED;
      refuse(ticket, id, reason, refusal.text());
    } else {
      answers.withhold(ticket);
      client
          .connection()
          .holdUntil(answers.drained(), all -> client.connection().refuse(causeOf(refusal)));
    }
  }

  private static PacketException causeOf(StreamPublishes.Refusal refusal) {
    return new PacketException(
        refusal.isCertain() ? ReasonCode.QUOTA_EXCEEDED : ReasonCode.SERVER_BUSY, refusal.text());
  }

  private void refuse(int ticket, int id, int reason, String text) {
    if (client.version() == 5) {
      answers.reason(ticket, reason, text, client.connect().properties());
      clearUnreleased(id);
    }
    answers.done(ticket);
  }

  private static boolean isRouted(PublishResult result) {
    return result == PublishResult.DELIVERED || result == PublishResult.NO_INTEREST;
  }

  /** Retains a publish, or the certificate of a birth; null if there is nothing to retain. */
  private CompletionStage<?> retain(int qos, boolean asked, Message routed) {
    if (!asked && !Sparkplug.isBirth(routed)) {
      return null;
    }
    if (asked && status.isPresent() && status.get().isSetBy(routed)) {
      return status.get().put(routed, qos);
    }
    Message kept = asked ? routed : Sparkplug.certificate(routed);
    CompletionStage<?> stored = client.account().retained().put(kept, qos, client.rights().user());
    if (!asked) {
      client.account().client().publish(kept);
    }
    return stored;
  }

  /** Takes a PUBREL. */
  public void release(int id) {
    boolean known = clearUnreleased(id);
    int ticket = answers.add(PacketType.PUBCOMP, id, 0);
    if (client.isLasting()) {
      client
          .connection()
          .after(
              incoming().release(id),
              released -> complete(ticket, released.found() || known, released.refusal()));
    } else {
      complete(ticket, known, "");
    }
  }

  /** A PUBCOMP has only one code for a failure, which a refusal must use too. */
  private void complete(int ticket, boolean known, String refusal) {
    if ((!known || !refusal.isEmpty()) && client.version() == 5) {
      answers.reason(
          ticket, ReasonCode.PACKET_ID_NOT_FOUND, refusal, client.connect().properties());
    }
    answers.done(ticket);
  }

  private IncomingMessages incoming() {
    if (incoming == null) {
      incoming = new IncomingMessages(client, answers, this::routeReleased);
    }
    return incoming;
  }

  private void routeReleased(
      Message live, String messageId, BiConsumer<CompletionStage<?>, String> next) {
    Consumer<PublishResult> judged =
        result -> {
          if (result == PublishResult.DEFERRED) {
            awaitStream(
                2,
                messageId,
                new StreamPublishes.Outcome() {
                  @Override
                  public void routed(Message message) {
                    next.accept(storeOnce(live, message, messageId), "");
                  }

                  @Override
                  public void refused(StreamPublishes.Refusal refusal) {
                    // PUBCOMP has no code for that, so the message stays for the next release.
                    next.accept(CompletableFuture.failedStage(causeOf(refusal)), "");
                  }
                });
          } else if (isRouted(result)) {
            next.accept(storeOnce(live, session.input().routed(), messageId), "");
          } else if (result == PublishResult.OVER_QUOTA) {
            // The message has its PUBREC, so it stays stored until the client releases it again.
            next.accept(CompletableFuture.failedStage(overQuota()), "");
          } else {
            next.accept(CompletableFuture.completedStage(null), session.input().refusal());
          }
        };
    checkedQos = 2;
    PublishResult result = session.publish(live);
    if (result == PublishResult.HELD) {
      held.add(new Held(2, judged));
    } else {
      judged.accept(result);
    }
  }

  private CompletionStage<?> storeOnce(Message published, Message routed, String messageId) {
    byte[] headers = HeaderBlock.with(HeaderBlock.of(routed), "Nats-Msg-Id", messageId);
    CompletionStage<Long> stored =
        client
            .account()
            .api()
            .store(
                MqttStreams.MESSAGES,
                PublishedMessage.STORED + routed.subject(),
                headers,
                routed.payload());
    CompletionStage<?> retained = retain(2, MessageOrigin.isRetained(published), routed);
    return retained == null ? stored : retained.thenCompose(done -> stored);
  }

  @Override
  public void stored(int ticket) {
    answers.done(ticket);
    flushLater();
  }

  private void flushLater() {
    if (!flushing) {
      flushing = true;
      client.connection().later(flushed);
    }
  }

  @Override
  public void notStored(String why) {
    client.connection().fail("a publish was not stored: " + why);
  }

  /** Completes when the publishes so far have their verdicts, and subscribers have them. */
  public CompletionStage<?> judged() {
    CompletableFuture<PublishResult> last = new CompletableFuture<>();
    if (held.isEmpty()) {
      last.complete(null);
    } else {
      Held newest = held.removeLast();
      held.add(new Held(newest.qos(), newest.next().andThen(last::complete)));
    }
    return last.thenCompose(
        all -> isWaitingForStream() ? answers.drained() : CompletableFuture.completedStage(null));
  }

  /** Whether the connection should not read until the streams have answered. */
  public boolean isBehind() {
    return answers.isFull();
  }

  /** Ends a read. */
  public void endBatch() {
    memory.release();
  }

  /** Whether a burst has left memory that {@link #trim} could free. */
  public boolean hasGrown() {
    return answers.hasGrown() || unreleased.size() > KEPT_IDS;
  }

  /** Frees what a burst has left, unless it is in use. */
  public void trim() {
    answers.trim();
    if (unreleasedCount == 0) {
      unreleased = new BitSet(0);
    }
  }

  /** The connection is closed; completes when no message is half released. */
  public CompletionStage<?> end() {
    if (isWaitingForStream()) {
      waiting.end();
      session.flushTouched();
      streams.flush();
    }
    aliases.clear();
    memory.release();
    return incoming == null ? CompletableFuture.completedStage(null) : incoming.finishing();
  }
}
