package io.natrium.kernel.interest;

import io.natrium.kernel.interest.MatchResult.Target;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The nearest members of a queue group that match a subject, one for each link. Members in the own
 * cluster come first, then those behind leaf nodes, then those in other clusters (QG-04, QG-05).
 * Immutable.
 */
public final class QueueGroup {

  private final byte[] name;
  private final Target[] members;

  /** The sums of weights up to each member; null if each counts once. */
  private final long[] upTo;

  private final QueueGroup fallback;

  private QueueGroup(byte[] name, Target[] members, long[] upTo, QueueGroup fallback) {
    this.name = name;
    this.members = members;
    this.upTo = upTo;
    this.fallback = fallback;
  }

  static QueueGroup of(byte[] name, List<Target> all) {
    int least = Integer.MAX_VALUE;
    for (Target member : all) {
      least = Math.min(least, distance(member));
    }
    List<Target> members = new ArrayList<>(all.size());
    List<Target> farther = new ArrayList<>();
    for (Target member : all) {
      (distance(member) == least ? members : farther).add(member);
    }
    long[] upTo = new long[members.size()];
    long sum = 0;
    for (int i = 0; i < upTo.length; i++) {
      sum += members.get(i).entry().weight();
      upTo[i] = sum;
    }
    return new QueueGroup(
        name,
        members.toArray(new Target[0]),
        sum == upTo.length ? null : upTo,
        farther.isEmpty() ? null : of(name, farther));
  }

  private static int distance(Target member) {
    return member.isLink() ? member.entry().link().distance() : 0;
  }

  /** The members that get a message if none of these takes it; null if there are none. */
  public QueueGroup fallback() {
    return fallback;
  }

  boolean hasLinks() {
    for (Target member : members) {
      if (member.isLink()) {
        return true;
      }
    }
    return fallback != null;
  }

  public byte[] name() {
    return name;
  }

  /** Not to be changed. */
  public Target[] members() {
    return members;
  }

  /** Picks a member by a random number from 0 to 2^32 - 1. */
  public int pick(long random) {
    if (upTo == null) {
      return (int) (random * members.length >>> 32);
    }
    long at = random * upTo[upTo.length - 1] >>> 32;
    int found = Arrays.binarySearch(upTo, at);
    return found < 0 ? -found - 1 : found + 1;
  }
}
