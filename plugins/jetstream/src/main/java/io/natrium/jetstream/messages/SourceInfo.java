package io.natrium.jetstream.messages;

import io.natrium.jetstream.config.ApiError;
import io.natrium.jetstream.config.StreamSource;
import java.util.Optional;

/**
 * How a stream copies another one at this moment.
 *
 * @param source what the configuration says
 * @param sequence last message of the origin that was copied, 0 for none
 * @param lag messages that are still to come
 * @param active ns since the origin was last heard of, -1 for never
 * @param error why nothing is copied
 */
public record SourceInfo(
    StreamSource source, long sequence, long lag, long active, Optional<ApiError> error) {}
