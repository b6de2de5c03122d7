package io.natrium.mqtt.codec;

/** Goes through the properties of a packet; each but user properties comes once. One thread. */
final class PropertyScan {

  private final PacketReader in;
  private final int end;
  private int id;
  private long seen;

  PropertyScan(PacketReader in) throws PacketException {
    this.in = in;
    int length = in.readVariable();
    if (length > in.left()) {
      throw PacketException.malformed("the properties are longer than the packet");
    }
    end = in.position() + length;
  }

  boolean next() throws PacketException {
    if (in.position() >= end) {
      if (in.position() > end) {
        throw PacketException.malformed("a property is longer than it may be");
      }
      return false;
    }
    id = in.readVariable();
    if (id != Property.USER) {
      long bit = id < Long.SIZE ? 1L << id : 0;
      if ((seen & bit) != 0) {
        throw PacketException.violation("property " + id + " comes twice");
      }
      seen |= bit;
    }
    return true;
  }

  int id() {
    return id;
  }

  void skipPair() throws PacketException {
    in.readText();
    in.readText();
  }

  PacketException unexpected() {
    return PacketException.malformed("property " + id + " may not be here");
  }
}
