package io.natrium.http.jetstream;

import io.natrium.http.login.Caller;
import io.natrium.http.wire.Problem;
import io.natrium.http.wire.Stages;
import io.natrium.shared.jetstream.ApiClient;
import io.natrium.shared.jetstream.ApiPrefix;
import io.natrium.shared.jetstream.PubAck;
import io.natrium.spi.account.AccountExport;
import io.natrium.spi.account.AccountImport;
import io.natrium.spi.account.AccountSpec;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.link.Advertisement;
import io.natrium.spi.link.LeafDomains;
import io.natrium.spi.plugin.PluginContext;
import io.natrium.spi.subject.Subjects;
import io.natrium.spi.wire.Quoted;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** What the plugin knows of the JetStreams that its messages can reach. Thread: any. */
public final class JetStreams {
  private static final int MAX_REMEMBERED = 10_000;
  private static final LeafDomains.Reach ALONE = new LeafDomains.Reach(List.of(), false, false);
  private static final LeafDomains.Reach UNKNOWN = new LeafDomains.Reach(List.of(), true, true);

  /**
   * What the configuration says, which also holds while the plugins concerned start or reload.
   *
   * @param hasPeers whether the server has a cluster or gateways
   */
  public record Place(String domain, boolean hasLeafNodes, boolean hasPeers) {}

  private record StreamName(String account, String stream) {}

  private final PluginContext context;
  private final ScheduledExecutorService timer;

  /** The domains of PubAcks, which also reveal streams behind gateways and other servers' links. */
  private final Map<StreamName, String> answered = new ConcurrentHashMap<>();

  private volatile Optional<LeafDomains> leaves = Optional.empty();
  private final Supplier<Place> place;

  public JetStreams(PluginContext context, ScheduledExecutorService timer, Supplier<Place> place) {
    this.context = context;
    this.timer = timer;
    this.place = place;
    context.whenAvailable(LeafDomains.class, found -> leaves = found);
  }

  /** Asks with the server's own rights in an account. The stage completes on any thread. */
  CompletableFuture<JsonObject> ask(String account, String subject, Map<String, ?> body) {
    return ask(account, subject, body, whole -> whole);
  }

  /** Likewise, and reads only a part of the response. */
  CompletableFuture<JsonObject> ask(
      String account, String subject, Map<String, ?> body, UnaryOperator<byte[]> part) {
    return Stages.attempt(
            () -> {
              ApiClient client = new ApiClient(context.sessions().internal(account, "http"));
              Future<?> timeout =
                  timer.schedule(
                      client::close, StreamClient.TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
              return client
                  .requestOn(subject, new JsonOut().tree(body).bytes())
                  .thenApply(part)
                  .whenCompleteAsync(
                      (response, failure) -> {
                        timeout.cancel(false);
                        client.close();
                      },
                      timer);
            })
        .exceptionally(
            failure -> {
              throw new Problem(503, "JetStream does not answer: " + failure.getMessage());
            })
        .thenApply(ApiErrors::read);
  }

  /** The domain that a client's request reaches, which the server's own requests have to name. */
  String domainOf(String account, String named) {
    return named.isEmpty() ? leaves.map(all -> all.defaultOf(account)).orElse("") : named;
  }

  /** Throws 404 for a domain that no retry can reach. */
  public void checkDomain(Caller caller, String domain, String stream) {
    Place own = place.get();
    if (domain.isEmpty() || domain.equals(own.domain) || own.hasLeafNodes || own.hasPeers) {
      return;
    }
    String subject = ApiPrefix.ofDomain(domain).subject("STREAM.INFO." + stream);
    if (caller.mapped(subject).equals(subject)
        && !leavesAccount(caller.account(), subject, false)) {
      throw new Problem(
          404,
          "this server has no JetStream domain "
              + Quoted.of(domain)
              + ", and no other server to ask");
    }
  }

  void remember(String account, PubAck ack) {
    if (ack.domain().isEmpty()) {
      return;
    }
    StreamName name = new StreamName(account, ack.stream());
    if (!ack.domain().equals(answered.get(name))) {
      if (answered.size() >= MAX_REMEMBERED) {
        answered.clear();
      }
      answered.put(name, ack.domain());
    }
  }

  /**
   * The other domains in which a stream may take a subject; empty if they cannot all be asked.
   *
   * @param wasTaken whether somebody has received the message
   */
  Optional<Set<String>> otherDomains(
      String account, String stream, String subject, boolean wasTaken) {
    LeafDomains.Reach reach =
        leaves.map(all -> all.of(account)).orElse(place.get().hasLeafNodes() ? UNKNOWN : ALONE);
    Advertisement own = context.links().advertised();
    if (reach.isHubAway()
        || (own.jetStream() && reach.hubs().contains(""))
        || (wasTaken && reach.hasLeaves())
        || leavesAccount(account, subject, wasTaken)) {
      return Optional.empty();
    }
    Set<String> domains = new TreeSet<>(reach.hubs());
    domains.add(answered.getOrDefault(new StreamName(account, stream), ""));
    domains.removeAll(List.of("", own.domain()));
    return Optional.of(domains);
  }

  private boolean leavesAccount(String account, String subject, boolean wasTaken) {
    AccountSpec spec = context.accounts().spec(account).orElse(AccountSpec.named(account));
    return spec.imports().stream()
            .anyMatch(
                each ->
                    each instanceof AccountImport.Service service
                        && Subjects.covers(
                            service.to().isEmpty() ? service.subject() : service.to(), subject))
        || (wasTaken
            && spec.exports().stream()
                .anyMatch(
                    each ->
                        each instanceof AccountExport.Stream export
                            && Subjects.covers(export.subject(), subject)));
  }
}
