package io.natrium.kernel.route;

import io.natrium.kernel.interest.MatchResult.Target;
import io.natrium.kernel.interest.RecentInterest;
import io.natrium.kernel.interest.SubscriptionEntry;
import io.natrium.kernel.outbound.Frame;
import io.natrium.spi.link.LinkRole;
import io.natrium.spi.session.Message;
import io.natrium.spi.wire.Wire;

/**
 * Makes the frame of a message for one receiver, from its ready head and the publisher's own bytes
 * where possible. Owned by the owner of the fan-out; valid until the next frame.
 */
final class FrameWriter implements BatchMemory.Borrower {

  private static final byte[] VERB = {'H', 'M', 'S', 'G', ' '};

  private static final byte[] NOTHING = {};

  /** What the sizes and line ends of a frame take. */
  private static final int LINES = 32;

  private final Frame frame = new Frame();
  private RecentInterest recent;
  private final BatchMemory memory;
  private byte[] tail = NOTHING;
  private byte[] head = NOTHING;
  private byte[] group = NOTHING;

  FrameWriter(BatchMemory memory) {
    this.memory = memory;
  }

  @Override
  public void onTakenBack() {
    tail = NOTHING;
    head = NOTHING;
    group = NOTHING;
  }

  /** Forgets the last frame, which points into the publisher's bytes. */
  void clear() {
    frame.clear();
  }

  /**
   * The frame for a receiver, without the headers if its client takes none.
   *
   * @param origin the origin cluster that another server has to learn, null for none
   */
  Frame write(Target target, Publication publication, byte[] origin) {
    if (origin != null || (target.isLink() && mayChangeReply(target, publication))) {
      return write(target, publication, origin, NOTHING, 0);
    }
    Message message = publication.message();
    boolean headers = publication.hasHeaders() && target.entry().outbound().headers();
    if (headers || !publication.hasHeaders()) {
      frame.tail(
          message.buffer(),
          publication.tailOffset(),
          publication.tailLength(),
          publication.bodyLength());
    } else {
      writeWithoutHeaders(message);
    }
    if (target.isLink()) {
      writeLinkHead(target, message, headers, null);
    } else if (target.head() == null || publication.isReaddressed()) {
      int length = writeHead(publication, target.entry().sid());
      frame.head(head, headers ? 0 : 1, headers ? length : length - 1);
    } else {
      frame.head(target.head(headers), target.headOffset(headers));
    }
    return frame;
  }

  /**
   * The frame for another server that may have to pick members of queue groups. If subscribers are
   * to see another subject, that stands behind the reply.
   */
  Frame write(Target link, Publication publication, byte[] origin, byte[] names, int namesLength) {
    boolean headers = writeLinkTail(link.entry(), publication, origin, names, namesLength);
    writeLinkHead(link, publication.message(), headers, origin);
    return frame;
  }

  /** The frame for one interest of another server, with its queue group if it has one. */
  Frame write(SubscriptionEntry link, Publication publication, byte[] origin) {
    byte[] queue = link.queueBytes();
    int length = 0;
    if (queue != null) {
      length = queue.length + 1;
      group = group.length < length ? memory.lend(length * 2, this) : group;
      System.arraycopy(queue, 0, group, 0, queue.length);
      group[queue.length] = ' ';
    }
    boolean headers = writeLinkTail(link, publication, origin, group, length);
    writeLinkHead(link.link().start(headers), false, publication.message(), origin);
    return frame;
  }

  /** Writes all that follows the subject; true if that has headers. */
  private boolean writeLinkTail(
      SubscriptionEntry link,
      Publication publication,
      byte[] origin,
      byte[] names,
      int namesLength) {
    Message message = publication.message();
    boolean headers = publication.hasHeaders() && link.outbound().headers();
    int headerLength = headers ? message.headerLength() : 0;
    int bodyLength = headerLength + message.payloadLength();
    int shown = publication.isReaddressed() ? publication.shownLength() : 0;
    byte[] prefix = replyPrefix(link, publication);
    room(
        prefix.length
            + namesLength
            + message.replyLength()
            + shown
            + LINES
            + publication.bodyLength());
    int at = 0;
    if (message.replyLength() > 0) {
      if (namesLength > 0) {
        tail[at++] = '+';
        tail[at++] = ' ';
      }
      System.arraycopy(prefix, 0, tail, at, prefix.length);
      at = copy(message, message.replyOffset(), message.replyLength(), at + prefix.length);
      if (shown > 0) {
        tail[at++] = '@';
        at += publication.copyShown(tail, at);
      }
      tail[at++] = ' ';
    } else if (namesLength > 0) {
      tail[at++] = '|';
      tail[at++] = ' ';
    }
    System.arraycopy(names, 0, tail, at, namesLength);
    at += namesLength;
    if (headers || origin != null) {
      at = Wire.putDecimal(tail, at, headerLength);
      tail[at++] = ' ';
    }
    at = putLineEnd(Wire.putDecimal(tail, at, bodyLength));
    at = copy(message, message.headerOffset(), headerLength, at);
    at = putLineEnd(copy(message, message.payloadOffset(), message.payloadLength(), at));
    frame.tail(tail, 0, at, bodyLength);
    return headers;
  }

  private static boolean mayChangeReply(Target link, Publication publication) {
    return publication.isReaddressed()
        || publication.replyPrefix().length > 0
        || (link.entry().isGateway() && publication.message().replyLength() > 0);
  }

  private byte[] replyPrefix(SubscriptionEntry link, Publication publication) {
    if (link.isGateway() && publication.message().replyLength() > 0) {
      recent = recent == null ? new RecentInterest() : recent;
      return recent.prefixFor(link, publication.message());
    }
    return link.link().role() == LinkRole.ROUTE ? publication.replyPrefix() : NOTHING;
  }

  /**
   * With an origin, a route's {@code RMSG account subject } becomes {@code LMSG origin account
   * subject }.
   */
  private void writeLinkHead(Target link, Message message, boolean headers, byte[] origin) {
    boolean ready = link.head() != null;
    if (ready && origin == null) {
      frame.head(link.head(headers), link.headOffset(headers));
      return;
    }
    byte[] start = ready ? link.head(headers) : link.entry().link().start(headers);
    writeLinkHead(start, ready, message, origin);
  }

  private void writeLinkHead(byte[] start, boolean hasSubject, Message message, byte[] origin) {
    int most =
        start.length
            + (origin == null ? 0 : VERB.length + origin.length)
            + message.subjectLength()
            + 2;
    if (head.length < most) {
      head = memory.lend(most * 2, this);
    }
    int at = 0;
    int verb = 0;
    if (origin != null) {
      System.arraycopy(VERB, 0, head, 0, VERB.length);
      head[0] = 'L';
      System.arraycopy(origin, 0, head, VERB.length, origin.length);
      at = VERB.length + origin.length;
      while (verb < start.length && start[verb] != ' ') {
        verb++;
      }
    }
    System.arraycopy(start, verb, head, at, start.length - verb);
    at += start.length - verb;
    if (!hasSubject) {
      System.arraycopy(
          message.buffer(), message.subjectOffset(), head, at, message.subjectLength());
      at += message.subjectLength();
      head[at++] = ' ';
    }
    frame.head(head, 0, at);
  }

  private void writeWithoutHeaders(Message message) {
    room(message.replyLength() + LINES + message.payloadLength());
    int at = 0;
    if (message.replyLength() > 0) {
      at = copy(message, message.replyOffset(), message.replyLength(), at);
      tail[at++] = ' ';
    }
    at = putLineEnd(Wire.putDecimal(tail, at, message.payloadLength()));
    at = putLineEnd(copy(message, message.payloadOffset(), message.payloadLength(), at));
    frame.tail(tail, 0, at, message.payloadLength());
  }

  /** Writes verb, shown subject and sid; gives their length. */
  private int writeHead(Publication publication, byte[] sid) {
    int length = VERB.length + publication.shownLength() + sid.length + 2;
    if (head.length < length) {
      head = memory.lend(length * 2, this);
    }
    System.arraycopy(VERB, 0, head, 0, VERB.length);
    int at = VERB.length + publication.copyShown(head, VERB.length);
    head[at++] = ' ';
    System.arraycopy(sid, 0, head, at, sid.length);
    head[at + sid.length] = ' ';
    return length;
  }

  private void room(int most) {
    if (tail.length < most) {
      tail = memory.lend(Math.max(most, tail.length * 2), this);
    }
  }

  private int copy(Message message, int offset, int length, int at) {
    System.arraycopy(message.buffer(), offset, tail, at, length);
    return at + length;
  }

  private int putLineEnd(int at) {
    tail[at] = '\r';
    tail[at + 1] = '\n';
    return at + 2;
  }
}
