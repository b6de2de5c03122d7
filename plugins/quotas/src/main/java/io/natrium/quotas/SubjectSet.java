package io.natrium.quotas;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.spi.session.Message;
import io.natrium.spi.subject.Subjects;
import java.util.List;

/** Subjects with wildcards. Immutable; matching allocates nothing. */
final class SubjectSet {

  private final byte[][] patterns;

  SubjectSet(List<String> subjects) {
    patterns = subjects.stream().map(subject -> subject.getBytes(UTF_8)).toArray(byte[][]::new);
  }

  boolean matches(Message message) {
    return Subjects.matchesAny(
        patterns, message.buffer(), message.subjectOffset(), message.subjectLength());
  }
}
