package io.natrium.mqtt.client;

import io.natrium.mqtt.account.MqttAccount;
import io.natrium.mqtt.account.MqttAccounts;
import io.natrium.mqtt.codec.ConnectPacket;
import io.natrium.mqtt.message.Sender;
import io.natrium.mqtt.session.LastingSession;
import io.natrium.mqtt.stream.LoopPublisher;
import io.natrium.spi.session.PeerRights;
import io.natrium.spi.session.WireSink;

/**
 * A client that was let in. Immutable.
 *
 * @param accounts what all clients of the server share
 * @param account whose subjects it sees
 * @param id its client identifier
 * @param sender names it in its messages
 * @param connect what it said
 * @param lasting its session if that is stored, null if it lives in the connection alone
 */
public record MqttClient(
    ClientConnection connection,
    MqttAccounts accounts,
    MqttAccount account,
    String id,
    Sender sender,
    ConnectPacket connect,
    LastingSession lasting) {
  /** The protocol level: 4 for MQTT 3.1.1, or 5. */
  public int version() {
    return connect.version();
  }

  /** Whether its session is stored. */
  public boolean isLasting() {
    return lasting != null;
  }

  /** What it may do. */
  public PeerRights rights() {
    return connection.session().rights();
  }

  /** Where its packets are appended. */
  public WireSink wire() {
    return connection.session().wire();
  }

  /** What publishes to streams for it. Thread: its loop. */
  public LoopPublisher streams() {
    return account.publisher(connection.loop());
  }
}
