package io.natrium.kernel.route;

import io.natrium.kernel.interest.ImportTarget;
import io.natrium.spi.session.Message;

/** Takes messages from one account into another. Thread: the publisher's, within the delivery. */
public abstract class ImportRoute implements ImportTarget {

  /** True if another route, which is under way, has taken the message there already. */
  protected boolean repeats(ImportRoute other) {
    return this == other;
  }

  /** True if no other server takes the same messages across, as with the replies of a service. */
  protected boolean isOnlyHere() {
    return false;
  }

  /**
   * Delivers a message in the other account, where {@code room} may take it with other subjects.
   */
  protected abstract boolean cross(
      FanOut via, Publisher publisher, Message message, Publication room);
}
