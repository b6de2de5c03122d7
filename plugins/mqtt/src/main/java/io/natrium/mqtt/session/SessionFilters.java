package io.natrium.mqtt.session;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;

/**
 * The subscriptions of one session outside groups. Changed by the loop of the connection, read by
 * the threads of publishers, which see each change whole.
 */
public final class SessionFilters {

  private static final TopicSubscription[] NONE = {};

  private volatile boolean noLocal;
  private volatile Table table = new Table(NONE, NONE);

  /** What readers see: filters with wildcards, and the others by the hash of their subject. */
  private record Table(TopicSubscription[] wildcards, TopicSubscription[] literals) {}

  /** Whether a subscription leaves out the client's own messages. */
  public boolean hasNoLocal() {
    return noLocal;
  }

  /** Whether a message that the router matches to one subscription needs no look at the others. */
  public static boolean areIndependent(Collection<TopicSubscription> all) {
    return all.stream()
        .noneMatch(each -> each.isNoLocal() || (all.size() > 1 && each.hasWildcard()));
  }

  /** Replaces the subscriptions. */
  public void set(Collection<TopicSubscription> all) {
    noLocal = all.stream().anyMatch(TopicSubscription::isNoLocal);
    List<TopicSubscription> wildcards = new ArrayList<>();
    int room = Integer.highestOneBit(Math.max(1, all.size())) * 4;
    TopicSubscription[] literals = new TopicSubscription[room];
    for (TopicSubscription each : all) {
      if (each.isShared()) {
        continue;
      }
      if (each.hasWildcard()) {
        wildcards.add(each);
      } else {
        int slot = hash(each.subject(), 0, each.subject().length) & room - 1;
        while (literals[slot] != null) {
          slot = slot + 1 & room - 1;
        }
        literals[slot] = each;
      }
    }
    table = new Table(wildcards.toArray(NONE), literals);
  }

  private static int hash(byte[] bytes, int offset, int length) {
    int hash = 1;
    for (int i = offset; i < offset + length; i++) {
      hash = 31 * hash + bytes[i];
    }
    return hash ^ hash >>> 15;
  }

  /**
   * Finds what the subscriptions say of a message.
   *
   * @param own whether the client has published it itself
   * @param sequence in the stream of messages; the max value for a live message
   */
  public void match(
      byte[] bytes, int offset, int length, boolean own, long sequence, Matched into) {
    into.clear();
    Table current = table;
    for (TopicSubscription each : current.wildcards()) {
      if (each.after() < sequence
          && !(own && each.isNoLocal())
          && each.matches(bytes, offset, length)) {
        into.add(each);
      }
    }
    TopicSubscription[] literals = current.literals();
    if (literals.length == 0) {
      return;
    }
    int slot = hash(bytes, offset, length) & literals.length - 1;
    for (; literals[slot] != null; slot = slot + 1 & literals.length - 1) {
      TopicSubscription each = literals[slot];
      byte[] subject = each.subject();
      if (Arrays.equals(subject, 0, subject.length, bytes, offset, offset + length)
          && each.after() < sequence
          && !(own && each.isNoLocal())) {
        into.add(each);
      }
    }
  }
}
