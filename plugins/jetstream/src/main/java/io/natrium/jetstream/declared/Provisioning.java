package io.natrium.jetstream.declared;

import io.natrium.jetstream.config.ApiException;
import io.natrium.jetstream.config.ConsumerConfigJson;
import io.natrium.jetstream.config.ErrorCode;
import io.natrium.jetstream.config.JsonFields;
import io.natrium.jetstream.config.StreamConfigJson;
import io.natrium.spi.config.Position;
import io.natrium.spi.json.JsonObject;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.wire.Quoted;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One pass over the declarations. It asks the API only for information and for creations, which
 * change nothing that exists, whatever clients do meanwhile. Owned by the thread that runs it.
 */
public final class Provisioning {

  /** The JetStream API. */
  @FunctionalInterface
  public interface Api {

    /** Answers a request whose subject lacks the prefix. A rejection fails the future. */
    CompletableFuture<String> ask(String account, String subject, String body);
  }

  private enum Outcome {
    CREATED,
    SAME,
    DIFFERENT,
    SKIPPED
  }

  private enum Kind {
    STREAM(ErrorCode.STREAM_NOT_FOUND),
    CONSUMER(ErrorCode.CONSUMER_NOT_FOUND);

    final int missing;

    Kind(ErrorCode missing) {
      this.missing = missing.number();
    }
  }

  /** A stream or consumer, with its name in subjects and its JSON. */
  private record Asset(
      Kind kind, String account, String path, Position position, String request, String config) {

    @Override
    public String toString() {
      return "%s %s of account %s (%s)"
          .formatted(JsonFields.text(kind), Quoted.of(path), Quoted.of(account), position);
    }
  }

  private static final Logger LOG = LoggerFactory.getLogger(Provisioning.class);
  private static final long PATIENCE_SECONDS = 60;

  /** The errors of a stream or consumer that a client creates, restores or deletes meanwhile. */
  private static final Set<Integer> RACES =
      Set.of(
          ErrorCode.STREAM_NAME_IN_USE.number(),
          ErrorCode.STREAM_NOT_FOUND.number(),
          ErrorCode.CONSUMER_ALREADY_EXISTS.number());

  private final Api api;
  private final BooleanSupplier isCurrent;
  private final Map<Outcome, Integer> counts = new EnumMap<>(Outcome.class);

  /** Makes a pass that ends early once {@code isCurrent} is false. */
  public Provisioning(Api api, BooleanSupplier isCurrent) {
    this.api = api;
    this.isCurrent = isCurrent;
  }

  /** Creates what is missing, and logs what differs or fails. Blocks. */
  public void run(List<DeclaredStream> streams) {
    try {
      provideAll(streams);
      if (isCurrent.getAsBoolean()) {
        LOG.info(
            "Declared streams and consumers: {} created, {} as declared, {} different, {} skipped",
            count(Outcome.CREATED),
            count(Outcome.SAME),
            count(Outcome.DIFFERENT),
            count(Outcome.SKIPPED));
      }
    } catch (TimeoutException stalled) {
      LOG.error(
          "The store gave no answer for {} s; reload to create the remaining declared streams",
          PATIENCE_SECONDS);
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
    }
  }

  private int count(Outcome outcome) {
    return counts.getOrDefault(outcome, 0);
  }

  /** Consumers follow their stream at once, because an interest stream keeps nothing until then. */
  private void provideAll(List<DeclaredStream> streams)
      throws InterruptedException, TimeoutException {
    List<Asset> needOtherStreams = new ArrayList<>();
    for (DeclaredStream stream : streams) {
      if (provide(asset(stream)) == Outcome.SKIPPED) {
        counts.merge(Outcome.SKIPPED, stream.consumers().size(), Integer::sum);
        continue;
      }
      for (DeclaredStream.Consumer consumer : stream.consumers()) {
        if (consumer.config().deadLetterStream().isEmpty()) {
          provide(asset(stream, consumer));
        } else {
          needOtherStreams.add(asset(stream, consumer));
        }
      }
    }
    for (Asset consumer : needOtherStreams) {
      provide(consumer);
    }
  }

  private static Asset asset(DeclaredStream stream) {
    JsonOut config = new JsonOut();
    StreamConfigJson.write(stream.config(), config);
    String json = config.text();
    return new Asset(
        Kind.STREAM, stream.account(), stream.config().name(), stream.position(), json, json);
  }

  private static Asset asset(DeclaredStream stream, DeclaredStream.Consumer consumer) {
    String name = stream.config().name();
    JsonOut request = new JsonOut().beginObject().name("stream_name").value(name);
    ConsumerConfigJson.write(
        consumer.written(), request.name("action").value("create").name("config"));
    JsonOut config = new JsonOut();
    ConsumerConfigJson.write(consumer.config(), config);
    return new Asset(
        Kind.CONSUMER,
        stream.account(),
        name + '.' + consumer.config().name(),
        consumer.position(),
        request.endObject().text(),
        config.text());
  }

  private Outcome provide(Asset asset) throws InterruptedException, TimeoutException {
    Outcome outcome = Outcome.SKIPPED;
    try {
      outcome = isCurrent.getAsBoolean() ? compareOrCreate(asset) : outcome;
    } catch (ExecutionException failure) {
      report(asset, failure);
    }
    counts.merge(outcome, 1, Integer::sum);
    return outcome;
  }

  private void report(Asset asset, ExecutionException failure) {
    if (!isCurrent.getAsBoolean()) {
      LOG.debug("The declared {} is left to the next pass", asset, failure);
    } else if (!(failure.getCause() instanceof ApiException refusal)) {
      LOG.error("Cannot provide the declared {}", asset, failure);
    } else if (RACES.contains(refusal.error().errCode())) {
      LOG.warn("Skipped the declared {}: a client is creating, restoring or deleting it", asset);
    } else {
      LOG.error(
          "Cannot provide the declared {}: {} ({})",
          asset,
          refusal.getMessage(),
          refusal.error().errCode());
    }
  }

  private Outcome compareOrCreate(Asset asset)
      throws InterruptedException, TimeoutException, ExecutionException {
    JsonObject existing;
    try {
      existing = JsonObject.read(ask(asset, "INFO", "")).object("config");
    } catch (ExecutionException failure) {
      if (!(failure.getCause() instanceof ApiException refusal)
          || refusal.error().errCode() != asset.kind().missing) {
        throw failure;
      }
      ask(asset, "CREATE", asset.request());
      LOG.info("Created the declared {}", asset);
      return Outcome.CREATED;
    }
    List<String> differences = Differences.between(existing, JsonObject.read(asset.config()));
    if (differences.isEmpty()) {
      return Outcome.SAME;
    }
    LOG.warn(
        "The {} differs from its declaration and stays as it is: {}",
        asset,
        String.join("; ", differences));
    return Outcome.DIFFERENT;
  }

  private String ask(Asset asset, String verb, String body)
      throws InterruptedException, TimeoutException, ExecutionException {
    return api.ask(asset.account(), asset.kind().name() + '.' + verb + '.' + asset.path(), body)
        .get(PATIENCE_SECONDS, TimeUnit.SECONDS);
  }
}
