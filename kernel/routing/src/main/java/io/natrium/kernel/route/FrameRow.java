package io.natrium.kernel.route;

import io.natrium.kernel.interest.MatchResult;
import io.natrium.kernel.interest.MatchResult.Target;
import io.natrium.kernel.interest.SubscriptionEntry;
import io.natrium.kernel.outbound.Frame;
import io.natrium.kernel.outbound.OutboundBuffer;
import io.natrium.spi.session.Message;
import io.natrium.spi.wire.Wire;
import java.util.Arrays;

/**
 * Frames of messages that go to one receiver, who is shown another subject than the one it is found
 * by: written one behind the other, and appended to the receiver's buffer together. Owned by the
 * owner of the fan-out.
 */
final class FrameRow implements BatchMemory.Borrower {

  private static final byte[] VERB = {'H', 'M', 'S', 'G', ' '};
  private static final int LARGEST = 1 << 16;
  private static final int SMALLEST = 1 << 11;
  private static final int MOST_FRAMES = 1 << 8;
  private static final byte[] NONE = {};

  /** What the sizes, blanks and line ends of a frame take. */
  private static final int LINES = 48;

  private final Frame single = new Frame();
  private final BatchMemory memory;
  private byte[] frames = NONE;
  private int[] ends = new int[16];
  private int length;
  private int count;
  private int bodyBytes;
  private Target target;

  FrameRow(BatchMemory memory) {
    this.memory = memory;
  }

  @Override
  public void onTakenBack() {
    frames = NONE;
    single.clear();
  }

  /** The only receiver of a message if it can be part of a row, else null. */
  static Target receiver(MatchResult match, Message message) {
    Target receiver = match.lone();
    return receiver != null
            && match.formsRuns()
            && !receiver.isLink()
            && receiver.subject() == null
            && (message.headerLength() == 0 || receiver.entry().outbound().headers())
        ? receiver
        : null;
  }

  boolean isEmpty() {
    return count == 0;
  }

  /** Whether a row has frames for others than a receiver, or no room for another one. */
  boolean isOver(Target receiver) {
    return count > 0 && (receiver != target || length > LARGEST / 2 || count == MOST_FRAMES);
  }

  /**
   * Writes the frame of a message behind the others.
   *
   * @param message subject that is shown, headers, payload
   * @return false if it is too large; nothing is written then
   */
  boolean add(Target receiver, Message message, byte[] reply, int replyOffset, int replyLength) {
    byte[] sid = receiver.entry().sid();
    int headers = message.headerLength();
    int body = headers + message.payloadLength();
    int most = LINES + message.subjectLength() + sid.length + replyLength + body;
    if (most > LARGEST / 2) {
      return false;
    }
    if (frames.length - length < most) {
      byte[] more = memory.lend(Math.min(LARGEST, Math.max(SMALLEST, 4 * (length + most))), this);
      System.arraycopy(frames, 0, more, 0, length);
      frames = more;
    }
    if (count == 0) {
      target = receiver;
    }
    int verb = headers > 0 ? 0 : 1;
    int at = put(VERB, verb, VERB.length - verb, length);
    at = putWord(message.buffer(), message.subjectOffset(), message.subjectLength(), at);
    at = putWord(sid, 0, sid.length, at);
    if (replyLength > 0) {
      at = putWord(reply, replyOffset, replyLength, at);
    }
    if (headers > 0) {
      at = Wire.putDecimal(frames, at, headers);
      frames[at++] = ' ';
    }
    at = putLineEnd(Wire.putDecimal(frames, at, body));
    at = put(message.buffer(), message.headerOffset(), headers, at);
    at = put(message.buffer(), message.payloadOffset(), message.payloadLength(), at);
    length = putLineEnd(at);
    if (count == ends.length) {
      ends = Arrays.copyOf(ends, count * 2);
    }
    ends[count++] = length;
    bodyBytes += body;
    return true;
  }

  private int put(byte[] from, int offset, int size, int at) {
    System.arraycopy(from, offset, frames, at, size);
    return at + size;
  }

  private int putWord(byte[] from, int offset, int size, int at) {
    int end = put(from, offset, size, at);
    frames[end] = ' ';
    return end + 1;
  }

  private int putLineEnd(int at) {
    frames[at] = '\r';
    frames[at + 1] = '\n';
    return at + 2;
  }

  SubscriptionEntry entry() {
    return target.entry();
  }

  int bodyBytes() {
    return bodyBytes;
  }

  /** Appends all frames to the buffer of the receiver, and gives what that said; ends the row. */
  int append() {
    SubscriptionEntry entry = target.entry();
    OutboundBuffer outbound = entry.outbound();
    int bits = outbound.appendEncoded(entry, frames, length, count, bodyBytes);
    if (bits == 0) {
      bits = appendSingly(entry, outbound);
    }
    length = 0;
    count = 0;
    bodyBytes = 0;
    target = null;
    return bits;
  }

  /** Where a limit allows only some of them. */
  private int appendSingly(SubscriptionEntry entry, OutboundBuffer outbound) {
    int bits = 0;
    int taken = 0;
    int from = 0;
    for (int i = 0; i < count; i++) {
      single.head(frames, from, ends[i] - from);
      single.tail(frames, 0, 0, bodyBytes / count);
      int one = outbound.append(entry, single);
      bits |= one & (1 << OutboundBuffer.COUNT_SHIFT) - 1;
      taken += one >>> OutboundBuffer.COUNT_SHIFT;
      from = ends[i];
    }
    return taken << OutboundBuffer.COUNT_SHIFT | bits;
  }
}
