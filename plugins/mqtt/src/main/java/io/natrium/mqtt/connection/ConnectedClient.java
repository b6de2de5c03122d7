package io.natrium.mqtt.connection;

import io.natrium.mqtt.client.MqttClient;
import io.natrium.mqtt.codec.AckPacket;
import io.natrium.mqtt.codec.DisconnectPacket;
import io.natrium.mqtt.codec.PacketException;
import io.natrium.mqtt.codec.PacketReader;
import io.natrium.mqtt.codec.PacketType;
import io.natrium.mqtt.codec.ReasonCode;
import io.natrium.mqtt.codec.SubscribePacket;
import io.natrium.mqtt.inbound.ClientPublishes;
import io.natrium.mqtt.outbound.ClientSubscriptions;
import io.natrium.mqtt.session.SessionConsumer;
import io.natrium.mqtt.session.StoredSession;
import io.natrium.mqtt.stream.LoopPublisher;
import io.natrium.mqtt.will.DeviceStatus;
import io.natrium.spi.session.CloseReason;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/**
 * A client that is connected: hands each packet to the part that it concerns. Owned by the loop.
 */
final class ConnectedClient {

  private static final byte[] PING_RESPONSE = {(byte) PacketType.PINGRESP, 0};

  /** A busy client allocates its queues at most once in so long. */
  private static final long TRIM_MILLIS = 2000;

  private final MqttConnection connection;
  private final MqttClient client;
  private final ClientPublishes publishes;
  private final ClientSubscriptions subscriptions;
  private final LoopPublisher streams;
  private boolean willCancelled;
  private long expiry;
  private boolean isTrimDue;

  ConnectedClient(MqttConnection connection, MqttClient client, Optional<DeviceStatus> status) {
    this.connection = connection;
    this.client = client;

    expiry = client.connect().sessionExpiry();
    subscriptions = new ClientSubscriptions(client);
    publishes = new ClientPublishes(client, subscriptions, status);
    streams = client.streams();
  }

  /** Resumes the stored session, if there is one. */
  void open(SessionConsumer.Position position) {
    if (client.isLasting()) {
      connection.holdUntil(subscriptions.restore(position), restored -> {});
    }
  }

  void take(int first, PacketReader in) throws PacketException {
    int version = client.version();
    switch (first & PacketType.MASK) {
      case PacketType.PUBLISH -> publishes.publish(first, in);
      case PacketType.PUBACK, PacketType.PUBREC, PacketType.PUBCOMP ->
          subscriptions.acknowledge(first, in.readId(), AckPacket.readReason(in, version));
      case PacketType.PUBREL -> {
        int id = in.readId();
        AckPacket.readReason(in, version);
        publishes.release(id);
      }
      case PacketType.SUBSCRIBE -> {
        connection.session().flushTouched(); // earlier publishes meet the earlier subscriptions
        subscriptions.subscribe(SubscribePacket.read(in, version));
      }
      case PacketType.UNSUBSCRIBE -> {
        connection.session().flushTouched();
        subscriptions.unsubscribe(SubscribePacket.readEnd(in, version));
      }
      case PacketType.PINGREQ -> {
        in.finish();
        client.wire().write(PING_RESPONSE, 0, PING_RESPONSE.length);
      }
      case PacketType.DISCONNECT -> disconnect(DisconnectPacket.read(in, version));
      case PacketType.CONNECT ->
          throw PacketException.violation("received a second CONNECT packet");
      default -> throw PacketException.violation("a client may not send this type of packet");
    }
  }

  private void disconnect(DisconnectPacket said) {
    if (said.sessionExpiry() >= 0 && expiry > 0) {
      expiry = said.sessionExpiry(); // a session that is not kept stays so
    }
    willCancelled = said.reason() == ReasonCode.SUCCESS;
    connection.holdUntil(
        publishes.judged(),
        judged -> {
          // Before the client sees the end, so later messages do not count as sent.
          connection.leave(
              willCancelled ? "DISCONNECT" : "DISCONNECT with reason " + said.reason());
          connection.session().close(CloseReason.CLIENT_CLOSED);
        });
  }

  /** Ends a read: sends what came of it to the streams. */
  void endBatch() {
    subscriptions.endBatch();
    streams.flush();
    publishes.endBatch();
    if (!isTrimDue && (publishes.hasGrown() || subscriptions.hasGrown())) {
      isTrimDue = true;
      connection.loop().schedule(this::trim, TRIM_MILLIS, TimeUnit.MILLISECONDS);
    }
  }

  private void trim() {
    isTrimDue = false;
    publishes.trim();
    subscriptions.trim();
  }

  /** Whether the connection should not read until the streams have answered. */
  boolean isBehind() {
    return publishes.isBehind();
  }

  /** The connection ends; completes when none of its messages is half released. */
  CompletionStage<?> leave() {
    streams.flush();
    subscriptions.stop();

    return publishes.end();
  }

  /** Whether the client has left with a normal DISCONNECT. */
  boolean isWillCancelled() {
    return willCancelled;
  }

  /** The stored session as the client has left it. */
  StoredSession lastState() {
    return subscriptions.lastState().keptFor(expiry);
  }
}
