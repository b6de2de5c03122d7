package io.natrium.mqtt.message;

import io.natrium.mqtt.codec.PacketException;
import io.natrium.mqtt.codec.PacketReader;
import io.natrium.mqtt.codec.PacketWriter;
import io.natrium.spi.session.Message;
import io.natrium.spi.subject.Subjects;
import java.util.Arrays;

/**
 * What a server does that is aware of Sparkplug B (MQTT-20): it retains births as certificates, and
 * sets the time in deaths. Thread: any.
 */
public final class Sparkplug {
  private static final String CERTIFICATES = "$sparkplug.certificates.";
  private static final byte[] NAMESPACE = Headers.bytes("spBv1//0.");
  private static final byte[] CERTIFIED = Headers.bytes(CERTIFICATES);
  private static final byte[] BIRTH = Headers.bytes("BIRTH.");
  private static final byte[] DEATH = Headers.bytes("DEATH.");

  /** The key of field 1 as a varint of Protocol Buffers. */
  private static final int TIMESTAMP = 8;

  private Sparkplug() {}

  /** Whether a message is the birth of a node or a device. */
  public static boolean isBirth(Message message) {
    return is(BIRTH, message, 0);
  }

  /** A copy of a birth with the subject of its certificate and no headers. */
  public static Message certificate(Message birth) {
    return Message.of(CERTIFICATES + birth.subject(), null, null, birth.payload());
  }

  /** The subject of the birth for that of a certificate; any other subject as it is. */
  public static String published(String subject) {
    return subject.startsWith(CERTIFICATES) ? subject.substring(CERTIFICATES.length()) : subject;
  }

  static boolean isCertificate(Message message, int prefix) {
    return has(CERTIFIED, message, message.subjectOffset() + prefix)
        && is(BIRTH, message, prefix + CERTIFIED.length);
  }

  static boolean isDeath(Message message, int prefix) {
    return is(DEATH, message, prefix);
  }

  /** Topics are {@code spBv1.0/GROUP/TYPE/NODE}, with one more level for a device. */
  private static boolean is(byte[] type, Message message, int prefix) {
    int start = message.subjectOffset() + prefix;
    if (!has(NAMESPACE, message, start)) {
      return false;
    }
    byte[] bytes = message.buffer();
    int length = message.subjectLength() - prefix;
    int at = Subjects.tokenEnd(bytes, start + NAMESPACE.length, start + length) + 1;
    return has(type, message, at + 1)
        && (bytes[at] == 'N' || bytes[at] == 'D')
        && Subjects.tokens(bytes, start, length) <= 5;
  }

  private static boolean has(byte[] part, Message message, int at) {
    return at + part.length < message.subjectOffset() + message.subjectLength()
        && message.buffer()[at] == part[0]
        && Arrays.equals(message.buffer(), at, at + part.length, part, 0, part.length);
  }

  /** Sets the timestamp of a payload. One that is not in Protocol Buffers stays as it is. */
  static byte[] withTimestamp(byte[] payload, long millis) {
    PacketReader in = new PacketReader().on(payload, 0, payload.length);
    int before = payload.length;
    try {
      while (in.left() > 0 && before == payload.length) {
        int start = in.position();
        if (skipField(in) == TIMESTAMP) {
          before = start;
        }
      }
    } catch (PacketException otherFormat) {
      return payload;
    }
    PacketWriter out = new PacketWriter(payload.length + Long.BYTES).write(payload, 0, before);
    out.writeByte(TIMESTAMP).writeVariable(millis).write(payload, in.position(), in.left());
    return out.copy();
  }

  /** Skips a field and gives its key. */
  private static int skipField(PacketReader in) throws PacketException {
    int key = in.readVariable();
    switch (key < TIMESTAMP ? -1 : key & 7) {
      case 0 -> {
        int digit;
        do {
          digit = in.readByte();
        } while (digit > 0x7f);
      }
      case 1 -> in.skip(Long.BYTES);
      case 2 -> in.skip(in.readVariable());
      case 5 -> in.skip(Integer.BYTES);
      default -> throw PacketException.malformed("no field has the key " + key);
    }
    return key;
  }
}
