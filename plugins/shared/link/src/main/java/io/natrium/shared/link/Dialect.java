package io.natrium.shared.link;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Arrays;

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
  public byte[] head(String account, byte[] subject, boolean headers) {
    String verb = headers ? "HMSG " : this == LEAF ? "LMSG " : "RMSG ";
    byte[] start = (namesAccount() ? verb + account + ' ' : verb).getBytes(UTF_8);
    byte[] head = Arrays.copyOf(start, start.length + subject.length + 1);
    System.arraycopy(subject, 0, head, start.length, subject.length);
    head[head.length - 1] = ' ';
    return head;
  }
}
