package io.natrium.jetstream.config;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * A stream that another one copies.
 *
 * @param name its name
 * @param optStartSeq sequence to begin at, 0 for the first
 * @param optStartTime time to begin at
 * @param filterSubject messages to take, empty for all
 * @param subjectTransforms several filters, with what subjects become
 * @param external how it is reached in another account or domain
 * @param consumerName a durable consumer made for it, empty for one of its own
 * @param consumerDeliverSubject where that consumer delivers
 */
public record StreamSource(
    String name,
    long optStartSeq,
    Optional<Instant> optStartTime,
    String filterSubject,
    List<SubjectTransform> subjectTransforms,
    Optional<ExternalStream> external,
    String consumerName,
    String consumerDeliverSubject) {

  public StreamSource {
    subjectTransforms = List.copyOf(subjectTransforms);
  }

  /**
   * A start in the year 1 equals no start. Earlier releases stored none in its place, and a client
   * that sends its configuration again must find it unchanged.
   */
  @Override
  public boolean equals(Object other) {
    return other instanceof StreamSource source && parts().equals(source.parts());
  }

  @Override
  public int hashCode() {
    return parts().hashCode();
  }

  private List<Object> parts() {
    return List.of(
        name,
        optStartSeq,
        optStartTime.orElse(JsonFields.NO_TIME),
        filterSubject,
        subjectTransforms,
        external,
        consumerName,
        consumerDeliverSubject);
  }
}
