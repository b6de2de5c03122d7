package io.natrium.leafnode.link;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.shared.link.ProtocolException;
import io.natrium.spi.auth.SubjectRules;
import io.natrium.spi.subject.AccountHash;
import io.natrium.spi.subject.Subjects;
import io.natrium.spi.subject.TransformException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/** Which subjects may cross a leaf node connection in one direction (LEAF-04). Immutable. */
public final class Border {

  /** Lets everything cross. */
  public static final Border OPEN = new Border(null, new byte[0][], List.of());

  static final String LOOP_PROBE = "$LDS.";
  static final byte[] GATEWAY_REPLY = "_GR_.".getBytes(UTF_8);
  static final byte[] SERVICE_REPLY = "_R_.".getBytes(UTF_8);
  private static final byte[] PROBE = LOOP_PROBE.getBytes(UTF_8);

  /** The length of {@code _GR_.cluster.server.}, where each is a hash of six characters. */
  private static final int GATEWAY_PREFIX = 19;

  /** Null allows everything. */
  private final byte[][] allow;

  private final byte[][] deny;

  /** Rules of the form {@code subject group}. */
  private final List<String> deniedGroups;

  private Border(byte[][] allow, byte[][] deny, List<String> deniedGroups) {
    this.allow = allow;
    this.deny = deny;
    this.deniedGroups = deniedGroups;
  }

  /** The border that a permission makes. A rule that allows one queue group allows nothing here. */
  public static Border of(SubjectRules rules) {
    return new Border(
        rules.allow().map(Border::patterns).orElse(null),
        patterns(rules.deny()),
        rules.deny().stream().filter(rule -> rule.contains(" ")).toList());
  }

  private static byte[][] patterns(List<String> subjects) {
    List<byte[]> patterns = new ArrayList<>();
    for (String subject : subjects) {
      byte[] pattern = subject.getBytes(UTF_8);
      if (subject.indexOf(' ') < 0 && Subjects.isValid(pattern, 0, pattern.length)) {
        patterns.add(pattern);
      }
    }
    return patterns.toArray(new byte[0][]);
  }

  /** The same border with more denied subjects. */
  Border denying(List<String> subjects) {
    if (subjects.isEmpty()) {
      return this;
    }
    byte[][] more = patterns(subjects);
    byte[][] all = Arrays.copyOf(deny, deny.length + more.length);
    System.arraycopy(more, 0, all, deny.length, more.length);
    return new Border(allow, all, deniedGroups);
  }

  /**
   * The same border with the denied subjects of a remote, which may name the hashes of accounts.
   *
   * @param account the account at the server that has the remote
   * @param other the account at the server that it connects to
   * @throws ProtocolException if a subject has a function that does not exist
   */
  public Border denying(List<String> subjects, String account, String other) {
    List<String> filled = new ArrayList<>();
    for (String subject : subjects) {
      try {
        filled.add(AccountHash.fillForLeaf(subject, account, other));
      } catch (TransformException wrong) {
        throw new ProtocolException(wrong.getMessage());
      }
    }
    return denying(filled);
  }

  /** True if a message may cross. A reply over gateways counts without its prefix (LEAF-17). */
  boolean allows(byte[] buffer, int offset, int length) {
    int start = offset;
    int rest = length;
    while (rest > GATEWAY_PREFIX && begins(buffer, start, rest, GATEWAY_REPLY)) {
      start += GATEWAY_PREFIX;
      rest -= GATEWAY_PREFIX;
    }
    return (allow == null || matches(allow, buffer, start, rest))
        && !matches(deny, buffer, start, rest);
  }

  private static boolean matches(byte[][] patterns, byte[] buffer, int offset, int length) {
    for (byte[] pattern : patterns) {
      boolean may = pattern[0] == buffer[offset] || pattern[0] == '*' || pattern[0] == '>';
      if (may && Subjects.matches(pattern, buffer, offset, length)) {
        return true;
      }
    }
    return false;
  }

  /** True if some messages of a subscription may cross; the queue group is null for none. */
  boolean allowsSome(byte[] subject, byte[] queue) {
    if (begins(subject, 0, subject.length, PROBE)
        || begins(subject, 0, subject.length, GATEWAY_REPLY)) {
      return true;
    }
    for (byte[] pattern : deny) {
      if (Subjects.covers(pattern, subject)) {
        return false;
      }
    }
    return (queue == null || !deniesGroup(subject, queue))
        && (allow == null
            || Stream.of(allow).anyMatch(pattern -> Subjects.overlap(pattern, subject)));
  }

  private boolean deniesGroup(byte[] subject, byte[] queue) {
    return deniedGroups.stream()
        .map(rule -> rule.split(" +", 2))
        .anyMatch(
            rule ->
                Subjects.overlap(rule[0].getBytes(UTF_8), subject)
                    && Subjects.covers(rule[1].getBytes(UTF_8), queue));
  }

  static boolean begins(byte[] buffer, int offset, int length, byte[] prefix) {
    return length > prefix.length
        && buffer[offset] == prefix[0]
        && Arrays.equals(buffer, offset, offset + prefix.length, prefix, 0, prefix.length);
  }
}
