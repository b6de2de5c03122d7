package io.natrium.jetstream.config;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.natrium.spi.account.ReadLimit;
import io.natrium.spi.subject.Subjects;
import io.natrium.spi.wire.Quoted;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What a requester with a {@link ReadLimit} may do with streams and consumers. Each method throws
 * an {@link ApiException} if it may not. Thread: any.
 */
public record Reads(ReadLimit limit) {

  /** Bounds the comparisons of one request. */
  private static final int MAX_FILTERS = 1024;

  private static final String ALL = ">";

  /** The error for a subject. */
  public static ApiError refusal(String subject) {
    return ErrorCode.READ_NOT_PERMITTED.with(Quoted.of(subject));
  }

  /** The error for a message that was asked for by position. Its subject is a secret too. */
  public static ApiException refusal(long sequence) {
    return ErrorCode.READ_NOT_PERMITTED.exception("the subject of message " + sequence);
  }

  /** A refusal as the status that answers a pull or a direct get. */
  public static String status(ApiException refusal) {
    return refusal.error().code() + " " + refusal.error().description();
  }

  /** Requires every subject that a filter matches; an empty one matches all. */
  public void require(String filter) {
    if (!limit.covers(orAll(filter))) {
      throw new ApiException(refusal(orAll(filter)));
    }
  }

  public void require(List<String> filters) {
    bounded(filters).forEach(this::require);
  }

  /** Requires what filters choose of a stream. The caller checks each message as well. */
  public void require(List<String> filters, StreamConfig stream) {
    if (!limit.isDenyOnly()) {
      require(filters);
      return;
    }
    Denials denials = new Denials(limit);
    denials.requireFew(filters.size());
    if (!filters.stream().allMatch(limit::covers)) {
      denials.require(filters, new Holdings(origin -> Optional.empty()).of(stream));
    }
  }

  /** Whether a stored subject may be read. */
  public boolean allows(String subject) {
    byte[] bytes = subject.getBytes(UTF_8);
    return limit.isDenyOnly() ? limit.allows(bytes, 0, bytes.length) : limit.covers(subject);
  }

  /** The filters of a consumer; one that matches all if it has none. */
  public static List<String> filters(ConsumerConfig consumer) {
    return consumer.filterSubjects().isEmpty() || !consumer.filterSubject().isEmpty()
        ? Stream.concat(
                Stream.of(orAll(consumer.filterSubject())), consumer.filterSubjects().stream())
            .toList()
        : consumer.filterSubjects();
  }

  private static String orAll(String filter) {
    return filter.isEmpty() ? ALL : filter;
  }

  private static <T> List<T> bounded(List<T> filters) {
    ErrorCode.READ_NOT_PERMITTED.when(
        filters.size() > MAX_FILTERS, "more than " + MAX_FILTERS + " filters at once");
    return filters;
  }

  /**
   * Requires what a filter matches of the subjects that a stream listens to. The stream may also
   * have messages of other subjects, such as dead letters. So this is enough only where messages
   * keep their subjects and are checked again when they are delivered.
   *
   * @param stream null if unknown
   */
  private void require(String filter, StreamConfig stream) {
    if (limit.covers(orAll(filter))) {
      return;
    }
    boolean keepsSubjects =
        stream != null
            && stream.mirror().isEmpty()
            && stream.sources().isEmpty()
            && stream.subjectTransform().isEmpty();
    List<String> taken =
        keepsSubjects && Subjects.isValid(orAll(filter))
            ? stream.subjects().stream()
                .filter(subject -> Subjects.overlap(subject, orAll(filter)))
                .map(subject -> Subjects.covers(subject, orAll(filter)) ? filter : subject)
                .toList()
            : List.of();
    require(taken.isEmpty() ? List.of(filter) : taken);
  }

  /** Requires what a consumer delivers. */
  public void require(ConsumerConfig consumer, StreamConfig stream) {
    if (limit.isDenyOnly()) {
      require(filters(consumer), stream);
    } else {
      bounded(filters(consumer)).forEach(filter -> require(filter, stream));
    }
  }

  /** Whether a consumer's filters match only what may be read, whatever its stream has stored. */
  public boolean coversFilters(ConsumerConfig consumer) {
    return filters(consumer).stream().allMatch(limit::covers);
  }

  /** Requires what a consumer delivers, and the subject that it delivers to. */
  public void requireToDefine(ConsumerConfig consumer, StreamConfig stream) {
    // The stream of the dead letters may rename or republish them.
    require(consumer, consumer.deadLetterStream().isEmpty() ? stream : null);
    if (!consumer.deliverSubject().isEmpty()) {
      require(consumer.deliverSubject());
    }
  }

  /** Requires all that a stream takes in, renames or republishes. */
  public void requireToDefine(StreamConfig stream, ConfiguredStreams others) {
    require(Holdings.subjects(stream));
    stream.subjectTransform().ifPresent(transform -> require(transform.src()));
    stream.republish().ifPresent(republish -> require(republish.src()));
    stream.mirror().ifPresent(origin -> require(origin, others));
    bounded(stream.sources()).forEach(origin -> require(origin, others));
  }

  private void require(StreamSource origin, ConfiguredStreams others) {
    // The subjects of another account or domain, and the filter of a consumer, are unknown here.
    if (origin.external().isPresent() || !origin.consumerName().isEmpty()) {
      throw new ApiException(refusal(ALL));
    }
    if (origin.subjectTransforms().isEmpty() || !origin.filterSubject().isEmpty()) {
      require(origin.filterSubject(), others.config(origin.name()).orElse(null));
    }
    require(origin.subjectTransforms().stream().map(SubjectTransform::src).toList());
  }
}
