package io.natrium.jetstream.cluster;

import io.natrium.jetstream.advisory.Advisories;
import io.natrium.jetstream.options.JetStreamOptions;
import io.natrium.shared.raft.UncleanElection;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.plugin.PluginContext;
import io.natrium.spi.session.InternalClient;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Allows unclean elections as the configuration says, and publishes an advisory for each, in the
 * system account and in the account of the stream. Thread: any.
 *
 * @param options in force
 */
public record UncleanElections(PluginContext context, Supplier<JetStreamOptions> options)
    implements UncleanElection.Policy {

  private static final Logger LOG = LoggerFactory.getLogger(UncleanElections.class);

  @Override
  public boolean isAllowed() {
    return options.get().cluster().allowsUncleanElection();
  }

  @Override
  public void held(UncleanElection election) {
    tell(context.accounts().system(), election);
    if (!election.account().isEmpty()) {
      tell(election.account(), election);
    }
  }

  private void tell(String account, UncleanElection election) {
    boolean isMeta = election.stream().isEmpty();
    try (InternalClient client = context.sessions().internal(account, "JetStream")) {
      new Advisories(client, options.get().domain())
          .tell(
              isMeta ? "DOMAIN.UNCLEAN_ELECTION" : "STREAM.UNCLEAN_ELECTION." + election.stream(),
              isMeta ? "domain_unclean_election" : "stream_unclean_election",
              out -> write(election, out));
    } catch (IllegalArgumentException | IllegalStateException e) {
      LOG.warn("The advisory of an unclean election has not reached {}: {}", account, e.toString());
    }
  }

  private void write(UncleanElection election, JsonOut out) {
    out.optional("account", election.account()).optional("stream", election.stream());
    out.name("group").value(election.group()).name("leader").value(context.server().name());
    out.name("lost").beginArray();
    election.lost().forEach(sequence -> out.value(sequence.longValue()));
    out.endArray();
  }
}
