package io.natrium.jetstream.source;

import io.natrium.jetstream.config.ApiError;
import io.natrium.jetstream.config.ErrorCode;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.config.StreamSource;
import io.natrium.jetstream.config.SubjectTransform;
import io.natrium.jetstream.ingest.TransformCache;
import io.natrium.jetstream.ingest.TransformedSubjects;
import io.natrium.spi.session.Message;
import io.natrium.spi.subject.AccountHash;
import java.util.List;
import java.util.function.Function;

/**
 * A stream that another one copies, with the names that nats-server gives it.
 *
 * @param source what the configuration says
 * @param isMirror whether it is mirrored
 * @param stream its name, with the hash of the API's prefix where it is in another account or
 *     domain
 * @param filters subjects that are taken, as copies name them
 * @param destinations what these become, likewise
 * @param transforms those that change a subject; owned by the shard
 */
record Origin(
    StreamSource source,
    boolean isMirror,
    String stream,
    String filters,
    String destinations,
    List<TransformedSubjects> transforms) {

  private static final String API = "$JS.API";

  /** Reads what a configuration says. */
  static Origin of(StreamSource source, boolean isMirror) {
    String stream = source.name();
    if (source.external().isPresent()) {
      stream += ':' + AccountHash.of(source.external().get().api());
    }
    if (!source.consumerName().isEmpty()) {
      stream += ":C=" + AccountHash.of(source.consumerName());
    }
    List<SubjectTransform> changes = source.subjectTransforms();
    if (changes.isEmpty()) {
      return new Origin(source, isMirror, stream, all(source.filterSubject()), ">", List.of());
    }
    List<TransformedSubjects> transforms =
        changes.stream()
            .filter(change -> !change.dest().isEmpty())
            .map(TransformedSubjects::new)
            .toList();
    return new Origin(
        source,
        isMirror,
        stream,
        join(changes, SubjectTransform::src),
        join(changes, SubjectTransform::dest),
        transforms);
  }

  private static String join(
      List<SubjectTransform> changes, Function<SubjectTransform, String> part) {
    return String.join("\f", changes.stream().map(part.andThen(Origin::all)).toList());
  }

  private static String all(String filter) {
    return filter.isEmpty() ? ">" : filter;
  }

  /** The subjects that are taken. */
  List<String> eachFilter() {
    return source.subjectTransforms().isEmpty()
        ? List.of(all(source.filterSubject()))
        : source.subjectTransforms().stream().map(change -> all(change.src())).toList();
  }

  /** What tells it from the other sources of the stream. */
  String name() {
    return stream + ' ' + filters + ' ' + destinations;
  }

  /** What the subject of a message becomes, null if it stays. */
  byte[] transform(Message message, TransformCache known) {
    for (int i = 0; i < transforms.size(); i++) {
      byte[] subject = transforms.get(i).of(message, known);
      if (subject.length > 0) {
        return subject;
      }
    }
    return null;
  }

  /** The subject of a request to its API. */
  String api(String request) {
    String prefix = source.external().map(external -> external.api()).orElse("");
    return ((prefix.isEmpty() ? API : prefix) + '.' + request).replace("..", ".");
  }

  /** Why there is no consumer. */
  ApiError failed(String reason) {
    return isMirror
        ? ErrorCode.MIRROR_CONSUMER_SETUP_FAILED.with(reason)
        : ErrorCode.SOURCE_CONSUMER_SETUP_FAILED.with(reason);
  }

  /** A consumer that was made for the copy does not acknowledge as it should. */
  ApiError needsAcknowledgements() {
    return isMirror
        ? ErrorCode.MIRROR_CONSUMER_REQUIRES_ACK_FLOW_CONTROL.with()
        : ErrorCode.SOURCE_CONSUMER_REQUIRES_ACK_FLOW_CONTROL.with();
  }

  /** A subject to which it can deliver. */
  String deliverSubject(String id) {
    String prefix = source.external().map(external -> external.deliver()).orElse("");
    return ((prefix.isEmpty() ? "$JS" : prefix) + (isMirror ? ".M." : ".S.") + id)
        .replace("..", ".");
  }

  /**
   * The name of its consumer, which is the same at every start.
   *
   * @param domain of this server, empty for none
   */
  String consumer(StreamConfig copying, String account, String domain) {
    return consumer(copying.name(), account, domain, isAlone(copying));
  }

  /** The name that its consumer had before the stream got or lost a second source of the origin. */
  String formerConsumer(StreamConfig copying, String account, String domain) {
    return consumer(copying.name(), account, domain, !isAlone(copying));
  }

  /** Whether another source asks the same stream for its consumer. */
  boolean sharesStream(Origin other) {
    return isMirror == other.isMirror
        && source.name().equals(other.source.name())
        && api("").equals(other.api(""));
  }

  private boolean isAlone(StreamConfig copying) {
    return copying.sources().stream().filter(other -> other.name().equals(source.name())).count()
        < 2;
  }

  private String consumer(String copy, String account, String domain, boolean isAlone) {
    String id = copy + ' ' + account + (domain.isEmpty() ? "" : ' ' + domain);

    String prefix = isMirror ? "JS_MIRROR_" : "JS_SRC_";
    return prefix + AccountHash.of(isAlone ? id : id + ' ' + name());
  }
}
