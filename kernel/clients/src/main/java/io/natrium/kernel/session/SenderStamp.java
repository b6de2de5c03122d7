package io.natrium.kernel.session;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.kernel.account.Account;
import io.natrium.kernel.interest.ByteKey;
import io.natrium.kernel.permission.SenderRules;
import io.natrium.kernel.route.BatchMemory;
import io.natrium.kernel.route.Publication;
import io.natrium.spi.session.Message;
import io.natrium.spi.session.SenderHeaders;
import java.util.Arrays;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Adds a client's {@link SenderHeaders} to its messages, which must claim none themselves. Owned by
 * the client's loop; allocates only when the login changes.
 */
@NullMarked
final class SenderStamp implements BatchMemory.Borrower {

  private static final byte[] VERSION = "NATS/1.0".getBytes(ISO_8859_1);
  private static final byte[] FIRST_LINE = "NATS/1.0\r\n".getBytes(ISO_8859_1);
  private static final byte[] NONE = {};
  private static final int LINE_END = 2;

  private final Session session;
  private final ByteKey probe = ByteKey.probe();
  private final Publication stamped;
  private byte[] block = NONE;

  SenderStamp(Session session) {
    this.session = session;
    stamped = new Publication(session.batchMemory());
  }

  /** The end of a header block that names an account and a user; that is empty for none. */
  static byte[] lines(String account, String user) {
    String first = user.isEmpty() ? "" : SenderHeaders.USER + ": " + encoded(user) + "\r\n";
    return (first + SenderHeaders.ACCOUNT + ": " + encoded(account) + "\r\n\r\n")
        .getBytes(ISO_8859_1);
  }

  /** Clients trim values, and some take only ASCII. Two names must never look the same to one. */
  private static String encoded(String name) {
    byte[] bytes = name.getBytes(UTF_8);
    StringBuilder text = new StringBuilder();
    for (int i = 0; i < bytes.length; i++) {
      byte next = bytes[i];
      boolean isPlain =
          next == ' ' ? i > 0 && i < bytes.length - 1 : next > ' ' && next <= '~' && next != '%';
      text.append(isPlain ? String.valueOf((char) next) : "%%%02X".formatted(next));
    }
    return text.toString();
  }

  /** The max bytes that a message of a client grows by. Thread: any. */
  static int maxGrowth(Session session) {
    return scope(session) == null
        ? 0
        : FIRST_LINE.length + session.authorization().senderLines().length;
  }

  private static SenderRules.@Nullable Scope scope(Session session) {
    Account account = session.account();
    return account == null ? null : account.hooks().senders().scope(account.name());
  }

  boolean covers(Message message) {
    SenderRules.Scope scope = scope(session);
    return scope != null && scope.covers(message, probe);
  }

  /** Why a message cannot get its sender; empty if it can. */
  String obstacle(Message message) {
    if (isTooLarge(message)) {
      return "with the headers of verified_sender it exceeds max_payload";
    }
    return message.headerLength() == 0 || isWellFormed(message)
        ? ""
        : "its header block is malformed";
  }

  /** A leaf node connection would be closed at such a message. */
  boolean isTooLarge(Message message) {
    return (long) headerLength(message) + message.payloadLength() > session.maxPayload();
  }

  private int headerLength(Message message) {
    int kept = message.headerLength() == 0 ? FIRST_LINE.length : message.headerLength() - LINE_END;
    return kept + session.authorization().senderLines().length;
  }

  /** Whether every client reads the block to its end, so that nothing in it hides the sender. */
  private static boolean isWellFormed(Message message) {
    byte[] bytes = message.buffer();
    int start = message.headerOffset();
    int end = start + message.headerLength();
    if (!Arrays.equals(
        bytes, start, Math.min(end, start + VERSION.length), VERSION, 0, VERSION.length)) {
      return false;
    }
    boolean isHeader = true; // the first line needs no colon
    for (int at = start; at < end - 1 && bytes[at] != '\n' && bytes[at] != 0; at++) {
      if (bytes[at] != '\r') {
        isHeader |= bytes[at] == ':';
      } else if (bytes[at + 1] == '\n' && isHeader) {
        at++;
        start = at + 1;
        isHeader = false;
      } else {
        return at == start && at == end - LINE_END && bytes[at + 1] == '\n';
      }
    }
    return false;
  }

  /**
   * A copy with the sender, for a message without an {@link #obstacle}. The sender comes last,
   * where no line can continue it.
   */
  Publication of(Message message) {
    int length = headerLength(message);
    if (block.length < length) {
      block = session.batchMemory().lend(2 * length, this);
    }
    writeBlock(message, block);
    // Copies lie one behind the other, so that receivers get them in runs.
    if (!stamped.fits(null, message, message.replyLength() + length - message.headerLength())) {
      session.endRun();
      stamped.rewind();
    }
    stamped.add(message, block, length);
    return stamped;
  }

  /** A message of its own with the sender, likewise. Thread: any, for a stamp of its own. */
  Message copyOf(Message message) {
    byte[] headers = new byte[headerLength(message)];
    writeBlock(message, headers);
    Publication copy = new Publication();
    copy.add(message, headers, headers.length);
    return copy.message();
  }

  private void writeBlock(Message message, byte[] into) {
    byte[] lines = session.authorization().senderLines();
    int kept = headerLength(message) - lines.length;
    if (message.headerLength() == 0) {
      System.arraycopy(FIRST_LINE, 0, into, 0, kept);
    } else {
      System.arraycopy(message.buffer(), message.headerOffset(), into, 0, kept);
    }
    System.arraycopy(lines, 0, into, kept, lines.length);
  }

  @Override
  public void onTakenBack() {
    block = NONE;
  }
}
