package io.natrium.bench.mqtt;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.List;

/** A client of MQTT 3.1.1. It sends what it has collected before it waits. One thread. */
final class Device implements Closeable {
  static final int CONNACK = 0x20;
  static final int PUBACK = 0x40;
  static final int SUBACK = 0x90;
  private static final int PUBLISH = 0x30;
  private static final int PATIENCE_MILLIS = 60_000;

  /** A payload is a number and these bytes, 64 in all. */
  private static final byte[] FILLER = new byte[56];

  private final Socket socket;
  private final ByteBuffer in;
  private final ByteBuffer out;
  private int first;
  private int body;

  /** Sends CONNECT; the buffers have {@code room} bytes each. */
  Device(int port, String id, boolean stored, int room) throws IOException {
    socket = new Socket(InetAddress.getLoopbackAddress(), port);
    socket.setTcpNoDelay(true);
    socket.setSoTimeout(PATIENCE_MILLIS);
    socket.setSoLinger(true, 0); // closed sockets would use up the ports
    in = ByteBuffer.allocate(room).limit(0);
    out = ByteBuffer.allocate(room);
    begin(0x10, 12 + id.length());
    text("MQTT".getBytes(US_ASCII))
        .put((byte) 4)
        .put((byte) (stored ? 0 : 2))
        .putShort((short) 600);
    text(id.getBytes(US_ASCII));
    flush();
  }

  private void begin(int type, int length) throws IOException {
    if (out.remaining() < length + 3) {
      flush();
    }
    out.put((byte) type);
    if (length > 0x7f) {
      out.put((byte) (length | 0x80)).put((byte) (length >> 7));
    } else {
      out.put((byte) length);
    }
  }

  private ByteBuffer text(byte[] text) {
    return out.putShort((short) text.length).put(text);
  }

  void subscribe(List<byte[]> filters, int qos) throws IOException {
    begin(0x82, 2 + filters.stream().mapToInt(filter -> filter.length + 3).sum());
    out.putShort((short) 1);
    filters.forEach(filter -> text(filter).put((byte) qos));
    flush();
  }

  void publish(byte[] topic, int qos, long number) throws IOException {
    begin(PUBLISH | qos << 1, 2 + topic.length + 2 * qos + Long.BYTES + FILLER.length);
    text(topic);
    if (qos > 0) {
      out.putShort((short) (number % 0xffff + 1));
    }
    out.putLong(number).put(FILLER);
  }

  /** Reads a message, which has to have this number, and acknowledges it. */
  void receive(long number) throws IOException {
    await(PUBLISH);
    long found = in.getLong(in.position() - FILLER.length - Long.BYTES);
    if (found != number) {
      throw new IOException("message " + found + " came in place of " + number);
    }
    if ((first & 6) != 0) {
      begin(PUBACK, 2);
      out.putShort(in.getShort(body + 2 + in.getShort(body)));
    }
  }

  /** Reads a packet, which has to end with this code. */
  void await(int type, int code) throws IOException {
    await(type);
    if (in.get(in.position() - 1) != code) {
      throw new IOException("the broker refused with a packet of type " + (type >> 4));
    }
  }

  /** Reads a packet of a type; those of these modes are shorter than 128 bytes. */
  void await(int type) throws IOException {
    fill(2);
    first = in.get();
    int length = in.get();
    if ((first & 0xf0) != type || length < 0) {
      throw new IOException("unexpected packet of type " + (first >> 4 & 15));
    }
    fill(length);
    body = in.position();
    in.position(body + length);
  }

  private void fill(int bytes) throws IOException {
    while (in.remaining() < bytes) {
      flush();
      in.compact();
      int count = socket.getInputStream().read(in.array(), in.position(), in.remaining());
      if (count < 0) {
        throw new EOFException("the broker closed the connection");
      }
      in.position(in.position() + count).flip();
    }
  }

  void flush() throws IOException {
    socket.getOutputStream().write(out.array(), 0, out.position());
    out.clear();
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
