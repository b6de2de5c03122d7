package io.natrium.mqtt.codec;

/**
 * The properties of a CONNECT packet (section 3.1.2.11).
 *
 * @param sessionExpiry seconds for which the session outlives the connection, {@link #FOR_EVER} for
 *     ever
 * @param receiveMaximum how many messages with QoS 1 and 2 may be in flight to the client
 * @param maximumPacket the largest packet that the client takes
 * @param authentication name of the method of enhanced authentication, empty for none
 * @param bridge whether the client is another broker, as one of 3.1.1 says with its version
 * @param wantsReasons whether acknowledgements may have a reason string
 */
public record ConnectProperties(
    long sessionExpiry,
    int receiveMaximum,
    long maximumPacket,
    String authentication,
    boolean bridge,
    boolean wantsReasons) {

  /** Session expiry: never. */
  public static final long FOR_EVER = 0xffff_ffffL;

  static final ConnectProperties NONE =
      new ConnectProperties(0, 0xffff, Integer.MAX_VALUE, "", false, false);

  static final ConnectProperties BRIDGE =
      new ConnectProperties(0, 0xffff, Integer.MAX_VALUE, "", true, false);

  static ConnectProperties read(PacketReader in) throws PacketException {
    long expiry = 0;
    int receive = 0xffff;
    long packet = Integer.MAX_VALUE;
    String method = "";
    boolean reasons = true;
    PropertyScan scan = new PropertyScan(in);
    while (scan.next()) {
      switch (scan.id()) {
        case Property.SESSION_EXPIRY -> expiry = in.readInt();
        case Property.RECEIVE_MAXIMUM -> receive = positive(in.readShort());
        case Property.MAXIMUM_PACKET -> packet = positive(in.readInt());
        case Property.TOPIC_ALIAS_MAXIMUM -> in.readShort(); // we send no aliases
        case Property.REQUEST_RESPONSE_INFORMATION -> flag(in.readByte());
        case Property.REQUEST_PROBLEM_INFORMATION -> reasons = flag(in.readByte());
        case Property.AUTHENTICATION_METHOD -> method = in.readString();
        case Property.AUTHENTICATION_DATA -> in.readBinary();
        case Property.USER -> scan.skipPair();
        default -> throw scan.unexpected();
      }
    }
    return new ConnectProperties(expiry, receive, packet, method, false, reasons);
  }

  private static boolean flag(int value) throws PacketException {
    if (value > 1) {
      throw PacketException.violation("a flag is neither 0 nor 1");
    }
    return value == 1;
  }

  private static int positive(int value) throws PacketException {
    return (int) positive((long) value);
  }

  private static long positive(long value) throws PacketException {
    if (value == 0) {
      throw PacketException.violation("a maximum cannot be 0");
    }
    return value;
  }
}
