package io.natrium.mqtt.codec;

/**
 * The good-bye of a client (section 3.14).
 *
 * @param reason 0, or a code of MQTT 5
 * @param sessionExpiry seconds for which the session is to be kept, -1 for as agreed
 */
public record DisconnectPacket(int reason, long sessionExpiry) {

  private static final int SERVER_REFERENCE = 28;

  /** Reads one. */
  public static DisconnectPacket read(PacketReader in, int version) throws PacketException {
    if (version != 5) {
      in.finish();
    }
    int reason = in.left() > 0 ? in.readByte() : 0;
    long expiry = -1;
    if (in.left() > 0) {
      PropertyScan scan = new PropertyScan(in);
      while (scan.next()) {
        switch (scan.id()) {
          case Property.SESSION_EXPIRY -> expiry = in.readInt();
          case Property.REASON_STRING, SERVER_REFERENCE -> in.readText();
          case Property.USER -> scan.skipPair();
          default -> throw scan.unexpected();
        }
      }
    }
    in.finish();
    return new DisconnectPacket(reason, expiry);
  }
}
