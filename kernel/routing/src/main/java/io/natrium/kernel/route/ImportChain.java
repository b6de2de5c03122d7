package io.natrium.kernel.route;

import io.natrium.kernel.interest.LinkReceiver;
import io.natrium.kernel.interest.SubscriptionEntry;
import io.natrium.spi.link.LinkRole;

/**
 * The imports that the current message has crossed on its way from the publisher's account. They
 * decide whether it may go back over a link, and whether it still has an origin cluster.
 *
 * <p>Owned by the owner of the {@link FanOut}.
 */
final class ImportChain {

  private static final int MOST_IMPORTS = 16;

  private final ImportRoute[] routes = new ImportRoute[MOST_IMPORTS];
  private final Publication[] rooms = new Publication[MOST_IMPORTS];
  private final BatchMemory memory;
  private int depth;

  ImportChain(BatchMemory memory) {
    this.memory = memory;
  }

  /**
   * Continues in another account, unless a route under way leads there already. The depth is
   * bounded, so that no cycle of accounts is endless.
   */
  boolean cross(FanOut fanOut, ImportRoute route, Publisher publisher, Publication publication) {
    int place = depth;
    if (place == MOST_IMPORTS) {
      return false;
    }
    for (int i = 0; i < place; i++) {
      if (route.repeats(routes[i])) {
        return false;
      }
    }
    if (rooms[place] == null) {
      rooms[place] = new Publication(memory);
    }
    routes[place] = route;
    depth = place + 1;
    memory.pin();
    rooms[place].inherit(publication);
    try {
      return route.cross(fanOut, publisher, publication.message(), rooms[place]);
    } finally {
      memory.unpin();
      rooms[place].clear();
      routes[place] = null;
      depth = place;
    }
  }

  /** The route by which the message came to the current one, null for none. */
  ImportRoute outer() {
    return depth < 2 ? null : routes[depth - 2];
  }

  /** True if a message would return to where it is not wanted, or reach an isolated leaf node. */
  boolean isEcho(Publisher publisher, SubscriptionEntry entry) {
    if (depth > 0 && entry.link() != null && routes[depth - 1].isOnlyHere()) {
      return false; // the server that sent it has not seen it in this account
    }
    if (entry.outbound() == publisher.outbound() && !publisher.echo()) {
      return true;
    }
    LinkReceiver to = entry.link();
    LinkReceiver from = to == null ? null : publisher.link();
    if (from == null) {
      return false;
    }
    if (depth == 0 && to.isIsolatedFrom(from)) {
      return true;
    }
    boolean imported = depth > 0 || entry.isShadow();
    // One entry of a route stands for all its subscribers outside queue groups, of any origin.
    boolean mixed = to.role() == LinkRole.ROUTE && entry.queueBytes() == null;
    return (imported || !mixed) && to.leadsBack(from, imported);
  }

  /** The origin cluster that another server learns with a message of a leaf node, null for none. */
  byte[] origin(Publisher publisher, SubscriptionEntry entry) {
    LinkReceiver to = entry.link();
    if (to == null || depth > 0) {
      return null;
    }
    LinkReceiver from = publisher.link();
    return from == null ? null : from.originFor(to);
  }
}
