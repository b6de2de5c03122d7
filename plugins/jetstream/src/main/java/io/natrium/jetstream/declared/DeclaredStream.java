package io.natrium.jetstream.declared;

import io.natrium.jetstream.config.ConsumerConfig;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.spi.config.Position;
import java.util.List;

/**
 * A stream that the configuration declares, or the stream of a bucket. Immutable.
 *
 * @param config with its defaults
 */
public record DeclaredStream(
    String account, Position position, StreamConfig config, List<Consumer> consumers) {

  /**
   * A durable consumer of the stream.
   *
   * @param written without defaults, since an existing stream may give it others
   * @param config with the defaults of the declared stream
   */
  public record Consumer(Position position, ConsumerConfig written, ConsumerConfig config) {}
}
