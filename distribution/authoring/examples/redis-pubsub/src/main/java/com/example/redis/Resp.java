package com.example.redis;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;

/** The wire format of answers: RESP2, the serialization protocol of Redis. */
final class Resp {

  static final byte[] NOTHING = {};
  static final byte[] OK = line('+', "OK");
  static final byte[] PONG = line('+', "PONG");
  static final byte[] NULL = line('$', "-1");

  private static final byte[] END = {'\r', '\n'};
  private static final int MAX_ERROR = 256;

  private Resp() {}

  /** An error begins with its kind, such as ERR. It may quote the peer, so it is made one line. */
  static byte[] error(String text) {
    String beginning = text.substring(0, Math.min(text.length(), MAX_ERROR));
    return line('-', beginning.replace('\r', ' ').replace('\n', ' '));
  }

  static byte[] integer(long value) {
    return line(':', Long.toString(value));
  }

  static byte[] bulk(String text) {
    return bulk(text.getBytes(UTF_8));
  }

  static byte[] bulk(byte[] bytes) {
    return join(line('$', Integer.toString(bytes.length)), bytes, END);
  }

  /** An array of elements that are encoded already. */
  static byte[] array(byte[]... elements) {
    return join(line('*', Integer.toString(elements.length)), join(elements));
  }

  private static byte[] line(char type, String text) {
    return (type + text + "\r\n").getBytes(UTF_8);
  }

  private static byte[] join(byte[]... parts) {
    var all = new ByteArrayOutputStream();
    for (byte[] part : parts) {
      all.writeBytes(part);
    }
    return all.toByteArray();
  }
}
