package io.natrium.mqtt.codec;

import java.util.Arrays;

/**
 * Cuts the bytes of a peer into packets. A packet that lies whole in what was read is passed
 * without a copy. The length is checked before anything is kept, and memory grows with the bytes
 * that came, not with the length that was announced. Owned by the loop of the connection.
 */
public final class PacketFramer {

  private static final int LONGEST_HEADER = 5;
  private static final int FIRST_ROOM = 256;

  /** Takes packets. */
  public interface Packets {

    /**
     * Says how long a packet of a kind may be, before its body is waited for.
     *
     * @param first first byte
     * @throws PacketException if no such packet may come now
     */
    int longest(int first) throws PacketException;

    /**
     * Takes a packet.
     *
     * @param first first byte
     * @param bytes borrowed for the call
     */
    void packet(int first, byte[] bytes, int offset, int length) throws PacketException;

    /** Whether the next packet may be passed; otherwise {@link #resume} goes on. */
    boolean isReady();
  }

  private final Packets packets;
  private byte[] kept;
  private int length;

  /** Whether what is kept may be several packets. */
  private boolean waited;

  /** Makes a framer in front of {@code packets}. */
  public PacketFramer(Packets packets) {
    this.packets = packets;
  }

  /** Takes bytes of the peer, which are borrowed for the call. */
  public void take(byte[] bytes, int offset, int count) throws PacketException {
    if (waited) {
      resume();
    }
    int at = offset;
    int end = offset + count;
    while (kept != null && at < end && packets.isReady()) {
      at = complete(bytes, at, end);
    }
    while (at < end && packets.isReady()) {
      int size = size(bytes, at, end);
      if (size < 0 || size > end - at) {
        break;
      }
      pass(bytes, at, size);
      at += size;
    }
    if (at < end) {
      keep(bytes, at, end - at, Integer.MAX_VALUE);
      waited = !packets.isReady();
    }
  }

  /** Goes on after {@link Packets#isReady} has changed. */
  public void resume() throws PacketException {
    if (kept != null && packets.isReady()) {
      byte[] bytes = kept;
      kept = null;
      int count = length;
      length = 0;
      waited = false;
      take(bytes, 0, count);
    }
  }

  /** Whether bytes came that wait for {@link #resume}. */
  public boolean isWaiting() {
    return waited;
  }

  /** How many bytes wait for the rest of their packet, or to be taken. */
  public int held() {
    return kept == null ? 0 : length;
  }

  /** Length of the packet that has begun, 0 if it is not known or none has. */
  public int expected() throws PacketException {
    return kept == null || waited ? 0 : Math.max(0, size(kept, 0, length));
  }

  /** Frees what is kept. */
  public void clear() {
    kept = null;
    length = 0;
  }

  /** Adds to the packet that has begun; gives where the bytes after it are. */
  private int complete(byte[] bytes, int from, int end) throws PacketException {
    int size = size(kept, 0, length);
    int missing = size < 0 ? 1 : size - length;
    int more = Math.min(missing, end - from);
    keep(bytes, from, more, size);
    int all = length;
    if (size(kept, 0, all) == all) {
      byte[] whole = kept;
      clear();
      pass(whole, 0, all);
    }
    return from + more;
  }

  /** The array does not double beyond {@code most}, the length of the packet. */
  private void keep(byte[] bytes, int from, int count, int most) {
    if (kept == null) {
      kept = new byte[Math.max(FIRST_ROOM, count)];
    } else if (length + count > kept.length) {
      kept = Arrays.copyOf(kept, Math.max(length + count, Math.min(most, kept.length * 2)));
    }
    System.arraycopy(bytes, from, kept, length, count);
    length += count;
  }

  /**
   * Length of the packet that begins at a place, its header included; -1 if it is not known yet.
   */
  private int size(byte[] bytes, int from, int end) throws PacketException {
    int first = bytes[from] & 0xff;
    int longest = packets.longest(first);
    int body = 0;
    for (int i = 1; i < LONGEST_HEADER; i++) {
      if (from + i >= end) {
        return -1;
      }
      int next = bytes[from + i];
      body |= (next & 0x7f) << 7 * (i - 1);
      if (next >= 0) {
        if (body > longest) {
          throw new PacketException(
              ReasonCode.PACKET_TOO_LARGE, "a packet of " + body + " bytes is too large");
        }
        return 1 + i + body;
      }
    }
    throw PacketException.malformed("malformed variable int");
  }

  private void pass(byte[] bytes, int from, int size) throws PacketException {
    int header = 2;
    while (bytes[from + header - 1] < 0) {
      header++;
    }
    packets.packet(bytes[from] & 0xff, bytes, from + header, size - header);
  }
}
