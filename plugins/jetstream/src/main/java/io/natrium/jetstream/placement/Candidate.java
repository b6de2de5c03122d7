package io.natrium.jetstream.placement;

import java.util.List;
import java.util.Locale;

/**
 * A server that might get a stream. The counts leave that stream out. Immutable.
 *
 * @param id its peer id
 * @param tags its tags in lower case
 * @param isOnline false also for a server that is about to stop
 * @param level its level of the API
 * @param free bytes that are neither used nor reserved, in the storage of the stream
 * @param hasRoom whether both the reservation and the messages of the stream fit
 * @param streams how many streams it has
 * @param replicated how many of them have several replicas
 */
public record Candidate(
    String id,
    String cluster,
    List<String> tags,
    boolean isOnline,
    int level,
    long free,
    boolean hasRoom,
    int streams,
    int replicated) {

  public Candidate {
    tags = List.copyOf(tags);
  }

  Candidate withRoom() {
    return new Candidate(id, cluster, tags, isOnline, level, free, true, streams, replicated);
  }

  boolean has(String tag) {
    return tags.contains(tag.toLowerCase(Locale.ROOT));
  }
}
