package io.natrium.kernel.interest;

import io.natrium.spi.link.LinkRole;

/**
 * Who may get messages from whom, so that none goes in circles between servers. Applied when the
 * receivers of a subject are looked up, not per message; a link never gets back its own messages in
 * any case.
 *
 * <pre>
 *   to           client   route   gateway   leaf   hub
 *   from client    yes     yes     yes       yes    yes
 *   from route     yes      no      no       yes     no
 *   from gateway   yes     yes      no       yes    yes
 *   from leaf      yes     yes     yes       yes    yes
 *   from hub       yes      no     yes       yes    yes
 * </pre>
 *
 * <p>{@link LinkReceiver#leadsBack} adds what depends on the origin cluster of a message.
 */
final class Audience {

  private Audience() {}

  /** True if messages may go to another server; {@code from} is null for a client of this one. */
  static boolean reaches(LinkRole from, LinkRole to) {
    return switch (to) {
      case ROUTE -> from != LinkRole.ROUTE && from != LinkRole.HUB;
      case GATEWAY -> from != LinkRole.ROUTE && from != LinkRole.GATEWAY;
      case LEAF -> true;
      case HUB -> from != LinkRole.ROUTE;
    };
  }
}
