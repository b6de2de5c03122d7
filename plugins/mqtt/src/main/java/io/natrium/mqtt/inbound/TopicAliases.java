package io.natrium.mqtt.inbound;

import io.natrium.mqtt.codec.PacketException;
import io.natrium.mqtt.codec.ReasonCode;
import java.util.Arrays;

/** The topics that a client has given numbers to (section 3.3.2.3.4). Owned by the loop. */
public final class TopicAliases {

  /** The greatest number. */
  public static final int MOST = 64;

  private byte[][] topics = {};

  /** Notes the topic of a number. */
  void put(int alias, byte[] bytes, int offset, int length) throws PacketException {
    check(alias);
    if (topics.length == 0) {
      topics = new byte[MOST + 1][];
    }
    byte[] known = topics[alias];
    if (known == null || !Arrays.equals(known, 0, known.length, bytes, offset, offset + length)) {
      topics[alias] = Arrays.copyOfRange(bytes, offset, offset + length);
    }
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
