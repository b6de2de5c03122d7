package io.natrium.shared.link;

import static java.nio.charset.StandardCharsets.UTF_8;

/** The forms of messages and interest on the kinds of links. Immutable. */
public enum Dialect {
  /** {@code RMSG account subject}: pooled routes and gateways. */
  ALL_ACCOUNTS,
  /** {@code RMSG subject}: the route of one account. */
  ONE_ACCOUNT,
  /** {@code LMSG subject}: leaf nodes. */
  LEAF;

  boolean namesAccount() {
    return this == ALL_ACCOUNTS;
  }

  /** The beginning of a message frame, see {@link io.natrium.spi.link.LinkHeads}. */
  public byte[] head(String account, boolean headers) {
    String verb = headers ? "HMSG " : this == LEAF ? "LMSG " : "RMSG ";
    return (namesAccount() ? verb + account + ' ' : verb).getBytes(UTF_8);
  }
}
