package io.natrium.mqtt.message;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.natrium.spi.session.Message;
import io.natrium.spi.subject.AccountHash;
import java.util.Arrays;

/**
 * The header that names who published a message: hashes of the client identifier, of the account
 * and of the stream that keeps its messages. It is the second header, so it is found without a
 * search. Immutable.
 */
public final class Sender {
  private static final byte[] NAME = Headers.bytes("Nmqtt-Client:");
  private static final int PART = 4;
  private static final int ACCOUNT = NAME.length + 8;
  private static final int STREAM = ACCOUNT + PART;

  /** Length of the header with its line end. */
  static final int LENGTH = STREAM + PART + 2;

  private final byte[] line;

  /**
   * Makes the header of a client.
   *
   * @param client the {@link AccountHash} of its identifier
   * @param home see {@link #home}
   */
  public Sender(String client, String home) {
    line = Headers.bytes(new String(NAME, ISO_8859_1) + client + home + "\r\n");
  }

  /** What the clients of an account have in common, by the time at which its stream was created. */
  public static String home(String account, String created) {
    return AccountHash.of(account).substring(0, PART) + AccountHash.of(created).substring(0, PART);
  }

  byte[] line() {
    return line;
  }

  /** Whether this client published a message. */
  public boolean published(Message message) {
    int at = find(message);
    return at >= 0 && agrees(message, at, NAME.length, STREAM);
  }

  /**
   * Whether a message was stored for the sessions of another account, and came by an import. One
   * part alone does not say so: a leaf node has its own name for an account, and a restore creates
   * the stream again.
   */
  public boolean isForeign(Message message) {
    int at = find(message);
    return at >= 0
        && !agrees(message, at, ACCOUNT, STREAM)
        && !agrees(message, at, STREAM, STREAM + PART);
  }

  private boolean agrees(Message message, int at, int from, int to) {
    return Arrays.equals(message.buffer(), at + from, at + to, line, from, to);
  }

  /** Where the header begins in the buffer of a message, -1 if the message has none. */
  static int find(Message message) {
    int at = MessageOrigin.secondHeader(message);
    return at >= 0
            && at + LENGTH <= message.headerOffset() + message.headerLength()
            && Arrays.equals(message.buffer(), at, at + NAME.length, NAME, 0, NAME.length)
        ? at
        : -1;
  }
}
