package io.natrium.shared.raft;

import io.natrium.spi.session.InternalClient;
import java.time.Duration;

/**
 * This server among the servers that replicate.
 *
 * @param id its peer id: one subject token, the same after a restart
 * @param system a client in the system account; the caller closes it after the streams
 * @param prefix groups send to a server on the subject {@code prefix.id}
 * @param heartbeat time between heartbeats; followers elect another leader after four missed ones
 */
public record LocalPeer(String id, InternalClient system, String prefix, Duration heartbeat) {

  /** The usual time between heartbeats. */
  public static final Duration HEARTBEAT = Duration.ofMillis(700);
}
