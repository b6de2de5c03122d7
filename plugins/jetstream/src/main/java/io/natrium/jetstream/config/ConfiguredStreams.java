package io.natrium.jetstream.config;

import java.util.List;
import java.util.Optional;

/** The configurations of the streams of an account. Thread: any, at once. */
public interface ConfiguredStreams {

  /** Names of all streams, sorted. */
  List<String> names();

  /** The configuration of a stream. */
  Optional<StreamConfig> config(String name);

  /** The sorted names of the streams with a subject that overlaps this one. */
  default List<String> namesOverlapping(String subject) {
    return configs().stream()
        .filter(config -> config.overlaps(subject))
        .map(StreamConfig::name)
        .sorted()
        .toList();
  }

  /** The configurations of all streams. */
  default List<StreamConfig> configs() {
    return names().stream().flatMap(name -> config(name).stream()).toList();
  }
}
