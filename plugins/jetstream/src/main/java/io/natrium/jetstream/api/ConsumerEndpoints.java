package io.natrium.jetstream.api;

import io.natrium.jetstream.config.ConsumerConfig;
import io.natrium.jetstream.config.ConsumerConfigJson;
import io.natrium.jetstream.config.ConsumerRules;
import io.natrium.jetstream.config.ErrorCode;
import io.natrium.jetstream.config.JsonFields;
import io.natrium.jetstream.config.MaxDelay;
import io.natrium.jetstream.config.MetadataKeys;
import io.natrium.jetstream.config.OrderBy;
import io.natrium.jetstream.config.Standby;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.consumer.AccountConsumers;
import io.natrium.jetstream.consumer.AccountConsumers.Action;
import io.natrium.jetstream.consumer.AccountConsumers.Listing;
import io.natrium.jetstream.consumer.info.ConsumerInfo;
import io.natrium.spi.account.ReadLimit;
import io.natrium.spi.json.JsonException;
import io.natrium.spi.json.JsonOut;
import io.natrium.spi.wire.Quoted;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Requests about consumers. Thread: any. */
final class ConsumerEndpoints {

  private static final Logger LOG = LoggerFactory.getLogger(ConsumerEndpoints.class);

  private final ConsumerInfoJson json;

  ConsumerEndpoints(ConsumerInfoJson json) {
    this.json = json;
  }

  List<Endpoint> all() {
    Endpoint.Handler create = this::create;
    return List.of(
        new Endpoint(
            "CONSUMER.CREATE",
            1,
            Integer.MAX_VALUE,
            "consumer_create",
            Endpoint.Lane.REQUEST,
            create),
        Endpoint.request("CONSUMER.DURABLE.CREATE", 2, "consumer_create", this::createDurable),
        Endpoint.request("CONSUMER.DELETE", 2, "consumer_delete", ConsumerEndpoints::delete),
        Endpoint.request("CONSUMER.PAUSE", 2, "consumer_pause", ConsumerEndpoints::pause),
        Endpoint.request("CONSUMER.UNPIN", 2, "consumer_unpin", ConsumerEndpoints::unpin),
        Endpoint.request("CONSUMER.RESET", 2, "consumer_reset", this::reset),
        Endpoint.info("CONSUMER.NAMES", 1, "consumer_names", ConsumerEndpoints::names),
        Endpoint.info("CONSUMER.LIST", 1, "consumer_list", this::list),
        Endpoint.info("CONSUMER.INFO", 2, "consumer_info", this::info));
  }

  /** What a request wants a consumer to be. */
  private record Wanted(String stream, ConsumerConfig config, Action action, boolean pedantic) {

    static Wanted read(JsonFields fields) {
      ConsumerConfig config =
          fields
              .object("config")
              .map(ConsumerConfigJson::read)
              .orElseGet(() -> ConsumerConfig.builder().build());
      return new Wanted(
          fields.text("stream_name"),
          config,
          action(fields.text("action")),
          fields.flag("pedantic"));
    }

    private static Action action(String text) {
      return switch (text) {
        case "" -> Action.ANY;
        case "create" -> Action.CREATE;
        case "update" -> Action.UPDATE;
        default -> throw new JsonException("unknown consumer action: " + Quoted.of(text));
      };
    }
  }

  /** Where the subject names no consumer, this is the old way to create one that goes away. */
  private CompletionStage<Consumer<JsonOut>> create(ApiCall call) {
    Wanted wanted = call.read(Wanted::read);
    ErrorCode.STREAM_MISMATCH.when(!wanted.stream().equals(call.stream()));
    ConsumerConfig config = wanted.config();
    if (call.names().size() == 1) {
      ErrorCode.CONSUMER_EPHEMERAL_WITH_DURABLE_NAME.when(!config.durableName().isEmpty());
      return create(call, wanted, config.name());
    }
    ErrorCode.CONSUMER_DURABLE_NAME_NOT_MATCH_SUBJECT.when(
        !config.durableName().isEmpty() && !config.durableName().equals(call.consumer()));
    String filter = String.join(".", call.names().subList(2, call.names().size()));
    if (!filter.isEmpty()) {
      ErrorCode.CONSUMER_MULTIPLE_FILTERS_NOT_ALLOWED.when(!config.filterSubjects().isEmpty());
      ErrorCode.CONSUMER_CREATE_FILTER_SUBJECT_MISMATCH.when(
          !filter.equals(config.filterSubject()));
    }
    return create(call, wanted, call.consumer());
  }

  private CompletionStage<Consumer<JsonOut>> createDurable(ApiCall call) {
    Wanted wanted = call.read(Wanted::read);
    ErrorCode.STREAM_MISMATCH.when(!wanted.stream().equals(call.stream()));
    String durable = wanted.config().durableName();
    ErrorCode.CONSUMER_DURABLE_NAME_NOT_SET.when(durable.isEmpty());
    ErrorCode.CONSUMER_DURABLE_NAME_NOT_MATCH_SUBJECT.when(!durable.equals(call.consumer()));
    return create(call, wanted, durable);
  }

  private CompletionStage<Consumer<JsonOut>> create(ApiCall call, Wanted wanted, String name) {
    ErrorCode.CONSUMER_NAME_CONTAINS_PATH_SEPARATORS.when(
        name.contains("/") || name.contains("\\"));
    ErrorCode.STREAM_REPLICAS_NOT_SUPPORTED.when(
        wanted.config().numReplicas() > 1 && !call.options().cluster().isClustered());
    StreamConfig stream = StreamEndpoints.config(call);
    ConsumerRules rules =
        new ConsumerRules(call.options().limits(), call.served().limits(), stream);
    ConsumerConfig named = wanted.config().toBuilder().name(name).build();
    ConsumerConfig config = rules.check(SourcingConsumers.adapt(named, stream), wanted.pedantic());
    if (!config.sourcing() || config.direct()) {
      Standby.requireOpen(stream); // a source must hold its messages from the first publish on
    }
    rules.requireTier(config);
    OrderBy.check(config, stream);
    MaxDelay.check(config);
    rules.checkDeadLetterStream(config.deadLetterStream(), call.served().streams());
    AccountConsumers consumers = call.served().consumers();
    return checkKeys(call, stream, config)
        .thenCompose(checked -> SourcingConsumers.identify(call, config))
        .thenCompose(
            same ->
                consumers.create(
                    call.stream(),
                    config,
                    wanted.action(),
                    rules.maxConsumers(config),
                    rules.maxInTier(config)))
        .thenApply(
            info -> {
              // In a cluster, nats-server does not announce the consumers of mirrors and sources.
              if (info.isNew() && !(config.direct() && json.isClustered())) {
                tell(call, "CREATED", "create", info.name());
              }
              warn(call, info.name(), config);
              return out -> json.answering(call).writeChanged(shown(call, info), out);
            });
  }

  /** The consumers of a copy on standby have the metadata of their origins. */
  private static CompletionStage<Void> checkKeys(
      ApiCall call, StreamConfig stream, ConsumerConfig config) {
    if (stream.isStandby() || MetadataKeys.CONSUMER.unknown(config.metadata()).isEmpty()) {
      return CompletableFuture.completedStage(null);
    }
    String name = config.durableName().isEmpty() ? config.name() : config.durableName();
    return call.served()
        .consumers()
        .info(call.stream(), name)
        .thenApply(info -> info.config().metadata())
        .exceptionallyCompose(
            failure ->
                ErrorCode.CONSUMER_NOT_FOUND.isCauseOf(failure)
                    ? CompletableFuture.completedStage(Map.of())
                    : CompletableFuture.failedStage(failure))
        .thenAccept(stored -> MetadataKeys.CONSUMER.check(config.metadata(), stored));
  }

  private static void warn(ApiCall call, String name, ConsumerConfig config) {
    for (String warning : MetadataKeys.CONSUMER.warnings(config.metadata())) {
      LOG.warn("Consumer '{} > {} > {}': {}", call.account().name(), call.stream(), name, warning);
    }
  }

  private static void tell(ApiCall call, String event, String action, String consumer) {
    call.advisories()
        .tell(
            "CONSUMER." + event + '.' + call.stream() + '.' + consumer,
            "consumer_action",
            out -> {
              out.name("stream").value(call.stream()).name("consumer").value(consumer);
              out.name("action").value(action);
            });
  }

  /** The consumers of the account, once the stream is known to be there. */
  private static AccountConsumers consumers(ApiCall call) {
    StreamEndpoints.config(call);
    return call.served().consumers();
  }

  private static CompletionStage<Consumer<JsonOut>> delete(ApiCall call) {
    call.requireNoBody();
    return consumers(call)
        .delete(call.stream(), call.consumer(), call.extras()::markRoutine)
        .thenApply(
            deleted -> {
              tell(call, "DELETED", "delete", call.consumer());
              return out -> out.name("success").value(true);
            });
  }

  private static CompletionStage<Consumer<JsonOut>> pause(ApiCall call) {
    Optional<Instant> until = call.readOptional(fields -> fields.nonZeroTime("pause_until"));
    return consumers(call)
        .pause(call.stream(), call.consumer(), until)
        .thenApply(
            info ->
                out -> {
                  out.name("paused").value(info.pauseRemaining().isPresent());
                  out.name("pause_until").value(until.orElse(JsonFields.NO_TIME).toString());
                  info.pauseRemaining()
                      .ifPresent(left -> out.name("pause_remaining").value(left.toNanos()));
                });
  }

  private static CompletionStage<Consumer<JsonOut>> unpin(ApiCall call) {
    String group = call.read(fields -> fields.text("group"));
    ErrorCode.INVALID_JSON.when(group.isEmpty(), "consumer group not specified");
    ErrorCode.CONSUMER_INVALID_GROUP_NAME.when(!ConsumerRules.isGroup(group));
    return consumers(call)
        .unpin(call.stream(), call.consumer(), group)
        .thenApply(unpinned -> out -> {});
  }

  private CompletionStage<Consumer<JsonOut>> reset(ApiCall call) {
    long sequence = call.read(fields -> fields.unsigned("seq"));
    AccountConsumers consumers = consumers(call);
    return SourcingConsumers.identifyIfAsked(call)
        .thenCompose(told -> consumers.reset(call.stream(), call.consumer(), sequence))
        .thenApply(
            reset ->
                out -> {
                  json.answering(call).writeChanged(shown(call, reset.info()), out);
                  out.name("reset_seq").value(reset.sequence());
                });
  }

  private static CompletionStage<Consumer<JsonOut>> page(
      ApiCall call, int limit, BiConsumer<Listing, JsonOut> elements) {
    int offset = call.readOptional(Page::offset);
    return consumers(call)
        .list(call.stream(), offset, limit)
        .thenApply(
            part ->
                out -> {
                  new Page<>(part.total(), Math.min(offset, part.total()), limit, part.running())
                      .write(out);
                  elements.accept(part, out.name("consumers"));
                });
  }

  private static CompletionStage<Consumer<JsonOut>> names(ApiCall call) {
    return page(
        call,
        Page.NAMES,
        (part, out) -> {
          List<String> names = new ArrayList<>(part.offline().keySet());
          part.running().forEach(info -> names.add(info.name()));
          out.values(names);
        });
  }

  private CompletionStage<Consumer<JsonOut>> list(ApiCall call) {
    ConsumerInfoJson own = json.answering(call);
    return page(
        call,
        Page.DESCRIPTIONS,
        (part, out) -> {
          out.beginArray();
          part.running().forEach(info -> own.writeElement(shown(call, info), true, out));
          Page.writeOffline(part.offline(), out.endArray());
        });
  }

  private CompletionStage<Consumer<JsonOut>> info(ApiCall call) {
    return consumers(call)
        .info(call.stream(), call.consumer())
        .thenApply(info -> out -> json.answering(call).write(shown(call, info), out));
  }

  private static ConsumerInfo shown(ApiCall call, ConsumerInfo info) {
    return ReadLimit.in(call.request().headers()).map(info::shownTo).orElse(info);
  }
}
