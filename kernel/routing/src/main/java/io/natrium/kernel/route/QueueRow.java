package io.natrium.kernel.route;

import io.natrium.kernel.interest.MatchResult;
import io.natrium.kernel.interest.MatchResult.Target;
import io.natrium.kernel.interest.QueueGroup;
import io.natrium.kernel.interest.SubscriptionEntry;
import io.natrium.kernel.outbound.Frame;

/**
 * Delivers messages of one form to a queue group of clients, with the checks made once for all.
 *
 * <p>Unlike a run, it appends message by message: a member may leave at any time, and a message
 * that then goes to another member must not arrive behind later ones. Owned like the fan-out.
 */
final class QueueRow {

  private final FanOut fanOut;
  private final Frame frame = new Frame();

  QueueRow(FanOut fanOut) {
    this.fanOut = fanOut;
  }

  /** True if every member may get these messages, as its ready head and the publisher's bytes. */
  static boolean isPossible(Publisher publisher, MatchResult match, Publication publication) {
    return match.isClientQueue()
        && publisher.echo()
        && !publisher.dropsWhenStalled()
        && !publication.isReaddressed()
        && !publication.exceedsOrigin()
        && !publication.isForStreams()
        && (!publication.hasHeaders() || match.headersEverywhere());
  }

  /** Delivers each message to a random member, or to the next that takes it. */
  void deliver(Publisher publisher, QueueGroup group, Publication first, int times, int stride) {
    Target[] members = group.members();
    boolean headers = first.hasHeaders();
    int body = first.bodyLength();
    frame.tail(first.message().buffer(), first.tailOffset(), first.tailLength(), body);
    for (int i = 0; i < times; i++) {
      int start = group.pick(fanOut.nextRandom());
      for (int at = start; at < start + members.length; at++) {
        Target member = members[at < members.length ? at : at - members.length];
        SubscriptionEntry entry = member.entry();
        frame.head(member.head(), member.headOffset(headers));
        int bits = entry.outbound().append(entry, frame);
        if (bits != 0) {
          fanOut.appended(bits, entry, body, publisher);
          break;
        }
      }
      frame.advance(stride);
    }
    frame.clear();
  }
}
