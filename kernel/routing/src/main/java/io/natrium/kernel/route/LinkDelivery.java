package io.natrium.kernel.route;

import io.natrium.kernel.interest.MatchResult.Target;
import java.util.Arrays;

/** The servers that one message goes to, with their queue groups. Owned like the fan-out. */
final class LinkDelivery {

  /**
   * Bytes for the names of queue groups in one frame. More would have the other server close the
   * link.
   */
  private static final int LONGEST_NAMES = 1 << 17;

  private Target[] links = new Target[4];
  private byte[][] names = new byte[4][0];
  private int[] lengths = new int[4];
  private int count;

  /**
   * Adds a server, with a queue group or null for its other subscribers; false if its frame has no
   * room for the group.
   */
  boolean add(Target link, byte[] queue) {
    int at = find(link);
    if (at == count) {
      if (count == links.length) {
        links = Arrays.copyOf(links, count * 2);
        names = Arrays.copyOf(names, count * 2);
        lengths = Arrays.copyOf(lengths, count * 2);
      }
      names[at] = names[at] == null ? new byte[0] : names[at];
      lengths[at] = 0;
      count++;
    }
    links[at] = link;
    if (queue != null) {
      int end = lengths[at] + queue.length + 1;
      if (end > LONGEST_NAMES) {
        return false;
      }
      if (names[at].length < end) {
        names[at] = Arrays.copyOf(names[at], end * 2);
      }
      System.arraycopy(queue, 0, names[at], lengths[at], queue.length);
      names[at][end - 1] = ' ';
      lengths[at] = end;
    }
    return true;
  }

  boolean has(Target link) {
    return find(link) < count;
  }

  private int find(Target link) {
    int at = 0;
    while (at < count && !isSameFrame(links[at], link)) {
      at++;
    }
    return at;
  }

  /** Imports may take a message to one leaf node under several subjects. */
  private static boolean isSameFrame(Target one, Target other) {
    return one.entry().outbound() == other.entry().outbound()
        && Arrays.equals(one.subject(), other.subject());
  }

  /** Sends to one server, with the groups of which it is to pick members. */
  interface Sender {
    boolean send(Target link, byte[] names, int namesLength);
  }

  /** Has each server sent to and removes them; true if one took it. */
  boolean each(Sender sender) {
    boolean delivered = false;
    for (int i = 0; i < count; i++) {
      delivered |= sender.send(links[i], names[i], lengths[i]);
      links[i] = null;
    }
    count = 0;
    return delivered;
  }

  /** Sends the message to all servers and removes them; true if one took it. */
  boolean deliver(FanOut fanOut, Publisher publisher, Publication publication) {
    boolean delivered = false;
    for (int i = 0; i < count; i++) {
      delivered |= fanOut.deliverTo(publisher, links[i], publication, names[i], lengths[i]);
      links[i] = null;
    }
    count = 0;
    return delivered;
  }
}
