package io.natrium.launcher.cache;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;

/** An MQTT client of the server of a training. Blocks. Thread: the main thread. */
final class TrainingDevice implements AutoCloseable {

  private static final int CONNECT = 0x10;
  private static final int CONNACK = 0x20;
  private static final int PUBLISH = 0x30;
  private static final int PUBACK = 0x40;
  private static final int PUBREC = 0x50;
  private static final int PUBREL = 0x62;
  private static final int PUBCOMP = 0x70;
  private static final int SUBSCRIBE = 0x82;
  private static final int SUBACK = 0x90;
  private static final int UNSUBSCRIBE = 0xa2;
  private static final int UNSUBACK = 0xb0;
  private static final int DISCONNECT = 0xe0;

  private static final int RETAIN = 1;
  private static final int QOS_1 = 2;
  private static final int QOS_2 = 4;

  private static final String CLEAN = "\2";
  private static final String LASTING_WITH_WILL = "\4";
  private static final String KEEP_ALIVE = "\0\0";

  private final Socket socket;
  private final DataInputStream in;

  /** An empty list of properties in MQTT 5, nothing in 3.1.1. */
  private final String properties;

  private TrainingDevice(String url, boolean isVersion5) throws IOException {
    socket = TrainingClient.open(url);
    in = new DataInputStream(socket.getInputStream());
    properties = isVersion5 ? "\0" : "";
  }

  /** Has a clean session of MQTT 5 and a lasting one of 3.1.1 publish to themselves. */
  static void visit(String url) throws IOException {
    try (TrainingDevice device = new TrainingDevice(url, true)) {
      device.send(CONNECT, text("MQTT") + '\5' + CLEAN + KEEP_ALIVE + '\0' + text(""));
      device.exchangeMessages();
    }
    try (TrainingDevice device = new TrainingDevice(url, false)) {
      String will = text("wills") + text("gone");
      device.send(CONNECT, text("MQTT") + '\4' + LASTING_WITH_WILL + KEEP_ALIVE + text("d") + will);
      device.exchangeMessages();
    }
  }

  private void exchangeMessages() throws IOException {
    String topic = text("training/a");
    await(CONNACK);
    send(PUBLISH | QOS_1 | RETAIN, topic + id(1) + properties + "hello");
    await(PUBACK);
    send(SUBSCRIBE, id(2) + properties + text("training/#") + '\2');
    await(SUBACK);
    send(PUBLISH, topic + properties + "hello");
    send(PUBLISH | QOS_1, topic + id(3) + properties + "hello");
    await(PUBACK);
    send(PUBLISH | QOS_2, topic + id(4) + properties + "hello");
    await(PUBREC);
    send(PUBREL, id(4));
    await(PUBCOMP);
    send(UNSUBSCRIBE, id(5) + properties + text("training/#"));
    await(UNSUBACK);
    send(DISCONNECT, "");
  }

  private static String id(int number) {
    return "\0" + (char) number;
  }

  private static String text(String ascii) {
    return id(ascii.length()) + ascii;
  }

  /** Sends a packet of less than 128 bytes, with a character for each byte. */
  private void send(int type, String body) throws IOException {
    String packet = String.valueOf((char) type) + (char) body.length() + body;
    socket.getOutputStream().write(packet.getBytes(ISO_8859_1));
  }

  /** Reads up to a packet of a type, and acknowledges deliveries with QoS 1. */
  private void await(int wanted) throws IOException {
    int type;
    do {
      type = in.readUnsignedByte();
      byte[] body = new byte[in.readUnsignedByte()];
      in.readFully(body);
      if ((type & ~RETAIN) == (PUBLISH | QOS_1)) {
        send(PUBACK, new String(body, 2 + body[1], 2, ISO_8859_1));
      }
    } while (type != wanted);
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
