package io.natrium.shared.link;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.spi.auth.SubjectRules;
import io.natrium.spi.subject.Subjects;
import java.util.List;
import java.util.Optional;

/** Which subjects may cross a link; what is denied wins. Immutable. */
public final class SubjectFilter {

  /** Allows every subject. */
  public static final SubjectFilter ALL = new SubjectFilter(Optional.empty());

  private final byte[][] allow;
  private final byte[][] deny;

  /** Allows everything where there are no rules. */
  public SubjectFilter(Optional<SubjectRules> rules) {
    allow = rules.flatMap(SubjectRules::allow).map(SubjectFilter::bytes).orElse(null);
    deny = rules.map(SubjectRules::deny).map(SubjectFilter::bytes).orElse(new byte[0][]);
  }

  private static byte[][] bytes(List<String> subjects) {
    return subjects.stream().map(subject -> subject.getBytes(UTF_8)).toArray(byte[][]::new);
  }

  /** True if a subject, which may have wildcards, is within what is allowed. */
  public boolean allows(byte[] subject) {
    return (allow == null || covers(allow, subject)) && !covers(deny, subject);
  }

  /** True if a message on a literal subject is allowed. */
  public boolean allows(byte[] buffer, int offset, int length) {
    return (allow == null || Subjects.matchesAny(allow, buffer, offset, length))
        && !Subjects.matchesAny(deny, buffer, offset, length);
  }

  private static boolean covers(byte[][] patterns, byte[] subject) {
    for (byte[] pattern : patterns) {
      if (Subjects.covers(pattern, subject)) {
        return true;
      }
    }
    return false;
  }
}
