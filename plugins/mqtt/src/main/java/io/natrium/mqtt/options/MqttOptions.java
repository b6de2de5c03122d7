package io.natrium.mqtt.options;

import io.natrium.spi.config.TlsOptions;
import io.natrium.spi.transport.EndpointAccess;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;

/**
 * What the configuration says of MQTT. Immutable.
 *
 * @param host where to listen
 * @param port where to listen, -1 for any free port, 0 for no listener
 * @param tls certificates and rules of TLS
 * @param access who may connect
 * @param sessions how sessions and their messages are kept
 * @param queues how much may wait for a session
 * @param rejectQos2 whether publishes with QoS 2 are refused
 * @param downgradeQos2 whether subscriptions with QoS 2 become ones with QoS 1
 * @param maxKeepAlive the longest keep alive of a client of MQTT 5, zero for any
 * @param strictOwner whether no other user ever gets the client identifier of a stored session
 */
public record MqttOptions(
    String host,
    int port,
    Optional<TlsOptions> tls,
    EndpointAccess access,
    Sessions sessions,
    Queues queues,
    boolean rejectQos2,
    boolean downgradeQos2,
    Duration maxKeepAlive,
    boolean strictOwner) {

  static final String DEFAULT_HOST = "0.0.0.0";

  public static final MqttOptions NONE =
      new MqttOptions(
          DEFAULT_HOST,
          0,
          Optional.empty(),
          new EndpointAccess("", "", "", "", Optional.empty()),
          Sessions.DEFAULT,
          new Queues(0, Duration.ZERO),
          false,
          false,
          Duration.ZERO,
          false);

  /** Checks that nothing is missing. */
  public MqttOptions {
    Objects.requireNonNull(host, "host");
    Objects.requireNonNull(tls, "tls");
    Objects.requireNonNull(access, "access");
    Objects.requireNonNull(sessions, "sessions");
  }

  /** Whether there is a listener at all. */
  public boolean listens() {
    return port != 0;
  }

  /**
   * The limits of the queue of each session and of each shared subscription.
   *
   * @param maxMessages beside those in flight, 0 for any number
   * @param maxAge zero for any
   */
  public record Queues(int maxMessages, Duration maxAge) {}

  /**
   * How sessions and their messages are kept.
   *
   * @param ackWait after which an unacknowledged message is sent again to a client of 3.1.1
   * @param apiTimeout how long JetStream may take for an answer
   * @param maxAckPending messages with QoS 1 and 2 that may be in flight to a client
   * @param domain domain of the JetStream that has the streams, empty for the server's own
   * @param replicas of the streams, 0 for as many as the servers allow
   * @param memory whether the state of consumers is kept in memory
   * @param inactiveThreshold after which the consumer of a client that stays away is deleted, zero
   *     for when its session ends
   */
  public record Sessions(
      Duration ackWait,
      Duration apiTimeout,
      int maxAckPending,
      String domain,
      int replicas,
      boolean memory,
      Duration inactiveThreshold) {

    static final Sessions DEFAULT =
        new Sessions(
            Duration.ofSeconds(30), Duration.ofSeconds(5), 1024, "", 0, false, Duration.ZERO);
  }
}
