package io.natrium.kernel.interest;

import static io.natrium.spi.subject.Subjects.isToken;
import static io.natrium.spi.subject.Subjects.tokenEnd;

import java.util.Arrays;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A token in the tree of subjects with wildcards. A child is another node, or the only subscription
 * below it. So nodes are made only for tokens that subscriptions share.
 *
 * <p>Thread: written under the lock of the index, read without.
 */
@NullMarked
final class WildcardNode extends KeyedTable<Object> {

  private final byte[] token;

  /** Where the next token begins in the subjects below, which are all alike up to there. */
  private final int next;

  /** Subscriptions that end with this token, and those that have {@code >} behind it. */
  private volatile SubscriptionSet here = SubscriptionSet.EMPTY;

  private volatile SubscriptionSet rest = SubscriptionSet.EMPTY;

  /** The child for {@code *}. */
  private volatile @Nullable Object any;

  private WildcardNode(byte[] token, int next) {
    this.token = token;
    this.next = next;
  }

  static WildcardNode root() {
    return new WildcardNode(new byte[0], 0);
  }

  @Override
  protected boolean hasKey(Object child, byte[] key, int start, int end) {
    if (child instanceof WildcardNode node) {
      return Arrays.equals(node.token, 0, node.token.length, key, start, end);
    }
    byte[] subject = ((SubscriptionEntry) child).subjectBytes();
    return Arrays.equals(subject, next, endOfNext(subject), key, start, end);
  }

  private int endOfNext(byte[] subject) {
    return tokenEnd(subject, next, subject.length);
  }

  private boolean takesRest(byte[] subject) {
    return isToken(subject, next, subject.length, '>');
  }

  private @Nullable Object child(byte[] subject) {
    int end = endOfNext(subject);
    return isToken(subject, next, end, '*') ? any : get(subject, next, end);
  }

  private void setChild(byte[] subject, @Nullable Object child) {
    int end = endOfNext(subject);
    if (isToken(subject, next, end, '*')) {
      any = child;
    } else {
      set(subject, next, end, child);
    }
  }

  void add(SubscriptionEntry entry) {
    WildcardNode node = this;
    while (node != null) {
      node = node.place(entry);
    }
  }

  /** Takes a subscription and returns null, or returns the child that has to take it. */
  private @Nullable WildcardNode place(SubscriptionEntry entry) {
    byte[] subject = entry.subjectBytes();
    if (subject.length < next) {
      here = here.with(entry);
      return null;
    }
    if (takesRest(subject)) {
      rest = rest.with(entry);
      return null;
    }
    Object child = child(subject);
    if (child instanceof SubscriptionEntry only) {
      int end = endOfNext(subject);
      WildcardNode shared = new WildcardNode(Arrays.copyOfRange(subject, next, end), end + 1);
      shared.add(only); // first, or a reader could miss it
      setChild(subject, shared);
      return shared;
    }
    if (child == null) {
      setChild(subject, entry);
    }
    return (WildcardNode) child;
  }

  /** Returns whether the subscription was there. */
  boolean remove(SubscriptionEntry entry) {
    byte[] subject = entry.subjectBytes();
    if (subject.length < next) {
      SubscriptionSet former = here;
      here = former.without(entry);
      return here != former;
    }
    if (takesRest(subject)) {
      SubscriptionSet former = rest;
      rest = former.without(entry);
      return rest != former;
    }
    Object child = child(subject);
    if (child instanceof WildcardNode node) {
      boolean wasThere = node.remove(entry);
      if (node.isEmpty()) {
        setChild(subject, null);
      }
      return wasThere;
    }
    if (child == entry) {
      setChild(subject, null);
    }
    return child == entry;
  }

  private boolean isEmpty() {
    return here.isEmpty() && rest.isEmpty() && any == null && size() == 0;
  }

  /**
   * Collects the subscriptions that match a subject without empty tokens.
   *
   * @param at where its token behind this node begins; beyond the end if there is none
   */
  void match(byte[] bytes, int at, int end, MatchCollector into) {
    if (at > end) {
      into.addAll(here.entries);
      return;
    }
    into.addAll(rest.entries);
    int tokenEnd = tokenEnd(bytes, at, end);
    for (int i = 0; i < 2; i++) {
      Object child = i == 0 ? get(bytes, at, tokenEnd) : any;
      if (child instanceof WildcardNode node) {
        node.match(bytes, tokenEnd + 1, end, into);
      } else if (child instanceof SubscriptionEntry only
          && matchesRest(
              only.subjectBytes(), next + (i == 0 ? tokenEnd - at : 1), bytes, tokenEnd, end)) {
        into.add(only);
      }
    }
  }

  /** Compares a pattern with a subject, each from the end of a token on. */
  private static boolean matchesRest(
      byte[] pattern, int patternFrom, byte[] bytes, int from, int end) {
    int own = patternFrom;
    int at = from;
    while (own < pattern.length && at < end) {
      if (isToken(pattern, own + 1, pattern.length, '>')) {
        return true;
      }
      int ownEnd = tokenEnd(pattern, own + 1, pattern.length);
      int tokenEnd = tokenEnd(bytes, at + 1, end);
      if (!isToken(pattern, own + 1, ownEnd, '*')
          && !Arrays.equals(pattern, own, ownEnd, bytes, at, tokenEnd)) {
        return false;
      }
      own = ownEnd;
      at = tokenEnd;
    }
    return own == pattern.length && at == end;
  }

  /** Shows the subscriptions of a child, and all below it. */
  static void visit(@Nullable Object child, Consumer<SubscriptionEntry> visitor) {
    if (child instanceof WildcardNode node) {
      Arrays.asList(node.here.entries).forEach(visitor);
      Arrays.asList(node.rest.entries).forEach(visitor);
      visit(node.any, visitor);
      for (Object literal : node) {
        visit(literal, visitor);
      }
    } else if (child != null) {
      visitor.accept((SubscriptionEntry) child);
    }
  }
}
