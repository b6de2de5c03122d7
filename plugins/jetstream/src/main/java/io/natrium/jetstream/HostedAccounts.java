package io.natrium.jetstream;

import io.natrium.jetstream.api.JetStreamAccount;
import io.natrium.jetstream.api.JetStreamApi;
import io.natrium.jetstream.api.StoreDisk;
import io.natrium.jetstream.archive.Archiving;
import io.natrium.jetstream.cluster.LocalAccounts;
import io.natrium.jetstream.config.AccountLimits;
import io.natrium.jetstream.config.Storage;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.consumer.AccountConsumers;
import io.natrium.jetstream.consumer.ConsumerDirectory;
import io.natrium.jetstream.consumer.ConsumerRequests;
import io.natrium.jetstream.host.StreamHost;
import io.natrium.jetstream.options.EntitledAccounts;
import io.natrium.jetstream.peer.Peer;
import io.natrium.jetstream.stream.AccountStreams;
import io.natrium.jetstream.stream.StreamLifecycle.Access;
import io.natrium.spi.session.InternalClient;
import io.natrium.spi.session.Sessions;
import java.util.Optional;

/** What the accounts have on this server. Thread: any. */
record HostedAccounts(
    Sessions sessions,
    EntitledAccounts entitled,
    StreamHost host,
    ConsumerDirectory directory,
    StoreDisk disk)
    implements LocalAccounts, JetStreamApi.Hosted {

  @Override
  public JetStreamAccount stored(String account) {
    return new JetStreamAccount(streams(account), consumers(account), AccountLimits.UNSET);
  }

  @Override
  public Optional<JetStreamAccount> served(String account) {
    return limits(account)
        .map(
            limits ->
                new JetStreamAccount(
                    streams(account).as(Access.CLIENT),
                    consumers(account).as(Access.CLIENT),
                    limits));
  }

  @Override
  public StreamConfig succeeding(String account, StreamConfig config) {
    return host.succeeding(account, config);
  }

  @Override
  public Archiving archiving() {
    return host.archiving();
  }

  @Override
  public AccountStreams streams(String account) {
    return host.streams(account);
  }

  @Override
  public AccountConsumers consumers(String account) {
    return new ConsumerRequests(streams(account), directory);
  }

  @Override
  public Optional<AccountLimits> limits(String account) {
    return entitled.limits(account);
  }

  @Override
  public Peer.Room room(Storage kind) {
    long used = host.used(kind);
    long limit = host.limit(kind);
    long free = kind == Storage.FILE ? disk.room() : limit;
    return new Peer.Room(
        limit < 0 || free == 0 ? used + free : limit,
        used,
        kind == Storage.FILE ? free : Long.MAX_VALUE);
  }

  @Override
  public Optional<InternalClient> client(String account) {
    try {
      return Optional.of(sessions.internal(account, "JetStream"));
    } catch (IllegalArgumentException unknown) {
      return Optional.empty();
    }
  }

  @Override
  public boolean carriesOwnTraffic(String account) {
    return entitled.carriesOwnTraffic(account);
  }
}
