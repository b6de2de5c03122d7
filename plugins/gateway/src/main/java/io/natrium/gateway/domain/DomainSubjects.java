package io.natrium.gateway.domain;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.spi.subject.Subjects;
import java.util.Arrays;

/** The subjects that mean something else in each domain. Thread: any; no method allocates. */
final class DomainSubjects {
  /** Stands for the domain of a JetStream that has none. */
  static final String UNNAMED = "_";

  static final byte[] API = bytes("$JS.API.");

  static final byte[] MQTT_DELIVERY = bytes("$MQTT.sub.");
  static final byte[] MQTT_TAKEOVER = bytes("$MQTT.takeover.");

  private static final byte[][] LOCAL = {API, bytes("$KV."), bytes("$OBJ."), bytes("$O.")};

  private static final byte[][] READS = {bytes("CONSUMER.MSG.NEXT."), bytes("DIRECT.GET.")};
  private static final byte[][] BUCKETS = {bytes("$KV."), bytes("$OBJ.")};
  private static final byte[][] MQTT_STATE = {bytes("$MQTT.sess."), bytes("$MQTT.qos2.in.")};
  private static final byte[] UNNAMED_QOS2 = bytes("$MQTT.qos2.in.*.*");

  private DomainSubjects() {}

  /** Whether a subject never crosses between domains. */
  static boolean isLocal(byte[] buffer, int start, int end) {
    return beginsWithAny(LOCAL, buffer, start, end)
        || Subjects.matches(UNNAMED_QOS2, buffer, start, end - start);
  }

  /** Whether what follows the prefix of the API is a pull or a direct get. */
  static boolean isRead(byte[] buffer, int start, int end) {
    return beginsWithAny(READS, buffer, start, end);
  }

  static boolean isOfBucket(byte[] buffer, int start, int end) {
    return beginsWithAny(BUCKETS, buffer, start, end);
  }

  /** Whether the streams of MQTT sessions would store it in a JetStream without a domain. */
  static boolean isMqttState(byte[] buffer, int start, int end) {
    return beginsWithAny(MQTT_STATE, buffer, start, end);
  }

  private static boolean beginsWithAny(byte[][] prefixes, byte[] buffer, int start, int end) {
    for (byte[] prefix : prefixes) {
      if (begins(prefix, buffer, start, end)) {
        return true;
      }
    }
    return false;
  }

  static boolean begins(byte[] prefix, byte[] buffer, int start, int end) {
    return Arrays.mismatch(buffer, start, end, prefix, 0, prefix.length) == prefix.length;
  }

  private static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }
}
