package io.natrium.shared.link;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.spi.link.LinkAccount;
import io.natrium.spi.memory.SpareArrays;
import io.natrium.spi.session.Message;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Finds the frames of another server in what a read brought, and keeps an unfinished one. Until
 * {@link #accept} it takes short lines only, so that a peer that has not shown who it is costs
 * little memory. Owned by the connection's loop.
 */
public final class FrameParser {

  /** What the frames mean. Buffers, messages and lists are borrowed for the call. */
  public interface Frames {

    /** An operation that is neither a message nor interest, with its arguments. */
    void line(Verb verb, byte[] buffer, int start, int end);

    /** The interest of the other server begins, changes or ends. */
    void interest(InterestLine interest);

    /**
     * A message.
     *
     * @param origin the cluster of the leaf node where it was published, empty for none
     * @param account empty where the dialect names none
     * @param queues the groups of which this server picks a member
     */
    void message(String origin, String account, Message message, List<byte[]> queues);

    /** The frame that was kept unfinished has been handled, and its memory is free. */
    default void completed() {}

    /** Says whether a message may have so many bytes; if not, it has closed the connection. */
    default boolean takes(int size) {
      return true;
    }

    /**
     * Where plain messages without an origin may go in rows, past {@link #message}; null for
     * nowhere.
     */
    default LinkAccount rowsOf(String account, Message first) {
      return null;
    }
  }

  private static final byte[] NOTHING = {};
  private static final int INCOMPLETE = -1;
  private static final int LONGEST_GREETING = 1 << 16;
  private static final int LONGEST_LINE = 1 << 20;

  /** Leaves room for the account and the origin, which a route adds to the line of a leaf node. */
  private static final int LONGEST_LEAF_LINE = LONGEST_LINE / 4;

  private static final int LARGEST_BODY = 65 << 20;
  private static final int KEPT_QUEUES = 1 << 6;

  private final Frames frames;
  private final Message message = new Message();
  private final SpareArrays spares;
  private final Words words = new Words();
  private List<byte[]> queues = new ArrayList<>();
  private byte[] kept = NOTHING;
  private int keptLength;

  /** The size of the unfinished frame, 0 while its control line is unfinished. */
  private int frameLength;

  /** Null until the peer has shown who it is. */
  private Dialect dialect;

  private boolean paused;
  private int longestGreeting = LONGEST_GREETING;

  FrameParser(Frames frames, SpareArrays spares) {
    this.frames = frames;
    this.spares = spares;
  }

  /** Raises the limit of the lines before {@link #accept}. */
  void allowGreeting(int bytes) {
    longestGreeting = Math.max(LONGEST_GREETING, bytes);
  }

  /** Takes messages and interest from now on. */
  void accept(Dialect spoken) {
    dialect = spoken;
    words.remember(spoken == Dialect.LEAF ? Words.FEW : Words.MANY);
  }

  /** Frees the unfinished frame. Not within {@link #parse}. */
  void discard() {
    kept = NOTHING;
    keptLength = 0;
    frameLength = 0;
  }

  /** Bytes of memory that hold an unfinished frame. */
  int held() {
    return kept.length;
  }

  /** The length that the unfinished frame will have, 0 if that is not known. */
  int awaited() {
    return frameLength;
  }

  /** Ends the current call of {@link #parse} behind the frame that is being handled. */
  void pause() {
    paused = true;
  }

  /**
   * Handles every whole frame and keeps the rest.
   *
   * @return {@code end}, or the offset of the first byte behind a {@link #pause}
   * @throws ProtocolException if the bytes are no frames
   */
  int parse(byte[] buffer, int offset, int end) {
    paused = false;
    int at = offset;
    while (at < end && !paused) {
      int next = keptLength > 0 ? complete(buffer, at, end) : frame(buffer, at, end);
      if (next == INCOMPLETE) {
        keep(buffer, at, end);
        next = end;
      }
      at = next;
    }
    // The arrays are borrowed, and an idle link must not keep them.
    message.wrap(NOTHING);
    words.clear();
    clearQueues();
    return at;
  }

  /** Adds to the unfinished frame no more than belongs to it. */
  private int complete(byte[] buffer, int at, int end) {
    int next = frameLength > 0 ? at + frameLength - keptLength : find(buffer, at, end, '\n') + 1;
    if (next > end) {
      return INCOMPLETE;
    }
    keep(buffer, at, next);
    if (frame(kept, 0, keptLength) != INCOMPLETE) {
      keptLength = 0;
      frameLength = 0;
      spares.give(kept);
      kept = NOTHING;
      frames.completed();
    }
    return next;
  }

  private void keep(byte[] buffer, int from, int to) {
    int total = keptLength + to - from;
    if (frameLength == 0) {
      checkLine(total - 1);
    }
    if (total > kept.length) {
      byte[] larger = spares.take(frameLength > 0 ? Math.min(frameLength, total * 4) : total * 2);
      System.arraycopy(kept, 0, larger, 0, keptLength);
      spares.give(kept);
      kept = larger;
    }
    System.arraycopy(buffer, from, kept, keptLength, to - from);
    keptLength = total;
  }

  private void checkLine(int length) {
    int longest =
        dialect == null
            ? longestGreeting
            : dialect == Dialect.LEAF ? LONGEST_LEAF_LINE : LONGEST_LINE;
    if (length > longest) {
      throw new ProtocolException("a control line is longer than " + longest + " bytes");
    }
  }

  private int frame(byte[] buffer, int at, int end) {
    int lineEnd = find(buffer, at, end, '\n');
    if (lineEnd == end) {
      return INCOMPLETE;
    }
    checkLine(lineEnd - at);
    int stop = lineEnd > at && buffer[lineEnd - 1] == '\r' ? lineEnd - 1 : lineEnd;
    int verbEnd = find(buffer, at, stop, ' ');
    int start = Math.min(verbEnd + 1, stop);
    if (isMessage(buffer, at, verbEnd)) {
      split(buffer, start, stop);
      return message(buffer, at, lineEnd + 1, end);
    }
    Verb verb = Verb.of(buffer, at, verbEnd);
    if (verb == null) {
      throw new ProtocolException("unknown protocol operation");
    }
    switch (verb) {
      case RS_PLUS, RS_MINUS, LS_PLUS, LS_MINUS -> {
        split(buffer, start, stop);
        frames.interest(InterestLine.read(verb, words, dialect));
      }
      default -> frames.line(verb, buffer, start, stop);
    }
    return lineEnd + 1;
  }

  private void split(byte[] buffer, int start, int stop) {
    if (dialect == null) {
      throw new ProtocolException("traffic came before the handshake was over");
    }
    words.split(buffer, start, stop);
  }

  private static boolean isMessage(byte[] buffer, int at, int end) {
    return end - at == 4
        && (buffer[at] == 'R' || buffer[at] == 'H' || buffer[at] == 'L')
        && buffer[at + 1] == 'M'
        && buffer[at + 2] == 'S'
        && buffer[at + 3] == 'G';
  }

  /**
   * {@code account subject [reply] [headers] size}, with queue groups {@code account subject +
   * reply group... [headers] size} or {@code account subject | group... [headers] size}. On a
   * route, {@code LMSG} begins with the cluster of a leaf node and always has a size of headers.
   */
  private int message(byte[] buffer, int at, int body, int end) {
    boolean withOrigin = buffer[at] == 'L' && dialect != Dialect.LEAF;
    boolean withHeaders = withOrigin || buffer[at] == 'H';
    int subject = (withOrigin ? 1 : 0) + (dialect.namesAccount() ? 1 : 0);
    int sizes = words.count() - (withHeaders ? 2 : 1);
    if (sizes <= subject) {
      throw badMessage(buffer, at, body);
    }
    int total = words.number(words.count() - 1);
    int headers = withHeaders ? words.number(sizes) : 0;
    if (total < 0 || headers < 0 || headers > total || total > LARGEST_BODY) {
      throw badMessage(buffer, at, body);
    }
    if (!frames.takes(total)) {
      return end;
    }
    int next = body + total + 2;
    if (next > end) {
      frameLength = next - at;
      return INCOMPLETE;
    }
    if (!endsLine(buffer, next)) {
      throw badMessage(buffer, at, body);
    }
    message.wrap(buffer).subject(words.start(subject), words.length(subject));
    message.headers(body, headers).payload(body + headers, total - headers);
    readReply(subject + 1, sizes);
    String origin = withOrigin ? words.name(0).text() : "";
    String account = dialect.namesAccount() ? words.name(subject - 1).text() : "";
    LinkAccount rows = withHeaders || sizes > subject + 1 ? null : frames.rowsOf(account, message);
    if (rows == null) {
      frames.message(origin, account, message, queues);
      return next;
    }
    int stride = next - at;
    int times = 1;
    while (end - next >= stride
        && Arrays.equals(buffer, at, body, buffer, next, next + body - at)
        && endsLine(buffer, next + stride)) {
      times++;
      next += stride;
    }
    rows.publishRow(message, times, stride);
    return next;
  }

  private static boolean endsLine(byte[] buffer, int end) {
    return buffer[end - 2] == '\r' && buffer[end - 1] == '\n';
  }

  /** Reads what stands between subject and sizes. */
  private void readReply(int first, int sizes) {
    clearQueues();
    if (sizes == first + 1) {
      message.reply(words.start(first), words.length(first));
    } else if (sizes > first) {
      int group = first + 1;
      if (words.is(first, '+')) {
        message.reply(words.start(group), words.length(group));
        group++;
      } else if (!words.is(first, '|')) {
        throw new ProtocolException("a message has no + or | before its queue groups");
      }
      for (; group < sizes; group++) {
        queues.add(words.name(group).bytes());
      }
    }
  }

  private void clearQueues() {
    if (queues.size() > KEPT_QUEUES) {
      queues = new ArrayList<>();
    }
    queues.clear();
  }

  private static ProtocolException badMessage(byte[] buffer, int at, int stop) {
    int shown = Math.min(stop - at, 128);
    return new ProtocolException(
        "bad message line: " + new String(buffer, at, shown, UTF_8).strip());
  }

  /** The offset of a character, {@code end} if there is none. */
  private static int find(byte[] buffer, int from, int end, char character) {
    int at = from;
    while (at < end && buffer[at] != character) {
      at++;
    }
    return at;
  }
}
