package io.natrium.spi.link;

import io.natrium.spi.Stable;

/**
 * Writes the beginnings of message frames, such as {@code RMSG account } with a blank at the end.
 * What follows is the same on every kind of link: subject, queue groups, reply, sizes, payload.
 *
 * <p>On a route, a message of a leaf node that has a cluster begins with {@code LMSG cluster} in
 * place of the first word, and always has both sizes. See {@link LinkAccount#ofLeaves}.
 */
@Stable
@FunctionalInterface
public interface LinkHeads {

  /**
   * Gives a beginning. It is kept and used for many messages. Thread: any.
   *
   * @param headers whether the messages have headers
   */
  byte[] head(String account, boolean headers);

  /**
   * Says whether the messages on a literal subject may cross. The answer may be cached. Must not
   * allocate. Thread: any.
   */
  default boolean allows(byte[] buffer, int offset, int length) {
    return true;
  }

  /**
   * Says whether the server at the end of a route or gateway applies the read limits of its
   * clients. One that does not can read no stored message of an account that has them. Thread: any.
   */
  default boolean appliesReadLimits() {
    return false;
  }

  /**
   * Says whether a route knows the origin {@code _} of a leaf node without a cluster. An older one
   * would take all such leaf nodes for one cluster. Thread: any.
   */
  default boolean knowsUnnamedOrigin() {
    return false;
  }

  /** Says whether a gateway takes messages with the leaf cluster of their origin. Thread: any. */
  default boolean takesOrigins() {
    return false;
  }

  /**
   * Tells the other server whether this one removes false senders from the messages that follow.
   * Until the first call it does not. Called in {@link LinkPort#introduce} or later; must not
   * block. Thread: any, one call at a time. Since SPI 1.3.
   */
  default void announceSenders(boolean verified) {}

  /**
   * Says what the other server has last announced in that way. Thread: the link's loop. Since SPI
   * 1.3.
   */
  default boolean verifiesSenders() {
    return false;
  }
}
