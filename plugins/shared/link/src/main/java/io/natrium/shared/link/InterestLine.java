package io.natrium.shared.link;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * What another server says of the interest of its clients, in {@code RS+} and the like.
 *
 * @param origin the cluster of the leaf node that has the interest, empty for none
 * @param account empty where the dialect names none
 * @param queue queue group, null for none
 * @param weight members of the group, 1 without a group, 0 if the interest ends
 */
public record InterestLine(
    String origin, String account, byte[] subject, byte[] queue, int weight) {

  /** The origin of the interest of leaf nodes that have no cluster. */
  public static final String NO_CLUSTER = "_";

  /** Reads {@code [origin] [account] subject [group weight]}. */
  static InterestLine read(Verb verb, Words words, Dialect dialect) {
    boolean leaf = verb == Verb.LS_PLUS || verb == Verb.LS_MINUS;
    boolean begins = verb == Verb.RS_PLUS || verb == Verb.LS_PLUS;
    int account = leaf && dialect != Dialect.LEAF ? 1 : 0;
    int subject = account + (dialect.namesAccount() ? 1 : 0);
    int arguments = words.count() - subject;
    int weight = !begins ? 0 : arguments == 3 ? words.number(subject + 2) : 1;
    if ((arguments != 1 && arguments != (begins ? 3 : 2)) || weight < 0) {
      throw new ProtocolException(verb + " has bad arguments");
    }
    return new InterestLine(
        account > 0 ? words.name(0).text() : "",
        dialect.namesAccount() ? words.name(account).text() : "",
        words.copy(subject),
        arguments > 1 ? words.copy(subject + 1) : null,
        weight);
  }

  @Override
  public String toString() {
    return '"' + new String(subject, UTF_8) + '"';
  }
}
