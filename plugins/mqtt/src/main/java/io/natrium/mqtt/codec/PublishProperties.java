package io.natrium.mqtt.codec;

import java.util.Arrays;

/**
 * The properties of a PUBLISH packet or a will (sections 3.3.2.3, 3.1.3.2), as places in the bytes
 * that were read. A flyweight of one thread.
 */
public final class PublishProperties {

  /** Message expiry: none. */
  public static final long NEVER = -1;

  private static final int FIRST_ROOM = 16;

  private static final int KEPT_ROOM = 1024;
  private static final byte[] NONE = {};

  private byte[] bytes = NONE;
  private boolean text;
  private boolean hasFormat;
  private long expiry;
  private long willDelay;
  private int alias;
  private final Place contentType = new Place();
  private final Place response = new Place();
  private final Place correlation = new Place();
  private int[] pairs = new int[FIRST_ROOM];
  private int pairCount;

  /** Where a field lies; length -1 for none. */
  public static final class Place {

    private int offset;
    private int length = -1;

    /** Where it begins. */
    public int offset() {
      return offset;
    }

    /** Its length, -1 if there is none. */
    public int length() {
      return length;
    }

    /** Whether the packet has the field. */
    public boolean isThere() {
      return length >= 0;
    }

    private void at(int start, int size) {
      offset = start;
      length = size;
    }
  }

  /** Makes it the properties of a packet that has none. */
  public PublishProperties clear() {
    text = false;
    hasFormat = false;
    expiry = NEVER;
    willDelay = 0;
    alias = 0;
    contentType.at(0, -1);
    response.at(0, -1);
    correlation.at(0, -1);
    pairCount = 0;
    return this;
  }

  /** Lets go of the last packet. */
  public void release() {
    bytes = NONE;
    if (pairs.length > KEPT_ROOM) {
      pairs = new int[FIRST_ROOM];
    }
  }

  /** Reads the properties of a PUBLISH. */
  public void read(PacketReader in) throws PacketException {
    read(in, false);
  }

  /** Reads the properties of a will. */
  public void readWill(PacketReader in) throws PacketException {
    read(in, true);
  }

  private void read(PacketReader in, boolean will) throws PacketException {
    clear();
    bytes = in.bytes();
    PropertyScan scan = new PropertyScan(in);
    while (scan.next()) {
      switch (scan.id()) {
        case Property.PAYLOAD_FORMAT -> {
          text = flag(in);
          hasFormat = true;
        }
        case Property.MESSAGE_EXPIRY -> expiry = in.readInt();
        case Property.CONTENT_TYPE -> contentType.at(in.readText(), in.textLength());
        case Property.RESPONSE_TOPIC -> response.at(in.readText(), in.textLength());
        case Property.CORRELATION_DATA -> correlation.at(in.readBinary(), in.textLength());
        case Property.USER -> pair(in);
        case Property.WILL_DELAY -> {
          if (!will) {
            throw scan.unexpected();
          }
          willDelay = in.readInt();
        }
        case Property.TOPIC_ALIAS -> {
          if (will) {
            throw scan.unexpected();
          }
          alias = in.readShort();
          if (alias == 0) {
            throw new PacketException(ReasonCode.TOPIC_ALIAS_INVALID, "topic alias cannot be 0");
          }
        }
        case Property.SUBSCRIPTION_ID ->
            throw PacketException.violation("a client may not send a subscription identifier");
        default -> throw scan.unexpected();
      }
    }
  }

  private static boolean flag(PacketReader in) throws PacketException {
    int value = in.readByte();
    if (value > 1) {
      throw PacketException.violation("a flag is neither 0 nor 1");
    }
    return value == 1;
  }

  private void pair(PacketReader in) throws PacketException {
    if (4 * (pairCount + 1) > pairs.length) {
      pairs = Arrays.copyOf(pairs, pairs.length * 2);
    }
    int at = 4 * pairCount++;
    pairs[at] = in.readText();
    pairs[at + 1] = in.textLength();
    pairs[at + 2] = in.readText();
    pairs[at + 3] = in.textLength();
  }

  /** A copy of the properties that were read, length included. */
  byte[] copy(PacketReader in, int from) {
    return Arrays.copyOfRange(in.bytes(), from, in.position());
  }

  /** The bytes that all places are in. */
  public byte[] bytes() {
    return bytes;
  }

  /** Whether there is a payload format indicator, of either value. */
  public boolean hasFormat() {
    return hasFormat;
  }

  /** Whether the payload is said to be UTF-8. */
  public boolean isText() {
    return text;
  }

  /** Seconds for which the message is of use, {@link #NEVER} for ever. */
  public long expiry() {
    return expiry;
  }

  /** Seconds that a will waits. */
  public long willDelay() {
    return willDelay;
  }

  /** The topic alias, 0 for none. */
  public int alias() {
    return alias;
  }

  /** The type of the payload. */
  public Place contentType() {
    return contentType;
  }

  /** The topic for an answer. */
  public Place response() {
    return response;
  }

  /** What an answer is to repeat. */
  public Place correlation() {
    return correlation;
  }

  /** How many user properties there are. */
  public int pairCount() {
    return pairCount;
  }

  /**
   * A field of a user property: 0 and 1 are offset and length of its name, 2 and 3 of its value.
   */
  public int pair(int number, int field) {
    return pairs[4 * number + field];
  }

  /** Whether there is nothing that a message has to carry on. */
  public boolean isEmpty() {
    return !hasFormat
        && expiry == NEVER
        && pairCount == 0
        && !contentType.isThere()
        && !response.isThere()
        && !correlation.isThere();
  }
}
