package io.natrium.jetstream.config;

import static io.natrium.jetstream.config.ErrorCode.STREAM_EXTERNAL_API_OVERLAP;
import static io.natrium.jetstream.config.ErrorCode.STREAM_EXTERNAL_DELIVER_INVALID;
import static io.natrium.jetstream.config.ErrorCode.STREAM_INVALID_CONFIG;

import io.natrium.spi.subject.Subjects;
import io.natrium.spi.wire.Quoted;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Checks what a stream copies from others. Belongs to one thread. */
final class SourceCheck {

  private static final String API = "$JS.API";

  private final ConfiguredStreams streams;
  private final StreamConfig config;

  SourceCheck(ConfiguredStreams streams, StreamConfig config) {
    this.streams = streams;
    this.config = config;
  }

  /** Rejects what cannot be. */
  void check() {
    config.mirror().ifPresent(this::mirror);
    ErrorCode.SOURCE_WITH_MSG_SCHEDULES.when(
        !config.sources().isEmpty() && config.allowMsgSchedules());
    Set<StreamSource> seen = new HashSet<>();
    Set<String> consumers = new HashSet<>();
    for (StreamSource source : config.sources()) {
      ErrorCode.SOURCE_INVALID_STREAM_NAME.when(!StreamCheck.isName(source.name()));
      ErrorCode.SOURCE_DUPLICATE.when(!seen.add(identity(source)));
      source(source);
      ErrorCode.SOURCE_CONSUMER_DUPLICATE.when(
          !source.consumerName().isEmpty()
              && !consumers.add(source.name() + ' ' + source.consumerName()));
    }
    config.mirror().flatMap(StreamSource::external).ifPresent(SourceCheck::external);
    config.sources().forEach(source -> source.external().ifPresent(SourceCheck::external));
    cycles();
  }

  /** Rejects a stream that takes smaller messages than one that it copies. */
  void checkMessageSizes() {
    ErrorCode.MIRROR_MAX_MESSAGE_SIZE_TOO_BIG.when(
        config.mirror().filter(this::takesLess).isPresent());
    ErrorCode.SOURCE_MAX_MESSAGE_SIZE_TOO_BIG.when(
        config.sources().stream().anyMatch(this::takesLess));
  }

  /** What tells a source of one stream from another one of it. */
  private static StreamSource identity(StreamSource source) {
    return new StreamSource(
        source.name(),
        0,
        Optional.empty(),
        source.filterSubject(),
        source.subjectTransforms(),
        source.external().map(external -> new ExternalStream(external.api(), "")),
        "",
        "");
  }

  private void mirror(StreamSource mirror) {
    ErrorCode.MIRROR_WITH_FIRST_SEQ.when(config.firstSeq() > 0);
    ErrorCode.MIRROR_WITH_SUBJECTS.when(!config.subjects().isEmpty());
    ErrorCode.MIRROR_WITH_SOURCES.when(!config.sources().isEmpty());
    ErrorCode.MIRROR_WITH_COUNTERS.when(config.allowMsgCounter());
    ErrorCode.MIRROR_WITH_ATOMIC_PUBLISH.when(config.allowAtomic());
    ErrorCode.MIRROR_WITH_BATCH_PUBLISH.when(config.allowBatched());
    ErrorCode.MIRROR_WITH_MSG_SCHEDULES.when(config.allowMsgSchedules());
    ErrorCode.MIRROR_CONSUMER_INVALID.when(hasInvalidConsumer(mirror));
    ErrorCode.MIRROR_MULTIPLE_FILTERS_NOT_ALLOWED.when(hasTwoKindsOfFilters(mirror));
    STREAM_INVALID_CONFIG.when(
        !config.subjectDeleteMarkerTtl().isZero(), "subject delete markers forbidden on mirrors");
    transforms(
        mirror,
        ErrorCode.MIRROR_INVALID_SUBJECT_FILTER,
        ErrorCode.MIRROR_INVALID_TRANSFORM_DESTINATION,
        ErrorCode.MIRROR_OVERLAPPING_SUBJECT_FILTERS);
    if (mirror.external().isEmpty()) {
      ErrorCode.MIRROR_INVALID_STREAM_NAME.when(!StreamCheck.isName(mirror.name()));
    }
    ErrorCode.STREAM_CREATE_FAILED.when(
        hasInvalidFilter(mirror),
        "subject filter '" + mirror.filterSubject() + "' for the mirror invalid subject");
  }

  private void source(StreamSource source) {
    ErrorCode.SOURCE_MULTIPLE_FILTERS_NOT_ALLOWED.when(hasTwoKindsOfFilters(source));
    ErrorCode.SOURCE_INVALID_SUBJECT_FILTER.when(
        hasInvalidFilter(source), "invalid subject " + source.filterSubject());
    transforms(
        source,
        ErrorCode.SOURCE_INVALID_SUBJECT_FILTER,
        ErrorCode.SOURCE_INVALID_TRANSFORM_DESTINATION,
        ErrorCode.SOURCE_OVERLAPPING_SUBJECT_FILTERS);
    ErrorCode.SOURCE_CONSUMER_INVALID.when(hasInvalidConsumer(source));
  }

  private static boolean hasInvalidFilter(StreamSource source) {
    return !source.filterSubject().isEmpty() && !Subjects.isValid(source.filterSubject());
  }

  private static boolean hasTwoKindsOfFilters(StreamSource source) {
    return !source.filterSubject().isEmpty() && !source.subjectTransforms().isEmpty();
  }

  private static boolean hasInvalidConsumer(StreamSource source) {
    String name = source.consumerName();
    String deliver = source.consumerDeliverSubject();
    return !(name.isEmpty() && deliver.isEmpty())
        && !(StreamCheck.isName(name)
            && Subjects.isValidLiteral(deliver)
            && source.optStartSeq() == 0
            && source.optStartTime().isEmpty()
            && source.filterSubject().isEmpty());
  }

  private static void transforms(
      StreamSource source, ErrorCode badFilter, ErrorCode badDestination, ErrorCode overlap) {
    List<SubjectTransform> transforms = source.subjectTransforms();
    transforms.forEach(transform -> check(transform, badFilter, badDestination));
    overlap.when(!Overlaps.among(transforms.stream().map(SourceCheck::filter).toList()).isEmpty());
  }

  /** Rejects a transform of subjects that cannot be. */
  static void check(SubjectTransform transform, ErrorCode badFilter, ErrorCode badDestination) {
    badFilter.when(!Subjects.isValid(filter(transform)), "invalid subject " + transform.src());
    if (!transform.dest().isEmpty()) {
      transform.problem().ifPresent(problem -> badDestination.when(true, problem));
    }
  }

  private static String filter(SubjectTransform transform) {
    return transform.src().isEmpty() ? ">" : transform.src();
  }

  private boolean takesLess(StreamSource source) {
    int origin = streams.config(source.name()).map(StreamConfig::maxMsgSize).orElse(-1);
    return source.external().isEmpty() && config.maxMsgSize() > 0 && config.maxMsgSize() < origin;
  }

  private static void external(ExternalStream external) {
    STREAM_EXTERNAL_DELIVER_INVALID.when(
        !external.deliver().isEmpty() && !Subjects.isValidLiteral(external.deliver()),
        external.deliver());
    String api = external.api();
    if (!api.isEmpty()) {
      STREAM_INVALID_CONFIG.when(
          !Subjects.isValidLiteral(api),
          "stream external api prefix "
              + Quoted.of(api)
              + " must be a valid subject without wildcards");
      STREAM_EXTERNAL_API_OVERLAP.when(api.equals(API), api, API);
    }
  }

  /** Rejects a stream that would copy itself by way of others. */
  private void cycles() {
    Set<String> seen = new HashSet<>();
    Deque<StreamConfig> next = new ArrayDeque<>(List.of(config));
    while (!next.isEmpty()) {
      StreamConfig stream = next.remove();
      for (StreamSource source : origins(stream)) {
        STREAM_INVALID_CONFIG.when(
            source.name().equals(config.name()) && takes(stream, source.filterSubject()),
            "detected cycle");
        if (seen.add(source.name())) {
          streams.config(source.name()).ifPresent(next::add);
        }
      }
    }
  }

  private static List<StreamSource> origins(StreamConfig stream) {
    return Stream.concat(stream.mirror().stream(), stream.sources().stream())
        .filter(source -> source.external().isEmpty())
        .toList();
  }

  private static boolean takes(StreamConfig stream, String filter) {
    return filter.isEmpty()
        || stream.subjects().stream().anyMatch(subject -> Subjects.overlap(subject, filter));
  }
}
