package io.natrium.jetstream.cluster;

import io.natrium.jetstream.config.AccountLimits;
import io.natrium.jetstream.config.Storage;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.consumer.AccountConsumers;
import io.natrium.jetstream.peer.Peer;
import io.natrium.jetstream.stream.AccountStreams;
import io.natrium.spi.session.InternalClient;
import java.util.Optional;

/** What accounts have on this server. Thread: any. */
public interface LocalAccounts {

  /** The streams and replicas of an account. */
  AccountStreams streams(String account);

  AccountConsumers consumers(String account);

  /** The configuration that begins behind a stream of that name which this server has lost. */
  StreamConfig succeeding(String account, StreamConfig config);

  /** What an account may use; empty if it is unknown or may not use JetStream. */
  Optional<AccountLimits> limits(String account);

  /** Whether an account has {@code cluster_traffic: owner}. */
  boolean carriesOwnTraffic(String account);

  /** The room of the server for all accounts. May ask the file system. */
  Peer.Room room(Storage kind);

  /**
   * Opens a client, which the caller closes. Empty if the server lacks the account; a resolver then
   * begins to fetch it.
   */
  Optional<InternalClient> client(String account);

  /** Whether the server has an account. If not, a resolver begins to fetch it. */
  default boolean resolve(String account) {
    if (limits(account).isPresent()) {
      return true;
    }
    Optional<InternalClient> probe = client(account);
    probe.ifPresent(InternalClient::close);
    return probe.isPresent();
  }
}
