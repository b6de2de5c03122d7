package io.natrium.spi.session;

import io.natrium.spi.DoNotImplement;
import io.natrium.spi.Stable;
import java.time.Instant;
import java.util.OptionalLong;

/**
 * The message counts of this server's streams, for a plugin that would otherwise ask for {@code
 * STREAM.INFO} very often. The plugin {@code jetstream} offers it as a service. Thread: any; it
 * never blocks.
 *
 * @since 1.5
 */
@Stable
@DoNotImplement
public interface StreamCounts {

  /**
   * How many messages a stream has. The count includes each purge and deletion that was answered.
   *
   * @param created as in the stream's info, which tells it from a stream of another domain
   * @return empty if only the API can tell, as for a stream with replicas on other servers
   */
  OptionalLong messages(String account, String stream, Instant created);
}
