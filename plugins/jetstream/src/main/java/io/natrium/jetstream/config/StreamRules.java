package io.natrium.jetstream.config;

import static io.natrium.jetstream.config.ErrorCode.STREAM_INVALID_CONFIG;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/**
 * Which streams an account may have. Rejections are {@link ApiException}s. Immutable; any thread,
 * but what is checked at the same time does not know of each other.
 *
 * @param server limits of the server
 * @param account limits of the account
 * @param streams its streams
 * @param reserved the sum of {@code max_bytes} of the streams of all accounts, by storage; empty in
 *     a cluster, where the placement finds servers with room
 */
public record StreamRules(
    ServerLimits server,
    AccountLimits account,
    ConfiguredStreams streams,
    Optional<ToLongFunction<Storage>> reserved) {

  /** So many subjects are looked up one by one, although each lookup may visit all streams. */
  private static final int FEW_SUBJECTS = 16;

  /**
   * Checks a new stream.
   *
   * @param pedantic whether to reject what would be changed
   * @return the configuration with its defaults; that of the stream there is if it is the same
   */
  public StreamConfig create(StreamConfig wanted, boolean pedantic) {
    StreamConfig config = declare(wanted, pedantic);
    checkKeys(config, streams.config(config.name()).map(StreamConfig::metadata).orElse(Map.of()));
    return config;
  }

  /** A copy on standby has the metadata of its origin. */
  private static void checkKeys(StreamConfig config, Map<String, String> stored) {
    if (!config.isStandby()) {
      MetadataKeys.STREAM.check(config.metadata(), stored);
    }
  }

  /** Checks a declared stream likewise. The store is not open yet, and may have it with any key. */
  public StreamConfig declare(StreamConfig wanted, boolean pedantic) {
    StreamConfig config =
        add(wanted.isStandby() ? wanted : forMqtt(wanted), pedantic, wanted.isStandby());
    if (!wanted.isStandby()) {
      KeptVersions.check(config, streams.config(config.name()));
      StreamSchema.check(config, streams.config(config.name()));
    }
    return config;
  }

  private StreamConfig forMqtt(StreamConfig wanted) {
    // A mirror takes no publishes, so MQTT refuses it. It may serve as a copy.
    return wanted.mirror().isPresent()
        ? wanted
        : MqttStreamRules.complete(wanted, streams.config(wanted.name()), tier(wanted));
  }

  /** Checks the stream of a backup likewise. A promoted mirror may still have mirror_direct. */
  public StreamConfig restore(StreamConfig wanted) {
    boolean isDirect = wanted.mirrorDirect() && wanted.mirror().isPresent();
    return add(wanted.toBuilder().mirrorDirect(isDirect).build(), false, true);
  }

  private StreamConfig add(StreamConfig wanted, boolean pedantic, boolean hasExisted) {
    STREAM_INVALID_CONFIG.when(
        wanted.sealed(), "stream configuration for create can not be sealed");
    STREAM_INVALID_CONFIG.when(
        wanted.mirrorDirect() && wanted.mirror().isEmpty(),
        "stream has no mirror but does have mirror direct");
    StreamConfig config = check(wanted, pedantic, hasExisted);
    ErrorCode.STREAM_REPLICAS_NOT_SUPPORTED.when(config.numReplicas() > 1 && reserved.isPresent());
    Optional<StreamConfig> existing = streams.config(config.name());
    if (existing.isPresent()) {
      ErrorCode.STREAM_NAME_IN_USE.when(!Incomplete.isSame(existing.get(), config));
      return existing.get();
    }
    enterTier(config);
    resources(config, 0);
    requireFree(config);
    return config;
  }

  /** Checks a stream that would take the place of any with its name, as a migration's copy does. */
  public StreamConfig replace(StreamConfig wanted) {
    StreamConfig config = check(wanted, false, true);
    ErrorCode.STREAM_REPLICAS_NOT_SUPPORTED.when(config.numReplicas() > 1 && reserved.isPresent());
    enterTier(config);
    resources(
        config,
        Math.max(0, streams.config(config.name()).map(ArchivePolicy::reservedBytes).orElse(0L)));
    // Other copies may have subjects that their origins have given up since.
    requireFree(config, other -> !other.isStandby());
    return config;
  }

  /**
   * Checks another configuration of a stream.
   *
   * @param name the stream that is meant
   * @param pedantic whether to reject what would be changed
   * @return the configuration with its defaults
   */
  public StreamConfig update(String name, StreamConfig wanted, boolean pedantic) {
    boolean hasExisted =
        wanted.isStandby()
            || streams.config(name).filter(old -> Standby.movesFence(old, wanted)).isPresent();
    StreamConfig config = check(hasExisted ? wanted : forMqtt(wanted), pedantic, hasExisted);
    ErrorCode.STREAM_MISMATCH.when(!config.name().equals(name));
    StreamConfig current = streams.config(name).orElseThrow(ErrorCode.STREAM_NOT_FOUND::exception);
    ErrorCode.STREAM_REPLICAS_NOT_SUPPORTED.when(config.numReplicas() > 1 && reserved.isPresent());
    StreamConfig changed = StreamChange.check(current, config);
    if (!hasExisted) {
      KeptVersions.check(changed, Optional.of(current));
      StreamSchema.check(changed, Optional.of(current));
    }
    checkKeys(changed, current.metadata());
    if (changed.numReplicas() != current.numReplicas()) {
      enterTier(changed);
    }
    resources(changed, Math.max(0, ArchivePolicy.reservedBytes(current)));
    requireFree(changed);
    return changed;
  }

  /**
   * Checks a configuration apart from the room that it needs.
   *
   * @param hasExisted whether a stream has had it. That keeps metadata which its server ignored,
   *     and a {@code max_msg_size} which its origins have outgrown.
   */
  private StreamConfig check(StreamConfig wanted, boolean pedantic, boolean hasExisted) {
    StreamConfig config = new StreamCheck(server, pedantic, wanted).checked();
    SourceCheck sources = new SourceCheck(streams, config);
    sources.check();
    if (!hasExisted) {
      sources.checkMessageSizes();
      ChunkCompression.check(config);
      ArchivePolicy.check(config);
    }
    StreamCheck rest = new StreamCheck(server, pedantic, inherit(config, pedantic));
    config = rest.subjects();
    bytes(config);
    config
        .subjectTransform()
        .ifPresent(
            transform ->
                SourceCheck.check(
                    transform,
                    ErrorCode.STREAM_TRANSFORM_INVALID_SOURCE,
                    ErrorCode.STREAM_TRANSFORM_INVALID_DESTINATION));
    config = rest.destinations();
    return Versions.required(config);
  }

  /** A mirror answers direct gets where its origin does. */
  private StreamConfig inherit(StreamConfig config, boolean pedantic) {
    return config
        .mirror()
        .filter(mirror -> mirror.external().isEmpty())
        .flatMap(mirror -> streams.config(mirror.name()))
        .map(StreamConfig::allowDirect)
        .map(
            direct -> {
              ErrorCode.PEDANTIC.when(
                  pedantic && config.mirrorDirect() != direct,
                  "origin stream has direct get set, mirror has it disabled");
              return config.toBuilder().mirrorDirect(direct).build();
            })
        .orElse(config);
  }

  private AccountLimits tier(StreamConfig config) {
    return account.tier(config.numReplicas()).orElse(AccountLimits.NONE);
  }

  private boolean shareTier(StreamConfig one, StreamConfig other) {
    return account.tiers().isEmpty() || one.numReplicas() == other.numReplicas();
  }

  private void enterTier(StreamConfig config) {
    int most =
        account.tier(config.numReplicas()).orElseThrow(ErrorCode.NO_LIMITS::exception).maxStreams();
    ErrorCode.MAXIMUM_STREAMS_LIMIT.when(
        most > 0 && others(config).filter(other -> shareTier(config, other)).count() >= most);
  }

  private void bytes(StreamConfig config) {
    long limit = tier(config).maxStreamBytes(config.storage());
    ErrorCode.STREAM_MAX_BYTES_REQUIRED.when(
        tier(config).maxBytesRequired() && config.maxBytes() <= 0);
    ErrorCode.STREAM_MAX_BYTES_EXCEEDED.when(limit > 0 && config.maxBytes() > limit);
  }

  private Stream<StreamConfig> others(StreamConfig config) {
    return streams.configs().stream().filter(other -> !other.name().equals(config.name()));
  }

  /**
   * Rejects a stream that needs more than the account or the server has left.
   *
   * @param before bytes that are reserved for it already
   */
  private void resources(StreamConfig config, long before) {
    AccountLimits tier = tier(config);
    ErrorCode.MAXIMUM_CONSUMERS_LIMIT.when(
        tier.maxConsumers() > 0 && config.maxConsumers() > tier.maxConsumers());
    Storage storage = config.storage();
    ErrorCode exceeded =
        storage == Storage.MEMORY
            ? ErrorCode.MEMORY_RESOURCES_EXCEEDED
            : ErrorCode.STORAGE_RESOURCES_EXCEEDED;
    // A stream without a limit needs room for something.
    long bytes = Math.max(1, account.reservation(config));
    if (tier.max(storage) >= 0) {
      long ofOthers =
          others(config)
              .filter(other -> other.storage() == storage && shareTier(config, other))
              .mapToLong(account::reservation)
              .sum();
      exceeded.when(bytes > tier.max(storage) - ofOthers);
    }
    long more = ArchivePolicy.reservedBytes(config) - before;
    exceeded.when(
        more > 0
            && server.max(storage) >= 0
            && reserved.isPresent()
            && more > server.max(storage) - reserved.get().applyAsLong(storage));
  }

  /** Rejects subjects that another stream takes. */
  public void requireFree(StreamConfig config) {
    requireFree(config, other -> true);
  }

  private void requireFree(StreamConfig config, Predicate<StreamConfig> counts) {
    if (config.subjects().size() > FEW_SUBJECTS) {
      List<String> taken =
          others(config).filter(counts).flatMap(other -> other.subjects().stream()).toList();
      ErrorCode.STREAM_SUBJECT_OVERLAP.when(Overlaps.between(config.subjects(), taken));
      return;
    }
    for (String subject : config.subjects()) {
      for (String name : streams.namesOverlapping(subject)) {
        ErrorCode.STREAM_SUBJECT_OVERLAP.when(
            !name.equals(config.name()) && streams.config(name).filter(counts).isPresent());
      }
    }
  }
}
