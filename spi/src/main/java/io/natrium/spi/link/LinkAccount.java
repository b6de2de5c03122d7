package io.natrium.spi.link;

import io.natrium.spi.DoNotImplement;
import io.natrium.spi.Stable;
import io.natrium.spi.session.Message;
import io.natrium.spi.session.PublishResult;
import java.util.List;

/** A link within one account. Thread: the loop of the link. */
@Stable
@DoNotImplement
public interface LinkAccount {

  /**
   * Sets the interest of the other server in a subject, in place of the former.
   *
   * @param queue queue group, null for none
   * @param weight members of the group there, 1 without a group, 0 to end the interest
   * @throws IllegalArgumentException if the subject is invalid
   */
  void interest(byte[] subject, byte[] queue, int weight);

  /**
   * Delivers a message of the other server to those who may get it by this link.
   *
   * @param message borrowed for the call
   * @param queues the groups of which this server picks a member; it picks for no other
   */
  PublishResult publish(Message message, List<byte[]> queues);

  /**
   * The same account for the interest and the messages that a route or a gateway passes on from
   * leaf nodes. These never return to the cluster that they came from. The caller asks again for
   * each change of interest.
   *
   * @param origin name of the cluster of the leaf nodes, empty if they have none
   */
  LinkAccount ofLeaves(String origin);

  /**
   * Delivers messages whose frames have the same control line and lie one behind the other in the
   * buffer. They have no reply subject, no headers and no queue groups.
   *
   * @param first borrowed for the call, and moved on
   * @param stride bytes from each frame to the next
   */
  default void publishRow(Message first, int times, int stride) {
    for (int i = 0; i < times; i++) {
      publish(first, List.of());
      first.headers(first.headerOffset() + stride, 0);
      first.payload(first.payloadOffset() + stride, first.payloadLength());
    }
  }
}
