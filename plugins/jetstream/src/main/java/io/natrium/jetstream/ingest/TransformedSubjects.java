package io.natrium.jetstream.ingest;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.jetstream.config.SubjectTransform;
import io.natrium.spi.session.Message;
import io.natrium.spi.subject.Subjects;
import io.natrium.spi.subject.TransformException;
import java.util.function.Predicate;

/** What subjects become by a transform. Owner: the shard. */
public final class TransformedSubjects {

  private static final int LONGEST = 256;

  /** For subjects that the transform does not apply to. */
  private static final byte[] NONE = {};

  private final io.natrium.spi.subject.SubjectTransform transform;
  private final byte[] source;
  private final Predicate<String> allowed;

  /** Makes it of a transform that has passed the rules. */
  public TransformedSubjects(SubjectTransform wanted) {
    this(wanted, subject -> true);
  }

  /** The same, for which a subject whose result is not allowed has none. */
  public TransformedSubjects(SubjectTransform wanted, Predicate<String> allowed) {
    this.allowed = allowed;
    try {
      transform = io.natrium.spi.subject.SubjectTransform.of(wanted.src(), wanted.dest());
    } catch (TransformException impossible) {
      throw new IllegalArgumentException(impossible);
    }
    source = transform.source().getBytes(UTF_8);
  }

  /** What the subject of a message becomes; empty if the transform is not for it. */
  public byte[] of(Message message, TransformCache known) {
    int from = message.subjectOffset();
    int length = message.subjectLength();
    byte[] result = known.get(this, message);
    if (result != null) {
      return result;
    }
    result = NONE;
    if (Subjects.matches(source, message.buffer(), from, length)) {
      String subject = transform.apply(message.subject());
      result = allowed.test(subject) ? subject.getBytes(UTF_8) : NONE;
    }
    if (length <= LONGEST && transform.isStable()) {
      known.put(this, message, result);
    }
    return result;
  }
}
