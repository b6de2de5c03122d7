package io.natrium.jetstream.declared;

import io.natrium.jetstream.config.ApiException;
import io.natrium.jetstream.config.ErrorCode;
import io.natrium.jetstream.config.Incomplete;
import io.natrium.jetstream.config.Standby;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.declared.Asset.Name;
import io.natrium.jetstream.declared.Findings.Finding;
import io.natrium.jetstream.declared.Findings.State;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.json.JsonOut;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One pass over the declarations. It asks the API only for information, for creations, and to open
 * {@link Incomplete} streams, which changes nothing that is in use, whatever clients and other
 * servers do meanwhile. Each asset gets one final outcome, so what a client deletes afterwards
 * stays deleted until the next pass.
 *
 * <p>Owned by the thread that runs its current round; any thread may describe or review it.
 */
final class Provisioning {

  private enum Outcome {
    /** The only one that can change: the next round tries again. */
    WAITING,
    CREATED,
    SAME,
    DIFFERENT,
    SKIPPED
  }

  private static final Logger LOG = LoggerFactory.getLogger(Provisioning.class);
  private static final long PATIENCE_SECONDS = 60;
  private static final String UNTIL_RELOAD = "a reload of the configuration creates it";
  private static final Finding CLOSED =
      new Finding(State.MISSING, "it takes no messages until its declared consumers exist");

  /** The errors of a stream or consumer that somebody else creates or restores meanwhile. */
  private static final List<ErrorCode> TAKEN =
      List.of(ErrorCode.STREAM_NAME_IN_USE, ErrorCode.CONSUMER_ALREADY_EXISTS);

  /** The errors that end when leaders are elected, or other servers start, reload or upgrade. */
  private static final List<ErrorCode> TEMPORARY =
      List.of(
          ErrorCode.CLUSTER_NOT_AVAILABLE,
          ErrorCode.CLUSTER_NOT_LEADER,
          ErrorCode.CLUSTER_NO_PEERS,
          ErrorCode.STREAM_OFFLINE,
          ErrorCode.CONSUMER_OFFLINE,
          ErrorCode.NOT_ENABLED_FOR_ACCOUNT,
          ErrorCode.REQUIRED_API_LEVEL);

  private final Declarations.Api api;
  private final BooleanSupplier isWanted;
  private final List<Asset> assets;
  private final Map<Name, DeclaredStream> streams = new HashMap<>();
  private final Findings findings;

  /** The streams that were incomplete when they were last seen. */
  private final Set<Name> closed = ConcurrentHashMap.newKeySet();

  /** The streams that were copies of a migration when they were last seen. */
  private final Set<Name> onStandby = ConcurrentHashMap.newKeySet();

  private final Map<Name, Outcome> outcomes = new HashMap<>();
  private volatile boolean isReplaced;

  /** Makes a pass that ends early once {@code isWanted} is false. */
  Provisioning(Declarations.Api api, List<DeclaredStream> streams, BooleanSupplier isWanted) {
    this.api = api;
    this.isWanted = isWanted;
    assets = Asset.inOrder(streams);
    streams.forEach(each -> this.streams.put(new Name(each.account(), each.config().name()), each));
    findings = new Findings(assets);
  }

  boolean isCurrent() {
    return !isReplaced && isWanted.getAsBoolean();
  }

  /** Makes no further request. Thread: any. */
  void end() {
    isReplaced = true;
  }

  int size() {
    return assets.size();
  }

  void describe(JsonOut out) {
    findings.describe(out);
  }

  /**
   * Creates what is missing and has no outcome yet, and looks again at the rest. Blocks.
   *
   * @return why some assets need another round; empty once all have an outcome
   */
  Optional<String> round() throws InterruptedException {
    List<String> waits = new ArrayList<>();
    for (Asset asset : assets) {
      if (!isCurrent()) {
        return Optional.empty();
      }
      try {
        advance(asset).ifPresent(waits::add);
        openIfComplete(asset.streamName()).ifPresent(waits::add);
      } catch (TimeoutException stalled) {
        return Optional.of("JetStream gave no answer for " + PATIENCE_SECONDS + " s");
      }
    }
    if (waits.isEmpty() && isCurrent()) {
      summarize();
    }
    return waits.stream().findFirst();
  }

  /** Returns why the asset needs another round, if it does. */
  private Optional<String> advance(Asset asset) throws InterruptedException, TimeoutException {
    Name name = asset.name();
    try {
      if (outcomes.getOrDefault(name, Outcome.WAITING) != Outcome.WAITING) {
        get(review(asset));
      } else {
        outcomes.put(name, provide(asset));
      }
    } catch (ExecutionException failure) {
      outcomes.put(name, failed(asset, failure));
    }
    return outcomes.get(name) == Outcome.WAITING
        ? Optional.of(findings.of(name).reason())
        : Optional.empty();
  }

  /** Opens a closed stream once it has its consumers. Returns why that needs another round. */
  private Optional<String> openIfComplete(Name name) throws InterruptedException, TimeoutException {
    if (!closed.contains(name)) {
      return Optional.empty();
    }
    Asset stream = Asset.of(declared(name));
    String opening = Asset.json(Incomplete.opening(declared(name).config()));
    try {
      if (!hasConsumers(declared(name))) {
        get(review(stream)); // they may be missing because a client has deleted it
        return Optional.empty();
      }
      Outcome found =
          compare(stream, get(api.ask(name.account(), stream.subject("UPDATE"), opening)));
      if (found == Outcome.DIFFERENT) {
        outcomes.replace(name, Outcome.SAME, found);
      }
      return Optional.empty();
    } catch (ExecutionException failure) {
      if (failed(stream, failure) == Outcome.WAITING) {
        return Optional.of(reason(failure));
      }
      closed.remove(name);
      outcomes.put(name, Outcome.SKIPPED);
      return Optional.empty();
    }
  }

  private DeclaredStream declared(Name stream) {
    return Objects.requireNonNull(streams.get(stream));
  }

  /** The findings of consumers are current, since each round looks at all of them again. */
  private boolean hasConsumers(DeclaredStream stream) {
    return stream.consumers().stream()
        .map(each -> findings.of(Asset.nameOf(stream, each)).state())
        .allMatch(state -> state == State.AS_DECLARED || state == State.DIFFERENT);
  }

  private void summarize() {
    for (Name name : closed) {
      LOG.error(
          "The declared {} takes no messages, because it would drop those of its missing consumers; correct their declarations and reload",
          Asset.of(declared(name)));
    }
    Map<Outcome, Integer> counts = new EnumMap<>(Outcome.class);
    outcomes.values().forEach(each -> counts.merge(each, 1, Integer::sum));
    LOG.info(
        "Declared streams and consumers: {} created, {} as declared, {} different, {} skipped",
        counts.getOrDefault(Outcome.CREATED, 0),
        counts.getOrDefault(Outcome.SAME, 0),
        counts.getOrDefault(Outcome.DIFFERENT, 0),
        counts.getOrDefault(Outcome.SKIPPED, 0));
  }

  private Outcome provide(Asset asset)
      throws InterruptedException, TimeoutException, ExecutionException {
    if (asset.kind() == Asset.Kind.CONSUMER) {
      Outcome ofStream = outcomes.get(asset.streamName());
      if (ofStream == Outcome.SKIPPED || ofStream == Outcome.WAITING) {
        findings.note(asset, findings.of(asset.streamName()));
        return ofStream;
      }
    }
    Optional<Outcome> existing = get(compare(asset));
    return existing.isPresent() ? existing.get() : create(asset);
  }

  private Outcome create(Asset asset)
      throws InterruptedException, TimeoutException, ExecutionException {
    Optional<String> obstacle =
        asset
            .after()
            .filter(other -> outcomes.get(new Name(asset.account(), other)) == Outcome.WAITING)
            .map(other -> "it needs the stream " + other);
    if (obstacle.isEmpty() && asset.kind() == Asset.Kind.STREAM) {
      obstacle = get(api.obstacle());
    }
    if (asset.kind() == Asset.Kind.CONSUMER && onStandby.contains(asset.streamName())) {
      obstacle = Optional.of("its stream is on standby, and gets its consumers from the origin");
    }
    if (obstacle.isPresent()) {
      findings.note(asset, new Finding(State.MISSING, obstacle.get()));
      return Outcome.WAITING;
    }
    findings.note(asset, new Finding(State.MISSING, "it is being created"));
    String info;
    try {
      info = get(api.ask(asset.account(), asset.subject("CREATE"), request(asset)));
    } catch (ExecutionException failure) {
      if (!isAny(TAKEN, failure)) {
        throw failure;
      }
      return get(compare(asset)).orElseThrow(() -> failure);
    }
    LOG.info("Created the declared {}", asset);
    if (!noteIfClosed(asset, JsonObject.read(info).object("config"))) {
      findings.note(asset, Finding.AS_DECLARED);
    }
    return Outcome.CREATED;
  }

  /**
   * An interest stream begins closed, or it would acknowledge and drop what comes before its
   * consumers. So does the successor of a lost stream, whose opening takes back its {@code
   * first_seq}: a client that creates the declared stream again would be refused with that.
   */
  private String request(Asset asset) {
    if (asset.kind() == Asset.Kind.CONSUMER) {
      return asset.request();
    }
    DeclaredStream stream = declared(asset.name());
    StreamConfig config = api.succeeding(asset.account(), stream.config());
    boolean needsConsumers = config.dropsUnwanted() && !stream.consumers().isEmpty();
    return Asset.json(
        needsConsumers || !config.equals(stream.config()) ? Incomplete.closed(config) : config);
  }

  private boolean noteIfClosed(Asset asset, JsonObject config) {
    if (asset.kind() == Asset.Kind.STREAM && config.object("metadata").has(Incomplete.KEY)) {
      closed.add(asset.name());
      findings.note(asset, CLOSED);
      return true;
    }
    closed.remove(asset.name());
    return false;
  }

  private Outcome failed(Asset asset, ExecutionException failure) {
    if (!isCurrent()) {
      LOG.debug("The declared {} is left to the next pass", asset, failure);
      return Outcome.WAITING;
    }
    String reason = reason(failure);
    if (isAny(TEMPORARY, failure)) {
      findings.note(asset, new Finding(findings.of(asset.name()).state(), reason));
      return Outcome.WAITING;
    }
    State state = findings.of(asset.name()).state();
    if (isAny(TAKEN, failure) || ErrorCode.STREAM_NOT_FOUND.isCauseOf(failure.getCause())) {
      state = State.MISSING;
      LOG.warn("Skipped the declared {}: a client is creating, restoring or deleting it", asset);
      reason = UNTIL_RELOAD;
    } else if (failure.getCause() instanceof ApiException) {
      LOG.error("Cannot provide the declared {}: {}", asset, reason);
    } else {
      LOG.error("Cannot provide the declared {}", asset, failure);
    }
    findings.note(asset, new Finding(state, reason));
    return Outcome.SKIPPED;
  }

  /** Follows what clients do to the assets, once all have their outcomes. Does not block. */
  CompletableFuture<Void> review() {
    CompletableFuture<Void> done = CompletableFuture.completedFuture(null);
    for (Asset asset : assets) {
      done =
          done.thenCompose(
              former -> isCurrent() ? review(asset) : CompletableFuture.completedFuture(null));
    }
    return done;
  }

  private CompletableFuture<Void> review(Asset asset) {
    return compare(asset)
        .handle(
            (found, failure) -> {
              if (failure == null
                  ? found.isEmpty()
                  : ErrorCode.STREAM_NOT_FOUND.isCauseOf(failure)) {
                noteGone(asset);
              } else if (failure != null) {
                LOG.debug("The declared {} cannot be checked now", asset, failure);
              }
              return null;
            });
  }

  private void noteGone(Asset asset) {
    if (closed.remove(asset.name()) || findings.of(asset.name()).state() != State.MISSING) {
      LOG.warn("The declared {} is gone; {}", asset, UNTIL_RELOAD);
      findings.note(asset, new Finding(State.MISSING, UNTIL_RELOAD));
    }
  }

  /** Empty if the asset does not exist. */
  private CompletableFuture<Optional<Outcome>> compare(Asset asset) {
    return api.ask(asset.account(), asset.subject("INFO"), "")
        .thenApply(info -> Optional.of(compare(asset, info)))
        .exceptionallyCompose(
            failure ->
                asset.kind().missing.isCauseOf(failure)
                    ? CompletableFuture.completedFuture(Optional.empty())
                    : CompletableFuture.failedFuture(failure));
  }

  /** Warns once of each difference. */
  private Outcome compare(Asset asset, String info) {
    JsonObject existing = JsonObject.read(info).object("config");
    if (existing.object("metadata").has(Standby.KEY)) {
      onStandby.add(asset.name());
    } else {
      onStandby.remove(asset.name());
    }
    if (noteIfClosed(asset, existing)) {
      return Outcome.SAME;
    }
    String differences =
        String.join("; ", Differences.between(existing, JsonObject.read(asset.config())));
    if (differences.isEmpty()) {
      findings.note(asset, Finding.AS_DECLARED);
      return Outcome.SAME;
    }
    Finding finding = new Finding(State.DIFFERENT, differences);
    if (!finding.equals(findings.of(asset.name()))) {
      LOG.warn("The {} differs from its declaration and stays as it is: {}", asset, differences);
      findings.note(asset, finding);
    }
    return Outcome.DIFFERENT;
  }

  private static boolean isAny(List<ErrorCode> codes, ExecutionException failure) {
    return codes.stream().anyMatch(code -> code.isCauseOf(failure.getCause()));
  }

  private static String reason(ExecutionException failure) {
    return failure.getCause() instanceof ApiException refusal
        ? refusal.getMessage() + " (" + refusal.error().errCode() + ')'
        : String.valueOf(failure.getCause());
  }

  private static <T> T get(CompletableFuture<T> answer)
      throws InterruptedException, TimeoutException, ExecutionException {
    return answer.get(PATIENCE_SECONDS, TimeUnit.SECONDS);
  }
}
