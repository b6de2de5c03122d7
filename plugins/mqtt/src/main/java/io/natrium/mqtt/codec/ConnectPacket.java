package io.natrium.mqtt.codec;

import java.util.Optional;

/**
 * What a client says when it connects (section 3.1).
 *
 * @param version 4 for MQTT 3.1.1, 5 for MQTT 5
 * @param clean whether the client wants no former session
 * @param keepAlive seconds, 0 for none
 * @param clientId empty if the server is to choose one
 * @param user null for none
 * @param password null for none
 * @param properties of MQTT 5; the defaults for 3.1.1
 */
public record ConnectPacket(
    int version,
    boolean clean,
    int keepAlive,
    String clientId,
    String user,
    byte[] password,
    Optional<Will> will,
    ConnectProperties properties) {

  private static final int RESERVED = 0x01;
  private static final int CLEAN = 0x02;
  private static final int WILL = 0x04;
  private static final int WILL_RETAIN = 0x20;
  private static final int PASSWORD = 0x40;
  private static final int USER = 0x80;

  /** The bit of the version by which mosquitto's bridges make themselves known. */
  private static final int BRIDGE = 0x80;

  /**
   * A message to publish when the connection ends without a good-bye.
   *
   * @param delay seconds to wait before
   * @param properties the properties of the publish, as they came
   */
  public record Will(
      byte[] topic, byte[] payload, int qos, boolean retain, long delay, byte[] properties) {}

  /**
   * Reads the packet.
   *
   * @throws PacketException if it is not one that can be answered well; its reason is for CONNACK
   */
  public static ConnectPacket read(PacketReader in) throws PacketException {
    int level = level(in);
    int version = level & ~BRIDGE;
    int flags = in.readByte();
    check(flags, version);
    int keepAlive = in.readShort();
    ConnectProperties properties =
        version == 5
            ? ConnectProperties.read(in)
            : level == version ? ConnectProperties.NONE : ConnectProperties.BRIDGE;
    String clientId = in.readString();
    Optional<Will> will =
        (flags & WILL) == 0 ? Optional.empty() : Optional.of(will(in, flags, version));
    String user = (flags & USER) == 0 ? null : in.readString();
    byte[] password = (flags & PASSWORD) == 0 ? null : in.readData();
    in.finish();
    return new ConnectPacket(
        version, (flags & CLEAN) != 0, keepAlive, clientId, user, password, will, properties);
  }

  /** Reads only the protocol level of a packet, which says how to answer a fault in the rest. */
  public static int version(PacketReader in) throws PacketException {
    return level(in) & ~BRIDGE;
  }

  /** Seconds for which the session is to outlive the connection. */
  public long sessionExpiry() {
    return version == 4 && !clean ? ConnectProperties.FOR_EVER : properties.sessionExpiry();
  }

  private static int level(PacketReader in) throws PacketException {
    String name = in.readString();
    int version = in.readByte();
    if (name.equals("MQIsdp")) {
      throw new PacketException(
          ReasonCode.UNSUPPORTED_VERSION, "older protocol \"MQIsdp\" not supported");
    }
    if (!name.equals("MQTT")) {
      throw PacketException.malformed("the protocol is not MQTT");
    }
    if (version != 4 && version != 5 && version != (BRIDGE | 4)) {
      throw new PacketException(
          ReasonCode.UNSUPPORTED_VERSION, "unacceptable protocol version of " + version);
    }
    return version;
  }

  private static void check(int flags, int version) throws PacketException {
    if ((flags & RESERVED) != 0) {
      throw PacketException.malformed("connect flags reserved bit not set to 0");
    }
    int qos = flags >> 3 & 3;
    if ((flags & WILL) == 0 && (qos != 0 || (flags & WILL_RETAIN) != 0)) {
      throw PacketException.malformed(
          "if Will flag is set to 0, Will QoS and Retain must be 0 too");
    }
    if (qos > 2) {
      throw PacketException.malformed("if Will flag is set to 1, Will QoS can be 0, 1 or 2");
    }
    if (version == 4 && (flags & PASSWORD) != 0 && (flags & USER) == 0) {
      throw PacketException.malformed("password flag set but username flag is not");
    }
  }

  private static Will will(PacketReader in, int flags, int version) throws PacketException {
    long delay = 0;
    byte[] properties = {};
    if (version == 5) {
      PublishProperties read = new PublishProperties();
      int before = in.position();
      read.readWill(in);
      delay = read.willDelay();
      properties = read.copy(in, before);
    }
    int topic = in.readText();
    int length = in.textLength();
    if (length == 0) {
      throw PacketException.malformed("empty Will topic not allowed");
    }
    byte[] name = new byte[length];
    System.arraycopy(in.bytes(), topic, name, 0, length);
    byte[] payload = in.readData();
    return new Will(name, payload, flags >> 3 & 3, (flags & WILL_RETAIN) != 0, delay, properties);
  }
}
