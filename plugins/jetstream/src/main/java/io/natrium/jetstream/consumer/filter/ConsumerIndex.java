package io.natrium.jetstream.consumer.filter;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.jetstream.ingest.ByteKey;
import io.natrium.jetstream.messages.StoredMessages;
import io.natrium.spi.session.Message;
import io.natrium.spi.subject.Subjects;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The consumers of a stream by what they filter, so that a message touches only those that want it:
 * a tree of the tokens of all filter subjects. Clients choose its depth, so nothing here recurses.
 * Owned by the stream's thread.
 */
public final class ConsumerIndex {

  private static final ByteKey ANY = new ByteKey(new byte[] {'*'}, 0, 1);

  private final StoredMessages messages;
  private final Map<List<String>, FilterGroup> groups = new HashMap<>();
  private final Node root = new Node(null, null);
  private final ByteKey probe = new ByteKey();

  /** The nodes that match the tokens so far; empty between searches. */
  private final Deque<Node> reached = new ArrayDeque<>(2);

  private @Nullable FilterGroup everything;
  private FilterGroup[] matched = new FilterGroup[4];
  private int count;

  /** Number of the search under way. */
  private long search;

  public ConsumerIndex(StoredMessages messages) {
    this.messages = messages;
  }

  /** The group of a filter. It is in the index from its first member on. */
  public FilterGroup group(List<String> subjects) {
    List<String> sorted =
        subjects.size() < 2 ? List.copyOf(subjects) : subjects.stream().sorted().toList();
    FilterGroup known = groups.get(sorted);
    return known == null ? new FilterGroup(sorted, messages.consumerFilter(sorted)) : known;
  }

  public void add(FilterGroup group, Member consumer) {
    group.members().add(consumer);
    if (group.members().size() == 1) {
      groups.put(group.subjects(), group);
      group.follow(messages.lastSequence());
      if (group.subjects().isEmpty()) {
        everything = group;
      }
      for (String subject : group.subjects()) {
        place(subject.getBytes(UTF_8), group, true);
      }
    }
  }

  public void remove(FilterGroup group, Member consumer) {
    group.members().remove(consumer);
    group.hungry().remove(consumer);
    group.full().remove(consumer);
    group.watching().remove(consumer);
    if (group.members().isEmpty()) {
      groups.remove(group.subjects());
      if (group == everything) {
        everything = null;
      }
      for (String subject : group.subjects()) {
        place(subject.getBytes(UTF_8), group, false);
      }
    }
  }

  /** Puts a group under a subject, or takes it out with the nodes that only it has used. */
  private void place(byte[] subject, FilterGroup group, boolean add) {
    Node node = root;
    int from = 0;
    while (from < subject.length && !Subjects.isToken(subject, from, subject.length, '>')) {
      int end = Subjects.tokenEnd(subject, from, subject.length);
      node = node.child(new ByteKey(Arrays.copyOfRange(subject, from, end), 0, end - from));
      from = end + 1;
    }
    if (from < subject.length) {
      node.open = add ? with(node.open, group) : without(node.open, group);
    } else {
      node.ending = add ? with(node.ending, group) : without(node.ending, group);
    }
    for (; node.parent != null && node.isEmpty(); node = node.parent) {
      node.parent.next.remove(node.token);
      node.parent.wildcard = node.parent.next.get(ANY);
    }
  }

  private static FilterGroup[] with(FilterGroup[] groups, FilterGroup group) {
    FilterGroup[] more = Arrays.copyOf(groups, groups.length + 1);
    more[groups.length] = group;
    return more;
  }

  private static FilterGroup[] without(FilterGroup[] groups, FilterGroup group) {
    return groups.length == 1 && groups[0] == group
        ? Node.NONE
        : Arrays.stream(groups).filter(each -> each != group).toArray(FilterGroup[]::new);
  }

  boolean isEmpty() {
    return groups.isEmpty();
  }

  /** All groups. */
  public Iterable<FilterGroup> groups() {
    return groups.values();
  }

  /** The group without a filter if there is no other group, else null. */
  public @Nullable FilterGroup lone() {
    return groups.size() == 1 ? everything : null;
  }

  /**
   * Finds the groups that want a message.
   *
   * @return how many there are, to be taken by {@link #matched} before the next call
   */
  public int match(Message message) {
    count = 0;
    search++;
    if (everything != null) {
      found(everything);
    }
    if (groups.size() > count) {
      int end = message.subjectOffset() + message.subjectLength();
      match(message.buffer(), message.subjectOffset(), end);
    }
    return count;
  }

  public FilterGroup matched(int index) {
    return matched[index];
  }

  private void match(byte[] subject, int start, int end) {
    reached.add(root);
    int from = start;
    while (from <= end && !reached.isEmpty()) {
      int to = Subjects.tokenEnd(subject, from, end);
      probe.set(subject, from, to);
      for (int left = reached.size(); left > 0; left--) {
        Node node = reached.remove();
        found(node.open);
        Node next = node.next.get(probe);
        if (next != null) {
          reached.add(next);
        }
        if (node.wildcard != null && node.wildcard != next) { // the token itself may be a star
          reached.add(node.wildcard);
        }
      }
      from = to + 1;
    }
    probe.release();
    while (!reached.isEmpty()) {
      found(reached.remove().ending);
    }
  }

  private void found(FilterGroup[] groups) {
    for (FilterGroup group : groups) {
      found(group);
    }
  }

  private void found(FilterGroup group) {
    if (!group.isNewIn(search)) {
      return;
    }
    if (count == matched.length) {
      matched = Arrays.copyOf(matched, count * 2);
    }
    matched[count++] = group;
  }

  /** What filters have in common up to a token. */
  private static final class Node {

    private static final FilterGroup[] NONE = {};

    /** Shared by all leaves, and never changed. */
    private static final Map<ByteKey, Node> LEAF = new HashMap<>();

    private Map<ByteKey, Node> next = LEAF;
    private final @Nullable Node parent;
    private final @Nullable ByteKey token;
    private @Nullable Node wildcard;
    private FilterGroup[] ending = NONE;
    private FilterGroup[] open = NONE;

    private Node(@Nullable Node parent, @Nullable ByteKey token) {
      this.parent = parent;
      this.token = token;
    }

    private Node child(ByteKey key) {
      next = next == LEAF ? new HashMap<>(2) : next;
      Node child = next.computeIfAbsent(key, any -> new Node(this, key));
      wildcard = next.get(ANY);
      return child;
    }

    private boolean isEmpty() {
      return next.isEmpty() && ending.length == 0 && open.length == 0;
    }
  }
}
