package io.natrium.kernel.interest;

/** Takes the messages of a subscription to another account. The router alone calls it. */
public interface ImportTarget {

  /** True if other servers send such messages here; false if each hands them over by itself. */
  default boolean isAnnounced() {
    return true;
  }

  /** True if a stream of the other account acknowledges the messages on a subject of this one. */
  default boolean leadsToStream(String subject) {
    return false;
  }
}
