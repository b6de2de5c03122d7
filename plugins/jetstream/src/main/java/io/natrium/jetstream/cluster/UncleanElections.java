package io.natrium.jetstream.cluster;

import io.natrium.jetstream.advisory.Advisories;
import io.natrium.jetstream.options.JetStreamOptions;
import io.natrium.jetstream.time.WallClock;
import io.natrium.shared.raft.Divergence;
import io.natrium.shared.raft.UncleanElection;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.plugin.PluginContext;
import io.natrium.spi.session.InternalClient;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Allows unclean elections as the configuration says, and publishes an advisory for each and for
 * each diverged replica, in the system account and in the account of the stream. Thread: any.
 */
public final class UncleanElections implements UncleanElection.Policy {

  private static final Logger LOG = LoggerFactory.getLogger(UncleanElections.class);

  private final PluginContext context;
  private final Supplier<JetStreamOptions> options;

  // In seconds since 1970, or 0. Both tend to come before the first scrape, where a counter would
  // show no increase.
  private volatile long lastElection;
  private volatile long lastMetaDivergence;

  /** Takes the options in force. */
  public UncleanElections(PluginContext context, Supplier<JetStreamOptions> options) {
    this.context = context;
    this.options = options;
  }

  void writeTimes(JsonOut out) {
    out.name("last_unclean_election").value(lastElection);
    out.name("last_meta_divergence").value(lastMetaDivergence);
  }

  @Override
  public boolean isAllowed() {
    return options.get().cluster().allowsUncleanElection();
  }

  @Override
  public void held(UncleanElection election) {
    lastElection = WallClock.instant().getEpochSecond();
    tell("UNCLEAN_ELECTION", election.account(), election.stream(), out -> write(election, out));
  }

  @Override
  public void diverged(Divergence divergence) {
    if (divergence.stream().isEmpty()) {
      lastMetaDivergence = WallClock.instant().getEpochSecond();
    }
    tell(
        "REPLICA_DIVERGED",
        divergence.account(),
        divergence.stream(),
        out -> write(divergence, out));
  }

  private void tell(String event, String account, String stream, Consumer<JsonOut> fields) {
    String subject = stream.isEmpty() ? "DOMAIN." + event : "STREAM." + event + "." + stream;
    String type = (stream.isEmpty() ? "domain_" : "stream_") + event.toLowerCase(Locale.ROOT);
    String system = context.accounts().system();
    for (String receiver : account.isEmpty() ? List.of(system) : List.of(system, account)) {
      try (InternalClient client = context.sessions().internal(receiver, "JetStream")) {
        new Advisories(client, options.get().domain()).tell(subject, type, fields);
      } catch (IllegalArgumentException | IllegalStateException e) {
        LOG.warn("The advisory {} has not reached {}: {}", subject, receiver, e.toString());
      }
    }
  }

  private void write(Divergence divergence, JsonOut out) {
    out.optional("account", divergence.account()).optional("stream", divergence.stream());
    out.name("group").value(divergence.group()).name("server").value(context.server().name());
    out.name("reason").value(divergence.reason());
  }

  private void write(UncleanElection election, JsonOut out) {
    out.optional("account", election.account()).optional("stream", election.stream());
    out.name("group").value(election.group()).name("leader").value(context.server().name());
    if (!election.stream().isEmpty()) {
      out.name("last_seq").value(election.lastSequence());
    }
    out.name("lost").beginArray();
    election.lost().forEach(sequence -> out.value(sequence.longValue()));
    out.endArray();
  }
}
