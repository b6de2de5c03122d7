package io.natrium.kernel.subject;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.util.regex.Pattern;

/**
 * The subject prefixes of JetStream and MQTT that the kernel recognizes. The plugins cannot
 * register them, because a server without these plugins routes and guards such subjects too.
 *
 * <p>The message path compares the arrays in place. Nobody may write to them.
 */
public final class WellKnownSubjects {

  /** All of JetStream. */
  public static final byte[] JS = "$JS.".getBytes(US_ASCII);

  /** Requests to JetStream in the server's own domain. */
  public static final byte[] JS_API = "$JS.API.".getBytes(US_ASCII);

  /** Requests that create a consumer, and end in its filter. */
  public static final String JS_CONSUMER_CREATE = "$JS.API.CONSUMER.CREATE.";

  /** Pull requests, which get many replies. */
  public static final byte[] JS_PULL = "$JS.API.CONSUMER.MSG.NEXT.".getBytes(US_ASCII);

  /** The reply subjects of deliveries; each is used once. */
  public static final byte[] JS_ACK = "$JS.ACK.".getBytes(US_ASCII);

  /** Replies to flow control. */
  public static final byte[] JS_FLOW_CONTROL = "$JS.FC.".getBytes(US_ASCII);

  /** The chunks of restores, and the acknowledgements of those of backups. */
  public static final byte[] JS_SNAPSHOT = "$JS.SNAPSHOT.".getBytes(US_ASCII);

  /** Advisories and metrics. */
  public static final byte[] JS_EVENT = "$JS.EVENT.".getBytes(US_ASCII);

  /** Answers to the requests of mirrors and sources. */
  public static final byte[] JS_SOURCE_REPLY = "$JSC.R.".getBytes(US_ASCII);

  /** The same answers, where a leaf node may only use inboxes. */
  public static final byte[] JS_SOURCE_INBOX = "_INBOX.natrium.source.".getBytes(US_ASCII);

  /** Deliveries to a mirror. */
  public static final byte[] JS_MIRROR = "$JS.M.".getBytes(US_ASCII);

  /** Deliveries to a stream from its source. */
  public static final byte[] JS_SOURCE = "$JS.S.".getBytes(US_ASCII);

  /**
   * Deliveries to a source that the server has set up for itself. They show the subject of the
   * original, so a subscriber of {@code >} would see each message twice.
   */
  public static final byte[] JS_PRIVATE_SOURCE = "$JS.S._".getBytes(US_ASCII);

  /** Traffic between the JetStream servers of a cluster. */
  public static final byte[] JS_CLUSTER = "$JSC.".getBytes(US_ASCII);

  /** Before the subjects of the streams that send PubAcks; only subscribed to. */
  public static final byte[] JS_PUB_ACK = "$JSC.PUBACK.".getBytes(US_ASCII);

  /** Natrium's replication. */
  public static final byte[] JS_REPLICATION = "$JSC.NATRIUM.".getBytes(US_ASCII);

  /** nats-server's replication. */
  public static final byte[] JS_RAFT = "$NRG.".getBytes(US_ASCII);

  /** The streams in which MQTT keeps sessions, messages and wills. */
  public static final byte[] MQTT = "$MQTT.".getBytes(US_ASCII);

  /** A publish with such a reply subject goes only to streams that send PubAcks. */
  public static final byte[] MQTT_PUB_ACK = "$MQTT.PUBACK.".getBytes(US_ASCII);

  /** The publishes with QoS 2 that their clients have yet to release. */
  public static final byte[] MQTT_UNRELEASED = "$MQTT.qos2.in.".getBytes(US_ASCII);

  /** Matches the chunks of objects. */
  public static final byte[] OBJECT_CHUNKS = "$O.*.C.*".getBytes(US_ASCII);

  /** How the subjects of JetStream and of its buckets begin. */
  public static final Pattern JS_OR_BUCKET = Pattern.compile("\\$(JS|KV|O)\\.");

  /** A domain's prefix may also stand before the subjects of buckets, which are no requests. */
  public static final Pattern JS_API_OF_ANY_DOMAIN =
      Pattern.compile("\\$JS\\.(API\\.|[^.]+\\.API\\.(?!\\$KV\\.|\\$OBJ\\.))");

  /** How the requests of mirrors and sources begin. An import's prefix may lie within the API. */
  public static final Pattern JS_SOURCE_REQUEST =
      Pattern.compile(
          "\\$JS\\.([^.]+\\.)?API\\.((?!(STREAM|CONSUMER|DIRECT|STANDBY)\\.).+\\.)?"
              + "CONSUMER\\.(CREATE|DELETE|RESET)\\.");

  private WellKnownSubjects() {}
}
