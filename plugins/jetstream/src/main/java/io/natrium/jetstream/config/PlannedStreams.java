package io.natrium.jetstream.config;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * The streams of an account together with those that were admitted and are not stored yet, so that
 * a creation can be checked without waiting for the fsync of the one before it. Thread: any.
 *
 * @param planned by name. Taken before {@code stored} is read, so that no stream is missed
 */
@NullMarked
public record PlannedStreams(ConfiguredStreams stored, Map<String, StreamConfig> planned)
    implements ConfiguredStreams {

  @Override
  public List<String> names() {
    return configs().stream().map(StreamConfig::name).sorted().toList();
  }

  @Override
  public Optional<StreamConfig> config(String name) {
    return Optional.ofNullable(planned.get(name)).or(() -> stored.config(name));
  }

  @Override
  public List<String> namesOverlapping(String subject) {
    return Stream.concat(
            stored.namesOverlapping(subject).stream().filter(name -> !planned.containsKey(name)),
            planned.values().stream()
                .filter(config -> config.overlaps(subject))
                .map(StreamConfig::name))
        .sorted()
        .toList();
  }

  @Override
  public List<StreamConfig> configs() {
    return Stream.concat(
            stored.configs().stream().filter(config -> !planned.containsKey(config.name())),
            planned.values().stream())
        .toList();
  }
}
