package io.natrium.kernel.account;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.kernel.interest.ByteKey;
import io.natrium.spi.account.SubjectMapping;
import io.natrium.spi.account.SubjectMapping.Destination;
import io.natrium.spi.subject.SubjectTransform;
import io.natrium.spi.subject.Subjects;
import io.natrium.spi.subject.TransformException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;

/**
 * The subject mappings of an account. Immutable; any thread. The first mapping that matches a
 * subject counts, literal ones before all others.
 */
public final class MappingTable {

  /** The weights of a mapping are less than 100 percent, and the message is lost. */
  public static final byte[] DROPPED = {};

  private static final int WHOLE = 100;

  /** A destination and the sum of the weights up to it. */
  private record Choice(SubjectTransform transform, int upTo) {}

  /** A mapping with its place in the account's list. */
  private record Mapping(int rank, List<Choice> choices) {}

  /** The sources with wildcards that agree up to a token. */
  private static final class Node {
    final Map<ByteKey, Node> children = new HashMap<>(2);
    Node any;

    /** The first mapping whose source ends here, and the first that goes on with {@code >}. */
    Mapping here;

    Mapping rest;
  }

  private final Map<ByteKey, Mapping> literal = new HashMap<>();
  private final Node wild = new Node();

  private MappingTable() {}

  /** Compiles mappings for a server of a cluster, empty for none; null if there are no mappings. */
  public static MappingTable of(List<SubjectMapping> mappings, String cluster) {
    if (mappings.isEmpty()) {
      return null;
    }
    MappingTable table = new MappingTable();
    int rank = 0;
    for (SubjectMapping mapping : mappings) {
      try {
        table.add(mapping, rank++, cluster);
      } catch (TransformException wrong) {
        throw new IllegalArgumentException(mapping.source() + ": " + wrong.getMessage(), wrong);
      }
    }
    return table;
  }

  private void add(SubjectMapping mapping, int rank, String cluster) throws TransformException {
    byte[] source = mapping.source().getBytes(UTF_8);
    boolean hasWildcard = Subjects.hasWildcard(source, 0, source.length);
    Mapping compiled = new Mapping(rank, choices(mapping, cluster));
    if (hasWildcard) {
      addWild(source, compiled);
    } else {
      literal.put(ByteKey.of(source, 0, source.length), compiled);
    }
  }

  private void addWild(byte[] source, Mapping mapping) {
    Node node = wild;
    for (int start = 0; start < source.length; ) {
      if (Subjects.isToken(source, start, source.length, '>')) {
        node.rest = earlier(node.rest, mapping);
        return;
      }
      int end = Subjects.tokenEnd(source, start, source.length);
      if (Subjects.isToken(source, start, end, '*')) {
        node.any = node.any == null ? new Node() : node.any;
        node = node.any;
      } else {
        node =
            node.children.computeIfAbsent(
                ByteKey.of(source, start, end - start), key -> new Node());
      }
      start = end + 1;
    }
    node.here = earlier(node.here, mapping);
  }

  private static List<Choice> choices(SubjectMapping mapping, String cluster)
      throws TransformException {
    List<Destination> destinations = scope(mapping, cluster);
    boolean listed =
        mapping.destinations().stream().anyMatch(one -> one.subject().equals(mapping.source()));
    int sum = destinations.stream().mapToInt(Destination::weight).sum();
    List<Destination> all = new ArrayList<>(destinations);
    if (sum != WHOLE && !listed) {
      all.add(new Destination(SubjectTransform.numbered(mapping.source()), WHOLE - sum, ""));
    }
    all.sort(Comparator.comparingInt(Destination::weight));
    List<Choice> choices = new ArrayList<>();
    int upTo = 0;
    for (Destination destination : all) {
      upTo += destination.weight();
      choices.add(new Choice(SubjectTransform.of(mapping.source(), destination.subject()), upTo));
    }
    return choices;
  }

  private static List<Destination> scope(SubjectMapping mapping, String cluster) {
    List<Destination> scoped =
        mapping.destinations().stream()
            .filter(one -> !one.cluster().isEmpty() && one.cluster().equals(cluster))
            .toList();
    return scoped.isEmpty()
        ? mapping.destinations().stream().filter(one -> one.cluster().isEmpty()).toList()
        : scoped;
  }

  /** Maps the subject of a publish; null if it stays, {@link #DROPPED} if the message is lost. */
  public byte[] map(byte[] bytes, int offset, int length, ByteKey probe) {
    Mapping mapping = probe.lookUp(literal, bytes, offset, length);
    if (mapping == null) {
      mapping = first(wild, bytes, offset, offset + length, probe);
    }
    if (mapping == null) {
      return null;
    }
    List<Choice> choices = mapping.choices();
    Choice chosen = choices.get(0);
    if (choices.size() > 1 || chosen.upTo() != WHOLE) {
      chosen = choose(choices);
    }
    return chosen == null
        ? DROPPED
        : chosen.transform().apply(new String(bytes, offset, length, UTF_8)).getBytes(UTF_8);
  }

  /** The first mapping below a node that matches the tokens from {@code start} on, or null. */
  private static Mapping first(Node node, byte[] bytes, int start, int end, ByteKey probe) {
    if (node == null) {
      return null;
    }
    if (start >= end) {
      return node.here;
    }
    int tokenEnd = Subjects.tokenEnd(bytes, start, end);
    Node named = probe.lookUp(node.children, bytes, start, tokenEnd - start);
    Mapping below =
        earlier(
            first(named, bytes, tokenEnd + 1, end, probe),
            first(node.any, bytes, tokenEnd + 1, end, probe));
    return earlier(node.rest, below);
  }

  private static Mapping earlier(Mapping one, Mapping other) {
    return one == null || (other != null && other.rank() < one.rank()) ? other : one;
  }

  private static Choice choose(List<Choice> choices) {
    int at = ThreadLocalRandom.current().nextInt(WHOLE);
    for (Choice choice : choices) {
      if (at < choice.upTo()) {
        return choice;
      }
    }
    return null;
  }
}
