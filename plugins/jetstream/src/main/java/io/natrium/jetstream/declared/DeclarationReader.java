package io.natrium.jetstream.declared;

import io.natrium.jetstream.config.AccountLimits;
import io.natrium.jetstream.config.AckPolicy;
import io.natrium.jetstream.config.ApiException;
import io.natrium.jetstream.config.ArchivePolicy;
import io.natrium.jetstream.config.ConfiguredStreams;
import io.natrium.jetstream.config.ConsumerConfig;
import io.natrium.jetstream.config.ConsumerConfigJson;
import io.natrium.jetstream.config.ConsumerRules;
import io.natrium.jetstream.config.ErrorCode;
import io.natrium.jetstream.config.JsonFields;
import io.natrium.jetstream.config.MaxDelay;
import io.natrium.jetstream.config.MetadataKeys;
import io.natrium.jetstream.config.OrderBy;
import io.natrium.jetstream.config.Retention;
import io.natrium.jetstream.config.ServerLimits;
import io.natrium.jetstream.config.Storage;
import io.natrium.jetstream.config.StreamConfig;
import io.natrium.jetstream.config.StreamConfigJson;
import io.natrium.jetstream.config.StreamRules;
import io.natrium.jetstream.config.WorkQueueCheck;
import io.natrium.spi.config.ConfigFields;
import io.natrium.spi.config.ConfigList;
import io.natrium.spi.config.ConfigMap;
import io.natrium.spi.config.ConfigValue;
import io.natrium.spi.config.Position;
import io.natrium.spi.config.Problems;
import io.natrium.spi.json.JsonException;
import io.natrium.spi.subject.Subjects;
import io.natrium.spi.wire.Quoted;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/**
 * Reads declarations, and checks them as the API of a server or cluster without streams would.
 * Thread: whoever reads the configuration.
 */
public final class DeclarationReader {

  /** Each entry of a list is checked against all others. */
  private static final int MAX_ENTRIES = 1000;

  private static final String CONSUMERS = "consumers";

  private record Written(ConfigMap map, StreamConfig config) {}

  private record Checked(Map<String, StreamConfig> byName) implements ConfiguredStreams {

    @Override
    public List<String> names() {
      return List.copyOf(byName.keySet());
    }

    @Override
    public Optional<StreamConfig> config(String name) {
      return Optional.ofNullable(byName.get(name));
    }
  }

  private final ServerLimits server;
  private final boolean isClustered;
  private final Problems problems;

  /** Bytes that the streams of all accounts so far reserve. */
  private final Map<Storage, Long> reserved = new EnumMap<>(Storage.class);

  /** Makes a reader for all accounts of one configuration. */
  public DeclarationReader(ServerLimits server, boolean isClustered, Problems problems) {
    this.server = server;
    this.isClustered = isClustered;
    this.problems = problems;
  }

  /** The streams of one block {@code jetstream}, in the order in which to create them. */
  public List<DeclaredStream> read(String account, AccountLimits limits, ConfigMap parent) {
    List<Written> written = new ArrayList<>();
    written.addAll(streams(entries(parent, "streams"), "name", StreamConfigJson::read));
    written.addAll(streams(entries(parent, "kv_buckets"), "bucket", BucketStreams::keyValue));
    written.addAll(streams(entries(parent, "object_buckets"), "bucket", BucketStreams::objects));
    // A mirror inherits from its origin, and a source that misses it waits before it tries again.
    written.sort(
        Comparator.comparingInt(
            each ->
                each.config().mirror().isPresent()
                    ? 2
                    : each.config().sources().isEmpty() ? 0 : 1));

    Checked all = new Checked(new TreeMap<>());
    // In a cluster, only the meta leader knows which servers have room.
    Optional<ToLongFunction<Storage>> taken =
        isClustered ? Optional.empty() : Optional.of(kind -> reserved.getOrDefault(kind, 0L));
    StreamRules rules = new StreamRules(server, limits, all, taken);
    List<Written> valid = new ArrayList<>();
    for (Written each : written) {
      check(each, rules)
          .ifPresent(
              config -> {
                all.byName().put(config.name(), config);
                reserved.merge(
                    config.storage(), Math.max(0, ArchivePolicy.reservedBytes(config)), Long::sum);
                valid.add(new Written(each.map(), config));
              });
    }
    List<DeclaredStream> declared = new ArrayList<>();
    for (Written each : valid) {
      ConsumerRules ofStream = new ConsumerRules(server, limits, each.config());
      declared.add(
          new DeclaredStream(
              account, each.map().position(), each.config(), consumers(each.map(), ofStream, all)));
    }
    Set<String> deadLetters =
        declared.stream()
            .flatMap(stream -> stream.consumers().stream())
            .map(consumer -> consumer.config().deadLetterStream())
            .collect(Collectors.toSet());
    // Dead letters keep their subjects, whatever those of their stream are.
    declared.stream()
        .filter(stream -> !deadLetters.contains(stream.config().name()))
        .forEach(this::checkFilters);
    return declared;
  }

  private void checkFilters(DeclaredStream stream) {
    StreamConfig config = stream.config();
    if (config.mirror().isPresent()
        || !config.sources().isEmpty()
        || config.subjectTransform().isPresent()) {
      return;
    }
    for (DeclaredStream.Consumer consumer : stream.consumers()) {
      for (String filter : consumer.config().filters()) {
        if (config.subjects().stream().noneMatch(subject -> Subjects.overlap(subject, filter))) {
          problems.advice(
              consumer.position(),
              "consumer %s: the filter %s matches no subject of stream %s"
                  .formatted(
                      Quoted.of(consumer.config().name()),
                      Quoted.of(filter),
                      Quoted.of(config.name())));
        }
      }
    }
  }

  /** The maps of a list. Any other value is left to the reader of {@code parent}. */
  private List<ConfigMap> entries(ConfigMap parent, String key) {
    if (!(parent.find(key).map(ConfigMap.Entry::value).orElse(null) instanceof ConfigList list)) {
      return List.of();
    }
    if (list.values().size() > MAX_ENTRIES) {
      problems.error(list.position(), Quoted.of(key) + " has over " + MAX_ENTRIES + " entries");
      return List.of();
    }
    List<ConfigMap> maps = new ArrayList<>();
    for (ConfigValue value : list.values()) {
      if (value instanceof ConfigMap map) {
        maps.add(map);
      } else {
        problems.error(
            value.position(),
            "expected a map in the list of " + Quoted.of(key) + ", but got " + value.kind());
      }
    }
    return maps;
  }

  private List<Written> streams(
      List<ConfigMap> maps, String nameKey, Function<JsonFields, StreamConfig> reader) {
    List<Written> streams = new ArrayList<>();
    for (ConfigMap map : maps) {
      Optional<StreamConfig> config =
          new ApiFields<>(reader, problems).read(map.toBuilder().remove(CONSUMERS).build());
      if (map.find(nameKey).isEmpty()) {
        problems.error(map.position(), "missing field " + Quoted.of(nameKey));
      } else if (config.isPresent()
          && map.find("ttl").isPresent()
          && map.find("max_age").isPresent()
          && nameKey.equals("bucket")) {
        problems.error(map.position(), "\"ttl\" and \"max_age\" mean the same; remove one");
      } else {
        config.ifPresent(read -> streams.add(new Written(map, read)));
      }
    }
    return streams;
  }

  private Optional<StreamConfig> check(Written stream, StreamRules rules) {
    Position at = stream.map().position();
    String title = "stream " + Quoted.of(stream.config().name());
    if (rules.streams().config(stream.config().name()).isPresent()) {
      problems.error(at, title + " is declared twice");
      return Optional.empty();
    }
    try {
      StreamConfig config = rules.declare(stream.config(), false);
      MetadataKeys.warnings(config).forEach(text -> problems.advice(at, title + ": " + text));
      return Optional.of(config);
    } catch (ApiException refusal) {
      problems.error(
          at, title + ": " + refusal.getMessage() + exceededLimit(refusal, stream.config()));
      return Optional.empty();
    }
  }

  /** Names the limit behind a lack of resources, which the API's error does not. */
  private String exceededLimit(ApiException refusal, StreamConfig config) {
    int code = refusal.error().errCode();
    boolean memory = code == ErrorCode.MEMORY_RESOURCES_EXCEEDED.number();
    if (!memory && code != ErrorCode.STORAGE_RESOURCES_EXCEEDED.number()) {
      return "";
    }
    long max = server.max(config.storage());
    long taken = reserved.getOrDefault(config.storage(), 0L);
    if (!isClustered && max >= 0 && ArchivePolicy.reservedBytes(config) > max - taken) {
      return "; %s is %s bytes, of which other declared streams reserve %s"
          .formatted(memory ? "max_memory_store" : "max_file_store", max, taken);
    }
    return "; lower max_bytes, or raise the account's " + (memory ? "max_memory" : "max_file");
  }

  private List<DeclaredStream.Consumer> consumers(
      ConfigMap stream, ConsumerRules rules, ConfiguredStreams all) {
    ConfigFields.of(stream, problems).list(CONSUMERS); // reports another type
    List<DeclaredStream.Consumer> consumers = new ArrayList<>();
    for (ConfigMap map : entries(stream, CONSUMERS)) {
      List<ConsumerConfig> others =
          consumers.stream().map(DeclaredStream.Consumer::config).toList();
      new ApiFields<>(DeclarationReader::durable, problems)
          .read(map)
          .flatMap(written -> check(map.position(), written, others, rules, all))
          .ifPresent(consumers::add);
    }
    return List.copyOf(consumers);
  }

  /** With the API's default of no acknowledgements, a forgotten field would lose messages. */
  private static ConsumerConfig durable(JsonFields json) {
    ConsumerConfig config = ConsumerConfigJson.read(json);
    if (!ConsumerRules.isLimited(config)) {
      throw new JsonException("only mirrors and sources set it");
    }
    return config.toBuilder()
        .name(config.name().isEmpty() ? config.durableName() : config.name())
        .durableName(config.durableName().isEmpty() ? config.name() : config.durableName())
        .ackPolicy(json.choice("ack_policy", AckPolicy.EXPLICIT))
        .build();
  }

  private Optional<DeclaredStream.Consumer> check(
      Position at,
      ConsumerConfig written,
      List<ConsumerConfig> others,
      ConsumerRules rules,
      ConfiguredStreams all) {
    if (written.name().isEmpty()) {
      problems.error(at, "missing field \"name\"");
      return Optional.empty();
    }
    String title = "consumer " + Quoted.of(written.name());
    if (others.stream().anyMatch(other -> other.name().equals(written.name()))) {
      problems.error(at, title + " is declared twice");
      return Optional.empty();
    }
    try {
      ErrorCode.STREAM_REPLICAS_NOT_SUPPORTED.when(!isClustered && written.numReplicas() > 1);
      ConsumerConfig config = rules.check(written, false);
      for (int max : List.of(rules.maxConsumers(config), rules.maxInTier(config))) {
        ErrorCode.MAXIMUM_CONSUMERS_LIMIT.when(max > 0 && others.size() >= max);
      }
      OrderBy.check(config, rules.stream());
      MaxDelay.check(config);
      if (rules.stream().retention() == Retention.WORKQUEUE) {
        WorkQueueCheck.admit(config, others);
      }
      String letters = config.deadLetterStream();
      if (letters.isEmpty() || all.config(letters).isPresent()) {
        rules.checkDeadLetterStream(letters, all);
      } else {
        problems.advice(
            at, title + " needs the stream " + Quoted.of(letters) + ", which is not declared");
      }
      MetadataKeys.CONSUMER
          .warnings(config.metadata())
          .forEach(text -> problems.advice(at, title + ": " + text));
      return Optional.of(new DeclaredStream.Consumer(at, written, config));
    } catch (ApiException refusal) {
      problems.error(at, title + ": " + refusal.getMessage());
      return Optional.empty();
    }
  }
}
