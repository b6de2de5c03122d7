package io.natrium.jetstream.config;

import static io.natrium.jetstream.config.ErrorCode.CONSUMER_CREATE_FAILED;
import static io.natrium.jetstream.config.ErrorCode.CONSUMER_INVALID_POLICY;
import static io.natrium.jetstream.config.ErrorCode.PEDANTIC;
import static io.natrium.jetstream.config.ErrorCode.STREAM_INVALID_CONFIG;

import io.natrium.spi.config.GoDuration;
import io.natrium.spi.subject.Subjects;
import io.natrium.spi.wire.Quoted;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Which consumers a stream may have, as far as that depends on no other consumer. Rejections are
 * {@link ApiException}s. Immutable; any thread.
 *
 * @param server limits of the server
 * @param account limits of the account
 * @param stream configuration of the stream
 */
public record ConsumerRules(ServerLimits server, AccountLimits account, StreamConfig stream) {

  private static final Duration ACK_WAIT = Duration.ofSeconds(30);
  private static final Duration PRIORITY_TIMEOUT = Duration.ofMinutes(2);
  private static final Duration SHORTEST_HEARTBEAT = Duration.ofMillis(100);
  private static final Duration ACK_HEARTBEAT = Duration.ofSeconds(1);
  private static final Duration MAX_ACK_HEARTBEAT = Duration.ofMinutes(1);
  private static final int MAX_WAITING = 512;
  private static final int MAX_ACK_PENDING = 1_000;
  private static final Pattern GROUP = Pattern.compile("[a-zA-Z0-9/_=-]{1,16}");
  private static final Pattern SAMPLING = Pattern.compile("\\+?[0-9]{1,9}%?");
  private static final Pattern RESERVED =
      Pattern.compile(
          "_G?R_\\..*|\\$JS\\.(API|ACK|FC|SNAPSHOT|EVENT)\\..*|\\$JS\\.[^.]+\\.API\\..*");

  /** How many replicas a consumer reports and is billed for; it still shares its stream's group. */
  public static int replicas(ConsumerConfig config, StreamConfig stream) {
    if (stream.retention() != Retention.LIMITS) {
      return stream.numReplicas();
    }
    if (config.numReplicas() == 0) {
      return config.durableName().isEmpty() ? 1 : stream.numReplicas();
    }
    return Math.min(config.numReplicas(), stream.numReplicas());
  }

  /** A consumer with a {@code num_replicas} that is valid for its stream after a scale. */
  public static ConsumerConfig scaled(ConsumerConfig config, StreamConfig stream) {
    int replicas = replicas(config, stream);
    return config.numReplicas() <= 0 || config.numReplicas() == replicas
        ? config
        : config.toBuilder().numReplicas(replicas).build();
  }

  /** Whether a consumer counts against {@code max_consumers}. */
  public static boolean isLimited(ConsumerConfig config) {
    return !config.direct() && !config.sourcing();
  }

  /** The limits of the consumer's tier, or of the stream's if the account has no such tier. */
  private AccountLimits tier(ConsumerConfig config) {
    return account
        .tier(replicas(config, stream))
        .or(() -> account.tier(stream.numReplicas()))
        .orElse(AccountLimits.NONE);
  }

  /** Rejects a new consumer for whose replicas the account has no tier. */
  public void requireTier(ConsumerConfig config) {
    ErrorCode.NO_LIMITS.when(isLimited(config) && account.tier(replicas(config, stream)).isEmpty());
  }

  /** Refuses a stream that would take no dead letters, or not say that it has them. */
  public void checkDeadLetterStream(String name, ConfiguredStreams streams) {
    if (name.isEmpty()) {
      return;
    }
    String problem =
        streams
            .config(name)
            .map(
                target ->
                    name.equals(stream.name())
                        ? "is the consumer's own"
                        : target.noAck()
                            ? "does not acknowledge"
                            : target.mirror().isPresent() ? "is a mirror" : "")
            .orElse("not found");
    ErrorCode.CONSUMER_CREATE_FAILED.when(
        !problem.isEmpty(), "dead letter stream " + Quoted.of(name) + ' ' + problem);
  }

  /** Whether a text can name a priority group. */
  public static boolean isGroup(String name) {
    return GROUP.matcher(name).matches();
  }

  /**
   * How many consumers of all tiers the stream may have when it gets this one, 0 for any number.
   */
  public int maxConsumers(ConsumerConfig config) {
    int ofAccount = tier(config).maxConsumers();
    if (stream.maxConsumers() <= 0 && ofAccount <= 0) {
      return server.defaultMaxConsumers();
    }
    int untiered = account.tiers().isEmpty() ? Math.max(0, ofAccount) : 0;
    return stream.maxConsumers() > 0 ? lower(stream.maxConsumers(), untiered) : untiered;
  }

  /** How many consumers with the replicas of this one the stream may have, 0 for any number. */
  public int maxInTier(ConsumerConfig config) {
    return account.tiers().isEmpty() ? 0 : Math.max(0, tier(config).maxConsumers());
  }

  /**
   * Checks the consumers of a backup, which may have been taken at another scale. The limits of the
   * account and the server hold, but not those that the stream has got since.
   *
   * @return their configurations for this stream, in the same order
   */
  public List<ConsumerConfig> restore(List<ConsumerConfig> found) {
    ConsumerRules rules = withoutStreamLimits();
    List<ConsumerConfig> checked =
        found.stream().map(each -> rules.check(scaled(each, stream), false)).toList();
    requireRoom(checked);
    return checked;
  }

  /** Subjects are a limit too, since a new consumer must not deliver to them. */
  private ConsumerRules withoutStreamLimits() {
    return new ConsumerRules(
        server,
        account,
        stream.closed().toBuilder().maxConsumers(-1).consumerLimits(ConsumerLimits.NONE).build());
  }

  /** Rejects restored or copied consumers that are too many for the account together. */
  public void requireRoom(List<ConsumerConfig> all) {
    List<ConsumerConfig> limited = all.stream().filter(ConsumerRules::isLimited).toList();
    Map<Integer, Integer> byReplicas = new HashMap<>();
    for (ConsumerConfig each : limited) {
      int untiered = account.tiers().isEmpty() ? tier(each).maxConsumers() : 0;
      int inTier = byReplicas.merge(replicas(each, stream), 1, Integer::sum);
      ErrorCode.MAXIMUM_CONSUMERS_LIMIT.when(
          exceeds(limited.size(), untiered) || exceeds(inTier, maxInTier(each)));
    }
  }

  /**
   * The configuration of a consumer that is paused.
   *
   * @param until when it goes on, empty for now
   */
  public static ConsumerConfig pause(ConsumerConfig config, Optional<Instant> until) {
    return Versions.required(config.toBuilder().pauseUntil(until).build());
  }

  /**
   * Checks a new or changed consumer.
   *
   * @param pedantic whether to reject what would be changed
   * @return the configuration with its defaults
   */
  public ConsumerConfig check(ConsumerConfig wanted, boolean pedantic) {
    ConsumerConfig config = withDefaults(withoutNegatives(wanted, pedantic), pedantic);
    names(config);
    replicas(config);
    acknowledgements(config);
    if (config.deliverSubject().isEmpty()) {
      pull(config);
    } else {
      push(config);
    }
    limits(config);
    filters(config);
    start(config);
    ErrorCode.CONSUMER_INVALID_SAMPLING.when(
        !config.sampleFreq().isEmpty() && !SAMPLING.matcher(config.sampleFreq()).matches(),
        config.sampleFreq());
    ErrorCode.CONSUMER_WITH_FLOW_CONTROL_NEEDS_HEARTBEATS.when(
        config.flowControl() && config.idleHeartbeat().isZero());
    groups(config);
    return Versions.required(config);
  }

  private static ConsumerConfig withoutNegatives(ConsumerConfig config, boolean pedantic) {
    PEDANTIC.when(pedantic && config.maxDeliver() < -1, "max_deliver must be set to -1");
    PEDANTIC.when(pedantic && config.maxAckPending() < -1, "max_ack_pending must be set to -1");
    return config.toBuilder()
        .maxDeliver(config.maxDeliver() <= 0 ? -1 : config.maxDeliver())
        .maxAckPending(Math.max(-1, config.maxAckPending()))
        .maxWaiting((int) positive("max_waiting", config.maxWaiting(), pedantic))
        .maxBatch((int) positive("max_batch", config.maxBatch(), pedantic))
        .maxBytes((int) positive("max_bytes", config.maxBytes(), pedantic))
        .maxExpires(positive("max_expires", config.maxExpires(), pedantic))
        .idleHeartbeat(positive("idle_heartbeat", config.idleHeartbeat(), pedantic))
        .inactiveThreshold(positive("inactive_threshold", config.inactiveThreshold(), pedantic))
        .priorityTimeout(positive("priority_timeout", config.priorityTimeout(), pedantic))
        .build();
  }

  private static Duration positive(String field, Duration value, boolean pedantic) {
    return Duration.ofNanos(positive(field, value.toNanos(), pedantic));
  }

  private static long positive(String field, long value, boolean pedantic) {
    PEDANTIC.when(pedantic && value < 0, field + " must not be negative");
    return Math.max(0, value);
  }

  private ConsumerConfig withDefaults(ConsumerConfig config, boolean pedantic) {
    ConsumerConfig.Builder result = config.toBuilder();
    AckPolicy acks = config.ackPolicy();
    boolean pull = config.deliverSubject().isEmpty();
    if (pull && config.maxWaiting() == 0) {
      result.maxWaiting(MAX_WAITING);
    }
    Duration ackWait = config.ackWait();
    if (ackWait.isZero() && (acks == AckPolicy.EXPLICIT || acks == AckPolicy.ALL)) {
      ackWait = ACK_WAIT;
    }
    if (!config.backoff().isEmpty()) {
      Duration first = config.backoff().get(0);
      PEDANTIC.when(
          pedantic && !ackWait.equals(first), "first backoff value has to equal batch AckWait");
      ackWait = first;
    }
    ConsumerLimits limits = stream.consumerLimits();
    int maxAckPending = config.maxAckPending();
    if (maxAckPending == 0) {
      PEDANTIC.when(
          pedantic && limits.maxAckPending() > 0,
          "max_ack_pending must be set if it's configured in stream limits");
      maxAckPending = limits.maxAckPending();
    }
    if (maxAckPending == 0 && acks != AckPolicy.NONE) {
      maxAckPending =
          lower(lower(MAX_ACK_PENDING, server.maxAckPending()), tier(config).maxAckPending());
    }
    if (config.inactiveThreshold().isZero()) {
      PEDANTIC.when(
          pedantic && !limits.inactiveThreshold().isZero(),
          "inactive_threshold must be set if it's configured in stream limits");
      result.inactiveThreshold(limits.inactiveThreshold());
    }
    if (pull && config.maxBatch() == 0 && server.maxRequestBatch() > 0) {
      PEDANTIC.when(pedantic, "max_request_batch must be set if it's JetStream limits are set");
      result.maxBatch(server.maxRequestBatch());
    }
    if (config.priorityPolicy() == PriorityPolicy.PINNED_CLIENT
        && config.priorityTimeout().isZero()) {
      result.priorityTimeout(PRIORITY_TIMEOUT);
    }
    if (acks == AckPolicy.FLOW_CONTROL && !pedantic) {
      result.flowControl(true);
      if (config.idleHeartbeat().isZero()) {
        result.idleHeartbeat(ACK_HEARTBEAT);
      }
    }
    return result.ackWait(ackWait).maxAckPending(maxAckPending).build();
  }

  private static int lower(int value, int limit) {
    return limit > 0 ? Math.min(value, limit) : value;
  }

  private static void names(ConsumerConfig config) {
    String name = config.name();
    String durable = config.durableName();
    STREAM_INVALID_CONFIG.when(
        !name.isEmpty() && !StreamCheck.isName(name),
        "consumer name can not contain '.', '*', '>', '\\', '/'");
    STREAM_INVALID_CONFIG.when(
        !durable.isEmpty() && !StreamCheck.isName(durable),
        "consumer durable name can not contain '.', '*', '>', '\\', '/'");
    ErrorCode.CONSUMER_CREATE_DURABLE_AND_NAME_MISMATCH.when(
        !name.isEmpty() && !durable.isEmpty() && !name.equals(durable));
    ErrorCode.CONSUMER_NAME_TOO_LONG.when(
        Math.max(StreamCheck.length(name), StreamCheck.length(durable)) > StreamCheck.MAX_NAME,
        StreamCheck.MAX_NAME);
    ErrorCode.CONSUMER_DESCRIPTION_TOO_LONG.when(
        StreamCheck.length(config.description()) > StreamCheck.MAX_DESCRIPTION,
        StreamCheck.MAX_DESCRIPTION);
    ErrorCode.CONSUMER_METADATA_LENGTH.when(
        StreamCheck.length(config.metadata()) > StreamCheck.MAX_METADATA,
        StreamCheck.MAX_METADATA / 1024 + "KB");
  }

  private void replicas(ConsumerConfig config) {
    ErrorCode.CONSUMER_REPLICAS_EXCEEDS_STREAM.when(config.numReplicas() > stream.numReplicas());
    ErrorCode.REPLICAS_COUNT_CANNOT_BE_NEGATIVE.when(config.numReplicas() < 0);
    ErrorCode.CONSUMER_REPLICAS_SHOULD_MATCH_STREAM.when(
        stream.retention() != Retention.LIMITS
            && config.numReplicas() != 0
            && config.numReplicas() != stream.numReplicas());
  }

  private static void acknowledgements(ConsumerConfig config) {
    for (Duration delay : config.backoff()) {
      ErrorCode.CONSUMER_BACKOFF_NEGATIVE.when(delay.isNegative());
    }
    ErrorCode.CONSUMER_ACK_WAIT_NEGATIVE.when(config.ackWait().isNegative());
    if (config.ackPolicy() == AckPolicy.FLOW_CONTROL) {
      ErrorCode.ACK_FLOW_CONTROL_REQUIRES_PUSH.when(config.deliverSubject().isEmpty());
      ErrorCode.ACK_FLOW_CONTROL_REQUIRES_FLOW_CONTROL.when(!config.flowControl());
      STREAM_INVALID_CONFIG.when(
          config.idleHeartbeat().compareTo(ACK_HEARTBEAT) < 0
              || config.idleHeartbeat().compareTo(MAX_ACK_HEARTBEAT) > 0,
          "flow control ack policy heartbeat needs to be between 1s and 1m0s");
      ErrorCode.ACK_FLOW_CONTROL_REQUIRES_MAX_ACK_PENDING.when(config.maxAckPending() <= 0);
      ErrorCode.ACK_FLOW_CONTROL_REQUIRES_NO_ACK_WAIT.when(!config.ackWait().isZero());
      ErrorCode.ACK_FLOW_CONTROL_REQUIRES_NO_MAX_DELIVER.when(config.maxDeliver() > 0);
    }
    backoff(config);
  }

  private static void backoff(ConsumerConfig config) {
    ErrorCode.CONSUMER_MAX_DELIVER_BACKOFF.when(
        config.maxDeliver() != -1 && config.backoff().size() > config.maxDeliver());
  }

  private void push(ConsumerConfig config) {
    String deliver = config.deliverSubject();
    ErrorCode.CONSUMER_DELIVER_TO_WILDCARDS.when(
        Subjects.isValid(deliver) && !Subjects.isValidLiteral(deliver));
    ErrorCode.CONSUMER_INVALID_DELIVER_SUBJECT.when(
        !Subjects.isValidLiteral(deliver) || isReserved(deliver));
    for (String subject : stream.subjects()) {
      ErrorCode.CONSUMER_DELIVER_CYCLE.when(Subjects.covers(subject, deliver));
    }
    ErrorCode.CONSUMER_PUSH_MAX_WAITING.when(config.maxWaiting() != 0);
    ErrorCode.CONSUMER_MAX_PENDING_ACK_POLICY_REQUIRED.when(
        config.maxAckPending() > 0 && config.ackPolicy() == AckPolicy.NONE);
    ErrorCode.CONSUMER_SMALL_HEARTBEAT.when(
        !config.idleHeartbeat().isZero()
            && config.idleHeartbeat().compareTo(SHORTEST_HEARTBEAT) < 0);
    ErrorCode.CONSUMER_DIRECT_REQUIRES_EPHEMERAL.when(
        config.direct() && !config.durableName().isEmpty());
  }

  /** Whether a subject belongs to the server, which then delivers nothing there. */
  public static boolean isReserved(String subject) {
    return RESERVED.matcher(subject).matches();
  }

  private void pull(ConsumerConfig config) {
    ErrorCode.CONSUMER_PULL_REQUIRES_ACK.when(
        config.ackPolicy() == AckPolicy.NONE && stream.retention() == Retention.WORKQUEUE);
    ErrorCode.CONSUMER_PULL_WITH_RATE_LIMIT.when(config.rateLimitBps() > 0);
    ErrorCode.CONSUMER_HEARTBEAT_REQUIRES_PUSH.when(!config.idleHeartbeat().isZero());
    ErrorCode.CONSUMER_FLOW_CONTROL_REQUIRES_PUSH.when(config.flowControl());
    ErrorCode.CONSUMER_MAX_REQUEST_EXPIRES_TOO_SMALL.when(
        !config.maxExpires().isZero() && config.maxExpires().compareTo(Duration.ofMillis(1)) < 0);
    ErrorCode.CONSUMER_MAX_REQUEST_BATCH_EXCEEDED.when(
        exceeds(config.maxBatch(), server.maxRequestBatch()), server.maxRequestBatch());
    ErrorCode.CONSUMER_DIRECT_REQUIRES_PUSH.when(config.direct());
  }

  private void limits(ConsumerConfig config) {
    for (int limit :
        List.of(
            server.maxAckPending(),
            tier(config).maxAckPending(),
            stream.consumerLimits().maxAckPending())) {
      ErrorCode.CONSUMER_MAX_PENDING_ACK_EXCESS.when(exceeds(config.maxAckPending(), limit), limit);
    }
    Duration longest = stream.consumerLimits().inactiveThreshold();
    if (!longest.isZero() && config.inactiveThreshold().compareTo(longest) > 0) {
      throw ErrorCode.CONSUMER_INACTIVE_THRESHOLD_EXCESS.exception(GoDuration.format(longest));
    }
  }

  private static boolean exceeds(int value, int limit) {
    return limit > 0 && value > limit;
  }

  private static void filters(ConsumerConfig config) {
    List<String> filters = config.filterSubjects();
    String single = config.filterSubject();
    ErrorCode.CONSUMER_DUPLICATE_FILTER_SUBJECTS.when(!single.isEmpty() && !filters.isEmpty());
    ErrorCode.CONSUMER_EMPTY_FILTER.when(filters.contains(""));
    for (String filter : config.filters()) {
      STREAM_INVALID_CONFIG.when(!Subjects.isValid(filter), "invalid subject");
    }
    ErrorCode.CONSUMER_OVERLAPPING_SUBJECT_FILTERS.when(Overlaps.anyCovers(filters));
  }

  private static void start(ConsumerConfig config) {
    DeliverPolicy policy = config.deliverPolicy();
    boolean sequence = policy == DeliverPolicy.BY_START_SEQUENCE;
    boolean time = policy == DeliverPolicy.BY_START_TIME;
    boolean hasSequence = config.optStartSeq() != 0;
    boolean hasTime = config.optStartTime().isPresent();
    contradicts(policy, sequence && !hasSequence, "start sequence is not set");
    contradicts(policy, time && !hasTime, "start time is not set");
    contradicts(policy, !sequence && hasSequence, "start sequence is also set");
    contradicts(policy, !time && hasTime, "start time is also set");
    boolean hasFilter = !config.filterSubject().isEmpty() || !config.filterSubjects().isEmpty();
    contradicts(
        policy,
        policy == DeliverPolicy.LAST_PER_SUBJECT && !hasFilter,
        "filter subject is not set");
  }

  private static void contradicts(DeliverPolicy policy, boolean isSo, String fact) {
    if (isSo) {
      String name = JsonFields.text(policy).replace('_', ' ');
      throw CONSUMER_INVALID_POLICY.exception(
          "consumer delivery policy is deliver " + name + ", but optional " + fact);
    }
  }

  private static void groups(ConsumerConfig config) {
    List<String> groups = config.priorityGroups();
    if (config.priorityPolicy() == PriorityPolicy.NONE) {
      ErrorCode.CONSUMER_PRIORITY_GROUP_WITHOUT_POLICY.when(!groups.isEmpty());
      ErrorCode.CONSUMER_PRIORITY_TIMEOUT_WITHOUT_POLICY.when(!config.priorityTimeout().isZero());
      return;
    }
    ErrorCode.CONSUMER_PUSH_WITH_PRIORITY_GROUP.when(!config.deliverSubject().isEmpty());
    ErrorCode.CONSUMER_PRIORITY_POLICY_WITHOUT_GROUP.when(groups.isEmpty());
    ErrorCode.CONSUMER_EMPTY_GROUP_NAME.when(groups.contains(""));
    ErrorCode.CONSUMER_INVALID_GROUP_NAME.when(!groups.stream().allMatch(ConsumerRules::isGroup));
  }

  /**
   * Rejects a change of a consumer that may not be. Where a push consumer delivers may change while
   * nobody takes it, which is not looked at here.
   *
   * @param changed has been checked
   */
  public static void change(ConsumerConfig old, ConsumerConfig changed) {
    fixed("deliver policy", old.deliverPolicy(), changed.deliverPolicy());
    fixed("storage type", old.memStorage(), changed.memStorage());
    fixed("direct", old.direct(), changed.direct());
    fixed("sourcing", old.sourcing(), changed.sourcing());
    fixed("start sequence", old.optStartSeq(), changed.optStartSeq());
    fixed("start time", old.optStartTime(), changed.optStartTime());
    fixed("ack policy", old.ackPolicy(), changed.ackPolicy());
    fixed("replay policy", old.replayPolicy(), changed.replayPolicy());
    fixed("heart beats", old.idleHeartbeat(), changed.idleHeartbeat());
    fixed("flow control", old.flowControl(), changed.flowControl());
    boolean pull = old.deliverSubject().isEmpty();
    if (pull != changed.deliverSubject().isEmpty()) {
      throw CONSUMER_CREATE_FAILED.exception(
          pull
              ? "can not update pull consumer to push based"
              : "can not update push consumer to pull based");
    }
    fixed("max waiting", old.maxWaiting(), changed.maxWaiting());
  }

  private static void fixed(String what, Object old, Object changed) {
    CONSUMER_CREATE_FAILED.when(!old.equals(changed), what + " can not be updated");
  }
}
