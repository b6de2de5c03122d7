package io.natrium.mqtt.stream;

import java.util.List;

/**
 * The subjects of {@link MqttStreams#INCOMING}. Natrium stores on {@code
 * $MQTT.qos2.in.DOMAIN.SESSION.ID}, so that the streams of a hub and its leaf nodes do not take
 * each other's messages. A nats-server that uses this JetStream leaves the domain out. Stateless.
 */
final class IncomingSubjects {

  private static final String ROOT = "$MQTT.qos2.in.";

  private IncomingSubjects() {}

  /** The subjects of a stream on whose subjects Natrium stores behind this prefix. */
  static List<String> of(String prefix) {
    if (prefix.equals(ROOT)) {
      return List.of(ROOT + '>');
    }
    // Every release takes its prefix from the first subject, with each '>' removed. PREFIX.> would
    // overlap ROOT.*.*, so the first subject is one that yields the prefix and matches no publish.
    return List.of(prefix.replaceFirst("\\.in\\.", ".in>.") + '>', prefix + "*.*", ROOT + "*.*");
  }

  /** The same for a new stream. */
  static List<String> of(Domain domain) {
    return of(ROOT + domain.token());
  }
}
