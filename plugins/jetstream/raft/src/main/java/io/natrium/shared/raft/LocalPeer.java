package io.natrium.shared.raft;

import io.natrium.spi.session.InternalClient;
import java.time.Duration;
import java.util.function.Predicate;

/**
 * This server among the servers that replicate.
 *
 * @param id its peer id: one subject token, the same after a restart
 * @param system a client in the system account; the caller closes it after the streams
 * @param prefix groups send to a server on the subject {@code prefix.id}
 * @param heartbeat time between heartbeats; followers elect another leader after four missed ones
 * @param isRefused tells the peers that get no frames. Thread: any
 */
public record LocalPeer(
    String id,
    InternalClient system,
    String prefix,
    Duration heartbeat,
    Predicate<String> isRefused) {

  /** The usual time between heartbeats. */
  public static final Duration HEARTBEAT = Duration.ofMillis(700);

  /** A server that refuses no peer, with the usual heartbeat. */
  public LocalPeer(String id, InternalClient system, String prefix) {
    this(id, system, prefix, HEARTBEAT, _ -> false);
  }
}
