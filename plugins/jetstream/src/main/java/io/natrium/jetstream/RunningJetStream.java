package io.natrium.jetstream;

import io.natrium.jetstream.api.JetStreamAccount;
import io.natrium.jetstream.api.JetStreamApi;
import io.natrium.jetstream.api.StoreDisk;
import io.natrium.jetstream.config.AccountLimits;
import io.natrium.jetstream.consumer.ConsumerDirectory;
import io.natrium.jetstream.consumer.ConsumerRequests;
import io.natrium.jetstream.consumer.HostedConsumers;
import io.natrium.jetstream.options.EntitledAccounts;
import io.natrium.jetstream.options.JetStreamOptions;
import io.natrium.jetstream.source.HostedSources;
import io.natrium.jetstream.stream.AccountStreams;
import io.natrium.jetstream.stream.StreamHost;
import io.natrium.spi.Registration;
import io.natrium.spi.config.GoDuration;
import io.natrium.spi.plugin.PluginContext;
import io.natrium.spi.store.JournalProvider;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** JetStream from when it is switched on until it is switched off. Thread: one at a time. */
final class RunningJetStream {

  private static final Logger LOG = LoggerFactory.getLogger(JetStreamPlugin.class);

  /** Backups and restores of streams at the same time; others wait. */
  private static final int BACKUPS = 4;

  private final StreamHost streams;
  private final JetStreamApi api;
  private final Registration service;
  private final Registration accounts;

  /**
   * Recovers the streams, and serves clients. Blocks.
   *
   * @param options in force
   * @param journals writes streams in files
   */
  RunningJetStream(
      PluginContext context,
      Supplier<JetStreamOptions> options,
      Path directory,
      JournalProvider journals,
      KernelServices kernel)
      throws IOException {
    EntitledAccounts entitled = new EntitledAccounts(context.accounts());
    ConsumerDirectory consumers = new ConsumerDirectory();
    boolean longAcks = kernel.flags().isSet("js_ack_fc_v2");
    streams =
        new StreamHost(
            options,
            directory,
            context.sessions(),
            context.executors(),
            entitled::limits,
            (shard, accountStreams) ->
                new HostedConsumers(
                    shard, accountStreams, consumers, options.get().domain(), longAcks),
            shard -> new HostedSources(shard, options.get().domain()));
    accounts = kernel.accounts().observe(streams::onAccountChanged);
    streams.use(journals);
    try {
      streams.open();
    } catch (IOException | RuntimeException e) {
      accounts.close();
      throw e;
    }
    LOG.info("JetStream keeps streams in {}", directory);
    if (options.get().encryption().isOn()) {
      LOG.info("Streams in files are encrypted with {}", options.get().encryption());
    }
    if (!options.get().syncInterval().isZero()) {
      LOG.info(
          "Acknowledged messages may be lost with the power for {}, as sync_interval says",
          GoDuration.format(options.get().syncInterval()));
    }
    api =
        new JetStreamApi(
            context.server(),
            context.sessions(),
            context.executors().pool("api", 1),
            context.executors().pool("backup", BACKUPS),
            options,
            name ->
                entitled
                    .limits(name)
                    .map(limits -> account(streams.streams(name), consumers, limits)),
            consumers.problems());
    service = api.serve(context, new StoreDisk(directory.getParent()));
  }

  private static JetStreamAccount account(
      AccountStreams streams, ConsumerDirectory consumers, AccountLimits limits) {
    return new JetStreamAccount(streams, new ConsumerRequests(streams, consumers), limits);
  }

  /** Writes streams in files with another kind of journal. Blocks. */
  void use(JournalProvider journals) {
    streams.use(journals);
  }

  /**
   * Ends; what has come is stored. Idempotent.
   *
   * @return completes when the store is closed
   */
  CompletionStage<Void> close() {
    service.close();
    accounts.close();
    return streams.close().whenComplete((closed, failure) -> api.close());
  }
}
