package io.natrium.mqtt.codec;

/**
 * PUBACK, PUBREC, PUBREL and PUBCOMP: a packet identifier and maybe a reason (sections 3.4 to 3.7).
 */
public final class AckPacket {
  /** The most bytes that {@link #write} needs. */
  public static final int LONGEST = 5;

  private AckPacket() {}

  /** Writes one to the beginning of an array, and gives its length. */
  public static int write(byte[] into, int type, int id, int reason) {
    int body = reason == ReasonCode.SUCCESS ? 2 : 3;
    into[0] = (byte) (type == PacketType.PUBREL ? type | 2 : type);
    into[1] = (byte) body;
    into[2] = (byte) (id >> 8);
    into[3] = (byte) id;
    into[4] = (byte) reason;
    return 2 + body;
  }

  /** Makes a PUBACK, PUBREC or PUBCOMP of MQTT 5 with a reason string. */
  public static byte[] explained(int type, int id, int reason, String text) {
    PacketWriter properties =
        new PacketWriter(64).writeByte(Property.REASON_STRING).writeText(text);
    return new PacketWriter(64)
        .writeShort(id)
        .writeByte(reason)
        .writeProperties(properties)
        .end(type)
        .copy();
  }

  /** Reads what follows the packet identifier, and gives the reason code. */
  public static int readReason(PacketReader in, int version) throws PacketException {
    int reason = version == 5 && in.left() > 0 ? in.readByte() : ReasonCode.SUCCESS;
    if (version == 5 && in.left() > 0) {
      PropertyScan scan = new PropertyScan(in);
      while (scan.next()) {
        switch (scan.id()) {
          case Property.REASON_STRING -> in.readText();
          case Property.USER -> scan.skipPair();
          default -> throw scan.unexpected();
        }
      }
    }
    in.finish();
    return reason;
  }
}
