package io.natrium.jetstream.config;

import java.util.List;
import java.util.Optional;

/** The configurations of the streams of an account. Thread: any, at once. */
public interface ConfiguredStreams {

  /** Names of all streams, sorted. */
  List<String> names();

  /** The configuration of a stream. */
  Optional<StreamConfig> config(String name);

  /** The configurations of all streams. */
  default List<StreamConfig> configs() {
    return names().stream().flatMap(name -> config(name).stream()).toList();
  }
}
