package io.natrium.jetstream.host;

import io.natrium.jetstream.config.Storage;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.peer.Environment;
import io.natrium.jetstream.replica.Replicas;
import io.natrium.jetstream.shard.Shard;
import io.natrium.jetstream.stream.AccountStreams;
import io.natrium.shared.raft.Divergence;
import io.natrium.shared.raft.LocalPeer;
import io.natrium.shared.raft.UncleanElection;
import io.natrium.spi.monitor.HealthCheck.Problem;
import io.natrium.spi.monitor.MonitorRequest;
import java.util.Optional;
import java.util.Set;

/**
 * The streams of a server as its part in a cluster needs them, on threads or in a simulation.
 * Thread: any.
 */
public abstract class ReplicaHost {

  /** The share of an account's limits that is left to this server. */
  public interface Allowance {
    /**
     * The max bytes for streams with a number of replicas, -1 for none. With tiers it is compared
     * with the bytes of that tier here; without, with the bytes of each stream here times its
     * replicas.
     */
    long bytes(String account, Storage kind, int replicas);

    boolean hasTiers(String account);
  }

  private final Environment environment;

  ReplicaHost(Environment environment) {
    this.environment = environment;
  }

  public final Environment environment() {
    return environment;
  }

  /**
   * Lets the streams have Raft groups. Call it before the store opens, and use the result after.
   */
  public abstract Replicas replicate(LocalPeer peer, Replicas.Listener listener);

  /** Replaces the limits of accounts by this server's share of them, before the store opens. */
  public abstract void allow(Allowance share);

  /** Keeps all streams and consumers unsubscribed. */
  public abstract void pauseClients();

  /** Ends {@link #pauseClients}. */
  public abstract void resumeClients();

  /** The accounts that may have streams. */
  public abstract Set<String> accounts();

  /** Bytes that an account has on this server in streams with a number of replicas. */
  public abstract long used(String account, Storage kind, int replicas);

  /** Bytes that a stream takes on this server, 0 if it is not here. */
  public abstract long usedBy(String account, String stream);

  /** The streams of an account. */
  public abstract AccountStreams streams(String account);

  /** What damage has taken from the store, until an operator accepts that. */
  public Optional<Problem> loss(MonitorRequest request) {
    return Optional.empty();
  }

  /** Who decides on unclean elections, and learns of them. */
  public final UncleanElection.Policy lossPolicy() {
    return uncleanElections();
  }

  /** Reports a divergence as the groups report theirs. */
  public final void report(Divergence divergence) {
    uncleanElections().diverged(divergence);
  }

  abstract LocalStreams local(String account);

  abstract Shard shard(String account, StreamConfig config);

  /** The shard of the meta group, which a server in a cluster always has. */
  abstract Shard metaShard();

  abstract UncleanElection.Policy uncleanElections();
}
