package io.natrium.mqtt.inbound;

import io.natrium.mqtt.account.MqttAccounts;
import io.natrium.mqtt.codec.PacketException;
import io.natrium.mqtt.codec.ReasonCode;
import io.natrium.spi.memory.HeapMeter;
import java.util.Arrays;

/** The topics that a client has given numbers to (section 3.3.2.3.4). Owned by the loop. */
final class TopicAliases {

  /** The greatest number. */
  private static final int MOST = MqttAccounts.MOST_ALIASES;

  private static final int TABLE_BYTES = 280;
  private static final int BYTES_PER_TOPIC = 24;

  private final HeapMeter meter;
  private byte[][] topics = {};
  private long counted;

  TopicAliases(HeapMeter meter) {
    this.meter = meter;
  }

  /** Notes the topic of a number. */
  void put(int alias, byte[] bytes, int offset, int length) throws PacketException {
    check(alias);
    if (topics.length == 0) {
      count(TABLE_BYTES);
      topics = new byte[MOST + 1][];
    }
    byte[] known = topics[alias];
    if (known == null || !Arrays.equals(known, 0, known.length, bytes, offset, offset + length)) {
      count(known == null ? BYTES_PER_TOPIC + length : length - known.length);
      topics[alias] = Arrays.copyOfRange(bytes, offset, offset + length);
    }
  }

  private void count(long more) throws PacketException {
    if (more > 0 && !HeapMeter.isFair(counted + more, meter.free() - more)) {
      throw new PacketException(
          ReasonCode.QUOTA_EXCEEDED,
          "the server's memory budget has no room for more topic aliases");
    }
    counted += more;
    meter.add(more);
  }

  /** Forgets all topics. */
  void clear() {
    meter.add(-counted);
    counted = 0;
    topics = new byte[0][];
  }

  /** The topic of a number. */
  byte[] get(int alias) throws PacketException {
    check(alias);
    if (topics.length == 0 || topics[alias] == null) {
      throw PacketException.violation("topic alias " + alias + " has no topic yet");
    }
    return topics[alias];
  }

  private static void check(int alias) throws PacketException {
    if (alias > MOST) {
      throw new PacketException(
          ReasonCode.TOPIC_ALIAS_INVALID, "topic alias " + alias + " is over " + MOST);
    }
  }
}
