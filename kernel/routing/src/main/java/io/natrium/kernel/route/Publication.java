package io.natrium.kernel.route;

import static io.natrium.kernel.subject.WellKnownSubjects.MQTT_PUB_ACK;

import io.natrium.kernel.subject.Origin;
import io.natrium.spi.account.ReadLimit;
import io.natrium.spi.session.Message;
import io.natrium.spi.wire.Wire;
import java.util.Arrays;

/**
 * A message on its way through the router, with the range of its tail: what follows the sid in the
 * frames of its receivers. Its subject is the one that they subscribed to; they may be shown
 * another.
 *
 * <p>A flyweight owned by one publisher; borrowed by everything that it is passed to.
 */
public final class Publication implements BatchMemory.Borrower {

  private static final byte[] NONE = {};

  /** Bytes of copies that lie one behind the other, and so can form a run. */
  private static final int LONGEST_ROW = 1 << 16;

  /** Bytes of the sizes and line ends. */
  private static final int LINES = 32;

  private final Message message = new Message();
  private int tailOffset;
  private int tailLength;
  private byte[] shown = NONE;
  private int shownOffset;
  private int shownLength;
  private byte[] own = NONE;
  private int used;
  private byte[] replyPrefix = NONE;
  private Origin origin = Origin.SENDER;

  /** Null for one that allocates its copies. */
  private final BatchMemory memory;

  /** The bytes to borrow, going by the last batch. */
  private int expected;

  /** Makes one that is used once, or only points at the bytes of others. */
  public Publication() {
    this(null);
  }

  /** Makes one whose copies last until the end of the batch. */
  public Publication(BatchMemory memory) {
    this.memory = memory;
  }

  public Message message() {
    return message;
  }

  /** Sets the range of the tail in the buffer of the message. */
  public void tail(int offset, int length) {
    tailOffset = offset;
    tailLength = length;
  }

  /** Moves on to a message of the same form, so many bytes behind. */
  public void advance(int bytes) {
    advance(message, bytes);
    tailOffset += bytes;
  }

  static void advance(Message message, int bytes) {
    message.subject(message.subjectOffset() + bytes, message.subjectLength());
    message.headers(message.headerOffset() + bytes, message.headerLength());
    message.payload(message.payloadOffset() + bytes, message.payloadLength());
  }

  /** The gateway prefix that the reply subject came with, empty for none. Routes pass it on. */
  byte[] replyPrefix() {
    return replyPrefix;
  }

  public void replyPrefix(byte[] prefix) {
    replyPrefix = prefix;
  }

  Origin origin() {
    return origin;
  }

  /** Sets the origin of this message and the following ones. */
  public void origin(Origin made) {
    if (origin != made) { // saves the write barrier
      origin = made;
    }
  }

  /** True if the origin of the message does not reach its subject. */
  boolean exceedsOrigin() {
    return origin != Origin.SENDER
        && !origin.reaches(message.buffer(), message.subjectOffset(), message.subjectLength());
  }

  /** True if only streams are to get the message, whose subscribers get it once it is stored. */
  boolean isForStreams() {
    return message.replyLength() > MQTT_PUB_ACK.length
        && message.buffer()[message.replyOffset()] == '$'
        && PubAckBarrier.begins(
            MQTT_PUB_ACK, message.buffer(), message.replyOffset(), message.replyLength());
  }

  public int tailOffset() {
    return tailOffset;
  }

  public int tailLength() {
    return tailLength;
  }

  /** Bytes of headers and payload. */
  int bodyLength() {
    return message.headerLength() + message.payloadLength();
  }

  boolean hasHeaders() {
    return message.headerLength() > 0;
  }

  /** True if receivers are shown another subject than the one they subscribed to. */
  boolean isReaddressed() {
    return shownLength > 0;
  }

  /** True if the subject that a readdressed message shows is beyond a limit; null for none. */
  boolean isBeyond(ReadLimit limit) {
    return limit != null && !limit.allows(shown, shownOffset, shownLength);
  }

  /** Copies the shown subject; gives its length. */
  int copyShown(byte[] into, int at) {
    int length = shownLength();
    if (isReaddressed()) {
      System.arraycopy(shown, shownOffset, into, at, length);
    } else {
      System.arraycopy(message.buffer(), message.subjectOffset(), into, at, length);
    }
    return length;
  }

  int shownLength() {
    return isReaddressed() ? shownLength : message.subjectLength();
  }

  /** Takes the origin and the shown subject of the publication that it continues. */
  void inherit(Publication other) {
    origin = other.origin;
    shown = other.shown;
    shownOffset = other.shownOffset;
    shownLength = other.shownLength;
  }

  /**
   * Copies a message into memory of its own, with a tail in the usual form. The next copy uses the
   * same memory, so what is routed from it must have been appended by then.
   */
  public void encode(Message from) {
    used = 0;
    add(null, from);
  }

  /**
   * Copies a message like {@link #encode}, but behind those copied since {@link #rewind}. It goes
   * to the subscribers of {@code to}, or of its own subject if that is null.
   */
  public void add(byte[] to, Message from) {
    add(to, from, from.buffer(), from.replyOffset(), from.replyLength());
  }

  /** Copies a message likewise, whose reply subject is in an array of its own. */
  public void add(byte[] to, Message from, byte[] replies, int replyOffset, int reply) {
    byte[] source = from.buffer();
    int start = room(size(to, from, reply));
    int subject = from.subjectLength();
    System.arraycopy(source, from.subjectOffset(), own, start, subject);
    shownLength = 0;
    // A message to its own subject is an ordinary one, which an import may rename.
    if (to != null && !Arrays.equals(to, 0, to.length, own, start, start + subject)) {
      shown = own;
      shownOffset = start;
      shownLength = subject;
      start += subject;
      subject = to.length;
      System.arraycopy(to, 0, own, start, subject);
    }
    System.arraycopy(replies, replyOffset, own, start + subject, reply);
    finish(start, subject, reply, source, from.headerLength(), from);
  }

  /** Copies a message likewise, with the first bytes of an array as its header block. */
  public void add(Message from, byte[] block, int headers) {
    int subject = from.subjectLength();
    int reply = from.replyLength();
    int start = room(subject + reply + headers + from.payloadLength() + LINES);
    System.arraycopy(from.buffer(), from.subjectOffset(), own, start, subject);
    System.arraycopy(from.buffer(), from.replyOffset(), own, start + subject, reply);
    shownLength = 0;
    finish(start, subject, reply, block, headers, from);
  }

  /** True if {@link #add} does not replace the memory. */
  public boolean fits(byte[] to, Message from) {
    return fits(to, from, from.replyLength());
  }

  /**
   * True if {@link #add} needs no other memory than what there is.
   *
   * @param reply length of the reply subject
   */
  public boolean fits(byte[] to, Message from, int reply) {
    return used == 0 || used + size(to, from, reply) <= own.length;
  }

  private static int size(byte[] to, Message from, int reply) {
    return (to == null ? 0 : to.length)
        + from.subjectLength()
        + reply
        + from.headerLength()
        + from.payloadLength()
        + LINES;
  }

  /** Uses the memory from its beginning again, or more of it if it was short. */
  public void rewind() {
    if (own.length < LONGEST_ROW) {
      expected = Math.min(LONGEST_ROW, own.length * 4);
      own = NONE;
    }
    used = 0;
  }

  /**
   * Copies a message with other subjects, like {@link #encode}. The reply is empty for none, the
   * header block null for that of the message.
   */
  public void compose(byte[] subject, byte[] reply, byte[] headers, Message from) {
    int headerLength = headers == null ? from.headerLength() : headers.length;
    used = 0;
    room(subject.length + reply.length + headerLength + from.payloadLength() + LINES);
    System.arraycopy(subject, 0, own, 0, subject.length);
    System.arraycopy(reply, 0, own, subject.length, reply.length);
    finish(
        0,
        subject.length,
        reply.length,
        headers == null ? from.buffer() : headers,
        headerLength,
        from);
  }

  /** Points at nothing, and lets go of a copy that it has allocated. */
  public void clear() {
    if (memory == null) {
      own = NONE;
      used = 0;
    }
    message.wrap(NONE).subject(0, 0).payload(0, 0);
    shown = NONE;
    shownLength = 0;
  }

  @Override
  public void onTakenBack() {
    if (own != NONE) {
      expected = Math.min(LONGEST_ROW, Math.max(2 * used, expected / 2));
      own = NONE;
      used = 0;
    }
    clear();
  }

  /** The offset from which so many bytes are free. */
  private int room(int most) {
    if (own.length - used < most) {
      own = memory == null ? new byte[most] : memory.lend(Math.max(most, expected), this);
      used = 0;
    }
    return used;
  }

  /** Writes the tail behind subject and reply. The message may be the own one. */
  private void finish(int start, int subject, int reply, byte[] block, int headers, Message from) {
    byte[] source = from.buffer();
    boolean ownHeaders = block == source;
    int payload = from.payloadLength();
    int tail = start + subject;
    int at = tail + reply;
    if (reply > 0) {
      own[at++] = ' ';
    }
    if (headers > 0) {
      at = Wire.putDecimal(own, at, headers);
      own[at++] = ' ';
    }
    at = putLineEnd(Wire.putDecimal(own, at, headers + payload));
    System.arraycopy(block, ownHeaders ? from.headerOffset() : 0, own, at, headers);
    System.arraycopy(source, from.payloadOffset(), own, at + headers, payload);
    used = putLineEnd(at + headers + payload);
    message.wrap(own).subject(start, subject).reply(tail, reply);
    message.headers(at, headers).payload(at + headers, payload);
    tail(tail, used - tail);
  }

  private int putLineEnd(int at) {
    own[at] = '\r';
    own[at + 1] = '\n';
    return at + 2;
  }
}
