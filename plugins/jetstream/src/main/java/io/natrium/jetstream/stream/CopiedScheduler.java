package io.natrium.jetstream.stream;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.config.StreamSource;
import io.natrium.jetstream.config.SubjectTransform;
import io.natrium.jetstream.index.SubjectIndex;
import io.natrium.jetstream.ingest.PublishHeader;
import io.natrium.jetstream.ingest.PublishHeaders;
import io.natrium.spi.subject.Subjects;
import io.natrium.spi.subject.TransformException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Finds the subject of the schedule that a message comes from or ends. A copy names it as its
 * origin has it, so the transforms that the schedule has passed on its way here apply. Pure.
 */
@NullMarked
final class CopiedScheduler {

  private static final int FILTERS = 2;
  private static final int DESTINATIONS = 3;

  private CopiedScheduler() {}

  /**
   * The number of that subject, {@link SubjectIndex#NONE} if the stream has none.
   *
   * @param config what the stream had when it stored the message
   */
  static int find(PublishHeaders of, StreamConfig config, SubjectIndex subjects) {
    String subject = of.text(PublishHeader.SCHEDULER);
    boolean isCopy = config.mirror().isPresent() || of.has(PublishHeader.STREAM_SOURCE);
    if (isCopy && !config.allowMsgSchedules() && Subjects.isValidLiteral(subject)) {
      subject = apply(ofSource(of.text(PublishHeader.STREAM_SOURCE)), subject);
      subject =
          apply(config.mirror().map(StreamSource::subjectTransforms).orElse(List.of()), subject);
      subject = apply(config.subjectTransform().stream().toList(), subject);
    }
    byte[] bytes = subject.getBytes(UTF_8);
    return subjects.find(bytes, 0, bytes.length);
  }

  /** The header of a copy has the transforms of its source; see {@link SourcePositions#note}. */
  private static List<SubjectTransform> ofSource(String header) {
    List<SubjectTransform> transforms = new ArrayList<>();
    String[] words = header.split(" ", -1);
    if (words.length > DESTINATIONS) {
      String[] filters = words[FILTERS].split("\f", -1);
      String[] destinations = words[DESTINATIONS].split("\f", -1);
      for (int i = 0; i < Math.min(filters.length, destinations.length); i++) {
        transforms.add(new SubjectTransform(filters[i], destinations[i]));
      }
    }
    return transforms;
  }

  private static String apply(List<SubjectTransform> transforms, String subject) {
    for (SubjectTransform each : transforms) {
      String filter = each.src().isEmpty() ? ">" : each.src();
      boolean changes = !each.dest().isEmpty() && !each.dest().equals(">");
      if (changes && Subjects.isValid(filter) && Subjects.covers(filter, subject)) {
        try {
          return io.natrium.spi.subject.SubjectTransform.of(filter, each.dest()).apply(subject);
        } catch (TransformException invalid) {
          return ""; // the header of a restored or mirrored message has passed no check
        }
      }
    }
    return subject;
  }
}
